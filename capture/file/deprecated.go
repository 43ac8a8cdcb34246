package file

// Pass is the earlier name of [File.Skip].
//
// Deprecated: Use [File.Skip].
func (f *File) Pass(n int) {
	f.Skip(n)
}

// Gaps is the earlier name of [File.HasGaps].
//
// Deprecated: Use [File.HasGaps].
func (f *File) Gaps() bool {
	return f.HasGaps()
}
