package logfile

// Packing is the earlier name of [ArchiveFormat].
//
// Deprecated: Use [ArchiveFormat].
func Packing(head []byte) string {
	return ArchiveFormat(head)
}

// Hole is the earlier name of [LeadingNULs].
//
// Deprecated: Use [LeadingNULs].
func Hole(b []byte) int {
	return LeadingNULs(b)
}
