package triagemod

import (
	"context"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/soc/triage"
)

// AlertGroups returns a page of groups.
func AlertGroups(ctx context.Context, c *api.Client, f triage.Filter) (triage.Listing, error) {
	v := api.Values("scope", string(f.Scope), "q", f.Text, "attack", string(f.Attack), "after", f.After, "limit", strconv.Itoa(f.Limit), "mine", strconv.FormatBool(f.Mine))
	v["level"], v["state"], v["kind"], v["site"], v["zone"], v["id"] = f.Levels, f.States, f.Kinds, f.Sites, f.Zones, f.IDs
	v["threat"], v["cause"], v["device"], v["watch"] = f.Threats, f.Causes, f.Devices, f.Watches
	v["outcome"] = f.Outcomes
	return api.Get[triage.Listing](ctx, c, RouteAlertGroups, withPeriod(v, f))
}

// Attacks returns the attacks of a filter's scope and time.
func Attacks(ctx context.Context, c *api.Client, f triage.Filter) (triage.Attacks, error) {
	return api.Get[triage.Attacks](ctx, c, RouteAttacks, withPeriod(api.Values("scope", string(f.Scope)), f))
}

// GetAlertGroup returns a group by its id, or by that of one of its alerts.
func GetAlertGroup(ctx context.Context, c *api.Client, id string) (AlertGroup, error) {
	return api.Get[AlertGroup](ctx, c, api.Fill(RouteAlertGroup, id), nil)
}

// Triage acts on groups.
func Triage(ctx context.Context, c *api.Client, d triage.Decision) (triage.Outcome, error) {
	if d.Orders() {
		return api.Post[triage.Outcome](ctx, c, RouteOrders, d)
	}
	return api.Post[triage.Outcome](ctx, c, RouteActs, d)
}

// UndoTriage takes acts back.
func UndoTriage(ctx context.Context, c *api.Client, done ...triage.Receipt) (triage.Outcome, error) {
	return api.Post[triage.Outcome](ctx, c, RouteUndo, UndoRequest{done})
}
