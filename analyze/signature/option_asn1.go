package signature

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/rule"
)

// asn1Check holds the anomalies that the asn1 keyword looks for in a sequence of BER elements.
type asn1Check struct {
	bitString   bool // a bit string with more unused bits than it has
	double      bool // a real number in text form that is longer than a small buffer
	oversize    uint64
	hasOversize bool
	offset      int
	relative    bool
}

// asn1ElementsMax bounds the elements in a row and their depth, as Suricata's asn1-max-frames does.
const asn1ElementsMax = 256

// optASN1 reads asn1:bitstring_overflow, double_overflow, oversize_length N, absolute_offset N, relative_offset N.
func optASN1(b *builder, o rule.Option) error {
	var spec asn1Check
	for _, part := range splitCommas(o.Value) {
		name, value, _ := strings.Cut(part, " ")
		switch name {
		case "bitstring_overflow", "double_overflow":
			if value != "" {
				return errorAt(0, "%s takes no number", name)
			}
			spec.bitString = spec.bitString || name == "bitstring_overflow"
			spec.double = spec.double || name == "double_overflow"
		case "oversize_length":
			n, err := parseUint(strings.TrimSpace(value), 1<<32-1)
			if err != nil {
				return err
			}
			spec.oversize = n
			spec.hasOversize = true
		case "absolute_offset", "relative_offset":
			n, err := b.number(strings.TrimSpace(value), -65535, 65535)
			if err != nil {
				return err
			}
			spec.offset = int(n.Plain)
			spec.relative = name == "relative_offset"
		default:
			return errorAt(0,
				"%q is not bitstring_overflow, double_overflow, oversize_length, absolute_offset or relative_offset",
				name)
		}
	}
	if !spec.bitString && !spec.double && !spec.hasOversize {
		return errorAt(0, "nothing to look for")
	}
	b.addStep(&inspect.At{Relative: spec.relative, Test: func(data []byte, offset int) bool {
		offset += spec.offset
		return offset >= 0 && offset < len(data) && spec.matches(data[offset:])
	}}, spec.relative)
	return nil
}

// BER tags that the asn1 keyword uses.
const (
	berEnd       = 0
	berBoolean   = 1
	berBitString = 3
	berReal      = 9
	berUTF8      = 12
	berSequence  = 16
	berSet       = 17
	berNumeric   = 18
	berPrintable = 19
	berT61       = 20
	berVideotex  = 21
	berIA5       = 22
	berUTCTime   = 23
	berTime      = 24
	berGraphic   = 25
	berVisible   = 26
	berGeneral   = 27
	berBMP       = 30
	doubleMax    = 256 // buffer size for a real number in old, vulnerable parsers
)

// matches parses complete elements one after the other and reports whether any has an anomaly. It stops at the first
// invalid one: any bytes look like an element header, and only valid contents show that they are one.
func (c *asn1Check) matches(data []byte) bool {
	hit := false
	for range asn1ElementsMax {
		rest, found, ok := c.element(data, asn1ElementsMax)
		if !ok {
			return hit
		}
		hit, data = hit || found, rest
		if len(data) == 0 {
			return hit
		}
	}
	return false
}

// element parses the element at the start of data. It descends into sequences and sets, but not into other constructed
// elements.
func (c *asn1Check) element(data []byte, depth int) (rest []byte, hit, ok bool) {
	idLen, tag, constructed, universal := berIdentifier(data)
	if idLen == 0 || depth == 0 {
		return nil, false, false
	}
	length, lengthLen, ok := berLength(data[idLen:])
	if !ok {
		return nil, false, false
	}
	indefinite := data[idLen] == 0x80 // ends with an end-of-contents element
	body := data[idLen+lengthLen:]
	descend := universal && constructed && (tag == berSequence || tag == berSet)
	if indefinite && !constructed || length > uint64(len(body)) {
		return nil, false, false
	}
	if !indefinite {
		body, rest = body[:length], body[length:]
		hit = c.hasOversize && length > c.oversize
	}
	if !descend && !indefinite {
		if !universal || constructed {
			return rest, hit, true
		}
		return rest, hit || c.overflows(tag, body), berIsValid(tag, body)
	}
	for indefinite || len(body) > 0 {
		if indefinite && len(body) >= 2 && body[0] == berEnd && body[1] == 0 {
			return body[2:], hit, true
		}
		var found bool
		body, found, ok = c.element(body, depth-1)
		if !ok {
			return nil, false, false
		}
		hit = hit || found && descend
	}
	return rest, hit, true
}

// overflows reports whether a value would overflow old, vulnerable parsers.
func (c *asn1Check) overflows(tag uint32, body []byte) bool {
	switch {
	case len(body) == 0:
		return false
	case tag == berBitString:
		return c.bitString && int(body[0]) > 8*len(body)
	case tag == berReal:
		return c.double && body[0]&0xc0 == 0 && len(body) > doubleMax
	}
	return false
}

// berIsValid reports whether a value is valid for its type.
func berIsValid(tag uint32, body []byte) bool {
	all := func(test func(c byte) bool) bool {
		return !slices.ContainsFunc(body, func(c byte) bool { return !test(c) })
	}
	digit := func(c byte) bool { return c >= '0' && c <= '9' }
	switch tag {
	case berBoolean:
		return len(body) == 1
	case berBitString:
		return len(body) > 0
	case berUTF8:
		return utf8.Valid(body)
	case berNumeric:
		return all(func(c byte) bool { return c == ' ' || digit(c) })
	case berPrintable:
		return all(func(c byte) bool {
			return digit(c) || c|0x20 >= 'a' && c|0x20 <= 'z' || strings.IndexByte(" '()+,-./:=?", c) >= 0
		})
	case berIA5, berT61, berVideotex, berGraphic, berGeneral:
		return all(func(c byte) bool { return c < 0x80 })
	case berVisible:
		return all(func(c byte) bool { return c >= ' ' && c < 0x7f })
	case berUTCTime:
		return len(body) > 10 && !slices.ContainsFunc(body[:10], func(c byte) bool { return !digit(c) })
	case berTime:
		return len(body) > 12 && !slices.ContainsFunc(body[:12], func(c byte) bool { return !digit(c) })
	case berBMP:
		return len(body)%2 == 0
	}
	return true
}

// berIdentifier parses tag and class. idLen is the size of the identifier, or 0 if it is truncated or too long.
func berIdentifier(data []byte) (idLen int, tag uint32, constructed, universal bool) {
	if len(data) == 0 {
		return 0, 0, false, false
	}
	constructed = data[0]&0x20 != 0
	universal = data[0]&0xc0 == 0
	tag = uint32(data[0] & 0x1f)
	if tag != 0x1f {
		return 1, tag, constructed, universal
	}
	tag = 0
	for i := 1; i < len(data) && i < 5; i++ {
		tag = tag<<7 | uint32(data[i]&0x7f)
		if data[i]&0x80 == 0 {
			return i + 1, tag, constructed, universal
		}
	}
	return 0, 0, false, false
}

// berLength parses a length and returns it with the size of its encoding. The indefinite form yields length 0.
func berLength(data []byte) (length uint64, size int, ok bool) {
	if len(data) == 0 {
		return 0, 0, false
	}
	if data[0] < 0x80 {
		return uint64(data[0]), 1, true
	}
	n := int(data[0] & 0x7f)
	if n > 8 || len(data) < 1+n {
		return 0, 0, false
	}
	for _, c := range data[1 : 1+n] {
		length = length<<8 | uint64(c)
	}
	return length, 1 + n, true
}
