package signature

import (
	"strconv"
	"strings"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
)

// byteKeywords returns the Suricata keywords that read numbers or encoded data from the payload. In their parsers, the
// first argument of errorAt is the offset of the error in the option's value. The last two arguments of
// b.parseNumberOrVariable are the allowed minimum and maximum.
func byteKeywords() map[string]keyword {
	return map[string]keyword{
		"isdataat":      {value: valueNeeded, parse: optIsDataAt},
		"byte_test":     {value: valueNeeded, parse: optByteTest},
		"byte_jump":     {value: valueNeeded, parse: optByteJump},
		"byte_extract":  {value: valueNeeded, parse: optByteExtract},
		"byte_math":     {value: valueNeeded, parse: optByteMath},
		"base64_decode": {value: valueOptional, parse: optBase64Decode},
		"base64_data":   {value: valueNone, parse: optBase64Data},
		"asn1":          {value: valueNeeded, parse: optASN1},
	}
}

// splitCommas splits a value at commas and trims each part.
func splitCommas(text string) []string {
	parts := strings.Split(text, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}

func optIsDataAt(b *builder, o rule.Option) error {
	text, negated := strings.CutPrefix(o.Value, "!")
	parts := splitCommas(text)
	d := &inspect.DataAt{Negated: negated}
	for _, word := range parts[1:] {
		switch word {
		case "relative":
			d.Relative = true
		case "rawbytes":
			// This option is accepted, but has no effect.
		default:
			return errorAt(0, "%q is not relative or rawbytes", word)
		}
	}
	var err error
	d.Offset, err = b.parseNumberOrVariable(parts[0], 0, 65535)
	if err != nil {
		return err
	}
	// "isdataat:!1,relative" says that no data follows the previous content. It is compiled as a flag of that content
	// instead of a separate step. Plain(1) is the constant 1, as opposed to a variable.
	if c := b.previousContent(); c != nil && d.Negated && d.Relative && d.Offset == inspect.Plain(1) {
		c.EndsWith = true // this applies to a negated content too
		return nil
	}
	b.addStep(d, d.Relative)
	return nil
}

// byteOperators are the operators of byte_test. It is read-only.
var byteOperators = map[string]inspect.Operator{
	"=":  inspect.Equal,
	"":   inspect.Equal,
	"<":  inspect.Less,
	">":  inspect.Greater,
	"<=": inspect.LessEqual,
	">=": inspect.GreaterEqual,
	"&":  inspect.And,
	"^":  inspect.Xor,
}

// parseSourceOption parses an option that the byte keywords share, and reports whether word was one of them. src
// describes where and how the keyword reads its number from the payload. A bitmask option is stored in mask.
func parseSourceOption(src *inspect.Source, mask *uint64, word string) (bool, error) {
	name, value, _ := strings.Cut(word, " ")
	value = strings.TrimSpace(value)
	switch name {
	case "relative":
		src.Relative = true
	case "big":
		src.Little = false
	case "little":
		src.Little = true
	case "string":
		src.Text = true
		// The base may follow after a space, as in "string hex".
		if value != "" {
			return parseSourceOption(src, mask, value)
		}
	case "hex":
		src.Base = 16
	case "dec":
		src.Base = 10
	case "oct":
		src.Base = 8
	case "endian":
		switch value {
		case "big", "little":
			src.Little = value == "little"
		case "dce":
			src.DCE = true
		default:
			return true, errorAt(0, "endian %q is not big, little or dce", value)
		}
	case "bitmask":
		m, err := strconv.ParseUint(strings.TrimPrefix(strings.ToLower(value), "0x"), 16, 64)
		if err != nil || m == 0 || m > 1<<32-1 {
			return true, errorAt(0, "bitmask %q is not 1 to 4 bytes in hexadecimal", value)
		}
		*mask = m
	case "dce":
		src.DCE = true
	default:
		return false, nil
	}
	return true, nil
}

// useDCE does nothing unless src takes its byte order from DCE/RPC. In that case it marks the rule as using that byte
// order. If the rule's header names no application protocol (txApps is 0), useDCE also restricts the rule to the
// protocols that carry DCE/RPC.
func (b *builder) useDCE(src *inspect.Source) {
	if !src.DCE {
		return
	}
	b.out.usesDCEByteOrder = true
	// These are the protocols of the transactions to inspect, and those of the flows in which they can occur.
	carriers, flows := appsForName(flow.AppDCERPC)
	if b.txApps == 0 {
		b.txApps = carriers
		b.out.apps = flows
	}
}

// checkWidth validates the number of bytes that src reads: at most 8 for a binary number, and 23 for a number written
// as text. That width, src.Bytes, is either a constant (Plain) or a variable (Var). A variable width is not checked.
// checkWidth also calls useDCE.
func (b *builder) checkWidth(src *inspect.Source) error {
	b.useDCE(src)
	if src.Bytes.Var != inspect.NoVar {
		return nil
	}
	if src.Bytes.Plain == 0 && !src.Text {
		return errorAt(0, "0 bytes make no number")
	}
	maxWidth := int64(8)
	if src.Text {
		maxWidth = 23
	}
	if n := src.Bytes.Plain; n > maxWidth {
		return errorAt(0, "%d bytes are too many to read as a number", n)
	}
	if !src.Text && src.Base != 0 {
		return errorAt(0, "hex, dec and oct need string")
	}
	return nil
}

func optByteTest(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 4 {
		return errorAt(0, "want byte_test:bytes,operator,value,offset[,…]")
	}
	t := &inspect.ByteTest{}
	op, negated := strings.CutPrefix(parts[1], "!")
	t.Negated = negated
	var ok bool
	t.Op, ok = byteOperators[strings.TrimSpace(op)]
	if !ok {
		return errorAt(len(parts[0])+1, "operator %q is not known", parts[1])
	}
	var err error
	t.Source.Bytes, err = b.parseNumberOrVariable(parts[0], 0, 23)
	if err != nil {
		return err
	}
	t.Value, err = b.unsigned(parts[2])
	if err != nil {
		return err
	}
	t.Source.Offset, err = b.parseNumberOrVariable(parts[3], -1<<31, 1<<31)
	if err != nil {
		return err
	}
	for _, word := range parts[4:] {
		known, err := parseSourceOption(&t.Source, &t.Mask, word)
		if err != nil {
			return err
		}
		if !known {
			return errorAt(0, "%q is not known", word)
		}
	}
	if err := b.checkWidth(&t.Source); err != nil {
		return err
	}
	b.addStep(t, t.Source.Relative)
	return nil
}

// unsigned reads a value of up to 64 bits, or a variable.
func (b *builder) unsigned(text string) (inspect.Number, error) {
	if v, ok := b.variable(text); ok {
		return inspect.Number{Var: v}, nil
	}
	n, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		// Base 0 reads a leading zero as octal. Fall back to decimal for a number such as 089.
		n, err = strconv.ParseUint(text, 10, 64)
		if err != nil {
			return inspect.Number{}, errorAt(0, "%q is neither a number nor a variable set before", text)
		}
	}
	return inspect.Plain(int64(n)), nil
}

