package sitehealth

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
)

func summarizeActions(actions []api.SiteAction) (rows []string) {
	for _, a := range actions {
		row := a.Level + " " + a.ID
		for _, s := range a.Sites {
			row += " " + s.Site
		}
		rows = append(rows, row)
	}
	return rows
}

func newCodedProblem(id, level, node string, code Code) *wire.SiteProblem {
	return &wire.SiteProblem{Id: id, Level: level, Node: node, Code: string(code)}
}

func TestEachCauseInAProvinceIsListedOnce(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	const day = 24 * 60 * 60
	withProblem := func(h *wire.SiteHealth, id, level string, code Code, age int64) {
		p := newCodedProblem(id, level, "n1", code)
		p.Since = now.Unix() - age
		h.Problems = append(h.Problems, p)
	}
	faults := map[int]func(h *wire.SiteHealth){
		1: func(h *wire.SiteHealth) { withProblem(h, "disk", api.SiteDegraded, DiskLow, 3*day) },
		2: func(h *wire.SiteHealth) {
			withProblem(h, "disk", api.SiteDegraded, DiskLow, day)
			withProblem(h, Ledger, api.SiteStuck, LedgerDiskFull, 60)
		},
		3:  func(h *wire.SiteHealth) { withProblem(h, "no_traffic", api.SiteBlind, "", 60) },
		4:  func(h *wire.SiteHealth) { h.LastBackup = new(int64(0)) },
		5:  func(h *wire.SiteHealth) { h.LastBackup = new(now.Unix() - 8*day) },
		6:  func(h *wire.SiteHealth) { h.RulesIssued = now.Unix() - 40*day },
		7:  func(h *wire.SiteHealth) { h.CertificateExpiry = now.Unix() + 13*day },
		8:  func(h *wire.SiteHealth) { withProblem(h, Settings, api.SiteDegraded, "", 60) },
		9:  func(h *wire.SiteHealth) { *h = wire.SiteHealth{Enforcement: EnforcementOn} }, // an earlier release
		10: func(h *wire.SiteHealth) { h.LastBackup = new(int64(1) << 62) },
	}
	tree := api.TopologySite{Site: "top", Link: "self"}
	for i := range 143 {
		h := well()
		h.LastBackup = new(now.Unix() - 6*day)
		h.RulesIssued = now.Unix() - 30*day
		h.CertificateExpiry = now.Unix() + 15*day
		if plant := faults[i]; plant != nil {
			plant(h)
		}
		tree.Children = append(tree.Children, api.TopologySite{Site: fmt.Sprint(i), Link: "online", Health: View(h, true)})
	}
	actions := ListActions(tree, now)
	want := []string{
		"stuck disk 1 2", "blind no_traffic 3", "degraded settings 8",
		"warning old_rules 6", "warning old_backup 4 5", "warning certificate 7",
	}
	if got := summarizeActions(actions); !slices.Equal(got, want) {
		t.Fatalf("ListActions() = %q, want %q", got, want)
	}
	if want := now.Add(-72 * time.Hour); !actions[0].Since.Equal(want) {
		t.Errorf("disks are full since %s, want %s", actions[0].Since, want)
	}
	for _, a := range actions {
		if a.Remedy == remedyFor("") || a.Title.ZH == a.ID {
			t.Errorf("%s has no title or remedy of its own: %+v", a.ID, a)
		}
	}
}

func TestAFullDiskIsOneCauseButHidesNoOther(t *testing.T) {
	for _, tc := range []struct {
		id       string
		code     Code
		wantRows int
	}{
		{"events", EventsVolumeFull, 1},
		{"events", EventsLost, 2},
		{"backup", BackupTrialLacksSpace, 1},
		{"backup", BackupFailed, 2},
	} {
		h := well()
		h.Problems = append(h.Problems,
			newCodedProblem(Ledger, api.SiteStuck, "n1", LedgerDiskFull), newCodedProblem(tc.id, api.SiteDegraded, "n1", tc.code))
		rows := summarizeActions(ListActions(api.TopologySite{Site: "440106", Link: "self", Health: View(h, true)}, time.Now()))
		if len(rows) != tc.wantRows || rows[0] != "stuck disk 440106" {
			t.Errorf("%s: %s: got the rows %q, want %d with the disk first", tc.id, tc.code, rows, tc.wantRows)
		}
	}
}

