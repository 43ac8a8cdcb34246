// Package updatesmod fetches rules and data from their publishers, or takes them from offline packages.
package updatesmod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/updates"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree   *tree.Tree
	policy *policymod.Module
	intel  *threatintelmod.Module

	Service *updates.Service
}

// New returns the module, not yet open.
func New(tree *tree.Tree, policy *policymod.Module, intel *threatintelmod.Module) *Module {
	return &Module{tree: tree, policy: policy, intel: intel}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "rule updates", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.Service = updates.New(updates.Config{
		Docs:     m.Documents(),
		Policies: policyAdapter{m},
		Import:   m.intel.Service.Import,
		Jobs:     m.Jobs,
		Raise:    m.Alerts.Raise,
		Logger:   m.Log.With("part", "updates"),
	})
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "updates",
		Order:  310,
		Budget: 10 * time.Second,
		Run:    m.Service.Run,
		Why:    "it issues policies, and imports indicators",
	})
	return nil
}

func (m *Module) routes(r *api.Router) { updateRoutes(r, m.Service) }

func commands() []command.Command {
	// 160 is the position of these commands in the help.
	return command.WithOrder(160, updatesListCommand(), updatesEnableCommand(), updatesDisableCommand(),
		updatesRemoveCommand(), updatesPullCommand(),
		updatesPackCommand(), updatesTrustCommand(), updatesImportCommand())
}

// policyAdapter implements updates.Policies.
type policyAdapter struct{ m *Module }

// Issue signs and commits a policy.
func (p policyAdapter) Issue(ctx context.Context, r api.PolicyRequest) (api.Policy, error) {
	return p.m.policy.Issue(ctx, r)
}

// Newest returns the newest version of a policy issued by this site, with its roll-out. If there is none, it returns
// the zero Policy.
func (p policyAdapter) Newest(ctx context.Context, kind, name string) (api.Policy, error) {
	all, err := p.m.policy.Policies(ctx)
	for _, one := range all {
		if one.Issuer == p.m.Site.String() && one.Kind == kind && one.Name == name {
			return one, nil
		}
	}
	return api.Policy{}, err
}

// SkipRefused removes the rules that this node rejects.
func (p policyAdapter) SkipRefused(
	ctx context.Context, kind, name string, body []byte,
) ([]byte, *api.SkippedRules, error) {
	return p.m.policy.Editor.SkipRefused(ctx, kind, name, body)
}

// CheckPlan returns an error if a roll-out in waves (successive groups of sites) cannot currently follow the given
// plan.
func (p policyAdapter) CheckPlan(ctx context.Context, kind, name string, plan *api.RolloutPlan) error {
	// CompareScope builds a draft of the policy, which validates the plan. Only its error is needed here.
	_, err := p.m.policy.Rollouts().CompareScope(ctx, api.PolicyRequest{Kind: kind, Name: name, NoEnd: true, Rollout: plan})
	return err
}

// HasSitesBelow reports whether this site has children to roll out to.
func (p policyAdapter) HasSitesBelow(ctx context.Context) (bool, error) {
	top, err := p.m.tree.Topology(ctx)
	return len(top.Children) > 0, err
}
