package cmdline

import (
	"slices"
	"strings"

	"fengsui/internal/strutil"
)

var (
	// definingKeywords and branchKeywords begin a statement whose block may never run.
	definingKeywords = newSet("function filter workflow configuration class")
	branchKeywords   = newSet("if elseif else switch catch trap")
	otherKeywords    = newSet("foreach for while until do try finally begin process end param dynamicparam")
	// comparisons are the operators whose right operand is searched for.
	comparisons = newSet("-eq -ne -ieq -ceq -like -notlike -ilike -clike -match -notmatch -imatch -cmatch -contains " +
		"-notcontains -in -notin -replace -split")
	searchMethods = newSet("contains containskey startswith endswith indexof equals match matches ismatch replace split")
	// dataMethods show or collect their arguments.
	dataMethods = newSet("write writeline writeerrorline writeentry show popup append appendline format")
	// scriptMethods run their argument as PowerShell.
	scriptMethods = newSet("invokescript addscript newscriptblock expandstring")
	// launchMethods run their argument as a command line.
	launchMethods = newSet("run exec shellexecute start create")
)

// usage says what becomes of the strings and the output of a piece of PowerShell.
type usage struct {
	// isData is set if its strings are only stored, shown or compared. They are then left out of the text.
	isData    bool
	consumers []command
}

// addPowerShell reads a PowerShell script.
func (b *builder) addPowerShell(text string) string {
	l := newLexer(&b.normalizer, b.prepare(text))
	tokens, _ := l.readTokens("")
	mayBeCut := b.isPartial && b.depth == 0
	if l.isFaulty || l.isCut && !mayBeCut {
		b.script.Unparsed = true
	}
	return b.addBlock(tokens, usage{isData: true})
}

func (b *builder) addBlock(tokens []token, use usage) string {
	var out strings.Builder
	isReached := maybe // whether an elseif, else or catch is reached
	for len(tokens) > 0 {
		first := &tokens[0]
		if first.hasSpace {
			out.WriteByte(' ')
		}
		if first.kind == endToken {
			out.WriteString(first.text)
			tokens = tokens[1:]
			continue
		}
		length := statementLength(tokens)
		if keyword := keywordOf(tokens); keyword != "" {
			var condition truth
			condition, isReached = b.evaluateClause(keyword, tokens[:length], isReached)
			out.WriteString(b.addKeywordStatement(keyword, tokens[:length], condition, use))
		} else {
			out.WriteString(b.addPowerShellStatement(tokens[:length], use))
		}
		tokens = tokens[length:]
	}
	return out.String()
}

// keywordOf returns the keyword with which a statement begins, or "".
func keywordOf(tokens []token) string {
	keyword := strings.ToLower(tokens[0].text)
	isKey := len(tokens) > 1 && tokens[1].is(symbolToken, "=") // of a hash table
	if tokens[0].kind == wordToken && !isKey && (definingKeywords[keyword] || branchKeywords[keyword] || otherKeywords[keyword]) {
		return keyword
	}
	return ""
}

func statementLength(tokens []token) int {
	keyword := keywordOf(tokens)
	for i := 1; i < len(tokens); i++ {
		t, previous := &tokens[i], &tokens[i-1]
		startsCall := previous.kind == pipeToken || previous.kind == symbolToken
		endsKeyword := keyword != "" && previous.isBlock() || keyword == "param" && previous.kind == groupToken
		if t.kind == endToken || endsKeyword || t.is(symbolToken, "&") && !startsCall {
			return i
		}
	}
	return len(tokens)
}

func (b *builder) addPowerShellStatement(tokens []token, use usage) string {
	first := &tokens[0]
	if first.is(wordToken, "return") || first.is(wordToken, "throw") {
		return first.text + " " + b.addBlock(tokens[1:], use)
	}
	at := slices.IndexFunc(tokens, func(t token) bool { return t.kind == pipeToken || t.kind == symbolToken && t.text != "," })
	isAssignment := at > 0 && strings.HasSuffix(tokens[at].text, "=")
	if isAssignment && (!isCommand(tokens) || at == 1) {
		return b.addAssignment(tokens[:at], &tokens[at], tokens[at+1:], use)
	}
	return b.addPowerShellPipeline(tokens, use)
}

