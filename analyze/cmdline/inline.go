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
	inlineExecution = lazyregexp.New(`\b(?:eval|exec|system|popen|subprocess|spawn|passthru|shell_exec|qx|` +
		`Popen|getoutput|check_)|[$#@]\{|` + "`")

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

var (
	// inlineCommand captures the string or the list that such code, or that of awk, gives to the system to run.
	inlineCommand = lazyregexp.New(`\b(?:system|[pP]open|passthru|shell_exec|execSync|getoutput|check_output|check_call|` +
		`subprocess\.(?:run|call)|os\.execute) ?\(? ?(` + inlineLiteral + `|\[(?:\s*` + inlineLiteral + `,?)+\])`)
	inlineString = lazyregexp.New(inlineLiteral)
	// scriptHostCommand does the same for VBScript and JScript.
	scriptHostCommand = lazyregexp.New(`(?i)\.(?:run|exec) ?\(? ?(?:"+([^"]+)|'([^']+))`)
)

// addInlineCommands adds the commands that the code of an interpreter runs, as far as they are literal.
func (b *builder) addInlineCommands(code string) {
	syntax := cmdSyntax
	if b.isPOSIX {
		syntax = posixSyntax
	}
	for _, match := range inlineCommand.FindAllStringSubmatch(code, maxArguments) {
		texts := inlineString.FindAllString(match[1], -1)
		for i, literal := range texts {
			texts[i] = literal[strings.IndexAny(literal, `'"`)+1 : len(literal)-1]
			if literal[0] != 'r' {
				texts[i] = decodeEscapes(texts[i])
			}
		}
		if len(texts) == 1 {
			b.addPayload(b.addPossibleCode(syntax, texts[0]))
			continue
		}
		b.addNested(len(match[1]), func() string { return b.addCommand(command{syntax: syntax, words: newWords(texts)}) })
	}
}
