package normalize

import (
	"bytes"
	"strings"
)

// pairsStep parses key-value pairs into slots, which are named pieces of a line. It is one step of a mapping pack, a
// YAML file that describes a log format and writes event fields from the slots. The pack "knows" a key if it has a slot
// of that name.
//
// The step is lenient, because vendors put separators inside values, leave quotes unclosed or unescaped, write a
// sentence before the first key, and omit spaces or add them around "=". The parser therefore looks ahead: a value ends
// where another key begins.
type pairsStep struct {
	sourceSlot      int
	separators      []string // between pairs; the one that occurs first in the text is used
	assignOps       []string // between key and value; any of them
	quote           string   // quote characters
	terminators     string   // characters that may follow the last pair
	freeText        []bool   // by slot: true for free text, which ends only at a key that the pack knows
	altSeparator    string   // also ends a value, if a key that the pack knows follows
	hasLengthPrefix bool     // values have an Oracle length prefix such as [8]
	minPairs        int      // the step fails with fewer pairs
	keys            *keyIndex
	passthrough     passthroughRule
	keepAllPairs    bool // also write every pair as a field named passthrough.fieldPrefix + key
	leftoversOnly   bool // write such a field only for a pair whose value no other field holds
}

// keyMax is the maximum length of a key in bytes.
const keyMax = 64

// These are the values of the allowSpaces and mustBeKnown arguments of keyAt and makeKey.
const (
	keyWithSpaces, keyWithoutSpaces = true, false
	knownKeyOnly, anyKey            = true, false
)

// compilePairs compiles the YAML options of a pack's key-value step.
func (c *compiler) compilePairs(n yamlNode) step {
	p := &pairsStep{
		sourceSlot:  slotMessage,
		separators:  []string{" "},
		assignOps:   []string{"="},
		quote:       `"`,
		terminators: ")",
		keys:        c.keys,
	}
	var freeTextKeys []string
	c.dispatchMembers(n, map[string]func(yamlNode){
		"from":    func(node yamlNode) { p.sourceSlot = c.slot(node, c.text(node)) },
		"between": func(node yamlNode) { p.separators = c.texts(node) },
		"is":      func(node yamlNode) { p.assignOps = c.texts(node) },
		"quote":   func(node yamlNode) { p.quote = c.text(node) },
		"end":     func(node yamlNode) { p.terminators = c.text(node) },
		"long":    func(node yamlNode) { freeTextKeys = c.texts(node) },
		"also":    func(node yamlNode) { p.altSeparator = c.text(node) },
		"lengths": func(node yamlNode) { p.hasLengthPrefix = c.boolean(node) },
		"least":   func(node yamlNode) { p.minPairs = c.number(node) },
		"keys": func(node yamlNode) {
			// c.slot creates any slot that does not exist yet, which makes these keys known.
			for _, name := range c.texts(node) {
				c.slot(node, name)
			}
		},
		"rest": func(node yamlNode) {
			// The option's text is the fieldPrefix. The rule's path is empty, because pairs are not nested.
			p.passthrough = passthroughRule{"", c.text(node)}
			p.keepAllPairs = true
		},
		"left": func(node yamlNode) { p.leftoversOnly = c.boolean(node) },
	})
	for _, s := range append(p.separators, p.assignOps...) {
		if s == "" {
			c.fail(n.errorf("between and is cannot be empty"))
		}
	}
	p.freeText = make([]bool, slotsMax)
	for _, name := range freeTextKeys {
		p.freeText[c.slot(n, name)] = true
	}
	return p
}

// pairKey is a key found in the text. slot is 0 if the pack does not know the key.
type pairKey struct {
	name        []byte
	slot        int
	valueOffset int
}

func (p *pairsStep) source() int { return p.sourceSlot }

func (p *pairsStep) run(ps *parseState, input span) bool {
	text := ps.text(input)
	s := pairScan{pairsStep: p, text: text, pairSeparator: p.chooseSeparator(text)}
	k, haveKey := s.firstKey()
	// If ")" may end the pairs, find out whether a "(" precedes the first key.
	if haveKey && strings.IndexByte(p.terminators, ')') >= 0 {
		// k.name is a subslice of text, so the difference in capacity is its offset.
		before := bytes.TrimRight(text[:cap(text)-cap(k.name)], " ")
		s.inBrackets = len(before) > 0 && before[len(before)-1] == '('
	}
	pairCount := 0
	for ; haveKey; pairCount++ {
		value, next, haveNext := s.parseValue(k)
		// value is relative to text, so convert it to offsets in the whole line.
		valueInLine := span{input.from + value.from, input.from + value.to}
		// slotData holds the structured data of RFC 5424 syslog, whose values have backslash escapes.
		if p.sourceSlot == slotData {
			valueInLine = ps.unescapeParam(valueInLine)
		}
		if k.slot != 0 {
			ps.setSlot(k.slot, valueInLine)
		}
		if p.leftoversOnly {
			ps.addLeftover(&p.passthrough, k, valueInLine)
		} else if p.keepAllPairs {
			ps.addExtra(&p.passthrough, k.name, valueInLine)
		} else if k.slot == 0 {
			// With a nil rule, the unused pair becomes no field. It is recorded only if the parse is being traced.
			ps.addExtra(nil, k.name, valueInLine)
		}
		k, haveKey = next, haveNext
	}
	return pairCount > 0 && pairCount >= p.minPairs
}

