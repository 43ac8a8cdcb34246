package ldap

import "fengsui/capture/proto/ber"

const filterDepth = 16

// appendFilter appends a search filter as text (RFC 4515). The tags are the choices of Filter in RFC 4511 4.5.1.
// Unreadable parts are written as "?".
func appendFilter(dst []byte, e *ber.Element, depth int) []byte {
	if len(dst) >= filterMax || depth > filterDepth {
		return append(dst, '?')
	}
	dst = append(dst, '(')
	// Explicit(n) is the ID of a constructed element with the context-specific tag n, and Context(n) that of a
	// primitive one.
	switch e.ID {
	case ber.Explicit(0), ber.Explicit(1), ber.Explicit(2): // and, or, not
		const operatorByTag = "&|!"
		dst = append(dst, operatorByTag[e.ID&3]) // the low bits of the ID are the tag number
		for r := e.Inside(); r.More() && len(dst) < filterMax; {
			sub, err := r.Next()
			if err != nil {
				dst = append(dst, '?')
				break
			}
			dst = appendFilter(dst, &sub, depth+1)
		}
	case ber.Explicit(3):
		dst = appendAssertion(dst, e, "=")
	case ber.Explicit(5):
		dst = appendAssertion(dst, e, ">=")
	case ber.Explicit(6):
		dst = appendAssertion(dst, e, "<=")
	case ber.Explicit(8):
		dst = appendAssertion(dst, e, "~=")
	case ber.Explicit(4):
		dst = appendSubstrings(dst, e)
	case ber.Context(7): // present
		dst = append(appendEscaped(dst, e.Body), "=*"...)
	case ber.Explicit(9):
		dst = appendExtensible(dst, e)
	default:
		dst = append(dst, '?')
	}
	return append(dst, ')')
}

func appendAssertion(dst []byte, e *ber.Element, operator string) []byte {
	r := e.Inside()
	attribute, _ := readOctetString(&r)
	value, ok := readOctetString(&r)
	if !ok {
		return append(dst, '?')
	}
	return appendEscaped(append(appendEscaped(dst, attribute), operator...), value)
}

// appendSubstrings appends a filter such as cn=a*b*c. Its parts are tagged initial (0), any (1) or final (2).
func appendSubstrings(dst []byte, e *ber.Element) []byte {
	r := e.Inside()
	attribute, _ := readOctetString(&r)
	dst = append(appendEscaped(dst, attribute), '=')
	seq, err := r.Expect(ber.Sequence)
	if err != nil {
		return append(dst, '?')
	}
	last := byte(0)
	for in := seq.Inside(); in.More() && len(dst) < filterMax; {
		p, err := in.Next()
		if err != nil {
			break
		}
		if p.ID != ber.Context(0) {
			dst = append(dst, '*')
		}
		dst = appendEscaped(dst, p.Body)
		last = p.ID
	}
	if last != ber.Context(2) {
		dst = append(dst, '*')
	}
	return dst
}

func appendExtensible(dst []byte, e *ber.Element) []byte {
	var rule, attribute, value []byte
	dnAttributes := false
	for r := e.Inside(); r.More(); {
		p, err := r.Next()
		if err != nil {
			break
		}
		switch p.ID {
		case ber.Context(1):
			rule = p.Body
		case ber.Context(2):
			attribute = p.Body
		case ber.Context(3):
			value = p.Body
		case ber.Context(4):
			dnAttributes = p.Bool()
		}
	}
	dst = appendEscaped(dst, attribute)
	if dnAttributes {
		dst = append(dst, ":dn"...)
	}
	if len(rule) > 0 {
		dst = appendEscaped(append(dst, ':'), rule)
	}
	return appendEscaped(append(dst, ":="...), value)
}

// appendEscaped writes a value with the escapes of RFC 4515 3.
func appendEscaped(dst, b []byte) []byte {
	const digits = "0123456789abcdef"
	for _, c := range b[:min(len(b), textMax)] {
		if c < ' ' || c >= 0x7f || c == '(' || c == ')' || c == '*' || c == '\\' {
			dst = append(dst, '\\', digits[c>>4], digits[c&15])
			continue
		}
		dst = append(dst, c)
	}
	return dst
}
