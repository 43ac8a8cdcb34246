package i18n

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"fengsui/internal/lazyregexp"
)

const (
	messageBytesMax   = 4096 // longer texts are not translated
	depthMax          = 12   // nesting of wrapped messages
	minLiteralLetters = 3    // a format with fewer letters outside its verbs would match almost anything
)

// Parsed is a message split into its format and parameters.
type Parsed struct {
	ID     string   // its English format
	Params []string // the text of each argument
}

// Match finds the format from which a message was made. It searches the catalogue, which maps English formats to their
// Chinese translations.
func Match(text string) (Parsed, bool) {
	c := chineseIndex()
	if _, ok := c.exact[key{id: text}]; ok {
		return Parsed{ID: text}, true
	}
	if t, params := c.match("", text); t != nil {
		return Parsed{t.id, params}, true
	}
	return Parsed{}, false
}

// Identify is like [Match], for a caller that has the format and its arguments. It formats each argument as fmt.Sprintf
// would, so no pattern matching is needed. It reports false if the catalogue does not have the format.
func Identify(format string, args ...any) (Parsed, bool) {
	if _, ok := chineseIndex().exact[key{id: format}]; !ok {
		return Parsed{}, false
	}
	return NewParsed(format, args...), true
}

// NewParsed formats each argument of a message as fmt.Sprintf would. It does not load the catalogue.
func NewParsed(format string, args ...any) Parsed {
	_, verbs := splitFormat(format)
	parsed := Parsed{ID: format}
	if len(args) > 0 {
		parsed.Params = make([]string, len(args))
	}
	for _, v := range verbs {
		if v.arg < len(args) {
			parsed.Params[v.arg] = fmt.Sprintf(v.directive, args[v.arg])
		}
	}
	return parsed
}

// Format writes a message from its format and parameters. It reports false if a parameter is missing.
func (p Printer) Format(message Parsed) (string, bool) {
	_, verbs := splitFormat(message.ID)
	if slices.ContainsFunc(verbs, func(v verb) bool { return v.arg >= len(message.Params) }) {
		return "", false
	}
	t := template{translation: p.T(message.ID)}
	return t.fill(message.Params, func(_ byte, param string) string { return p.Message(param) }), true
}

// key identifies a catalogue entry by its gettext context, which may be empty, and its English text.
type key struct{ context, id string }

// index holds a catalogue's translations: by exact text, and as templates for messages with parameters.
type index struct {
	exact map[key]string
	// templates returns them by context, longest literal text first. A node that only formats messages never calls it.
	templates func() map[string][]*template
}

// template is a catalogue entry whose English format, id, can be recognized in a message that was formatted with it.
type template struct {
	id, translation string
	literals        []string // the literal text around the verbs
	literalLen      int      // total length of the literal text
	typedVerbs      int      // number of verbs with an entry in verbRegexps
	argIndexes      []int    // the argument index of each verb
	pattern         func() *regexp.Regexp
}

var chineseIndex = sync.OnceValue(func() *index {
	entries, _ := Entries() // cannot fail: the files are embedded, and a test parses them
	return newIndex(entries)
})

func newIndex(entries []Entry) *index {
	c := &index{
		exact:     make(map[key]string, len(entries)),
		templates: sync.OnceValue(func() map[string][]*template { return buildTemplates(entries) }),
	}
	for _, e := range entries {
		c.exact[key{e.Context, e.ID}] = e.Text
	}
	return c
}

func buildTemplates(entries []Entry) map[string][]*template {
	templates := map[string][]*template{}
	for _, e := range entries {
		if t := newTemplate(e); t != nil {
			templates[e.Context] = append(templates[e.Context], t)
		}
	}
	for _, list := range templates {
		slices.SortStableFunc(list, func(a, b *template) int {
			return cmp.Or(b.literalLen-a.literalLen, b.typedVerbs-a.typedVerbs)
		})
	}
	return templates
}

// verb is one directive of a format.
type verb struct {
	arg       int
	letter    byte
	directive string // the whole directive without an argument index, such as "%.1f"
}

var verbPattern = lazyregexp.New(`%[-+# 0-9.]*(?:\[(\d{1,2})\])?[a-zA-Z%]`)

