package signature

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/rule"
)

// asn1Check holds the anomalies that the asn1 keyword looks for in a sequence of BER elements. If hasMaxLength is set,
// an element longer than maxLength is an anomaly. Parsing starts at offset, which counts from the previous match if
// relative is set, and otherwise from the start of the buffer.
type asn1Check struct {
	bitStringOverflow bool // look for a bit string that declares more unused bits than it contains
	doubleOverflow    bool // look for a real number in text form longer than maxRealBytes
	maxLength         uint64
	hasMaxLength      bool
	offset            int
	relative          bool
}

// asn1ElementsMax limits both the number of consecutive elements and their nesting depth, as Suricata's asn1-max-frames
// does.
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
			spec.bitStringOverflow = spec.bitStringOverflow || name == "bitstring_overflow"
			spec.doubleOverflow = spec.doubleOverflow || name == "double_overflow"
		case "oversize_length":
			n, err := parseUint(strings.TrimSpace(value), 1<<32-1)
			if err != nil {
				return err
			}
			spec.maxLength = n
			spec.hasMaxLength = true
		case "absolute_offset", "relative_offset":
			n, err := b.parseNumberOrVariable(strings.TrimSpace(value), -65535, 65535)
			if err != nil {
				return err
			}
			if n.Var != inspect.NoVar {
				return errorAt(0, "%s takes a number, not a variable", name)
			}
			spec.offset = int(n.Plain)
			spec.relative = name == "relative_offset"
		default:
			return errorAt(0,
				"%q is not bitstring_overflow, double_overflow, oversize_length, absolute_offset or relative_offset",
				name)
		}
	}
	if !spec.bitStringOverflow && !spec.doubleOverflow && !spec.hasMaxLength {
		return errorAt(0, "nothing to look for")
	}
	// base is the end of the previous match for a relative check, and otherwise 0.
	test := func(data []byte, base int) bool {
		start := base + spec.offset
		return start >= 0 && start < len(data) && spec.matches(data[start:])
	}
	b.addStep(&inspect.At{Relative: spec.relative, Test: test}, spec.relative)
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
)

// maxRealBytes is the size of the buffer for a real number in old, vulnerable parsers.
const maxRealBytes = 256

// Bit fields of the BER encoding (X.690).
const (
	berClassMask        = 0xc0 // in the identifier; 0 is the universal class
	berConstructedBit   = 0x20 // in the identifier; the element contains other elements
	berTagMask          = 0x1f // in the identifier; all ones means that the tag follows in further bytes
	berIndefiniteLength = 0x80 // the whole length byte; the element ends with an end-of-contents element
	berRealFormatMask   = 0xc0 // in the first byte of a real number; 0 is the text form
)

// matches parses consecutive elements and reports whether any has an anomaly.
//
// It stops at the first invalid element, and ignores that element's anomalies. The reason is that arbitrary bytes can
// look like an element header, so only valid contents show that the data is really BER. If more data follows after
// asn1ElementsMax elements, the result is false even if an anomaly was found.
func (c *asn1Check) matches(data []byte) bool {
	anomalous := false
	for range asn1ElementsMax {
		rest, elementAnomalous, ok := c.parseElement(data, asn1ElementsMax)
		if !ok {
			return anomalous
		}
		anomalous = anomalous || elementAnomalous
		data = rest
		if len(data) == 0 {
			return anomalous
		}
	}
	return false
}

// parseElement parses the element at the start of data, and returns the bytes after it. depth is the number of nesting
// levels still allowed. anomalous reports whether the element has an anomaly, and ok whether it is valid. Anomalies in
// child elements count for sequences and sets, but not for other constructed elements.
func (c *asn1Check) parseElement(data []byte, depth int) (rest []byte, anomalous, ok bool) {
	idLen, tag, constructed, universal := berIdentifier(data)
	if idLen == 0 || depth == 0 {
		return nil, false, false
	}
	length, lengthLen, ok := berLength(data[idLen:])
	if !ok {
		return nil, false, false
	}
	indefinite := data[idLen] == berIndefiniteLength
	body := data[idLen+lengthLen:]
	isSequenceOrSet := universal && constructed && (tag == berSequence || tag == berSet)
	if indefinite && !constructed {
		return nil, false, false
	}
	if length > uint64(len(body)) {
		return nil, false, false
	}
	if !indefinite {
		body, rest = body[:length], body[length:]
		anomalous = c.hasMaxLength && length > c.maxLength
	}
	// This element's children, if any, need no parsing. Its contents are checked only if it is a primitive of a
	// standard (universal) type.
	if !isSequenceOrSet && !indefinite {
		if !universal || constructed {
			return rest, anomalous, true
		}
		return rest, anomalous || c.overflows(tag, body), berIsValid(tag, body)
	}
	// Parse the children. An element of indefinite length must be parsed to find its end, but anomalies in its
	// children count only if it is a sequence or a set.
	for indefinite || len(body) > 0 {
		if indefinite && len(body) >= 2 && body[0] == berEnd && body[1] == 0 {
			return body[2:], anomalous, true
		}
		var childAnomalous bool
		body, childAnomalous, ok = c.parseElement(body, depth-1)
		if !ok {
			return nil, false, false
		}
		if childAnomalous && isSequenceOrSet {
			anomalous = true
		}
	}
	return rest, anomalous, true
}

// overflows reports whether a value would overflow old, vulnerable parsers.
func (c *asn1Check) overflows(tag uint32, body []byte) bool {
	switch {
	case len(body) == 0:
		return false
	case tag == berBitString:
		unusedBits := int(body[0])
		return c.bitStringOverflow && unusedBits > 8*len(body)
	case tag == berReal:
		isText := body[0]&berRealFormatMask == 0
		return c.doubleOverflow && isText && len(body) > maxRealBytes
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
			lower := c | 0x20 // maps an ASCII capital to lower case
			isLetter := lower >= 'a' && lower <= 'z'
			return digit(c) || isLetter || strings.IndexByte(" '()+,-./:=?", c) >= 0
		})
	case berIA5, berT61, berVideotex, berGraphic, berGeneral:
		return all(func(c byte) bool { return c < 0x80 })
	case berVisible:
		return all(func(c byte) bool { return c >= ' ' && c < 0x7f })
	case berUTCTime: // begins with the ten digits YYMMDDhhmm
		return len(body) > 10 && !slices.ContainsFunc(body[:10], func(c byte) bool { return !digit(c) })
	case berTime: // begins with the twelve digits YYYYMMDDhhmm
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
	constructed = data[0]&berConstructedBit != 0
	universal = data[0]&berClassMask == 0
	tag = uint32(data[0] & berTagMask)
	if tag != berTagMask {
		return 1, tag, constructed, universal
	}
	// The tag follows in up to four bytes of seven bits each. The high bit is set in all but the last.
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
	// In the long form, the low seven bits give the number of length bytes that follow.
	n := int(data[0] & 0x7f)
	if n > 8 || len(data) < 1+n {
		return 0, 0, false
	}
	for _, c := range data[1 : 1+n] {
		length = length<<8 | uint64(c)
	}
	return length, 1 + n, true
}
