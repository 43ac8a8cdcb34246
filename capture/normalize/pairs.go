package normalize

import (
	"bytes"
	"strings"
)

// pairs reads keys with values as vendors write them. Separators stand in values, quotes are not closed or not escaped, a sentence stands before
// the first key, a space is missing or stands around the sign. What decides is what follows: a value ends where another key begins.
type pairs struct {
	from    int
	between []string // the first of these that stands in the text
	is      []string // any of these
	quote   string   // any of these bytes
	end     string   // signs that close the whole
	long    []bool   // by slot: free text, ended only by keys that the pack knows
	also    string   // another sign that ends a value where a key that the pack knows follows
	lengths bool     // Oracle's [8] before a value
	least   int      // fewer pairs: this is something else
	keys    *index
	rest    restOf
	keep    bool // rest is wanted
	left    bool // of rest only what no field took as it is
}

// keyMax is the longest key.
const keyMax = 64

func (c *compiler) compilePairs(n node) step {
	p := &pairs{from: slotMessage, between: []string{" "}, is: []string{"="}, quote: `"`, end: ")", keys: c.keys}
	var long []string
	c.members(n, map[string]func(node){
		"from":    func(v node) { p.from = c.slot(v, c.text(v)) },
		"between": func(v node) { p.between = c.texts(v) },
		"is":      func(v node) { p.is = c.texts(v) },
		"quote":   func(v node) { p.quote = c.text(v) },
		"end":     func(v node) { p.end = c.text(v) },
		"long":    func(v node) { long = c.texts(v) },
		"also":    func(v node) { p.also = c.text(v) },
		"lengths": func(v node) { p.lengths = c.truth(v) },
		"least":   func(v node) { p.least = c.number(v) },
		"keys": func(v node) {
			for _, name := range c.texts(v) {
				c.slot(v, name)
			}
		},
		"rest": func(v node) { p.rest, p.keep = restOf{"", c.text(v)}, true },
		"left": func(v node) { p.left = c.truth(v) },
	})
	for _, s := range append(p.between, p.is...) {
		if s == "" {
			c.fail(n.wrong("between and is cannot be empty"))
		}
	}
	p.long = make([]bool, slotsMax)
	for _, name := range long {
		p.long[c.slot(n, name)] = true
	}
	return p
}

// key is a key found in the text: its slot, 0 when nobody asks for it, and where the value begins.
type key struct {
	name  []byte
	slot  int
	value int
}

func (p *pairs) source() int { return p.from }

func (p *pairs) run(w *work, from span) bool {
	text := w.text(from)
	s := pairScan{pairs: p, text: text, between: p.separator(text)}
	k, ok := s.first()
	if ok && strings.IndexByte(p.end, ')') >= 0 {
		before := bytes.TrimRight(text[:cap(text)-cap(k.name)], " ")
		s.inner = len(before) > 0 && before[len(before)-1] == '('
	}
	n := 0
	for ; ok; n++ {
		value, next, more := s.value(k)
		v := span{from.from + value.from, from.from + value.to}
		if k.slot != 0 {
			w.put(k.slot, v)
		}
		if p.left {
			w.leave(&p.rest, k, v)
		} else if p.keep {
			w.unasked(&p.rest, k.name, v)
		} else if k.slot == 0 {
			w.unasked(nil, k.name, v)
		}
		k, ok = next, more
	}
	return n > 0 && n >= p.least
}

// separator picks the first of several signs that stands in the text.
func (p *pairs) separator(text []byte) string {
	best, at := p.between[0], len(text)
	if len(p.between) > 1 {
		for _, s := range p.between {
			if i := bytes.Index(text[:at], bytesOf(s)); i >= 0 {
				best, at = s, i
			}
		}
	}
	if best == " " && len(p.between) > 1 { // the space of a sentence before the pairs says nothing: "login failed, user=li, ip=…"
		_, value, _ := bytes.Cut(text[at:], bytesOf(p.is[0]))
		if n := bytes.IndexByte(value, ' '); n > 0 && bytes.IndexByte(text[:at], p.is[0][0]) < 0 && !bytes.ContainsAny(value[:n], `"'`) {
			for _, s := range p.between {
				if s == viewOf(value[n-1:n+1]) {
					return s
				}
			}
		}
	}
	return best
}

type pairScan struct {
	*pairs
	text    []byte
	between string
	strays  int  // quotes that closed nothing
	inner   bool // a bracket opened the pairs, so a sentence may go on behind them
}

// straysMax is how many quotes may turn out to be text: each costs a look at all that follows. Further ones are text at once.
const straysMax = 16

