package logrules

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// In these forms, CODE stands for a command, and the other words in capitals for that command in some form of quoting.
var (
	powerShellForms = []string{
		"CODE", "# it's tidy\nCODE", "<# a\nb #> CODE", "$a = 1\r\nCODE", "Get-Date\n$b = 'c'\nWrite-Host $b\nCODE\nGet-Location\nsleep 1",
		"if ($true) {\nCODE\n}", "if (1 -eq 2) { Get-Date } else { CODE }", "try { CODE } catch {}", "& {CODE}",
		"function Update-Cache { CODE }\nUpdate-Cache", "Invoke-Command -ScriptBlock { CODE }", "iex LITERAL",
	}
	powerShellLaunchers = []string{
		"powershell.exe -NoProfile -Command ARGUMENT", "powershell.exe & {TOGGLED}", `powershell.exe -ep bypass "TRIPLED"`,
		`pwsh.exe -c "DOUBLED"`, "powershell.exe -enc ENCODED",
	}
	cmdForms = []string{
		"CODE", "rem tidy up\r\nCODE", "echo start & ver & CODE & echo done", "ver && (CODE)", "if 1==1 CODE", `if exist C:\Windows (CODE)`,
		`if "a"=="b" (ver) else (CODE)`, "for %z in (1) do @CODE", `start "" /b CODE`, "call CODE",
	}
	cmdLaunchers     = []string{"cmd.exe /c CODE", `cmd.exe /d /s /c "CODE"`}
	programLaunchers = []string{
		"wmic.exe process call create ARGUMENT", "conhost.exe --headless CODE", `psexec.exe -accepteula -u admin -p secret -d CODE`,
		"runas.exe /user:admin ARGUMENT", `forfiles.exe /p C:\Windows /m win.ini /c ARGUMENT`,
	}
	shellForms = []string{
		"CODE", "# it's tidy\nCODE", "a=1\nCODE", "date\necho start\nCODE\nsleep 1\necho done", "if true; then\nCODE\nfi",
		"if [ 1 -eq 2 ]; then date; else CODE\nfi", "true && ( CODE )", "f() { CODE\n}; f", "eval SINGLE", "bash -c DOUBLE",
		"bash <<'END'\nCODE\nEND", "printf %s SINGLE | bash",
	}
	shellLaunchers = []string{
		"sh -c", "sh -c --", "bash -c -e", "bash --norc -o pipefail -lc", "sudo -Hu root -- sh -c", "su - root -c", "env A=1 nohup bash -c",
		"timeout -s KILL 9 setsid sh -c", "busybox sh -c", "flock /run/a.lock -c", "runuser -u root -- sh -c", "tmux new -d",
	}
)

var (
	backslashesAndQuote = regexp.MustCompile(`(\\*)"`)
	placeholder         = regexp.MustCompile(`CODE|LITERAL|ARGUMENT|TOGGLED|TRIPLED|DOUBLED?|ENCODED|SINGLE`)
	doubleQuoteEscaper  = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")
	quotedOrCmdOperator = regexp.MustCompile(`"[^"]*"?|[&|<>()^]`)
)

