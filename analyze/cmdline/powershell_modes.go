package cmdline

import "strings"

// lexerMode says what kind of statement is being read. PowerShell gives the same characters another meaning in each.
type lexerMode uint8

const (
	startMode lexerMode = iota // the next token decides
	commandMode
	expressionMode
	keywordMode // between a keyword and its block
)

// statementState follows the statements between one pair of brackets.
type statementState struct {
	mode        lexerMode
	isHashTable bool
	// inBareArgument is set inside an argument that does not begin with a quote or a bracket.
	inBareArgument bool
}

// advance takes account of the last of the tokens. rest is the text after it.
func (s *statementState) advance(tokens []token, rest string) {
	t := &tokens[len(tokens)-1]
	previous := &token{kind: endToken}
	if len(tokens) > 1 {
		previous = &tokens[len(tokens)-2]
	}
	switch {
	case t.kind == endToken, t.kind == pipeToken:
		s.mode = startMode
	case s.mode == startMode:
		s.mode = s.chooseMode(previous, tokens[len(tokens)-1:])
	case s.mode == keywordMode && (t.isBlock() || previous.is(wordToken, "param") || previous.is(wordToken, "until")):
		s.mode = startMode
	case s.mode == expressionMode && (t.kind == symbolToken && strings.HasSuffix(t.text, "=") || t.is(wordToken, "in")):
		s.mode = startMode
	}
	switch {
	case s.mode != commandMode, t.kind == redirectionToken, t.kind == groupToken && t.text != "$(", t.is(symbolToken, "&"):
		s.inBareArgument = false
	case t.is(symbolToken, ","):
		// PowerShell would read a comment in "rundll32 a.dll,#1", but the attempt counts.
		s.inBareArgument = byteAt(rest, 1)-'0' < 10
	case t.kind != stringToken && t.kind != groupToken:
		s.inBareArgument = true
	case t.hasSpace:
		s.inBareArgument = false
	}
}

// chooseMode returns the mode for a statement that begins with the one token in first.
func (s *statementState) chooseMode(previous *token, first []token) lexerMode {
	switch {
	case s.isHashTable && previous.kind == endToken: // a key
		return expressionMode
	case first[0].is(wordToken, "return"), first[0].is(wordToken, "throw"):
		return startMode
	case previous.kind != pipeToken && keywordOf(first) != "":
		return keywordMode
	case isCommand(first):
		return commandMode
	}
	return expressionMode
}

// continuesArgument reports whether a character that would begin a comment is a part of an argument, as in a=#b.
func (s *statementState) continuesArgument(c byte) bool {
	return s.inBareArgument && (c == '#' || c == '<')
}

// lacksSeparator reports whether t can only begin a new statement. Some logs replace line breaks with spaces. rest is the
// text after t.
func (s *statementState) lacksSeparator(before []token, t *token, rest string) bool {
	if !t.hasSpace || s.mode != expressionMode && s.mode != commandMode {
		return false
	}
	last := &before[len(before)-1]
	isAssigned := t.kind == variableToken && strings.HasPrefix(rest, " = ")
	if s.mode == commandMode {
		return isAssigned && last.kind != symbolToken
	}
	endsValue := last.kind == stringToken || last.kind == variableToken || last.kind == groupToken || isNumber(last.text)
	return endsValue && (t.kind == variableToken || t.kind == wordToken && isLetter(byteAt(t.text, 0)) && !t.is(wordToken, "in"))
}