// chooseSeparator returns the configured separator that occurs first in text.
func (p *pairsStep) chooseSeparator(text []byte) string {
	best, at := p.separators[0], len(text)
	if len(p.separators) > 1 {
		for _, s := range p.separators {
			if i := bytes.Index(text[:at], unsafeBytes(s)); i >= 0 {
				best, at = s, i
			}
		}
	}
	// A space that comes first may only be part of a leading sentence, as in "login failed, user=li, ip=…". That is the
	// case if no key-value delimiter precedes the space. The real separator then follows the first value, here ", "
	// after "li". It is recognized as the first space after that value together with the byte before the space, and is
	// used only if it is a configured separator.
	if best == " " && len(p.separators) > 1 {
		_, value, _ := bytes.Cut(text[at:], unsafeBytes(p.assignOps[0]))
		spaceAt := bytes.IndexByte(value, ' ')
		sentenceComesFirst := spaceAt > 0 && bytes.IndexByte(text[:at], p.assignOps[0][0]) < 0
		if sentenceComesFirst && !bytes.ContainsAny(value[:spaceAt], `"'`) {
			for _, s := range p.separators {
				if s == unsafeString(value[spaceAt-1:spaceAt+1]) {
					return s
				}
			}
		}
	}
	return best
}

// pairScan holds the state of parsing one text with a pairsStep.
type pairScan struct {
	*pairsStep
	text          []byte
	pairSeparator string
	strayQuotes   int  // quotes that turned out not to enclose a value
	inBrackets    bool // the pairs are in brackets, so a sentence may continue after them
}

// strayQuotesMax limits failed attempts to parse a quoted value, because each one scans the rest of the text. Further
// quotes are treated as literal text.
const strayQuotesMax = 16

// firstKey finds the first key. If a sentence precedes it, the key starts after the sentence's last punctuation mark,
// or is its last word.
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
		if to > 0 && s.text[to-1] == ')' { // skip a numeric suffix, as in Name(1003)
			to = max(0, bytes.LastIndexByte(s.text[:to], '('))
		}
		from := to
		for from > 0 && !s.canKeyStartAfter(from-1) {
			from--
		}
		// The key may contain spaces only if the pack knows it. Otherwise only the last word is the key.
		if k, ok := s.makeKey(from, at, at+n, anyKey); ok && (k.slot != 0 || bytes.IndexByte(k.name, ' ') < 0) {
			return k, true
		}
		from = bytes.LastIndexByte(s.text[:to], ' ') + 1
		if from < to {
			return s.makeKey(from, at, at+n, anyKey)
		}
	}
	return pairKey{}, false
}

// canKeyStartAfter reports whether a key may start after the byte at offset i.
func (s *pairScan) canKeyStartAfter(i int) bool {
	switch c := s.text[i]; c {
	case '(', '[', '{', ';', ',', '\n', '`':
		return true
	case '.', ':', '!':
		return i+1 < len(s.text) && s.text[i+1] == ' '
	case 0x88: // the last byte of （
		return i > 1 && string(s.text[i-2:i+1]) == "（"
	default:
		return c == s.pairSeparator[0]
	}
}

