package policymod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/policy/edit"
	"fengsui/node/site/policy/rollout"
)

// Routes of roll-outs.
const (
	RoutePolicyCheck  = api.Prefix + "/policy-check"
	RoutePolicyDrift  = api.Prefix + "/policy-drift"
	RoutePolicyRepair = api.Prefix + "/policy-repair"
	RoutePolicyLabels = api.Prefix + "/policy-labels"
)

func rolloutRoutes(r *api.Router, editor *edit.Editor, rollouts *rollout.Service) {
	const tag = "policies"
	type actionInput struct {
		Kind string `path:"kind"`
		Name string `path:"name"`
		Body api.PolicyAct
	}
	for _, o := range []api.Operation{
		// pausing is an emergency stop, so it needs no approver
		{ID: "pause", Summary: "Open no further wave of a roll-out"},
		{
			ID:       "resume",
			Approval: user.ApprovePolicies,
			Summary:  "Let a roll-out go on, in spite of what has stopped it",
		},
		{ID: "withdraw", Approval: user.ApprovePolicies, Summary: "Put a document out of force everywhere"},
		{ID: "hold", Approval: user.ApprovePolicies, Summary: "Keep this site on one version of a document"},
		{ID: "release", Summary: "End a hold"},
	} {
		verb := o.ID
		o.Method = "POST"
		o.Path = api.RoutePolicy + "/" + verb
		o.ID = verb + "-policy"
		o.Need = user.RightIssue
		api.Handle(r, tag, o, func(ctx context.Context, in *actionInput) (api.Policy, error) {
			return rollouts.Act(ctx, verb, in.Kind, in.Name, in.Body)
		})
	}
	type policyParams struct {
		Kind string `path:"kind"`
		Name string `path:"name"`
	}
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RoutePolicy + "/gate",
		ID:      "policy-gate",
		Need:    user.RightPolicies,
		Summary: "Read the gate of an own roll-out now",
	},
		func(ctx context.Context, in *policyParams) ([]api.GateReading, error) {
			return rollouts.Gate(ctx, in.Kind, in.Name)
		})
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     RoutePolicyCheck,
		ID:       "check-policy",
		ReadOnly: true,
		Audited:  true,
		Need:     user.RightIssue,
		BodyMax:  api.BodyBytesMax,
		Summary:  "What each site would do with a draft",
	},
		func(ctx context.Context, in *api.Body[api.PolicyCheckRequest]) (api.PolicyCheck, error) {
			changes, err := preview(ctx, r, editor, &in.Body.PolicyRequest)
			if err != nil {
				return api.PolicyCheck{}, err
			}
			if changes.Refusal == "" {
				changes.Refusal = editor.CheckBody(in.Body.PolicyRequest)
			}
			var out api.PolicyCheck
			if changes.Refusal != "" {
				out, err = rollouts.RefusedByAll(ctx, in.Body.PolicyRequest, changes.Refusal)
			} else {
				out, err = rollouts.Check(ctx, in.Body)
			}
			out.Changes = changes
			out.Table = changes.Table
			return out, err
		})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RoutePolicyDrift,
		ID:      "policy-drift",
		Need:    user.RightPolicies,
		Summary: "Ask every node what it runs, and compare",
	},
		func(ctx context.Context, _ *api.NoInput) (api.PolicyDrift, error) { return rollouts.Drift(ctx) })
	api.Handle(r, tag, api.Operation{
		Method:  "POST",
		Path:    RoutePolicyRepair,
		ID:      "repair-policies",
		Audited: true,
		Need:    user.RightIssue,
		Summary: "Have sites put their documents into force anew",
	},
		func(ctx context.Context, in *api.Body[api.PolicyRepair]) (struct{}, error) {
			return struct{}{}, rollouts.Repair(ctx, in.Body)
		})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RoutePolicyLabels,
		ID:      "policy-labels",
		Need:    user.RightPolicies,
		Summary: "The labels that this site has given",
	},
		func(context.Context, *api.NoInput) ([]api.PolicyLabel, error) { return rollouts.Labels() })
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     RoutePolicyLabels,
		ID:       "label-sites",
		Approval: user.ApprovePolicies,
		Need:     user.RightIssue,
		Summary:  "Give a label to sites",
	},
		func(ctx context.Context, in *api.Body[api.PolicyLabel]) (struct{}, error) {
			return struct{}{}, rollouts.SetLabel(ctx, in.Body)
		})
}
