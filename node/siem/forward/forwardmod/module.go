// Package forwardmod sends alerts and events to other systems.
package forwardmod

import (
	"time"

	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/forward"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	masking *maskingmod.Module
	records *recordsmod.Module
	events  *eventsmod.Module

	targets []*forward.Target
}

// New returns the module, not yet open.
func New(masking *maskingmod.Module, records *recordsmod.Module, events *eventsmod.Module) *Module {
	return &Module{masking: masking, records: records, events: events}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "forwarding", Open: m.open} }

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openTargets(); err != nil {
		return err
	}
	// "share" is the name of forwarding in the configuration and in health checks. Services start in ascending Order
	// and stop in reverse. Why gives the reason for the order, and Budget is the time allowed for stopping.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "share",
		Order:  270,
		Budget: 3 * time.Second,
		Run:    m.runTargets,
		Why:    "it reads the journal and the ledger",
	})
	m.registerMetrics()
	m.watchMissed()
	m.Health.AddProblems("share", m.checkHealth)
	return nil
}