// keyAt parses a key at offset i, skipping repeated separators. allowSpaces permits spaces in the key, and mustBeKnown
// requires a key that the pack knows.
func (s *pairScan) keyAt(i int, allowSpaces, mustBeKnown bool) (pairKey, bool) {
	for i < len(s.text) {
		// Some devices, such as DPtech firewalls, write backticks after a separator.
		if s.text[i] == ' ' || s.text[i] == '`' {
			i++
		} else if s.text[i] == s.pairSeparator[0] && strings.HasPrefix(unsafeString(s.text[i:]), s.pairSeparator) {
			i += len(s.pairSeparator)
		} else {
			break
		}
	}
	// If spaces do not separate the pairs, a key may always contain them.
	allowSpaces = allowSpaces || s.pairSeparator[0] != ' '
	for j := i; j < len(s.text) && j < i+keyMax; j++ {
		c := s.text[j]
		if n := s.assignOpLen(j); n > 0 {
			return s.makeKey(i, j, j+n, mustBeKnown)
		}
		// Spaces between the key and its delimiter, as in "key = value", are accepted only for a known key.
		if c == ' ' && !allowSpaces {
			for j < len(s.text) && s.text[j] == ' ' {
				j++
			}
			if n := s.assignOpLen(j); n > 0 {
				return s.makeKey(i, j, j+n, knownKeyOnly)
			}
			return pairKey{}, false
		}
		atSeparator := c != ' ' && c == s.pairSeparator[0] &&
			strings.HasPrefix(unsafeString(s.text[j:]), s.pairSeparator)
		if atSeparator || c == '"' || c == '\n' || c == '\\' {
			return pairKey{}, false
		}
	}
	return pairKey{}, false
}

// assignOpLen returns the length of the key-value delimiter at offset j, or 0 if there is none.
func (s *pairScan) assignOpLen(j int) int {
	for _, op := range s.assignOps {
		if j < len(s.text) && s.text[j] == op[0] && (len(op) == 1 || strings.HasPrefix(unsafeString(s.text[j:]), op)) {
			return len(op)
		}
	}
	return 0
}

// makeKey returns the key in text[from:to], without surrounding spaces. It fails if the key is empty, or if mustBeKnown
// is set and the pack has no slot for it.
func (s *pairScan) makeKey(from, to, valueOffset int, mustBeKnown bool) (pairKey, bool) {
	for to > from && s.text[to-1] == ' ' {
		to--
	}
	// Skip leading spaces, and an opening bracket that the key does not close.
	for ; from < to; from++ {
		unclosedBracket := s.text[from] == '(' && s.text[to-1] != ')'
		if s.text[from] != ' ' && !unclosedBracket {
			break
		}
	}
	if to > from && s.text[to-1] == ')' { // drop a numeric suffix, as in Name(1003)
		if i := bytes.LastIndexByte(s.text[from:to], '('); i > 0 {
			to = from + i
		}
	}
	if from == to {
		return pairKey{}, false
	}
	name := s.text[from:to]
	slot := s.keys.get(name)
	if slot == 0 && s.pairSeparator[0] != ' ' { // a sentence may precede the key
		for i := to - 1; i > from; i-- {
			if s.canKeyStartAfter(i - 1) {
				name = trim(s.text[i:to])
				slot = s.keys.get(name)
				break
			}
		}
	}
	return pairKey{name: name, slot: slot, valueOffset: valueOffset}, slot != 0 || !mustBeKnown
}

// parseValue parses the value of k and the key that follows it. v is relative to s.text, and more reports whether there
// is a next key.
func (s *pairScan) parseValue(k pairKey) (v span, next pairKey, more bool) {
	i := k.valueOffset
	if s.hasLengthPrefix {
		i = s.skipLengthPrefix(i)
	}
	for i < len(s.text) && s.text[i] == ' ' && s.pairSeparator[0] != ' ' {
		i++
	}
	quoteAt := s.skipSpaces(i)
	tryQuoted := s.strayQuotes < strayQuotesMax && quoteAt < len(s.text) &&
		strings.IndexByte(s.quote, s.text[quoteAt]) >= 0
	if tryQuoted {
		if v, next, more, closed := s.parseQuoted(quoteAt); closed {
			return v, next, more
		}
		s.strayQuotes++
	}
	// An unquoted value ends at the first separator that a key follows.
	j := i
	for {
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
		mustBeKnown := s.freeText[k.slot]
		if next, ok := s.keyAt(j+n+len(s.pairSeparator), keyWithoutSpaces, mustBeKnown); ok {
			if v, altKey, ok := s.findAltSeparator(k, i, j+n); ok {
				return v, altKey, true
			}
			return span{int32(i), int32(j + n)}, next, true
		}
		j += n + len(s.pairSeparator)
	}
}

// altSeparatorBytesMax is the longest text in which altSeparator is applied, because searching for it takes quadratic
// time.
const altSeparatorBytesMax = 8 << 10

// findAltSeparator looks within a value for altSeparator followed by a known key. It returns the shortened value and
// that key.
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
		if next, ok := s.keyAt(at+len(s.altSeparator), keyWithoutSpaces, knownKeyOnly); ok && next.valueOffset <= to {
			return span{int32(from), int32(at)}, next, true
		}
	}
}

func (s *pairScan) skipSpaces(i int) int {
	for i < len(s.text) && s.text[i] == ' ' {
		i++
	}
	return i
}