func TestAnOfflineSiteIsOneCause(t *testing.T) {
	blind := View(Merge(well(), SingleProblem("no_source", api.SiteBlind, "n1")), false)
	noQuorum := View(&wire.SiteHealth{Problems: []*wire.SiteProblem{
		newCodedProblem(Ledger, api.SiteStuck, "n1", LedgerNoQuorum), newCodedProblem(NodeDown, api.SiteDegraded, "n2", ""),
	}}, false)
	tree := api.TopologySite{Site: "440000", Link: "self", Children: []api.TopologySite{
		{Site: "440100", Link: "offline", Health: blind, Children: []api.TopologySite{{Site: "440106", Link: "unknown", Health: blind}}},
		{Site: "440300", Link: "offline", Health: noQuorum},
	}}
	want := []string{"stuck no_quorum 440300", "unknown offline 440100 440106"}
	if got := summarizeActions(ListActions(tree, time.Now())); !slices.Equal(got, want) {
		t.Errorf("ListActions() = %q, want %q", got, want)
	}
}

func TestASiteNeverHasBothNoSourceAndASilentOne(t *testing.T) {
	var p Pacer
	began := time.Unix(1_800_000_000, 0)
	for i, id := range []string{"no_source", "no_traffic", "no_source"} {
		sent := p.Next(began.Add(time.Duration(i)*time.Second), SingleProblem(id, api.SiteBlind, "n1"))
		if len(sent.Problems) != 1 || sent.Problems[0].Id != id {
			t.Errorf("report %d has the problems %v, want only %s", i, sent.Problems, id)
		}
	}
}

func TestAProblemKeepsTheTimeAtWhichItBegan(t *testing.T) {
	var p Pacer
	began := time.Unix(1_800_000_000, 0)
	var sent *wire.SiteHealth
	for i := range 20 {
		sent = p.Next(began.Add(time.Duration(i)*4*time.Second), SingleProblem("disk", api.SiteDegraded, "n1"))
	}
	if got := View(sent, true).Problems[0].Since; !got.Equal(began) {
		t.Errorf("Since = %s, want %s", got, began)
	}
}

func TestASiteHasItsNewestBackupAndItsFirstExpiry(t *testing.T) {
	got := Merge(
		&wire.SiteHealth{LastBackup: new(int64(0)), CertificateExpiry: 9, Enforcement: EnforcementOff, DeclinesBlocking: true},
		&wire.SiteHealth{LastBackup: new(int64(5)), CertificateExpiry: 7, Enforcement: EnforcementOn},
		&wire.SiteHealth{},
	)
	if got.GetLastBackup() != 5 || got.CertificateExpiry != 7 || got.DeclinesBlocking {
		t.Errorf("Merge() = %v, want the backup 5, the expiry 7, and a site that blocks", got)
	}
}

func TestCompareSettings(t *testing.T) {
	adopt := func(value string) []*wire.NodeSetting { return []*wire.NodeSetting{{Key: "adopt", Value: value}} }
	for want, byNode := range map[string]map[string][]*wire.NodeSetting{
		"": {"n1": adopt("true"), "n2": adopt("true"), "earlier": nil},
		"adopt is set at other nodes, but not at n2":            {"n1": adopt("true"), "n2": adopt("")},
		"adopt differs between the nodes (n1,n3=true n2=false)": {"n1": adopt("true"), "n2": adopt("false"), "n3": adopt("true")},
	} {
		if got := CompareSettings(byNode); got != want {
			t.Errorf("CompareSettings() = %q, want %q", got, want)
		}
	}
}
