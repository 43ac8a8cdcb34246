package cmdline

import (
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/program"
)

// wrapper describes a program that runs the rest of its command line.
type wrapper struct {
	letters  string // the short options that take a value
	names    string // the long ones
	operands int    // its own, before the command
	// verbs lists the operands of which one must precede the command, if there are any.
	verbs string
	// takesLine is set if the program may be given the command as one argument, which it splits or gives to a shell.
	takesLine bool
}

var containerWrapper = wrapper{letters: "euwH", names: "env env-file user workdir host", operands: 2, verbs: "exec"}

var wrappers = map[string]wrapper{
	"sudo":         {letters: "ugpCDRhrtTU", names: "user group prompt chdir chroot host role type", takesLine: true},
	"doas":         {letters: "uC"},
	"pkexec":       {letters: "u", names: "user"},
	"runuser":      {letters: "ugGsw", names: "user group supp-group shell"},
	"setpriv":      {names: "reuid regid ruid rgid euid egid groups inh-caps ambient-caps bounding-set pdeathsig"},
	"sg":           {operands: 1, takesLine: true},
	"gosu":         {operands: 1},
	"command":      {},
	"builtin":      {},
	"exec":         {letters: "a"},
	"nohup":        {},
	"setsid":       {},
	"busybox":      {},
	"toybox":       {},
	"fakeroot":     {letters: "is"},
	"unbuffer":     {},
	"prlimit":      {},
	"daemonize":    {letters: "ceEolpu"},
	"stdbuf":       {letters: "ioe", names: "input output error"},
	"time":         {letters: "fo", names: "format output"},
	"strace":       {letters: "abeEIoOpPsSuX"},
	"ltrace":       {letters: "aAelnopsux"},
	"unshare":      {letters: "RwSG", names: "root wd setuid setgid propagation map-user map-group"},
	"systemd-run":  {letters: "upEHM", names: "unit property setenv uid gid description slice on-calendar on-active working-directory"},
	"env":          {letters: "uCa", names: "unset chdir argv0", takesLine: true},
	"nice":         {letters: "n", names: "adjustment"},
	"ionice":       {letters: "cn", names: "class classdata"},
	"numactl":      {letters: "imNCp"},
	"watch":        {letters: "n", names: "interval", takesLine: true},
	"proxychains":  {letters: "f"},
	"proxychains4": {letters: "f"},
	"torsocks":     {letters: "upaP"},
	"sshpass":      {letters: "pfdP"},
	"nsenter":      {letters: "tSG", names: "target setuid setgid"},
	"xargs":        {letters: "InPdLaEs", names: "max-args max-procs delimiter arg-file max-chars"},
	"screen":       {letters: "ScehptT"},
	"tmux":         {letters: "sntcxyLSfe", operands: 1, verbs: "new new-session new-window neww split-window run-shell", takesLine: true},
	"timeout":      {letters: "sk", names: "signal kill-after", operands: 1},
	"flock":        {letters: "wE", names: "timeout wait conflict-exit-code", operands: 1},
	"chroot":       {names: "userspec groups", operands: 1},
	"taskset":      {operands: 1},
	"chrt":         {operands: 1},
	"setarch":      {operands: 1},
	"ip":           {operands: 3, verbs: "exec"},
	"docker":       containerWrapper,
	"podman":       containerWrapper,
	"kubectl":      {letters: "nc", names: "namespace container context kubeconfig", operands: 2, verbs: "exec"},
}

// takesNextWord reports whether the value of an option is the next argument.
func (w wrapper) takesNextWord(option string) bool {
	if name, isLong := strings.CutPrefix(option, "--"); isLong {
		return slices.Contains(strings.Fields(w.names), name)
	}
	return strings.IndexAny(option, w.letters) == len(option)-1
}