// skipLengthPrefix skips a prefix such as "[8] ".
func (s *pairScan) skipLengthPrefix(i int) int {
	i = s.skipSpaces(i)
	if i < len(s.text) && s.text[i] == '[' {
		if j := bytes.IndexByte(s.text[i:min(len(s.text), i+12)], ']'); j > 0 {
			i = s.skipSpaces(i + j + 1)
		}
	}
	return i
}

// parseQuoted parses the value whose opening quote is at offset i. The closing quote is the one followed by a key or by
// the end of the pairs. v, next and more are as for parseValue. If no quote closes the value, closed is false and the
// caller treats the quotes as literal text. A truncated value counts as closed.
func (s *pairScan) parseQuoted(i int) (v span, next pairKey, more, closed bool) {
	quote := s.text[i]
	i++
	firstClose, sawQuote := -1, false
	for j := i; ; j++ {
		n := bytes.IndexByte(s.text[j:], quote)
		if s.sourceSlot == slotData && quote == '"' {
			n = indexUnescapedQuote(s.text[j:])
		}
		if n < 0 {
			break
		}
		j += n
		sawQuote = true
		// This quote closes the value if a key follows that is either known or preceded by a separator.
		if next, closed := s.keyAt(j+1, keyWithSpaces, anyKey); closed && (next.slot != 0 || s.isSeparatorAt(j+1)) {
			return span{int32(i), int32(j)}, next, true, true
		}
		if s.isOnlyTerminatorsFrom(j + 1) {
			return span{int32(i), int32(j)}, pairKey{}, false, true
		}
		// Otherwise remember the first quote that could close it, in case no better one follows.
		if firstClose < 0 {
			bracketCloses := s.inBrackets && bytes.HasPrefix(s.text[j+1:], []byte(") "))
			if s.isSeparatorAt(j+1) || bracketCloses {
				firstClose = j
			}
		}
	}
	if firstClose >= 0 { // text without a key follows the closing quote; look for a key after the next separator
		if j := bytes.Index(s.text[firstClose+1:], unsafeBytes(s.pairSeparator)); j >= 0 {
			next, more = s.keyAt(firstClose+1+j+len(s.pairSeparator), keyWithoutSpaces, anyKey)
		}
		return span{int32(i), int32(firstClose)}, next, more, true
	}
	// If there is no second quote at all, the value was truncated, and it runs to the end of the text.
	return span{int32(i), int32(len(s.text))}, pairKey{}, false, !sawQuote
}

func (s *pairScan) isSeparatorAt(j int) bool {
	return j < len(s.text) && (s.text[j] == ' ' || s.text[j] == s.pairSeparator[0])
}

// isOnlyTerminatorsFrom reports whether only spaces, separators and terminators remain from offset j.
func (s *pairScan) isOnlyTerminatorsFrom(j int) bool {
	for ; j < len(s.text); j++ {
		if c := s.text[j]; c != ' ' && c != s.pairSeparator[0] && strings.IndexByte(s.terminators, c) < 0 {
			return false
		}
	}
	return true
}

// bracketedEnd returns the end of the last value, which starts at offset i. That is normally the end of the text. If
// the pairs are in brackets, it examines the last ")" that has no matching "(" in the value. If a space follows that
// bracket, the sentence continues after it, and the value ends at the bracket.
func (s *pairScan) bracketedEnd(i int) int {
	to, depth := len(s.text), 0
	for j := i; s.inBrackets && j < len(s.text); j++ {
		switch c := s.text[j]; {
		case c == '(':
			depth++
		case c == ')' && depth > 0:
			depth--
		case c == ')':
			to = len(s.text)
			if j+1 < to && s.text[j+1] == ' ' {
				to = j
			}
		}
	}
	return to
}

// lastValue returns the last value without trailing terminators. It keeps a closing bracket that was opened within the
// value.
func (s *pairScan) lastValue(i int) span {
	to := s.bracketedEnd(i)
	for to > i {
		c := s.text[to-1]
		const brackets = ")(][}{"
		bracket := strings.IndexByte(brackets, c)
		if c == ' ' || strings.HasSuffix(unsafeString(s.text[i:to]), s.pairSeparator) {
			to--
			continue
		}
		if strings.IndexByte(s.terminators, c) < 0 {
			break
		}
		// Keep a bracket that is balanced within the value. Flipping the low bit of its index gives its counterpart.
		isBalancedBracket := bracket >= 0 &&
			bytes.Count(s.text[i:to], []byte{c}) <= bytes.Count(s.text[i:to], []byte{brackets[bracket^1]})
		if isBalancedBracket {
			break
		}
		to--
	}
	return span{int32(i), int32(to)}
}
