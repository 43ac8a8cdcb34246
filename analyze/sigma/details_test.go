package sigma

import (
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

func TestASumCanBeExceptedByItsParentOrAccount(t *testing.T) {
	const sum = "title: sum\nlevel: medium\ncorrelation: {type: stage_count, rules: [step], timespan: 1m, condition: {gte: 1}}\n"
	files := []File{newTaggedRule("a", "step", "medium t1053"), {Name: "b", Text: []byte(sum)}}
	set, refused := Compile(files, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused)
	}
	var e event.Event
	e.Reset("sshd", time.Unix(1, 0))
	e.Class = event.ClassLog
	e.Str(event.LogsourceProduct, "linux")
	e.Str(event.EventOriginal, "marker")
	e.Str(event.HostName, "web1")
	e.Str(event.UserName, "deploy")
	e.Str(event.Chain, "tree")
	e.Str(event.ProcessExecutable, "/usr/bin/crontab")
	e.Str(event.ProcessParentExecutable, "/opt/deploy/agent")
	got := map[string]exception.Details{}
	NewDetector(set).NewJudge(func(a *alert.Alert) { got[a.Msg] = exception.ReadLabels(a.Metadata) }).Event(&e)
	if want := (exception.Details{Parent: "/opt/deploy/agent", Account: `web1\deploy`}); got["sum"] != want {
		t.Errorf("got the details %+v, want %+v for the sum", got, want)
	}
}

func TestExceptedFindingsDoNotAddUp(t *testing.T) {
	const sum = "title: sum\nlevel: medium\ncorrelation: {type: stage_count, rules: [step], timespan: 1m, condition: {gte: 1}}\n"
	set, refused := Compile([]File{newTaggedRule("a", "step", "low t1053"), {Name: "b", Text: []byte(sum)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused)
	}
	for account, want := range map[string]int{"deploy": 0, "li": 1} {
		var e event.Event
		e.Reset("sshd", time.Unix(1, 0))
		e.Class = event.ClassLog
		e.Str(event.LogsourceProduct, "linux")
		e.Str(event.EventOriginal, "marker")
		e.Str(event.HostName, "web1")
		e.Str(event.UserName, account)
		e.Str(event.Chain, "tree")
		got := 0
		NewDetector(set).NewJudge(func(a *alert.Alert) {
			if a.Msg == "sum" {
				got++
			} else if exception.ReadLabels(a.Metadata).Account == `web1\deploy` {
				a.OnSuppressed()
			}
		}).Event(&e)
		if got != want {
			t.Errorf("%s: got %d sums, want %d", account, got, want)
		}
	}
}
