package cmdline

import "strings"

func (b *builder) addKeywordStatement(keyword string, tokens []token, condition truth, use usage) string {
	var out strings.Builder
	out.WriteString(keyword)
	isDefinition := keyword == "function" || keyword == "filter"
	for i := 1; i < len(tokens); i++ {
		t := &tokens[i]
		if t.hasSpace {
			out.WriteByte(' ')
		}
		addBody := func() string { return b.addGroup(t, use) }
		switch {
		case t.isBlock() && definingKeywords[keyword]:
			out.WriteString(b.addLoaded(addBody))
			if isDefinition && i > 1 {
				b.definePowerShellFunction(tokens[1].text, func() string {
					b.setParameterValues(tokens[i-1].children)
					return addBody()
				})
			}
		case t.isBlock() && keyword == "foreach" && len(tokens[1].children) > 0:
			out.WriteString(b.addLoop(variableName(&tokens[1].children[0]), addBody))
		case t.isBlock() && keyword == "switch":
			out.WriteString(b.addSwitchBody(tokens[i-1].children, t.children, use))
		case t.isBlock():
			out.WriteString(b.addBranch(condition, addBody))
		case keyword == "foreach" && len(t.children) > 2 && t.children[1].is(wordToken, "in"):
			loop := t.children
			out.WriteString("(" + b.addAssignment(loop[:1], &loop[1], loop[2:], usage{isData: true}) + ")")
		case t.kind == groupToken:
			out.WriteString(b.addGroup(t, usage{isData: true}))
			if keyword == "param" {
				b.setParameterValues(t.children)
			}
		default:
			out.WriteString(t.text)
		}
	}
	if isDefinition {
		return b.addLoaded(out.String)
	}
	return out.String()
}

// setParameterValues gives the declared parameters their defaults, or the command lines that the current call passes.
func (b *builder) setParameterValues(declarations []token) {
	var names []string
	for i := range declarations {
		if declarations[i].kind != variableToken || i > 0 && declarations[i-1].is(symbolToken, "=") || len(names) == maxArguments {
			continue
		}
		name := variableName(&declarations[i])
		names = append(names, name)
		if i+2 < len(declarations) && declarations[i+1].is(symbolToken, "=") {
			words, _ := b.listConstants(declarations[i+2 : i+3])
			b.setVariable(name, words)
			b.uncertainVariables[name] = true
		}
	}
	for i, value := range BindParameters(b.callArguments, names...) {
		if isCommandLine(value) && !isRegistryPath(strings.ToLower(value)) {
			b.setVariable(names[i], []string{value})
		}
	}
}

// addSwitchBody reads the labels and blocks of a switch.
func (b *builder) addSwitchBody(subject, body []token, use usage) string {
	var out strings.Builder
	isDefault := always
	for i := range body {
		if !body[i].isBlock() || i == 0 {
			out.WriteString(b.addExpression(body[i:i+1], usage{isData: true}) + " ")
			continue
		}
		condition := isDefault
		if label := body[i-1]; !label.is(wordToken, "default") {
			condition = maybe
			if len(subject) == 1 {
				condition = b.evaluatePowerShell([]token{subject[0], {text: "-eq"}, label})
			}
			isDefault = min(isDefault, -condition)
		}
		out.WriteString(b.addBranch(condition, func() string { return b.addGroup(&body[i], use) }))
	}
	return "{" + out.String() + "}"
}

// definePowerShellFunction adds a function's name as a loaded call, because attack tools are known by their functions.
func (b *builder) definePowerShellFunction(name string, addBody func() string) {
	name = strings.ToLower(name[strings.IndexByte(name, ':')+1:]) // a scope may precede it
	b.insertCall(len(b.script.Calls), Call{Program: name, Text: name, IsLoaded: true})
	b.defineFunction(name, addBody)
}
