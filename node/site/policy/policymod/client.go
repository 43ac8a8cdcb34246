package policymod

import (
	"context"
	"strconv"

	"fengsui/node/api"
)

// PolicyChanges compares two versions of a document; 0 means the newest for to, and the last before it that differs for from.
func PolicyChanges(ctx context.Context, c *api.Client, issuer, kind, name string, from, to uint64) (api.PolicyChanges, error) {
	v := api.Values("issuer", issuer, "from", strconv.FormatUint(from, 10), "to", strconv.FormatUint(to, 10))
	return api.Get[api.PolicyChanges](ctx, c, api.Fill(RoutePolicyChanges, kind, name), v)
}

// RollbackPolicy issues earlier content of an own document as its next version.
func RollbackPolicy(ctx context.Context, c *api.Client, kind, name string, r api.RollbackRequest) (api.Policy, error) {
	return api.Post[api.Policy](ctx, c, api.Fill(RoutePolicyRollback, kind, name), r)
}

// Overrides lists the overrides that are in force at the site.
func Overrides(ctx context.Context, c *api.Client) ([]api.RuleOverride, error) {
	return api.Get[[]api.RuleOverride](ctx, c, RouteOverrides, nil)
}

// ChangeOverrides adds and removes overrides of the site.
func ChangeOverrides(ctx context.Context, c *api.Client, r api.OverrideRequest) (api.OverrideResult, error) {
	return api.Post[api.OverrideResult](ctx, c, RouteOverrides, r)
}

// PreviewPolicy tells what issuing a document would change, without asking other sites.
func PreviewPolicy(ctx context.Context, c *api.Client, r api.PolicyRequest) (api.PolicyChanges, error) {
	return api.Post[api.PolicyChanges](ctx, c, RoutePolicyPreview, r)
}

// CheckPolicy asks the sites what they would do with a document.
func CheckPolicy(ctx context.Context, c *api.Client, r api.PolicyCheckRequest) (api.PolicyCheck, error) {
	return api.Post[api.PolicyCheck](ctx, c, RoutePolicyCheck, r)
}

// ActOnPolicy does one of pause, resume, withdraw, hold and release.
func ActOnPolicy(ctx context.Context, c *api.Client, verb, kind, name string, r api.PolicyAct) (api.Policy, error) {
	return api.Post[api.Policy](ctx, c, api.Fill(api.RoutePolicy, kind, name)+"/"+verb, r)
}

// PolicyDrift compares what nodes run with what was issued.
func PolicyDrift(ctx context.Context, c *api.Client) (api.PolicyDrift, error) {
	return api.Get[api.PolicyDrift](ctx, c, RoutePolicyDrift, nil)
}

// RepairPolicies has sites put their documents into force anew.
func RepairPolicies(ctx context.Context, c *api.Client, r api.PolicyRepair) error {
	_, err := api.Post[struct{}](ctx, c, RoutePolicyRepair, r)
	return err
}

// PolicyLabels lists the labels that the site has given.
func PolicyLabels(ctx context.Context, c *api.Client) ([]api.PolicyLabel, error) {
	return api.Get[[]api.PolicyLabel](ctx, c, RoutePolicyLabels, nil)
}

// LabelSites gives a label to these sites and no others.
func LabelSites(ctx context.Context, c *api.Client, l api.PolicyLabel) error {
	_, err := api.Post[struct{}](ctx, c, RoutePolicyLabels, l)
	return err
}