// first finds the first key. A sentence may stand before it: the key begins behind its last sign, or is its last word.
func (s *pairScan) first() (key, bool) {
	for at := 0; at < len(s.text); at++ {
		n := s.sign(at)
		if n == 0 {
			continue
		}
		to := at
		for to > 0 && s.text[to-1] == ' ' {
			to--
		}
		if to > 0 && s.text[to-1] == ')' { // Name(1003)
			to = max(0, bytes.LastIndexByte(s.text[:to], '('))
		}
		from := to
		for from > 0 && !s.opens(from-1) {
			from--
		}
		if k, ok := s.named(from, at, at+n, false); ok && (k.slot != 0 || bytes.IndexByte(k.name, ' ') < 0) {
			return k, true
		}
		if from = bytes.LastIndexByte(s.text[:to], ' ') + 1; from < to {
			return s.named(from, at, at+n, false)
		}
	}
	return key{}, false
}

// opens tells that a key may begin behind a byte.
func (s *pairScan) opens(i int) bool {
	switch c := s.text[i]; c {
	case '(', '[', '{', ';', ',', '\n', '`':
		return true
	case '.', ':', '!':
		return i+1 < len(s.text) && s.text[i+1] == ' '
	case 0x88: // the end of （
		return i > 1 && string(s.text[i-2:i+1]) == "（"
	default:
		return c == s.between[0]
	}
}

// keyAt reads a key at a place, behind separators that repeat. spaced allows spaces in it, known wants one that the pack knows.
func (s *pairScan) keyAt(i int, spaced, known bool) (key, bool) {
	for i < len(s.text) {
		if s.text[i] == ' ' || s.text[i] == '`' {
			i++
		} else if s.text[i] == s.between[0] && strings.HasPrefix(viewOf(s.text[i:]), s.between) {
			i += len(s.between)
		} else {
			break
		}
	}
	spaced = spaced || s.between[0] != ' '
	for j := i; j < len(s.text) && j < i+keyMax; j++ {
		c := s.text[j]
		if n := s.sign(j); n > 0 {
			return s.named(i, j, j+n, known)
		}
		if c == ' ' && !spaced {
			for j < len(s.text) && s.text[j] == ' ' {
				j++
			}
			if n := s.sign(j); n > 0 {
				return s.named(i, j, j+n, true)
			}
			return key{}, false
		}
		if c == s.between[0] && strings.HasPrefix(viewOf(s.text[j:]), s.between) && c != ' ' || c == '"' || c == '\n' || c == '\\' {
			return key{}, false
		}
	}
	return key{}, false
}

// sign returns the length of the sign between key and value at a place, 0 when there is none.
func (s *pairScan) sign(j int) int {
	for _, is := range s.is {
		if j < len(s.text) && s.text[j] == is[0] && (len(is) == 1 || strings.HasPrefix(viewOf(s.text[j:]), is)) {
			return len(is)
		}
	}
	return 0
}

func (s *pairScan) named(from, to, value int, known bool) (key, bool) {
	for to > from && s.text[to-1] == ' ' {
		to--
	}
	for from < to && (s.text[from] == ' ' || s.text[from] == '(' && s.text[to-1] != ')') {
		from++
	}
	if to > from && s.text[to-1] == ')' { // Name(1003)
		if i := bytes.LastIndexByte(s.text[from:to], '('); i > 0 {
			to = from + i
		}
	}
	if from == to {
		return key{}, false
	}
	name := s.text[from:to]
	slot := s.keys.get(name)
	if slot == 0 && s.between[0] != ' ' { // a sentence stands before it
		for i := to - 1; i > from; i-- {
			if s.opens(i - 1) {
				name = trim(s.text[i:to])
				slot = s.keys.get(name)
				break
			}
		}
	}
	return key{name, slot, value}, slot != 0 || !known
}

// value reads the value of a key and the key that follows it.
func (s *pairScan) value(k key) (v span, next key, more bool) {
	i := k.value
	if s.lengths {
		i = s.behindLength(i)
	}
	for i < len(s.text) && s.text[i] == ' ' && s.between[0] != ' ' {
		i++
	}
	if j := s.spaces(i); s.strays < straysMax && j < len(s.text) && strings.IndexByte(s.quote, s.text[j]) >= 0 {
		if v, next, more, closed := s.quoted(j); closed {
			return v, next, more
		}
		s.strays++
	}
	for j := i; ; {
		n := bytes.Index(s.text[j:], bytesOf(s.between))
		if len(s.between) == 1 {
			n = bytes.IndexByte(s.text[j:], s.between[0])
		}
		if n < 0 {
			if v, sooner, ok := s.sooner(k, i, len(s.text)); ok {
				return v, sooner, true
			}
			return s.last(i), key{}, false
		}
		if next, ok := s.keyAt(j+n+len(s.between), false, s.long[k.slot]); ok {
			if v, sooner, ok := s.sooner(k, i, j+n); ok {
				return v, sooner, true
			}
			return span{int32(i), int32(j + n)}, next, true
		}
		j += n + len(s.between)
	}
}

