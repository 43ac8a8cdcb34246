package cmdline

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// shellOutput says who gets the output of a statement; see the fields of command.
type shellOutput struct {
	consumers  []command
	isCaptured bool
}

// addShell reads a script of a POSIX shell.
func (b *builder) addShell(text string) string { return b.addShellWithOutput(text, shellOutput{}) }

func (b *builder) addShellWithOutput(text string, output shellOutput) string {
	text = b.prepare(text)
	// The parser recurses for each bracket, so a text with absurdly many is not given to it.
	if strings.Count(text, "(")+strings.Count(text, "{") > maxCalls/4 {
		b.script.Unparsed = true
		return text
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		// A shell runs the statements before the fault.
		if file != nil {
			b.addStatements(file.Stmts[:max(len(file.Stmts)-1, 0)], output)
		}
		// It may also understand a line that the parser does not, and go on.
		if strings.Contains(text, "\n") {
			for line := range strings.SplitSeq(text, "\n") {
				b.addNested(len(line), func() string { return b.addShell(line) })
			}
		}
		b.script.Unparsed = true
		return text
	}
	return b.addStatements(file.Stmts, output)
}

func (b *builder) addStatements(statements []*syntax.Stmt, output shellOutput) string {
	return b.addNested(0, func() string {
		texts := make([]string, len(statements))
		for i, statement := range statements {
			texts[i] = b.addStatement(statement, output)
		}
		return strings.Join(texts, "; ")
	})
}

func (b *builder) addStatement(statement *syntax.Stmt, output shellOutput) string {
	c := command{consumers: output.consumers, isCaptured: output.isCaptured}
	b.readRedirections(statement, &c)
	if call, ok := statement.Cmd.(*syntax.CallExpr); ok {
		return b.addShellCall(call, c)
	}
	if statement.Cmd == nil {
		return b.addCommand(c)
	}
	if c.document != "" {
		b.data = append(b.data, c.document) // a loop may run the lines that it reads
	}
	// The commands of a compound statement write to its files.
	if len(c.outputs) > 0 {
		writer := command{words: newWords([]string{"cat"}), outputs: c.outputs}
		b.addCommand(writer)
		output.consumers = limitConsumers(append([]command{writer}, output.consumers...))
	}
	return b.addCompound(statement.Cmd, output) + c.redirections
}

func (b *builder) addCompound(node syntax.Command, output shellOutput) string {
	add := func(statements []*syntax.Stmt) string { return b.addStatements(statements, output) }
	// isReached says whether all earlier branches of an if or a case are passed over.
	isReached := always
	addBranch := func(test truth, statements []*syntax.Stmt) string {
		condition := min(isReached, test)
		isReached = min(isReached, -test)
		return b.addBranch(condition, func() string { return add(statements) })
	}
	switch node := node.(type) {
	case *syntax.BinaryCmd:
		return b.addBinary(node, output)
	case *syntax.Subshell:
		return "(" + add(node.Stmts) + ")"
	case *syntax.Block:
		return add(node.Stmts)
	case *syntax.WhileClause:
		return "while " + add(node.Cond) + "; do " + add(node.Do) + "; done"
	case *syntax.ForClause:
		if loop, ok := node.Loop.(*syntax.WordIter); ok {
			b.setVariable(loop.Name.Value, textsOf(b.expandWords(loop.Items, nil)))
			return b.addLoop(loop.Name.Value, func() string { return add(node.Do) })
		}
		return add(node.Do)
	case *syntax.IfClause:
		text := ""
		for clause := node; clause != nil; clause = clause.Else {
			test := max(b.evaluateShell(clause.Cond), truthOf(len(clause.Cond) == 0))
			text += add(clause.Cond) + "; " + addBranch(test, clause.Then) + "; "
		}
		return text
	case *syntax.CaseClause:
		text := b.addSubstitutions(node.Word)
		subject := strings.Join(b.listShellConstants(node.Word), " ")
		for _, item := range node.Items {
			text += addBranch(matchCase(subject, b.listShellConstants(item.Patterns...)), item.Stmts) + "; "
		}
		return text
	case *syntax.FuncDecl:
		if list, ok := node.Body.Cmd.(*syntax.BinaryCmd); ok {
			return b.addBinary(moveDefinitionIntoList(node, list), output)
		}
		body := []*syntax.Stmt{node.Body}
		if node.Name != nil {
			b.defineFunction(node.Name.Value, func() string { return add(body) })
		}
		return b.addLoaded(func() string { return add(body) })
	case *syntax.DeclClause:
		return node.Variant.Value + " " + b.addAssignments(node.Args)
	}
	return b.addSubstitutions(node)
}

