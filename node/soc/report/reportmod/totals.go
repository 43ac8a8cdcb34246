package reportmod

import (
	"cmp"
	"context"
	"time"

	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/restores"
)

const totalsInterval = 10 * time.Second

// alertLedger implements daily.Ledger.
type alertLedger struct {
	*alertfeed.Follower
	config func() *config.Config
}

// ReadPortion implements daily.Ledger.
func (l alertLedger) ReadPortion(
	ctx context.Context, from records.Position, backward bool, limit int, yield func(daily.Alert),
) (records.Portion, error) {
	retention := time.Duration(l.config().Store.AlertDays) * 24 * time.Hour
	var g triage.Group
	span := records.Span{From: from, Backward: backward, Limit: limit}
	portion, err := l.Read(ctx, span, func(a *alertfeed.Alert) { yield(daily.NewAlert(&a.Alert, retention, &g)) })
	if !backward {
		l.SetCheckpoint(portion.Next)
	}
	return portion, err
}

func (m *Module) newTotals() *daily.Service {
	// An alert may begin a group, which takes this much while it is counted and stored.
	const bytesPerAlert = 1 << 10
	const minAlertsPerPass, maxAlertsPerPass = 20_000, 150_000
	m.follower = m.records.Feed.Follow("the daily totals", m.Jobs.IsLeader)
	return daily.New(daily.Config{
		Ledger:        alertLedger{m.follower, m.ConfigInForce},
		Decisions:     m.triage.Service,
		Observations:  m.Observations,
		Clock:         m.Clock,
		IsLeader:      m.Jobs.IsLeader,
		MaxBytes:      int64(m.Limits.Value(limits.Observations)),
		AlertsPerPass: min(max(m.Limits.Value(limits.ReportMemory)/bytesPerAlert, minAlertsPerPass), maxAlertsPerPass),
	})
}

func (m *Module) newTotalsJob() background.Job {
	pass := func(ctx context.Context) (time.Duration, error) {
		before := m.follower.Checkpoint()
		hasMore, err := m.svc.Totals.Update(ctx)
		for hasMore {
			hasMore, err = m.svc.Totals.Update(ctx)
		}
		m.follower.Gather(ctx, time.Second)
		if m.follower.Checkpoint() != before { // the next pass saves a flood if it has ended
			return background.AtOnce, err
		}
		return totalsInterval, err
	}
	return background.Job{
		Name:  "update daily totals",
		Begin: m.svc.Totals.Begin,
		Pass:  pass,
		Watch: []background.Watch{m.records.Reader.Watch},
		Delay: time.Second,
	}
}

// listRestoreLosses returns the days between each restore and the state that it brought back.
func (m *Module) listRestoreLosses() (losses []daily.Loss, _ error) {
	list, err := restores.Open(m.Documents()).List()
	for _, r := range list {
		losses = append(losses, daily.Loss{Site: m.Site, First: daily.DayOf(cmp.Or(r.CompleteThrough, r.At)), Last: daily.DayOf(r.At)})
	}
	return losses, err
}

func (m *Module) findRetentionDays() int {
	cfg := m.ConfigInForce()
	return min(cfg.History.Days, cfg.Store.AlertDays)
}
