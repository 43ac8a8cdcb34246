package privacy

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"fengsui/internal/strutil"
)

// finder finds sensitive values by pattern. It keeps its buffers, so that a text without secrets costs no allocation.
//
// Secrets are found in two passes. The first, findMatches, reads every text and only notices that one may hold a
// secret. The second, findSecrets, reads those texts word by word. A text with signs of a disguise, an encoding or a
// token is also read closely, by findConcealed.
type finder struct {
	matches []match
	// decoded holds the text that is being read at each depth of nesting, such as a JSON string in a JSON string.
	decoded [maxNesting]decodedText
	depth   int
	// values holds the first maxSecretValues secrets of the last text, without their escapes. Each ends at an offset
	// in valueEnds.
	values    []byte
	valueEnds []int

	// isQuick is set if no text is read closely.
	isQuick bool
	// readsWrittenForms is set unless the text is sealed for the store. plainMatches counts those found before them.
	readsWrittenForms bool
	plainMatches      int
	// isRevealed is set if the text is a command whose disguises have been undone.
	isRevealed bool
	level      int // the number of outer finders
	maxWork    int // for the current text
	layer      layer
	reading    *closeReading      // nil until a text has been read closely
	recent     []*finishedReading // the latest one last
}

const (
	maxNesting      = 3
	maxSecretValues = 32
	// maxCommandBytes is how far the text after a keyword is read. It keeps the work linear in the length of a text.
	maxCommandBytes = 8192
)

// HideSecrets returns text with a placeholder for each password or other secret that it finds by pattern.
func HideSecrets(text string) string {
	transforms := &Transforms{active: true}
	transforms.kinds[Credential] = hide
	return string(NewMasker(transforms).Text(nil, 0, []byte(text)))
}

// findSecrets adds the secrets of text to the matches.
func (f *finder) findSecrets(text []byte) {
	for i := 0; i < len(text); {
		next := i + 1
		switch c := text[i]; {
		case isWordByte(c):
			next = skipWord(text, i)
			next = max(next, f.matchWord(text, i, next))
		case c == ':' && hasPrefix(text[i:], "://"):
			next = f.matchURL(text, i)
		case c == '=':
			next = max(next, f.descendIntoAudit(text, i), f.matchAssignment(text, i))
		case c == ':' || c == wideColon[0]:
			next = max(next, f.matchAssignment(text, i))
		case c == '@':
			f.matchLogin(text, i)
		case c == '"':
			next = max(next, f.matchString(text, i))
		case c == '[':
			next = max(next, f.descendIntoList(text, i))
		case c == '>':
			next = max(next, f.descendIntoElement(text, i))
		}
		i = next
	}
}

// matchString reads the quoted string that may begin at quote, and returns the offset at which to go on, or 0.
func (f *finder) matchString(text []byte, quote int) int {
	closing := f.descendIntoString(text, quote)
	if closing == 0 || closing == len(text) { // a quote that is not closed may be a character of a password
		return 0
	}
	// The last word may concern what follows the string, as in "C:\bin\mysql.exe" -pSECRET.
	end := closing
	if strutil.HasSuffixFold(text[:end], ".exe") {
		end -= len(".exe")
	}
	return max(closing+1, f.matchWord(text, findWordStart(text, end), end))
}

// matchWord looks for a secret after the word text[from:to]. It returns the offset at which to go on, or 0.
func (f *finder) matchWord(text []byte, from, to int) int {
	word := text[from:to]
	if !mayHaveKeyword(text, from, to) {
		return 0
	}
	text = text[:min(len(text), to+maxCommandBytes)]
	if p := lookupProgram(word); p != nil {
		f.matchCommand(text, from, to, p)
	}
	return f.matchPhrase(text, from, to)
}

// addSecret records text[from:to] as a secret if it can be one. It returns to, or else 0.
func (f *finder) addSecret(text []byte, from, to int) int {
	if from >= to || !mayBeSecret(text[from:to]) {
		return 0
	}
	f.matches = append(f.matches, match{kind: Credential, from: from, to: to})
	f.addValue(text[from:to])
	return to
}

// addValue adds a secret to values, unless it is there already.
func (f *finder) addValue(secret []byte) {
	start := 0
	for _, end := range f.valueEnds {
		if bytes.Equal(f.values[start:end], secret) {
			return
		}
		start = end
	}
	if len(f.valueEnds) < maxSecretValues {
		f.values = append(f.values, secret...)
		f.valueEnds = append(f.valueEnds, len(f.values))
	}
}

// mayBeSecret reports whether v could be a secret. It excludes values that are empty, masked or sealed, and constants.
func mayBeSecret(v []byte) bool {
	switch string(v) {
	case "true", "false", "null", "YES", "NO": // MySQL logs "(using password: YES)"
		return false
	}
	if isSecretSource(v) {
		return false
	}
	if ciphertext, ok := bytes.CutPrefix(v, []byte(sealedPrefix)); ok {
		return string(bytes.TrimLeft(ciphertext, base32Alphabet)) != sealedSuffix
	}
	return len(bytes.TrimLeft(v, "*")) > 0
}

// isSecretSource reports whether v begins a call of PowerShell that converts a password or asks for one.
func isSecretSource(v []byte) bool {
	v = bytes.TrimLeft(v, "$(")
	return hasPrefixFold(v, "convertto-securestring") || hasPrefixFold(v, "read-host") ||
		hasPrefixFold(v, "get-credential")
}

// joinSecrets sorts matches, and joins the secrets among them that overlap.
func joinSecrets(matches []match) []match {
	slices.SortStableFunc(matches, compareMatches)
	joined := matches[:0]
	last := -1 // the index of the last secret in joined
	for _, m := range matches {
		if m.kind == Credential && last >= 0 && m.from < joined[last].to {
			joined[last].to = max(joined[last].to, m.to)
			continue
		}
		if m.kind == Credential {
			last = len(joined)
		}
		joined = append(joined, m)
	}
	return joined
}

