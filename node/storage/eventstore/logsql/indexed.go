package logsql

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// indexedWordsMax is the maximum number of words of a phrase that are looked up in the bloom filters.
const indexedWordsMax = 4

// Indexed rewrites an expanded query so that the storage engine can skip rows by its bloom filters. text is the Text of
// an Expansion: a user's query whose terms Expand has widened to match other spellings too. The returned query finds
// the same rows as the one that Parse makes from text. sealed supplies the encrypted forms of search terms.
//
// The bloom filters index whole words, case-sensitively. A word in mixed case or next to non-ASCII text cannot be
// looked up there, so each stored row lists hashes of such words in the internal field WordsField.
//
// The returned query uses WordsField, which must stay hidden from users. ok is therefore false if the user's query
// could read or match that field. It is also false if the bloom filters cannot help.
func Indexed(text string, now time.Time, sealed Sealed) (query string, ok bool) {
	if !isExpanded(text) {
		return "", false
	}
	s, err := readPlain(text)
	tokens := tokenize(text)
	if err != nil || slices.ContainsFunc(tokens, mayAccessWordsField) || !hasOnlyPlainPipes(tokens) {
		return "", false
	}
	var index indexer
	index.addLookups(s.Filter)
	if index.lookups == 0 || index.mayMatchWordsField {
		return "", false
	}
	q, err := Parse(s.Filter.String()+"\n| delete "+WordsField+s.formatPipes(), now, sealed)
	if err != nil { // the query has grown too long or too deeply nested
		return "", false
	}
	return q.Text, true
}

// indexer adds lookups in the bloom filters to an expanded tree.
type indexer struct {
	lookups int
	// mayMatchWordsField is set if a filter applies to several fields and is not plain text.
	mayMatchWordsField bool
}

func (x *indexer) addLookups(n *Node) {
	if isWidenedWord(n) {
		word := n.Parts[0]
		_, isNetwork := networkOf(word.Text())
		if lookup := bloomPrefilter(word.Text(), word.Kind == KindPrefix); lookup != "" && !isNetwork {
			n.Parts[1] = join(KindAnd, &Node{Kind: KindOpaque, source: lookup}, n.Parts[1])
			x.lookups++
		}
		return
	}
	for _, part := range n.Parts {
		x.addLookups(part)
	}
	if len(n.Parts) > 0 || n.Kind == KindAll || strings.HasPrefix(n.source, "{") {
		return
	}
	isPlainText := slices.Contains([]Kind{KindPhrase, KindPrefix, KindEqual, KindEqualPrefix}, n.Kind) && strings.TrimSpace(n.Text()) != ""
	if isWildcard(n.Field) || n.Field == "" && !isPlainText {
		x.mayMatchWordsField = true
	}
}

// isWidenedWord reports whether n is the expansion of a word without a field.
func isWidenedWord(n *Node) bool {
	if n.Kind != KindOr {
		return false
	}
	word := n.Parts[0]
	isWord := word.Field == "" && (word.Kind == KindPhrase || word.Kind == KindPrefix)
	return isWord && new(expander).widen(word, polarity{}).String() == n.String()
}

// mayAccessWordsField reports whether t could name WordsField, which begins with "_stream", or match the hashes in it,
// or set query options. The hashes are written with rare Unicode letters, which hasHashLetter detects.
func mayAccessWordsField(t token) bool {
	return t.is("options") || strings.Contains(t.value(), "_stream") || hasHashLetter(t.value())
}

// hasOnlyPlainPipes reports whether every pipe works only on its input rows. Subqueries and some pipes read the store
// themselves.
func hasOnlyPlainPipes(tokens []token) bool {
	depth := 0
	for i, t := range tokens {
		switch {
		case t.is("(", "["):
			depth++
		case t.is(")", "]"):
			depth--
		case t.is("join", "union"):
			return false
		case t.is("|"):
			inSubquery := depth != 0
			if inSubquery || i+1 == len(tokens) {
				return false
			}
			isPlainPipe := tokens[i+1].is("stats", "count", "sort", "top", "uniq", "fields", "keep", "delete", "rename",
				"limit", "head", "first", "last", "filter", "math", "extract", "format")
			if !isPlainPipe {
				return false
			}
		}
	}
	return true
}

// bloomPrefilter returns a cheap filter that the bloom filters can answer. It passes every row in which a
// case-insensitive search would find text. prefix means that text may be only the beginning of a word. The result is ""
// if text has no whole Latin word.
func bloomPrefilter(text string, prefix bool) string {
	// The Kelvin sign and the long s match k and s when case is ignored, which a word lookup would miss.
	if strings.ContainsAny(text, kelvin+longS) {
		return ""
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf || !isWordRune(r) })
	// Text with Chinese characters matches as a substring, so its first word may be the end of a longer one.
	if len(words) > 0 && hasHan(text) && isASCIIWordByte(text[0]) {
		words = words[1:]
	}
	// Likewise, the last word may be only the beginning of a longer one.
	if len(words) > 0 && (prefix || hasHan(text)) && isASCIIWordByte(text[len(text)-1]) {
		words = words[:len(words)-1]
	}
	var lookups []string
	for _, word := range words {
		// A row has the word either as a hash in WordsField, or in lower case, upper case or capitalised (see
		// words.go). Words without letters are skipped.
		lower, upper := strings.ToLower(word), strings.ToUpper(word)
		hasLetters := lower != upper
		if hasLetters && len(lookups) < indexedWordsMax {
			hash := appendHash(nil, wordHash([]byte(word)))
			capitalised := upper[:1] + lower[1:]
			lookups = append(lookups,
				fmt.Sprintf(`(%s:"%s" or contains_any(%q,%q,%q))`, WordsField, hash, lower, upper, capitalised))
		}
	}
	if len(lookups) == 0 {
		return ""
	}
	// A row passes in three cases. Its log stream has no word lists, because an earlier release wrote it, which shows
	// in a PartField that is not PartBytes long: the length of that field serves as a format version. Or its WordsField
	// holds scanMarker, which replaces the list in a row that must always be scanned. Or it has all the words.
	return fmt.Sprintf(`(!%s:len_range(%d,%[2]d) or %s:"%s" or %s)`, PartField, PartBytes, WordsField, scanMarker,
		strings.Join(lookups, " "))
}
