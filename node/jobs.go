package node

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/site/sitehealth"
)

func (n *Node) listFailingJobs() (list []api.FailingJob) {
	for _, s := range n.Jobs.Statuses() {
		if s.IsFailing {
			list = append(list, api.FailingJob{
				Name: s.Name, Failures: s.FailuresInRow, Since: s.Since, Error: s.LastError,
			})
		}
	}
	return list
}

// checkJobs describes only the first failing job, because the parent receives a short detail.
func (n *Node) checkJobs(context.Context) []telemetry.Problem {
	failing := n.listFailingJobs()
	if len(failing) == 0 {
		return nil
	}
	return sitehealth.JobFailing.Degraded(failing[0].Name, failing[0].Error)
}

func (n *Node) registerJobMetrics() {
	publish := func(kind telemetry.Kind, name, help string, value func(background.Status) uint64) {
		read := func(emit func(float64, ...string)) {
			for _, s := range n.Jobs.Statuses() {
				emit(float64(value(s)), s.Name)
			}
		}
		n.AddFamily(telemetry.Family{Name: name, Help: help, Kind: kind, Labels: []string{"name"}, Read: read})
	}
	publish(telemetry.Counter, "fengsui_job_passes_total", "Passes of a background job on this node.",
		func(s background.Status) uint64 { return s.Passes })
	publish(telemetry.Counter, "fengsui_job_failures_total", "Passes of a background job that failed.",
		func(s background.Status) uint64 { return s.Failures })
	publish(telemetry.Gauge, "fengsui_job_failing", "1 if every pass of a background job has failed for a minute.",
		func(s background.Status) uint64 { return module.BoolMetric(s.IsFailing) })
}
