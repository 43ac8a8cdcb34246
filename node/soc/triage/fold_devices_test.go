package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
)

// finding returns a high group of the intruder against the web server. device is "" for one of our own.
func finding(rule, device string, at time.Time) Group {
	g := Group{
		Origin:   county,
		GroupKey: GroupKey{Detector: alert.Signature, Rule: rule, Source: intruder, Target: webServer},
		Roles:    Roles{Attacker: intruder, Victim: webServer, ReportedBy: device},
		Msg:      rule, Level: 2, Count: 1, First: at, Last: at, Packet: at,
	}
	if device != "" {
		g.Detector = alert.Device
	}
	return g
}

func TestADeviceAndOurFindingOfOneActShareARow(t *testing.T) {
	now := time.Now().Add(-time.Hour)
	const folded, apart = "ours+theirs", "ours theirs"
	for name, c := range map[string]struct {
		change func(theirs *Group)
		want   string
	}{
		"same CVE":       {func(g *Group) { g.CVEs = "CVE-2020-0002 CVE-2021-44228" }, folded},
		"same technique": {func(g *Group) { g.Techniques = "T1505" }, folded},
		"same stage":     {func(g *Group) { g.Stage = correlate.Foothold }, folded},
		"same title":     {func(g *Group) { g.Msg = "ours" }, folded},
		"graver":         {func(g *Group) { g.Msg, g.Level = "ours", 1 }, "theirs+ours"},
		"nothing alike":  {func(g *Group) { g.Stage = correlate.Reconnaissance }, apart},
		"another CVE":    {func(g *Group) { g.Stage, g.CVEs = correlate.Foothold, "CVE-2020-0002" }, apart},
		"another victim": {func(g *Group) { g.Msg, g.Victim = "ours", database }, apart},
		"much later": {func(g *Group) {
			g.Msg, g.First, g.Last = "ours", now.Add(10*time.Minute), now.Add(10*time.Minute)
		}, apart},
	} {
		o := newOffice(t)
		ours, theirs := finding("ours", "", now), finding("theirs", "WAF", now.Add(time.Minute))
		ours.CVEs, ours.Techniques, ours.Stage = "CVE-2021-44228", "T1505.003", correlate.Foothold
		c.change(&theirs)
		o.alerts = append(o.alerts, ours, theirs)
		if got := foldedRules(t, o, Filter{}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestReportsFoldAcrossDevicesButNotWithinOne(t *testing.T) {
	o := newOffice(t)
	now := time.Now().Add(-time.Hour)
	for i, names := range [][2]string{{"a", "WAF"}, {"b", "WAF"}, {"c", "IPS"}} {
		g := finding(names[0], names[1], now.Add(-time.Duration(i)*time.Second))
		g.Stage = correlate.Access
		o.alerts = append(o.alerts, g)
	}
	o.alerts = append(o.alerts, finding("ours", "", now))
	if got := foldedRules(t, o, Filter{}); got != "a+c b ours" {
		t.Error(got)
	}
	if got := foldedRules(t, o, Filter{Detectors: []string{alert.Device}, Text: "waf"}); got != "a b" {
		t.Error(got)
	}
}

func foldedRules(t *testing.T, o *office, f Filter) string {
	f.Limit = 10
	lines := strings.Fields(rulesOf(must(o.Search(t.Context(), chen, Query{Filter: f, Fold: true}))))
	slices.Sort(lines)
	return strings.Join(lines, " ")
}

func TestTheStepsOfOneExploitShareARow(t *testing.T) {
	o := newOffice(t)
	began := time.Now().Add(-time.Hour)
	for i, rule := range []string{"zeros", "repeats", "accepted", "succeeded", "emptied", "set", "other", "elsewhere", "later"} {
		g := finding(rule, "", began.Add(time.Duration(i)*time.Second))
		g.CVEs = "CVE-2020-1472"
		switch rule {
		case "repeats", "set":
			g.Detector = "scenario"
		case "succeeded":
			g.Source, g.Target = g.Target, g.Source
			g.Proves = evidence.Conclusive
		case "other":
			g.CVEs = "CVE-2021-1675"
		case "elsewhere":
			g.Victim = database
		case "later":
			g.First = began.Add(20 * time.Minute)
			g.Last = g.First
		}
		o.alerts = append(o.alerts, g)
	}
	if got, want := foldedRules(t, o, Filter{}), "elsewhere later other succeeded+set+emptied+accepted+repeats+zeros"; got != want {
		t.Errorf("got the rows %q, want %q", got, want)
	}
}

func TestTheStepsOfOneExploitCountOnce(t *testing.T) {
	o := newOffice(t)
	at := time.Now().Add(-time.Hour)
	for _, rule := range []string{"zeros", "repeats", "accepted", "succeeded", "emptied", "set", "other", "elsewhere", "no CVE"} {
		g := finding(rule, "", at)
		g.CVEs = "CVE-2020-1472"
		switch rule {
		case "succeeded":
			g.Level = 1
		case "other":
			g.CVEs = "CVE-2021-1675"
		case "elsewhere":
			g.Victim = database
		case "no CVE":
			g.CVEs = ""
		}
		o.alerts = append(o.alerts, g)
	}
	if got := must(o.List(t.Context(), chen, Filter{Limit: 1})); got.Total != 9 || got.FurtherSteps != 5 {
		t.Errorf("got %d groups with %d further steps, want 9 with 5", got.Total, got.FurtherSteps)
	}
	if got := must(o.Waiting(t.Context(), chen, "")); got.Count != 4 || got.First[0].Rule != "succeeded" {
		t.Errorf("got %d waiting groups, led by %q; want 4, led by the critical step", got.Count, got.First[0].Rule)
	}
}
