package inspect

import (
	"encoding/binary"
	"math/bits"
)

// textBytesMax is the longest number in text form.
const textBytesMax = 23

// Source specifies where and how byte_test and related keywords read a number. Bytes is the number's length and Offset
// its position; a Number is a constant or a rule variable. If Relative is set, Offset counts from the end of the
// previous match (Scratch.matchEnd). Little selects little-endian byte order.
type Source struct {
	Bytes    Number
	Offset   Number
	Relative bool
	Little   bool
	DCE      bool // use the DCE/RPC call's byte order, from Scratch.Little
	Text     bool // the number is written as digits in Base; base 0 is detected from the prefix, as in strtoull
	Base     int
}

// read extracts the number, and returns its offset and its length in bytes.
func (so *Source) read(s *Scratch, b *Buffer) (value uint64, at, used int, ok bool) {
	n := so.Bytes.value(s)
	start := so.Offset.value(s)
	if so.Relative {
		start += int64(s.matchEnd)
	}
	if start < 0 || n < 0 || n > textBytesMax || start+n > int64(len(b.Data)) {
		return 0, 0, 0, false
	}
	if n == 0 && so.Text { // Zero bytes means as many digits as there are.
		n = min(textBytesMax, int64(len(b.Data))-start)
	}
	data := b.Data[start : start+n]
	if so.Text {
		value, used = parseText(data, so.Base)
		return value, int(start), used, used > 0
	}
	if n > 8 {
		return 0, 0, 0, false
	}
	var raw [8]byte
	if so.Little || (so.DCE && s.Little) {
		copy(raw[:], data)
		value = binary.LittleEndian.Uint64(raw[:])
	} else {
		copy(raw[8-n:], data)
		value = binary.BigEndian.Uint64(raw[:])
	}
	return value, int(start), int(n), true
}

// parseText reads a number as strtoull does: blanks and a sign in front, then digits; used is 0 when there are none.
func parseText(data []byte, base int) (value uint64, used int) {
	i := 0
	for i < len(data) && (data[i] == ' ' || (data[i] >= '\t' && data[i] <= '\r')) {
		i++
	}
	negative := false
	if i < len(data) && (data[i] == '+' || data[i] == '-') {
		negative = data[i] == '-'
		i++
	}
	hasHexPrefix := i+1 < len(data) && data[i] == '0' && (data[i+1] == 'x' || data[i+1] == 'X')
	switch {
	case (base == 0 || base == 16) && hasHexPrefix && i+2 < len(data) && digitValue(data[i+2]) < 16:
		base = 16
		i += 2
	case base == 0 && i < len(data) && data[i] == '0':
		base = 8
	case base == 0:
		base = 10
	}
	start := i
	for i < len(data) && digitValue(data[i]) < base {
		high, low := bits.Mul64(value, uint64(base))
		sum, carry := bits.Add64(low, uint64(digitValue(data[i])), 0)
		if high != 0 || carry != 0 {
			// Saturate on overflow.
			sum = ^uint64(0)
		}
		value = sum
		i++
	}
	if i == start {
		return 0, 0
	}
	if negative {
		value = -value
	}
	return value, i
}

// digitValue returns the value of a digit in bases up to 36, or 99, which exceeds every base, for any other byte.
func digitValue(c byte) int {
	switch {
	case c >= '0' && c <= '9':
		return int(c - '0')
	case c >= 'a' && c <= 'z':
		return int(c-'a') + 10
	case c >= 'A' && c <= 'Z':
		return int(c-'A') + 10
	}
	return 99
}

// mask applies a bit mask and shifts the result down to the mask's lowest bit.
func mask(value, m uint64) uint64 {
	if m == 0 {
		return value
	}
	return (value & m) >> bits.TrailingZeros64(m)
}

// Operator compares in byte_test and computes in byte_math.
type Operator uint8

