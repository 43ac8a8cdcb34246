package triagemod

import (
	"context"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/task"
	"fengsui/node/infra/background"
	"fengsui/node/infra/telemetry"
	"fengsui/node/soc/decisionlog"
	"fengsui/node/soc/triage"
)

const reviewInterval = 10 * time.Second

// openDecisions joins the expiring log with the lasting one.
func (m *Module) openDecisions(expiring *acts.Log) {
	m.Decisions = &decisionlog.Log{Lasting: m.tree.LastingLog, Neighbours: m.tree.ListNeighbours}
	m.Decisions.History = &decisionlog.History{Expiring: expiring}
	m.Decisions.OpenOverflow(m.Observations, triage.CaseOf("").Topic, triage.ActRetention)
	m.Health.Add("decisions", m.checkDecisions)
}

func (m *Module) checkDecisions(context.Context) (telemetry.State, string) {
	problems, needsAttention := m.Decisions.CheckQuotas()
	if needsAttention {
		return telemetry.Degraded, strings.Join(problems, "; ")
	}
	return telemetry.OK, strings.Join(problems, "; ")
}

// runGroups loads alert groups and reviews their marks, until ctx ends.
func (m *Module) runGroups(ctx context.Context) error {
	ctx, group := task.WithContext(ctx)
	defer group.Close()
	group.Go(func() {
		m.Jobs.Run(ctx, background.Job{
			Name: "review false positives",
			Pass: background.Every(reviewInterval, m.Service.ReviewMarks),
		}, background.Job{
			Name: "save the states of old alert groups",
			Pass: background.Every(reviewInterval, m.Decisions.SaveOverflow),
		})
	})
	return m.Service.Run(ctx)
}
