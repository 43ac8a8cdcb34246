package webpage

import (
	_ "embed"
	"net/url"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/goccy/go-yaml"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// benignLists holds the word lists of ordinary.yaml, which identify harmless content.
//
// Three lists identify a notice that replaces a page. Closed lists words that announce a closure, such as
// "maintenance", and a notice must contain one of them. Notice lists the other words that are usual in notices, of
// which the rest must mostly consist. Taunts lists words that are typical of attackers, and a notice must contain none
// of them.
//
// Familiar lists well-known domains. Widgets are names of elements that are shown on demand. Adverts are words of
// advertising links. Bodies are the endings of the names of public bodies, such as government agencies.
type benignLists struct {
	Closed   []string `json:"closed"`
	Notice   []string `json:"notice"`
	Taunts   []string `json:"taunts"`
	Familiar []string `json:"familiar"`
	Widgets  []string `json:"widgets"`
	Adverts  []string `json:"adverts"`
	Bodies   []string `json:"bodies"`
}

//go:embed ordinary.yaml
var benignYAML string

var benignWords = sync.OnceValue(func() (o benignLists) {
	if err := yaml.UnmarshalWithOptions([]byte(benignYAML), &o, yaml.Strict()); err != nil {
		panic(err) // the file is embedded, and every test parses it
	}
	return o
})

// DetectPlaceholder reports whether p is a placeholder that the owner or a server shows instead of the page, such as a
// notice of maintenance, a move or a closed site. It returns the text of the notice. An attacker can write
// "maintenance" too, so every clause must be typical of notices, and the page must have no new external references.
//
// The baseline b is the known-good state of the page, and home is the website's address. A clause is the text between
// two punctuation marks or line breaks.
func (b *Baseline) DetectPlaceholder(lexicon Lexicon, home *url.URL, p *Page) (notice string, ok bool) {
	const lettersMax = 500
	// An outline holds a page's title and lines. If the baseline has one, p can be a placeholder only if it replaces
	// that page, as opposed to being an edited version.
	current, previous := p.Outline(), b.Outline
	if previous == nil {
		previous = &Outline{}
	} else if _, isReplaced := detectReplacement(previous, current); !isReplaced {
		return "", false
	}
	// Only the new text is examined. Missing returns the lines of its first argument that are not in the second.
	newLines := slices.Concat(Missing([]string{current.Title}, []string{previous.Title}),
		Missing(current.Lines, previous.Lines))
	text := strings.ToLower(strings.Join(newLines, "\n"))
	words := benignWords()
	letters, _ := countLetters(newLines)
	isShortNotice := letters <= lettersMax && strutil.ContainsAny(text, words.Closed...)
	if !isShortNotice || strutil.ContainsAny(text, words.Taunts...) {
		return "", false
	}
	previousText := strings.ToLower(previous.Title + "\n" + strings.Join(previous.Lines, "\n"))
	for _, clause := range strings.FieldsFunc(contactPattern.ReplaceAllString(text, ""), endsClause) {
		if !words.isNoticeClause(clause, previousText, strings.ToLower(previous.Title+"\n"+home.Hostname())) {
			return "", false
		}
	}
	for _, sign := range lexicon.Signs(home, p) {
		// Signs are indications that a page is compromised, and b.Marks holds the keys of the signs that the baseline
		// already had. A new sign rules out a placeholder, with two exceptions. One is an element that covers the whole
		// page (coverReason), as notices often do. The other is a new script (Injected) whose weight is at most Common,
		// such as a library or a page view counter.
		isCommonScript := sign.Kind == Injected && sign.Weight <= Common
		isKnown := slices.Contains(b.Marks, sign.Key())
		if !isKnown && sign.Why != coverReason && !isCommonScript {
			return "", false
		}
	}
	for _, ref := range p.Refs {
		isOldLink := ref.Use == Link && ref.Text != "" && strings.Contains(previousText, strings.ToLower(ref.Text))
		// A third-party reference rules out a placeholder, unless it is an old link, a well-known domain, a style
		// sheet, or a host that the baseline already knows.
		if !lexicon.IsThirdParty(home, ref.URL) || isOldLink || isWellKnownDomain(ref.URL) || ref.Use == Style {
			continue
		}
		// The baseline knows a third-party host if it has accepted a sign of kind Injected for it.
		isKnownHost := slices.Contains(b.Marks, Sign{Kind: Injected, Subject: ref.URL.Host}.Key())
		if !isKnownHost {
			return "", false
		}
	}
	return strings.Join(newLines, " "), true
}

// contactPattern matches details that any notice may contain: a government web or mail address, a place name or a
// contact person.
var contactPattern = lazyregexp.New(
	`[a-z0-9.@:/_-]+\.gov\.cn[a-z0-9./_-]*|联系人[:： ]*\p{Han}{2,3}|\p{Han}{2,3}[省市县区旗州镇乡](?:人民政府|政府)?`)

// endsClause reports whether r ends a clause. A space does not, because it separates English words.
func endsClause(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != ' ' }

// isNoticeClause reports whether clause was on the page before, or consists mostly of the website's name and words
// typical of notices.
func (l benignLists) isNoticeClause(clause, previousText, siteName string) bool {
	clause = strings.TrimSpace(clause)
	if strings.Contains(previousText, clause) {
		return true
	}
	// Mark the bytes that belong to a known word, or to two Chinese characters that also occur in the website's name.
	known := make([]bool, len(clause))
	markKnown := func(from, size int) {
		for i := range size {
			known[from+i] = true
		}
	}
	const twoHanBytes = 6 // bytes in two Chinese characters
	for at, r := range clause {
		if at+twoHanBytes <= len(clause) && isHan(r) && strings.Contains(siteName, clause[at:at+twoHanBytes]) {
			markKnown(at, twoHanBytes)
		}
		for _, list := range [][]string{l.Closed, l.Notice, l.Bodies} {
			for _, w := range list {
				if strings.HasPrefix(clause[at:], w) && (isHan(r) || isWholeWord(clause, at, at+len(w))) {
					markKnown(at, len(w))
				}
			}
		}
	}
	// Measure the text that no known word covers, with a Chinese character counting as three letters. The clause passes
	// if two conditions hold. The unknown text has at most three letters, or is less than half of the clause. Also, no
	// more than 15 unknown letters occur in a row.
	totalWeight := 0
	unknownWeight := 0
	unknownRun := 0
	longestUnknownRun := 0
	for at, r := range clause {
		if !unicode.IsLetter(r) {
			continue
		}
		weight := 1
		if isHan(r) {
			weight = 3
		}
		totalWeight += weight
		unknownRun += weight
		if known[at] {
			unknownRun = 0
		} else {
			unknownWeight += weight
			longestUnknownRun = max(longestUnknownRun, unknownRun)
		}
	}
	mostlyKnown := unknownWeight <= 3 || unknownWeight*2 < totalWeight
	return mostlyKnown && longestUnknownRun <= 15
}

func isWholeWord(s string, from, to int) bool {
	isLetterAt := func(i int) bool { return i >= 0 && i < len(s) && s[i] >= 'a' && s[i] <= 'z' }
	return !isLetterAt(from-1) && !isLetterAt(to)
}
