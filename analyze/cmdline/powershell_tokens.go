package cmdline

import (
	"strings"
	"unicode/utf8"
)

type tokenKind uint8

const (
	wordToken     tokenKind = iota // a bare word, a number, a type, a parameter, a member or an operator such as -eq
	variableToken                  // its text begins with $, or with @ if it is splatted
	stringToken
	groupToken // its text is the opening bracket
	symbolToken
	redirectionToken
	pipeToken
	endToken // of a statement
)

// token is a token of PowerShell, or a pair of brackets with the tokens between them.
type token struct {
	kind tokenKind
	text string
	// children are the tokens of a group. For a string in double quotes, they are its pieces, variables and groups.
	children []token
	hasSpace bool // white space precedes it
	start    int  // its offset in the script
	isOpen   bool // the script ends inside it
}

func (t *token) is(kind tokenKind, text string) bool {
	return t.kind == kind && strings.EqualFold(t.text, text)
}

func (t *token) isBlock() bool { return t.is(groupToken, "{") }

// lexer splits a PowerShell script into tokens.
type lexer struct {
	*normalizer
	text  string
	at    int
	depth int
	// isFaulty is set if brackets do not match or are too deep.
	isFaulty bool
	// isCut is set if the text ends inside a group, a string or a comment.
	isCut bool
	// openComment is the offset of a comment in which the text ends, or -1.
	openComment int
}

func newLexer(n *normalizer, text string) *lexer {
	return &lexer{normalizer: n, text: replaceTypography(text), openComment: -1}
}

func (l *lexer) peek(offset int) byte { return byteAt(l.text, l.at+offset) }

// readTokens reads up to the bracket that closes opening, or to the end if that is empty. It reports whether it has found
// the bracket.
func (l *lexer) readTokens(opening string) (tokens []token, isClosed bool) {
	state := statementState{isHashTable: opening == "@{"}
	for {
		hasSpace := !state.continuesArgument(l.peek(0)) && l.skipBlanks()
		c := l.peek(0)
		switch {
		case l.at >= len(l.text):
			return tokens, opening == ""
		case c == ')' || c == '}':
			l.at++
			if opening != "" && c == closingBracket(opening)[0] {
				return tokens, true
			}
			l.isFaulty = true
			continue
		case (c == '\n' || c == '\r') && l.continuesStatement(tokens, state.mode):
			l.skipLineBreaks()
			for l.skipBlanks() {
				l.skipLineBreaks()
			}
			hasSpace = true
			if l.at == len(l.text) || isOneOf(l.peek(0), ")}") {
				continue
			}
		}
		start := l.at
		t := l.readToken(tokens, state.mode)
		t.hasSpace = hasSpace
		t.start = start
		l.at = min(l.at, len(l.text))
		if state.lacksSeparator(tokens, &t, l.text[l.at:]) {
			tokens = append(tokens, token{kind: endToken, text: "\n", start: start})
			state.mode = startMode
		}
		if state.mode == commandMode && t.is(wordToken, "--%") {
			tokens = l.appendVerbatim(tokens)
			continue
		}
		tokens = append(tokens, t)
		state.advance(tokens, l.text[l.at:])
	}
}

// appendVerbatim appends the arguments after --%, which PowerShell passes on as they are up to the end of the line or a pipe.
func (l *lexer) appendVerbatim(tokens []token) []token {
	start := l.at
	for inQuotes := false; l.at < len(l.text) && !isOneOf(l.peek(0), "\r\n") && (inQuotes || l.peek(0) != '|'); l.at++ {
		inQuotes = inQuotes != (l.peek(0) == '"')
	}
	for _, w := range splitWindowsArguments("", l.text[start:l.at]) {
		tokens = append(tokens, token{kind: stringToken, text: w.text, hasSpace: true, start: start})
	}
	return tokens
}

func (l *lexer) skipLineBreaks() { l.at = len(l.text) - len(trimLeadingSpace(l.text[l.at:])) }

// continuesStatement reports whether the line break at the current position does not end the statement.
func (l *lexer) continuesStatement(before []token, mode lexerMode) bool {
	if len(before) == 0 {
		return true
	}
	last := &before[len(before)-1]
	next := byteAt(trimLeadingSpace(l.text[l.at:]), 0)
	switch {
	case last.kind == endToken, last.kind == pipeToken, last.is(symbolToken, ","), next == '|':
		return true
	case mode == commandMode: // its last argument may look like an operator, as in "shutdown -f"
		return false
	case mode == keywordMode:
		return isOneOf(next, "{#") || next == '(' && last.kind == wordToken
	}
	isOperator := last.kind == wordToken && (last.text == "+" || byteAt(last.text, 0) == '-' && isLetter(byteAt(last.text, 1)))
	return last.kind == symbolToken || isOperator || next == '{'
}

