package cmdline

import (
	"slices"
	"strings"
)

// revealCmdLine undoes the disguises that cmd itself resolves before it runs a line.
func (b *builder) revealCmdLine(line string) string {
	line = replaceTypography(b.prepare(line))
	if strings.Contains(line, "^") {
		line = bracketProtector.Replace(line)
	}
	return replaceSeparators(b.expandVariables(b.removeEscapes(line)))
}

// An angle bracket after a caret is text for the first cmd that reads it, as in "echo ^<%eval%^> > a.asp". While the line
// is parsed, private characters stand for such brackets.
const literalLess, literalGreater = "\ue03c", "\ue03e"

var (
	bracketProtector = strings.NewReplacer("^^", "^^", "^<", literalLess, "^>", literalGreater)
	bracketRestorer  = strings.NewReplacer(literalLess, "<", literalGreater, ">")
)

func restoreBrackets(text string) string {
	if strings.IndexByte(text, literalLess[0]) < 0 {
		return text
	}
	return bracketRestorer.Replace(text)
}

// splitWindowsWords splits a command line at the spaces outside double quotes.
func splitWindowsWords(line string) []word {
	const usualWords = 16
	words := make([]word, 0, min(strings.Count(line, " ")+1, usualWords))
	for {
		line = trimLeadingSpace(line)
		if line == "" {
			return words
		}
		end := findWordEnd(line, "")
		words = append(words, newWindowsWord(line[:end]))
		line = line[end:]
	}
}

func newWindowsWord(raw string) word { return word{text: strings.ReplaceAll(raw, `"`, ""), raw: raw} }

// findWordEnd returns the index of the first space or delimiter outside double quotes.
func findWordEnd(text, delimiters string) int {
	inQuotes := false
	for i := range len(text) {
		switch c := text[i]; {
		case c == '"':
			inQuotes = !inQuotes
		case c == '\n', !inQuotes && (c <= ' ' || isOneOf(c, delimiters)):
			return max(i, 1)
		}
	}
	return len(text)
}

// addWindowsLine reads a command line that no shell interprets.
func (b *builder) addWindowsLine(line string) string {
	return b.addCommand(command{syntax: cmdSyntax, words: separateCmdSwitch(splitWindowsWords(line))})
}

// separateCmdSwitch splits the first word of "cmd/c".
func separateCmdSwitch(words []word) []word {
	if len(words) == 0 {
		return words
	}
	name, rest, ok := strings.Cut(words[0].raw, "/")
	if !ok || !isCmd(name) {
		return words
	}
	return slices.Concat([]word{newWindowsWord(name), newWindowsWord("/" + rest)}, words[1:])
}

// readCmdArguments adds what cmd is given to run. Its results are those of readArguments.
func (b *builder) readCmdArguments(all []word) (arguments []word, nested string) {
	for i, w := range all {
		// The switch may follow others without a space, and the command may follow the switch so.
		at := -1
		for _, option := range []string{"/c", "/k", "/r"} {
			if found := strings.Index(strings.ToLower(w.raw), option); found >= 0 && w.raw[0] == '/' && (at < 0 || found < at) {
				at = found
			}
		}
		if at < 0 || at+2 > len(w.raw) {
			continue
		}
		line := strings.TrimSpace(w.raw[at+2:] + " " + joinRaw(all[i+1:]))
		line = removeOuterQuotes(line)
		arguments = append(slices.Clone(all[:i]), newWindowsWord(w.raw[:at+2]))
		return arguments, b.addNested(len(line), func() string { return b.addCmd(line) })
	}
	return all, ""
}

// removeOuterQuotes removes the first and the last quote of a line that begins with one, as cmd does. Those around the
// path of a program stay.
func removeOuterQuotes(line string) string {
	if !strings.HasPrefix(line, `"`) {
		return line
	}
	last := strings.LastIndexByte(line, '"')
	if last == 0 {
		return line[1:]
	}
	inner := line[1:last]
	if byteAt(inner, 1) == ':' && !strings.ContainsAny(inner, `"&|<>/`) && last < len(line)-1 {
		return line
	}
	return inner + line[last+1:]
}

// cmdParser reads the statements of cmd. rest is the unread text.
type cmdParser struct {
	*builder
	rest string
	out  strings.Builder
	// blocks has an element for each open parenthesis, which is true for that of a branch.
	blocks []bool
	// inBranch is set from an "if" to the end of its line or block.
	inBranch bool
}

// addCmd reads a line or a batch file of cmd.
func (b *builder) addCmd(text string) string {
	if b.isInCmd {
		text = restoreBrackets(text)
	} else {
		b.isInCmd = true
		defer func() { b.isInCmd = false }()
	}
	p := cmdParser{builder: b, rest: b.prepare(text)}
	for p.skipSeparators() {
		if p.readKeyword() {
			continue
		}
		pipeline := p.readPipeline()
		add := func() string { return b.addPipeline(pipeline) }
		if p.inBranch || slices.Contains(p.blocks, true) {
			p.out.WriteString(b.addLoaded(add))
		} else {
			p.out.WriteString(add())
		}
	}
	return p.out.String()
}

// addPipeline adds commands whose words are all literal.
func (b *builder) addPipeline(pipeline []command) string {
	texts := make([]string, len(pipeline))
	for i, c := range pipeline {
		c.consumers = limitConsumers(pipeline[i+1:])
		texts[i] = b.addCommand(c)
	}
	return strings.Join(texts, " | ")
}