// findCommand returns the index of the word that follows the wrapper's options and operands, or 0.
func (w wrapper) findCommand(words []word) int {
	hasVerb := w.verbs == ""
	for i := 1; i < len(words); i++ {
		switch text := words[i].text; {
		case strings.HasPrefix(text, "-"):
			if w.takesNextWord(text) {
				i++
			}
		case byteAt(text, len(leadingWord(text))) == '=' && (!w.takesLine || i < len(words)-1): // an environment variable
		case w.operands > 0:
			w.operands--
			hasVerb = hasVerb || slices.Contains(strings.Fields(w.verbs), text)
		case hasVerb:
			return i
		default:
			return 0
		}
	}
	return 0
}

// findWrappedCommand returns the index of the word at which the command begins that c runs, or 0.
func findWrappedCommand(name string, c *command) int {
	if c.syntax != posixSyntax || len(c.words) < 2 {
		return 0
	}
	w, isWrapper := wrappers[name]
	if !isWrapper {
		return findScriptFile(name, c.words)
	}
	start := w.findCommand(c.words)
	own := c.words[:start]
	switch {
	case start == 0, w.takesLine && strings.ContainsAny(c.words[start].text, " \n"):
	case name == "command" && hasAnyWord(own, "-v", "-V"), name == "sudo" && hasAnyWord(own, "-l", "--list"):
	case name == "runuser" && !slices.ContainsFunc(own, isUserOption):
	case slices.Contains(shellCallers, name) && slices.ContainsFunc(own, func(w word) bool { return isScriptOption(w.text) }):
	default:
		return start
	}
	return 0
}

func isUserOption(w word) bool {
	return strings.HasPrefix(w.text, "-u") || strings.HasPrefix(w.text, "--user")
}

// findScriptFile returns the index of the script that an interpreter runs, or 0. The kernel starts a script by putting
// its interpreter in front of it.
func findScriptFile(name string, words []word) int {
	start := 1
	if kind := program.KindOf(name, ""); kind == program.Shell {
		operand, options := findShellOperand(words[1:])
		if strings.ContainsAny(options, "csn") {
			return 0
		}
		start += operand
	} else if kind != program.Interpreter {
		return 0
	}
	if start == len(words) || words[start].hasCode || strings.HasPrefix(words[start].text, "-") {
		return 0
	}
	return start
}

// findShellOperand returns the index of the first operand among the arguments of a shell, and the letters of the options
// before it. With the option c, that operand is the script.
func findShellOperand(arguments []word) (index int, options string) {
	var letters strings.Builder
	for ; index < len(arguments); index++ {
		switch text := arguments[index].text; {
		case text == "--" || text == "-":
			return index + 1, letters.String()
		case !isOneOf(byteAt(text, 0), "-+") || strings.ContainsAny(text, " \n"):
			return index, letters.String()
		case text == "--rcfile" || text == "--init-file":
			index++
		case text == "--command", strings.EqualFold(text, "-command"):
			letters.WriteByte('c')
		case !strings.HasPrefix(text, "--"):
			letters.WriteString(text[1:])
			index += strings.Count(text, "o") + strings.Count(text, "O")
		}
	}
	return len(arguments), letters.String()
}

// setEnvironment remembers the variables that are set among the arguments of a wrapper.
func (b *builder) setEnvironment(arguments []word) {
	for _, argument := range arguments {
		if name, value, ok := strings.Cut(argument.text, "="); ok && name == leadingWord(name) {
			b.setVariable(name, []string{value})
		}
	}
}

// unwrap returns the command that c finally runs, through wrappers such as sudo.
func (c *command) unwrap() command {
	inner := *c
	for range maxLayers {
		name := inner.programName()
		start := findWrappedCommand(name, &inner)
		if _, isWrapper := wrappers[name]; !isWrapper || start == 0 {
			break
		}
		inner = inner.withWords(inner.words[start:])
	}
	return inner
}