// compareMatches puts the longer first of two matches that begin together.
func compareMatches(a, b match) int { return cmp.Or(a.from-b.from, b.to-a.to) }

// keywordFilter is a Bloom filter of the first four bytes of the words that announce a secret without a marker, such as
// "mysql" and "--password". It is read-only.
var keywordFilter = func() (filter [1 << 13]byte) {
	var add func(prefix string, continuations ...string)
	add = func(prefix string, continuations ...string) {
		if len(prefix) >= 4 {
			h := hashKeyword(binary.LittleEndian.Uint32([]byte(prefix)))
			filter[h/8] |= 1 << (h % 8)
			return
		}
		for _, c := range continuations[0] {
			add(prefix+string(c), continuations[1:]...)
		}
	}
	// A short word is entered with all that can follow it.
	const afterWord, afterThat = " \t.\"'\\&>", "aeltux ,-"
	for name := range programs {
		add(name, afterWord, afterThat)
	}
	for _, word := range slices.Concat(phraseWords, secretStems) {
		add(word, afterWord, afterThat)
	}
	return filter
}()

// hashKeyword hashes four bytes, whatever their case. NUL, which separates arguments, counts as a space.
func hashKeyword(fourBytes uint32) uint32 { return (fourBytes | 0x20202020) * 0x9e3779b1 >> 16 }

// findKeywordStem returns the first offset from i on that passes keywordFilter, or len(text).
func findKeywordStem(text []byte, i int) int {
	for rest := text[i:]; len(rest) >= 4; rest = rest[1:] {
		if h := hashKeyword(binary.LittleEndian.Uint32(rest)); keywordFilter[h/8]&(1<<(h%8)) != 0 {
			return len(text) - len(rest)
		}
	}
	return len(text)
}

// mayHaveKeyword reports whether the word text[from:to] passes keywordFilter.
func mayHaveKeyword(text []byte, from, to int) bool {
	return findKeywordStem(text[:min(len(text), to+2)], from) < to
}

// hasKeyword reports whether text has a word that announces a secret.
func hasKeyword(text []byte) bool {
	// Most fields are one word, which cannot be both a keyword and a secret.
	if bytes.IndexByte(text, ' ') < 0 && !hasPunctuatedWords(text) {
		return false
	}
	for i := findKeywordStem(text, 0); i < len(text); {
		from, to := findWordStart(text, i), skipWord(text, i)
		word := text[from:to]
		isProse := hasPrefix(text[to:], " for ") // sshd's "Failed password for" is too frequent to read twice
		isCommand := lookupProgram(word) != nil && to < len(text) && isOneOf(text[to], " \t\x00.\"'\\&")
		if !isProse && (isCommand || isSecretName(word, anyName) || equalsAnyFold(word, phraseWords...)) {
			return true
		}
		i = findKeywordStem(text, max(to, i+1))
	}
	return false
}

// hasPunctuatedWords reports whether a text without spaces may be JSON, XML or a list of arguments.
func hasPunctuatedWords(text []byte) bool {
	const shortest = len("7z x -pX")
	return len(text) >= shortest && (isOneOf(text[len(text)-1], "}]>\"\n") || bytes.IndexByte(text, 0) >= 0)
}

func isWordByte(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' || c == '-' }

// isBlank reports whether c is a space or a control character.
func isBlank(c byte) bool { return c <= ' ' }

func isLineEnd(c byte) bool { return c == '\n' || c == '\r' || c == 0 }

func isQuote(c byte) bool { return c == '"' || c == '\'' }

func isOneOf(c byte, set string) bool {
	for i := range len(set) {
		if set[i] == c {
			return true
		}
	}
	return false
}

// byteAt returns text[i], or 0 outside the text.
func byteAt(text []byte, i int) byte {
	if i < 0 || i >= len(text) {
		return 0
	}
	return text[i]
}

// skipWhile returns the first offset from i on whose byte is not accepted, or len(text).
func skipWhile(text []byte, i int, accepts func(byte) bool) int {
	for i < len(text) && accepts(text[i]) {
		i++
	}
	return i
}

func skipWord(text []byte, i int) int { return skipWhile(text, i, isWordByte) }

func skipSpaces(text []byte, i int) int {
	return skipWhile(text, i, func(c byte) bool { return c == ' ' || c == '\t' })
}

func findBlank(text []byte, i int) int {
	return skipWhile(text, i, func(c byte) bool { return !isBlank(c) })
}

func findLineEnd(text []byte, i int) int {
	return skipWhile(text, i, func(c byte) bool { return !isLineEnd(c) })
}

// findWordStart returns the start of the word that reaches up to end.
func findWordStart(text []byte, end int) int {
	for end > 0 && isWordByte(text[end-1]) {
		end--
	}
	return end
}

// maxLookBehind bounds the search for what precedes a word, so that the work stays linear in the length of the text.
const maxLookBehind = 256

// lineBefore returns the part of its line that precedes text[i], up to maxLookBehind bytes.
func lineBefore(text []byte, i int) []byte {
	before := text[max(0, i-maxLookBehind):i]
	return before[bytes.LastIndexByte(before, '\n')+1:]
}

func hasPrefix(text []byte, prefix string) bool {
	return len(text) >= len(prefix) && string(text[:len(prefix)]) == prefix
}

func hasAnySuffixFold[T string | []byte](text T, suffixes ...string) bool {
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strutil.HasSuffixFold(text, suffix) })
}

func equalsAnyFold[T string | []byte](text T, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return len(text) == len(word) && strutil.HasSuffixFold(text, word) })
}
