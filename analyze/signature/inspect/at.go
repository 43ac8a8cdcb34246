package inspect

// At is a rule keyword that applies a custom test to the bytes from an offset. The offset is the end of the last match
// if Relative is set, and otherwise the start of the buffer. At does not move the match position.
type At struct {
	Relative bool
	Test     func(data []byte, offset int) bool
}

// match evaluates the keyword, which is step index of p, and then the remaining keywords of p. It reports whether all
// of them matched.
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
