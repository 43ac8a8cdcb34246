package reportmod

import (
	"cmp"
	"context"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/records"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/storage/restores"
)

const (
	totalsInterval = 10 * time.Second
	// presenceInterval is how often the sites below are checked for being online, besides at the start of a day.
	presenceInterval = time.Minute
)

// alertLedger implements daily.Ledger.
type alertLedger struct {
	*records.Reader
	retention time.Duration // of the event store
}

// ReadPortion implements daily.Ledger.
func (l alertLedger) ReadPortion(
	ctx context.Context, from records.Position, backward bool, limit int, yield func(daily.Alert),
) (records.Portion, error) {
	return l.Reader.ReadPortion(ctx, from, backward, limit, func(a *api.Alert) { yield(daily.NewAlert(a, l.retention)) })
}

func (m *Module) newTotals() *daily.Service {
	// An alert may begin a group, which takes this much while it is counted and stored.
	const bytesPerAlert = 1 << 10
	const minAlertsPerPass, maxAlertsPerPass = 20_000, 150_000
	return daily.New(daily.Config{
		Ledger:        alertLedger{m.triage.AlertFeed().Records, time.Duration(m.Config.Store.AlertDays) * 24 * time.Hour},
		Decisions:     m.triage.Service,
		Observations:  m.Observations,
		Clock:         m.Clock,
		MaxBytes:      int64(m.Limits.Value(limits.Observations)),
		AlertsPerPass: min(max(m.Limits.Value(limits.ReportMemory)/bytesPerAlert, minAlertsPerPass), maxAlertsPerPass),
	})
}

func (m *Module) newTotalsJob() background.Job {
	var recordedAt time.Time
	pass := func(ctx context.Context) (time.Duration, error) {
		now := time.Now()
		if daily.DayOf(now) != daily.DayOf(recordedAt) || now.Sub(recordedAt) >= presenceInterval {
			if err := m.recordPresence(recordedAt.IsZero()); err != nil {
				return 0, err
			}
			recordedAt = now
		}
		hasMore, err := m.svc.Totals.Update(ctx)
		for hasMore && time.Since(now) < presenceInterval {
			hasMore, err = m.svc.Totals.Update(ctx)
		}
		if hasMore {
			return background.AtOnce, nil
		}
		return totalsInterval, err
	}
	return background.Job{
		Name:  "update daily totals",
		Begin: m.svc.Totals.Begin,
		Pass:  pass,
		Watch: []background.Watch{m.triage.AlertFeed().Records.Watch},
		Delay: time.Second,
		Pause: time.Second,
	}
}

// recordPresence notes the sites that are online today. withPast adds this site's earlier times in service, which
// releases without daily totals have recorded too.
func (m *Module) recordPresence(withPast bool) error {
	view, err := m.tree.View()
	if err != nil {
		return err
	}
	today := daily.DayOf(time.Now())
	days := []daily.SiteDay{{Site: m.Site, Day: today}}
	for site := range view.All() {
		if site.IsReachable() {
			days = append(days, daily.SiteDay{Site: identity.Site(site.Site), Day: today})
		}
	}
	if withPast {
		err = m.Hooks.EachTimeInService(func(from, to time.Time) {
			for day := daily.DayOf(from); day <= daily.DayOf(to); day++ {
				days = append(days, daily.SiteDay{Site: m.Site, Day: day})
			}
		})
		if err != nil {
			return err
		}
	}
	return m.svc.Presence.Record(days)
}

// listRestoreLosses returns the days between each restore and the state that it brought back.
func (m *Module) listRestoreLosses() (losses []daily.Loss, _ error) {
	list, err := restores.Open(m.Documents()).List()
	for _, r := range list {
		losses = append(losses, daily.Loss{Site: m.Site, First: daily.DayOf(cmp.Or(r.CompleteThrough, r.At)), Last: daily.DayOf(r.At)})
	}
	return losses, err
}
