package cmdline

import (
	"slices"
	"strings"
)

var cmdletsByAlias = invertNames(map[string]string{
	"invoke-expression": "iex", "invoke-webrequest": "iwr curl wget", "invoke-restmethod": "irm",
	"invoke-command": "icm", "invoke-wmimethod": "iwmi", "invoke-cimmethod": "icim", "start-process": "start saps",
	"write-output": "echo write", "select-string": "sls", "foreach-object": "% foreach", "where-object": "? where",
	"select-object": "select", "sort-object": "sort", "tee-object": "tee", "get-content": "gc cat type",
	"add-content": "ac", "clear-content": "clc", "get-childitem": "gci ls dir", "get-item": "gi", "new-item": "ni",
	"copy-item": "cp cpi copy", "move-item": "mv mi move", "remove-item": "rm ri del erase rd rmdir",
	"get-itemproperty": "gp", "get-itempropertyvalue": "gpv", "set-itemproperty": "sp", "remove-itemproperty": "rp",
	"get-process": "gps ps", "stop-process": "spps kill", "get-service": "gsv", "stop-service": "spsv",
	"start-service": "sasv", "get-wmiobject": "gwmi", "remove-wmiobject": "rwmi", "set-wmiinstance": "swmi",
	"get-ciminstance": "gcim", "remove-ciminstance": "rcim", "new-ciminstance": "ncim", "get-command": "gcm",
	"set-alias": "sal nal new-alias", "enter-pssession": "etsn", "new-pssession": "nsn", "import-module": "ipmo",
	"new-psdrive": "ndr", "remove-module": "rmo", "set-item": "si", "rename-item": "ren rni", "clear-itemproperty": "clp",
	"start-job": "sajb", "set-variable": "sv",
})

const defenderParameters = "exclusionpath exclusionprocess exclusionextension exclusionipaddress " +
	"disablerealtimemonitoring disablebehaviormonitoring disableioavprotection disablescriptscanning " +
	"disableblockatfirstseen disableintrusionpreventionsystem disablearchivescanning disableremovabledrivescanning " +
	"disableemailscanning enablecontrolledfolderaccess enablenetworkprotection puaprotection mapsreporting " +
	"attacksurfacereductionrules_actions attacksurfacereductiononlyexclusions severethreatdefaultaction " +
	"highthreatdefaultaction moderatethreatdefaultaction lowthreatdefaultaction force"

// parametersByCmdlet lists the parameters whose abbreviations are spelled out. The first that fits is taken.
var parametersByCmdlet = splitValues(map[string]string{
	"set-mppreference":       defenderParameters,
	"add-mppreference":       defenderParameters,
	"set-netfirewallprofile": "enabled defaultinboundaction profile all",
	"new-netfirewallrule":    "action localport remoteaddress direction displayname program protocol",
	"invoke-webrequest":      "uri outfile infile method usebasicparsing",
	"invoke-restmethod":      "uri outfile infile method usebasicparsing",
	"invoke-command":         "computername credential scriptblock session",
	"invoke-wmimethod":       "class name argumentlist computername credential",
	"invoke-cimmethod":       "classname methodname arguments computername",
	"start-bitstransfer":     "source destination transfertype notifycmdline",
	"start-process": "filepath argumentlist windowstyle verb workingdirectory credential wait nonewwindow passthru " +
		"redirectstandardoutput redirectstandarderror redirectstandardinput erroraction",
	"select-string":          "pattern path literalpath context encoding include",
	"get-childitem":          "path recurse include filter force",
	"copy-item":              "path destination recurse force",
	"move-item":              "path destination force",
	"remove-item":            "path recurse force stream",
	"out-file":               "filepath append encoding",
	"set-content":            "path value stream",
	"add-content":            "path value",
	"set-service":            "name startuptype securitydescriptorsddl",
	"new-localuser":          "name password nopassword",
	"add-localgroupmember":   "group member",
	"add-adgroupmember":      "identity members",
	"get-adgroupmember":      "identity recursive",
	"register-scheduledtask": "taskname action trigger user cimsession",
	"enable-bitlocker":       "mountpoint passwordprotector",
	"powershell": "command encodedcommand executionpolicy file windowstyle version noprofile noninteractive noexit " +
		"nologo sta mta inputformat outputformat configurationname psconsolefile workingdirectory settingsfile encodedarguments",
})

