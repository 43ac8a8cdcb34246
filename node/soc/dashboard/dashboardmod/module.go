// Package dashboardmod summarizes alerts for the console's dashboards. It also lists the alerts of each unit, an
// organisation in the site's directory.
package dashboardmod

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/dashboard"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/unitalerts"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	records  *recordsmod.Module
	dispatch *dispatchmod.Module
	reports  *reportmod.Module

	svc           *dashboard.Service
	unitAlerts    *unitalerts.Index
	ownAlertCalls search.ConcurrencyLimit // limits each account's concurrent queries of its unit's alerts
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, records *recordsmod.Module, dispatch *dispatchmod.Module,
	reports *reportmod.Module,
) *Module {
	return &Module{tree: tree, policy: policy, records: records, dispatch: dispatch, reports: reports}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "dashboard", Routes: m.routes, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	lastHour := &alertfeed.Sweep{Follower: m.records.Feed.Follow("the home page", nil)}
	m.svc = dashboard.New(lastHour.Next, m.reports.DailyTotals())
	ofUnits := m.records.Feed.Follow("the alert lists of units", func() bool { return m.unitAlerts.HasUnits() })
	m.unitAlerts = unitalerts.New(unitalerts.Config{
		// Different sites use the same private addresses, so only this site's own alerts can be attributed to its
		// units.
		NewSource: func() unitalerts.Source { return &alertfeed.Sweep{Follower: ofUnits, OnlyOwn: true} },
		Watch:     m.records.Reader.Watch,
		Ownership: m.dispatch.Service.Ownership,
		Logger:    m.Log.With("part", "unit alerts"),
		MaxBytes:  m.Limits.Value(limits.UnitAlerts),
	})
	m.Limits.Watch(limits.UnitAlerts, m.unitAlerts.Usage)
	m.Gauge("fengsui_unit_alerts_bytes", "Memory of the index from which units' alerts are listed.", m.unitAlerts.Bytes)
	// Order is the service's position in the start-up sequence, and Why is the reason for that position. Budget is the
	// time that the service has to stop.
	m.Lifecycle.Add(lifecycle.Service{
		Name: "unit alerts", Order: 235, Budget: 3 * time.Second, Run: m.unitAlerts.Run,
		Why: "it reads the ledger and its archive",
	}, lifecycle.Service{
		Name: "alert counts", Order: 236, Budget: 3 * time.Second, Run: m.svc.Run,
		Why: "it reads the ledger and its archive",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	situationRoutes(r, m.svc)
	setupOverviewRoutes(r, m.records.Reader, m.records.Balance, m.policy, m.tree.Topology)
	m.ownAlertRoutes(r)
}