// skipSeparators moves to the next statement, and reports whether there is one.
func (p *cmdParser) skipSeparators() bool {
	for ; p.rest != ""; p.rest = p.rest[1:] {
		switch c := p.rest[0]; {
		case c == '\n':
			p.inBranch = false
			p.out.WriteByte(c)
		case c == '&' || c == '|':
			operator := p.rest[:1]
			if byteAt(p.rest, 1) == c {
				operator = p.rest[:2]
				p.rest = p.rest[1:]
			}
			p.out.WriteString(" " + operator + " ")
		case c == '(' && len(p.blocks) < maxDepth:
			p.blocks = append(p.blocks, p.inBranch)
			p.inBranch = false
			p.out.WriteByte(c)
		case c == ')':
			p.blocks = p.blocks[:max(len(p.blocks)-1, 0)]
			p.inBranch = false
			p.out.WriteString(") ")
		case c > ' ' && !isOneOf(c, "(@,;"):
			return true
		}
	}
	return false
}

func (p *cmdParser) skipBlanks() { p.rest = strings.TrimLeft(p.rest, " \t\r") }

// readWord returns the next word, up to a space or one of the delimiters.
func (p *cmdParser) readWord(delimiters string) word {
	p.skipBlanks()
	if p.rest == "" {
		return word{}
	}
	end := findWordEnd(p.rest, delimiters)
	w := newWindowsWord(p.rest[:end])
	p.rest = p.rest[end:]
	return w
}

// readKeyword reads a comment, or the head of a branch or a loop. It reports whether the statement begins with one.
func (p *cmdParser) readKeyword() bool {
	start := p.rest
	switch keyword := strings.ToLower(p.readWord("(").raw); {
	case keyword == "rem" || strings.HasPrefix(keyword, "::"):
		_, p.rest, _ = strings.Cut(p.rest, "\n")
		p.inBranch = false
		return true
	case keyword == "else":
		p.inBranch = true
	case keyword == "if":
		p.skipCondition()
		p.inBranch = true
	case keyword == "for":
		p.readLoopHead()
	default:
		p.rest = start
		return false
	}
	p.out.WriteString(start[:len(start)-len(p.rest)] + " ")
	return true
}

func (p *cmdParser) skipCondition() {
	first := strings.ToLower(p.readWord("").raw)
	for first == "/i" || first == "not" {
		first = strings.ToLower(p.readWord("").raw)
	}
	switch {
	case first == "exist", first == "defined", first == "errorlevel", strings.HasSuffix(first, "=="):
		p.readWord("")
	case strings.Contains(first, "=="):
	default:
		if operator := p.readWord("").raw; !strings.HasPrefix(operator, "==") || operator == "==" {
			p.readWord("")
		}
	}
}

// readLoopHead reads a for loop up to its "do". The loop's set may be a command in single quotes.
func (p *cmdParser) readLoopHead() {
	start := p.rest
	for p.rest != "" && p.rest[0] != '\n' {
		if w := p.readWord("(").raw; strings.EqualFold(w, "do") || strings.HasSuffix(strings.ToLower(w), ")do") {
			break
		}
	}
	head := start[:len(start)-len(p.rest)]
	if _, set, ok := strings.Cut(head, "('"); ok {
		line := set[:max(strings.LastIndexByte(set, '\''), 0)]
		p.addNested(len(line), func() string { return p.addCmd(line) })
	}
}

func (p *cmdParser) readPipeline() []command {
	pipeline := []command{p.readCommand()}
	for strings.HasPrefix(p.rest, "|") && !strings.HasPrefix(p.rest, "||") {
		p.rest = p.rest[1:]
		pipeline = append(pipeline, p.readCommand())
	}
	return pipeline
}

func (p *cmdParser) readCommand() command {
	c := command{syntax: cmdSyntax}
	delimiters := "&|<>"
	if len(p.blocks) > 0 {
		delimiters += ")"
	}
	for p.skipBlanks(); p.rest != ""; p.skipBlanks() {
		operator := leadingRedirection(p.rest)
		switch first := p.rest[0]; {
		case operator != "":
			p.rest = p.rest[len(operator):]
			target := ""
			if !strings.Contains(operator, "&") {
				target = p.readWord(delimiters).text
			}
			c.addRedirection(operator, target)
		case first == '\n' || isOneOf(first, delimiters):
			c.words = separateCmdSwitch(c.words)
			return c
		default:
			c.words = append(c.words, p.readWord(delimiters))
		}
	}
	c.words = separateCmdSwitch(c.words)
	return c
}

// leadingRedirection returns the operator, such as ">>" or "2>&1", with which a text of cmd or PowerShell begins.
func leadingRedirection(text string) string {
	end := 0
	if isOneOf(byteAt(text, 0), "0123456*") {
		end++
	}
	if !isOneOf(byteAt(text, end), "<>") {
		return ""
	}
	end++
	if byteAt(text, end) == '>' {
		end++
	}
	if byteAt(text, end) == '&' && byteAt(text, end+1)-'0' < 10 {
		end += 2
	}
	return text[:end]
}

// addRedirection adds a redirection to the command. target is empty if the operator joins two streams.
func (c *command) addRedirection(operator, target string) {
	c.redirections += " " + operator
	if target == "" {
		return
	}
	c.redirections += " " + target
	if strings.Contains(operator, ">") {
		c.outputs = append(c.outputs, target)
		c.emptiesOutput = c.emptiesOutput || !strings.Contains(operator, ">>") && target != "/dev/null" && len(target) > 1
	}
	if strings.Contains(operator, "<") {
		c.inputs = append(c.inputs, target)
	}
}
