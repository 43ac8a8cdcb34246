package stats

import (
	"fmt"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/stats/daily/dailytest"
)

// BenchmarkMonthOfAProvince counts 30 stored days with as many sites, groups, attackers and victims as make
// bench NAME=province has at full size. It takes a minute, because it has no ledger, cases or hosts.
func BenchmarkMonthOfAProvince(b *testing.B) {
	const days, counties, groupsPerDay, attackers = 30, 122, 110_000, 1 << 16
	now := time.Now()
	period := periodNamed(now.AddDate(0, 0, -days-1).Format(time.DateOnly)+"_"+now.AddDate(0, 0, -2).Format(time.DateOnly), now)
	c := tree(now)
	totals := dailytest.New(b, c.Site, func(cfg *daily.Config) { cfg.AlertsPerPass = 2 * groupsPerDay })
	totals.StoreAll()
	random := testenv.Random(b)
	for d := range days {
		for i := range groupsPerDay {
			site := identity.Site(fmt.Sprint(440100 + i%counties))
			at := period.From.AddDate(0, 0, d).Add(day / groupsPerDay * time.Duration(i))
			g := dailytest.NewAttack(site, at, 2+random.IntN(3), fmt.Sprintf("198.18.%d.%d", random.IntN(256), random.IntN(256)))
			g.Rule = fmt.Sprint(i)
			g.Victim = fmt.Sprintf("10.0.%d.%d", random.IntN(7), random.IntN(256))
			g.Category = fmt.Sprint("Attack class ", random.IntN(12))
			totals.Raise(g, "")
		}
		if _, err := totals.Update(b.Context()); err != nil {
			b.Fatal(err)
		}
		clear(totals.Alerts[d*groupsPerDay:]) // frees their groups
	}
	totals.Alerts = nil
	connectTotals(c, totals)
	for b.Loop() {
		got, err := c.Count(b.Context(), nil, period, now)
		if err != nil {
			b.Fatal(err)
		}
		if got.Total[Groups] != days*groupsPerDay || got.Attacks.AttackerCount != attackers || got.Attacks.Partial {
			b.Fatalf("got %v and %+v, want all %d groups of %d attackers", got.Total, got.Attacks, days*groupsPerDay, attackers)
		}
	}
}
