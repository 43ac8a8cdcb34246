package blockingmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/policy/reconciler"
)

// RouteBlocking is the route of the site's blocking method.
const RouteBlocking = api.Prefix + "/blocking"

// GetBlocking returns how the site blocks.
var GetBlocking = api.Endpoint[api.NoInput, blocking.Setting]{
	Method:  "GET",
	Path:    RouteBlocking,
	ID:      "blocking-method",
	Need:    user.RightViewSite,
	Summary: "How this site blocks addresses",
}

// SetBlocking tests a blocking method and makes it the site's.
var SetBlocking = api.Endpoint[api.Body[blocking.Choice], blocking.Setting]{
	Method:   "PUT",
	Path:     RouteBlocking,
	ID:       "set-blocking-method",
	Approval: user.ApprovePolicies,
	Need:     user.RightSystem,
	Summary:  "Test a way of blocking, and make it this site's",
}

// EffectFilter is the input of [ListEffects].
type EffectFilter struct {
	Target string `query:"target" format:"host" maxLength:"64" doc:"only this address"`
}

// ListEffects returns where each block and isolation is in force.
var ListEffects = api.Endpoint[EffectFilter, []blockstate.Effect]{
	Method:  "GET",
	Path:    RouteBlocking + "/orders",
	ID:      "blocking-orders",
	Need:    user.RightAlerts,
	Summary: "The blocks and isolations at this site and below, with the state at each place",
}

func (m *Module) routes(r *api.Router) {
	const tag = "settings"
	EnforcementRoutes(r, m.readEnforcement)
	api.Handle(r, tag, GetBlocking,
		func(context.Context, *api.NoInput) (blocking.Setting, error) { return m.Service.Setting() })
	api.Handle(r, tag, SetBlocking,
		func(ctx context.Context, in *api.Body[blocking.Choice]) (blocking.Setting, error) {
			return m.Service.Choose(ctx, in.Body)
		})
	api.Handle(r, "triage", ListEffects, func(_ context.Context, in *EffectFilter) ([]blockstate.Effect, error) {
		return m.Service.ListEffects(in.Target)
	})
	m.orderRoutes(r)
}

// EnforcementRoutes declares the route that shows the blocked addresses.
func EnforcementRoutes(r *api.Router, enforcement func(context.Context) (api.Enforcement, error)) {
	api.Handle(r, "node", api.Operation{
		Method:  "GET",
		Path:    api.RouteEnforcement,
		ID:      "enforcement",
		Need:    user.RightPolicies,
		Summary: "What the block lists do on this node",
	}, func(ctx context.Context, _ *api.NoInput) (api.Enforcement, error) {
		return enforcement(ctx)
	})
}

func (m *Module) readEnforcement(context.Context) (api.Enforcement, error) {
	st := m.Service.Status()
	out := api.Enforcement{
		Mode:    st.Mode,
		State:   st.State,
		Reason:  st.Reason,
		Entries: []string{},
		Packets: st.Packets,
		Bytes:   st.Bytes,
		Since:   st.Since,
	}
	for _, p := range st.Entries {
		out.Entries = append(out.Entries, p.String())
	}
	for _, list := range m.Service.ListPartialLists() {
		skipped := reconciler.ConvertSkipped(m.Service.ListSkipped(list))
		skipped.List = list.Issuer + "/" + list.Name
		out.Skipped = append(out.Skipped, skipped)
	}
	for _, gap := range st.Gaps {
		out.Gaps = append(out.Gaps, api.EnforcementGap{From: gap.From, Until: gap.Until, Reason: gap.Reason})
	}
	return out, nil
}
