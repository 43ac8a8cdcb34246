// Package regionmapmod is the module that serves the geographic map of a site's subdivisions, which an administrator
// loads from a GeoJSON file.
package regionmapmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/module"
	"fengsui/node/soc/regionmap"
)

// Module implements module.Module.
type Module struct {
	svc *regionmap.Service
}

// New returns the module, not yet open.
func New() *Module { return &Module{} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "map", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.svc = regionmap.New(h.Site, h.Documents())
	return nil
}

func (m *Module) routes(r *api.Router) {
	const tag = "map"
	api.HandleStored(r, tag, GetMap, func(context.Context, *api.NoInput) (regionmap.Map, error) {
		return m.svc.Get()
	})
	api.HandleStored(r, tag, LoadMap, func(ctx context.Context, in *api.Body[MapFile]) (regionmap.Map, error) {
		// Review is the map's official review number (审图号). If it is empty, the file must contain the number.
		return m.svc.Load(ctx, in.Body.Content, in.Body.Review)
	})
	api.HandleStored(r, tag, RemoveMap, func(ctx context.Context, _ *api.NoInput) (struct{}, error) {
		return struct{}{}, m.svc.Remove(ctx)
	})
}
