package webpage

import (
	_ "embed"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/goccy/go-yaml"
)

// ordinary is what harmless pages have; ordinary.yaml explains its lists.
type ordinary struct {
	Closed   []string `json:"closed"`
	Notice   []string `json:"notice"`
	Taunts   []string `json:"taunts"`
	Familiar []string `json:"familiar"`
	Widgets  []string `json:"widgets"`
	Adverts  []string `json:"adverts"`
	Bodies   []string `json:"bodies"`
}

//go:embed ordinary.yaml
var ordinaryText string

var ordinaryWords = sync.OnceValue(func() (o ordinary) {
	if err := yaml.UnmarshalWithOptions([]byte(ordinaryText), &o, yaml.Strict()); err != nil {
		panic(err) // it is part of the program, and every test reads it
	}
	return o
})

// StandIn tells whether a page is a notice that its owner or a server shows in its place: of maintenance, a move, a stopped site. It returns what the notice
// says. Anybody can write "maintenance", so every clause must be one that notices have, and the page must lead nowhere new.
func (b *Baseline) StandIn(l Lexicon, home *url.URL, p *Page) (says string, ok bool) {
	const lettersMax = 500
	now, was := p.Outline(), b.Outline
	if was == nil {
		was = &Outline{}
	} else if _, gone := replaced(was, now); !gone {
		return "", false
	}
	lines := slices.Concat(Missing([]string{now.Title}, []string{was.Title}), Missing(now.Lines, was.Lines))
	text, words := strings.ToLower(strings.Join(lines, "\n")), ordinaryWords()
	if size, _ := letters(lines); size > lettersMax || !containsAny(text, words.Closed...) || containsAny(text, words.Taunts...) {
		return "", false
	}
	before := strings.ToLower(was.Title + "\n" + strings.Join(was.Lines, "\n"))
	for _, clause := range strings.FieldsFunc(contact.ReplaceAllString(text, ""), endsClause) {
		if !words.inNotice(clause, before, strings.ToLower(was.Title+"\n"+home.Hostname())) {
			return "", false
		}
	}
	for _, s := range l.Signs(home, p) {
		// A notice may fill the window, and load a library or a counter from where the website does.
		if !slices.Contains(b.Marks, s.Mark()) && s.Why != coverWhy && (s.Weight > Common || s.Kind != Injected) {
			return "", false
		}
	}
	for _, r := range p.Refs {
		kept := r.Use == Link && r.Text != "" && strings.Contains(before, strings.ToLower(r.Text))
		if l.Foreign(home, r.URL) && !kept && !isFamiliar(r.URL) && r.Use != Style && !slices.Contains(b.Marks, Sign{Kind: Injected, Subject: r.URL.Host}.Mark()) {
			return "", false
		}
	}
	return strings.Join(lines, " "), true
}

// contact matches what notices name freely: an authority's address, a place, a person to call.
var contact = regexp.MustCompile(`[a-z0-9.@:/_-]+\.gov\.cn[a-z0-9./_-]*|联系人[:： ]*\p{Han}{2,3}|\p{Han}{2,3}[省市县区旗州镇乡](?:人民政府|政府)?`)

// endsClause leaves spaces alone, which divide the words of English.
func endsClause(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != ' ' }

// inNotice is true of a clause that the page had before, or most of which is the website's name and words of notices.
func (o ordinary) inNotice(clause, before, name string) bool {
	if clause = strings.TrimSpace(clause); strings.Contains(before, clause) {
		return true
	}
	known := make([]bool, len(clause))
	mark := func(from, size int) {
		for i := range size {
			known[from+i] = true
		}
	}
	const pair = 6 // bytes of two characters
	for at, r := range clause {
		if at+pair <= len(clause) && isHan(r) && strings.Contains(name, clause[at:at+pair]) {
			mark(at, pair)
		}
		for _, list := range [][]string{o.Closed, o.Notice, o.Bodies} {
			for _, w := range list {
				if strings.HasPrefix(clause[at:], w) && (isHan(r) || wholeWord(clause, at, at+len(w))) {
					mark(at, len(w))
				}
			}
		}
	}
	all, strange, run, longest := 0, 0, 0, 0
	for at, r := range clause {
		if !unicode.IsLetter(r) {
			continue
		}
		weight := 1
		if isHan(r) {
			weight = 3
		}
		if all, run = all+weight, run+weight; known[at] {
			run = 0
		} else {
			strange, longest = strange+weight, max(longest, run)
		}
	}
	return (strange <= 3 || strange*2 < all) && longest <= 15
}

func wholeWord(s string, from, to int) bool {
	letter := func(i int) bool { return i >= 0 && i < len(s) && s[i] >= 'a' && s[i] <= 'z' }
	return !letter(from-1) && !letter(to)
}