func splitValues(lists map[string]string) map[string][]string {
	split := map[string][]string{}
	for key, list := range lists {
		split[key] = strings.Fields(list)
	}
	return split
}

// spellOutParameter returns the full name of a cmdlet's parameter with its dash, or "" if it is not known.
func spellOutParameter(cmdlet, argument string) string {
	if len(argument) < 2 || !isOneOf(argument[0], "-/") || argument[0] == '/' && cmdlet != "powershell" {
		return ""
	}
	name := strings.ToLower(argument[1:])
	if cmdlet == "powershell" && len(name) > 1 {
		name = strings.TrimPrefix(name, "-")
	}
	switch name {
	case "wd":
		name = "workingdirectory"
	case "if":
		name = "inputformat"
	case "of":
		name = "outputformat"
	case "ea":
		name = "erroraction"
	case "ec":
		name = "encodedcommand"
	case "ep":
		name = "executionpolicy"
	case "args":
		name = "argumentlist"
	}
	for _, parameter := range parametersByCmdlet[cmdlet] {
		if strings.HasPrefix(parameter, name) {
			return "-" + parameter
		}
	}
	return ""
}

// spellOut replaces the alias of a cmdlet, and the abbreviations of its parameters.
func (c *command) spellOut(name string) {
	if c.syntax != powerShellSyntax || !strings.Contains(name, "-") {
		return
	}
	words := slices.Clone(c.words)
	words[0].raw = name
	for i := 1; i < len(words); i++ {
		if parameter := spellOutParameter(name, words[i].raw); parameter != "" && !words[i].isString {
			words[i] = word{text: parameter, raw: parameter}
		}
	}
	c.words = words
}

// isCommand reports whether an element of a pipeline is a command, and not an expression.
func isCommand(tokens []token) bool {
	first := &tokens[0]
	if first.kind != wordToken {
		return first.is(symbolToken, "&")
	}
	isRange := strings.Trim(first.text, "0123456789.") == "" && first.text != "."
	return !isOneOf(byteAt(first.text, 0), "[-+!") && !isRange && !isNumber(first.text)
}

func (b *builder) addPowerShellPipeline(tokens []token, use usage) string {
	var elements [][]token
	for len(tokens) > 0 {
		end := slices.IndexFunc(tokens, func(t token) bool { return t.kind == pipeToken })
		if end < 0 {
			end = len(tokens)
		}
		if end > 0 {
			elements = append(elements, tokens[:end])
		}
		tokens = tokens[min(end+1, len(tokens)):]
	}
	var consumers []command
	for _, element := range elements[min(len(elements), 1):] {
		consumers = append(consumers, b.readPowerShellCommand(element, nil))
	}
	// A consumer without words stands for a variable or a method, which may do anything with the output.
	isCaptured := len(use.consumers) > 0
	consumers = append(consumers, use.consumers...)
	consumers = slices.DeleteFunc(consumers, func(c command) bool { return len(c.words) == 0 })
	texts := make([]string, len(elements))
	for i, element := range elements {
		later := limitConsumers(consumers[min(i, len(consumers)):])
		addCommand := func() string { return b.addPowerShellCommand(element, later, isCaptured && !use.isData) }
		switch {
		case isCommand(element) && i == 1:
			texts[i] = b.addLoop("_", addCommand)
		case isCommand(element):
			texts[i] = addCommand()
		default:
			texts[i] = b.addPipedExpression(element, usage{isData: use.isData, consumers: later}, i < len(elements)-1)
		}
	}
	if len(elements) > 1 {
		delete(b.variables, "_")
	}
	return strings.Join(texts, " | ")
}

// addPipedExpression reads an expression that is an element of a pipeline. isPiped means that another follows.
func (b *builder) addPipedExpression(tokens []token, use usage, isPiped bool) string {
	at := slices.IndexFunc(tokens, func(t token) bool { return t.kind == redirectionToken })
	if at < 0 && !isPiped {
		return b.addExpression(tokens, use)
	}
	// Its value is put out, as if by Write-Output.
	printer := command{syntax: powerShellSyntax}
	if at >= 0 {
		printer = b.readPowerShellCommand(tokens[at:], nil)
		tokens = tokens[:at]
	}
	printer.words = newWords([]string{"write-output"})
	printer.consumers = use.consumers
	constants, isConstant := b.listConstants(tokens)
	if isConstant && len(use.consumers) > 0 && use.consumers[0].programName() == "foreach-object" {
		b.setVariable("_", constants)
	}
	use.isData = !b.keepsText(&printer, strings.Join(constants, "\n"))
	if len(printer.outputs) > 0 {
		b.addCommand(printer)
	}
	return b.addExpression(tokens, use) + printer.redirections
}

