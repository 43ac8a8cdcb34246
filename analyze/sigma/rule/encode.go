package rule

import (
	"encoding/base64"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// dashChars are the characters that Windows programs accept at the start of an option.
const dashChars = "-/–—―"

// expandDashes implements the windash modifier. It replaces every option prefix in p with each of the five dashChars,
// and returns all combinations. An option prefix is a dash that has a word character after it, but none before it.
// expandDashes returns false if there would be more than comparisonsPerValueMax combinations.
//
// A Pattern is a list of the pieces of text between its "*" wildcards.
func expandDashes(p Pattern) ([]Pattern, bool) {
	patterns := []Pattern{{}}
	for _, piece := range p {
		pieceVariants := []string{""}
		before := ' '
		for i := 0; i < len(piece); {
			c, size := utf8.DecodeRuneInString(piece[i:])
			after, _ := utf8.DecodeRuneInString(piece[i+size:])
			spellings := []string{piece[i : i+size]}
			if strings.ContainsRune(dashChars, c) && !isWordChar(before) && isWordChar(after) {
				spellings = strings.Split(dashChars, "")
			}
			if len(patterns)*len(pieceVariants)*len(spellings) > comparisonsPerValueMax {
				return nil, false
			}
			pieceVariants = crossProduct(pieceVariants, spellings)
			before, i = c, i+size
		}
		extended := make([]Pattern, 0, len(patterns)*len(pieceVariants))
		for _, prefix := range patterns {
			for _, variant := range pieceVariants {
				// Limiting the capacity makes append copy prefix, so that the new patterns share no memory.
				extended = append(extended, append(prefix[:len(prefix):len(prefix)], variant))
			}
		}
		patterns = extended
	}
	return patterns, true
}

func isWordChar(c rune) bool { return c == '_' || unicode.IsLetter(c) || unicode.IsDigit(c) }

// crossProduct returns the concatenation of every string of a with every string of b. It may overwrite a.
func crossProduct(a, b []string) []string {
	if len(b) == 1 {
		for i := range a {
			a[i] += b[0]
		}
		return a
	}
	out := make([]string, 0, len(a)*len(b))
	for _, x := range a {
		for _, y := range b {
			out = append(out, x+y)
		}
	}
	return out
}

// applyEncodings applies the encoding modifiers, which m.encode lists in the order written, to each pattern. n is the
// rule's YAML node, for error messages.
func (m *modifiers) applyEncodings(n *node, patterns []Pattern) ([]Pattern, error) {
	var out []Pattern
	for _, p := range patterns {
		text, plain := p.Plain()
		if !plain {
			return nil, n.errorf("%s of a value with wildcards has no meaning: escape them", m.encode[0])
		}
		texts := []string{text}
		for _, encoding := range m.encode {
			var next []string
			for _, t := range texts {
				if encoding == "base64offset" && len(t) < 2 {
					return nil, n.errorf("base64offset needs at least two bytes")
				}
				next = append(next, encode(t, encoding)...)
			}
			texts = next
		}
		for _, t := range texts {
			// The byte AnyOne stands for the wildcard "?" in a pattern, so encoded text that contains this byte cannot
			// be matched literally.
			if strings.IndexByte(t, AnyOne) >= 0 {
				return nil, n.errorf("%s of %q cannot be looked for: add base64offset", m.encode[0], text)
			}
			out = append(out, Pattern{t})
		}
	}
	return out, nil
}

func encode(text, encoding string) []string {
	switch encoding {
	case "base64":
		return []string{base64.StdEncoding.EncodeToString([]byte(text))}
	case "base64offset":
		return []string{base64AtOffset(text, 0), base64AtOffset(text, 1), base64AtOffset(text, 2)}
	}
	return []string{utf16Text(text, encoding)}
}

// base64AtOffset returns the part of the base64 encoding of text that does not depend on the surrounding bytes, when
// shift bytes precede it.
func base64AtOffset(text string, shift int) string {
	coded := base64.StdEncoding.EncodeToString(append(make([]byte, shift), text...))
	// Drop the characters at each end that share bits with the neighbouring bytes, and the padding. The first table
	// gives the number of characters to drop at the start, by shift. The second gives the number to drop at the end, by
	// the number of bytes in the last, incomplete group of three.
	from := [3]int{0, 2, 3}[shift]
	to := len(coded) - [3]int{0, 3, 2}[(len(text)+shift)%3]
	return coded[from:to]
}

// utf16Text encodes text as big-endian UTF-16 for "utf16be", and otherwise as little-endian. "utf16" also adds a byte
// order mark.
func utf16Text(text, encoding string) string {
	var b []byte
	if encoding == "utf16" {
		b = append(b, 0xff, 0xfe)
	}
	for _, u := range utf16.Encode([]rune(text)) {
		if encoding == "utf16be" {
			b = append(b, byte(u>>8), byte(u))
		} else {
			b = append(b, byte(u), byte(u>>8))
		}
	}
	return string(b)
}
