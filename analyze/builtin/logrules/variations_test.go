package logrules

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/program"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/siem/offline/logreader"
)

// commandSample is the event of a test case that a rule matches because of its command line or script.
type commandSample struct {
	rule      string
	event     *event.Event
	field     event.Name
	isWindows bool
}

func (s commandSample) text() string { return s.event.Text(s.field) }

func (s commandSample) isScript() bool { return s.field == event.PowershellFileScriptBlockText }

func (s commandSample) withText(text string) *event.Event {
	e := s.event.Clone()
	e.Remove(s.field)
	e.Remove(event.ProcessArgs)
	e.Str(s.field, text)
	return e
}

func matchingRules(evaluator *sigma.Evaluator, e *event.Event) (names []string) {
	evaluator.Evaluate(e, func(r *sigma.Rule) { names = append(names, r.Key()) })
	return names
}

func readEvents(t *testing.T, lines []string) (events []*event.Event) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "cases.log")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "")), 0o600); err != nil {
		t.Fatal(err)
	}
	err := logreader.ReadLogsAsNode(file, func(e *event.Event) { events = append(events, e.Clone()) })
	if err != nil || len(events) != len(lines) {
		t.Fatalf("%d events of %d lines: %v", len(events), len(lines), err)
	}
	return events
}

func readCommandSamples(t *testing.T, evaluator *sigma.Evaluator) (samples []commandSample) {
	t.Helper()
	linesByIsJSON := map[bool][]string{}
	for _, c := range readCases(t) {
		if c.sign == "+" {
			isJSON := c.lines[0][0] == '{'
			linesByIsJSON[isJSON] = append(linesByIsJSON[isJSON], c.lines...)
		}
	}
	for _, lines := range linesByIsJSON {
		for _, e := range readEvents(t, lines) {
			s := commandSample{event: e, field: event.ProcessCommandLine}
			s.isWindows = e.Find(event.WinlogChannel) != nil && !strings.HasPrefix(e.Text(event.WinlogChannel), "Linux")
			if e.Find(event.PowershellFileScriptBlockText) != nil {
				s.field = event.PowershellFileScriptBlockText
			}
			if s.text() == "" {
				continue
			}
			withoutCommand := matchingRules(evaluator, s.withText("x y"))
			for _, s.rule = range matchingRules(evaluator, e) {
				if !slices.Contains(withoutCommand, s.rule) {
					samples = append(samples, s)
				}
			}
		}
	}
	return samples
}

var (
	wordPattern      = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)
	plainOperand     = regexp.MustCompile(`^[A-Za-z][\w.\\:-]*$|^/[\w./-]+/[\w.-]+$`)
	optionCluster    = regexp.MustCompile(`^-[a-zA-Z]{2,3}$`)
	writableLocation = regexp.MustCompile(`(?i)(\\Users\\Public\\|\\Temp\\|\\ProgramData\\|` +
		`(?:^| )(?:/var)?/tmp/|/dev/shm/)([\w.-]+(?:[ ",]|$))`)
)

// The arguments of these programs are a command or a query, in which order and quotes have a meaning.
var orderedPrograms = strings.Fields("wmic netsh find forfiles psexec winrs runas at sudo docker nsenter mshta rundll32 " +
	"conhost pcalua ntdsutil diskshadow start wsl")

// hasFreeArguments reports whether a line is one call of a program, whose options may come in any order.
func hasFreeArguments(words []string) bool {
	name := program.Name(strings.Trim(words[0], `"`))
	kind := program.KindOf(name, "")
	runsCode := kind == program.Shell || kind == program.Interpreter || kind == program.ScriptHost
	return !runsCode && !slices.Contains(orderedPrograms, name) && !strings.ContainsAny(strings.Join(words, " "), "|&;<>(){}=$\n")
}

// swapOptions exchanges the first two options, each with its values.
func swapOptions(s commandSample, words []string) []string {
	var starts []int
	for i, word := range words[1:] {
		if word[0] == '-' || word[0] == '/' && s.isWindows {
			starts = append(starts, i+1)
		}
	}
	// The words after the last option may be operands.
	if len(starts) > 0 && starts[len(starts)-1] == len(words)-1 {
		starts = append(starts, len(words))
	}
	if len(starts) < 3 {
		return words
	}
	return slices.Concat(words[:starts[0]], words[starts[1]:starts[2]], words[starts[0]:starts[1]], words[starts[2]:])
}

// respellOptions writes Windows' switches with a dash, and Linux's clusters of letters as single options.
func respellOptions(s commandSample, words []string) []string {
	respelled := words[:1:1]
	for _, word := range words[1:] {
		switch {
		case s.isWindows && word[0] == '/' && strings.Count(word, "/") == 1:
			word = "-" + word[1:]
		case !s.isWindows && optionCluster.MatchString(word):
			word = "-" + strings.Join(strings.Split(word[1:], ""), " -")
		}
		respelled = append(respelled, word)
	}
	return respelled
}

func quoteOperands(_ commandSample, words []string) []string {
	quoted := slices.Clone(words)
	for i := 1; i < len(words); i++ {
		if plainOperand.MatchString(words[i]) {
			quoted[i] = `"` + words[i] + `"`
		}
	}
	return quoted
}