// readLinuxLauncher adds the commands that a Linux program is given to run. Its results are those of readArguments.
func (b *builder) readLinuxLauncher(name string, c *command) (arguments []word, nested string) {
	arguments = c.words[1:]
	switch {
	case len(arguments) == 0:
		return arguments, ""
	case name == "eval":
		return nil, b.addScriptWords(c, withoutLeadingOptions(arguments))
	case name == "trap" && len(arguments) > 1:
		operands := withoutLeadingOptions(arguments)
		condition := alwaysIf(hasAnyWord(operands, "EXIT", "0", "DEBUG"))
		b.addPayload(b.addBranch(condition, func() string { return b.addScriptWords(c, operands[:min(len(operands), 1)]) }))
		return arguments, ""
	case name == "start-stop-daemon" && hasAnyWord(arguments, "--"):
		call := Call{Arguments: textsOf(arguments), isPOSIX: true}
		end := slices.Index(call.Arguments, "--")
		path := call.findOptionValue("-x", "--exec", "-a", "--startas")
		return arguments[:end], b.addWrapped(c, append(newWords([]string{path}), arguments[end+1:]...))
	case name == "find":
		return b.readFind(c)
	case name == "ssh":
		start := findRemoteCommand(arguments)
		if start == len(arguments) {
			return arguments, ""
		}
		// The command runs on another host.
		return arguments[:start], b.addLoaded(func() string { return b.addScriptWords(c, arguments[start:]) })
	case name == "awk", program.KindOf(name, "") == program.Interpreter:
		b.addInlineCommands(joinTexts(arguments))
	case slices.Contains(shellCallers, name):
		if all, start := findScriptValue(arguments); start > 0 {
			return all[:start], b.addScriptOperand(c, all[start:])
		}
	}
	if w := wrappers[name]; w.takesLine {
		if start := w.findCommand(c.words); start > 0 && strings.ContainsAny(c.words[start].text, " \n") {
			if name == "env" { // it splits that argument alone
				return c.words[1:start], b.addWrapped(c, append(splitJoinedWords(c.words[start].text), c.words[start+1:]...))
			}
			return c.words[1:start], b.addScriptWords(c, c.words[start:])
		}
	}
	return b.readShellCall(name, c)
}

// readShellCall adds the script of "sh -c". Any program may be given a shell to run, as in "docker run alpine sh -c id".
func (b *builder) readShellCall(name string, c *command) (arguments []word, nested string) {
	arguments = c.words[1:]
	for i := 0; i < len(arguments); i++ {
		isShell := i == 0 && (program.KindOf(name, "") == program.Shell || c.words[0].isUnknown && shellVariables[c.words[0].text])
		if !isShell && program.KindOf(c.words[i].text, "") != program.Shell {
			continue
		}
		start, options := findShellOperand(arguments[i:])
		i += start
		if strings.Contains(options, "c") && i < len(arguments) {
			// Rules know the usual spelling, which has no "--".
			own := slices.DeleteFunc(slices.Clone(arguments[:i]), func(w word) bool { return w.text == "--" })
			return own, b.addScriptOperand(c, arguments[i:])
		}
	}
	return arguments, ""
}

var shellVariables = newSet("$SHELL $BASH $0")

// addScriptWords reads the script that results from joining words. Its output is that of c.
func (b *builder) addScriptWords(c *command, words []word) string {
	b.evaluatesData = b.evaluatesData || slices.ContainsFunc(words, func(w word) bool { return w.isUnknown })
	text := joinTexts(words)
	if c.isJoined && len(words) > 1 {
		text = joinRaw(words)
		if isQuote(text[0]) && strings.Contains(words[0].text, " ") {
			text = removeEnclosingQuotes(text)
		} else if strings.Count(text, `\ `) == len(words)-1 { // as "sudo -s" logs it
			text = unescapeShell(text, false /* isQuoted */)
		}
	}
	// The text of a substitution that has been read is no valid code. Reading it again at each level would double the work.
	if len(keepCode(words)) > 0 {
		if b.depth > maxLayers && !b.mayRepeat(1) {
			return text
		}
		return b.addPossibleCode(posixSyntax, text)
	}
	output := shellOutput{consumers: c.consumers, isCaptured: c.isCaptured}
	if len(c.outputs) > 0 {
		output.consumers = []command{{words: newWords([]string{"cat"}), outputs: c.outputs}}
	}
	return b.addNested(len(text), func() string { return b.addShellWithOutput(text, output) })
}

