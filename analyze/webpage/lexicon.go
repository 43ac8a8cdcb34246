package webpage

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/goccy/go-yaml"
	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/unicode/norm"

	"fengsui/internal/strutil"
)

// Lexicon holds the phrases and script patterns that indicate a compromised page. Use Builtin and With to get the
// normalized form that matching requires.
//
// Boasts lists phrases that intruders write on a defaced page. Spam lists the things that intruders advertise on it.
//
// The next three lists prevent false positives. Doubtful repeats those entries of Boasts and Spam that legitimate pages
// use too. Reporting lists words that are typical of news reports about such attacks. Trusted lists domains that any
// website may refer to.
//
// Code lists the patterns of harmful scripts.
type Lexicon struct {
	Boasts    []string  `json:"boasts,omitempty"`
	Spam      []string  `json:"spam,omitempty"`
	Doubtful  []string  `json:"doubtful,omitempty"`
	Reporting []string  `json:"reporting,omitempty"`
	Trusted   []string  `json:"trusted,omitempty"`
	Code      []Pattern `json:"code,omitempty"`
}

// Pattern describes a harmful script. One of the strings in Any must occur in the script. If Near is set, one of its
// strings must also occur within 300 bytes of that match. Sure means that a match is conclusive. Why and WhyZH give the
// reason in English and Chinese.
type Pattern struct {
	Kind  Kind     `json:"kind"`
	Sure  bool     `json:"sure,omitempty"`
	Why   string   `json:"why"`
	WhyZH string   `json:"why_zh"`
	Any   []string `json:"any"`
	Near  []string `json:"near,omitempty"`
}

//go:embed lexicon.yaml
var lexiconText string

var builtin = sync.OnceValue(func() Lexicon {
	var l Lexicon
	if err := yaml.UnmarshalWithOptions([]byte(lexiconText), &l, yaml.Strict()); err != nil {
		panic(err) // the file is embedded, and every test parses it
	}
	return Lexicon{}.With(l)
})

// Builtin returns the lexicon embedded in the program.
func Builtin() Lexicon { return builtin() }

// Check validates l. It rejects entries that would match nearly every page, and trusted domains that are too broad.
func (l Lexicon) Check() error {
	const maxEntries, minEntryBytes = 5000, 4
	words := slices.Concat(mapStrings(l.Boasts, normalizeText), mapStrings(l.Spam, normalizeText),
		mapStrings(l.Doubtful, normalizeText), mapStrings(l.Reporting, normalizeText))
	for _, p := range l.Code {
		if !slices.Contains([]Kind{Injected, Mining, Trojan}, p.Kind) || p.Why == "" || p.WhyZH == "" ||
			len(p.Any) == 0 {
			return fmt.Errorf("the pattern %q needs why, why_zh, any, and the kind script, mining or trojan", p.Why)
		}
		words = append(words, mapStrings(p.Any, normalizeCode)...)
	}
	if len(words)+len(l.Trusted) > maxEntries {
		return fmt.Errorf("a lexicon has at most %d entries", maxEntries)
	}
	for _, w := range words {
		w = strings.TrimSpace(w)
		if len(w) < minEntryBytes {
			return fmt.Errorf("%q would match nearly every page: write at least %d letters or two characters", w,
				minEntryBytes)
		}
	}
	for _, domain := range l.Trusted {
		if _, err := publicsuffix.EffectiveTLDPlusOne(domain); err != nil || strings.ContainsAny(domain, "/* ") {
			return fmt.Errorf("%q cannot be trusted: name somebody's domain, such as cdn.example.cn", domain)
		}
	}
	return nil
}

