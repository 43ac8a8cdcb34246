package pieces

// Fresh is the earlier name of [File.IsEmpty].
//
// Deprecated: Use [File.IsEmpty].
func (f *File) Fresh() bool {
	return f.IsEmpty()
}
