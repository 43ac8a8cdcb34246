package cmdline

import (
	"slices"
	"strings"
)

const (
	// maxCalls limits the different calls of one script. It is about as many as MaxBytes can hold.
	maxCalls = 8192
	// maxDepth limits the brackets, wrappers and interpreters inside each other.
	maxDepth = 64
)

// Script is a parsed command line or script. Its texts have the form of [Command.Text] for Windows, and that of
// [NormalizeUnix] for Linux.
type Script struct {
	// Text is the code that runs whenever the script does, followed by the payloads that are encoded in it.
	Text string
	// LoadedText also has the functions and branches, which may never run. It is empty if there are none.
	LoadedText string
	// Calls has a wrapper or an interpreter before the calls that it makes.
	Calls     []Call
	Patterns  []string // what the script searches for, or compares with
	Disguises Disguises
	// Unparsed is set if the syntax was not understood, or if a limit was reached. Text and Calls then also have the
	// mentions.
	Unparsed bool
}

// Call is one call of a program, a cmdlet or a function.
type Call struct {
	Program   string // in lower case, without folder, version and ".exe", and with an alias resolved
	Path      string // the program as it is written
	Arguments []string
	Text      string // program and arguments, without redirections
	Patterns  []string
	Writes    []string // the files that it writes, by redirection or by its arguments
	Inputs    []string // the files that it reads by redirection
	PipedTo   []string // the programs that get its output
	IsLoaded  bool     // it stands in a function or a branch, or is the definition of a function
	// IsOutputRun is set if an interpreter runs the call's output.
	IsOutputRun bool
	// IsAppending is set if the call adds to the files that it writes, and empties none.
	IsAppending bool
	// IsConditional is set for a loaded call that only a condition of unknown value may keep from running. It is not set in
	// a function that nothing calls.
	IsConditional bool
	// IsScheduled is set for a call in text that is written to a place from which the system runs it, such as a cron table.
	IsScheduled bool

	syntax       language
	isPOSIX      bool
	isRedirected bool // its output goes to a file
}

// ParseWindowsProcess parses the command line of a Windows process. name is its program's name. executable is that
// program's path, or "" if it is unknown.
func ParseWindowsProcess(name, executable, arguments string) Script {
	return parseWindowsProcess(name, executable, arguments, false)
}

// ParseHostApplication is like [ParseWindowsProcess] for the command line in PowerShell's own logs. PowerShell has split
// that line and joined it again, so its quotes belong to the code.
func ParseHostApplication(name, executable, arguments string) Script {
	return parseWindowsProcess(name, executable, arguments, true)
}

func parseWindowsProcess(name, executable, arguments string, isJoined bool) Script {
	b := newBuilder(false)
	line := b.revealCmdLine(name + " " + arguments)
	// The program's name may have spaces, so it is not read from the line.
	words := []word{{text: name, raw: name}}
	if rest, ok := strings.CutPrefix(line, name); ok {
		words = append(words, splitWindowsArguments(name, rest)...)
	} else {
		words = splitWindowsLine(line)
	}
	c := command{syntax: cmdSyntax, words: withoutErrorRedirection(words), executable: executable, isJoined: isJoined}
	return b.finish(name+" "+arguments, b.addCommand(c))
}

// ParseWindowsLine parses a command line that Windows will run, such as that of a service or a task.
func ParseWindowsLine(line string) Script {
	b := newBuilder(false)
	return b.finish(line, b.addWindowsLine(b.revealCmdLine(line)))
}

// ParsePowerShell parses a PowerShell script. isPartial means that a further part follows; see [Remainder].
func ParsePowerShell(text string, isPartial bool) Script {
	b := newBuilder(false)
	b.isPartial = isPartial
	return b.finish(text, b.addPowerShell(text))
}

// ParseText reads a piece of a Windows script whose syntax cannot be known, and marks it as unparsed.
func ParseText(text string) Script {
	b := newBuilder(false)
	b.script.Unparsed = true
	return b.finish(text, "")
}

// ParseShell parses a script or command line of a POSIX shell.
func ParseShell(text string) Script {
	b := newBuilder(true)
	return b.finish(text, b.addShell(text))
}

// ParseLinuxProcess parses the arguments of a Linux process, of which the first names the program. executable is that
// program's path, or "" if it is unknown.
func ParseLinuxProcess(executable string, arguments []string) Script {
	b := newBuilder(true)
	c := command{words: withoutErrorRedirection(newWords(arguments)), executable: executable}
	return b.finish(strings.Join(arguments, " "), b.addCommand(c))
}

