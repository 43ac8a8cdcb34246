package wire

import (
	"fmt"
	"strings"
	"unicode"

	"fengsui/gmcrypto/identity"
)

// The helpers below validate one field each and name it in the error. Check methods combine them and report the first
// violation.

func malformed(field, format string, args ...any) error {
	return &Error{Code: CodeMalformed, Text: truncateText(field + ": " + fmt.Sprintf(format, args...))}
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func checkSite(field, s string) error {
	if len(s) > SiteBytesMax {
		return malformed(field, "%d bytes, at most %d", len(s), SiteBytesMax)
	}
	if _, err := identity.ParseSite(s); err != nil {
		return malformed(field, "%v", err)
	}
	return nil
}

func checkSiteOrEmpty(field, s string) error {
	if s == "" {
		return nil
	}
	return checkSite(field, s)
}

// checkName requires 1..NameBytesMax bytes without control characters other than newline and tab.
func checkName(field, s string) error {
	if s == "" {
		return malformed(field, "missing")
	}
	return checkText(field, s, NameBytesMax)
}

func checkText(field, s string, limit int) error {
	if len(s) > limit {
		return malformed(field, "%d bytes, at most %d", len(s), limit)
	}
	for i, r := range s {
		isASCIIControl := r < ' ' || r == 0x7f
		if isASCIIControl && r != '\n' && r != '\t' {
			return malformed(field, "control character at byte %d", i)
		}
	}
	return nil
}

func checkLen(field string, b []byte, want int) error {
	if len(b) != want {
		return malformed(field, "%d bytes, want %d", len(b), want)
	}
	return nil
}

func checkDigest(field string, b []byte) error { return checkLen(field, b, DigestBytes) }

// checkOptional validates a message that may be absent.
func checkOptional[T interface {
	comparable
	Checker
}](field string, m T) error {
	var none T
	if m == none {
		return nil
	}
	return inField(field, m.Check())
}

func checkMax(field string, n, limit int) error {
	if n > limit {
		return malformed(field, "%d, at most %d", n, limit)
	}
	return nil
}

func checkPositive(field string, n uint64) error {
	if n == 0 {
		return malformed(field, "missing")
	}
	return nil
}

func checkClass(field string, c Class) error {
	if !c.Valid() {
		return malformed(field, "%d is no class", int32(c))
	}
	return nil
}

func checkChain(field string, chain [][]byte, required bool) error {
	if required && len(chain) == 0 {
		return malformed(field, "missing")
	}
	if err := checkMax(field, len(chain), ChainCertsMax); err != nil {
		return err
	}
	for i, c := range chain {
		if len(c) == 0 || len(c) > CertBytesMax {
			return malformed(fmt.Sprintf("%s[%d]", field, i), "%d bytes, want 1..%d", len(c), CertBytesMax)
		}
	}
	return nil
}

func checkAddresses(field string, addrs []string) error {
	if err := checkMax(field, len(addrs), AddressesMax); err != nil {
		return err
	}
	for i, a := range addrs {
		if a == "" {
			return malformed(fmt.Sprintf("%s[%d]", field, i), "empty")
		}
		if err := checkText(fmt.Sprintf("%s[%d]", field, i), a, AddressBytesMax); err != nil {
			return err
		}
	}
	return nil
}

// checkEach validates every element, naming its index in the error.
func checkEach[T Checker](field string, list []T) error {
	for i, m := range list {
		if err := m.Check(); err != nil {
			return inField(fmt.Sprintf("%s[%d]", field, i), err)
		}
	}
	return nil
}

// Checker is a message, or part of one, that can validate itself.
type Checker interface{ Check() error }

// inField prefixes the field name in err with the name of the enclosing field.
func inField(field string, err error) error {
	if err == nil {
		return nil
	}
	e, ok := err.(*Error) //nolint:errorlint // made by this file, never wrapped
	if !ok {
		return err
	}
	return &Error{Code: e.Code, Text: truncateText(field + "." + e.Text), Err: e.Err}
}

// sanitize makes text safe to print on a terminal. It replaces invalid UTF-8, bidirectional controls and control
// characters other than newline and tab with '?', so the result is never longer.
func sanitize(s string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return '?'
		}
		return r
	}, strings.ToValidUTF8(s, "?"))
}

// sanitizeField sanitizes a human-readable field in place. Only the field's length, never its content, can make the
// message invalid.
func sanitizeField(field string, s *string, limit int) error {
	if len(*s) > limit {
		return malformed(field, "%d bytes, at most %d", len(*s), limit)
	}
	if c := sanitize(*s); c != *s {
		*s = c
	}
	return nil
}

// Check implements Checker.
func (s *Status) Check() error {
	if s == nil || s.Code <= 0 {
		return malformed("code", "missing")
	}
	return sanitizeField("text", &s.Text, TextBytesMax)
}
