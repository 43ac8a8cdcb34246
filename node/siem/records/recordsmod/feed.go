package recordsmod

import (
	"context"
	"time"

	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/site/sitehealth"
)

// maxFollowerWait is how long an alert may wait for a follower before health names that follower.
const maxFollowerWait = 15 * time.Second

func (m *Module) openFeed() {
	m.Feed = alertfeed.New(m.Reader)
	m.Health.AddProblems(sitehealth.Followers, func(context.Context) []telemetry.Problem {
		return describeLags(m.Feed.ListLags())
	})
	m.Counter("fengsui_alerts_decoded_total", "Alerts that were decoded from the ledger, for followers and for queries.",
		m.Reader.CountDecoded)
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_alert_follower_lag",
		Help:   "Alerts of the ledger that a follower has not dealt with yet.",
		Kind:   telemetry.Gauge,
		Labels: []string{"follower"},
		Read: func(emit func(float64, ...string)) {
			for _, lag := range m.Feed.ListLags() {
				emit(float64(lag.Alerts), lag.Follower)
			}
		},
	})
}

func describeLags(lags []alertfeed.Lag) (problems []telemetry.Problem) {
	for _, lag := range lags {
		if lag.Waited >= maxFollowerWait {
			problems = append(problems, sitehealth.FollowerLags.Warning(lag.Follower, lag.Alerts)...)
		}
	}
	return problems
}
