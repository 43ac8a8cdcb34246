package node

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/updates"
)

// openUpdates opens the sources of rules and data. The tree is opened later, and asked later.
func (n *Node) openUpdates() error {
	n.updates = updates.New(updates.Config{
		Cabinet: n.cabinet(), Policies: updatedPolicies{policiesPort{n}}, Import: n.intel.Import, Leads: n.mesh.cluster.IsLeader, Raise: n.raise,
		Logger: n.log.With("part", "updates"),
	})
	return nil
}

// updatedPolicies implements updates.Policies.
type updatedPolicies struct{ policiesPort }

// Newest returns the newest version of an own policy, with its roll-out.
func (p updatedPolicies) Newest(ctx context.Context, kind, name string) (api.Policy, error) {
	all, err := p.Policies(ctx)
	for _, one := range all {
		if one.Issuer == p.n.site.String() && one.Kind == kind && one.Name == name {
			return one, nil
		}
	}
	return api.Policy{}, err
}

// SkipRefused leaves out the rules that this node refuses.
func (p updatedPolicies) SkipRefused(ctx context.Context, kind, name string, body []byte) ([]byte, *api.SkippedRules, error) {
	return p.n.editor().SkipRefused(ctx, kind, name, body)
}

// CheckPlan refuses waves that could not be planned now.
func (p updatedPolicies) CheckPlan(ctx context.Context, kind, name string, plan *api.RolloutPlan) error {
	_, err := p.n.rollouts().Leaves(ctx, api.PolicyRequest{Kind: kind, Name: name, Rollout: plan})
	return err
}

// HasSitesBelow tells whether there is anybody to make waves of.
func (p updatedPolicies) HasSitesBelow(ctx context.Context) (bool, error) {
	top, err := nodePort(p.policiesPort).Topology(ctx)
	return len(top.Children) > 0, err
}
