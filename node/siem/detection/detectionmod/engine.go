package detectionmod

import (
	"context"
	"errors"
	"path/filepath"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/engine"
	"fengsui/node/api"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/builtin"
	"fengsui/node/siem/detection"
	"fengsui/node/siem/offline/sigma"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
)

// openEngine creates the detection engine and the behaviour detectors.
func (m *Module) openEngine() error {
	m.Rules = detection.NewRules(m.Config)
	if m.Limits.Machine().Cap > 0 {
		m.Rules.SaveMemory()
	}
	m.Suppressions = &policy.Suppressions{Site: m.Config.Site}
	m.dryRunner = &dryrun.Runner{Options: m.Rules.Opt, HomeNet: m.settings.Manager.HomeNet}
	// Names holds the live rules' datasets and the numbers assigned to their flowbits (named flags on a flow). A dry
	// run of draft rules must not share these.
	m.dryRunner.Options.Names = nil
	if file := m.Config.SigmaValuesFile; file != "" {
		var err error
		m.Rules.Values, err = sigma.ReadValues(file)
		if err != nil {
			return err
		}
	}
	m.Watch = &behavior.Service{
		HomeNet:         m.Config.HomeNet,
		Vars:            m.Config.Vars,
		Values:          m.Rules.Values,
		Places:          m.enrich.Places,
		File:            filepath.Join(m.Config.Data, "baselines"),
		Sealer:          m.Cred.Sealer,
		InstallDetector: func(scenarios engine.Detector) { m.Rules.Use("scenarios", scenarios) },
	}
	m.applyLimits() // caps the state that the detectors keep
	if err := m.Watch.Restore(); err != nil {
		m.Log.Warn("baselines have to be learnt again", "error", errors.Join(err, m.Inventory.Quarantine("baselines")))
	}
	m.BackupFiles = append(m.BackupFiles, m.Watch.BackupFiles)
	m.Builtin = m.openBuiltin()
	return nil
}

// Status returns the detectors and policies that are currently in force.
func (m *Module) Status() api.Detection {
	summary := m.policy.Applier.Summary()
	out := api.Detection{
		Generation: m.Rules.Generation(), Scenarios: m.Watch.Running(), Builtin: m.Builtin.State(),
		Indicators: summary.Sizes[policy.KindIndicators],
		Blocked:    summary.Sizes[policy.KindBlocklist], Documents: []api.AppliedDocument{},
	}
	if m.countIntel != nil {
		out.Indicators += m.countIntel()
	}
	out.Signatures, out.Sigma, out.Web = m.Rules.InForce()
	out.HelperSignatures, out.HelperSigma = m.Rules.CountHelpers()
	out.WebRules = m.Rules.CountWebRules()
	for _, v := range summary.Verdicts {
		state := "refused"
		if v.Applied {
			state = "applied"
		}
		out.Documents = append(out.Documents, api.AppliedDocument{
			Issuer:  v.Issuer,
			Kind:    v.Kind,
			Name:    v.Name,
			Version: v.Version,
			State:   state,
			Reason:  v.Reason,
		})
	}
	return out
}

// openBuiltin creates the service that manages the built-in rules and scenarios. The service calls Install to put a set
// of them in force.
func (m *Module) openBuiltin() *builtin.Service {
	return builtin.New(builtin.Config{
		Site:         m.Site,
		Version:      m.Version,
		Data:         m.Config.Data,
		Founder:      m.Cred.Member.First,
		IsOldSite:    m.Cred.Member.PredatesDefaults(),
		Policies:     m.policy.Rollouts,
		Logger:       m.Log.With("part", "built-in detection"),
		SetUpNewSite: func(ctx context.Context) error { return m.Devices.SaveFirstChoice(ctx) },
		Install: func(set catalog.Set) error {
			m.Rules.SetBuiltin(set)
			return m.Watch.SetBuiltin(set.Scenarios)
		},
	})
}