// With returns l extended by the normalized entries of more, a user-written lexicon.
func (l Lexicon) With(more Lexicon) Lexicon {
	l.Boasts = append(slices.Clip(l.Boasts), mapStrings(more.Boasts, normalizeText)...)
	l.Spam = append(slices.Clip(l.Spam), mapStrings(more.Spam, normalizeText)...)
	l.Doubtful = append(slices.Clip(l.Doubtful), mapStrings(more.Doubtful, normalizeText)...)
	l.Reporting = append(slices.Clip(l.Reporting), mapStrings(more.Reporting, normalizeText)...)
	l.Trusted = append(slices.Clip(l.Trusted), mapStrings(more.Trusted, strings.ToLower)...)
	l.Code = slices.Clip(l.Code)
	for _, p := range more.Code {
		p.Any = mapStrings(p.Any, normalizeCode)
		p.Near = mapStrings(p.Near, normalizeCode)
		l.Code = append(l.Code, p)
	}
	return l
}

func mapStrings(list []string, f func(string) string) (out []string) {
	for _, s := range list {
		out = append(out, f(s))
	}
	return out
}

// normalizeText undoes obfuscation: full-width forms, digits used as letters, and spaces or punctuation between
// characters. Alphabetic words get a space on either side, so that only whole words match.
func normalizeText(s string) string {
	const digits, letters = "013457", "oieast"
	var out strings.Builder
	inWord, endsWithSpace := false, false
	// NFKC folds full-width forms. The appended space ends the last word.
	for _, r := range norm.NFKC.String(s) + " " {
		if unicode.Is(unicode.Cf, r) {
			continue // an invisible format character, such as a zero-width space
		}
		// Chinese characters and these punctuation marks are kept, but are not part of an alphabetic word.
		isStandalone := unicode.Is(unicode.Han, r) || r == ',' || r == '。' || r == '、'
		isWordChar := !isStandalone && (unicode.IsLetter(r) || unicode.IsDigit(r))
		// Write one space where a word begins or ends.
		if isWordChar != inWord && !endsWithSpace {
			out.WriteByte(' ')
			endsWithSpace = true
		}
		if i := strings.IndexRune(digits, r); i >= 0 {
			r = rune(letters[i])
		}
		inWord = isWordChar
		if isWordChar || isStandalone {
			out.WriteRune(unicode.ToLower(r))
			endsWithSpace = false
		}
	}
	return out.String()
}

// normalizeCode lower-cases a script, removes white space and unifies quotes. It also joins string literals that were
// split to evade a search.
func normalizeCode(code string) string {
	compact := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return -1
		case r == '"' || r == '`':
			return '\''
		}
		return unicode.ToLower(r)
	}, code)
	joined := strings.ReplaceAll(compact, "'+'", "")
	return strings.ReplaceAll(joined, `\/`, "/")
}

// countMatches returns how many of words occur in the normalized text. It returns 0 if the text is a news report on the
// subject, or if the only match is an ambiguous word in a much longer text.
func (l Lexicon) countMatches(normalized string, words []string) (n int) {
	var lastMatch string
	for _, w := range words {
		if strings.Contains(normalized, w) {
			n++
			lastMatch = w
		}
	}
	if n == 0 {
		return 0
	}
	onlyAmbiguousMatch := n == 1 && len(normalized) > 3*len(lastMatch) && slices.Contains(l.Doubtful, lastMatch)
	if onlyAmbiguousMatch || strutil.ContainsAny(normalized, l.Reporting...) {
		return 0
	}
	return n
}

// find returns an excerpt of the normalized code where the pattern matches.
func (p Pattern) find(code string) (excerpt string, found bool) {
	const nearBytes, excerptBytes, maxOccurrencesTried = 300, 60, 100
	for _, word := range p.Any {
		at := 0
		for range maxOccurrencesTried {
			i := strings.Index(code[at:], word)
			if i < 0 {
				break
			}
			at += i
			if len(p.Near) == 0 ||
				strutil.ContainsAny(code[max(0, at-nearBytes):min(len(code), at+nearBytes)], p.Near...) {
				return code[at:min(len(code), at+excerptBytes)], true
			}
			at += len(word)
		}
	}
	return "", false
}
