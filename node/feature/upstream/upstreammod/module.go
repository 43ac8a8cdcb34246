// Package upstreammod joins a site to another vendor's platform above it.
package upstreammod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/platformdata/platformdatamod"
	"fengsui/node/feature/upstream"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/exchange"
)

// Module implements module.Module.
type Module struct {
	policy  *policymod.Module
	records *recordsmod.Module
	search  *searchmod.Module
	cases   *casesmod.Module
	data    *platformdatamod.Module

	svc *upstream.Service
}

// New returns the module, not yet open.
func New(
	policy *policymod.Module, records *recordsmod.Module, search *searchmod.Module, cases *casesmod.Module,
	data *platformdatamod.Module,
) *Module {
	return &Module{policy: policy, records: records, search: search, cases: cases, data: data}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "platform above", Routes: m.routes, Commands: commands, Open: m.open}
}

// alertUpload names the upload of alerts in health.
const alertUpload = "the upload to the platform above"

func (m *Module) open(h *module.Host) error {
	follower := m.records.Feed.Follow(alertUpload, func() bool { return m.svc.IsUploadingAlerts() })
	m.svc = upstream.New(upstream.Config{
		Site:           h.Site,
		Product:        "fengsui " + h.Version,
		Docs:           h.Documents(),
		Observations:   h.Observations,
		Logger:         h.Log.With("part", "upstream"),
		Jobs:           h.Jobs,
		Mask:           m.data.Mask,
		Alerts:         follower,
		Items:          m.data.Site.Items,
		Query:          m.search.QueryForPlatformAbove,
		IssuePolicy:    m.issuePolicy,
		WithdrawPolicy: m.withdrawPolicy,
		PolicyState: func(ctx context.Context, kind, name string) (api.PolicySite, error) {
			return m.readPolicyState(ctx, h.Site.String(), kind, name)
		},
		OpenWarning:    exchange.New(m.cases.Engine, h.Documents()).ReceiveWarning,
		ReplaceRecords: m.data.Site.Store.ReplaceAbove,
	})
	h.Lifecycle.Add(lifecycle.Service{
		Name:   "upstream",
		Order:  271,
		Budget: time.Second,
		Run:    m.svc.Run,
		Why:    "it reads the ledger and the cases, and answers queries",
	})
	h.Limits.WatchFixed(func() []limits.Fixed { return []limits.Fixed{{Name: alertUpload, Lost: m.svc.CountMissedAlerts()}} })
	h.Health.AddProblems("upstream", m.checkHealth)
	return nil
}

// issuePolicy takes the platform's text as it is, also if it is empty or much shorter than the last.
func (m *Module) issuePolicy(ctx context.Context, kind, name, text string) error {
	_, err := m.policy.Issue(ctx,
		api.PolicyRequest{Kind: kind, Name: name, Body: []byte(text), Empty: true, Shrink: true})
	return err
}

func (m *Module) withdrawPolicy(ctx context.Context, kind, name string) error {
	_, err := m.policy.Rollouts().Act(ctx, "withdraw", kind, name, api.PolicyAction{})
	return err
}

func (m *Module) readPolicyState(ctx context.Context, site, kind, name string) (api.PolicySite, error) {
	status, err := m.policy.PolicyStatus(ctx, site, kind, name)
	for _, state := range status.Sites {
		if state.Site == site {
			return state, err
		}
	}
	return api.PolicySite{}, err
}

func (m *Module) checkHealth(context.Context) []telemetry.Problem {
	failures, err := m.svc.Failures()
	if err != nil {
		return sitehealth.UpstreamUnreadable.Degraded(err.Error())
	}
	if len(failures) > 0 {
		return sitehealth.UpstreamFailed.Degraded(failures[0].Task, failures[0].Error)
	}
	return nil
}
