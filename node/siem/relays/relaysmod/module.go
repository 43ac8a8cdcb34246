// Package relaysmod is the module through which a site declares its proxies, load balancers and other relays.
package relaysmod

import (
	"time"

	"fengsui/analyze/engine"
	"fengsui/analyze/relay"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/relays"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	enrich    *enrichmod.Module
	detection *detectionmod.Module

	svc *relays.Service
}

// New returns the module, not yet open.
func New(enrich *enrichmod.Module, detection *detectionmod.Module) *Module {
	return &Module{enrich: enrich, detection: detection}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "relays", Routes: m.routes, Commands: commands, Open: m.open, Ready: m.loadTable}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	// m.enrich.Relays is the table of declared relays. The suggester looks for undeclared ones, and is installed as a
	// Tap, a detector that observes events and raises no alerts.
	suggester := relay.NewSuggester(m.enrich.Relays, m.enrich.BelongsToSite)
	m.detection.Rules.Use("relays", engine.Tap(suggester.Event))
	m.svc = relays.New(relays.Config{
		Site:         m.Site,
		Docs:         m.Documents(),
		Observations: m.Observations,
		Table:        m.enrich.Relays,
		Suggester:    suggester,
		Jobs:         m.Jobs,
	})
	m.Counter("fengsui_relay_requests_evicted_total",
		"Requests to proxies and DNS forwarders whose client was forgotten early for lack of space.",
		m.enrich.Relays.EvictedRequests)
	m.Counter("fengsui_relay_candidates_evicted_total",
		"Addresses that may be relays and were forgotten for lack of space.", suggester.Evicted.Load)
	// The service keeps the table up to date. Services start in ascending Order and stop in reverse. Why gives the
	// reason for this Order, and Budget is the time allowed for stopping.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "relays",
		Order:  455,
		Budget: time.Second,
		Run:    m.svc.Run,
		Why:    "the table stays as it is for the last packets",
	})
	return nil
}

// loadTable fills the table of declared relays before the first packet is read. A failure does not stop the node,
// because the service tries again.
func (m *Module) loadTable() error {
	if err := m.svc.Load(); err != nil {
		m.Log.Warn("the declared relays cannot be read yet", "error", err)
	}
	return nil
}
