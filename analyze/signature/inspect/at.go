package inspect

// At is a keyword with a custom test of the bytes from an offset: the start of the buffer, or the end of the last
// match. It does not move the match position.
type At struct {
	Relative bool
	Test     func(data []byte, offset int) bool
}

func (a *At) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	offset := 0
	if a.Relative {
		offset = s.matchEnd
	}
	if !a.Test(b.Data, offset) {
		// Backtracking cannot change the result of an absolute test, so end the search.
		s.stop = s.stop || !a.Relative
		return false
	}
	return p.matchFrom(index+1, s, b)
}
