// Package availabilitymod records when the site is in service, and reports its availability by month.
package availabilitymod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/site/availability"
)

// Routes of availability.
const (
	RouteAvailability = api.Prefix + "/availability"
	RouteWindows      = api.Prefix + "/maintenance-windows"
	RouteWindow       = RouteWindows + "/{id}"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	svc *availability.Service
}

// New returns the module, not yet open.
func New() *Module { return &Module{} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "availability", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = availability.New(availability.Config{
		Site:         m.Site,
		Node:         m.Config.Node,
		Docs:         m.Documents(),
		Observations: m.Observations,
		Logger:       m.Log.With("part", "availability"),
		// The node is in service if it can catch up with the site's replicated state, and that state accepts writes.
		Serving: func(ctx context.Context) bool {
			return m.Cluster.Catchup(ctx) == nil && m.Cluster.ReadOnly() == nil
		},
	})
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "availability",
		Order:  411,
		Budget: 4 * time.Second,
		Run:    m.svc.Run,
		Why:    "it notes until when the node was in service",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	const tag = "availability"
	api.HandleStored(r, tag, GetAvailability,
		func(context.Context, *api.NoInput) (availability.AvailabilityReport, error) { return m.svc.Report() })
	api.HandleStored(r, tag, AnnounceMaintenance,
		func(
			ctx context.Context, in *api.Body[availability.MaintenanceWindow],
		) (availability.MaintenanceWindow, error) {
			return m.svc.Announce(ctx, in.Body)
		})
	api.HandleStored(r, tag, CancelMaintenance,
		func(ctx context.Context, in *api.PathName) (struct{}, error) {
			return struct{}{}, m.svc.Cancel(ctx, in.ID)
		})
}

// EachTimeInService is [availability.Service.EachTimeInService].
func (m *Module) EachTimeInService(visit func(from, to time.Time)) error {
	return m.svc.EachTimeInService(visit)
}
