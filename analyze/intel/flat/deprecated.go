package flat

// Title is the earlier name of [Reader.ReadTitle].
//
// Deprecated: Use [Reader.ReadTitle].
func (r *Reader) Title(text string) {
	r.ReadTitle(text)
}

// List is the earlier name of [Reader.ReadList].
//
// Deprecated: Use [Reader.ReadList].
func (r *Reader) List(text string) bool {
	return r.ReadList(text)
}

// Titles is the earlier name of [Reader.ReadTitles].
//
// Deprecated: Use [Reader.ReadTitles].
func (r *Reader) Titles(text string) {
	r.ReadTitles(text)
}

// Headless is the earlier name of [Reader.ReadWithoutHeader].
//
// Deprecated: Use [Reader.ReadWithoutHeader].
func (r *Reader) Headless(text []byte) bool {
	return r.ReadWithoutHeader(text)
}
