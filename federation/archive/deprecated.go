package archive

// Meets is the earlier name of [Span.Overlaps].
//
// Deprecated: Use [Span.Overlaps].
func (s Span) Meets(span Span) bool {
	return s.Overlaps(span)
}

// At is the earlier name of [Footer.BlockAt].
//
// Deprecated: Use [Footer.BlockAt].
func (f *Footer) At(n uint64) (block int, ok bool) {
	return f.BlockAt(n)
}

// Takes is the earlier name of [Build.AcceptsFrame].
//
// Deprecated: Use [Build.AcceptsFrame].
func (b *Build) Takes(frame []byte, size int) bool {
	return b.AcceptsFrame(frame, size)
}
