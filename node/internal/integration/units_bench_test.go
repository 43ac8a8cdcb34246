package integration

import (
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch/dispatchmod"
)

var otherUnitsAlerts = flag.Int("other-alerts", 150_000, "alerts of other units in BenchmarkUnitAlerts")

// BenchmarkUnitAlerts asks a real node for the page of a unit with 500 assets, logged in and over TLS. Each asset has
// one alert, and all the alerts of 60 other units are newer. first-ms is the unit's first call after these were
// committed, and complete-ms the time from then until a page is not marked as partial. Run it with make bench NAME=units.
func BenchmarkUnitAlerts(b *testing.B) {
	const assets, otherUnits = 500, 60
	w := newWorld(b)
	p := planPortal(w)
	n, err := run(p.cfg)
	p.check(err)
	defer func() { p.check(n.Stop()) }()
	browser := p.opened().enter(p.browser(), "he", user.RoleUnit)
	admin := p.enter(p.browser(), "liu", user.RoleSystem, user.RoleDuty)

	ownAddress := func(i int) netip.Addr {
		return netip.AddrFrom4([4]byte{172, 16, byte(i / 100), byte(1 + 2*(i%100))})
	}
	unitRows := []string{"name,networks", "quiet"}
	for i := range otherUnits {
		unitRows = append(unitRows, fmt.Sprintf("busy%d,10.60.%d.0/24", i, i))
	}
	assetRows := []string{"name,ip,unit"}
	for i := range assets {
		assetRows = append(assetRows, fmt.Sprintf("host%d,%s,quiet", i, ownAddress(i)))
	}
	p.importRows(admin, "units", unitRows...)
	p.importRows(admin, "assets", assetRows...)
	p.importRows(admin, "persons", "name,unit,account", "He,quiet,he")

	raiseAgainst(w, n, assets, ownAddress)
	raiseAgainst(w, n, *otherUnitsAlerts, func(i int) netip.Addr {
		return netip.AddrFrom4([4]byte{10, 60, byte(i % otherUnits), byte(1 + i%251)})
	})

	getPage := func(query string) (api.OwnAlerts, time.Duration) {
		start := time.Now()
		var page api.OwnAlerts
		p.call(browser, "GET", api.RouteMyAlerts+"?"+query, nil, &page)
		return page, time.Since(start)
	}
	committed := time.Now()
	firstPage, firstCall := getPage("")
	w.until("a complete page", func() error {
		if firstPage.Partial {
			firstPage, _ = getPage("")
			return errors.New("the page is partial")
		}
		return nil
	})
	untilComplete := time.Since(committed)

	measure := func(name, query string, wantTotal int) {
		b.Run(name, func(b *testing.B) {
			var slowest time.Duration
			for b.Loop() {
				page, elapsed := getPage(query)
				if page.Total != wantTotal || len(page.Alerts) != api.DefaultPageSize {
					b.Fatalf("%d of %d alerts, want a full page of %d", len(page.Alerts), page.Total, wantTotal)
				}
				slowest = max(slowest, elapsed)
			}
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "ms")
			b.ReportMetric(slowest.Seconds()*1000, "max-ms")
			b.ReportMetric(firstCall.Seconds()*1000, "first-ms")
			b.ReportMetric(untilComplete.Seconds()*1000, "complete-ms")
		})
	}
	measure("page", "", assets)
	measure("next-page", "after="+firstPage.Next, assets)
	measure("search", "q=exploit+172.16.4.0/24", 100)
}

func (p *portal) importRows(c *http.Client, kind string, rows ...string) {
	p.t.Helper()
	var done directory.Imported
	table := dispatchmod.TableImport{Content: []byte(strings.Join(rows, "\n") + "\n")}
	p.call(c, "POST", dispatchmod.RouteDirectory+"/"+kind+"/import", table, &done)
	if done.Bad > 0 {
		p.t.Fatalf("bad rows: %+v", done.Faults[0])
	}
}

// raiseAgainst commits so many alerts, each against the address that target gives for its number.
func raiseAgainst(w *world, n *Node, count int, target func(int) netip.Addr) {
	const batch = 4000 // well within the intake's queue
	before := n.Intake.Stats().Committed
	for i := range count {
		offerAlert(w.t, n, &alert.Alert{
			Time: time.Now(),
			SID:  uint32(2_000_000 + i%50),
			Msg:  fmt.Sprintf("ET EXPLOIT Product %d Remote Code Execution Attempt", i%50),
			Src:  netip.MustParseAddrPort("203.0.113.9:4000"),
			Dst:  netip.AddrPortFrom(target(i), 80),
		})
		raised := i + 1
		if raised%batch != 0 && raised != count {
			continue
		}
		w.until("the alerts in the ledger", func() error {
			committed := n.Intake.Stats().Committed - before
			if committed < uint64(raised) {
				return fmt.Errorf("%d of %d", committed, raised)
			}
			return nil
		})
	}
}
