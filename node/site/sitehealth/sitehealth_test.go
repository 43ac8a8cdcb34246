package sitehealth

import (
	"strings"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
)

func well() *wire.SiteHealth { return &wire.SiteHealth{Enforcement: EnforcementOn, Captures: 1} }

func TestOnlyASiteThatIsHeardAndReportsIsWell(t *testing.T) {
	for name, c := range map[string]struct {
		report  *wire.SiteHealth
		reached bool
		want    string
	}{
		"well":               {well(), true, api.SiteOK},
		"older release":      {nil, true, api.SiteUnknown},
		"no figures":         {&wire.SiteHealth{Rules: 3}, true, api.SiteUnknown},
		"offline":            {well(), false, api.SiteUnknown},
		"offline and stuck":  {Merge(well(), SingleProblem(Ledger, api.SiteStuck, "n1")), false, api.SiteStuck},
		"one older node":     {Merge(well(), SingleProblem(NodeSilent, api.SiteUnknown, "n2")), true, api.SiteUnknown},
		"a warning":          {Merge(well(), SingleProblem("nobody_on_duty", api.SiteWarning, "")), true, api.SiteOK},
		"a level of a later": {Merge(well(), SingleProblem("new", "dire", "")), true, api.SiteDegraded},
		"the worst decides": {
			Merge(SingleProblem("disk", api.SiteDegraded, ""), well(), SingleProblem("no_rules", api.SiteBlind, "")),
			true,
			api.SiteBlind,
		},
	} {
		if got := View(c.report, c.reached).State; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestAnyReportFitsTheWire(t *testing.T) {
	h := well()
	for _, id := range strings.Split("abcdefghijklmnop", "") {
		h.Problems = append(h.Problems, Problem(id, api.SiteDegraded, "n1", strings.Repeat("磁盘\n", 400)))
	}
	h.Problems = append(h.Problems, Problem(Ledger, api.SiteStuck, "n1", ""))
	if h = Merge(h); h.Check() != nil || h.Problems[0].Id != Ledger {
		t.Errorf("%v, first %s", h.Check(), h.Problems[0].Id)
	}
}

func TestAProblemThatComesAndGoesStaysReported(t *testing.T) {
	var p Pacer
	now := time.Now()
	next := func(h *wire.SiteHealth) string {
		now = now.Add(4 * time.Second)
		return View(p.Next(now, h), true).State
	}
	next(well())
	for i := range 100 {
		if got := next([]*wire.SiteHealth{
			Merge(well(), SingleProblem(Ledger, api.SiteStuck, "n1")), well(),
		}[i%2]); got != api.SiteStuck {
			t.Fatalf("look %d: %s", i, got)
		}
	}
	next(well())
	if got := next(well()); got != api.SiteOK {
		t.Errorf("12 s after the last fault: %s", got)
	}
}

func TestTheDetailOfAProblemIsTranslated(t *testing.T) {
	report := SingleProblem(BlockLists, api.SiteDegraded, "n1")
	report.Problems[0].Detail = "block list urgent of 440000 is refused: enforcement is off at 440111/n1; set enforce.mode to nftables"
	got := Describe(View(report, true), AtLevel(api.SiteDegraded))
	if !strings.HasPrefix(got.ZH, "无法执行封禁名单：440000 下发的封禁名单 urgent 未执行：") || strings.Contains(got.ZH, "enforcement") {
		t.Error(got.ZH)
	}
	if got.EN != "cannot block: "+report.Problems[0].Detail {
		t.Error(got.EN)
	}
}
