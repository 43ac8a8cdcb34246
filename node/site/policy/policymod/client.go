package policymod

import (
	"context"
	"strconv"

	"fengsui/node/api"
)

// PolicyChanges compares two versions of a policy. If to is 0, the newest version is used. If from is 0, the last
// earlier version with different content is used.
func PolicyChanges(
	ctx context.Context, c *api.Client, issuer, kind, name string, from, to uint64,
) (api.PolicyChanges, error) {
	v := api.Values("issuer", issuer, "from", strconv.FormatUint(from, 10), "to", strconv.FormatUint(to, 10))
	return api.Get[api.PolicyChanges](ctx, c, api.FillRoute(RoutePolicyChanges, kind, name), v)
}

// RollbackPolicy reissues the earlier content of one of the site's own policies as its next version.
func RollbackPolicy(ctx context.Context, c *api.Client, kind, name string, r api.RollbackRequest) (api.Policy, error) {
	return api.Post[api.Policy](ctx, c, api.FillRoute(RoutePolicyRollback, kind, name), r)
}

// Overrides lists the overrides that are in force at the site.
func Overrides(ctx context.Context, c *api.Client) ([]api.RuleOverride, error) {
	return api.Get[[]api.RuleOverride](ctx, c, RouteOverrides, nil)
}

// ChangeOverrides adds and removes overrides of the site.
func ChangeOverrides(ctx context.Context, c *api.Client, r api.OverrideRequest) (api.OverrideResult, error) {
	return api.Post[api.OverrideResult](ctx, c, RouteOverrides, r)
}

// PreviewPolicy returns the changes that issuing a policy would make, without contacting other sites.
func PreviewPolicy(ctx context.Context, c *api.Client, r api.PolicyRequest) (api.PolicyChanges, error) {
	return api.Post[api.PolicyChanges](ctx, c, RoutePolicyPreview, r)
}

// CheckPolicy asks each target site whether it would accept a policy.
func CheckPolicy(ctx context.Context, c *api.Client, r api.PolicyCheckRequest) (api.PolicyCheck, error) {
	return api.Post[api.PolicyCheck](ctx, c, RoutePolicyCheck, r)
}

// ActOnPolicy performs an action on a policy. verb is pause, resume, withdraw, hold or release.
func ActOnPolicy(ctx context.Context, c *api.Client, verb, kind, name string, act api.PolicyAct) (api.Policy, error) {
	return api.Post[api.Policy](ctx, c, api.FillRoute(api.RoutePolicy, kind, name)+"/"+verb, act)
}

// PolicyDrift compares the policies that nodes are running with those that were issued.
func PolicyDrift(ctx context.Context, c *api.Client) (api.PolicyDrift, error) {
	return api.Get[api.PolicyDrift](ctx, c, RoutePolicyDrift, nil)
}

// RepairPolicies makes sites apply their policies again.
func RepairPolicies(ctx context.Context, c *api.Client, r api.PolicyRepair) error {
	_, err := api.Post[struct{}](ctx, c, RoutePolicyRepair, r)
	return err
}

// PolicyLabels lists the labels that this site has assigned to sites.
func PolicyLabels(ctx context.Context, c *api.Client) ([]api.PolicyLabel, error) {
	return api.Get[[]api.PolicyLabel](ctx, c, RoutePolicyLabels, nil)
}

// LabelSites assigns a label to exactly the given sites.
func LabelSites(ctx context.Context, c *api.Client, l api.PolicyLabel) error {
	_, err := api.Post[struct{}](ctx, c, RoutePolicyLabels, l)
	return err
}
