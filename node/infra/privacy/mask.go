package privacy

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"fengsui/capture/jsontext"
)

// placeholder replaces hidden text.
const placeholder = "***"

// IsHidden reports whether all of a value is hidden.
func IsHidden(value string) bool { return value == placeholder }

func hide(dst, _ []byte) []byte { return append(dst, placeholder...) }

// maskFor returns the transform that masks a kind of personal data. The masked value still tells a few people apart,
// but is too short to identify them.
func maskFor(k Kind) Transform {
	switch k {
	case Phone:
		return keepEnds(3, 4)
	case Identity:
		return keepEnds(3, 4)
	case Card:
		return keepEnds(0, 4)
	case Credential, Excerpt:
		return hide
	}
	return keepFirstChar
}

// keepFirstChar masks all but the first character.
func keepFirstChar(dst, value []byte) []byte {
	_, n := utf8.DecodeRune(value)
	return append(append(dst, value[:n]...), placeholder...)
}

// keepEnds returns a transform that masks all but the first prefixLen and the last suffixLen bytes. If too few bytes
// would be masked, it falls back to keepFirstChar.
func keepEnds(prefixLen, suffixLen int) Transform {
	return func(dst, value []byte) []byte {
		value, _ = narrowDigits(value)
		// The masked part may be at most three bytes shorter than the visible part. An 11-digit phone number, with 7
		// visible and 4 masked digits, just meets this limit.
		visibleLen := prefixLen + suffixLen
		maskedLen := len(value) - visibleLen
		if maskedLen < visibleLen-3 {
			return keepFirstChar(dst, value)
		}
		dst = append(dst, value[:prefixLen]...)
		for range len(value) - prefixLen - suffixLen {
			dst = append(dst, '*')
		}
		return append(dst, value[len(value)-suffixLen:]...)
	}
}

// parseList parses a field value that holds a list. Stored event rows encode a list as a JSON array of strings.
func parseList(text string) (list []string, ok bool) {
	if !strings.HasPrefix(text, `["`) || !strings.HasSuffix(text, `"]`) {
		return nil, false
	}
	return list, json.Unmarshal([]byte(text), &list) == nil
}

func formatList(list []string) string {
	b := []byte{'['}
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = jsontext.Text(b, s)
	}
	return string(append(b, ']'))
}
