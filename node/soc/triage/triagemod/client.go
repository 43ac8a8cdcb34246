package triagemod

import (
	"context"
	"net/url"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/guidance"
)

func filterValues(f triage.Filter) url.Values {
	v := api.Values("scope", string(f.Scope), "q", f.Text, "attack", string(f.Attack), "after", f.After,
		"bucket", f.Bucket, "source", f.Source, "target", f.Target, "system", f.System)
	if f.MinCount > 0 {
		v.Set("min_count", strconv.FormatUint(f.MinCount, 10))
	}
	if f.Mine {
		v.Set("mine", "true")
	}
	if f.Limit != 0 {
		v.Set("limit", strconv.Itoa(f.Limit))
	}
	v["level"] = f.Levels
	v["state"] = f.States
	v["kind"] = f.Kinds
	v["site"] = f.Sites
	v["zone"] = f.Zones
	v["id"] = f.IDs
	v["threat"] = f.Threats
	v["cause"] = f.Causes
	v["device"] = f.Devices
	v["watch"] = f.Watches
	v["outcome"] = f.Outcomes
	return withPeriod(v, f)
}

// AlertGroups returns a page of groups.
func AlertGroups(ctx context.Context, c *api.Client, f triage.Filter) (triage.Listing, error) {
	v := filterValues(f)
	v.Set("limit", strconv.Itoa(f.Limit)) // always sent, so that the server rejects 0
	return api.Get[triage.Listing](ctx, c, RouteAlertGroups, v)
}

// Attacks returns the attacks in which at least one group matches the filter.
func Attacks(ctx context.Context, c *api.Client, f triage.Filter) (triage.Attacks, error) {
	return api.Get[triage.Attacks](ctx, c, RouteAttacks, filterValues(f))
}

// Guidance returns the explanation of a group's rule, unless the rule is built in.
func Guidance(ctx context.Context, c *api.Client, id string) (guidance.Guidance, error) {
	return api.Get[guidance.Guidance](ctx, c, api.FillRoute(RouteAlertGuidance, id), nil)
}

// GetAlertGroup returns a group by its id, or by that of one of its alerts.
func GetAlertGroup(ctx context.Context, c *api.Client, id string) (AlertGroup, error) {
	return api.Get[AlertGroup](ctx, c, api.FillRoute(RouteAlertGroup, id), nil)
}

// Triage applies a decision to alert groups.
func Triage(ctx context.Context, c *api.Client, d triage.Decision) (triage.Outcome, error) {
	if d.CreatesOrder() {
		return api.Post[triage.Outcome](ctx, c, RouteOrders, d)
	}
	return api.Post[triage.Outcome](ctx, c, RouteActs, d)
}

// UndoTriage undoes triage actions.
func UndoTriage(ctx context.Context, c *api.Client, done ...triage.Receipt) (triage.Outcome, error) {
	return api.Post[triage.Outcome](ctx, c, RouteUndo, UndoRequest{done})
}
