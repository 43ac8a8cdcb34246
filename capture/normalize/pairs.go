package normalize

import (
	"bytes"
	"strings"
)

// pairsStep reads keys with values as vendors write them. Separators stand in values, quotes are not closed or not escaped, a sentence stands before
// the first key, a space is missing or stands around the sign. What decides is what follows: a value ends where another key begins.
type pairsStep struct {
	from          int
	separators    []string // the first of these that stands in the text
	assignOps     []string // any of these
	quote         string   // any of these bytes
	terminators   string   // signs that close the whole
	freeText      []bool   // by slot: free text, ended only by keys that the pack knows
	altSeparator  string   // another sign that ends a value where a key that the pack knows follows
	lengths       bool     // Oracle's [8] before a value
	minPairs      int      // fewer pairs: this is something else
	keys          *keyIndex
	rest          passthroughRule
	keepRest      bool // rest is wanted
	leftoversOnly bool // of rest only what no field took as it is
}

// keyMax is the longest key.
const keyMax = 64

func (c *compiler) compilePairs(n yamlNode) step {
	p := &pairsStep{from: slotMessage, separators: []string{" "}, assignOps: []string{"="}, quote: `"`, terminators: ")", keys: c.keys}
	var long []string
	c.dispatchMembers(n, map[string]func(yamlNode){
		"from":    func(v yamlNode) { p.from = c.slot(v, c.text(v)) },
		"between": func(v yamlNode) { p.separators = c.texts(v) },
		"is":      func(v yamlNode) { p.assignOps = c.texts(v) },
		"quote":   func(v yamlNode) { p.quote = c.text(v) },
		"end":     func(v yamlNode) { p.terminators = c.text(v) },
		"long":    func(v yamlNode) { long = c.texts(v) },
		"also":    func(v yamlNode) { p.altSeparator = c.text(v) },
		"lengths": func(v yamlNode) { p.lengths = c.boolean(v) },
		"least":   func(v yamlNode) { p.minPairs = c.number(v) },
		"keys": func(v yamlNode) {
			for _, name := range c.texts(v) {
				c.slot(v, name)
			}
		},
		"rest": func(v yamlNode) { p.rest, p.keepRest = passthroughRule{"", c.text(v)}, true },
		"left": func(v yamlNode) { p.leftoversOnly = c.boolean(v) },
	})
	for _, s := range append(p.separators, p.assignOps...) {
		if s == "" {
			c.fail(n.errorf("between and is cannot be empty"))
		}
	}
	p.freeText = make([]bool, slotsMax)
	for _, name := range long {
		p.freeText[c.slot(n, name)] = true
	}
	return p
}

// pairKey is a key found in the text: its slot, 0 when nobody asks for it, and where the value begins.
type pairKey struct {
	name  []byte
	slot  int
	value int
}

func (p *pairsStep) source() int { return p.from }

func (p *pairsStep) run(w *parseState, from span) bool {
	text := w.text(from)
	s := pairScan{pairsStep: p, text: text, pairSeparator: p.chooseSeparator(text)}
	k, ok := s.firstKey()
	if ok && strings.IndexByte(p.terminators, ')') >= 0 {
		before := bytes.TrimRight(text[:cap(text)-cap(k.name)], " ")
		s.inBrackets = len(before) > 0 && before[len(before)-1] == '('
	}
	n := 0
	for ; ok; n++ {
		value, next, more := s.parseValue(k)
		v := span{from.from + value.from, from.from + value.to}
		if k.slot != 0 {
			w.setSlot(k.slot, v)
		}
		if p.leftoversOnly {
			w.addLeftover(&p.rest, k, v)
		} else if p.keepRest {
			w.addExtra(&p.rest, k.name, v)
		} else if k.slot == 0 {
			w.addExtra(nil, k.name, v)
		}
		k, ok = next, more
	}
	return n > 0 && n >= p.minPairs
}

// chooseSeparator picks the first of several signs that stands in the text.
func (p *pairsStep) chooseSeparator(text []byte) string {
	best, at := p.separators[0], len(text)
	if len(p.separators) > 1 {
		for _, s := range p.separators {
			if i := bytes.Index(text[:at], unsafeBytes(s)); i >= 0 {
				best, at = s, i
			}
		}
	}
	if best == " " && len(p.separators) > 1 { // the space of a sentence before the pairs says nothing: "login failed, user=li, ip=…"
		_, value, _ := bytes.Cut(text[at:], unsafeBytes(p.assignOps[0]))
		if n := bytes.IndexByte(value, ' '); n > 0 && bytes.IndexByte(text[:at], p.assignOps[0][0]) < 0 && !bytes.ContainsAny(value[:n], `"'`) {
			for _, s := range p.separators {
				if s == unsafeString(value[n-1:n+1]) {
					return s
				}
			}
		}
	}
	return best
}