func (b *builder) addPowerShellCommand(tokens []token, consumers []command, isCaptured bool) string {
	// A block that is called is no program.
	if len(tokens) == 2 && tokens[1].isBlock() && (tokens[0].text == "&" || tokens[0].text == ".") {
		return tokens[0].text + b.addGroup(&tokens[1], usage{isData: true, consumers: consumers})
	}
	literal := b.readPowerShellCommand(tokens, nil)
	literal.consumers = consumers
	literal.isCaptured = isCaptured
	name := literal.programName()
	isPrinted := (printers[name] || fileWriters[name]) && literal.findTextUse() == shown
	isMention := isPrinted || commentators[name] || isLogFunction(name) || name == "select-string"
	c := b.readPowerShellCommand(tokens, &usage{isData: isMention, consumers: []command{literal}})
	c.consumers = consumers
	c.isCaptured = isCaptured
	if name == "set-alias" && len(c.words) > 1 {
		values := BindParameters(textsOf(c.words[1:]), "name", "value")
		b.setVariable("alias:"+strings.ToLower(values[0]), values[1:])
		// An alias can make any command run its arguments.
		for _, argument := range c.words[1:] {
			b.defineFunction(strings.ToLower(argument.text), nil)
			b.evaluatesData = b.evaluatesData || cmdletsByAlias[strings.ToLower(argument.text)] == "invoke-expression"
		}
	}
	if name == "set-variable" || name == "new-variable" {
		values := BindParameters(textsOf(c.words[1:]), "name", "value")
		b.setVariable(strings.ToLower(values[0]), values[1:])
	}
	if name == "where-object" {
		c.words = b.removeCompared(c.words)
	}
	if b.functions[name] != nil && len(c.words) > 0 {
		b.callArguments = textsOf(c.words[1:])
		b.callFunction(name)
		b.callArguments = nil
	}
	if blockRunners[name] {
		for _, argument := range c.words[1:] {
			b.callFunction(strings.ToLower(argument.text))
		}
	}
	operator := ""
	if tokens[0].is(symbolToken, "&") || tokens[0].is(wordToken, ".") {
		operator = tokens[0].text
		// A cmdlet's name in parentheses is computed, which rules must be able to see.
		if len(tokens) > 1 && tokens[1].kind == groupToken && len(c.words) > 0 && !c.words[0].hasCode {
			return operator + "(" + c.words[0].text + ") " + b.addCommand(c)
		}
	}
	return operator + b.addCommand(c)
}

// blockRunners run a block that they are given in a variable.
var blockRunners = newSet("invoke-command start-job start-threadjob foreach-object measure-command powershell")

// removeCompared moves the values in "Where-Object Name -eq value" to the script's patterns.
func (b *builder) removeCompared(words []word) []word {
	var kept []word
	for i, w := range words {
		if i > 0 && comparisons[strings.ToLower(words[i-1].raw)] && !w.hasCode {
			b.script.Patterns = append(b.script.Patterns, strings.ToLower(w.text))
		} else {
			kept = append(kept, w)
		}
	}
	return kept
}

// readPowerShellCommand joins tokens into the words of a command. The code in its arguments is added with the usage
// arguments, or is left unread if that is nil.
func (b *builder) readPowerShellCommand(tokens []token, arguments *usage) command {
	c := command{syntax: powerShellSyntax}
	if len(tokens) > 0 && (tokens[0].is(symbolToken, "&") || tokens[0].is(wordToken, ".")) {
		tokens = tokens[1:]
	}
	redirection := ""
	for len(tokens) > 0 {
		length := argumentLength(tokens, len(c.words) == 0)
		first := &tokens[0]
		switch {
		case first.kind == redirectionToken && strings.Contains(first.text, "&"):
			c.addRedirection(first.text, "")
		case first.kind == redirectionToken:
			redirection = first.text
		case redirection != "":
			c.addRedirection(redirection, joinTexts(b.readArgument(tokens[:length], arguments)))
			redirection = ""
		case !first.is(symbolToken, ","):
			c.words = append(c.words, b.readArgument(tokens[:length], arguments)...)
		}
		tokens = tokens[length:]
	}
	if len(c.words) > 0 && len(b.functions) > 0 {
		if target, ok := b.lookUpVariable("alias:" + strings.ToLower(c.words[0].text)); ok {
			c.words[0] = newPowerShellWord(target[0])
		}
	}
	return c
}

