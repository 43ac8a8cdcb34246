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
	b.repeatedCalls++
	if len(words) > 1 && b.repeatedCalls <= maxRepeatedCalls {
		b.functions[name] = addBody
	}
}

// maxRepeatedCalls limits the calls after which a function is read again.
const maxRepeatedCalls = 16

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
		if assignment.Value != nil && len(keepCode(words)) == 0 {
			previous := ""
			if assignment.Append {
				values, _ := b.lookUpVariable(name)
				previous = strings.Join(values, " ")
			}
			words = newWords([]string{previous + joinTexts(words)})
		}
		if !assignment.Naked {
			delete(b.variables, name)
		}
		if name == "PROMPT_COMMAND" {
			b.addPayload(b.addPossibleCode(posixSyntax, joinTexts(words)))
		}
		if len(keepCode(words)) == 0 && !assignment.Naked {
			b.setVariable(name, textsOf(words))
			b.data = append(b.data, joinTexts(words))
		}
		if !strings.HasPrefix(name, "HIST") && !strings.HasPrefix(name, "LD_") {
			words = keepCode(words)
		}
		texts = append(texts, name+"="+joinTexts(words))
	}
	return strings.Join(texts, " ")
}

func (b *builder) expandWords(nodes []*syntax.Word, consumers []command) []word {
	var words []word
	for _, node := range nodes {
		words = append(words, b.expandWord(node, consumers)...)
	}
	return words
}

// wordBreak stands where an expansion splits a word.
const wordBreak = "\x00"

// expandWord returns the words that a node gives. consumers get the output of its substitutions.
func (b *builder) expandWord(node *syntax.Word, consumers []command) []word {
	if node == nil || len(node.Parts) == 0 {
		return nil
	}
	// An attacker who may not use spaces writes {base64,-d}.
	before, rest, _ := strings.Cut(node.Lit(), "{")
	list, after, isClosed := strings.Cut(rest, "}")
	count := strings.Count(list, ",")
	if isClosed && count > 0 && count < maxArguments && !strings.Contains(before+rest, `\`) {
		texts := strings.Split(list, ",")
		for i := range texts {
			texts[i] = before + texts[i] + after
		}
		return newWords(texts)
	}
	var w word
	text := b.expandParts(node.Parts, false, consumers, &w)
	var words []word
	for part := range strings.SplitSeq(text, wordBreak) {
		_, isExpansion := node.Parts[0].(*syntax.ParamExp)
		if part != "" || !strings.Contains(text, wordBreak) && !isExpansion {
			w.text, w.raw = part, part
			words = append(words, w)
		}
	}
	return words
}

var shellEscapes = strings.NewReplacer(`\\`, `\`, `\`, "")

// expandParts returns the text of the parts of a word, and sets the flags of w.
func (b *builder) expandParts(parts []syntax.WordPart, isQuoted bool, consumers []command, w *word) string {
	var out strings.Builder
	substitute := func(opening string, statements []*syntax.Stmt) {
		w.hasCode = true
		if !b.skipsSubstitutions {
			out.WriteString(opening + b.addStatements(statements, shellOutput{consumers, true}) + ")")
		}
	}
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			out.WriteString(unescapeShell(part.Value, isQuoted))
		case *syntax.SglQuoted:
			out.WriteString(unquoteSingle(part))
		case *syntax.DblQuoted:
			out.WriteString(b.expandParts(part.Parts, true, consumers, w))
		case *syntax.CmdSubst:
			if value, ok := b.evaluateSubstitution(part); ok {
				out.WriteString(splitUnlessQuoted(value, isQuoted))
			} else {
				substitute("$(", part.Stmts)
			}
		case *syntax.ProcSubst:
			substitute(part.Op.String(), part.Stmts)
		case *syntax.ParamExp:
			// Without parameters, $@ only disguises a word.
			if text := b.expandParameter(part, isQuoted, w); len(parts) == 1 || isQuoted || text != "$@" && text != "$*" {
				out.WriteString(text)
			}
		case *syntax.ArithmExp:
			w.isUncertain = true
			if !b.skipsSubstitutions {
				out.WriteString(b.addSubstitutions(part))
			}
		}
	}
	return out.String()
}

// evaluateSubstitution returns the output of a substitution that only prints literals or looks up a program.
func (b *builder) evaluateSubstitution(node *syntax.CmdSubst) (string, bool) {
	if len(node.Stmts) != 1 || len(node.Stmts[0].Redirs) > 0 {
		return "", false
	}
	call, ok := node.Stmts[0].Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) < 2 || len(call.Assigns) > 0 {
		return "", false
	}
	name := call.Args[0].Lit()
	isLookup := name == "which" || name == "command" && call.Args[1].Lit() == "-v"
	if !isLookup && !printers[name] || b.isRedefined(name) || !b.spend(len(call.Args)) {
		return "", false
	}
	texts := b.listShellConstants(call.Args...)
	if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, "$") }) {
		return "", false
	}
	if isLookup {
		return "/usr/bin/" + baseName(texts[len(texts)-1]), true
	}
	printer := command{words: newWords(texts)}
	return strings.TrimRight(printer.printedText(name), "\n"), true
}

var fieldSplitter = strings.NewReplacer(" ", wordBreak, "\t", wordBreak, "\n", wordBreak)

func splitUnlessQuoted(text string, isQuoted bool) string {
	if isQuoted {
		return text
	}
	return fieldSplitter.Replace(text)
}

var quotedShellEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, `$`, "\\`", "`")

func unescapeShell(text string, isQuoted bool) string {
	switch {
	case !strings.Contains(text, `\`):
		return text
	case isQuoted:
		return quotedShellEscapes.Replace(text)
	}
	return shellEscapes.Replace(text)
}

// unquoteSingle returns the value of '…' or $'…'.
func unquoteSingle(part *syntax.SglQuoted) string {
	if part.Dollar {
		return decodeEscapes(part.Value)
	}
	return part.Value
}

func (b *builder) expandParameter(part *syntax.ParamExp, isQuoted bool, w *word) string {
	if part.Param == nil {
		return ""
	}
	name := part.Param.Value
	if name == "IFS" {
		return wordBreak
	}
	words, ok := b.lookUpVariable(name)
	w.isUncertain = w.isUncertain || b.uncertainVariables[name] || part.Exp != nil || part.Repl != nil || part.Slice != nil || part.Length
	hasDefault := part.Exp != nil && part.Exp.Word != nil && strings.ContainsAny(part.Exp.Op.String(), "-=")
	switch {
	case hasDefault && len(words) == 0:
		return splitUnlessQuoted(b.expandParts(part.Exp.Word.Parts, isQuoted, nil, w), isQuoted)
	case !b.skipsSubstitutions && !part.Short:
		b.addSubstitutions(part)
	}
	if !ok {
		w.isUnknown = true
		return "$" + name
	}
	return splitUnlessQuoted(strings.Join(words, wordBreak), isQuoted)
}