// variableName returns the name of a variable without its sigil and scope.
func variableName(t *token) string {
	name := strings.ToLower(strings.Trim(t.text, "$@{}"))
	for _, scope := range []string{"script:", "global:", "local:", "using:"} {
		name = strings.TrimPrefix(name, scope)
	}
	return name
}

// addAssignment reads an assignment. A constant value is remembered, and appears where the variable is used.
func (b *builder) addAssignment(target []token, operator *token, value []token, use usage) string {
	left := b.addExpression(target, usage{isData: true})
	if operator.hasSpace {
		left += " "
	}
	left += operator.text
	last := &target[len(target)-1]
	name := variableName(last)
	isKey := len(target) == 1 && last.kind != variableToken
	switch {
	case isKey:
		// Win32_Process is given a command line in a hash table.
		if words, ok := b.listConstants(value); ok && !use.isData && name == "commandline" {
			b.addEmbeddedLine(strings.Join(words, " "))
		}
		return left + b.addBlock(value, use)
	// A property or an environment variable takes effect by being set.
	case last.kind != variableToken || strings.HasPrefix(name, "env:"):
		b.setProperty(name, value)
		return left + b.addBlock(value, usage{})
	}
	words, isConstant := b.listConstants(value)
	if operator.text == "+=" && isConstant {
		previous, _ := b.lookUpVariable(name)
		if len(previous) == 1 && len(words) == 1 {
			words = []string{previous[0] + words[0]}
		} else {
			words = slices.Concat(previous, words)
		}
	}
	if isConstant {
		b.setVariable(name, words)
		b.data = append(b.data, words...)
		return left
	}
	addValue := func() string { return b.addBlock(value, usage{isData: true, consumers: []command{{}}}) }
	text := ""
	if len(value) == 1 && value[0].isBlock() {
		text = b.addLoaded(addValue)
		b.defineFunction("$"+name, addValue)
	} else {
		text = addValue()
	}
	outline := b.outlineString(value)
	b.setVariable(name, outline)
	return left + text
}

// setProperty follows environment variables, and the program and the arguments that are given to a ProcessStartInfo.
func (b *builder) setProperty(name string, value []token) {
	const fileName = ".filename"
	switch {
	case strings.HasPrefix(name, "env:") && isDefinedOnWindows(name[len("env:"):]) != always:
		b.setVariable(name, b.outlineString(value))
	case strings.HasSuffix(name, fileName):
		b.setVariable(fileName, b.outlineString(value))
	case strings.HasSuffix(name, ".arguments"):
		if path, ok := b.lookUpVariable(fileName); ok {
			b.addEmbeddedLine(newPowerShellWord(path[0]).raw + " " + strings.Join(b.outlineString(value), ""))
		}
	}
}

// outlineString returns the value of a string or a sum of which only parts are known, or nil. "$_" stands for the others.
func (b *builder) outlineString(tokens []token) []string {
	var out strings.Builder
	hasLiteral := false
	for i := range tokens {
		t := &tokens[i]
		if i%2 == 1 && t.is(wordToken, "+") {
			continue
		}
		if i%2 == 1 || t.kind == wordToken {
			return nil
		}
		parts := tokens[i : i+1]
		if t.kind == stringToken && t.children != nil {
			parts = t.children
		}
		for j := range parts {
			words, ok := b.listConstants(parts[j : j+1])
			if !ok {
				words = []string{"$_"}
			}
			hasLiteral = hasLiteral || ok
			out.WriteString(strings.Join(words, " "))
		}
	}
	if !hasLiteral {
		return nil
	}
	return []string{out.String()}
}

