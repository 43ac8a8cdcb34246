package cmdline

import (
	"slices"
	"strings"

	"fengsui/analyze/program"
)

// language is that in which a command is written.
type language uint8

const (
	posixSyntax language = iota
	cmdSyntax
	powerShellSyntax
)

// word is the program or an argument of a command.
type word struct {
	text string // its value
	raw  string // as it is written, with its quotes
	// hasCode is set if the word runs commands of its own, as $(id) does. It then stays even in printed text.
	hasCode bool
	// isUnknown is set if the word has a variable whose value is not known.
	isUnknown bool
	// isUncertain is set if the word has a variable that a branch or a loop may have changed.
	isUncertain bool
	// isString is set for a string of PowerShell, which is no parameter even if it begins with a dash.
	isString bool
	// startsLine is set if a line break separates the word from the one before it.
	startsLine bool
}

func newWords(texts []string) []word {
	words := make([]word, len(texts))
	for i, text := range texts {
		text = removeLoadedMarks(text)
		words[i] = word{text: text, raw: text}
	}
	return words
}

func textsOf(words []word) []string {
	texts := make([]string, len(words))
	for i := range words {
		texts[i] = words[i].text
	}
	return texts
}

func joinTexts(words []word) string { return strings.Join(textsOf(words), " ") }

func joinRaw(words []word) string {
	var out strings.Builder
	for i := range words {
		if i > 0 && words[i].startsLine {
			out.WriteByte('\n')
		} else if i > 0 {
			out.WriteByte(' ')
		}
		out.WriteString(words[i].raw)
	}
	return out.String()
}

// splitJoinedWords splits arguments that a log has joined. Some logs quote an argument that has spaces.
func splitJoinedWords(line string) []word {
	line = removeLoadedMarks(line)
	var words []word
	for {
		rest := trimLeadingSpace(line)
		if rest == "" {
			return words
		}
		end := 0
		if isQuote(rest[0]) {
			end = findJoinedQuoteEnd(rest)
		}
		for end < len(rest) && rest[end] > ' ' {
			end++
		}
		w := word{text: rest[:end], raw: rest[:end], startsLine: strings.Contains(line[:len(line)-len(rest)], "\n")}
		if end > 1 && isQuote(rest[0]) && rest[end-1] == rest[0] {
			w.text = unquoteJoined(w.raw)
		}
		words = append(words, w)
		line = rest[end:]
	}
}

// unquoteJoined returns the value of an argument that a log has quoted, as a shell or as sudo does.
func unquoteJoined(quoted string) string {
	text := quoted[1 : len(quoted)-1]
	if quoted[0] == '"' {
		return unescapeShell(text, true /* isQuoted */)
	}
	for _, escape := range []string{`'\''`, `'"'"'`, `\'`} {
		if strings.Contains(text, escape) {
			return strings.ReplaceAll(text, escape, "'")
		}
	}
	return text
}

// findJoinedQuoteEnd returns the index of the quote that closes the argument with which text begins, or 0.
func findJoinedQuoteEnd(text string) int {
	for i := 1; i < len(text); i++ {
		switch {
		case strings.HasPrefix(text[i:], `'\''`):
			i += len(`\''`)
		case strings.HasPrefix(text[i:], `'"'"'`):
			i += len(`"'"'`)
		case text[i] == '\\' && !strings.HasPrefix(text[i+1:], `'\''`):
			i++
		case text[i] == text[0] && byteAt(text, i+1) <= ' ':
			return i
		}
	}
	return 0
}

// command is one element of a pipeline, in any syntax.
type command struct {
	syntax     language
	words      []word
	executable string // the program's path according to the operating system, or ""
	// isJoined is set if a log has joined the arguments, so that one may have become several words.
	isJoined bool

	outputs, inputs []string // the files of its redirections
	emptiesOutput   bool     // a redirection replaces the content of a file
	redirections    string   // their text, with a space in front
	document        string   // the text of a here-document
	// consumers are the commands that get its output. Only their literal words are known.
	consumers []command
	// isCaptured is set if its output becomes a part of another command.
	isCaptured bool
}

