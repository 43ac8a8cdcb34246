package policymod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/policy/edit"
	"fengsui/node/site/policy/rollout"
)

// These are the routes for roll-outs, which deliver a policy to the sites in waves. Check tries a draft at its target
// sites. Drift lists the nodes whose policies differ from the issued ones, and Repair makes nodes apply them again.
// Labels name groups of sites.
const (
	RoutePolicyCheck  = api.Prefix + "/policy-check"
	RoutePolicyDrift  = api.Prefix + "/policy-drift"
	RoutePolicyRepair = api.Prefix + "/policy-repair"
	RoutePolicyLabels = api.Prefix + "/policy-labels"
)

func rolloutRoutes(r *api.Router, editor *edit.Editor, rollouts *rollout.Service) {
	const tag = "policies"
	// "pause" stops a roll-out from starting further waves, and "resume" continues it. "withdraw" revokes the policy at
	// all sites. "hold" pins this site to one version, and "release" unpins it.
	for _, verb := range []string{"pause", "resume", "withdraw", "hold", "release"} {
		api.Handle(r, tag, actionEndpoint(verb), func(ctx context.Context, in *ActionInput) (api.Policy, error) {
			return rollouts.Act(ctx, verb, in.Kind, in.Name, in.Body)
		})
	}
	// The next route reads the gate of a roll-out that this site issued. The gate is the set of health measurements
	// that a wave must pass.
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
	api.Handle(r, tag, CheckPolicy,
		func(ctx context.Context, in *api.Body[api.PolicyCheckRequest]) (api.PolicyCheck, error) {
			// preview compares the draft with the version that it would replace.
			changes, err := preview(ctx, r, editor, &in.Body.PolicyRequest)
			if err != nil {
				return api.PolicyCheck{}, err
			}
			// Refusal is the reason why the draft is invalid. An invalid draft is not sent to the sites for checking;
			// each of them is reported as refusing it.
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
			out.Table = changes.Table // summarizes a draft that was uploaded as a table
			return out, err
		})
	api.Handle(r, tag, PolicyDrift,
		func(ctx context.Context, _ *api.NoInput) (api.PolicyDrift, error) { return rollouts.Drift(ctx) })
	api.Handle(r, tag, RepairPolicies,
		func(ctx context.Context, in *api.Body[api.PolicyRepair]) (struct{}, error) {
			return struct{}{}, rollouts.Repair(ctx, in.Body)
		})
	api.Handle(r, tag, PolicyLabels,
		func(context.Context, *api.NoInput) ([]api.PolicyLabel, error) { return rollouts.Labels() })
	api.Handle(r, tag, LabelSites,
		func(ctx context.Context, in *api.Body[api.PolicyLabel]) (struct{}, error) {
			return struct{}{}, rollouts.SetLabel(ctx, in.Body)
		})
}
