// Package enrichmod is the module that loads the tables that map addresses to network zones, locations and assets.
package enrichmod

import (
	"context"
	"time"

	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/siem/enrich"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	*enrich.Addresses
}

// New returns the module, not yet open.
func New() *Module { return &Module{} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "enrichment", Open: m.open} }

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	m.Addresses, err = enrich.Open(m.Config, m.Log)
	if err != nil {
		return err
	}
	// Seen is the table of the times at which addresses were first seen. Limit its size, and report its usage.
	m.Seen().Limit(m.Limits.Value(limits.FirstSeen))
	m.Limits.Watch(limits.FirstSeen, func() (int64, uint64) {
		tracked, notRecorded := m.Seen().Stats()
		return int64(tracked), notRecorded
	})
	h.BackupFiles = append(h.BackupFiles, m.Addresses.BackupFiles)
	// Services start in ascending Order and stop in reverse. Why is the reason for the Order: this service stops once
	// no more addresses are seen. Budget limits how long the shutdown waits for it.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "addresses",
		Order:  450,
		Budget: 4 * time.Second,
		Run: func(ctx context.Context) error {
			return m.Jobs.SaveEvery(ctx, "save the first sightings of addresses", enrich.SaveInterval, m.Addresses.Save)
		},
		Why: "no more addresses are seen",
	})
	return nil
}
