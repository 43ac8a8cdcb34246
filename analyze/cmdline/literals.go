package cmdline

import (
	"regexp"
	"strconv"
	"strings"

	"fengsui/internal/strutil"
)

// maxNesting limits the parentheses and casts around a literal.
const maxNesting = 8

// automaticVariables are PowerShell's variables of known value, from which scripts pick letters.
var automaticVariables = map[string]string{
	"pshome":  `C:\Windows\System32\WindowsPowerShell\v1.0`,
	"shellid": "Microsoft.PowerShell",
}

// evaluateLiterals replaces each PowerShell expression that consists of literals by its value, in quotes.
//
// It tries every position, also inside strings, because a script is often itself a quoted argument.
func (n *normalizer) evaluateLiterals(text string) string {
	var out strings.Builder
	copied := 0
	for i := 0; i < len(text) && out.Len() < MaxBytes; i++ {
		if !isOneOf(text[i], `'"([$`) {
			continue
		}
		p := parser{normalizer: n, rest: text[i:]}
		result, ok := p.parseExpression()
		if !ok || !result.isComputed {
			continue
		}
		n.found |= p.disguises
		out.WriteString(text[copied:i])
		out.WriteString("'" + result.text() + "'")
		copied = len(text) - len(p.rest)
		i = copied - 1
	}
	return joinRest(&out, text[copied:])
}

// value is the result of an expression: a string, a number, or a list of either.
type value struct {
	scalar     string
	list       []string
	isNumber   bool
	isComputed bool // evaluation has produced the value; false for a bare literal and for anything in parentheses
}

func (v value) items() []string {
	if v.list != nil {
		return v.list
	}
	return []string{v.scalar}
}

func (v value) text() string {
	if v.list != nil {
		return strings.Join(v.list, "")
	}
	return v.scalar
}

// parser evaluates one expression. rest is the unread text; a method that fails may leave it at any position. disguises
// collects the kinds of obfuscation that the expression uses.
//
// The normalizer's budget is the number of bytes that evaluation may still produce. spend takes bytes from it before a
// text is built, and charge does so afterwards. Both return false if the text does not fit.
type parser struct {
	*normalizer
	rest      string
	depth     int
	disguises Disguises
}

// accept consumes token, and the white space before it, if it comes next.
func (p *parser) accept(token string) bool {
	rest := trimLeadingSpace(p.rest)
	if !strutil.HasPrefixFold(rest, token) {
		return false
	}
	p.rest = rest[len(token):]
	return true
}

func trimLeadingSpace(text string) string {
	for text != "" && text[0] <= ' ' {
		text = text[1:]
	}
	return text
}

// parseExpression evaluates an operand and as many of the operations after it as have literal operands.
func (p *parser) parseExpression() (value, bool) {
	left, ok := p.parseOperand()
	for ok && !left.isNumber {
		before := *p
		text, applied := p.applyOperator(left)
		if !applied {
			*p = before
			break
		}
		left = value{scalar: text, isComputed: true}
	}
	return left, ok
}

// applyOperator reads the next operator and its right operands, and applies it to left.
func (p *parser) applyOperator(left value) (string, bool) {
	if !isOneOf(byteAt(trimLeadingSpace(p.rest), 0), "+-.") || p.budget == 0 {
		return "", false
	}
	switch {
	case p.accept("+"):
		return p.concatenate(left.text())
	case p.accept("-f"):
		arguments, ok := p.parseList(p.parseOperand)
		if !ok {
			return "", false
		}
		return p.applyFormat(left.text(), arguments.items())
	case p.accept("-join"):
		separator, ok := p.parseOperand()
		items := left.items()
		if !ok || len(separator.text()) > MaxBytes/len(items) {
			return "", false
		}
		p.disguises |= Concatenation
		joined := strings.Join(items, separator.text())
		return joined, p.charge(len(joined))
	case p.accept(".replace("):
		arguments, ok := p.parseList(p.parseOperand)
		if !ok || len(arguments.list) != 2 || !p.accept(")") {
			return "", false
		}
		return p.replaceAll(left.text(), arguments.list[0], arguments.list[1])
	case p.accept("-replace"), p.accept("-creplace"):
		// These operators take a regular expression. Only one without special characters is evaluated.
		arguments, ok := p.parseList(p.parseOperand)
		if !ok || len(arguments.list) != 2 || regexp.QuoteMeta(arguments.list[0]) != arguments.list[0] {
			return "", false
		}
		return p.replaceAll(left.text(), arguments.list[0], arguments.list[1])
	}
	return "", false
}

