package tree

import (
	"context"
	"net"

	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/reparent"
	"fengsui/node/site/sitehealth"
)

func (t *Tree) probeDirectRoute(ctx context.Context) error {
	if t.SendsFiles() {
		return nil
	}
	return t.CallTop(ctx, link.KindTopology, func(conn net.Conn) error { return t.Register.CheckUplink(ctx, conn) })
}

// CallTop passes a stream on the direct route to use. It then closes the connection, unless the uplink or another call
// uses it. An open connection would pass the route's next test through a firewall that no longer admits new ones.
func (t *Tree) CallTop(ctx context.Context, kind link.Kind, use func(net.Conn) error) error {
	top := t.Lineage.Document().Top
	t.directCalls.Add(1)
	s, err := uplink.Call(ctx, t.mesh.Link, t.locateAncestor(top), kind)
	if err == nil {
		err = use(s)
	}
	isLastCall := t.directCalls.Add(-1) == 0
	if s != nil && isLastCall && t.selector.Current().Site != top {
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