// splitFormat returns a format's verbs and the literal text around them. literals has one more element than verbs.
func splitFormat(format string) (literals []string, verbs []verb) {
	literals = []string{""}
	end, nextArg := 0, 0
	for _, m := range verbPattern.FindAllStringSubmatchIndex(format, -1) {
		literals[len(literals)-1] += format[end:m[0]]
		end = m[1]
		if format[end-1] == '%' {
			literals[len(literals)-1] += "%"
			continue
		}
		directive := format[m[0]:end]
		// The verb has an explicit argument index, as in %[2]s. m[2] and m[3] delimit its digits. Remove them and their
		// brackets from the directive.
		if m[2] >= 0 {
			directive = format[m[0]:m[2]-1] + format[m[3]+1:end]
			n, _ := strconv.Atoi(format[m[2]:m[3]]) // at most two digits, so it cannot fail
			nextArg = max(0, n-1)
		}
		literals = append(literals, "")
		verbs = append(verbs, verb{arg: nextArg, letter: format[end-1], directive: directive})
		nextArg++
	}
	literals[len(literals)-1] += format[end:]
	return literals, verbs
}

// newTemplate compiles an entry for matching. It returns nil if the entry cannot be recognised in a formatted message.
func newTemplate(e Entry) *template {
	fixed, verbs := splitFormat(e.ID)
	literalText := strings.Join(fixed, "")
	letters := 0
	for _, r := range strings.ToLower(literalText) {
		if 'a' <= r && r <= 'z' {
			letters++
		}
	}
	tooUnspecific := e.Context == "" && letters < minLiteralLetters
	if len(verbs) == 0 || tooUnspecific {
		return nil
	}
	t := &template{id: e.ID, translation: e.Text, literals: fixed, literalLen: len(literalText)}
	for _, v := range verbs {
		t.argIndexes = append(t.argIndexes, v.arg)
		if verbRegexps[v.letter] != "" {
			t.typedVerbs++
		}
	}
	// The regular expression is compiled on first use. It has one group for each verb.
	t.pattern = sync.OnceValue(func() *regexp.Regexp {
		expr := "(?s)^"
		for i, v := range verbs {
			expr += regexp.QuoteMeta(fixed[i]) + cmp.Or(verbRegexps[v.letter], "(.*?)")
		}
		return regexp.MustCompile(expr + regexp.QuoteMeta(fixed[len(verbs)]) + "$")
	})
	return t
}

// verbRegexps holds the patterns of the verbs whose output is restricted. Other verbs match any text.
var verbRegexps = map[byte]string{
	'd': `( *[-+]?\d+|\[[-\d ]*\])`,
	'f': `( *[-+]?[\d.]+)`,
	'x': `((?:0x)?[0-9a-f ]*?)`,
	'q': `("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)+'|\[.*?\])`,
}

// match returns the matching template with the longest literal text, and its parameters.
func (in *index) match(context, text string) (*template, []string) {
	if len(text) > messageBytesMax {
		return nil, nil
	}
	isAbsent := func(fixed string) bool { return !strings.Contains(text, fixed) }
	var fallback *template
	var fallbackParams []string
	for _, t := range in.templates()[context] {
		// Rule most templates out by their literal text, before compiling and running the regular expression.
		if !strings.HasPrefix(text, t.literals[0]) || !strings.HasSuffix(text, t.literals[len(t.literals)-1]) ||
			slices.ContainsFunc(t.literals, isAbsent) {
			continue
		}
		found := t.pattern().FindStringSubmatch(text)
		if found == nil {
			continue
		}
		params := make([]string, slices.Max(t.argIndexes)+1)
		for i, arg := range t.argIndexes {
			params[arg] = found[i+1]
		}
		// Prefer a template that covers a single message. One that spans several is only the fallback.
		if !t.spansMessages(params) {
			return t, params
		}
		if fallback == nil {
			fallback, fallbackParams = t, params
		}
	}
	return fallback, fallbackParams
}

// spansMessages reports whether the match seems to cover several messages that were joined into one text. That happens
// when the format begins with a verb, whose parameter then absorbs all the earlier messages. Those messages must be
// split off and translated separately.
func (t *template) spansMessages(params []string) bool {
	return t.literals[0] == "" && len(splitPoints(params[t.argIndexes[0]])) > 0
}

// fill formats the translation with params. A parameter that is printed with %w or %v may itself be a message, so it is
// passed through the callback. The other parameters are used unchanged.
func (t *template) fill(params []string, translateNested func(letter byte, param string) string) string {
	fixed, verbs := splitFormat(t.translation)
	var b strings.Builder
	for i, v := range verbs {
		b.WriteString(fixed[i])
		if v.arg >= len(params) {
			continue
		}
		if v.letter == 'w' || v.letter == 'v' {
			b.WriteString(translateNested(v.letter, params[v.arg]))
		} else {
			b.WriteString(params[v.arg])
		}
	}
	return b.String() + fixed[len(verbs)]
}