// concatenate appends the operands that follow a "+" to first.
func (p *parser) concatenate(first string) (string, bool) {
	joined := []byte(first)
	afterLastOperand := ""
	count := 0
	for more := true; more; more = p.accept("+") {
		operand, ok := p.parseOperand()
		if !ok {
			break
		}
		text := operand.text()
		// Legitimate scripts join sentences and paths, but not the halves of a word.
		if len(joined) > 0 && isLetter(joined[len(joined)-1]) && isLetter(byteAt(text, 0)) {
			p.disguises |= Concatenation
		}
		joined = append(joined, text...)
		afterLastOperand = p.rest
		count++
	}
	p.rest = afterLastOperand
	return string(joined), count > 0 && p.charge(len(joined))
}

// applyFormat evaluates the operator -f, for placeholders of the plain form {0}.
func (p *parser) applyFormat(format string, arguments []string) (string, bool) {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(format, "{")
		out.WriteString(before)
		if !found {
			p.disguises |= Format
			return out.String(), p.charge(out.Len())
		}
		number, rest, _ := strings.Cut(after, "}")
		i, err := strconv.Atoi(number)
		if err != nil || i < 0 || i >= len(arguments) || !p.spend(len(arguments[i])) {
			return "", false
		}
		out.WriteString(arguments[i])
		format = rest
	}
}

// parseList evaluates one or more items with commas between them.
func (p *parser) parseList(parseItem func() (value, bool)) (value, bool) {
	first, ok := parseItem()
	if !ok || !p.accept(",") {
		return first, ok
	}
	all := value{list: []string{first.text()}, isNumber: first.isNumber}
	for more := true; more; more = p.accept(",") {
		item, ok := parseItem()
		if !ok {
			return value{}, false
		}
		all.list = append(all.list, item.text())
	}
	return all, true
}

func (p *parser) parseOperand() (value, bool) {
	if p.depth == maxNesting {
		return value{}, false
	}
	p.depth++
	defer func() { p.depth-- }()
	p.rest = trimLeadingSpace(p.rest)
	switch {
	case isQuote(byteAt(p.rest, 0)):
		text, rest, ok := strings.Cut(p.rest[1:], p.rest[:1])
		p.rest = rest
		return value{scalar: text}, ok
	case p.accept("("):
		inner, ok := p.parseList(p.parseExpression)
		inner.isComputed = false // the parentheses may be those of a call, and so must stay
		return inner, ok && p.accept(")")
	case p.accept("[char]"), p.accept("[char[]]"):
		return p.parseCharCodes()
	case p.accept("[string]"):
		return p.parseOperand()
	case p.accept("$env:"):
		// defaultVariables holds the environment variables that have the same value on nearly every Windows host.
		return p.parseVariable(defaultVariables)
	case p.accept("$"):
		return p.parseVariable(automaticVariables)
	}
	word := leadingWord(p.rest)
	p.rest = p.rest[len(word):]
	startsWithDigit := byteAt(word, 0)-'0' < 10
	return value{scalar: word, isNumber: true}, startsWithDigit
}

// parseCharCodes evaluates the operand of a cast to characters.
func (p *parser) parseCharCodes() (value, bool) {
	codes, ok := p.parseOperand()
	if !ok || !codes.isNumber {
		return value{}, false
	}
	result := value{isComputed: true}
	for _, code := range codes.items() {
		number, ok := ParseNumber(code)
		if !ok || number > 0xffff {
			return value{}, false
		}
		// Legitimate scripts use codes for quotes and control characters, but not for letters.
		if number < 0x80 && isLetter(byte(number)) {
			p.disguises |= CharCodes
		}
		result.list = append(result.list, string(rune(number)))
	}
	return result, true
}

// parseVariable evaluates a variable of known value, or letters that are picked from it as in $pshome[4,30].
func (p *parser) parseVariable(known map[string]string) (value, bool) {
	name := leadingWord(p.rest)
	p.rest = p.rest[len(name):]
	name = strings.ToLower(name)
	text, ok := known[name]
	if !ok {
		return value{}, false
	}
	// Without an index, most variables are left as they are, because detection rules match them by name.
	if !p.accept("[") {
		return value{scalar: text, isComputed: true}, isAlwaysExpanded(name)
	}
	indexes, ok := p.parseList(p.parseOperand)
	if !ok || !p.accept("]") {
		return value{}, false
	}
	result := value{isComputed: true}
	for _, index := range indexes.items() {
		i, ok := ParseNumber(index)
		if !ok || i >= uint64(len(text)) {
			return value{}, false
		}
		result.list = append(result.list, text[i:i+1])
	}
	p.disguises |= Variables
	return result, true
}

// ParseNumber reads a decimal number, or a hexadecimal one that begins with 0x. Leading zeros do not mean octal.
func ParseNumber(text string) (uint64, bool) {
	base := 10
	if strutil.HasPrefixFold(text, "0x") {
		text, base = text[2:], 16
	}
	number, err := strconv.ParseUint(text, base, 64)
	return number, err == nil
}