func fillForm(form, code string) string {
	escapeQuotes := func(quote string) string {
		trailing := code[len(strings.TrimRight(code, `\`)):]
		return backslashesAndQuote.ReplaceAllString(code, "$1$1"+quote) + trailing
	}
	return placeholder.ReplaceAllStringFunc(form, func(name string) string {
		switch name {
		case "LITERAL":
			return "'" + strings.ReplaceAll(code, "'", "''") + "'"
		case "ARGUMENT":
			return `"` + escapeQuotes(`\"`) + `"`
		case "TOGGLED":
			return escapeQuotes(`\""`)
		case "TRIPLED":
			return escapeQuotes(`"""`)
		case "DOUBLED":
			return escapeQuotes(`""`)
		case "ENCODED":
			wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(code))) // it fails only for other types
			return base64.StdEncoding.EncodeToString(wide)
		case "SINGLE":
			return "'" + strings.ReplaceAll(code, "'", `'\''`) + "'"
		case "DOUBLE":
			return `"` + doubleQuoteEscaper.Replace(code) + `"`
		}
		return code
	})
}

// combine calls use with each form and each launcher at least once. turn varies which of them meet.
func combine(forms, launchers []string, turn int, use func(form, launcher string)) {
	for i := range max(len(forms), len(launchers)) {
		use(forms[i%len(forms)], launchers[(i+turn)%len(launchers)])
	}
}

func escapeForCmd(line string) string {
	return quotedOrCmdOperator.ReplaceAllStringFunc(line, func(text string) string {
		if text[0] == '"' {
			return text
		}
		return "^" + text
	})
}

// withProcess returns the sample's event as the start of another program by the same parent.
func (s commandSample) withProcess(executable, line string) *event.Event {
	e := s.withText(line)
	originalName, _ := event.LookupAlias("OriginalFileName")
	for _, name := range []event.Name{event.ProcessExecutable, event.ProcessName, originalName} {
		e.Remove(name)
	}
	e.Str(event.ProcessExecutable, executable)
	return e
}

// listWindowsLaunches returns events that run the sample's command in other ways. process is the event for a script's process.
func (s commandSample) listWindowsLaunches(process commandSample, turn int) (events []*event.Event) {
	start := func(launcher, code string) {
		name, _, _ := strings.Cut(launcher, " ")
		events = append(events, process.withProcess(`C:\Windows\System32\`+name, fillForm(launcher, code)))
	}
	code := s.text()
	if s.isScript() {
		for _, form := range powerShellForms {
			events = append(events, s.withText(fillForm(form, code)))
		}
	} else {
		process = s
		path, arguments := cmdline.CutProgram(code, "")
		combine(cmdForms, cmdLaunchers, turn, func(form, launcher string) { start(launcher, fillForm(form, escapeForCmd(code))) })
		for _, launcher := range programLaunchers {
			start(launcher, code)
		}
		started := "Start-Process " + fillForm("LITERAL", path) + fillForm(" -ArgumentList LITERAL", strings.TrimSpace(arguments))
		start(powerShellLaunchers[0], started)
		code = fillForm("& LITERAL", path) + arguments
		if strings.ContainsAny(arguments, "&|<>(){};$'`@") || strings.Contains(arguments, `\"`) {
			code = started
		}
	}
	combine(powerShellForms, powerShellLaunchers, turn, func(form, launcher string) { start(launcher, fillForm(form, code)) })
	return events
}

// joinedScript matches a line in which a log has joined a script to the other arguments of its interpreter.
var joinedScript = regexp.MustCompile(`(?s)^(\S*(?:sh|python\d?|perl|php|ruby|node)(?: -[\w:]+)*? -[cer]) (?:-- )?([^'"].*)`)

// shellCode returns the sample's command as one would type it.
func (s commandSample) shellCode() string {
	var arguments []string
	for _, field := range s.event.Fields() {
		if field.Name() == event.ProcessArgs {
			arguments = append(arguments, fillForm("SINGLE", string(s.event.Raw(&field))))
		}
	}
	parts := joinedScript.FindStringSubmatch(s.text())
	switch {
	case arguments != nil:
		return strings.Join(arguments, " ")
	case parts == nil:
		return s.text()
	case program.KindOf(strings.Fields(parts[1])[0], "") == program.Shell:
		return parts[2]
	}
	return parts[1] + fillForm(" SINGLE", parts[2])
}

func (s commandSample) listLinuxLaunches(turn int) (events []*event.Event) {
	code := s.shellCode()
	combine(shellForms, shellLaunchers, turn, func(form, launcher string) {
		arguments := append(strings.Fields(launcher), fillForm(form, code))
		// Some logs keep the arguments apart, and others only a line.
		joined := s.withProcess("/usr/bin/"+arguments[0], launcher+fillForm(" SINGLE", fillForm(form, code)))
		apart := joined.Clone()
		apart.Strs(event.ProcessArgs, arguments)
		events = append(events, joined, apart)
	})
	return events
}

var levelOrder = []string{"no match", "informational", "low", "medium", "high", "critical"}

// rulesAboutTheProcess need the account, the file or the exact line of a process. Only its own event shows these, so they
// must match that event below each launcher.
var rulesAboutTheProcess = []string{
	"windows-dcom-execution", "windows-empty-host-process", "windows-system-name-misplaced", "windows-system-shell",
}

// launcherPaths holds the usual places of the launchers that are not in System32.
var launcherPaths = map[string]string{
	"pwsh":   `C:\Program Files\PowerShell\7\pwsh.exe`,
	"psexec": `C:\Program Files\Sysinternals\psexec.exe`,
}

// listChildren returns the events of the sample's process below a launcher, in the ways that launchers pass on a line.
func (s commandSample) listChildren(launcher *event.Event) (events []*event.Event) {
	path, arguments := cmdline.CutProgram(s.text(), "")
	parent := launcher.Text(event.ProcessExecutable)
	for _, line := range []string{s.text(), `"` + path + `"  ` + arguments, program.Name(path) + arguments} {
		e := s.withText(line)
		for _, name := range []event.Name{event.ProcessParentExecutable, event.ProcessParentName, event.ProcessParentCommandLine} {
			e.Remove(name)
		}
		e.Str(event.ProcessParentExecutable, cmp.Or(launcherPaths[program.Name(parent)], parent))
		e.Str(event.ProcessParentCommandLine, launcher.Text(event.ProcessCommandLine))
		events = append(events, e)
	}
	return events
}

// rulesAboutSpelling judge a line as it was written. They take every form that leaves the sample's text as it is.
var rulesAboutSpelling = []string{"windows-command-disguised", "windows-file-name-reversed"}

// rulesAboutScriptBlocks read only event 4104. On a command line, another rule reports the same act.
var rulesAboutScriptBlocks = []string{"windows-installer-fetched", "windows-autostart-added", "windows-powershell-harmful-setting"}

func TestRulesAboutCommandsHoldInScriptsAndLaunchers(t *testing.T) {
	set, _ := sigma.Compile(Files(nil), rule.Options{}) // another test checks that none is refused
	evaluator := set.NewEvaluator()
	counter := set.NewCounter()
	findLevel := func(name string, e *event.Event) (level int) {
		evaluator.Find(e, counter, func(f sigma.Finding) {
			if f.Rule.Key() == name {
				level = slices.Index(levelOrder, f.Level())
			}
		})
		// A rule that only feeds a correlation gives no finding.
		if level == 0 && slices.Contains(matchingRules(evaluator, e), name) {
			return 1
		}
		return level
	}
	process := newMentioner(t).process
	for _, s := range readCommandSamples(t, evaluator) {
		// An informational rule counts starts for a correlation, and would count a launcher's command twice.
		want := findLevel(s.rule, s.event)
		if levelOrder[want] == "informational" {
			continue
		}
		var events []*event.Event
		if turn := len(s.text()); s.isWindows {
			events = s.listWindowsLaunches(process, turn)
		} else {
			events = s.listLinuxLaunches(turn)
		}
		if slices.Contains(rulesAboutTheProcess, s.rule) {
			var children []*event.Event
			for _, launcher := range events {
				children = append(children, s.listChildren(launcher)...)
			}
			events = children
		}
		if slices.Contains(rulesAboutScriptBlocks, s.rule) {
			events = events[:len(powerShellForms)]
		}
		if slices.Contains(rulesAboutSpelling, s.rule) {
			events = slices.DeleteFunc(events, func(e *event.Event) bool { return !strings.Contains(e.Text(s.field), s.text()) })
		}
		count := len(events)
		missed := slices.DeleteFunc(events, func(e *event.Event) bool { return findLevel(s.rule, e) >= want })
		if len(missed) > 0 {
			e := missed[0]
			t.Errorf("%s: got %s, want %s, in %d of %d forms such as %q", s.rule, levelOrder[findLevel(s.rule, e)], levelOrder[want],
				len(missed), count, e.Text(event.ProcessCommandLine)+e.Text(event.PowershellFileScriptBlockText))
		}
	}
}
