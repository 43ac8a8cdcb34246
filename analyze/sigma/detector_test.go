package sigma_test

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

var _ engine.EventDetector = (*sigma.Detector)(nil)

func TestAlert(t *testing.T) {
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(`title: t
id: r1
logsource: {product: linux, service: sshd}
detection: {s: [root], condition: s}
level: critical
tags: [attack.t1078]
---
title: quiet
logsource: {product: linux}
detection: {s: [root], condition: s}
level: informational
`)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	var got []*alert.Alert
	j := sigma.NewDetector(set).NewJudge(func(a *alert.Alert) { got = append(got, a) })
	e := event.Event{Head: event.Head{Class: event.ClassLog, Time: 1e18, Sequence: 7}}
	e.Str(event.EventOriginal, strings.Repeat("木", 2000)+" root")
	e.Str(event.LogsourceProduct, "linux")
	e.Str(event.LogsourceService, "sshd")
	e.Str(event.HostName, "gw")
	e.Addr(event.SourceIP, netip.MustParseAddr("192.0.2.7"))
	e.Uint(event.SourcePort, 4711)
	j.Event(&e)
	if len(got) != 1 {
		t.Fatalf("%d alerts, want one: informational rules call nobody", len(got))
	}
	a := got[0]
	if a.Rule != "r1" || a.Level() != alert.Critical || a.Entity != "host:gw" || a.Src.String() != "192.0.2.7:4711" ||
		a.Dst.IsValid() || fmt.Sprint(a.Events) != "[7]" ||
		a.Class != "linux sshd" || fmt.Sprint(a.Metadata) != "map[fengsui_execution:[logged] fengsui_host:[gw] mitre_technique_id:[T1078]]" ||
		len(a.Line) > 4096 || !strings.HasPrefix(a.Line, "木木") {
		t.Errorf("%+v", a)
	}
}

func TestTheVictimOfAConnectionIsTheHostThatOpenedIt(t *testing.T) {
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(`title: t
logsource: {product: windows, category: network_connection}
detection: {s: {DestinationPort: 4444}, condition: s}
level: high
`)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	for initiated, want := range map[string]alert.Side{"true": alert.SideSource, "false": alert.SideUnknown} {
		e := event.Event{Head: event.Head{Class: event.ClassLog, Time: 1e18}}
		e.Str(event.WinlogChannel, "Microsoft-Windows-Sysmon/Operational")
		e.Uint(event.WinlogEventID, 3)
		e.Str(event.WinlogComputerName, "pc1")
		e.Str(e.Name("winlog.event_data.Initiated"), initiated)
		e.Addr(event.SourceIP, netip.MustParseAddr("10.0.0.5"))
		e.Addr(event.DestinationIP, netip.MustParseAddr("10.0.0.9"))
		e.Uint(event.DestinationPort, 4444)
		var got []alert.Side
		sigma.NewDetector(set).NewJudge(func(a *alert.Alert) { got = append(got, a.Target) }).Event(&e)
		if len(got) != 1 || got[0] != want {
			t.Errorf("Initiated=%s: got the victims %v, want %v", initiated, got, want)
		}
	}
}

// TestJudgesCountTogether lets several goroutines see parts of what one correlation counts.
func TestJudgesCountTogether(t *testing.T) {
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(basics + `---
title: many
correlation: {type: event_count, rules: [failed], timespan: 1h, condition: {gte: 1000}}
`)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	d := sigma.NewDetector(set)
	var mu sync.Mutex
	n := 0
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			j := d.NewJudge(func(*alert.Alert) { mu.Lock(); n++; mu.Unlock() })
			for i := range 250 {
				e := event.Event{Head: event.Head{Class: event.ClassLog, Time: int64(i + 1)}}
				e.Str(event.LogsourceProduct, "p")
				e.Str(e.Name("a"), "fail")
				j.Event(&e)
			}
		})
	}
	all.Wait()
	if n != 1 {
		t.Errorf("%d alerts, want one for all four", n)
	}
}

func TestTooManyLogSourcesBlindNoRule(t *testing.T) {
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(`title: t
id: r1
logsource: {product: linux, service: sshd}
detection: {s: {user.name: root}, condition: s}
`)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	hits := 0
	j := set.NewEvaluator()
	judge := func(product, service string) {
		e := event.Event{Head: event.Head{Class: event.ClassLog}}
		e.Str(event.LogsourceProduct, product)
		e.Str(event.LogsourceService, service)
		e.Str(event.UserName, "root")
		j.Evaluate(&e, func(*sigma.Rule) { hits++ })
	}
	for i := range 1100 {
		judge(fmt.Sprint("invented", i), "")
	}
	before := hits
	if judge("linux", "sshd"); hits != before+1 {
		t.Error("no rule looks at a log source that came late")
	}
	if n := set.SourceOverflows(); n != 1100-1024+1 {
		t.Errorf("%d events counted", n)
	}
}

func TestGroupsHoldAnyByte(t *testing.T) {
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(basics + `---
title: many
correlation: {type: event_count, rules: [failed], group-by: [u, v], timespan: 1h, condition: {gte: 3}}
`)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	var got []string
	j := sigma.NewDetector(set).NewJudge(func(a *alert.Alert) { got = append(got, a.Entity) })
	for i := range 6 {
		group := [][2]string{{"e\x1fve", "x\x1b"}, {"e", "ve\x1fx\x1b"}}[i%2]
		e := event.Event{Head: event.Head{Class: event.ClassLog, Time: int64(i + 1)}}
		e.Str(event.LogsourceProduct, "p")
		e.Str(e.Name("a"), "fail")
		e.Str(e.Name("u"), group[0])
		e.Str(e.Name("v"), group[1])
		j.Event(&e)
	}
	if strings.Join(got, "|") != "u:e\x1fve, v:x\x1b|u:e, v:ve\x1fx\x1b" {
		t.Errorf("alerts of %q", got)
	}
}