// programAliases maps other names of a program to the usual one.
var programAliases = invertNames(map[string]string{
	"net":        "net1",
	"powershell": "pwsh",
	"nc":         "ncat netcat nc.openbsd nc.traditional nc64",
	"grep":       "egrep fgrep rgrep zgrep zegrep bzgrep xzgrep rg ag ack",
	"awk":        "gawk mawk nawk",
	"vim":        "vi view vim.basic vim.tiny nvim",
	"iptables":   "ip6tables iptables-legacy iptables-nft",
	"ssh":        "autossh",
	"procdump":   "procdump64 procdump64a",
	"psexec":     "psexec64 paexec",
	"sdelete":    "sdelete64",
	"sysmon":     "sysmon64",
	"format":     "format.com",
	"7z":         "7za 7zr 7zz",
})

// invertNames maps each of the names that a value lists to its key.
func invertNames(lists map[string]string) map[string]string {
	keys := map[string]string{}
	for key, list := range lists {
		for name := range strings.FieldsSeq(list) {
			keys[name] = key
		}
	}
	return keys
}

func newSet(names string) map[string]bool {
	set := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		set[name] = true
	}
	return set
}

// multiCallPrograms act according to the name by which they are called.
var multiCallPrograms = newSet("busybox toybox coreutils kmod systemctl xtables-nft-multi xtables-legacy-multi lvm")

// programName returns the name for [Call.Program].
func (c *command) programName() string {
	if len(c.words) == 0 {
		return ""
	}
	written := c.words[0].text
	name := program.Name(written)
	if c.syntax == posixSyntax {
		name = strings.TrimPrefix(name, "-") // a login shell
		// A process can claim any name, so the file decides unless the two are alike.
		actual := program.Name(c.executable)
		areAlike := strings.Contains(actual, name) || strings.Contains(name, actual)
		isScript := program.KindOf(actual, "") == program.Shell || program.KindOf(actual, "") == program.Interpreter
		if !areAlike && !multiCallPrograms[actual] && (!isScript || strings.HasPrefix(name, "[")) {
			name = actual
		}
	}
	if cmdlet, ok := cmdletsByAlias[name]; ok && c.syntax == powerShellSyntax && len(name) == len(written) && !c.hasOptionsOfCurl(name) {
		return cmdlet
	}
	if alias, ok := programAliases[name]; ok {
		return alias
	}
	if plain := strings.TrimRight(name, "0123456789."); plain != name && program.KindOf(plain, "") == program.Interpreter {
		return plain
	}
	return name
}

// hasOptionsOfCurl reports whether curl or wget is the real program. Only older editions of PowerShell have these aliases.
func (c *command) hasOptionsOfCurl(name string) bool {
	return (name == "curl" || name == "wget") && slices.ContainsFunc(c.words, func(w word) bool {
		return byteAt(w.text, 0) == '-' && (byteAt(w.text, 1) == '-' || len(w.text) == 2 && name == "curl")
	})
}

