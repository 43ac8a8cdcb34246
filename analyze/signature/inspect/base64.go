package inspect

// Base64Mode selects how a decoder treats bytes outside the alphabet.
type Base64Mode uint8

// The modes, named as the rule language names them.
const (
	Base64RFC4648 Base64Mode = iota // stops at the first such byte
	Base64RFC2045                   // skips them
	Base64Strict                    // decodes nothing when there is one
)

// Base64 implements the rule keyword base64_decode. Then holds the keywords that follow base64_data, which inspect the
// decoded bytes. If Relative is set, Offset counts from the end of the previous match.
type Base64 struct {
	Bytes    int // 0 for all
	Offset   int
	Relative bool
	Then     *Program // nil if the rule only requires that something decodes
}

// match decodes the selected bytes of b and runs Then on the result. On success it continues with the step of p that
// follows this one, whose position is index. s.matchEnd is the end of the previous match.
func (ba *Base64) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	data := b.Data
	if ba.Relative {
		data = data[min(s.matchEnd, len(data)):]
	}
	if ba.Offset > 0 {
		if ba.Offset >= len(data) {
			return false
		}
		data = data[ba.Offset:]
	}
	if ba.Bytes > 0 && ba.Bytes < len(data) {
		data = data[:ba.Bytes]
	}
	s.decoded = AppendBase64(s.decoded[:0], data, Base64RFC4648)
	if len(s.decoded) == 0 {
		return false
	}
	if ba.Then != nil {
		saved := s.matchEnd
		s.matchEnd = 0
		s.inner = Buffer{Data: s.decoded}
		// outerRun runs a whole program from its first step.
		ok := ba.Then.outerRun(s, &s.inner)
		s.matchEnd = saved
		if !ok {
			// The inner program may have set s.stop, which ends all backtracking. Another position in the outer buffer
			// could still match, so keep s.stop only if the step limit was exceeded.
			s.stop = s.overBudget
			return false
		}
	}
	return p.matchFrom(index+1, s, b)
}

// AppendBase64 appends the decoded data. An incomplete last group is decoded as far as possible, except in strict mode.
func AppendBase64(dst, data []byte, mode Base64Mode) []byte {
	start := len(dst)
	var group uint32
	n := 0
	padded := false
	for _, c := range data {
		v, ok := base64Value(c)
		if !ok {
			if c == '=' {
				padded = true
				if mode != Base64RFC2045 {
					break
				}
				continue
			}
			if mode == Base64RFC2045 {
				continue
			}
			if mode == Base64Strict {
				return dst[:start]
			}
			break
		}
		group = group<<6 | v
		n++
		if n == 4 {
			dst = append(dst, byte(group>>16), byte(group>>8), byte(group))
			group, n = 0, 0
		}
	}
	if mode == Base64Strict && n > 0 && !padded {
		return dst[:start]
	}
	// n characters of an incomplete group are left. Two of them hold one byte, and three hold two.
	switch n {
	case 2:
		dst = append(dst, byte(group>>4))
	case 3:
		dst = append(dst, byte(group>>10), byte(group>>2))
	}
	return dst
}

func base64Value(c byte) (uint32, bool) {
	switch {
	case c >= 'A' && c <= 'Z':
		return uint32(c - 'A'), true
	case c >= 'a' && c <= 'z':
		return uint32(c-'a') + 26, true
	case c >= '0' && c <= '9':
		return uint32(c-'0') + 52, true
	case c == '+':
		return 62, true
	case c == '/':
		return 63, true
	}
	return 0, false
}
