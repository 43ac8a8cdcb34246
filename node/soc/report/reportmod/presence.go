package reportmod

import (
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/soc/stats/daily"
)

// treeInterval is how often the leader notes which of the sites below are monitoring.
const treeInterval = time.Minute

// newPresenceJob runs on every node, because each knows only its own capture sources and log inputs.
func (m *Module) newPresenceJob() background.Job {
	var treeRecordedAt time.Time
	record := func(context.Context) error {
		if err := m.svc.Presence.RecordOwn(m.Config.Node, listDaysWithInput(m.Hooks.ListFeeds())...); err != nil {
			return err
		}
		if !m.Jobs.IsLeader() || time.Since(treeRecordedAt).Abs() < treeInterval {
			return nil
		}
		if treeRecordedAt.IsZero() {
			if err := m.recordPast(); err != nil {
				return err
			}
		}
		treeRecordedAt = time.Now().Round(0) // days follow the wall clock
		return m.recordTree()
	}
	return background.Job{Name: "record monitored days", Pass: background.Every(totalsInterval, record), EveryNode: true, Delay: time.Second}
}

// listDaysWithInput returns the days on which the feeds last delivered a packet or a log.
func listDaysWithInput(feeds []api.Feed) (days []daily.Day) {
	for i := range feeds {
		f := &feeds[i]
		if f.Total.Read+f.Total.Unparsed > 0 && !f.Last.IsZero() && !slices.Contains(days, daily.DayOf(f.Last)) {
			days = append(days, daily.DayOf(f.Last))
		}
	}
	return days
}

// recordPast takes the days before an upgrade from the times in service, which are all that is known of them.
func (m *Module) recordPast() error {
	var days []daily.Day
	firstRecorded := daily.DayOf(m.Started)
	err := m.Hooks.EachTimeInService(func(from, to time.Time) {
		for day := daily.DayOf(from); day <= daily.DayOf(to) && day < firstRecorded; day++ {
			days = append(days, day)
		}
	})
	if err != nil {
		return err
	}
	return m.svc.Presence.RecordPast(days)
}

func (m *Module) recordTree() error {
	view, err := m.tree.View()
	if err != nil {
		return err
	}
	today := daily.DayOf(time.Now())
	for site := range view.All() {
		code := identity.Site(site.Site)
		switch {
		case code == m.Site && isWorkingRelay(&site):
			err = m.svc.Presence.RecordOwn(m.Config.Node, today)
		case code != m.Site && appearsToMonitor(site):
			err = m.svc.Presence.RecordSeen(code, today)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func hasSources(site *api.TopologySite) bool { return site.Health.Captures+site.Health.Inputs > 0 }

// isWorkingRelay reports whether a site has no sources of its own, and gets its data from a site below.
func isWorkingRelay(site *api.TopologySite) bool {
	return !hasSources(site) && slices.ContainsFunc(site.Children, appearsToMonitor)
}

func appearsToMonitor(site api.TopologySite) bool {
	isWatching := hasSources(&site) && site.Health.State != api.SiteBlind
	return site.IsReachable() && (!site.Health.Reported || isWatching || isWorkingRelay(&site))
}