// skipBlanks skips spaces, comments and escaped line breaks, and reports whether there were any.
func (l *lexer) skipBlanks() bool {
	start := l.at
	for l.at < len(l.text) {
		rest := l.text[l.at:]
		switch c := rest[0]; {
		case c <= ' ' && c != '\n' && c != '\r':
			l.at++
		case c == '`' && lineBreakLength(rest[1:]) > 0:
			l.at += 1 + lineBreakLength(rest[1:])
		case c == '#':
			l.skipComment(strings.IndexAny(rest, "\r\n"), 0)
		case strings.HasPrefix(rest, "<#"):
			end := strings.Index(rest[len("<#"):], "#>")
			l.isCut = l.isCut || end < 0
			l.skipComment(end, len("<##>"))
		default:
			return l.at > start
		}
	}
	return l.at > start
}

// skipComment skips a comment of the given length, which is negative if the text ends first.
func (l *lexer) skipComment(length, delimiters int) {
	if length < 0 {
		l.openComment = l.at
		l.at = len(l.text)
		return
	}
	l.at += length + delimiters
}

func (l *lexer) readToken(before []token, mode lexerMode) token {
	rest := l.text[l.at:]
	take := func(kind tokenKind, length int) token {
		l.at += length
		return token{kind: kind, text: rest[:length]}
	}
	// The parentheses of a method's arguments are no expression of their own.
	isArgumentList := rest[0] == '(' && len(before) > 0 && isAlphanumeric(l.peek(-1))
	if isOneOf(rest[0], `'"([$`) && !isArgumentList {
		if t, ok := l.readComputedString(mode); ok {
			return t
		}
	}
	switch c, next := rest[0], l.peek(1); {
	case c == ';' || c == '\n' || c == '\r':
		return take(endToken, 1)
	case (c == '&' || c == '|') && next == c:
		return take(endToken, 2)
	case c == '|':
		return take(pipeToken, 1)
	case c == '&' || c == ',' || c == '=':
		return take(symbolToken, 1)
	case c == '+' && next == '=':
		return take(symbolToken, 2)
	case c == '(' || c == '{':
		return l.readGroup(1)
	case (c == '$' || c == '@') && next == '(', c == '@' && next == '{':
		return l.readGroup(2)
	case isQuote(c):
		l.at++
		return l.readString(c, rest[:1])
	case c == '@' && isQuote(next) && isOneOf(byteAt(strings.TrimLeft(rest[2:], " \t"), 0), "\r\n"):
		l.at += 2
		return trimHereString(l.readString(next, "\n"+rest[1:2]+"@"))
	case variableLength(rest) > 0:
		return take(variableToken, variableLength(rest))
	case leadingRedirection(rest) != "":
		return take(redirectionToken, len(leadingRedirection(rest)))
	}
	return l.readWord()
}

// readComputedString reads an expression that builds a string from literals.
func (l *lexer) readComputedString(mode lexerMode) (token, bool) {
	p := parser{normalizer: l.normalizer, rest: l.text[l.at:]}
	result, ok := p.parseExpression()
	// Among the arguments of a command, -f is an option.
	if !ok || !result.isComputed || mode == commandMode && l.peek(0) != '(' && p.disguises&Format != 0 {
		return token{}, false
	}
	// The evaluator knows neither escapes nor substitutions.
	source := l.text[l.at : len(l.text)-len(p.rest)]
	if strings.Contains(source, "`\"") || strings.Contains(source, `"`) && strings.Contains(source, "$") {
		return token{}, false
	}
	l.found |= p.disguises
	l.at += len(source)
	return token{kind: stringToken, text: result.text()}, true
}

// variableLength returns the length of the variable with which text begins, or 0.
func variableLength(text string) int {
	if strings.HasPrefix(text, "${") {
		return strings.IndexByte(text[:min(len(text), maxReferenceBytes)], '}') + 1
	}
	if !isOneOf(byteAt(text, 0), "$@") {
		return 0
	}
	end := 1
	for isAlphanumeric(byteAt(text, end)) || byteAt(text, end) == '_' || byteAt(text, end) >= utf8.RuneSelf {
		end++
	}
	if end == 1 {
		return 0
	}
	// A scope or a drive may precede the name.
	if name := leadingWord(text[min(end+1, len(text)):]); byteAt(text, end) == ':' && name != "" {
		end += 1 + len(name)
	}
	return end
}

func (l *lexer) readGroup(openingLength int) token {
	t := token{kind: groupToken, text: l.text[l.at : l.at+openingLength]}
	l.at += openingLength
	if l.depth == maxDepth {
		l.isFaulty = true
		return t
	}
	l.depth++
	children, isClosed := l.readTokens(t.text)
	l.depth--
	t.children = children
	t.isOpen = !isClosed
	l.isCut = l.isCut || t.isOpen
	return t
}

func closingBracket(opening string) string {
	if strings.HasSuffix(opening, "{") {
		return "}"
	}
	return ")"
}

