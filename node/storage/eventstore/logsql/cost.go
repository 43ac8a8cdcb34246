package logsql

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"

	"fengsui/internal/lazyregexp"
)

// maxRegexpCost limits what the regular expressions of one search may cost beyond their length. The unit is about one
// instruction of a compiled expression, so a{1000} costs 1,000. Compiling cannot be interrupted, and each site does it.
const maxRegexpCost = 20_000

// maxRepeatedPositions limits the positions that counts such as .{200} add to the expressions of one search, if any
// text can keep them all in play. Each costs a step for each byte, and the engine looks for its deadline only between
// blocks of 2 MiB.
const maxRepeatedPositions = 1300

// regexpCost is what some regular expressions cost to compile, and to match.
type regexpCost struct{ instructions, positions int }

func (c *regexpCost) add(other regexpCost) {
	c.instructions += other.instructions
	c.positions += other.positions
}

func (c *regexpCost) isExcessive() bool {
	return c.instructions > maxRegexpCost || c.positions > maxRepeatedPositions
}

const tooCostlyText = "the regular expressions are too expensive from here on: use fewer, or write + in place of a count such as {1000}"

// checkRegexpCost refuses plain LogsQL whose regular expressions cost too much, without compiling them.
func checkRegexpCost(src string, tokens []token) error {
	if cost, last := measureRegexps(tokens); cost.isExcessive() {
		return errorAt(src, last.start, tooCostlyText)
	}
	return nil
}

// measureRegexps returns the cost of the regular expressions in plain LogsQL, and the last one that it has read. It
// stops when the limit is passed.
func measureRegexps(tokens []token) (cost regexpCost, last token) {
	for i, t := range tokens {
		if cost.isExcessive() {
			break
		}
		if t.isQuoted() && precedesRegexp(tokens[:i]) {
			cost.add(measureRegexp(t.value()))
			last = t
		}
	}
	return cost, last
}

// precedesRegexp reports whether the engine may take a text after the tokens for a regular expression.
func precedesRegexp(tokens []token) bool {
	if len(tokens) == 0 {
		return false
	}
	last := len(tokens) - 1
	if tokens[last].is("~", "!~", "=~", "extract_regexp") {
		return true
	}
	if last == 0 {
		return false
	}
	// In the two pipes, "if (…)" may stand before the expression.
	followsCondition := tokens[last].is(")") || tokens[last].is("(") && tokens[last-1].is(")")
	return followsCondition || tokens[last].is("(") && tokens[last-1].is("re", "replace_regexp")
}

// omitRegexps returns plain LogsQL with a short text in place of each valid regular expression of a filter. That is as
// good for checking the syntax and for finding the time range, which a search does several times, and a long search has
// thousands of expressions. text must have passed checkRegexpCost.
func omitRegexps(text string) string {
	if !strings.Contains(text, "~") && !strings.Contains(text, "re(") {
		return text
	}
	out := rewriter{cursor: cursor{src: text}}
	tokens := tokenize(text)
	for i, t := range tokens {
		isInFilter := i > 0 && tokens[i-1].is("~", "!~") || i > 1 && tokens[i-2].is("re") && tokens[i-1].is("(")
		if !isInFilter || !t.isQuoted() || !t.isValidString() {
			continue
		}
		if _, err := syntax.Parse(t.value(), syntax.Perl); err == nil {
			out.replace(t.start, t.end, `"x"`)
		}
	}
	return out.out.String() + text[out.copied:]
}

var (
	ignoreCaseFlag = lazyregexp.New(`\(\?[msU]*i`)
	// wideRangeEnd matches the end of a range that may have many thousands of characters.
	wideRangeEnd = lazyregexp.New(`-(?:\\x\{|[\x{1000}-\x{10FFFF}])`)
)

// measureRegexp returns the cost of a regular expression. An invalid one costs nothing, because the engine refuses it.
func measureRegexp(pattern string) regexpCost {
	// To ignore case, the parser itself visits each character of a range, so too many of them are not even parsed.
	const maxWideRanges = 40
	if ignoreCaseFlag.MatchString(pattern) && countWideRanges(pattern) > maxWideRanges {
		return regexpCost{instructions: maxRegexpCost + 1}
	}
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return regexpCost{}
	}
	return regexpCost{max(0, countInstructions(parsed)-len(pattern)), countRepeatedPositions(parsed, 1)}
}

// countRepeatedPositions counts the further copies of the parts that fit most text or are optional. re has so many copies.
func countRepeatedPositions(re *syntax.Regexp, copies int) (count int) {
	// Ordinary text has long runs of letters in both cases, but not of the letters of one case or of digits.
	const minWideClass = 52
	switch re.Op {
	case syntax.OpRepeat:
		if re.Min == 0 && re.Max <= 1 {
			count = copies - 1
		}
		copies *= max(re.Min, re.Max, 1)
	case syntax.OpQuest, syntax.OpStar, syntax.OpEmptyMatch, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		count = copies - 1
	case syntax.OpCharClass:
		size := 0
		for ends := range slices.Chunk(re.Rune, 2) {
			size += int(ends[1]-ends[0]) + 1
		}
		if size >= minWideClass {
			count = copies - 1
		}
	}
	for _, part := range re.Sub {
		count += countRepeatedPositions(part, copies)
	}
	return count
}

// countWideRanges counts the ranges between square brackets that end beyond the alphabets of Europe.
func countWideRanges(pattern string) (count int) {
	for _, afterBracket := range strings.Split(pattern, "[")[1:] {
		class, _, _ := strings.Cut(strings.ReplaceAll(afterBracket, `\]`, ""), "]")
		count += len(wideRangeEnd.FindAllStringIndex(class, -1))
	}
	return count
}

func countInstructions(re *syntax.Regexp) int {
	count := 0
	for _, part := range re.Sub {
		count += countInstructions(part)
	}
	switch re.Op {
	case syntax.OpLiteral:
		return len(re.Rune)
	case syntax.OpCharClass:
		return weighClass(re.Rune)
	case syntax.OpRepeat:
		return count * max(re.Min, re.Max, 1)
	}
	return max(count, 1)
}

// weighClass returns the cost of a class of characters, given as pairs of a first and a last one. The engine prints
// each copy of a class. That takes time for each range, and for each character while all have their other cases in it.
func weighClass(ranges []rune) int {
	const rangeEndsPerInstruction, charactersPerInstruction = 8, 2000
	const lastWithCase = 0x1e943
	contains := func(r rune) bool {
		for i := 0; i < len(ranges); i += 2 {
			if ranges[i] <= r && r <= ranges[i+1] {
				return true
			}
		}
		return false
	}
	weight := 1 + len(ranges)/rangeEndsPerInstruction
	if contains('s') != contains(unicode.SimpleFold('s')) { // as in \W
		return weight
	}
	for i := 0; i < len(ranges); i += 2 {
		weight += int(max(0, min(ranges[i+1], lastWithCase)-ranges[i])) / charactersPerInstruction
	}
	return weight
}