// argumentLength returns how many tokens make the first argument. isName means that this is the command's name.
func argumentLength(tokens []token, isName bool) int {
	isAlone := func(t *token) bool { return t.kind == redirectionToken || t.is(symbolToken, ",") }
	first := &tokens[0]
	// A colon joins a parameter and its value.
	isParameter := first.kind == wordToken && strings.HasPrefix(first.text, "-") && strings.HasSuffix(first.text, ":")
	if isAlone(first) || isParameter {
		return 1
	}
	for i := 1; i < len(tokens); i++ {
		t, previous := &tokens[i], &tokens[i-1]
		endsName := isName && (t.kind == groupToken || previous.kind == groupToken)
		// A comma between bare words may belong to a program's argument, as in "a.dll,Start".
		isInnerComma := t.is(symbolToken, ",") && previous.kind == wordToken && i+1 < len(tokens) &&
			tokens[i+1].kind == wordToken && !tokens[i+1].hasSpace
		if t.hasSpace || endsName || isAlone(t) && !isInnerComma {
			return i
		}
	}
	return len(tokens)
}

// readArgument returns the words of one argument. A list gives several.
func (b *builder) readArgument(tokens []token, use *usage) []word {
	first := &tokens[0]
	if len(tokens) == 1 && first.kind == wordToken {
		text := first.text
		if strings.HasPrefix(text, "-") {
			text = strings.TrimSuffix(text, ":")
		}
		return []word{{text: text, raw: text}}
	}
	if constants, ok := b.listConstants(tokens); ok && len(tokens) == 1 && first.text != "@{" {
		words := make([]word, len(constants))
		for i, text := range constants {
			words[i] = newPowerShellWord(text)
			words[i].isString = first.kind != variableToken || first.text[0] != '@'
		}
		return words
	}
	if value, ok := b.lookUpMember(tokens); ok {
		return []word{newPowerShellWord(value)}
	}
	hasCode := slices.ContainsFunc(tokens, func(t token) bool { return t.kind == groupToken || hasGroup(t.children) })
	switch {
	case hasCode && use == nil:
		return []word{{hasCode: true}}
	case hasCode:
		inner := *use
		if first.isBlock() {
			inner = usage{isData: true}
		}
		text := b.addExpression(tokens, inner)
		// Much of a string is known although a part of it is computed.
		isKnown := first.kind == stringToken && !use.isData
		return []word{{text: removeLoadedMarks(text), raw: text, hasCode: !isKnown, isUnknown: true}}
	}
	var text strings.Builder
	for i := range tokens {
		switch t := &tokens[i]; {
		case t.kind == stringToken:
			text.WriteString(b.expandString(t, usage{}))
		case t.kind == variableToken && (i+1 == len(tokens) || !isOneOf(byteAt(tokens[i+1].text, 0), ".[")):
			text.WriteString(strings.Join(b.expandVariable(t), " "))
		default:
			text.WriteString(t.text)
		}
	}
	return []word{newPowerShellWord(text.String())}
}

// lookUpMember returns the value of $table.key, and the program that (Get-Command name) finds.
func (b *builder) lookUpMember(tokens []token) (string, bool) {
	first := &tokens[0]
	if inner := first.children; len(inner) == 2 && (inner[0].is(wordToken, "get-command") || inner[0].is(wordToken, "gcm")) {
		return inner[1].text, len(tokens) == 1 && inner[1].children == nil
	}
	if len(tokens) != 2 || first.kind != variableToken || !strings.HasPrefix(tokens[1].text, ".") {
		return "", false
	}
	words := b.variables[variableName(first)]
	key := "-" + tokens[1].text[1:]
	i := slices.IndexFunc(words, func(text string) bool { return strings.EqualFold(text, key) })
	if i < 0 || i+1 == len(words) || !b.spend(len(words[i+1])) {
		return "", false
	}
	return words[i+1], true
}

func newPowerShellWord(text string) word {
	w := word{text: text, raw: text, isUnknown: strings.Contains(text, "$") && !isBoolean(text)}
	if strings.ContainsAny(text, " \n") {
		w.raw = `"` + text + `"`
	}
	return w
}
