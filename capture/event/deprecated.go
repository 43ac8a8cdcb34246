package event

// Further is the earlier name of [Event.AppendListItem].
//
// Deprecated: Use [Event.AppendListItem].
func (e *Event) Further(v string) {
	e.AppendListItem(v)
}

// Disown is the earlier name of [Event.RemoveReservedFields].
//
// Deprecated: Use [Event.RemoveReservedFields].
func (e *Event) Disown() {
	e.RemoveReservedFields()
}

// Ours is the earlier name of [IsReserved].
//
// Deprecated: Use [IsReserved].
func Ours(name string) bool {
	return IsReserved(name)
}

// Begins is the earlier name of [Field.StartsValue].
//
// Deprecated: Use [Field.StartsValue].
func (f *Field) Begins() bool {
	return f.StartsValue()
}
