package cmdline

import (
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// revealCmdLine undoes the disguises that cmd itself resolves before it runs a line.
func (b *builder) revealCmdLine(line string) string {
	line = replaceOtherTypography(b.prepare(line))
	b.removeEscapes(line) // only to record them; the parsers need the escapes
	return replaceSeparators(b.expandVariables(removeIdleCarets(line)))
}

// addWindowsLine reads a command line that no shell interprets.
func (b *builder) addWindowsLine(line string) string {
	return b.addCommand(command{syntax: cmdSyntax, words: splitWindowsLine(line)})
}

// readCmdArguments adds what cmd is given to run. Its results are those of readArguments.
func (b *builder) readCmdArguments(all []word) (arguments []word, nested string) {
	for i, w := range all {
		if len(w.text) == len("/c") {
			w.raw = w.text // some launchers quote every argument
		}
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
		line := strings.TrimSpace(joinRaw(append([]word{{raw: w.raw[at+2:]}}, all[i+1:]...)))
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
	first, _, _ := strings.Cut(inner, `"`)
	isPath := !strings.Contains(first, " ") || startsWindowsPath(first) && windowsPathLength(first) == len(first)
	if isPath && first != "" && !strings.ContainsAny(first, "&|<>\n") && byteAt(line, len(first)+2) <= ' ' && first[len(first)-1] != ' ' {
		return line
	}
	// Many libraries escape the quotes of an argument for cmd as they do for other programs.
	if strings.Count(inner, `"`) == strings.Count(inner, `\"`) && strings.Count(inner, `"`) > 1 {
		unquoted, _ := systemQuoting.readWord(line)
		return unquoted.text + line[len(unquoted.raw):]
	}
	return inner + line[last+1:]
}

// cmdStatement is a pipeline, with the separators and keywords before it.
type cmdStatement struct {
	prefix    string
	pipeline  []command
	condition truth
	// consumers get the output of the block in which it stands.
	consumers []command
}

// cmdBlock is a pair of parentheses.
type cmdBlock struct {
	start int // the index of its first statement
	// condition applies to the block, and test is that of the "if" to which it belongs.
	condition, test truth
}

// cmdParser reads the statements of cmd. rest is the unread text.
type cmdParser struct {
	*builder
	rest       string
	prefix     strings.Builder // of the next statement
	statements []cmdStatement
	blocks     []cmdBlock // the open ones
	// condition applies from an "if" to the end of its line or block. test is that of the latest "if" alone.
	condition, test truth
}

// addCmd reads a line or a batch file of cmd.
func (b *builder) addCmd(text string) string {
	p := cmdParser{builder: b, rest: b.expandVariables(removeIdleCarets(b.prepare(text))), condition: always}
	for p.skipSeparators() {
		if !p.readKeyword() {
			p.appendStatement(p.readPipeline())
		}
	}
	var out strings.Builder
	for _, statement := range p.statements {
		out.WriteString(statement.prefix)
		out.WriteString(b.addBranch(statement.condition, func() string { return b.addPipeline(statement) }))
	}
	return joinRest(&out, p.prefix.String())
}

func (p *cmdParser) appendStatement(pipeline []command) {
	p.statements = append(p.statements, cmdStatement{prefix: p.prefix.String(), pipeline: pipeline, condition: p.condition})
	p.prefix.Reset()
}

// addPipeline adds commands whose words are all literal.
func (b *builder) addPipeline(statement cmdStatement) string {
	all := append(slices.Clip(statement.pipeline), statement.consumers...)
	texts := make([]string, len(statement.pipeline))
	for i, c := range statement.pipeline {
		c.consumers = limitConsumers(all[i+1:])
		texts[i] = b.addCommand(c)
	}
	return strings.Join(texts, " | ")
}

// skipSeparators moves to the next statement, and reports whether there is one.
func (p *cmdParser) skipSeparators() bool {
	for p.rest != "" {
		c := p.rest[0]
		if c > ' ' && !isOneOf(c, "&|()@,;") {
			return true
		}
		separator := p.rest[:1]
		if isOneOf(c, "&|") && byteAt(p.rest, 1) == c {
			separator = p.rest[:2]
		}
		p.rest = p.rest[len(separator):]
		switch {
		case c == '\n':
			p.endBranch()
			p.prefix.WriteByte(c)
		case c == '&' || c == '|':
			p.prefix.WriteString(" " + separator + " ")
		case c == '(' && len(p.blocks) < maxDepth:
			p.blocks = append(p.blocks, cmdBlock{start: len(p.statements), condition: p.condition, test: p.test})
			p.prefix.WriteByte(c)
		case c == ')' && len(p.blocks) > 0:
			p.closeBlock()
		}
	}
	return false
}

func (p *cmdParser) endBranch() {
	p.condition = always
	if len(p.blocks) > 0 {
		p.condition = p.blocks[len(p.blocks)-1].condition
	}
}

// closeBlock ends the innermost block, and reads the redirections and pipes that take its output.
func (p *cmdParser) closeBlock() {
	block := p.blocks[len(p.blocks)-1]
	p.blocks = p.blocks[:len(p.blocks)-1]
	p.prefix.WriteString(") ")
	p.skipBlanks()
	if leadingRedirection(p.rest) != "" || p.isAtPipe() {
		pipeline := p.readPipeline()
		consumers := slices.Clone(limitConsumers(pipeline))
		consumers[0].words = newWords([]string{"more"})
		for i := block.start; i < len(p.statements); i++ {
			p.statements[i].consumers = limitConsumers(slices.Concat(p.statements[i].consumers, consumers))
		}
		p.appendStatement(pipeline)
	}
	p.endBranch()
	p.test = block.test
}

func (p *cmdParser) skipBlanks() { p.rest = strings.TrimLeft(p.rest, " \t\r") }

func (p *cmdParser) isAtPipe() bool { return byteAt(p.rest, 0) == '|' && byteAt(p.rest, 1) != '|' }

// readWord returns the next word without its carets, up to a space or one of the delimiters outside double quotes.
func (p *cmdParser) readWord(delimiters string) word {
	p.skipBlanks()
	var out strings.Builder
	copied, end, inQuotes := 0, 0, false
	for ; end < len(p.rest); end++ {
		c := p.rest[end]
		if !inQuotes && (c <= ' ' || isOneOf(c, delimiters)) || c == '\n' && !isQuoteClosedLater(p.rest[end:]) {
			break
		}
		if c == '"' {
			inQuotes = !inQuotes
		} else if c == '^' && !inQuotes {
			out.WriteString(p.rest[copied:end])
			end += 1 + lineBreakLength(p.rest[end+1:])
			copied = end
		}
	}
	end = min(end, len(p.rest))
	w := newWindowsWord(joinRest(&out, p.rest[copied:end]))
	p.rest = p.rest[end:]
	return w
}

// isQuoteClosedLater reports whether a quoted argument goes on after a line break, as a script for PowerShell may.
func isQuoteClosedLater(rest string) bool { return strings.Count(rest, `"`)%2 == 1 }

// readKeyword reads a comment, or the head of a branch or a loop. It reports whether the statement begins with one.
func (p *cmdParser) readKeyword() bool {
	start := p.rest
	switch keyword := strings.ToLower(p.readWord("(&|").raw); {
	case keyword == "rem" || strings.HasPrefix(keyword, "::"):
		p.skipComment(start)
		return true
	case keyword == "else":
		p.condition = min(p.condition, -p.test)
	case keyword == "if":
		p.test = p.readCondition()
		p.condition = min(p.condition, p.test)
	case keyword == "for":
		p.readLoopHead()
		return true
	default:
		p.rest = start
		return false
	}
	p.prefix.WriteString(start[:len(start)-len(p.rest)] + " ")
	return true
}

// skipComment skips the first line of text. An operator that directly follows "rem" ends the comment.
func (p *cmdParser) skipComment(text string) {
	if !isOneOf(byteAt(p.rest, 0), "&|") {
		line, _, _ := strings.Cut(text, "\n")
		p.rest = text[len(line):]
	}
}

// readCondition reads and evaluates what follows "if".
func (p *cmdParser) readCondition() truth {
	next := func() string { return strings.ToLower(p.readWord("").raw) }
	sign := always
	first := next()
	for ; first == "/i" || first == "not"; first = next() {
		if first == "not" {
			sign = -sign
		}
	}
	switch first {
	case "exist":
		return sign * existsOnWindows(p.readWord("").text)
	case "defined":
		return sign * isDefinedOnWindows(next())
	case "errorlevel", "cmdextversion":
		return sign * alwaysIf(next() == "0")
	}
	return sign * p.readComparison(first)
}

// readComparison reads and evaluates a comparison whose first word has been read.
func (p *cmdParser) readComparison(first string) truth {
	operator := "=="
	left, right, hasOperator := strings.Cut(first, operator)
	if !hasOperator {
		second := strings.ToLower(p.readWord("").raw)
		if right, hasOperator = strings.CutPrefix(second, operator); !hasOperator {
			operator, right = second, ""
		}
	}
	if right == "" {
		right = strings.ToLower(p.readWord("").raw)
	}
	left = strings.ReplaceAll(strings.ReplaceAll(left, `"`, ""), "%os%", "windows_nt")
	right = strings.ReplaceAll(right, `"`, "")
	if left != right && strings.ContainsAny(left+right, "%!") {
		return maybe
	}
	return compareConstants(left, operator, right)
}

var loopHead = lazyregexp.New(`(?is)^([^(\n]*?)(%%?\S)\s+in\s*\((.*?)\)\s*do\b`)

// maxLoopHeadBytes is the length of the longest line that cmd reads.
const maxLoopHeadBytes = 8191

// readLoopHead reads a for loop up to its "do". The loop's set may be a command, or the values of its variable.
func (p *cmdParser) readLoopHead() {
	p.prefix.WriteString("for ")
	head := p.rest[:min(len(p.rest), maxLoopHeadBytes)]
	if !p.spend(len(head)) {
		p.script.Unparsed = true
		return
	}
	match := loopHead.FindStringSubmatch(head)
	if match == nil {
		return
	}
	p.prefix.WriteString(match[0] + " ")
	p.rest = p.rest[len(match[0]):]
	options, variable, set := strings.TrimSpace(match[1]), match[2], strings.TrimSpace(match[3])
	switch {
	case len(set) > 1 && isOneOf(set[0], "'`"):
		line := removeOuterQuotes(strings.ReplaceAll(set[1:len(set)-1], "^", ""))
		p.addNested(len(line), func() string { return p.addCmd(line) })
	case options == "":
		p.unrollLoop(variable, set)
	}
}

// unrollLoop repeats the rest of the line for each value of a loop's variable.
func (p *cmdParser) unrollLoop(variable, set string) {
	body, _, _ := strings.Cut(p.rest, "\n")
	values, _ := plainQuoting.split(strings.ReplaceAll(set, ",", " "))
	pieces := strings.Split(body, variable)
	isWhole := strings.Count(body, "(") == strings.Count(body, ")")
	if len(pieces) == 1 || len(values) == 0 || !isWhole || !p.mayRepeat(len(values)) || !p.spend(len(values)*len(body)+len(pieces)*len(set)) {
		return
	}
	bodies := make([]string, len(values))
	for i, value := range values {
		var out strings.Builder
		out.WriteString(pieces[0])
		for _, piece := range pieces[1:] {
			if isLetter(byteAt(piece, 0)) { // %t only begins %temp%
				out.WriteString(variable + piece)
			} else {
				out.WriteString(value.raw + piece)
			}
		}
		bodies[i] = out.String()
	}
	p.rest = strings.Join(bodies, " & ") + p.rest[len(body):]
}

func (p *cmdParser) readPipeline() []command {
	pipeline := []command{p.readCommand()}
	for p.isAtPipe() {
		p.rest = strings.TrimLeft(p.rest[1:], " @")
		if strings.HasPrefix(p.rest, "(") {
			break
		}
		pipeline = append(pipeline, p.readCommand())
	}
	return pipeline
}

// readCommand reads a command. cmd takes out the redirections, and leaves it to the program to split the rest.
func (p *cmdParser) readCommand() command {
	c := command{syntax: cmdSyntax}
	delimiters := "&|<>"
	if len(p.blocks) > 0 {
		delimiters += ")"
	}
	var line strings.Builder
	for p.rest != "" {
		operator := leadingRedirection(p.rest)
		first := p.rest[0]
		if operator == "" && (first == '\n' || isOneOf(first, delimiters)) {
			break
		}
		switch {
		case operator != "":
			p.rest = p.rest[len(operator):]
			target := ""
			if !strings.Contains(operator, "&") {
				target = p.readWord(delimiters).text
			}
			c.addRedirection(operator, target)
		case first <= ' ':
			line.WriteByte(' ')
			p.rest = p.rest[1:]
		default:
			line.WriteString(p.readWord(delimiters).raw)
		}
	}
	c.words = splitWindowsLine(line.String())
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
	if c.syntax == posixSyntax {
		target = cleanUnixPath(target)
	} else {
		target = cleanWindowsPath(target)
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