type pairScan struct {
	*pairsStep
	text          []byte
	pairSeparator string
	strayQuotes   int  // quotes that closed nothing
	inBrackets    bool // a bracket opened the pairs, so a sentence may go on behind them
}

// strayQuotesMax is how many quotes may turn out to be text: each costs a look at all that follows. Further ones are text at once.
const strayQuotesMax = 16

// firstKey finds the first key. A sentence may stand before it: the key begins behind its last sign, or is its last word.
func (s *pairScan) firstKey() (pairKey, bool) {
	for at := 0; at < len(s.text); at++ {
		n := s.assignOpLen(at)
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
		for from > 0 && !s.canKeyStartAfter(from-1) {
			from--
		}
		if k, ok := s.makeKey(from, at, at+n, false); ok && (k.slot != 0 || bytes.IndexByte(k.name, ' ') < 0) {
			return k, true
		}
		if from = bytes.LastIndexByte(s.text[:to], ' ') + 1; from < to {
			return s.makeKey(from, at, at+n, false)
		}
	}
	return pairKey{}, false
}

// canKeyStartAfter tells that a key may begin behind a byte.
func (s *pairScan) canKeyStartAfter(i int) bool {
	switch c := s.text[i]; c {
	case '(', '[', '{', ';', ',', '\n', '`':
		return true
	case '.', ':', '!':
		return i+1 < len(s.text) && s.text[i+1] == ' '
	case 0x88: // the end of （
		return i > 1 && string(s.text[i-2:i+1]) == "（"
	default:
		return c == s.pairSeparator[0]
	}
}

// keyAt reads a key at a place, behind separators that repeat. spaced allows spaces in it, known wants one that the pack knows.
func (s *pairScan) keyAt(i int, spaced, known bool) (pairKey, bool) {
	for i < len(s.text) {
		if s.text[i] == ' ' || s.text[i] == '`' {
			i++
		} else if s.text[i] == s.pairSeparator[0] && strings.HasPrefix(unsafeString(s.text[i:]), s.pairSeparator) {
			i += len(s.pairSeparator)
		} else {
			break
		}
	}
	spaced = spaced || s.pairSeparator[0] != ' '
	for j := i; j < len(s.text) && j < i+keyMax; j++ {
		c := s.text[j]
		if n := s.assignOpLen(j); n > 0 {
			return s.makeKey(i, j, j+n, known)
		}
		if c == ' ' && !spaced {
			for j < len(s.text) && s.text[j] == ' ' {
				j++
			}
			if n := s.assignOpLen(j); n > 0 {
				return s.makeKey(i, j, j+n, true)
			}
			return pairKey{}, false
		}
		if c == s.pairSeparator[0] && strings.HasPrefix(unsafeString(s.text[j:]), s.pairSeparator) && c != ' ' || c == '"' || c == '\n' || c == '\\' {
			return pairKey{}, false
		}
	}
	return pairKey{}, false
}

// assignOpLen returns the length of the sign between key and value at a place, 0 when there is none.
func (s *pairScan) assignOpLen(j int) int {
	for _, op := range s.assignOps {
		if j < len(s.text) && s.text[j] == op[0] && (len(op) == 1 || strings.HasPrefix(unsafeString(s.text[j:]), op)) {
			return len(op)
		}
	}
	return 0
}

func (s *pairScan) makeKey(from, to, value int, known bool) (pairKey, bool) {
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
		return pairKey{}, false
	}
	name := s.text[from:to]
	slot := s.keys.get(name)
	if slot == 0 && s.pairSeparator[0] != ' ' { // a sentence stands before it
		for i := to - 1; i > from; i-- {
			if s.canKeyStartAfter(i - 1) {
				name = trim(s.text[i:to])
				slot = s.keys.get(name)
				break
			}
		}
	}
	return pairKey{name, slot, value}, slot != 0 || !known
}

// parseValue reads the value of a key and the key that follows it.
func (s *pairScan) parseValue(k pairKey) (v span, next pairKey, more bool) {
	i := k.value
	if s.lengths {
		i = s.skipLengthPrefix(i)
	}
	for i < len(s.text) && s.text[i] == ' ' && s.pairSeparator[0] != ' ' {
		i++
	}
	if j := s.skipSpaces(i); s.strayQuotes < strayQuotesMax && j < len(s.text) && strings.IndexByte(s.quote, s.text[j]) >= 0 {
		if v, next, more, closed := s.parseQuoted(j); closed {
			return v, next, more
		}
		s.strayQuotes++
	}
	for j := i; ; {
		n := bytes.Index(s.text[j:], unsafeBytes(s.pairSeparator))
		if len(s.pairSeparator) == 1 {
			n = bytes.IndexByte(s.text[j:], s.pairSeparator[0])
		}
		if n < 0 {
			if v, altKey, ok := s.findAltSeparator(k, i, len(s.text)); ok {
				return v, altKey, true
			}
			return s.lastValue(i), pairKey{}, false
		}
		if next, ok := s.keyAt(j+n+len(s.pairSeparator), false, s.freeText[k.slot]); ok {
			if v, altKey, ok := s.findAltSeparator(k, i, j+n); ok {
				return v, altKey, true
			}
			return span{int32(i), int32(j + n)}, next, true
		}
		j += n + len(s.pairSeparator)
	}
}

