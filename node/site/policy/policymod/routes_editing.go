package policymod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/edit"
)

// Routes for editing policies. A policy is a signed, versioned document, such as a rule set. Issuing a policy signs a
// new version and distributes it to sites.
const (
	RoutePolicyChanges  = api.RoutePolicy + "/changes"
	RoutePolicyRollback = api.RoutePolicy + "/rollback"
	RoutePolicyPreview  = api.Prefix + "/policy-preview"
	RouteRules          = api.Prefix + "/rules"
	RouteRuleCheck      = RouteRules + "/check"
	RouteRuleTrial      = RouteRules + "/trial"
)

// editingRoutes registers the routes. trials checks draft rules, and runs them on a packet capture. In an operation,
// Need is the required right, and Approval names the class of action for which a site may require a second person's
// approval.
func editingRoutes(r *api.Router, editor *edit.Editor, trials *dryrun.Runner) {
	const tag = "policies"
	api.Handle(r, tag, PolicyChanges,
		func(ctx context.Context, in *PolicyChangesInput) (api.PolicyChanges, error) {
			return editor.Changes(ctx, in.Issuer, in.Kind, in.Name, in.From, in.To)
		})
	api.Handle(r, tag, PreviewPolicy,
		func(ctx context.Context, in *api.Body[api.PolicyRequest]) (api.PolicyChanges, error) {
			out, err := preview(ctx, r, editor, &in.Body)
			// Unless the preview has already found a reason to refuse the policy, check whether issuing it would be
			// refused.
			if err == nil && out.Refusal == "" {
				out.Refusal, err = editor.Refusal(ctx, in.Body)
			}
			return out, err
		})
	api.Handle(r, tag, RollbackPolicy,
		func(ctx context.Context, in *RollbackPolicyInput) (api.Policy, error) {
			return editor.Rollback(ctx, in.Kind, in.Name, in.Body)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteRules,
		ID:      "rules",
		Need:    user.RightPolicies,
		Summary: "Find rules in the rule sets",
	},
		func(ctx context.Context, in *api.RuleFilter) (api.RuleList, error) { return editor.Rules(ctx, *in) })
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     RouteRules,
		ID:       "put-rule",
		Approval: user.ApprovePolicies,
		Need:     user.RightIssue,
		Summary:  "Add, change or switch off one rule, and issue its set",
	},
		func(ctx context.Context, in *api.Body[api.RuleEdit]) (api.Policy, error) {
			return editor.PutRule(ctx, in.Body)
		})
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     RouteRuleCheck,
		ID:       "check-rule",
		ReadOnly: true,
		Need:     user.RightPolicies,
		Summary:  "Say where a rule is wrong",
	},
		func(_ context.Context, in *api.Body[api.RuleDraft]) ([]api.RuleMistake, error) {
			return trials.Check(in.Body.Text), nil
		})
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     RouteRuleTrial,
		ID:       "try-rule",
		ReadOnly: true,
		Need:     user.RightPolicies,
		BodyMax:  12 << 20,
		Summary:  "Try a rule on a capture",
	},
		func(ctx context.Context, in *api.Body[api.TrialRequest]) (api.Trial, error) {
			return trials.Try(ctx, in.Body)
		})
}