// listVariations returns other ways to write the sample's command, by name.
func (s commandSample) listVariations() map[string]string {
	text := s.text()
	variations := map[string]string{}
	words := wordPattern.FindAllString(text, -1)
	if hasFreeArguments(words) {
		for name, vary := range map[string]func(commandSample, []string) []string{
			"order": swapOptions, "spelling": respellOptions, "quotes": quoteOperands,
		} {
			variations[name] = strings.Join(vary(s, words), " ")
		}
	}
	// A block and an assignment have no output to redirect, and some rules are about a program without arguments.
	if len(words) > 1 && !strings.HasSuffix(text, "}") && !(s.isScript() && strings.Contains(text, " = '")) {
		variations["redirection"] = text + " 2>&1"
	}
	separator := "/"
	if s.isWindows {
		separator = `\`
	}
	variations["subfolder"] = writableLocation.ReplaceAllString(text, "${1}sub"+separator+"${2}")
	if s.isScript() {
		variations["comments"] = "<# help #>\n" + text + "\n# done"
	}
	return variations
}

func newProcessEvent(template *event.Event, executable string, line string, arguments ...string) *event.Event {
	e := &event.Event{Head: template.Head}
	for _, name := range []event.Name{event.LogsourceProduct, event.LogsourceService, event.LogsourceCategory} {
		e.Str(name, template.Text(name))
	}
	e.Str(event.ProcessExecutable, executable)
	e.Str(event.ProcessCommandLine, line)
	e.Strs(event.ProcessArgs, arguments)
	return e
}

// mentioner writes events that only mention a command.
type mentioner struct{ script, process commandSample }

func newMentioner(t *testing.T) mentioner {
	events := readEvents(t, []string{
		`{"Channel":"Microsoft-Windows-PowerShell/Operational","EventID":4104,"Computer":"pc1","ScriptBlockText":"x"}` + "\n",
		`{"Channel":"Security","EventID":4688,"Computer":"pc1","NewProcessName":"C:\\Windows\\System32\\findstr.exe",` +
			`"CommandLine":"x","ParentProcessName":"C:\\Windows\\System32\\cmd.exe"}` + "\n",
	})
	return mentioner{
		script:  commandSample{event: events[0], field: event.PowershellFileScriptBlockText},
		process: commandSample{event: events[1], field: event.ProcessCommandLine},
	}
}

func (m mentioner) listMentions(s commandSample) map[string]*event.Event {
	text := s.text()
	comment := "# " + strings.ReplaceAll(text, "\n", "\n# ")
	if s.isWindows {
		quoted := "'" + strings.ReplaceAll(text, "'", "''") + "'"
		return map[string]*event.Event{
			"comment": m.script.withText(comment + "\nGet-Date"),
			"printed": m.script.withText("Write-Host " + quoted),
			"pattern": m.script.withText("Select-String -Path a.log -Pattern " + quoted),
			"findstr": m.process.withText(`findstr /c:"` + strings.ReplaceAll(text, `"`, `\"`) + `" a.log`),
		}
	}
	run := func(arguments ...string) *event.Event {
		return newProcessEvent(s.event, "/usr/bin/"+arguments[0], strings.Join(arguments, " "), arguments...)
	}
	quoted := "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	return map[string]*event.Event{
		"comment": run("bash", "-c", "date "+comment),
		"printed": run("bash", "-c", "echo "+quoted),
		"pattern": run("grep", "-r", "-e", text, "/var/log"),
		"piped":   run("bash", "-c", "ps aux | grep -F -- "+quoted),
	}
}

// commandFields matches a rule's use of a field that holds a command or a part of one.
var commandFields = regexp.MustCompile(`\b(Command|CommandLine|ScriptBlockText|Tool|Tools|Arguments|Output)[|:]`)

// rulesWithoutCommandSample use a command only to exempt something, or read it from a service, a host or SQL's audit.
var rulesWithoutCommandSample = []string{
	"windows-base-service-or-task-by-user", "windows-browser-shell", "windows-system-tool-starts-shell",
	"windows-wmi-started-shell", "windows-powershell-in-other-process", "windows-remote-control", "windows-sql-login-created",
}

// listRulesWith returns the names of the rules whose text matches a pattern.
func listRulesWith(pattern *regexp.Regexp) (names []string) {
	for _, file := range Files(nil) {
		for document := range strings.SplitSeq(string(file.Text), "\n---\n") {
			if pattern.MatchString(document) {
				names = append(names, regexp.MustCompile(`(?m)^name: (.*)`).FindStringSubmatch(document)[1])
			}
		}
	}
	return names
}

func TestRulesAboutCommandsSeeVariationsAndIgnoreMentions(t *testing.T) {
	set, _ := sigma.Compile(Files(nil), rule.Options{}) // another test checks that none is refused
	evaluator := set.NewEvaluator()
	mentions := newMentioner(t)
	// For these rules, such as that about looking for passwords, the search itself is the act.
	searchRules := listRulesWith(regexp.MustCompile(`SearchPattern[|:]`))
	isTested := map[string]bool{}
	for _, s := range readCommandSamples(t, evaluator) {
		isTested[s.rule] = true
		for name, text := range s.listVariations() {
			if !slices.Contains(matchingRules(evaluator, s.withText(text)), s.rule) {
				t.Errorf("%s misses the variation %q: %s", s.rule, name, text)
			}
		}
		for name, e := range mentions.listMentions(s) {
			isSearch := name != "comment" && name != "printed"
			for _, matched := range matchingRules(evaluator, e) {
				if !isSearch || !slices.Contains(searchRules, matched) {
					t.Errorf("%s takes the mention %q for an act: %s", matched, name, s.text())
				}
			}
		}
	}
	for _, name := range listRulesWith(commandFields) {
		if !isTested[name] && !slices.Contains(rulesWithoutCommandSample, name) {
			t.Errorf("%s lacks a case with a command line or a script", name)
		}
	}
}