func optByteJump(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 2 {
		return errorAt(0, "want byte_jump:bytes,offset[,…]")
	}
	j := &inspect.ByteJump{Multiplier: 1, PostOffset: inspect.Plain(0)}
	var err error
	j.Source.Bytes, err = b.parseNumberOrVariable(parts[0], 0, 23)
	if err != nil {
		return err
	}
	j.Source.Offset, err = b.parseNumberOrVariable(parts[1], -65535, 65535)
	if err != nil {
		return err
	}
	for _, word := range parts[2:] {
		name, value, _ := strings.Cut(word, " ")
		value = strings.TrimSpace(value)
		switch name {
		case "align":
			j.Align = true
		case "from_beginning":
			j.FromStart = true
		case "from_end":
			j.FromEnd = true
		case "multiplier":
			j.Multiplier, err = parseUint(value, 65535)
			if err != nil {
				return err
			}
		case "post_offset":
			j.PostOffset, err = b.parseNumberOrVariable(value, -65535, 65535)
			if err != nil {
				return err
			}
		default:
			known, err := parseSourceOption(&j.Source, &j.Mask, word)
			if err != nil {
				return err
			}
			if !known {
				return errorAt(0, "%q is not known", word)
			}
		}
	}
	// A constant width of 0 is allowed here. The jump then reads no number, and moves by post_offset alone.
	readsNumber := j.Source.Bytes.Var != inspect.NoVar || j.Source.Bytes.Plain > 0
	if readsNumber {
		if err := b.checkWidth(&j.Source); err != nil {
			return err
		}
	}
	b.addStep(j, j.Source.Relative)
	return nil
}

