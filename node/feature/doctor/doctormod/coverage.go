package doctormod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/doctor/coverage"
)

// RouteCoverage is the API path that lists the site's probes (sensors that capture traffic) and the network areas that
// they watch.
const RouteCoverage = api.Prefix + "/coverage"

func (m *Module) coverageRoutes(r *api.Router) {
	const tag = "node"
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteCoverage,
		ID:      "coverage",
		Need:    user.RightViewSite,
		Summary: "The site's probes, their cables, and the areas that they cover",
	},
		func(ctx context.Context, _ *api.NoInput) (coverage.ProbeCoverage, error) { return m.coverage(ctx) })
	// HandleStored is like Handle, but also converts errors of the document store into API problems.
	api.HandleStored(r, tag, api.Operation{
		Method:  "PUT",
		Path:    RouteCoverage,
		ID:      "set-probe-areas",
		Need:    user.RightSystem,
		Summary: "Say which areas a probe watches",
	},
		func(ctx context.Context, in *api.Body[coverage.ProbeAreas]) (struct{}, error) {
			current, err := m.coverage(ctx)
			if err == nil {
				err = m.areas.Set(ctx, current, in.Body)
			}
			return struct{}{}, err
		})
}

// Nodes asks each node of the site for its vitals, a report on its machine and capture interfaces. It returns the
// answers, this node's first, and reports whether all nodes answered.
func (m *Module) Nodes(ctx context.Context) (list []api.Vitals, all bool) {
	nodes := m.mesh.Status().Nodes
	list = m.Service.Nodes(ctx, nodes)
	return list, len(list) >= len(nodes)
}

// coverage evaluates the probes from the tree of sites, the nodes' vitals, and the areas assigned to each probe.
func (m *Module) coverage(ctx context.Context) (coverage.ProbeCoverage, error) {
	tree, err := m.tree.Topology(ctx)
	if err != nil {
		return coverage.ProbeCoverage{}, err
	}
	assigned, err := m.areas.All()
	nodes, _ := m.Nodes(ctx)
	return coverage.Evaluate(tree, nodes, assigned), err
}
