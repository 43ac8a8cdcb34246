package policymod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/policy/edit"
	"fengsui/node/site/policy/rollout"
)

// PolicyRoutes declares the routes that issue, list and roll out policies. A policy, which the summaries below call a
// document, is a signed and versioned body, such as a rule set, that a site issues to itself and the sites below.
func PolicyRoutes(r *api.Router, editor *edit.Editor, policies PolicyService, rollouts *rollout.Service) {
	rolloutRoutes(r, editor, rollouts)
	overrideRoutes(r, editor)
	const tag = "policies"
	// Need is the right that the caller must have. Approval is the class of action for which the site's rules may
	// require a second person's approval.
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     api.RoutePolicies,
		ID:       "issue-policy",
		Approval: user.ApprovePolicies,
		Need:     user.RightIssue,
		BodyMax:  api.BodyBytesMax,
		Summary:  "Sign and commit a document, or a newer version of one",
	}, func(ctx context.Context, in *api.Body[api.PolicyRequest]) (api.Policy, error) {
		return policies.Issue(ctx, in.Body)
	})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RoutePolicies,
		ID:      "policies",
		Need:    user.RightPolicies,
		Summary: "The newest version of every document, own and received",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Policy, error) {
		return policies.Policies(ctx)
	})
	type policyParams struct {
		Kind   string `path:"kind"`
		Name   string `path:"name"`
		Issuer string `query:"issuer" doc:"site that issued it; needed where several did"`
	}
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RoutePolicy,
		ID:      "policy",
		Need:    user.RightPolicies,
		Summary: "One document with its body",
	}, func(ctx context.Context, in *policyParams) (api.Policy, error) {
		return policies.Policy(ctx, in.Issuer, in.Kind, in.Name)
	})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RoutePolicyStatus,
		ID:      "policy-status",
		Need:    user.RightPolicies,
		Summary: "What every node of the subtree did with a document",
	}, func(ctx context.Context, in *policyParams) (api.PolicyStatus, error) {
		return policies.PolicyStatus(ctx, in.Issuer, in.Kind, in.Name)
	})
}

// PolicyService issues policies and reports their status. issuer may be "" if kind and name are unambiguous.
type PolicyService interface {
	Issue(ctx context.Context, r api.PolicyRequest) (api.Policy, error)
	Policies(ctx context.Context) ([]api.Policy, error)
	Policy(ctx context.Context, issuer, kind, name string) (api.Policy, error)
	PolicyStatus(ctx context.Context, issuer, kind, name string) (api.PolicyStatus, error)
}

// RouteOverrides is the route that lists and changes rule overrides: local changes to rules that survive rule updates.
const RouteOverrides = api.Prefix + "/rule-overrides"

// preview builds the policy body of a request, and compares it with the version that it would replace. Uploaded files
// that cannot be converted to a policy are not an error here. Instead, the result holds the reason in Refusal and
// describes the files' columns in Table. Skipped describes the rules that were left out because the engine rejects
// them.
func preview(
	ctx context.Context, router *api.Router, editor *edit.Editor, r *api.PolicyRequest,
) (api.PolicyChanges, error) {
	unpacked, err := editor.Unpack(ctx, r)
	out := api.PolicyChanges{Changes: []api.PolicyChange{}, Refusal: unpacked.Refusal}
	if err == nil && unpacked.Refusal == "" {
		out, err = editor.Preview(ctx, *r)
	}
	out.Skipped = unpacked.Skipped
	out.ImportReport = unpacked.ImportReport
	out.Table = unpacked.Table
	return out, err
}

func overrideRoutes(r *api.Router, editor *edit.Editor) {
	const tag = "policies"
	api.Handle(r, tag, Overrides,
		func(ctx context.Context, _ *api.NoInput) ([]api.RuleOverride, error) { return editor.Overrides(ctx) })
	api.Handle(r, tag, ChangeOverrides,
		func(ctx context.Context, in *api.Body[api.OverrideRequest]) (api.OverrideResult, error) {
			return editor.ChangeOverrides(ctx, in.Body)
		})
}
