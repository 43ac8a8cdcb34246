package rule

import (
	"regexp"
	"regexp/syntax"
	"strings"

	"fengsui/analyze/signature/pcre"
)

// Regexp is a regular expression over one value, with the meaning of Go's package regexp. Values of ASCII, which nearly all are, are given to the engine of
// the packet rules: it reads each byte once. That one also takes what Go's cannot express (look-around, back references), within its budget of steps.
type Regexp struct {
	Text    string         // with its flags
	Literal string         // text that every match holds, "" when there is none that is sure
	linear  *regexp.Regexp // nil: only perl can
	perl    *pcre.Regex    // nil: only linear can
}

// Scratch is the working memory for regular expressions, one for each goroutine.
type Scratch = pcre.Scratch

// compileRegexp takes the flags i, m and s.
func compileRegexp(text, flags string) (*Regexp, error) {
	r := &Regexp{Text: text}
	if flags != "" {
		r.Text = "(?" + flags + ")" + text
	}
	var perlErr error
	r.perl, perlErr = pcre.Compile(text, pcre.Options{
		Caseless: strings.Contains(flags, "i"), Multiline: strings.Contains(flags, "m"), DotAll: strings.Contains(flags, "s"), DollarEnd: true,
	})
	linear, err := regexp.Compile(r.Text)
	switch {
	case err == nil:
		r.linear = linear
		if parsed, err := syntax.Parse(r.Text, syntax.Perl); err == nil {
			r.Literal = requiredLiteral(parsed.Simplify())
		}
	case perlErr != nil:
		return nil, perlErr
	}
	return r, nil
}

// Match tells whether there is a match anywhere in v.
func (r *Regexp) Match(s *Scratch, v []byte) bool {
	if r.linear != nil && (r.perl == nil || !isASCII(v)) {
		return r.linear.Match(v)
	}
	s.Reset(len(v))
	return r.perl.Match(s, v)
}

func isASCII(v []byte) bool {
	for _, c := range v {
		if c >= 0x80 {
			return false
		}
	}
	return true
}

// requiredLiteral finds the longest text that stands in every match.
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
