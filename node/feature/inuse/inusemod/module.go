// Package inusemod is the module that says which optional modules the site uses.
package inusemod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/inuse"
	"fengsui/node/module"
)

// ModuleUsage says which optional modules a site uses.
type ModuleUsage struct {
	InUse map[string]bool `json:"in_use" doc:"by module: it is set up or has data, also from the sites below"`
}

// GetModuleUsage returns the site's use of the optional modules.
var GetModuleUsage = api.Endpoint[api.NoInput, ModuleUsage]{
	Method:  "GET",
	Path:    api.Prefix + "/modules",
	ID:      "module-usage",
	Need:    user.RightViewSite,
	Summary: "Which optional modules the site uses",
}

// Module implements module.Module.
type Module struct {
	sources Sources
	tracker *inuse.Tracker
}

// New returns the module, not yet open.
func New(sources Sources) *Module { return &Module{sources: sources} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "modules in use", Routes: m.routes, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.tracker = inuse.NewTracker(m.sources.listChecks(), h.Log.With("part", "modules in use"))
	return nil
}

func (m *Module) routes(r *api.Router) {
	api.Handle(r, "node", GetModuleUsage, func(ctx context.Context, _ *api.NoInput) (ModuleUsage, error) {
		return ModuleUsage{InUse: m.tracker.List(ctx)}, nil
	})
}
