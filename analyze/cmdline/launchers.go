package cmdline

import (
	"slices"
	"strings"

	"fengsui/analyze/program"
	"fengsui/internal/strutil"
)

// wrapper describes a program that runs the rest of its command line.
type wrapper struct {
	valueOptions string // the options that take a value
	operands     int    // its own, before the command
}

var wrappers = map[string]wrapper{
	"sudo":        {valueOptions: "-u -g -p -C -D -R -h -r -t -T -U --user --group"},
	"doas":        {valueOptions: "-u"},
	"pkexec":      {valueOptions: "--user"},
	"nohup":       {},
	"setsid":      {},
	"busybox":     {},
	"builtin":     {},
	"stdbuf":      {},
	"time":        {},
	"unshare":     {},
	"systemd-run": {valueOptions: "-u -p --unit --on-calendar --on-active"},
	"exec":        {valueOptions: "-a"},
	"env":         {valueOptions: "-u -C"},
	"nice":        {valueOptions: "-n"},
	"ionice":      {valueOptions: "-c -n"},
	"watch":       {valueOptions: "-n"},
	"proxychains": {valueOptions: "-f"},
	"nsenter":     {valueOptions: "-t --target"},
	"xargs":       {valueOptions: "-I -n -P -d -L -a -E -s"},
	"timeout":     {valueOptions: "-s -k", operands: 1},
	"chroot":      {operands: 1},
	"taskset":     {operands: 1},
}

// findWrappedCommand returns the index of the word at which the command begins that c runs, or 0.
func findWrappedCommand(name string, c *command) int {
	if c.syntax != posixSyntax {
		return 0
	}
	w, isWrapper := wrappers[name]
	// The kernel starts a script by putting its interpreter in front of it.
	if kind := program.KindOf(name, ""); kind == program.Shell || kind == program.Interpreter {
		isScript := len(c.words) > 1 && !c.words[1].hasCode && !strings.HasPrefix(c.words[1].text, "-")
		isWrapper = isScript
	}
	if !isWrapper && (name != "command" || hasAnyWord(c.words, "-v", "-V")) {
		return 0
	}
	for i := 1; i < len(c.words); i++ {
		switch text := c.words[i].text; {
		case strings.HasPrefix(text, "-"):
			if slices.Contains(strings.Fields(w.valueOptions), text) {
				i++
			}
		case strings.Contains(text, "=") && !strings.HasPrefix(text, "/"): // an environment variable
		case w.operands > 0:
			w.operands--
		default:
			return i
		}
	}
	return 0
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
	addScript := func(words []word) string {
		text := joinTexts(words)
		if c.isJoined && len(words) > 1 {
			text = joinRaw(words)
		}
		return b.addNested(len(text), func() string { return b.addShell(text) })
	}
	switch {
	case name == "eval":
		b.evaluatesData = b.evaluatesData || slices.ContainsFunc(arguments, func(w word) bool { return w.isUnknown })
		return nil, addScript(arguments)
	case name == "find":
		return b.readFind(c)
	case name == "ssh":
		start := findRemoteCommand(arguments)
		if start == len(arguments) {
			return arguments, ""
		}
		// The command runs on another host.
		return arguments[:start], b.addLoaded(func() string { return addScript(arguments[start:]) })
	}
	takesScript := program.KindOf(name, "") == program.Shell || slices.Contains(shellCallers, name)
	for i := range max(len(arguments)-1, 0) {
		// Any program may be given a shell to run, as in "docker exec web sh -c id".
		takesScript = takesScript || program.KindOf(arguments[i].text, "") == program.Shell
		if !takesScript || !isScriptOption(arguments[i].text) {
			continue
		}
		if c.isJoined {
			return arguments[:i+1], addScript(arguments[i+1:])
		}
		b.evaluatesData = b.evaluatesData || arguments[i+1].isUnknown
		return arguments[:i+1], strings.TrimSpace(addScript(arguments[i+1:i+2]) + " " + joinRaw(arguments[i+2:]))
	}
	return arguments, ""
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
	return option == "--command" || ok && len(letters) <= 4 && leadingWord(letters) == letters && strings.Contains(letters, "c")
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
	return arguments[:start], nested + " " + joinRaw(arguments[end:])
}

// windowsLaunchers have a command line among their arguments, either as one argument or as their last ones.
var windowsLaunchers = newSet("wmic winrs runas forfiles schtasks at psexec conhost pcalua scriptrunner nircmd nsudo " +
	"invoke-wmimethod")

