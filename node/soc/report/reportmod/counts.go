package reportmod

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/search"
	"fengsui/node/soc/stats/daily"
)

// DailyTotals returns the daily totals of the open module.
func (m *Module) DailyTotals() *daily.Service { return m.svc.Totals }

// EachDailyCount implements search.DailyTotals.
func (m *Module) EachDailyCount(ctx context.Context, from, to time.Time, visit func(search.DailyCount)) error {
	view, err := m.svc.Totals.OpenView(ctx, from)
	if err != nil {
		return err
	}
	allSites := daily.Selection{From: from, Until: to, Covers: func(identity.Site) bool { return true }}
	return view.EachTotals(ctx, allSites, func(key daily.SiteDay, totals *daily.Totals) {
		if !totals.HasExactLabels() {
			return
		}
		midnight := key.Day.Start()
		for _, c := range totals.ByCategory {
			visit(search.DailyCount{
				Midnight: midnight,
				Site:     key.Site,
				Severity: event.SeverityCritical + 1 - event.Severity(c.Level),
				Category: c.Category,
				Unit:     c.Unit,
				Count:    uint64(c.Count),
			})
		}
	})
}