// The operators.
const (
	Equal Operator = iota
	Less
	Greater
	LessEqual
	GreaterEqual
	And
	Xor
	Add
	Subtract
	Multiply
	Divide
	ShiftLeft
	ShiftRight
)

// ByteTest is the keyword byte_test. It reads a number from the buffer and compares it with Value.
type ByteTest struct {
	Source  Source
	Op      Operator
	Negated bool
	Value   Number
	Mask    uint64
}

// match evaluates the keyword, which is step index of p. Like every match method in this file, it then runs the
// remaining keywords with p.matchFrom, and reports whether all of them matched.
func (t *ByteTest) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	value, _, _, ok := t.Source.read(s, b)
	if !ok {
		return false
	}
	value = mask(value, t.Mask)
	want := uint64(t.Value.value(s))
	switch t.Op {
	case Less:
		ok = value < want
	case Greater:
		ok = value > want
	case LessEqual:
		ok = value <= want
	case GreaterEqual:
		ok = value >= want
	case And:
		ok = value&want != 0
	case Xor:
		ok = value^want != 0
	default:
		ok = value == want
	}
	return ok != t.Negated && p.matchFrom(index+1, s, b)
}

// ByteJump is the keyword byte_jump. It reads a number and moves the position of later relative keywords by that many
// bytes.
type ByteJump struct {
	Source     Source
	Multiplier uint64
	Align      bool
	PostOffset Number
	FromStart  bool
	FromEnd    bool
	Mask       uint64
}

// match rounds the jump up to a multiple of 4 if Align is set, and then adds PostOffset. The jump counts from the end
// of the number that was read, unless FromStart or FromEnd selects an end of the buffer.
func (j *ByteJump) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	value, start, used, ok := j.Source.read(s, b)
	if !ok {
		return false
	}
	value = mask(value, j.Mask) * j.Multiplier
	if j.Align && value%4 != 0 {
		value += 4 - value%4
	}
	to := int64(value) + j.PostOffset.value(s)
	switch {
	// The target is already relative to the start of the buffer.
	case j.FromStart:
	case j.FromEnd:
		to += int64(len(b.Data))
	default:
		to += int64(start) + int64(used)
	}
	// A jump to before the buffer is clamped to its start. A jump to the very end is allowed, and one beyond it does
	// not match.
	to = max(to, 0)
	if to > int64(len(b.Data)) {
		return false
	}
	s.matchEnd = int(to)
	return p.matchFrom(index+1, s, b)
}

// ByteExtract is the keyword byte_extract. It reads a number into a variable for later keywords.
type ByteExtract struct {
	Source     Source
	Into       Var
	Multiplier uint64
	Align      uint64 // the value is rounded up to a multiple of this: 2 or 4, or 0 for no rounding
}

func (e *ByteExtract) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	value, start, used, ok := e.Source.read(s, b)
	if !ok {
		return false
	}
	value *= e.Multiplier
	if e.Align > 0 && value%e.Align != 0 {
		value += e.Align - value%e.Align
	}
	s.Values[e.Into] = value
	s.matchEnd = start + used
	return p.matchFrom(index+1, s, b)
}

// ByteMath is the keyword byte_math. It reads a number, applies Op with Right, and stores the result in a variable.
type ByteMath struct {
	Source Source
	Op     Operator
	Right  Number
	Mask   uint64
	Into   Var
}

func (m *ByteMath) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	value, start, used, ok := m.Source.read(s, b)
	if !ok {
		return false
	}
	right := uint64(m.Right.value(s))
	switch m.Op {
	case Subtract:
		value -= right
	case Multiply:
		value *= right
	case Divide:
		if right == 0 {
			return false
		}
		value /= right
	case ShiftLeft:
		value <<= right
	case ShiftRight:
		value >>= right
	default:
		value += right
	}
	s.Values[m.Into] = mask(value, m.Mask)
	s.matchEnd = start + used
	return p.matchFrom(index+1, s, b)
}