// readWindowsLauncher adds the commands that a Windows program is given to run. Its results are those of readArguments.
func (b *builder) readWindowsLauncher(name string, c *command) (arguments []word, nested string) {
	arguments = c.words[1:]
	hasUnknown := slices.ContainsFunc(arguments, func(w word) bool { return w.isUnknown || w.hasCode })
	switch name {
	case "cmd":
		b.evaluatesData = b.evaluatesData || hasUnknown
		return b.readCmdArguments(arguments)
	case "powershell":
		b.evaluatesData = b.evaluatesData || hasUnknown
		return b.readPowerShellArguments(arguments)
	case "invoke-expression":
		code := withoutLeadingOptions(arguments)
		b.evaluatesData = b.evaluatesData || hasUnknown || len(code) == 0
		if text := joinTexts(code); !slices.ContainsFunc(code, func(w word) bool { return w.hasCode }) {
			b.addPayload(b.addNested(len(text), func() string { return b.addPowerShell(text) }))
		}
	case "start", "call", "start-process":
		b.addEmbeddedLine(joinStartedLine(name, arguments))
	default:
		b.addEmbeddedCommands(name, arguments)
	}
	return arguments, ""
}

// addEmbeddedLine adds the calls of a command line that stays in the text of the command around it.
func (b *builder) addEmbeddedLine(line string) {
	b.addNested(len(line), func() string { return b.addWindowsLine(line) })
}

// addEmbeddedCommands looks for command lines in the arguments of any program. That of a shell is recognized anywhere.
func (b *builder) addEmbeddedCommands(name string, arguments []word) {
	isLauncher := windowsLaunchers[name]
	for i, argument := range arguments {
		text := argument.text
		if argument.hasCode {
			continue
		}
		if inner := program.Name(text); inner == "cmd" || inner == "powershell" || inner == "pwsh" {
			if i+1 < len(arguments) {
				b.addEmbeddedLine(joinRaw(arguments[i:]))
			}
			return
		}
		switch start := findShellCall(text); {
		case start >= 0:
			b.addEmbeddedLine(text[start:])
		case !isLauncher:
		case strings.Contains(text, " "):
			b.addEmbeddedLine(text)
		case name != "schtasks" && name != "wmic" && isLetter(byteAt(text, 0)) && i < maxLauncherWords:
			// It is not known which word is the program, so each is tried.
			b.addEmbeddedLine(joinRaw(arguments[i:]))
			return
		}
	}
}

// maxLauncherWords limits the arguments of a launcher that may stand before its command.
const maxLauncherWords = 12

// findShellCall returns where a text calls cmd or PowerShell with arguments, or -1.
func findShellCall(text string) int {
	if !strings.Contains(text, " ") {
		return -1
	}
	first := -1
	for i := len(text) - 1; i >= 0; i-- {
		if c := text[i] | 0x20; c != 'c' && c != 'p' || isAlphanumeric(byteAt(text, i-1)) {
			continue
		}
		for _, call := range []string{"cmd /", "cmd.exe /", "powershell -", "powershell.exe ", "powershell /", "pwsh -"} {
			if strutil.HasPrefixFold(text[i:], call) {
				first = i
			}
		}
	}
	return first
}

var startProcessValueOptions = newSet("-windowstyle -verb -workingdirectory -credential -redirectstandardoutput " +
	"-redirectstandarderror -redirectstandardinput -erroraction")

// joinStartedLine returns the command line that start, call or Start-Process runs.
func joinStartedLine(name string, arguments []word) string {
	if name != "start-process" {
		if name == "start" && len(arguments) > 1 && strings.HasPrefix(arguments[0].raw, `"`) {
			arguments = arguments[1:] // the window's title
		}
		for len(arguments) > 0 && strings.HasPrefix(arguments[0].text, "/") {
			arguments = arguments[1:]
		}
		return joinRaw(arguments)
	}
	var parts []string
	for i := 0; i < len(arguments); i++ {
		w := arguments[i]
		switch option := strings.ToLower(w.raw); {
		case option == "-filepath" && i+1 < len(arguments):
			i++
			parts = slices.Insert(parts, 0, arguments[i].raw)
		case startProcessValueOptions[option]:
			i++
		case slices.Contains(parametersByCmdlet[name], strings.TrimPrefix(option, "-")) && option[0] == '-':
		case len(parts) == 0 && (i == 0 || !strings.EqualFold(arguments[i-1].raw, "-argumentlist")):
			parts = append(parts, w.raw)
		default:
			parts = append(parts, w.text)
		}
	}
	return strings.Join(parts, " ")
}