// moveDefinitionIntoList corrects the parser, which takes all of "{ a; } && b" for the body in "f() { a; } && b". It returns
// a copy of the list, whose first element is the definition.
func moveDefinitionIntoList(definition *syntax.FuncDecl, list *syntax.BinaryCmd) *syntax.BinaryCmd {
	corrected := *list
	if inner, ok := list.X.Cmd.(*syntax.BinaryCmd); ok {
		corrected.X = &syntax.Stmt{Cmd: moveDefinitionIntoList(definition, inner)}
	} else {
		corrected.X = &syntax.Stmt{Cmd: &syntax.FuncDecl{Name: definition.Name, Body: list.X}}
	}
	return &corrected
}

// addSubstitutions adds the statements inside a node that has no other effect, such as a test.
func (b *builder) addSubstitutions(node syntax.Node) string {
	var texts []string
	syntax.Walk(node, func(inner syntax.Node) bool {
		statement, ok := inner.(*syntax.Stmt)
		if ok {
			texts = append(texts, b.addStatements([]*syntax.Stmt{statement}, shellOutput{}))
		}
		return !ok
	})
	return strings.Join(texts, "; ")
}

func isPipe(node *syntax.BinaryCmd) bool { return node.Op == syntax.Pipe || node.Op == syntax.PipeAll }

// addBinary reads a pipeline, or a list with && and ||. The parser nests either to the left.
func (b *builder) addBinary(node *syntax.BinaryCmd, output shellOutput) string {
	var statements []*syntax.Stmt
	var operators []string
	for left := node; ; {
		statements = append(statements, left.Y)
		operators = append(operators, " "+left.Op.String()+" ")
		inner, ok := left.X.Cmd.(*syntax.BinaryCmd)
		if !ok || isPipe(inner) != isPipe(node) || len(left.X.Redirs) > 0 {
			statements = append(statements, left.X)
			operators = append(operators, "")
			break
		}
		left = inner
	}
	slices.Reverse(statements)
	slices.Reverse(operators)
	var consumers []command
	if isPipe(node) {
		for _, statement := range statements {
			consumers = append(consumers, b.describeConsumer(statement))
		}
		consumers = append(consumers, output.consumers...)
	}
	var out strings.Builder
	for i, statement := range statements {
		if isPipe(node) {
			output.consumers = limitConsumers(consumers[i+1:])
		}
		out.WriteString(operators[i] + b.addStatements([]*syntax.Stmt{statement}, output))
	}
	return out.String()
}

// describeConsumer returns the literal words and files of a statement, without adding any call.
func (b *builder) describeConsumer(statement *syntax.Stmt) command {
	var c command
	b.skipsSubstitutions = true
	defer func() { b.skipsSubstitutions = false }()
	b.readRedirections(statement, &c)
	if call, ok := statement.Cmd.(*syntax.CallExpr); ok {
		c.words = b.expandWords(call.Args, nil)
	}
	return c
}

func (b *builder) readRedirections(statement *syntax.Stmt, c *command) {
	for _, redirection := range statement.Redirs {
		target := joinTexts(b.expandWord(redirection.Word, nil))
		operator := redirection.Op.String()
		if redirection.N != nil {
			operator = redirection.N.Value + operator
		}
		switch {
		case redirection.Op == syntax.WordHdoc:
			c.document = target
		case redirection.Hdoc != nil:
			c.document = b.expandDocument(redirection)
		case strings.HasSuffix(operator, "&") && len(target) == 1: // it joins two streams
			c.addRedirection(operator+target, "")
		default:
			c.addRedirection(operator, target)
		}
	}
}

