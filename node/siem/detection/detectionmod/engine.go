package detectionmod

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/engine"
	"fengsui/node/api"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/builtin"
	"fengsui/node/siem/detection"
	"fengsui/node/siem/enforce"
	"fengsui/node/siem/offline/sigma"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
)

// openEngine creates the detection engine, the behaviour detectors and the firewall (enforcer) that applies the block
// lists.
func (m *Module) openEngine() error {
	m.Rules = detection.NewRules(m.Config)
	m.Suppressions = &policy.Suppressions{Site: m.Config.Site}
	m.dryRunner = &dryrun.Runner{Options: m.Rules.Opt, HomeNet: m.settings.Manager.HomeNet}
	// Names holds the live rules' datasets and the numbers assigned to their flowbits (named flags on a flow). A dry
	// run of draft rules must not share these.
	m.dryRunner.Options.Names = nil
	// The socket on which this node talks to other nodes is exempt from the blocks. If it is not a UDP socket, the
	// address stays zero and nothing is exempt.
	meshAddr, _ := netip.ParseAddrPort(m.mesh.Link.Addr().String())
	var err error
	// The values file defines the values of the placeholders in Sigma rules.
	if file := m.Config.SigmaValuesFile; file != "" {
		m.Rules.Values, err = sigma.ReadValues(file)
		if err != nil {
			return err
		}
	}
	// m.Watch is the behaviour service. It runs scenarios, which are detectors that compare activity with learnt
	// baselines. Places maps addresses to geographic locations, and Sealer encrypts the file of baselines.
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
	// If the saved baselines cannot be read, quarantine their file and start without them.
	if err := m.Watch.Restore(); err != nil {
		m.Log.Warn("baselines have to be learnt again", "error", errors.Join(err, m.Inventory.Quarantine("baselines")))
	}
	m.BackupFiles = append(m.BackupFiles, m.Watch.BackupFiles)
	// Now supplies the time against which the expiry of blocks is checked. OnGap is called for a period in which the
	// kernel did not hold the blocks. Reapply is called when the block lists must be applied again.
	m.enforcer, err = enforce.New(enforce.Config{
		Mode:      m.Config.Enforce.Mode,
		Namespace: m.Config.Enforce.Namespace,
		Site:      m.Config.Site,
		Node:      m.Config.Node,
		FromFile:  fileMode(m.Config) != "",
		Mesh:      meshAddr,
		MeshTCP:   m.mesh.Link.TCPStatus().Listening,
		Logger:    m.Log.With("part", "enforce"),
		Now:       m.policy.ExpiryClock,
		OnGap:     m.raiseGap,
		Reapply:   m.reapplyBlockLists,
	})
	if err != nil {
		return err
	}
	m.Blocking = m.openBlocking()
	m.Builtin = m.openBuiltin()
	return nil
}

// close releases the firewall's connection to the kernel. A second call does nothing.
func (m *Module) close() error {
	var err error
	m.closeOnce.Do(func() {
		if m.enforcer != nil {
			err = m.enforcer.Close()
		}
	})
	return err
}

// Status returns the detectors and policies that are currently in force.
func (m *Module) Status() api.Detection {
	summary := m.policy.Applier.Summary()
	// Generation counts how often the engine's rule sets have been swapped. Indicators and Blocked are the numbers of
	// entries in the applied indicator lists and block lists.
	out := api.Detection{
		Generation: m.Rules.Generation(), Scenarios: m.Watch.Running(), Builtin: m.Builtin.State(),
		Indicators: summary.Sizes[policy.KindIndicators],
		Blocked:    summary.Sizes[policy.KindBlocklist], Documents: []api.AppliedDocument{},
	}
	if m.countIntel != nil {
		out.Indicators += m.countIntel()
	}
	// InForce returns the numbers of signatures and Sigma rules, and whether the web attack detector is running.
	out.Signatures, out.Sigma, out.Web = m.Rules.InForce()
	out.HelperSignatures, out.HelperSigma = m.Rules.CountHelpers()
	out.WebRules = m.Rules.CountWebRules()
	// Each verdict indicates whether one policy document, such as a block list, was applied or refused.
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

// enforcementStatus returns the firewall's state and its blocked entries.
func (m *Module) enforcementStatus() api.Enforcement {
	st := m.Blocking.Status()
	out := api.Enforcement{
		Mode:    st.Mode,
		State:   st.State,
		Reason:  st.Reason,
		Entries: []string{},
		Packets: st.Packets,
		Bytes:   st.Bytes,
		Since:   st.Since,
	}
	for _, p := range st.Entries {
		out.Entries = append(out.Entries, p.String())
	}
	for _, gap := range st.Gaps {
		out.Gaps = append(out.Gaps, api.EnforcementGap{From: gap.From, Until: gap.Until, Reason: gap.Reason})
	}
	return out
}

// Enforcement returns the state of the block lists on this node.
func (m *Module) Enforcement(context.Context) (api.Enforcement, error) {
	return m.enforcementStatus(), nil
}

// openBuiltin creates the service that manages the built-in rules and scenarios. The service calls Install to put a set
// of them in force.
func (m *Module) openBuiltin() *builtin.Service {
	return builtin.New(builtin.Config{
		Site:    m.Site,
		Version: m.Version,
		Data:    m.Config.Data,
		// Founder is set on the first node of the site. SaveFirstChoice stores a new site's initial minimum level for
		// the alerts that it accepts from security devices.
		Founder:      m.Cred.Member.First,
		Policies:     m.policy.Rollouts,
		Logger:       m.Log.With("part", "built-in detection"),
		SetUpNewSite: func(ctx context.Context) error { return m.Devices.SaveFirstChoice(ctx) },
		Install: func(set catalog.Set) error {
			m.Rules.SetBuiltin(set)
			return m.Watch.SetBuiltin(set.Scenarios)
		},
	})
}