// alsoMax is the longest text in which a second sign ends values: looking for it costs the square of the length.
const alsoMax = 8 << 10

// sooner finds the other sign within a value, and the known key behind it.
func (s *pairScan) sooner(k key, from, to int) (span, key, bool) {
	if s.also == "" || s.long[k.slot] || len(s.text) > alsoMax {
		return span{}, key{}, false
	}
	for at := from; ; at += len(s.also) {
		n := bytes.Index(s.text[at:to], bytesOf(s.also))
		if n < 0 {
			return span{}, key{}, false
		}
		at += n
		if next, ok := s.keyAt(at+len(s.also), false, true); ok && next.value <= to {
			return span{int32(from), int32(at)}, next, true
		}
	}
}

// spaces passes the spaces at a place.
func (s *pairScan) spaces(i int) int {
	for i < len(s.text) && s.text[i] == ' ' {
		i++
	}
	return i
}

// behindLength passes "[8] ".
func (s *pairScan) behindLength(i int) int {
	i = s.spaces(i)
	if i < len(s.text) && s.text[i] == '[' {
		if j := bytes.IndexByte(s.text[i:min(len(s.text), i+12)], ']'); j > 0 {
			i = s.spaces(i + j + 1)
		}
	}
	return i
}

// quoted reads a value in quotes. The closing one is that behind which a key begins, or nothing more comes. Quotes of which none closes the value
// are text, unless it was cut off.
func (s *pairScan) quoted(i int) (v span, next key, more, ok bool) {
	sign := s.text[i]
	i++
	closed, seen := -1, false
	for j := i; ; j++ {
		n := bytes.IndexByte(s.text[j:], sign)
		if n < 0 {
			break
		}
		j += n
		seen = true
		if next, ok := s.keyAt(j+1, true, false); ok && (next.slot != 0 || j+1 < len(s.text) && s.apart(j+1)) {
			return span{int32(i), int32(j)}, next, true, true
		}
		if s.closes(j + 1) {
			return span{int32(i), int32(j)}, key{}, false, true
		}
		if closed < 0 && (s.apart(j+1) || s.inner && bytes.HasPrefix(s.text[j+1:], []byte(") "))) {
			closed = j
		}
	}
	if closed >= 0 { // text without a key follows: it is passed
		if j := bytes.Index(s.text[closed+1:], bytesOf(s.between)); j >= 0 {
			next, more = s.keyAt(closed+1+j+len(s.between), false, false)
		}
		return span{int32(i), int32(closed)}, next, more, true
	}
	return span{int32(i), int32(len(s.text))}, key{}, false, !seen
}

func (s *pairScan) apart(j int) bool {
	return j < len(s.text) && (s.text[j] == ' ' || s.text[j] == s.between[0])
}

// closes tells that only closing signs follow.
func (s *pairScan) closes(j int) bool {
	for ; j < len(s.text); j++ {
		if c := s.text[j]; c != ' ' && c != s.between[0] && strings.IndexByte(s.end, c) < 0 {
			return false
		}
	}
	return true
}

// bracketed returns where the last value ends if the pairs stand in brackets within a sentence: at the last bracket that it did not open.
func (s *pairScan) bracketed(i int) int {
	to, depth := len(s.text), 0
	for j := i; s.inner && j < len(s.text); j++ {
		switch c := s.text[j]; {
		case c == '(':
			depth++
		case c == ')' && depth > 0:
			depth--
		case c == ')':
			if to = len(s.text); j+1 < to && s.text[j+1] == ' ' {
				to = j
			}
		}
	}
	return to
}

// last takes the signs that close the whole from the last value, brackets only if they were not opened in it.
func (s *pairScan) last(i int) span {
	to := s.bracketed(i)
	for to > i {
		c := s.text[to-1]
		open := strings.IndexByte(")(][}{", c)
		switch {
		case c == ' ' || strings.HasSuffix(viewOf(s.text[i:to]), s.between):
		case strings.IndexByte(s.end, c) < 0:
			return span{int32(i), int32(to)}
		case open >= 0 && bytes.Count(s.text[i:to], []byte{c}) <= bytes.Count(s.text[i:to], []byte{")(][}{"[open^1]}):
			return span{int32(i), int32(to)}
		}
		to--
	}
	return span{int32(i), int32(to)}
}