// readString reads up to terminator. If quote is a double one, escapes, variables and substitutions have their meaning.
func (l *lexer) readString(quote byte, terminator string) token {
	t := token{kind: stringToken}
	var piece []byte
	addChild := func(child token) {
		t.children = append(t.children, token{kind: stringToken, text: string(piece)}, child)
		piece = nil
	}
	for l.at < len(l.text) {
		rest := l.text[l.at:]
		switch c := rest[0]; {
		case len(terminator) == 1 && c == quote && l.peek(1) == quote:
			piece = append(piece, c)
			l.at += 2
		case strings.HasPrefix(rest, terminator):
			l.at += len(terminator)
			return finishString(t, piece)
		case quote == '"' && c == '`':
			piece = l.appendEscaped(piece, true)
		case quote == '"' && strings.HasPrefix(rest, "$("):
			group := l.readGroup(2)
			if len(group.children) == 1 && group.children[0].kind == variableToken {
				group = group.children[0]
			}
			addChild(group)
		case quote == '"' && c == '$' && variableLength(rest) > 0:
			length := variableLength(rest)
			addChild(token{kind: variableToken, text: rest[:length]})
			l.at += length
		default:
			piece = append(piece, c)
			l.at++
		}
	}
	l.isCut = true
	t.isOpen = true
	return finishString(t, piece)
}

// trimHereString removes the line breaks that belong to the delimiters.
func trimHereString(t token) token {
	t.text = strings.TrimSpace(t.text)
	if t.children != nil {
		t.children[0].text = trimLeadingSpace(t.children[0].text)
	}
	return t
}

func finishString(t token, lastPiece []byte) token {
	if t.children == nil {
		t.text = string(lastPiece)
	} else {
		t.children = append(t.children, token{kind: stringToken, text: string(lastPiece)})
	}
	return t
}

// appendEscaped appends the character that follows a backtick.
func (l *lexer) appendEscaped(text []byte, isInString bool) []byte {
	c := l.peek(1)
	isControl := isOneOf(c, "abfnrtv")
	if isLetter(l.peek(-1)) && isLetter(c) && !isControl {
		l.found |= Backtick
	}
	l.at += 2
	switch {
	case c == 0:
		return text
	case isInString && isOneOf(c, "nr"):
		return append(text, '\n')
	case isInString && c == 't':
		return append(text, ' ')
	}
	return append(text, c)
}

func (l *lexer) readWord() token {
	start := l.at
	var text []byte
	for l.at < len(l.text) {
		c := l.text[l.at]
		endsWord := c <= ' ' || isOneOf(c, `(){};|&,='"`) || c == '$' && (l.peek(1) == '(' || variableLength(l.text[l.at:]) > 0)
		switch {
		case endsWord && l.at > start, c == '`' && lineBreakLength(l.text[l.at+1:]) > 0 && l.at > start:
			return token{text: string(text)}
		case c == '`':
			text = l.appendEscaped(text, false)
		default:
			text = append(text, c)
			l.at++
		}
	}
	return token{text: string(text)}
}

// maxRemainderBytes limits the unfinished statement that [Remainder] keeps.
const maxRemainderBytes = 4096

// Remainder returns what must precede the next part of a PowerShell script, so that it is read as in the whole script.
// That is a stand-in for each open block, and the unfinished statement. Of a long statement, only both ends are kept.
func Remainder(part string) string {
	l := newLexer(&normalizer{budget: maxProducedBytes}, truncate(part))
	tokens, _ := l.readTokens("")
	var blocks strings.Builder
	start := 0
	for {
		first := len(tokens)
		for first > 0 && tokens[first-1].kind != endToken {
			first--
		}
		statement := tokens[first:]
		if len(statement) == 0 {
			start = len(l.text)
			break
		}
		start = statement[0].start
		last := &statement[len(statement)-1]
		if !last.isOpen || !last.isBlock() {
			break
		}
		blocks.WriteString(standInForBlock(statement))
		tokens = last.children
	}
	unfinished := l.text[start:]
	if l.openComment >= 0 {
		// The comment's last character may be the first half of its end.
		opening := l.text[l.openComment : l.openComment+1]
		if opening == "<" {
			opening = "<# "
		}
		unfinished = l.text[min(start, l.openComment):l.openComment] + opening + l.text[len(l.text)-1:]
	}
	if len(unfinished) > maxRemainderBytes {
		head, tail := unfinished[:maxRemainderBytes/2], unfinished[len(unfinished)-maxRemainderBytes/2:]
		unfinished = head + "\n" + tail
	}
	return blocks.String() + strings.ToValidUTF8(unfinished, "")
}

// standInForBlock returns the opening of a block that is as sure to run as the one with which a statement ends.
func standInForBlock(statement []token) string {
	for i := len(statement) - 2; i >= 0 && !statement[i].isBlock(); i-- {
		t := &statement[i]
		switch keyword := strings.ToLower(t.text); {
		case t.kind == wordToken && definingKeywords[keyword], t.is(symbolToken, "=") && i == len(statement)-2:
			return "filter{"
		case keyword == "if" && newBuilder(false).evaluatePowerShell(statement[i+1].children) == always:
		case t.kind == wordToken && branchKeywords[keyword]:
			return "if($_){"
		}
	}
	return "try{"
}
