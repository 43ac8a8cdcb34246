// Package detectionmod is the module that runs the detection engine, and compiles the policies that configure it.
package detectionmod

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/device"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/builtin"
	"fengsui/node/siem/detection"
	"fengsui/node/siem/devicealerts"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	settings *settingsmod.Module
	enrich   *enrichmod.Module

	Rules        *detection.Rules
	Suppressions *policy.Suppressions
	// Watch runs the behaviour detectors. These are scenarios (rules about behaviour) and the baselines that they
	// learn.
	Watch   *behavior.Service
	Builtin *builtin.Service
	// DeviceDetector turns the logs of other security devices into alerts. Devices applies the site's choice of which
	// of those alerts are raised.
	DeviceDetector *device.Detector
	Devices        *devicealerts.Service

	dryRunner *dryrun.Runner // tests drafts of rules

	countIntel func() int // may be nil
}

// CountIntelWith adds the indicators of the intelligence store to the status. Call it before the module opens.
func (m *Module) CountIntelWith(count func() int) { m.countIntel = count }

// New returns the module, not yet open.
func New(
	tree *tree.Tree,
	policy *policymod.Module,
	settings *settingsmod.Module,
	enrich *enrichmod.Module,
) *Module {
	m := &Module{tree: tree, policy: policy, settings: settings, enrich: enrich}
	m.policy.Hooks.NewRunner = m.dryRunnerFor
	return m
}

// Spec implements module.Module. Ready is called when all modules are open, before any service starts.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:     "detection",
		Routes:   m.routes,
		Commands: commands,
		Open:     m.open,
		Ready:    m.loadDevices,
	}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openEngine(); err != nil {
		return err
	}
	m.openDevices()
	for kind, builder := range map[string]policy.Builder{
		policy.KindBuiltin:    m.Builtin,
		policy.KindOverrides:  overridesBuilder{m},
		policy.KindRuleset:    m.Rules.Signatures(),
		policy.KindSigma:      m.Rules.SigmaRules(),
		policy.KindScenario:   behavior.Scenarios{Service: m.Watch},
		policy.KindModel:      behavior.Models{Service: m.Watch},
		policy.KindIndicators: m.Rules.Indicators(),
		policy.KindSuppress:   m.Suppressions,
	} {
		m.policy.Handle(kind, builder)
	}
	m.policy.Check(policy.KindIndicators, detection.CheckIndicators)
	m.policy.Check(policy.KindSigma, detection.CheckSigma)
	m.policy.Check(policy.KindBuiltin, func(_ string, body []byte) error { return builtin.Check(body) })
	m.policy.Hooks.Trials = m.dryRunner
	m.policy.Hooks.BuiltinRules = m.Rules.BuiltinRules
	m.policy.Hooks.SigmaValues = m.Rules.Values
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:   "built-in detection",
			Order:  290,
			Budget: time.Second,
			Run:    m.Builtin.Run,
			Why:    "it issues a policy",
		},
		lifecycle.Service{
			Name:   "baselines",
			Order:  440,
			Budget: 4 * time.Second,
			Run: func(ctx context.Context) error {
				return m.Jobs.SaveEvery(ctx, "save baselines", behavior.SaveInterval, m.Watch.Save)
			},
			Why: "nothing more is learnt",
		},
	)
	m.registerMetrics()
	return nil
}

func (m *Module) routes(r *api.Router) {
	builtinRoutes(r, m.Builtin)
	deviceRoutes(r, m.Devices)
	commonDomainRoutes(r, m.Watch)
}

// commands returns the module's commands. The numbers set their positions in the help output. builtinSwitchCommand
// returns `builtin on` for true and `builtin off` for false.
func commands() []command.Command {
	return slices.Concat(
		command.WithOrder(450, builtinListCommand(), builtinShowCommand(), builtinSwitchCommand(true),
			builtinSwitchCommand(false), deviceListCommand(), deviceSetCommand(), detectCommand(), sigmaCommand(),
			scenarioShippedCommand(), scenarioTryCommand(), scenarioCommonCommand(), dnsNamesCommand()),
		command.WithOrder(480, rulesCheckCommand(), rulesExplainCommand(), rulesProfileCommand()),
	)
}
