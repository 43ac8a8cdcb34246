package cmdline

import (
	"slices"
	"strings"

	"fengsui/analyze/program"
	"fengsui/internal/strutil"
)

// windowsLaunchers have a command line among their arguments, either as one argument or as their last ones. The values are
// their options that take the next argument for something else.
var windowsLaunchers = splitValues(map[string]string{
	"psexec": "u p n r w a g", "conhost": "width height signal server", "forfiles": "p m d", "pcalua": "d", "wt": "d p w",
	"schtasks": "tn ru", "gsudo": "u i", "wmic": "", "winrs": "", "runas": "", "at": "", "scriptrunner": "", "nircmd": "", "nsudo": "",
	"sudo": "", "wsl": "d u cd distribution user", "invoke-wmimethod": "class path name computername credential namespace",
})

// launcherVerbs are the operands of launchers that stand before the command.
var launcherVerbs = newSet("exec execmd elevate hide show new-tab run win32_process create")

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
		return b.readPowerShellArguments(c)
	case "invoke-expression":
		code := withoutLeadingOptions(arguments)
		b.evaluatesData = b.evaluatesData || hasUnknown || len(code) == 0
		if text := joinTexts(code); !slices.ContainsFunc(code, func(w word) bool { return w.hasCode }) {
			b.addPayload(b.addNested(len(text), func() string { return b.addPowerShell(text) }))
		}
	case "start", "call":
		start := findStartedCommand(name, arguments)
		return arguments[:start], b.addWrapped(c, splitWindowsLine(joinRaw(arguments[start:])))
	case "start-process":
		b.addEmbeddedLine(joinStartedLine(arguments))
	case "new-scheduledtaskaction":
		values := BindParameters(textsOf(arguments), "execute", "argument")
		b.addEmbeddedLine(newPowerShellWord(values[0]).raw + " " + values[1])
	case "pcalua":
		if i := slices.IndexFunc(arguments, func(w word) bool { return w.text == "-c" }); i > 0 && i == len(arguments)-2 {
			b.addEmbeddedLine(arguments[i-1].raw + " " + arguments[i+1].text)
		} else if i > 0 {
			b.addEmbeddedLine(arguments[i-1].raw + " " + joinRaw(arguments[i+1:]))
		} else {
			b.addEmbeddedCommands(name, arguments)
		}
	case "mshta", "rundll32":
		b.addScriptHostCommands(arguments)
		b.addEmbeddedCommands(name, arguments)
	default:
		if program.Describe(name).Kind == program.Interpreter {
			b.addInlineCommands(joinTexts(arguments))
		}
		b.addEmbeddedCommands(name, arguments)
	}
	return arguments, ""
}

// addScriptHostCommands adds the commands that mshta or rundll32 starts.
func (b *builder) addScriptHostCommands(arguments []word) {
	for _, match := range scriptHostCommand.FindAllStringSubmatch(joinRaw(arguments), maxArguments) {
		b.addEmbeddedLine(match[1] + match[2])
	}
	if len(arguments) > 1 && strings.HasSuffix(strings.ToLower(arguments[0].text), "shellexec_rundll") {
		b.addEmbeddedLine(arguments[1].raw + " " + joinTexts(arguments[2:]))
	}
}

// addEmbeddedLine adds the calls of a command line that stays in the text of the command around it.
func (b *builder) addEmbeddedLine(line string) {
	b.addNested(len(line), func() string { return b.addWindowsLine(line) })
}

// addEmbeddedCommands looks for command lines in the arguments of any program. That of a shell is recognized anywhere.
func (b *builder) addEmbeddedCommands(name string, arguments []word) {
	valueOptions, isLauncher := windowsLaunchers[name]
	for i, argument := range arguments {
		text := argument.text
		isValue := isLauncher && i > 0 && isOneOf(byteAt(arguments[i-1].text, 0), "-/") &&
			slices.Contains(valueOptions, strings.ToLower(strings.TrimLeft(arguments[i-1].text, "-/")))
		if argument.hasCode || isValue {
			continue
		}
		if line, _, hasFolder := strings.Cut(argument.raw, `","`); name == "wmic" && hasFolder {
			text = strings.TrimPrefix(line, `"`)
		}
		if inner := program.Name(text); (inner == "cmd" || inner == "powershell" || inner == "pwsh") && !isCommandLine(text) {
			if i+1 < len(arguments) {
				b.addEmbeddedLine(joinRaw(arguments[i:]))
			}
			return
		}
		switch start := findShellCall(text); {
		case isLauncher && isCommandLine(text):
			b.addEmbeddedLine(text)
		case start >= 0:
			b.addEmbeddedLine(text[start:])
		case !isLauncher, launcherVerbs[strings.ToLower(text)]:
		case name == "wmic" && i > 0 && strings.EqualFold(arguments[i-1].text, "create"):
			b.addEmbeddedLine(strings.Trim(joinRaw(arguments[i:]), "'"))
			return
		case name != "schtasks" && name != "wmic" && isProgramOperand(text) && i < maxLauncherWords:
			b.addEmbeddedLine(joinRaw(arguments[i:]))
			return
		}
	}
}

// isProgramOperand reports whether a launcher's argument may be a program. Options, hosts, numbers and times are not.
func isProgramOperand(text string) bool {
	return !isOneOf(byteAt(text, 0), `-/\@`) && strings.Trim(text, "0123456789:") != "" && !isNumber(text)
}

// isCommandLine reports whether an argument is a program with arguments, and not only a path with spaces or an option.
func isCommandLine(text string) bool {
	isPath := startsWindowsPath(text) && windowsPathLength(text) == len(text) && strings.HasSuffix(text, ".exe")
	first, _, hasSpace := strings.Cut(text, " ")
	return hasSpace && !isPath && !isOneOf(text[0], "-/") && !strings.Contains(first, "=") && (text[0] != '\'' || strings.Count(text, "'") > 1)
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

// findStartedCommand returns the index of the argument with which the command of start or call begins.
func findStartedCommand(name string, arguments []word) int {
	hasTitle := name == "call"
	for i := 0; i < len(arguments); i++ {
		switch w := arguments[i]; {
		case slices.Contains([]string{"/d", "/node", "/affinity"}, strings.ToLower(w.raw)):
			i++
		case strings.HasPrefix(w.raw, "/"):
		case !hasTitle && strings.HasPrefix(w.raw, `"`) && i+1 < len(arguments) && !strings.HasSuffix(w.text, ".exe"):
			hasTitle = true
		default:
			return i
		}
	}
	return len(arguments)
}

// joinStartedLine returns the command line that Start-Process runs.
func joinStartedLine(arguments []word) string {
	var parts []string
	for i := 0; i < len(arguments); i++ {
		w := arguments[i]
		switch option := strings.ToLower(w.raw); {
		case w.isString && len(parts) > 0:
			parts = append(parts, w.text)
		case option == "-filepath" && i+1 < len(arguments):
			i++
			parts = slices.Insert(parts, 0, arguments[i].raw)
		case startProcessValueOptions[option]:
			i++
		case slices.Contains(parametersByCmdlet["start-process"], strings.TrimPrefix(option, "-")) && option[0] == '-':
		case len(parts) == 0 && (i == 0 || !strings.EqualFold(arguments[i-1].raw, "-argumentlist")):
			parts = append(parts, w.raw)
		case i > 1 && len(parts) == 1 && arguments[i-2].raw == "-argumentlist":
			parts = slices.Insert(parts, 0, w.raw)
		default:
			parts = append(parts, w.text)
		}
	}
	return strings.Join(parts, " ")
}