// ParseLinuxLine is like [ParseLinuxProcess] for a log that has joined the arguments with spaces.
func ParseLinuxLine(executable, line string) Script {
	b := newBuilder(true)
	if strings.Contains(line, "#0") {
		line = syslogEscapes.Replace(line)
	}
	c := command{words: withoutErrorRedirection(splitJoinedWords(truncate(line))), executable: executable, isJoined: true}
	return b.finish(line, b.addCommand(c))
}

// syslogEscapes restores the white space that sudo and rsyslog write in octal.
var syslogEscapes = strings.NewReplacer("#012", "\n", "#011", "\t", "#015", "\r", "#040", " ")

// These bytes enclose loaded code in the text that the parsers return. They are removed from all input.
const (
	loadedStart = '\x01'
	loadedEnd   = '\x02'
)

var loadedMarkRemover = strings.NewReplacer(string(loadedStart), "", string(loadedEnd), "")

// builder collects the calls of one script. Its methods named add… parse a piece, and return its text without mentions.
type builder struct {
	normalizer
	script  Script
	isPOSIX bool
	depth   int
	// isLoaded is set while a function or a branch is read.
	isLoaded bool
	// isDormant is set while loaded code is read that nothing is known to reach.
	isDormant   bool
	isScheduled bool
	isPartial   bool
	seenCalls   map[callKey]bool
	payloads    []string            // the texts of decoded code
	variables   map[string][]string // the words of each variable whose value is known
	// uncertainVariables holds those that have had several values, or that were set in a branch.
	uncertainVariables map[string]bool

	// folder is the one to which the script has changed, and openedKey the registry key that it has last opened through .NET.
	folder, openedKey string

	// skipsSubstitutions is set while the words of a command are only looked at.
	skipsSubstitutions bool

	lastText, lastFlattened string // the latest argument and result of flatten

	deferredCode
}

type callKey struct {
	argumentCount                                     int
	text, context                                     string
	isLoaded, isConditional, isScheduled, isAppending bool
}

func newBuilder(isPOSIX bool) *builder {
	return &builder{normalizer: normalizer{budget: maxProducedBytes}, isPOSIX: isPOSIX}
}

// prepare bounds a text that is about to be parsed.
func (b *builder) prepare(text string) string {
	if len(text) > MaxBytes {
		b.script.Unparsed = true
	}
	return removeLoadedMarks(truncate(text))
}

func removeLoadedMarks(text string) string {
	if strings.IndexByte(text, loadedStart) < 0 && strings.IndexByte(text, loadedEnd) < 0 {
		return text
	}
	return loadedMarkRemover.Replace(text)
}

// removeLoadedCode returns text without the parts that are marked as loaded.
func removeLoadedCode(text string) string {
	if strings.IndexByte(text, loadedStart) < 0 {
		return text
	}
	kept := make([]byte, 0, len(text))
	depth := 0
	for i := range len(text) {
		switch c := text[i]; {
		case c == loadedStart:
			depth++
		case c == loadedEnd:
			depth = max(depth-1, 0)
		case depth == 0:
			kept = append(kept, c)
		}
	}
	return string(kept)
}

// addLoaded calls add, and marks what it reads as loaded.
func (b *builder) addLoaded(add func() string) string {
	wasDormant := b.isDormant
	b.isDormant = true
	defer func() { b.isDormant = wasDormant }()
	return b.addConditional(add)
}

// addConditional is like addLoaded for a branch whose condition is not known.
func (b *builder) addConditional(add func() string) string {
	wasLoaded := b.isLoaded
	b.isLoaded = true
	text := add()
	b.isLoaded = wasLoaded
	return string(loadedStart) + text + string(loadedEnd)
}

// addNested calls add one level deeper, for a piece of the given size. Beyond the limits it reads nothing.
func (b *builder) addNested(size int, add func() string) string {
	if b.depth == maxDepth || !b.spend(min(size, MaxBytes)) {
		b.script.Unparsed = true
		return ""
	}
	b.depth++
	defer func() { b.depth-- }()
	return add()
}

// addPayload adds the text of code that does not stand in the script as it is.
func (b *builder) addPayload(text string) {
	if b.isLoaded {
		text = string(loadedStart) + text + string(loadedEnd)
	}
	b.payloads = append(b.payloads, text)
}

