// Package dashboardmod sums up alerts for the console's first pages.
package dashboardmod

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/dashboard"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/unitalerts"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	records  *recordsmod.Module
	dispatch *dispatchmod.Module

	svc           *dashboard.Service
	unitAlerts    *unitalerts.Index
	ownAlertCalls search.ConcurrencyLimit
}

// New returns the module, not yet open.
func New(tree *tree.Tree, policy *policymod.Module, records *recordsmod.Module, dispatch *dispatchmod.Module) *Module {
	return &Module{tree: tree, policy: policy, records: records, dispatch: dispatch}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "dashboard", Routes: m.routes, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = dashboard.New(m.records.Reader.Sweep().Next)
	m.unitAlerts = unitalerts.New(unitalerts.Config{
		// Private addresses repeat from site to site, so only this site's alerts can be a unit's.
		NewSource: func() unitalerts.Source { return m.records.Reader.SweepOwn() },
		Watch:     m.records.Reader.Watch,
		Ownership: m.dispatch.Service.Ownership,
		Logger:    m.Log.With("part", "unit alerts"),
	})
	m.Gauge("fengsui_unit_alerts_bytes", "Memory of the index from which units' alerts are listed.", m.unitAlerts.Bytes)
	m.Lifecycle.Add(lifecycle.Service{
		Name: "unit alerts", Order: 235, Budget: 3 * time.Second, Run: m.unitAlerts.Run, Restart: true,
		Why: "it reads the ledger and its archive",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	situationRoutes(r, m.svc)
	setupOverviewRoutes(r, m.records.Reader, m.records.Balance, m.policy, m.tree.Topology)
	m.ownAlertRoutes(r)
}