// removeEnclosingQuotes removes the quote with which text begins, and the last of that kind.
func removeEnclosingQuotes(text string) string {
	if end := strings.LastIndexByte(text, text[0]); end > 0 {
		return text[1:end] + text[end+1:]
	}
	return text[1:]
}

// addScriptOperand reads the script of "sh -c". The words after it are its name and its parameters.
func (b *builder) addScriptOperand(c *command, words []word) string {
	if c.isJoined {
		return b.addScriptWords(c, words)
	}
	if len(words) > 1 {
		b.setParameters(words[1:])
	}
	return strings.TrimSpace(b.addScriptWords(c, words[:1]) + " " + joinRaw(words[1:]))
}

// setParameters sets $0 to $9, $@ and $*.
func (b *builder) setParameters(words []word) {
	const singleDigits = 10
	texts := textsOf(words)
	for i := range min(len(texts), singleDigits) {
		b.setVariable(strconv.Itoa(i), texts[i:i+1])
	}
	b.setVariable("@", texts[1:])
	b.setVariable("*", texts[1:])
}

// findScriptValue returns the arguments of su or a similar program, with the value of the option -c as a word of its own,
// and the index of that word or 0.
func findScriptValue(arguments []word) (all []word, index int) {
	for i, w := range arguments {
		if isScriptOption(w.text) && i+1 < len(arguments) {
			return arguments, i + 1
		}
		for _, option := range []string{"--command=", "--session-command=", "-c"} {
			if script, ok := strings.CutPrefix(w.text, option); ok && script != "" {
				return slices.Concat(arguments[:i], newWords([]string{"-c", script}), arguments[i+1:]), i + 1
			}
		}
	}
	return arguments, 0
}

// findRemoteCommand returns the index of the word that follows the host among the arguments of ssh.
func findRemoteCommand(arguments []word) int {
	hasHost := false
	for i := 0; i < len(arguments); i++ {
		switch text := arguments[i].text; {
		case strings.HasPrefix(text, "-"):
			if len(text) <= 4 && isOneOf(text[len(text)-1], "bcDEeFIiJLlmOopRSWw") {
				i++ // its value
			}
		case hasHost:
			return i
		default:
			hasHost = true
		}
	}
	return len(arguments)
}

// shellCallers pass the value of their option -c to a shell.
var shellCallers = []string{"su", "runuser", "script", "flock", "sg"}

// isScriptOption reports whether an option is -c, alone or with other letters.
func isScriptOption(option string) bool {
	letters, ok := strings.CutPrefix(option, "-")
	isLong := option == "--command" || option == "--session-command"
	return isLong || ok && len(letters) <= 4 && leadingWord(letters) == letters && strings.HasSuffix(letters, "c")
}

// readFind adds the command that find runs for each file.
func (b *builder) readFind(c *command) (arguments []word, nested string) {
	arguments = c.words[1:]
	start := slices.IndexFunc(arguments, func(w word) bool { return strings.HasPrefix(w.text, "-exec") || w.text == "-ok" }) + 1
	if start == 0 {
		return arguments, ""
	}
	end := len(arguments)
	if i := slices.IndexFunc(arguments[start:], func(w word) bool { return w.text == "+" || strings.TrimLeft(w.text, `\`) == ";" }); i >= 0 {
		end = start + i
	}
	inner := command{words: arguments[start:end], isJoined: c.isJoined}
	nested = b.addNested(end-start, func() string { return b.addCommand(inner) })
	if end == len(arguments) {
		return arguments[:start], nested
	}
	// A further command may follow.
	rest := c.withWords(arguments[end:])
	return arguments[:start], nested + " " + arguments[end].raw + " " + b.addNested(0, func() string {
		own, further := b.readFind(&rest)
		return joinRaw(own) + " " + further
	})
}
