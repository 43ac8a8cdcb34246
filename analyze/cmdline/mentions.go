package cmdline

import (
	"encoding/hex"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/program"
)

var (
	// printers write their arguments to their output.
	printers = newSet("echo printf print write-output write-host")
	// fileWriters write their input or a value to a file.
	fileWriters = newSet("tee tee-object out-file set-content add-content")
	// commentators only show, log or look up their arguments.
	commentators = newSet(": true false logger wall man info help whatis apropos which whereis locate ausearch mail mailx rem title " +
		"msg eventcreate write-verbose write-warning write-error write-debug write-information write-progress " +
		"write-eventlog out-host read-host get-help get-command get-alias test-path set-psbreakpoint get-winevent " +
		"get-eventlog send-mailmessage")
	// filters pass their input on, or show it, and never run it.
	filters = newSet("cat grep findstr find more less head tail sort uniq wc tr cut column fold sed awk mail mailx clip " +
		"out-null out-string out-default out-gridview foreach-object where-object select-object select-string " +
		"sort-object measure-object format-table format-list convertto-json")

	documentExtensions = newSet(".txt .log .md .csv .out .err .json .html")
)

// isDocument reports whether what is written to a file is only for people to read.
func isDocument(file string) bool {
	file = strings.ToLower(file)
	switch file {
	case "nul", "con", "$null", "/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty", "/etc/motd", "/etc/issue":
		return true
	}
	// A variable's name may say that it holds the path of a log.
	isLogVariable := strings.ContainsAny(file, "$%") && strings.Contains(file, "log")
	return documentExtensions[path.Ext(file)] || strings.HasPrefix(file, "/var/log/") || isLogVariable
}

// isLogFunction reports whether a name looks like that of a script's own function for logging.
func isLogFunction(name string) bool {
	switch name {
	case "log", "info", "warn", "warning", "error", "debug", "die", "fail", "usage":
		return true
	}
	return strings.HasPrefix(name, "write-log") || strings.HasPrefix(name, "log_") || strings.HasPrefix(name, "log-")
}

// removeMentions returns the arguments of a call without printed text and search patterns. It returns false if the
// program neither prints nor searches.
func (b *builder) removeMentions(c *command, call *Call) ([]word, bool) {
	name := call.Program
	arguments := c.words[1:]
	// On Windows, print is a program that copies files.
	isPrinter := printers[name] && (name != "print" || b.isPOSIX)
	switch {
	case b.isRedefined(name):
		return nil, false
	case isPrinter, fileWriters[name] && c.syntax == powerShellSyntax:
		if b.keepsText(c, c.printedText(name)) {
			return arguments, true
		}
		return keepCode(arguments), true
	case slashSwitchPrograms[name] && !b.isPOSIX && hasAnyWord(arguments, "/?"): // it only prints its help
		return keepCode(arguments), true
	case commentators[name], name == "git" && hasAnyWord(arguments, "commit", "grep", "log", "tag") && arguments[0].text != "-c":
		return keepCode(arguments), true
	case isLogFunction(name) && c.executable == "":
		b.data = append(b.data, joinTexts(arguments))
		return keepCode(arguments), true
	}
	if name == "sed" && slices.ContainsFunc(arguments, isInPlaceOption) {
		return b.readSedEdits(c), true
	}
	if kept, ok := removeInlineMentions(name, c); ok {
		return kept, true
	}
	kept, patterns, ok := splitSearch(name, c)
	for _, pattern := range patterns {
		if pattern.hasCode {
			kept = append(kept, pattern)
			continue
		}
		call.Patterns = append(call.Patterns, b.foldCase(pattern.text))
	}
	b.script.Patterns = append(b.script.Patterns, call.Patterns...)
	return kept, ok
}

func keepCode(words []word) []word {
	return slices.DeleteFunc(slices.Clone(words), func(w word) bool { return !w.hasCode })
}

func hasAnyWord(words []word, texts ...string) bool {
	return slices.ContainsFunc(words, func(w word) bool { return slices.Contains(texts, w.text) })
}

func withoutLeadingOptions(words []word) []word {
	for len(words) > 0 && strings.HasPrefix(words[0].text, "-") {
		words = words[1:]
	}
	return words
}

// textUse is what becomes of a text that a command puts out.
type textUse uint8

const (
	shown    textUse = iota // a person reads it
	passedOn                // a program or a file of unknown purpose gets it
	run
)

// textFlow says where the text goes that a command puts out.
type textFlow struct {
	use    textUse
	files  []string
	runner string // the program that runs it
}

// findTextUse returns what becomes of the text that a command puts out.
func (c *command) findTextUse() textUse { return c.followText().use }

