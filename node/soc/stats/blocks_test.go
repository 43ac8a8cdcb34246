package stats

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/triage"
)

func TestBlockedAddressCountsOnce(t *testing.T) {
	from := time.Date(2026, 12, 1, 0, 0, 0, 0, Beijing())
	before, during := from.Add(-time.Hour), from.Add(time.Hour)
	for _, tc := range []struct {
		name                  string
		orders                []BlockOrder
		wantBlocked, wantRows int64
	}{
		{"a public address at two sites", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during},
			{Site: "440111", Address: "203.0.113.9", At: during},
		}, 1, 2},
		{"a private address at two sites", []BlockOrder{
			{Site: "440106", Address: "10.0.0.9", At: during},
			{Site: "440111", Address: "10.0.0.9", At: during},
		}, 2, 2},
		{"a device carries out an order", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during, Derived: true},
			{Site: "440106", Address: "203.0.113.9", At: during},
		}, 1, 1},
		{"a device renews an earlier order", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during, Derived: true},
			{Site: "440106", Address: "203.0.113.9", At: before},
		}, 0, 0},
	} {
		counted := tally{
			Counter: &Counter{Locate: func(string) string { return "" }},
			Summary: Summary{Period: Period{From: from}, Until: from.AddDate(0, 1, 0)},
		}
		var got Attacks
		counted.addBlocks(&got, tc.orders)
		if got.Blocked != tc.wantBlocked || got.BlockRows != tc.wantRows {
			t.Errorf("%s: got %d addresses in %d rows, want %d in %d", tc.name, got.Blocked, got.BlockRows, tc.wantBlocked, tc.wantRows)
		}
	}
}

func TestABlockHasOneRowForAllSites(t *testing.T) {
	from := time.Now().Add(-time.Hour)
	var orders []BlockOrder
	for i, site := range []identity.Site{"440000", "440100", "440106", "440111", "440300", "440304"} {
		for _, address := range []string{"203.0.113.151", "203.0.113.152", "198.51.100.0/24", "2001:db8::1"} {
			order := BlockOrder{Site: site, Address: address, At: from, Until: from.AddDate(0, 0, 1)}
			order.Outcome.State = blockstate.OutcomeInForce
			if i > 0 {
				order.Refused, order.Outcome.State = true, blockstate.OutcomeDeclined
			}
			orders = append(orders, order)
		}
	}
	counted := tally{
		Counter: &Counter{Locate: func(string) string { return "" }},
		Summary: Summary{Period: Period{From: from}, Until: time.Now()},
	}
	var got Attacks
	counted.addBlocks(&got, orders)
	if len(got.Measures) != 4 || len(got.Blocks) != 24 {
		t.Fatalf("got %d rows with %d details, want 4 with 24", len(got.Measures), len(got.Blocks))
	}
	for _, row := range got.Measures {
		if state := row.Outcome.Describe().ZH; state != "部分生效 1/6" || row.SiteName != "6 个站点" {
			t.Errorf("%s: got %q at %q, want it in force at 1 of 6 sites", row.Address, state, row.SiteName)
		}
	}
}

func TestTheVerdictsDecideWhoIsAnAttacker(t *testing.T) {
	baidu, controller := netip.MustParseAddr("110.242.68.66"), netip.MustParseAddr("203.0.113.151")
	counted := tally{Counter: &Counter{}}
	counted.isAttacker = func(c triage.Contact) bool { return c.Site != "440106" || c.Attacker != baidu }
	for _, tc := range []struct {
		site   identity.Site
		attack daily.Attack
		want   bool
	}{
		{"440106", daily.Attack{Attacker: baidu, Flags: daily.FromOutside}, false},
		{"440106", daily.Attack{Attacker: controller, Flags: daily.FromOutside}, true},
		{"440106", daily.Attack{Attacker: controller}, false},
		{"440111", daily.Attack{Attacker: baidu, Flags: daily.FromOutside}, true},
	} {
		if got := counted.isOutsideAttack(daily.SiteDay{Site: tc.site}, &tc.attack); got != tc.want {
			t.Errorf("isOutsideAttack(%s, %+v) = %t, want %t", tc.site, tc.attack, got, tc.want)
		}
	}
}
