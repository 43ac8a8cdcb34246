package dashboardmod

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/dispatch"
)

// ownNetworks lists the addresses that are somebody's own: those of their groups, and those of their unit.
func ownNetworks(s *api.Router, disp *dispatch.Service, a *user.Account) ([]netip.Prefix, error) {
	networks, err := s.Core.People.Networks(a)
	if err != nil {
		return networks, err
	}
	v, err := disp.Directory.View()
	if err != nil {
		return nil, err
	}
	return append(networks, v.Owned(v.Member(a.Name, a.Groups, time.Now()).Unit)...), nil
}

// ownAlerts takes nothing from its caller, who so has no way to widen the question. Private addresses repeat from site to site: only this one's count.
func ownAlerts(ctx context.Context, s *api.Router, alerts recordsmod.AlertService, disp *dispatch.Service, _ *api.NoInput) (api.OwnAlerts, error) {
	out := api.OwnAlerts{Networks: []string{}, Alerts: []api.OwnAlert{}}
	networks, err := ownNetworks(s, disp, &api.CallerOf(ctx).Session.Account)
	if err != nil || len(networks) == 0 {
		return out, err
	}
	var either []string
	for _, n := range networks {
		family := 6
		if n.Addr().Is4() {
			family = 4
		}
		out.Networks = append(out.Networks, n.String())
		either = append(either, fmt.Sprintf(`source.ip:ipv%[1]d_range(%[2]q) OR destination.ip:ipv%[1]d_range(%[2]q)`, family, n))
	}
	page, err := alerts.Alerts(ctx, api.AlertFilter{
		Newest: true, Origin: s.Core.People.Site().String(), Expr: strings.Join(either, " OR "), Since: time.Now().Add(-api.Days(30)), Limit: api.PageDefault,
	})
	for _, a := range page.Alerts {
		out.Alerts = append(out.Alerts, api.OwnAlert{ID: a.ID, Time: a.Time, Msg: a.Msg, Source: a.SrcIP, Target: a.DestIP})
	}
	return out, err
}

func glimpse(ctx context.Context, s *api.Router, alerts recordsmod.AlertService, balance func(context.Context) (api.Balances, error), policies policymod.PolicyService, topologyOf func(context.Context) (api.TopologySite, error), _ *api.NoInput) (api.Glimpse, error) {
	out := api.Glimpse{Sites: []api.GlimpseSite{}}
	if who := api.CallerOf(ctx).Session; !who.ByLink() || !who.Account.May(user.RightLook) {
		return out, nil
	}
	top, noTree := topologyOf(ctx)
	for queue := []api.TopologySite{top}; len(queue) > 0; queue = append(queue[1:], queue[0].Children...) {
		t := queue[0]
		out.Sites = append(out.Sites, api.GlimpseSite{Site: t.Site, Name: t.Name, Parent: t.Parent, Online: t.Link == "online" || t.Link == "self"})
	}
	books, noBooks := balance(ctx)
	for _, l := range books.Lanes {
		if l.Class == "alert" || l.Class == "alarm" {
			out.Alerts, out.Shed = out.Alerts+l.Produced-l.Shed, out.Shed+l.Shed
		}
	}
	newest, noAlerts := alerts.Alerts(ctx, api.AlertFilter{Newest: true, Limit: api.PageDefault})
	var climbs []time.Duration
	for _, a := range newest.Alerts {
		climbs = append(climbs, a.Received.Sub(a.Detected))
	}
	if slices.Sort(climbs); len(climbs) > 0 {
		out.Origin, out.Detected, out.Climb = newest.Alerts[0].Origin, newest.Alerts[0].Detected, climbs[len(climbs)/2].Seconds()*1000
	}
	issued, noPolicies := policies.Policies(ctx)
	for _, p := range issued {
		if p.Created.After(out.Issued) {
			out.Issued, out.Applied = p.Created, p.States["applied"]
		}
	}
	return out, errors.Join(noTree, noBooks, noAlerts, noPolicies)
}

func ownRoutes(s *api.Router, alerts recordsmod.AlertService, balance func(context.Context) (api.Balances, error), disp *dispatch.Service, policies policymod.PolicyService, topologyOf func(context.Context) (api.TopologySite, error)) {
	api.Handle(s, "me", api.Operation{Method: "GET", Path: api.RouteGlimpse, ID: "glimpse", Person: true, Summary: "The tree at work, for who came by a link and will have the right to look"}, func(ctx context.Context, in *api.NoInput) (api.Glimpse, error) {
		return glimpse(ctx, s, alerts, balance, policies, topologyOf, in)
	})
	api.Handle(s, "me", api.Operation{Method: "GET", Path: api.RouteMyAlerts, ID: "my-alerts", Person: true, Need: user.RightOwn, Summary: "The newest alerts about the networks of one's groups"}, func(ctx context.Context, in *api.NoInput) (api.OwnAlerts, error) {
		return ownAlerts(ctx, s, alerts, disp, in)
	})
}
