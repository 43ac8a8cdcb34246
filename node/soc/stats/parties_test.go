package stats

import (
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/stats/daily/dailytest"
	"fengsui/node/soc/triage"
)

// connectTotals gives a counter daily totals, and no vulnerabilities, blocks, places or host names.
func connectTotals(c *Counter, totals *dailytest.Site) {
	c.Totals = totals.Service
	c.Presence = totals.Presence
	c.EachOpenVulnerability = func(func(identity.Site, string, int)) error { return nil }
	c.BlockOrders = func() ([]BlockOrder, error) { return nil, nil }
	c.Locate = func(string) string { return "" }
	c.IdentifyHosts = func(*triage.Group) (attacker, victim cases.Host, _ error) { return attacker, victim, nil }
}

func TestADayThatLostItsAttacksIsAGap(t *testing.T) {
	now := time.Now()
	period := periodNamed(now.AddDate(0, 0, -40).Format(time.DateOnly)+"_"+now.AddDate(0, 0, -38).Format(time.DateOnly), now)
	c := tree(now)
	totals := dailytest.New(t, c.Site, func(cfg *daily.Config) { cfg.MaxBytes = 16 })
	connectTotals(c, totals)
	totals.StoreAll()
	totals.Raise(dailytest.NewAttack(c.Site, period.From.Add(time.Hour), 2, "203.0.113.1"), "")
	totals.StoreAll()
	totals.StoreAll() // drops the list, which is over its limit

	got, err := c.Count(t.Context(), nil, period, now)
	if err != nil {
		t.Fatal(err)
	}
	if got.Total[Groups] != 1 || got.Attacks.AttackerCount != 0 || !got.Coverage.HasGap(GapGroups) {
		t.Errorf("got %d groups, %d attackers and the gaps %+v, want 1 group, no attacker and a gap in the groups",
			got.Total[Groups], got.Attacks.AttackerCount, got.Coverage.Gaps)
	}
}

func TestAFalsePositiveMarkedDuringACountIsNoGap(t *testing.T) {
	now := time.Now()
	period := periodNamed(now.AddDate(0, 0, -4).Format(time.DateOnly)+"_"+now.AddDate(0, 0, -2).Format(time.DateOnly), now)
	c := tree(now)
	totals := dailytest.New(t, c.Site)
	connectTotals(c, totals)
	totals.StoreAll()
	mistaken := dailytest.NewAttack(c.Site, period.From.Add(time.Hour), 2, "203.0.113.1")
	totals.Raise(mistaken, "")
	totals.Raise(dailytest.NewAttack(c.Site, period.From.Add(time.Hour), 2, "203.0.113.2"), "")
	totals.StoreAll()
	// The counter asks for the blocks after it has read the totals, and before it reads the attacks.
	c.BlockOrders = func() ([]BlockOrder, error) {
		totals.Decide(mistaken, triage.Handling{State: triage.StateFalsePositive})
		totals.StoreAll()
		return nil, nil
	}

	got, err := c.Count(t.Context(), nil, period, now)
	if err != nil {
		t.Fatal(err)
	}
	if got.Attacks.AttackerCount != 1 {
		t.Errorf("got %d attackers, want 1", got.Attacks.AttackerCount)
	}
	if got.Attacks.Partial {
		t.Errorf("the report lacks no attack, but has the gaps %+v", got.Coverage.Gaps)
	}
}
