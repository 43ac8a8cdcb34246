package sigma_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/valyala/fastjson"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/windows"
)

const (
	regAddEvent = `{"EventID":1,"Channel":"Microsoft-Windows-Sysmon/Operational","Image":"C:\\cmd.exe",` +
		`"OriginalFileName":"Cmd.Exe","CommandLine":"cmd /c r^eg add hklm\\a /v b /d 1 & reg add hklm\\c /v d /d 2"}`
	bare4688Event = `{"EventID":4688,"Channel":"Security","NewProcessName":"C:\\net.exe"}`
	scriptEvent   = `{"EventID":4104,"Channel":"Microsoft-Windows-PowerShell/Operational","ScriptBlockText":"ls",` +
		`"Path":"a.ps1"}`
	newUserEvent = `{"EventID":4720,"Channel":"Security"}`
)

func compileRule(t *testing.T, source, detection string) *sigma.Set {
	t.Helper()
	text := "title: t\nlogsource: {" + source + "}\ndetection: {" + detection + "}\n"
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	return set
}

func TestRulesOverActivities(t *testing.T) {
	for _, c := range []struct {
		category, detection, event string
		want                       int
	}{
		{"command", `a: {Command|contains: reg add, Disguises: caret, EventID: 1}, condition: a`, regAddEvent, 1},
		{"command, service: security", `a: {Command|contains: reg add}, condition: a`, regAddEvent, 0},
		{"command", `a: [/c reg add], condition: a`, regAddEvent, 0}, // keywords see only the event
		{"command", `a: {Path: a.ps1}, condition: a`, scriptEvent, 1},
		{"registry_write", `a: {Key|startswith: hklm}, condition: a`, regAddEvent, 1},
		{"registry_write", `a: {Key|endswith: d, Value|gt: 1}, condition: a`, regAddEvent, 1},
		{"registry_write", `a: {Key|endswith: b, Value: 2}, condition: a`, regAddEvent, 0},
		{"service_creation", `a: {Service: x}, condition: not a`, regAddEvent, 0},
		{"process_creation", `a: {Program|fieldref: OriginalProgram}, condition: a`, regAddEvent, 1},
		{"process_creation", `a: {Program: net}, b: {OriginalProgram: net}, condition: a or b`, bare4688Event, 1},
		{"process_creation", `a: {Program: net}, b: {ParentProgram: x}, condition: a and not b`, bare4688Event, 0},
		{"process_creation", `a: {Program: net}, b: {Command: x}, condition: a and not b`, bare4688Event, 0},
		{"activity", `a: {Activity: registry_write}, b: {Program: cmd}, condition: a or b`, regAddEvent, 1},
		{"activity", `a: {Key: x}, b: {EventID: 4720}, condition: a or b`, newUserEvent, 1},
		{"activity", `a: {Path: a.ps1}, condition: a`, scriptEvent, 0},
		{"ps_script", `a: {Command|exists: true}, condition: a`, scriptEvent, 0},
	} {
		set := compileRule(t, "product: windows, category: "+c.category, c.detection)
		var e event.Event
		windows.Object(&e, fastjson.MustParse(c.event))
		before := string(e.AppendJSON(nil))
		got := 0
		set.NewEvaluator().Find(&e, set.NewCounter(), func(f sigma.Finding) {
			got++
			if quoted := string(f.Event.AppendJSON(nil)); quoted != before {
				t.Errorf("%s: the finding quotes %s", c.detection, quoted)
			}
		})
		if got != c.want {
			t.Errorf("%s, %s: %d findings, want %d", c.category, c.detection, got, c.want)
		}
	}
}

func TestValuesOfOneCallDoNotMatchForAnother(t *testing.T) {
	const detection = `a: {Tool: tar, Arguments|contains: secret}, b: {Arguments: -t}, condition: a and not b`
	set := compileRule(t, "product: linux, category: command", detection)
	// So many calls make the evaluator drop the values of earlier ones.
	var manyCalls strings.Builder
	for i := range 200 {
		fmt.Fprintf(&manyCalls, "tar -t secret%d; ", i)
	}
	for line, want := range map[string]bool{
		"cat secret; tar x":               false,
		"tar x; cat secret":               false,
		"cat secret; tar secret":          true,
		"tar -t secret; tar secret":       true,
		"tar secret -t; tar":              false,
		manyCalls.String() + "tar x":      false,
		manyCalls.String() + "tar secret": true,
	} {
		var e event.Event
		e.Str(event.LogsourceProduct, "linux")
		e.Str(event.LogsourceService, "cron")
		e.Str(event.ProcessCommandLine, line)
		got := false
		set.NewEvaluator().Evaluate(&e, func(*sigma.Rule) { got = true })
		if got != want {
			t.Errorf("%s: got %t, want %t", line, got, want)
		}
	}
}

func TestLinuxCommand(t *testing.T) {
	const detection = `a: {Command|cased: cat -A x, Program: cat}, condition: a`
	set := compileRule(t, "product: linux, category: command", detection)
	for service, want := range map[string]bool{"sudo": true, "cron": true, "auditd": true, "sshd": false} {
		var e event.Event
		e.Str(event.LogsourceProduct, "linux")
		e.Str(event.LogsourceService, service)
		e.Str(event.ProcessCommandLine, `c'a't  -A \x`)
		got := false
		set.NewEvaluator().Evaluate(&e, func(*sigma.Rule) { got = true })
		if got != want {
			t.Errorf("%s: matched is %t", service, got)
		}
	}
}

func TestNothingIsDerivedUnlessARuleAsks(t *testing.T) {
	var e event.Event
	windows.Object(&e, fastjson.MustParse(regAddEvent))
	for category, field := range map[string]string{"process_creation": "Image", "share_access": "Path"} {
		set := compileRule(t, "product: windows, category: "+category, "a: {"+field+": x}, condition: a")
		evaluator := set.NewEvaluator()
		if n := testing.AllocsPerRun(10, func() { evaluator.Evaluate(&e, func(*sigma.Rule) {}) }); n != 0 {
			t.Errorf("%s: %v allocations for an event", category, n)
		}
	}
}
