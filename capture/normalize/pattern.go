package normalize

import (
	"bytes"
	"strings"
)

// pattern cuts a text at literals: "Accepted {method} for {user*} from {ip}". The text must begin with the first literal, hold the others in
// their order, and may go on behind the last.
type pattern struct {
	name   string // what @case says when it fits
	source string
	head   string
	parts  []part
}

// part is a slot and the literal that ends it; "" ends it with the text.
type part struct {
	slot   int // 0: thrown away
	most   bool
	kind   wordKind
	behind string
}

// wordKind is what a slot must look like, or else the pattern does not fit.
type wordKind uint8

const (
	anything wordKind = iota
	oneWord
	digits
	address
	levelWord
)

// partsMax is the most slots of a pattern.
const partsMax = 24

// compilePatterns reads a list of patterns. One with a name before it, "- login: …", puts that into the slot @case.
func (c *compiler) compilePatterns(n node) []*pattern {
	var list []*pattern
	for _, i := range n.items() {
		name := ""
		patterns := []node{i}
		if i.mapping() {
			members, err := i.members()
			if err != nil || len(members) != 1 {
				c.fail(i.wrong("a pattern has at most one name"))
				continue
			}
			name, patterns = members[0].key, members[0].value.items()
		}
		for _, one := range patterns {
			if p := c.compilePattern(one); p != nil {
				p.name = name
				list = append(list, p)
			}
		}
	}
	return list
}

// compilePattern reads {slot}, {slot*} (as much as possible), {slot:word|int|ip|level} and {_}. "{{" is a brace.
func (c *compiler) compilePattern(n node) *pattern {
	source, err := n.text()
	if err != nil {
		c.fail(err)
		return nil
	}
	p := &pattern{source: source}
	rest := source
	literal := func() (lit string, more bool) {
		var b strings.Builder
		for {
			i := strings.IndexByte(rest, '{')
			if i < 0 {
				b.WriteString(rest)
				rest = ""
				return b.String(), false
			}
			b.WriteString(rest[:i])
			rest = rest[i+1:]
			if !strings.HasPrefix(rest, "{") {
				return b.String(), true
			}
			b.WriteByte('{')
			rest = rest[1:]
		}
	}
	var more bool
	for p.head, more = literal(); more; {
		name, behind, closed := strings.Cut(rest, "}")
		if !closed {
			c.fail(n.wrong("%q: a { is not closed", source))
			return nil
		}
		rest = behind
		name, kind, _ := strings.Cut(name, ":")
		q := part{}
		switch kind {
		case "":
		case "word":
			q.kind = oneWord
		case "int":
			q.kind = digits
		case "ip":
			q.kind = address
		case "level":
			q.kind = levelWord
		default:
			c.fail(n.wrong("%q: %q is none of word, int, ip, level", source, kind))
		}
		name, q.most = strings.CutSuffix(name, "*")
		q.slot = c.slot(n, name)
		if q.behind, more = literal(); q.behind == "" && more {
			c.fail(n.wrong("%q: two slots need something between them", source))
		}
		p.parts = append(p.parts, q)
	}
	if len(p.parts) > partsMax {
		c.fail(n.wrong("a pattern has at most %d slots", partsMax))
		return nil
	}
	return p
}

// stop is where a reader could not go on.
type stop struct {
	at   int
	want string
}

// run fits the pattern to a piece of the line and fills the slots, or says where it stopped and leaves them.
func (p *pattern) run(w *work, from span) (bool, stop) {
	for !from.empty() && w.text(from)[0] == ' ' {
		from.from++
	}
	text := w.text(from)
	if len(text) < len(p.head) || string(text[:len(p.head)]) != p.head {
		return false, stop{0, p.head}
	}
	f := fitting{pattern: p, text: text, tries: triesMax}
	if !f.fit(0, len(p.head)) {
		return false, f.stop
	}
	for i := range p.parts {
		if s := p.parts[i].slot; s > 0 {
			w.put(s, span{from.from + f.found[i].from, from.from + f.found[i].to})
		}
	}
	if p.name != "" {
		start := len(w.spare)
		w.spare = append(w.spare, p.name...)
		w.put(slotCase, w.made(start))
	}
	return true, stop{}
}

// triesMax is how often slots that take as much as possible may take less, all together.
const triesMax = 64

// fitting is one attempt.
type fitting struct {
	*pattern
	text  []byte
	found [partsMax]span
	tries int
	stop  stop // of what came furthest
}

// fit fits the parts from i on to the text from at on.
func (f *fitting) fit(i, at int) bool {
	for ; i < len(f.parts); i++ {
		q := &f.parts[i]
		end, next := len(f.text), len(f.text)
		switch {
		case q.behind == "" && q.kind != anything: // the text may go on
			end = q.kind.reach(f.text, at)
		case q.behind != "" && q.most:
			return f.most(i, at)
		case q.behind != "":
			j := 0
			if len(q.behind) == 1 {
				j = bytes.IndexByte(f.text[at:], q.behind[0])
			} else {
				j = bytes.Index(f.text[at:], bytesOf(q.behind))
			}
			if j < 0 {
				return f.stopped(at, q.behind)
			}
			end, next = at+j, at+j+len(q.behind)
		}
		if q.kind != anything && !q.kind.fits(trim(f.text[at:end])) {
			return f.stopped(at, [...]string{"", "one word", "a number", "an address", "a level"}[q.kind])
		}
		f.found[i] = span{int32(at), int32(end)}
		at = next
	}
	return true
}

// most lets a slot take as much as the rest of the pattern leaves it.
func (f *fitting) most(i, at int) bool {
	q := &f.parts[i]
	for end := len(f.text); f.tries > 0; f.tries-- {
		j := bytes.LastIndex(f.text[at:end], bytesOf(q.behind))
		if j < 0 {
			break
		}
		end = at + j
		if q.kind != anything && !q.kind.fits(trim(f.text[at:end])) {
			continue
		}
		if f.fit(i+1, end+len(q.behind)) {
			f.found[i] = span{int32(at), int32(end)}
			return true
		}
		end += len(q.behind) - 1
	}
	return f.stopped(at, q.behind)
}

func (f *fitting) stopped(at int, want string) bool {
	if at >= f.stop.at {
		f.stop = stop{at, want}
	}
	return false
}

// levelWords are the words of a severity that programs write into their logs. Never written.
var levelWords = func() *index {
	x := newIndex(&folded)
	for i, w := range strings.Fields("emergency emerg panic fatal alert critical crit severe error err warning warn notice info information informational debug trace verbose " +
		"ftl wrn inf dbg 致命 严重 错误 警告") {
		x.set(w, i+1)
	}
	return x
}()

// reach tells how far a last slot goes: to the end of its word, or of its digits.
func (k wordKind) reach(text []byte, at int) int {
	from := at
	for ; at < len(text) && text[at] != ' '; at++ {
		if k == digits && text[at]-'0' > 9 {
			return at
		}
	}
	for at > from && bytes.IndexByte([]byte(".,;:)!"), text[at-1]) >= 0 {
		at--
	}
	return at
}

func (k wordKind) fits(v []byte) bool {
	switch k {
	case oneWord:
		return len(v) > 0 && bytes.IndexByte(v, ' ') < 0
	case digits:
		for _, c := range v {
			if c-'0' > 9 {
				return false
			}
		}
		return len(v) > 0
	case levelWord:
		return levelWords.get(v) != 0
	}
	_, ok := parseAddr(v)
	return ok
}
