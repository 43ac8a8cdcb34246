package i18n

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

const (
	messageBytesMax = 4096 // a longer text is left as it is
	depthMax        = 12   // of messages within messages
	lettersMin      = 3    // a format with less fixed text would match anything
)

// Parsed is a message taken apart.
type Parsed struct {
	ID     string   // its English format
	Params []string // what stands for each verb
}

// Match finds the catalogue's format from which a message was made.
func Match(text string) (Parsed, bool) {
	c := chinese()
	if _, ok := c.exact[key{id: text}]; ok {
		return Parsed{ID: text}, true
	}
	if t, params := c.match(text); t != nil {
		return Parsed{t.id, params}, true
	}
	return Parsed{}, false
}

type key struct{ context, id string }

type index struct {
	exact     map[key]string
	templates []*template // the most fixed text first
}

type template struct {
	id, text string
	fixed    []string // between the verbs
	size     int      // of the fixed text
	params   []int    // the argument of each verb
	pattern  func() *regexp.Regexp
}

var chinese = sync.OnceValue(func() *index {
	entries, _ := Entries() // the files are compiled in, and a test reads them
	return newIndex(entries)
})

func newIndex(entries []Entry) *index {
	c := &index{exact: map[key]string{}}
	for _, e := range entries {
		c.exact[key{e.Context, e.ID}] = e.Text
		if t := newTemplate(e); t != nil {
			c.templates = append(c.templates, t)
		}
	}
	slices.SortStableFunc(c.templates, func(a, b *template) int { return cmp.Compare(b.size, a.size) })
	return c
}

// verb is one directive of a format.
type verb struct {
	arg    int
	letter byte
}

var verbPattern = regexp.MustCompile(`%[-+# 0-9.]*(?:\[(\d{1,2})\])?[a-zA-Z%]`)

// split returns a format's verbs and the fixed text around them, which has one more element.
func split(format string) (fixed []string, verbs []verb) {
	fixed = []string{""}
	end, next := 0, 0
	for _, m := range verbPattern.FindAllStringSubmatchIndex(format, -1) {
		fixed[len(fixed)-1] += format[end:m[0]]
		end = m[1]
		if format[end-1] == '%' {
			fixed[len(fixed)-1] += "%"
			continue
		}
		if m[2] >= 0 {
			n, _ := strconv.Atoi(format[m[2]:m[3]]) // two digits
			next = max(0, n-1)
		}
		fixed, verbs = append(fixed, ""), append(verbs, verb{next, format[end-1]})
		next++
	}
	fixed[len(fixed)-1] += format[end:]
	return fixed, verbs
}

// newTemplate returns nil for an entry that cannot be recognised in a finished message.
func newTemplate(e Entry) *template {
	fixed, verbs := split(e.ID)
	all := strings.Join(fixed, "")
	letters := 0
	for _, r := range strings.ToLower(all) {
		if 'a' <= r && r <= 'z' {
			letters++
		}
	}
	if e.Context != "" || len(verbs) == 0 || letters < lettersMin {
		return nil
	}
	t := &template{id: e.ID, text: e.Text, fixed: fixed, size: len(all)}
	for _, v := range verbs {
		t.params = append(t.params, v.arg)
	}
	t.pattern = sync.OnceValue(func() *regexp.Regexp {
		expr := "(?s)^"
		for i, v := range verbs {
			expr += regexp.QuoteMeta(fixed[i]) + cmp.Or(verbText[v.letter], "(.*?)")
		}
		return regexp.MustCompile(expr + regexp.QuoteMeta(fixed[len(verbs)]) + "$")
	})
	return t
}

// verbText is what the verbs print that do not print just anything.
var verbText = map[byte]string{
	'd': `( *[-+]?\d+|\[[-\d ]*\])`,
	'f': `( *[-+]?[\d.]+)`,
	'x': `((?:0x)?[0-9a-f ]*?)`,
	'q': `("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)+'|\[.*?\])`,
}

func (c *index) match(text string) (*template, []string) {
	if len(text) > messageBytesMax {
		return nil, nil
	}
	absent := func(fixed string) bool { return !strings.Contains(text, fixed) }
	var loose *template
	var looseParams []string
	for _, t := range c.templates {
		if !strings.HasPrefix(text, t.fixed[0]) || slices.ContainsFunc(t.fixed, absent) {
			continue
		}
		found := t.pattern().FindStringSubmatch(text)
		if found == nil {
			continue
		}
		params := make([]string, slices.Max(t.params)+1)
		for i, arg := range t.params {
			params[arg] = found[i+1]
		}
		// A format that begins with a verb also matches behind the messages that wrap it. Those come first.
		if t.fixed[0] != "" || !strings.Contains(found[1], ": ") {
			return t, params
		}
		if loose == nil {
			loose, looseParams = t, params
		}
	}
	return loose, looseParams
}

// translate leaves parameters as they are, except those that the translation writes as %w or %v: they are messages themselves.
func (c *index) translate(text string, depth int) string {
	if translated, ok := c.exact[key{id: text}]; ok {
		return translated
	}
	if depth > depthMax || len(text) > messageBytesMax {
		return text
	}
	t, params := c.match(text)
	if t == nil || t.fixed[0] == "" && strings.Contains(params[t.params[0]], ": ") {
		if head, joint, tail := cutChain(text); joint != "" {
			first, rest := c.translate(head, depth+1), c.translate(tail, depth+1)
			if first != head || rest != tail {
				return first + joint + rest
			}
		}
	}
	if t == nil {
		return text
	}
	fixed, verbs := split(t.text)
	var b strings.Builder
	for i, v := range verbs {
		b.WriteString(fixed[i])
		if v.arg >= len(params) {
			continue
		}
		if v.letter == 'w' || v.letter == 'v' {
			b.WriteString(c.translate(params[v.arg], depth+1))
		} else {
			b.WriteString(params[v.arg])
		}
	}
	return b.String() + fixed[len(verbs)]
}

// cutChain splits joined messages at the first colon or semicolon outside double quotes, and returns that sign in its Chinese form.
func cutChain(text string) (head, joint, tail string) {
	quoted := false
	for i := 0; i+1 < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case quoted || text[i+1] != ' ':
		case c == ':':
			return text[:i], "：", text[i+2:]
		case c == ';':
			return text[:i], "；", text[i+2:]
		}
	}
	return text, "", ""
}
