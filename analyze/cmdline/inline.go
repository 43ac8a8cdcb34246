package cmdline

import (
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// The code of Python, Perl, Ruby and PHP is not parsed. These patterns find the usual mentions in a line of it.
const inlineLiteral = `[rb]?(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")`

var (
	inlineMention = lazyregexp.New(strings.Join([]string{
		`\b(?:print|puts|echo|re\.\w+|preg_match|strpos|find|count|startswith|endswith) ?\(? ?` + inlineLiteral,
		inlineLiteral + `(?: not)? in\b`,
		`(?:=~|\bif|\bunless) ?m?/(?:[^/\\]|\\.)+/`,
		`(?m:(?:^| )# .*$)`,
	}, "|"))
	// inlineExecution matches a means by which such code could run one of its own strings.
	inlineExecution = lazyregexp.New(`\b(?:eval|exec|system|popen|subprocess|spawn|passthru|shell_exec|qx)|[$#@]\{|` + "`")

	inlineInterpreters = newSet("python perl ruby php")
)

// removeInlineMentions returns the arguments of an interpreter without the strings that its code only prints or searches
// for. It returns false if there are none.
func removeInlineMentions(name string, c *command) ([]word, bool) {
	if !inlineInterpreters[name] || len(c.words) < 3 || !strings.HasPrefix(c.words[1].text, "-") || c.findTextUse() != shown {
		return nil, false
	}
	arguments := slices.Clone(c.words[1:])
	if c.isJoined {
		arguments = append(arguments[:1], word{text: joinRaw(arguments[1:])})
	}
	found := false
	for i, w := range arguments {
		code := inlineMention.ReplaceAllString(w.text, " ")
		if inlineExecution.MatchString(code) || w.hasCode {
			return nil, false
		}
		if code != w.text {
			arguments[i] = word{text: code, raw: code}
			found = true
		}
	}
	return arguments, found
}