// joinConstantPath returns the result of Join-Path, if no argument makes a call.
func (b *builder) joinConstantPath(tokens []token) ([]string, bool) {
	c := b.readPowerShellCommand(tokens, nil)
	isCompound := slices.ContainsFunc(tokens, func(t token) bool { return t.kind == pipeToken || t.kind == endToken })
	if isCompound || len(keepCode(c.words)) > 0 || len(c.outputs) > 0 {
		return nil, false
	}
	b.addCommand(c)
	parts := BindParameters(textsOf(c.words[1:]), "path", "childpath")
	return []string{strings.TrimSuffix(parts[0], `\`) + `\` + strings.TrimPrefix(parts[1], `\`)}, true
}

// listConstants returns the words of a string, a sum of strings, a list or a hash table that makes no call. The keys of
// a hash table become options, as they do when it is splatted. A variable of unknown value stands for itself.
func (b *builder) listConstants(tokens []token) (words []string, ok bool) {
	if len(tokens) > 0 && tokens[0].is(wordToken, "join-path") {
		return b.joinConstantPath(tokens)
	}
	isSum, hasLiteral := false, false
	for i := 0; i < len(tokens); i++ {
		t := &tokens[i]
		var more []string
		switch {
		case t.kind == endToken, t.is(symbolToken, ","):
			continue
		case t.is(wordToken, "+") && len(words) > 0:
			isSum = true
			continue
		case i+1 < len(tokens) && tokens[i+1].is(symbolToken, "=") && t.kind != variableToken:
			more = []string{"-" + t.text}
			i++
		case t.kind == variableToken:
			more = b.expandVariable(t)
		case t.kind == stringToken && !hasGroup(t.children):
			more = []string{b.expandString(t, usage{})}
		case t.kind == wordToken && isNumber(t.text):
			more = []string{t.text}
		case t.kind == groupToken && !t.isBlock():
			if more, ok = b.listConstants(t.children); !ok {
				return nil, false
			}
		default:
			return nil, false
		}
		hasLiteral = hasLiteral || len(more) > 0 && (t.kind != variableToken || more[0] != t.text || isNamedConstant(t.text))
		if isSum && len(more) > 0 {
			words[len(words)-1] += more[0]
			more = more[1:]
		}
		isSum = false
		words = append(words, more...)
	}
	return words, hasLiteral
}

func hasGroup(tokens []token) bool {
	return slices.ContainsFunc(tokens, func(t token) bool { return t.kind == groupToken })
}

func isNumber(text string) bool {
	_, ok := ParseNumber(text)
	return ok
}

func isBoolean(text string) bool {
	return strings.EqualFold(text, "$true") || strings.EqualFold(text, "$false")
}

// isNamedConstant reports whether rules know a variable by its name.
func isNamedConstant(variable string) bool {
	return isBoolean(variable) || strutil.HasPrefixFold(variable, "$env:")
}

// expandVariable returns the words of a variable's value, or else the variable itself.
func (b *builder) expandVariable(t *token) []string {
	name := variableName(t)
	if words, ok := b.lookUpVariable(name); ok {
		return words
	}
	if variable, ok := strings.CutPrefix(name, "env:"); ok && isAlwaysExpanded(variable) {
		return []string{defaultVariables[variable]}
	}
	return []string{t.text}
}

// expandString returns the value of a string. For data, it returns only the text of the code in it.
func (b *builder) expandString(t *token, use usage) string {
	value := t.text
	code := ""
	if t.children != nil {
		var out strings.Builder
		for i := range t.children {
			switch child := &t.children[i]; child.kind {
			case groupToken:
				text := b.addGroup(child, use)
				out.WriteString(text)
				code += text
			case variableToken:
				out.WriteString(strings.Join(b.expandVariable(child), " "))
			default:
				out.WriteString(child.text)
			}
		}
		value = out.String()
	}
	if use.isData {
		b.data = append(b.data, value)
		return code
	}
	return value
}

func (b *builder) addGroup(t *token, use usage) string {
	return t.text + b.addNested(0, func() string { return b.addBlock(t.children, use) }) + closingBracket(t.text)
}

// addExpression reads tokens that are no command.
func (b *builder) addExpression(tokens []token, use usage) string {
	var out strings.Builder
	for i := range tokens {
		t := &tokens[i]
		previous := &token{kind: endToken}
		if i > 0 {
			previous = &tokens[i-1]
		}
		if t.hasSpace && i > 0 {
			out.WriteByte(' ')
		}
		isMemberAccess := i+1 < len(tokens) && !tokens[i+1].hasSpace && tokens[i+1].kind == wordToken
		if isMemberAccess && strutil.HasPrefixFold(tokens[i+1].text, ".invoke") {
			b.callFunction("$" + variableName(t))
		}
		// The operand of a cast or an index names a class, a directory entry or a key.
		isName := previous.kind == wordToken && isOneOf(byteAt(previous.text, len(previous.text)-1), "[].:") &&
			!strings.HasPrefix(strings.ToLower(previous.text), "[string")
		isCompared := previous.kind == wordToken && comparisons[strings.ToLower(previous.text)]
		switch {
		case t.kind == groupToken && !t.hasSpace && t.text == "(" && i > 0 && previous.kind != symbolToken && !isOperator(previous):
			out.WriteString(b.addMethodArguments(previous.text, t))
		case t.kind == groupToken:
			out.WriteString(b.addGroup(t, usage{isData: use.isData || isCompared, consumers: use.consumers}))
		case t.kind == stringToken && isCompared:
			b.script.Patterns = append(b.script.Patterns, strings.ToLower(t.text))
			out.WriteString(b.expandString(t, usage{isData: true}))
		case t.kind == stringToken:
			out.WriteString(b.expandString(t, usage{isData: use.isData && !isName}))
		case t.kind == variableToken && !isMemberAccess && !isCompared && (!use.isData || isName):
			out.WriteString(strings.Join(b.expandVariable(t), " "))
		default:
			out.WriteString(t.text)
		}
	}
	return out.String()
}

func isOperator(t *token) bool {
	return t.kind == wordToken && (isOneOf(byteAt(t.text, 0), "-+!") || strings.HasSuffix(t.text, "]"))
}

// addMethodArguments reads the parentheses that follow member, which is a word such as ".Run" or "[IO.File]::Open".
func (b *builder) addMethodArguments(member string, arguments *token) string {
	member = strings.ToLower(member)
	method := member[strings.LastIndexAny(member, ".:")+1:]
	isAttribute := strings.HasPrefix(member, "[") && !strings.Contains(member, "]")
	if searchMethods[method] || dataMethods[method] || isAttribute {
		return b.addGroup(arguments, usage{isData: true})
	}
	b.addMethodCall(method, arguments.children)
	constants, isConstant := b.listConstants(arguments.children)
	text := strings.Join(constants, " ")
	isScript := scriptMethods[method] || strings.HasSuffix(member, "scriptblock]::create")
	switch {
	case isScript && isConstant:
		b.addPayload(b.addNested(len(text), func() string { return b.addPowerShell(text) }))
	case isScript:
		b.evaluatesData = true
	case launchMethods[method] && isConstant:
		// The further arguments of Run and Create describe the window.
		if method != "start" && method != "shellexecute" {
			constants = constants[:1]
		}
		b.addEmbeddedLine(strings.Join(constants[:min(len(constants), 2)], " "))
	case method == "opensubkey", method == "createsubkey":
		b.openedKey = ""
		if isConstant && strings.Contains(member, "::currentuser.") {
			b.openedKey = `hkcu\` + constants[0]
		} else if isConstant && strings.Contains(member, "::localmachine.") {
			b.openedKey = `hklm\` + constants[0]
		}
	case method == "frombase64string" && isConstant:
		if decoded := b.decodeText(decodeBase64(text)); decoded != "" && b.charge(len(decoded)) {
			b.found |= Base64
			b.encoded = append(b.encoded, decoded)
		}
	}
	return b.addGroup(arguments, usage{consumers: []command{{}}})
}