var documentEscapes = strings.NewReplacer(`\\`, `\`, `\$`, `$`, "\\`", "`")

// expandDocument returns the text of a here-document. Nothing in it is expanded if its delimiter is quoted.
func (b *builder) expandDocument(redirection *syntax.Redirect) string {
	if delimiter := redirection.Word.Lit(); delimiter == "" || strings.Contains(delimiter, `\`) {
		return redirection.Hdoc.Lit()
	}
	var out strings.Builder
	for _, part := range redirection.Hdoc.Parts {
		if literal, ok := part.(*syntax.Lit); ok {
			out.WriteString(documentEscapes.Replace(literal.Value))
		} else {
			out.WriteString(b.expandParts([]syntax.WordPart{part}, true, nil, &word{}))
		}
	}
	return strings.ReplaceAll(out.String(), wordBreak, " ")
}

func (b *builder) addShellCall(call *syntax.CallExpr, c command) string {
	assignments := b.addAssignments(call.Assigns)
	if len(call.Args) > 0 {
		c.words = b.expandWord(call.Args[0], []command{{words: newWords([]string{"eval"})}})
		// The output of a substitution goes to the program.
		c.words = append(c.words, b.expandWords(call.Args[1:], []command{{words: c.words}})...)
		if len(c.words) > 0 && b.functions[c.words[0].text] != nil {
			b.callShellFunction(c.words)
		}
		if len(c.words) > 2 && c.words[0].text == "set" && c.words[1].text == "--" {
			b.setParameters(c.words[1:])
		}
	}
	return strings.TrimSpace(assignments + " " + b.addCommand(c))
}

// callShellFunction reads a function of the script with the parameters of a call.
func (b *builder) callShellFunction(words []word) {
	name := words[0].text
	addBody := b.functions[name]
	b.setParameters(words)
	b.callFunction(name)
	// A later call may have other parameters.
	if len(words) > 1 && b.mayRepeat(1) {
		b.functions[name] = addBody
	}
}

// addAssignments remembers the values of variables. A value is data until it is used, so it is left out of the text,
// unless the variable changes what the shell or the loader does.
func (b *builder) addAssignments(assignments []*syntax.Assign) string {
	var texts []string
	for _, assignment := range assignments {
		if assignment.Name == nil {
			continue
		}
		var words []word
		if assignment.Value != nil {
			words = b.expandWord(assignment.Value, nil)
		} else if assignment.Array != nil {
			for _, element := range assignment.Array.Elems {
				words = append(words, b.expandWord(element.Value, nil)...)
			}
		}
		name := assignment.Name.Value
		isUncertain := slices.ContainsFunc(words, func(w word) bool { return w.isUncertain })
		if assignment.Value != nil && len(keepCode(words)) == 0 {
			previous := ""
			if assignment.Append {
				values, _ := b.lookUpVariable(name)
				previous = strings.Join(values, " ")
			}
			words = newWords([]string{previous + joinTexts(words)})
		}
		if len(keepCode(words)) > 0 {
			b.setVariable(name, nil)
		}
		if name == "PROMPT_COMMAND" {
			b.addPayload(b.addPossibleCode(posixSyntax, joinTexts(words)))
		}
		if len(keepCode(words)) == 0 && !assignment.Naked {
			b.setVariable(name, textsOf(words))
			b.uncertainVariables[name] = b.uncertainVariables[name] || isUncertain
			b.data = append(b.data, joinTexts(words))
		}
		if !strings.HasPrefix(name, "HIST") && !strings.HasPrefix(name, "LD_") {
			words = keepCode(words)
		}
		texts = append(texts, name+"="+joinTexts(words))
	}
	return strings.Join(texts, " ")
}