// isGenuine reports whether the program can be trusted to be what its name says.
func (c *command) isGenuine() bool {
	path := c.executable
	if path == "" {
		path = c.words[0].text
	}
	return !strings.ContainsAny(path, `/\`) || program.Describe(path).Folder.IsProtected()
}

// withWords returns the command that a wrapper runs.
func (c *command) withWords(words []word) command {
	inner := *c
	inner.words = words
	inner.executable = ""
	return inner
}

// addCommand adds the call of a command, and the calls that it makes in turn.
func (b *builder) addCommand(c command) string {
	if len(c.words) == 0 && len(c.outputs) == 0 {
		return c.redirections
	}
	if len(c.words) == 0 { // a redirection alone empties its file
		c.words = newWords([]string{":"})
	}
	name := c.programName()
	c.spellOut(name)
	c.spellWithSlashes(name)
	index := len(b.script.Calls)
	call := b.newCall(name, c.syntax)
	arguments, nested := b.readArguments(&c, &call)
	arguments = b.cleanWords(arguments)
	first := b.cleanWords(c.words[:1])[0]

	text := first.raw
	if len(arguments) > 0 {
		text += " " + joinRaw(arguments)
	}
	if nested != "" {
		text += " " + nested
	}
	call.Text = text
	// The start of a process names a program without its folder, and a script's call of a system tool must look the same.
	if !b.isPOSIX && (b.depth > 0 || c.syntax == powerShellSyntax) && isSystemTool(first.text) {
		call.Text = baseName(first.text) + text[len(first.raw):]
	}
	if !b.isLoaded {
		call.Text = removeLoadedCode(call.Text)
	}
	call.Text = b.flatten(call.Text)
	call.Arguments = make([]string, 0, len(arguments))
	for _, argument := range arguments {
		if !argument.hasCode {
			call.Arguments = append(call.Arguments, b.foldCase(argument.text))
		}
	}
	call.Path = b.foldCase(first.text)
	call.isRedirected = slices.ContainsFunc(c.outputs, func(file string) bool { return !isDocument(file) })
	call.Inputs = c.inputs
	written := listWrittenFiles(name, &c)
	for _, file := range slices.Concat(c.outputs, written) {
		call.Writes = append(call.Writes, b.foldCase(b.cleanPaths(file)))
	}
	call.IsAppending = len(call.Writes) > 0 && c.isAppending(name, written)
	for i := range c.consumers {
		consumer := c.consumers[i].unwrap()
		call.PipedTo = append(call.PipedTo, consumer.programName())
		call.IsOutputRun = call.IsOutputRun || consumer.runsInput()
	}
	b.completeKeyPath(&call)
	b.folder = call.changeFolder(b.folder)
	b.insertCall(min(index, len(b.script.Calls)), call)
	b.addSavedCode(&c, &call)
	return text + c.redirections
}

func isSystemTool(path string) bool {
	return strings.Contains(path, `\`) && program.Describe(path).Folder == program.System && !strings.Contains(program.Name(path), ".")
}

// isAppending reports whether a command that writes files only adds to them. written are those among its arguments.
func (c *command) isAppending(name string, written []string) bool {
	if fileWriters[name] {
		return name == "add-content" || hasAnyWord(c.words, "-a", "--append", "-append")
	}
	return !c.emptiesOutput && len(written) == 0
}

// foldCase returns text in lower case if it is for Windows.
func (b *builder) foldCase(text string) string {
	if b.isPOSIX {
		return text
	}
	return strings.ToLower(removeEscapeCharacters(text))
}

// readArguments returns the arguments that belong to a call, which excludes mentions and the commands that it runs.
// nested is the text of those commands.
func (b *builder) readArguments(c *command, call *Call) (arguments []word, nested string) {
	name := call.Program
	if c.document != "" {
		// A document that is run appears as a payload, without its mentions.
		if reader := c.unwrap(); b.keepsText(&reader, c.document) && !reader.runsInput() {
			c.redirections += " << " + c.document
		}
	}
	if c.isGenuine() {
		if kept, ok := b.removeMentions(c, call); ok {
			return kept, ""
		}
	}
	if start := findWrappedCommand(name, c); start > 0 {
		b.setEnvironment(c.words[1:start])
		return c.words[1:start], b.addWrapped(c, c.words[start:])
	}
	if b.isPOSIX {
		return b.readLinuxLauncher(name, c)
	}
	return b.readWindowsLauncher(name, c)
}

// addWrapped adds the command that a wrapper runs.
func (b *builder) addWrapped(wrapper *command, words []word) string {
	inner := wrapper.withWords(words)
	inner.redirections = ""
	inner.document = ""
	return b.addNested(len(joinRaw(words)), func() string { return b.addCommand(inner) })
}

// maxConsumers limits the later elements of a pipeline that are considered for a command.
const maxConsumers = 8

// limitConsumers keeps the first consumers, and the last, which is the one that may run the output.
func limitConsumers(all []command) []command {
	if len(all) <= maxConsumers {
		return all
	}
	return append(slices.Clone(all[:maxConsumers-1]), all[len(all)-1])
}