func optByteExtract(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 3 {
		return errorAt(0, "want byte_extract:bytes,offset,name[,…]")
	}
	e := &inspect.ByteExtract{Multiplier: 1}
	var err error
	e.Source.Bytes, err = b.parseNumberOrVariable(parts[0], 1, 23)
	if err != nil {
		return err
	}
	e.Source.Offset, err = b.parseNumberOrVariable(parts[1], -65535, 65535)
	if err != nil {
		return err
	}
	e.Into, err = b.newVariable(parts[2])
	if err != nil {
		return err
	}
	// byte_extract has no bitmask option, so a mask that gets set is rejected below.
	var mask uint64
	for _, word := range parts[3:] {
		name, value, _ := strings.Cut(word, " ")
		switch name {
		case "multiplier":
			e.Multiplier, err = parseUint(strings.TrimSpace(value), 65535)
			if err != nil {
				return err
			}
		case "align":
			e.Align, err = parseUint(strings.TrimSpace(value), 4)
			if err != nil || (e.Align != 2 && e.Align != 4) {
				return errorAt(0, "align is 2 or 4")
			}
		default:
			known, err := parseSourceOption(&e.Source, &mask, word)
			if err != nil {
				return err
			}
			if !known || mask != 0 {
				return errorAt(0, "%q is not known", word)
			}
		}
	}
	if err := b.checkWidth(&e.Source); err != nil {
		return err
	}
	b.addStep(e, e.Source.Relative)
	return nil
}

// mathOperators are the operators of byte_math. It is read-only.
var mathOperators = map[string]inspect.Operator{
	"+":  inspect.Add,
	"-":  inspect.Subtract,
	"*":  inspect.Multiply,
	"/":  inspect.Divide,
	"<<": inspect.ShiftLeft,
	">>": inspect.ShiftRight,
}

func optByteMath(b *builder, o rule.Option) error {
	m := &inspect.ByteMath{}
	seen := map[string]bool{}
	var result string
	for _, word := range splitCommas(o.Value) {
		name, value, _ := strings.Cut(word, " ")
		value = strings.TrimSpace(value)
		seen[name] = true
		var err error
		switch name {
		case "bytes":
			m.Source.Bytes, err = b.parseNumberOrVariable(value, 1, 10)
		case "offset":
			m.Source.Offset, err = b.parseNumberOrVariable(value, -65535, 65535)
		case "oper":
			var ok bool
			m.Op, ok = mathOperators[value]
			if !ok {
				err = errorAt(0, "operator %q is not known", value)
			}
		case "rvalue":
			m.Right, err = b.unsigned(value)
		case "result":
			result = value
		default:
			var known bool
			known, err = parseSourceOption(&m.Source, &m.Mask, word)
			if err == nil && !known {
				err = errorAt(0, "%q is not known", word)
			}
		}
		if err != nil {
			return err
		}
	}
	for _, name := range []string{"bytes", "offset", "oper", "rvalue", "result"} {
		if !seen[name] {
			return errorAt(0, "%s is missing", name)
		}
	}
	var err error
	m.Into, err = b.newVariable(result)
	if err != nil {
		return err
	}
	if err := b.checkWidth(&m.Source); err != nil {
		return err
	}
	b.addStep(m, m.Source.Relative)
	return nil
}

func optBase64Decode(b *builder, o rule.Option) error {
	if b.base64 != nil {
		return errorAt(0, "base64_decode stands twice in the rule")
	}
	d := &inspect.Base64{}
	if o.HasValue {
		for _, word := range splitCommas(o.Value) {
			name, value, _ := strings.Cut(word, " ")
			switch name {
			case "relative":
				d.Relative = true
			case "bytes", "offset":
				n, err := parseUint(strings.TrimSpace(value), 65535)
				if err != nil {
					return err
				}
				if name == "bytes" {
					d.Bytes = int(n)
				} else {
					d.Offset = int(n)
				}
			default:
				return errorAt(0, "%q is not bytes, offset or relative", word)
			}
		}
	}
	b.addStep(d, d.Relative)
	b.base64 = d
	return nil
}

func optBase64Data(b *builder, _ rule.Option) error {
	if b.base64 == nil {
		return errorAt(0, "no base64_decode stands before it")
	}
	b.inBase64Data = true
	return nil
}
