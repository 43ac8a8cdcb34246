package detectionmod

import (
	"context"
	"slices"

	"fengsui/analyze/override"
	"fengsui/node/siem/builtin"
	"fengsui/node/siem/detection"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/edit"
	"fengsui/node/site/policy/reconciler"
)

// overridesBuilder builds the local changes to the rules of all detectors.
type overridesBuilder struct{ m *Module }

// Build parses all override lists in the order in which they apply. It returns a function that installs the overrides
// and reports their number. It also returns the reason for refusing each list that has a line that cannot be parsed.
func (b overridesBuilder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	docs = slices.Clone(docs)
	edit.SortOverrides(docs, b.m.PolicyStore(), &b.m.Lineage)
	reasons := map[policy.Key][]string{}
	var forSignatures, forSigma, forAlerts []override.Change
	var all []builtin.Override
	for _, d := range docs {
		changes, problems := override.Parse(string(d.Body))
		for _, p := range problems {
			reasons[d.Key] = append(reasons[d.Key], p.Error())
		}
		for _, c := range changes {
			all = append(all, builtin.Override{Change: c, List: d.Key})
			switch {
			case c.ForSigma():
				forSigma = append(forSigma, c)
			case c.ForAlerts():
				forAlerts = append(forAlerts, c)
			default:
				forSignatures = append(forSignatures, c)
			}
		}
	}
	return func(context.Context) (int, error) {
		b.m.Rules.SignatureSet.SetOverrides(forSignatures)
		b.m.Rules.SigmaSet.SetOverrides(forSigma)
		b.m.Suppressions.SetOverrides(forAlerts)
		b.m.Builtin.SetOverrides(all)
		return len(forSignatures) + len(forSigma) + len(forAlerts), nil
	}, detection.JoinReasons(reasons)
}

// dryRunnerFor returns the runner for dry runs of a policy kind. Rule sets, indicators and block lists are installed in
// a separate engine or firewall, so that a dry run does not affect live traffic. For other kinds the runner has no
// NewInspector. Such a runner builds a draft but never installs it, so the live builder can be used.
func (m *Module) dryRunnerFor(kind string) reconciler.Runner {
	rules := detection.NewRules(m.Config)
	firewall := &dryrun.Firewall{}
	rules.HomeNet.Store(m.Rules.HomeNet.Load())
	switch kind {
	case policy.KindRuleset:
		_, rules.SignatureSet.Overrides = m.Rules.SignatureSet.Layers()
		// Cost reads rules.Rules when it is called. That field holds the compiled set that Builder has installed.
		return reconciler.Runner{
			Builder:      rules.Signatures(),
			NewInspector: rules.Worker,
			Cost:         func(ctx context.Context) (uint64, error) { return dryrun.Cost(ctx, rules.Rules) },
		}
	case policy.KindIndicators:
		return reconciler.Runner{Builder: rules.Indicators(), NewInspector: rules.Worker}
	case policy.KindBlocklist:
		return reconciler.Runner{
			Builder:      &policy.Blocklists{Site: m.Config.Site, Enforcer: firewall, DescribePlace: m.policy.Hooks.DescribeBlockPlace},
			NewInspector: firewall.Worker,
		}
	}
	return reconciler.Runner{Builder: m.policy.Applier.Builder(kind)}
}