func (b *builder) setVariable(name string, words []string) {
	if b.variables == nil {
		b.variables = map[string][]string{}
		b.uncertainVariables = map[string]bool{}
	}
	previous, wasSet := b.variables[name]
	isChanged := wasSet && !slices.Equal(previous, words)
	b.uncertainVariables[name] = isChanged || b.isLoaded || len(words) > 1
	b.variables[name] = words
}

// lookUpVariable returns the words of a variable, if they are known and fit the budget.
func (b *builder) lookUpVariable(name string) ([]string, bool) {
	words := b.variables[name]
	size := 0
	for _, w := range words {
		size += len(w) + 1
	}
	if words != nil && !b.spend(size) {
		b.script.Unparsed = true
		return nil, false
	}
	return words, words != nil
}

// flatten converts a text to the form that rules match.
func (b *builder) flatten(text string) string {
	// The last call is often the whole script.
	if text == b.lastText {
		return b.lastFlattened
	}
	b.lastText = text
	text = removeLoadedMarks(text)
	if b.isPOSIX {
		b.lastFlattened = NormalizeUnix(text)
	} else {
		b.lastFlattened = flattenWords(strings.ToLower(truncate(removeEscapeCharacters(text))))
	}
	return b.lastFlattened
}

// newCall returns a call that stands in the code that is being read.
func (b *builder) newCall(name string, syntax language) Call {
	return Call{
		Program: name, IsLoaded: b.isLoaded, IsConditional: b.isLoaded && !b.isDormant, IsScheduled: b.isScheduled,
		syntax: syntax, isPOSIX: b.isPOSIX,
	}
}

// insertCall adds a call at an index, unless the script has the same call already.
func (b *builder) insertCall(index int, call Call) {
	// Most command lines have a single call, and need no map.
	if len(b.script.Calls) > 0 {
		if b.seenCalls == nil {
			b.seenCalls = map[callKey]bool{b.script.Calls[0].key(): true}
		}
		key := call.key()
		if b.seenCalls[key] {
			return
		}
		b.seenCalls[key] = true
	}
	if len(b.script.Calls) == maxCalls {
		b.script.Unparsed = true
		return
	}
	b.script.Calls = slices.Insert(b.script.Calls, index, call)
}

func (c *Call) key() callKey {
	context := slices.Concat(c.Patterns, c.Writes, c.Inputs, c.PipedTo)
	return callKey{
		argumentCount: len(c.Arguments), text: c.Text, context: strings.Join(context, "\x00"),
		isLoaded: c.IsLoaded, isConditional: c.IsConditional, isScheduled: c.IsScheduled, isAppending: c.IsAppending,
	}
}

// finish returns the script. source is the input, and text is what parsing has returned for it.
func (b *builder) finish(source, text string) Script {
	b.addEvaluatedData()
	if b.script.Unparsed {
		text = b.addUnparsed(source)
	}
	for _, payload := range b.payloads {
		text += "\n" + payload
	}
	started := removeLoadedCode(text)
	b.script.Text = b.flatten(started)
	if len(started) < len(text) {
		b.script.LoadedText = b.flatten(text)
	}
	b.script.Disguises = b.found
	return b.script
}

var leadingKeywords = newSet("if then elif else do while until !")

// addUnparsed reads a text without regard to its syntax, so that a fault in the syntax hides nothing. Whatever follows a
// separator or a quote counts as a call.
func (b *builder) addUnparsed(source string) string {
	text := removeLoadedMarks(truncate(source))
	c := command{isJoined: true}
	if !b.isPOSIX {
		normalized := Normalize(text)
		b.found |= normalized.Disguises
		text = normalized.Quoted
		c.syntax = powerShellSyntax
	}
	// The calls that parsing has found must not use up the space for these.
	b.script.Calls = b.script.Calls[:min(len(b.script.Calls), maxCalls/8)]
	b.seenCalls = nil
	b.budget = maxProducedBytes
	for _, separators := range []string{";|&(){}\n", ";|&(){}\n`#\"'"} {
		for piece := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
			c.words = splitJoinedWords(piece)
			for len(c.words) > 0 && leadingKeywords[c.words[0].text] {
				c.words = c.words[1:]
			}
			b.addCommand(c)
		}
	}
	// If a log has removed the line breaks, a comment may end at any word.
	if _, comment, ok := strings.Cut(text, "# "); ok && !strings.Contains(text, "\n") {
		words := splitJoinedWords(strings.TrimRight(comment, `}" `))
		for i := range min(len(words), maxArguments) {
			c.words = words[i:min(len(words), i+maxArguments)]
			b.addCommand(c)
		}
	}
	return text
}