// altSeparatorBytesMax is the longest text in which a second sign ends values: looking for it costs the square of the length.
const altSeparatorBytesMax = 8 << 10

// findAltSeparator finds the other sign within a value, and the known key behind it.
func (s *pairScan) findAltSeparator(k pairKey, from, to int) (span, pairKey, bool) {
	if s.altSeparator == "" || s.freeText[k.slot] || len(s.text) > altSeparatorBytesMax {
		return span{}, pairKey{}, false
	}
	for at := from; ; at += len(s.altSeparator) {
		n := bytes.Index(s.text[at:to], unsafeBytes(s.altSeparator))
		if n < 0 {
			return span{}, pairKey{}, false
		}
		at += n
		if next, ok := s.keyAt(at+len(s.altSeparator), false, true); ok && next.value <= to {
			return span{int32(from), int32(at)}, next, true
		}
	}
}

// skipSpaces passes the spaces at a place.
func (s *pairScan) skipSpaces(i int) int {
	for i < len(s.text) && s.text[i] == ' ' {
		i++
	}
	return i
}

// skipLengthPrefix passes "[8] ".
func (s *pairScan) skipLengthPrefix(i int) int {
	i = s.skipSpaces(i)
	if i < len(s.text) && s.text[i] == '[' {
		if j := bytes.IndexByte(s.text[i:min(len(s.text), i+12)], ']'); j > 0 {
			i = s.skipSpaces(i + j + 1)
		}
	}
	return i
}

// parseQuoted reads a value in quotes. The closing one is that behind which a key begins, or nothing more comes. Quotes of which none closes the value
// are text, unless it was cut off.
func (s *pairScan) parseQuoted(i int) (v span, next pairKey, more, ok bool) {
	quote := s.text[i]
	i++
	closed, seen := -1, false
	for j := i; ; j++ {
		n := bytes.IndexByte(s.text[j:], quote)
		if n < 0 {
			break
		}
		j += n
		seen = true
		if next, ok := s.keyAt(j+1, true, false); ok && (next.slot != 0 || j+1 < len(s.text) && s.isSeparatorAt(j+1)) {
			return span{int32(i), int32(j)}, next, true, true
		}
		if s.isOnlyTerminatorsFrom(j + 1) {
			return span{int32(i), int32(j)}, pairKey{}, false, true
		}
		if closed < 0 && (s.isSeparatorAt(j+1) || s.inBrackets && bytes.HasPrefix(s.text[j+1:], []byte(") "))) {
			closed = j
		}
	}
	if closed >= 0 { // text without a key follows: it is passed
		if j := bytes.Index(s.text[closed+1:], unsafeBytes(s.pairSeparator)); j >= 0 {
			next, more = s.keyAt(closed+1+j+len(s.pairSeparator), false, false)
		}
		return span{int32(i), int32(closed)}, next, more, true
	}
	return span{int32(i), int32(len(s.text))}, pairKey{}, false, !seen
}

func (s *pairScan) isSeparatorAt(j int) bool {
	return j < len(s.text) && (s.text[j] == ' ' || s.text[j] == s.pairSeparator[0])
}

// isOnlyTerminatorsFrom tells that only closing signs follow.
func (s *pairScan) isOnlyTerminatorsFrom(j int) bool {
	for ; j < len(s.text); j++ {
		if c := s.text[j]; c != ' ' && c != s.pairSeparator[0] && strings.IndexByte(s.terminators, c) < 0 {
			return false
		}
	}
	return true
}

// bracketedEnd returns where the last value ends if the pairs stand in brackets within a sentence: at the last bracket that it did not open.
func (s *pairScan) bracketedEnd(i int) int {
	to, depth := len(s.text), 0
	for j := i; s.inBrackets && j < len(s.text); j++ {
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

// lastValue takes the signs that close the whole from the last value, brackets only if they were not opened in it.
func (s *pairScan) lastValue(i int) span {
	to := s.bracketedEnd(i)
	for to > i {
		c := s.text[to-1]
		open := strings.IndexByte(")(][}{", c)
		switch {
		case c == ' ' || strings.HasSuffix(unsafeString(s.text[i:to]), s.pairSeparator):
		case strings.IndexByte(s.terminators, c) < 0:
			return span{int32(i), int32(to)}
		case open >= 0 && bytes.Count(s.text[i:to], []byte{c}) <= bytes.Count(s.text[i:to], []byte{")(][}{"[open^1]}):
			return span{int32(i), int32(to)}
		}
		to--
	}
	return span{int32(i), int32(to)}
}
