package zone

// Member is the earlier name of [Zone.AddMember].
//
// Deprecated: Use [Zone.AddMember].
func (z *Zone) Member(s string) string {
	return z.AddMember(s)
}

// Own is the earlier name of [Table.BaseZones].
//
// Deprecated: Use [Table.BaseZones].
func (t *Table) Own() []Zone {
	return t.BaseZones()
}

// Way is the earlier name of [Path.NetworkDirection].
//
// Deprecated: Use [Path.NetworkDirection].
func (p Path) Way() string {
	return p.NetworkDirection()
}