func (c *command) followText() textFlow {
	var flow textFlow
	name := c.programName()
	// A program that is given a here-document need not print it.
	if c.isCaptured || c.document != "" && name != "cat" && !fileWriters[name] && !commentators[name] {
		flow.use = passedOn
	}
	if c.document != "" && c.runsInput() {
		return textFlow{use: run, runner: name}
	}
	flow.files = c.appendDestinations(nil, name)
	for i := range c.consumers {
		consumer := c.consumers[i].unwrap()
		name := consumer.programName()
		switch {
		case consumer.runsInput():
			return textFlow{use: run, runner: name}
		case !filters[name] && !fileWriters[name] && !commentators[name] && !printers[name]:
			flow.use = passedOn
		}
		flow.files = consumer.appendDestinations(flow.files, name)
	}
	if slices.ContainsFunc(flow.files, func(file string) bool { return !isDocument(file) || isStartupFile(file) }) {
		flow.use = passedOn
	}
	return flow
}

// appendDestinations appends the files to which a command writes its input.
func (c *command) appendDestinations(files []string, name string) []string {
	if name == "crontab" {
		files = append(files, userCronTable)
	}
	return slices.Concat(files, c.outputs, listWrittenFiles(name, c))
}

// keepsText reports whether a text that a command puts out is more than a mention. If it is code, its calls are added.
func (b *builder) keepsText(c *command, text string) bool {
	flow := c.followText()
	decoded, isDecoded := b.decodeOutput(c, text)
	if isDecoded {
		text = decoded
		if flow.use == run || c.isCaptured || slices.ContainsFunc(flow.files, isScriptFile) {
			b.found |= Base64
		}
	}
	switch {
	case flow.use == run && program.KindOf(flow.runner, "") == program.Interpreter:
		b.addPayload(text)
		b.addInlineCommands(text)
	case flow.use == run, isDecoded && c.isCaptured:
		b.addPayload(b.addNested(len(text), func() string { return b.addCode(syntaxOfProgram(flow.runner, c.syntax), text) }))
	case c.isCaptured, c.syntax == powerShellSyntax && fileWriters[c.programName()]:
		b.data = append(b.data, text) // the script may read the variable or the file again, and run it
	}
	for _, file := range flow.files {
		b.saveText(file, text, c.syntax)
	}
	isComment := strings.HasPrefix(text, "# ") && !strings.Contains(strings.TrimSpace(text), "\n")
	return flow.use != shown && (!isComment || len(c.consumers) > 0 || !slices.ContainsFunc(flow.files, isStartupFile))
}

// decodeOutput returns the text that results if the command or a later element of its pipeline decodes it.
func (b *builder) decodeOutput(c *command, text string) (string, bool) {
	for _, element := range append([]command{*c}, c.consumers...) {
		switch name := element.programName(); {
		case name == "base64", name == "openssl" && hasAnyWord(element.words, "base64", "-base64", "-a"):
			return b.decodeText(decodeBase64(strings.ReplaceAll(text, "\n", ""))), true
		case name == "xxd":
			data, _ := hex.DecodeString(strings.Join(strings.Fields(text), "")) // a cut text yields its beginning
			return decodePlainText(data), true
		}
	}
	return text, false
}

// syntaxOfProgram returns the language that a program reads, or else usual.
func syntaxOfProgram(name string, usual language) language {
	switch {
	case usual != posixSyntax && name == "cmd":
		return cmdSyntax
	case usual != posixSyntax && name == "powershell":
		return powerShellSyntax
	}
	return usual
}

func (b *builder) addCode(syntax language, text string) string {
	switch syntax {
	case cmdSyntax:
		return b.addCmd(text)
	case powerShellSyntax:
		return b.addPowerShell(text)
	}
	return b.addShell(text)
}

// runsInput reports whether a command runs the text that it is given.
func (c *command) runsInput() bool {
	name := c.programName()
	switch name {
	case "invoke-expression", "eval", "source", ".", "at", "batch":
		return true
	case "su", "sudo":
		return !hasAnyWord(c.words, "-c")
	}
	if kind := program.KindOf(name, ""); kind != program.Shell && kind != program.Interpreter {
		return false
	}
	if c.syntax == posixSyntax && program.KindOf(name, "") == program.Shell {
		start, options := findShellOperand(c.words[1:])
		// xargs may supply the script.
		if start == len(c.words)-1 || strings.Contains(options, "s") || c.words[start+1].text == "{}" {
			return true
		}
	}
	if last := len(c.words) - 1; name == "powershell" && last > 1 && powerShellValueOptions[spellOutParameter(name, c.words[last-1].text)] {
		return true
	}
	// With an operand, an interpreter runs that, and its input is data.
	operands := withoutLeadingOptions(c.words[1:])
	return len(operands) == 0 || operands[0].hasCode || hasAnyWord(c.words, "-", "-s", "/dev/stdin") || name == "cmd"
}
