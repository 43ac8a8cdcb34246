package httpreply

import (
	"bytes"
	"encoding/json"
	"html"
	"net/url"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

var jsonEscapePattern = lazyregexp.New(`(\\u[0-9a-fA-F]{4}|\\/)+`)

// negations reverse the meaning of the word that follows them.
var negations = []string{"不", "未", "没", "没有", "未能", "un", "not ", "not_"}

// containsExpected reports whether text contains expect. It ignores JSON's white space, and the escapes of JSON, XML
// and forms.
func containsExpected(text, expect string) bool {
	if containsWhole(text, expect) || containsWhole(html.UnescapeString(text), expect) {
		return true
	}
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(text)) != nil {
		unescaped, err := url.QueryUnescape(text)
		return err == nil && containsWhole(Decode("", []byte(unescaped)).Text(), expect)
	}
	// expect may be only a fragment of JSON, so remove the usual spaces after its colons and commas by hand.
	compactExpect := strings.NewReplacer(`" : `, `":`, `": `, `":`, `, "`, `,"`).Replace(expect)
	unescaped := unescapeJSON(compact.String())
	return containsWhole(compact.String(), compactExpect) || containsWhole(unescaped, compactExpect)
}

// unescapeJSON resolves the optional escapes, with which PHP and Python write Chinese text.
func unescapeJSON(text string) string {
	return jsonEscapePattern.ReplaceAllStringFunc(text, func(escapes string) string {
		var plain string
		if json.Unmarshal([]byte(`"`+escapes+`"`), &plain) != nil {
			return escapes
		}
		return plain
	})
}

// containsWhole reports whether text contains part with its own meaning. The code 1 matches neither 103 nor -1, OK does
// not match TOKEN, and 成功 does not match 不成功.
func containsWhole(text, part string) bool {
	for at := 0; at < len(text); at++ {
		skip := strings.Index(text[at:], part)
		if skip < 0 {
			break
		}
		at += skip
		end := at + len(part)
		continuesBefore := isDigitAt(part, 0) && (isDigitAt(text, at-1) || strings.HasSuffix(text[:at], "-"))
		continuesAfter := isDigitAt(part, len(part)-1) && isDigitAt(text, end)
		isInsideWord := isLetterAt(text, at-1) && isLetterAt(part, 0) &&
			isLetterAt(part, len(part)-1) && isLetterAt(text, end)
		if !continuesBefore && !continuesAfter && !isInsideWord && !endsWithNegation(text[:at]) {
			return true
		}
	}
	return false
}

func endsWithNegation(text string) bool {
	return slices.ContainsFunc(negations, func(word string) bool {
		return len(text) >= len(word) && strings.EqualFold(text[len(text)-len(word):], word)
	})
}

func isDigitAt(s string, i int) bool { return i >= 0 && i < len(s) && '0' <= s[i] && s[i] <= '9' }

func isLetterAt(s string, i int) bool {
	return i >= 0 && i < len(s) && ('a' <= s[i] && s[i] <= 'z' || 'A' <= s[i] && s[i] <= 'Z')
}
