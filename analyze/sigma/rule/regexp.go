package rule

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/signature/pcre"
	"fengsui/internal/strutil"
)

// Regexp is a regular expression over one value, with the semantics of Go's package regexp. ASCII values, which are
// nearly all values, are matched by the engine of the packet rules (package pcre), which reads each byte once. That
// engine also handles expressions that Go's cannot (look-around, back references), within its step budget.
type Regexp struct {
	Text       string      // with its flags
	Literal    string      // text that every match contains; "" if none is certain
	goRegexp   *goRegexp   // nil if only package pcre supports the expression
	pcreRegexp *pcreRegexp // a pointer, so that a Regexp stays comparable
}

// pcreRegexp is an expression for package pcre.
type pcreRegexp struct {
	// compile compiles the expression when it is first needed. It fails if only package regexp supports it.
	compile func() (*pcre.Regex, error)
}

// goRegexp is an expression that package regexp supports.
type goRegexp struct {
	compile  func() *regexp.Regexp // compiles the expression when it is first needed, which for most is never
	literals []string
}

// Literals returns texts of which every match contains at least one, or nil if there are no such texts.
func (r *Regexp) Literals() []string {
	if r.goRegexp == nil {
		return nil
	}
	return r.goRegexp.literals
}

// Scratch is the working memory for regular expressions, one for each goroutine.
type Scratch = pcre.Scratch

// compileRegexp compiles an expression with any of the flags i, m and s.
func compileRegexp(text, flags string) (*Regexp, error) {
	r := &Regexp{Text: text}
	if flags != "" {
		r.Text = "(?" + flags + ")" + text
	}
	options := pcre.Options{
		Caseless:  strings.Contains(flags, "i"),
		Multiline: strings.Contains(flags, "m"),
		DotAll:    strings.Contains(flags, "s"),
		DollarEnd: true, // as in package regexp, $ without the flag m does not match before a final newline
	}
	r.pcreRegexp = &pcreRegexp{compile: sync.OnceValues(func() (*pcre.Regex, error) { return pcre.Compile(text, options) })}
	parsed, err := syntax.Parse(r.Text, syntax.Perl)
	if err != nil {
		if _, err := r.pcreRegexp.compile(); err != nil {
			return nil, err
		}
		return r, nil
	}
	// MustCompile cannot panic, because package regexp accepts every expression that its parser has accepted.
	compile := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(r.Text) })
	r.goRegexp = &goRegexp{compile: compile, literals: requiredLiterals(parsed)}
	r.Literal = requiredLiteral(parsed)
	return r, nil
}

// Match reports whether there is a match anywhere in v.
func (r *Regexp) Match(s *Scratch, v []byte) bool {
	compiled, err := r.pcreRegexp.compile()
	if r.goRegexp != nil && (err != nil || !strutil.IsASCII(v)) {
		return r.goRegexp.compile().Match(v)
	}
	s.Reset(len(v)) // sets the step budget, which grows with the length of the value
	return compiled.Match(s, v)
}

// requiredLiteral returns the longest text that occurs in every match.
func requiredLiteral(re *syntax.Regexp) string {
	switch re.Op {
	case syntax.OpLiteral:
		return string(re.Rune)
	case syntax.OpCapture, syntax.OpPlus:
		return requiredLiteral(re.Sub[0])
	case syntax.OpRepeat:
		if re.Min > 0 {
			return requiredLiteral(re.Sub[0])
		}
	case syntax.OpConcat:
		best := ""
		for _, sub := range re.Sub {
			if l := requiredLiteral(sub); len(l) > len(best) {
				best = l
			}
		}
		return best
	}
	return ""
}

// maxLiterals limits a set of required texts. Searching for more would take longer than running the expression.
const maxLiterals = 16

// requiredLiterals returns texts of which every match contains at least one, or nil. Where there are several such sets,
// it chooses the one whose shortest text is longest.
func requiredLiterals(re *syntax.Regexp) []string {
	switch re.Op {
	case syntax.OpLiteral:
		return []string{string(re.Rune)}
	case syntax.OpCapture, syntax.OpPlus:
		return requiredLiterals(re.Sub[0])
	case syntax.OpRepeat:
		if re.Min > 0 {
			return requiredLiterals(re.Sub[0])
		}
	case syntax.OpAlternate:
		var union []string
		for _, sub := range re.Sub {
			literals := requiredLiterals(sub)
			if literals == nil || len(union)+len(literals) > maxLiterals {
				return nil
			}
			union = append(union, literals...)
		}
		return union
	case syntax.OpConcat:
		var best []string
		for _, sub := range re.Sub {
			literals := requiredLiterals(sub)
			if shortestLength(literals) > shortestLength(best) {
				best = literals
			}
		}
		return best
	}
	return nil
}

func shortestLength(texts []string) int {
	if len(texts) == 0 {
		return 0
	}
	return len(slices.MinFunc(texts, func(a, b string) int { return len(a) - len(b) }))
}
