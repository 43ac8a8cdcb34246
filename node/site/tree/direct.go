package tree

import (
	"context"

	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/reparent"
	"fengsui/node/site/sitehealth"
)

// probeDirectRoute is like testUplink, but closes the connection unless the uplink uses it. An open connection would
// pass the next test through a firewall that no longer admits new ones.
func (t *Tree) probeDirectRoute(ctx context.Context, top identity.Site) error {
	if t.SendsFiles() {
		return nil
	}
	s, err := uplink.Call(ctx, t.mesh.Link, t.locateAncestor(top), link.KindTopology)
	if err != nil {
		return err
	}
	err = t.Register.CheckUplink(ctx, s)
	if t.selector.Current().Site != top {
		s.HangUp()
	}
	return err
}

func (t *Tree) checkDirectRoute(context.Context) []telemetry.Problem {
	if err := t.routeTester.Err(); err != nil {
		return sitehealth.DirectRouteFails.Warning(t.Planner.Top.String(), err)
	}
	return nil
}

// AddRouteProblems returns a copy of this site's view in which the counties that do not test a direct route have a
// problem for that. A province that has declined the routes is not reminded of them.
func (t *Tree) AddRouteProblems(view api.TopologySite) api.TopologySite {
	if !t.Config.DirectRoutes {
		return view
	}
	return sitehealth.AddProblems(view, reparent.ListUntestedRoutes(view))
}
