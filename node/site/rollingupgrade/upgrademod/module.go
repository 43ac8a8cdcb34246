// Package upgrademod upgrades the nodes of a site and of those below it, one at a time.
package upgrademod

import (
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/deploy/upgrade"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/site/mesh"
	"fengsui/node/site/rollingupgrade"
	"fengsui/node/site/tree"
	"fengsui/node/storage/schema"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh *mesh.Mesh
	tree *tree.Tree

	svc *rollingupgrade.Service
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh, tree *tree.Tree) *Module { return &Module{mesh: mesh, tree: tree} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "upgrades", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openService(); err != nil {
		return err
	}
	// Only a node that is alone in its process (Standalone) carries out upgrades.
	if !m.Standalone {
		return nil
	}
	releases, err := m.svc.Dir.State()
	// A new release first runs on trial, and is rolled back if it is not healthy. The earlier release may be unable to
	// read the redo file, which the state machine uses for crash recovery. That file is therefore disabled during a
	// trial.
	//
	// It is also disabled if the release state cannot be read. That error is not returned here, because the Follower
	// created below reports it.
	m.mesh.State.AvoidRedo(err != nil || releases.Trial != nil)
	// Starts returns the number of earlier starts of this node. The current start is counted only once the node has
	// joined its cluster.
	starts, err := m.Cred.Starts()
	if err != nil {
		return err
	}
	// The follower carries out upgrade orders on this node. It is unrelated to Raft followers. It calls Confirmed when
	// a release has passed its trial. Coverage lists the sources that the node monitors and the rules that it applies.
	follower := &rollingupgrade.Follower{
		Node:       m.Config.Node,
		Version:    m.Version,
		Dir:        m.svc.Dir,
		Site:       m.svc,
		Health:     m.trialHealth,
		CheckPeers: m.tree.CheckUpgrade,
		Logger:     m.Log.With("part", "upgrade"),
		Confirmed:  m.mesh.EndTrial,
		Coverage:   func(ctx context.Context) (upgrade.Coverage, error) { return ReadCoverage(ctx, m.Config.Socket()) },
		Started:    m.Started,
		FirstStart: starts == 0,
	}
	m.Lifecycle.Add(lifecycle.Service{
		Name:       "upgrade",
		EndsNodeOn: []error{upgrade.ErrSwitch},
		// Services stop in descending Order, and Budget limits the time for stopping. The field Why documents this
		// Order: the follower must stop early, or it would mistake the node's shutdown for a failed trial.
		Order:  470,
		Budget: 10 * time.Second,
		Run:    follower.Run,
		Why:    "a node that stops would look unhealthy to it",
	})
	return nil
}

func (m *Module) routes(r *api.Router) { upgradeRoutes(r, m.svc) }

func commands() []command.Command {
	// The number is the position of these commands in the help.
	return command.WithOrder(50, upgradeCommand(), upgradeStatusCommand(), upgradeCancelCommand(), bundleKeyCommand(),
		bundleMakeCommand(), bundleVerifyCommand())
}

func (m *Module) openService() error {
	reporter, err := issue.NewReporter(issue.ReporterConfig{
		Site:   m.Site,
		Node:   m.Config.Node,
		Ledger: m.Table(schema.TableIssue),
		Sealer: m.Cred.Sealer,
	})
	m.svc = &rollingupgrade.Service{
		Site:      m.Site,
		Node:      m.Config.Node,
		Version:   m.Version,
		Dir:       upgrade.In(m.Config.Data),
		Keys:      func() []string { return m.Live.Load().UpgradeKeys },
		Blobs:     m.tree.Blobs,
		Ledger:    m.Table(schema.TableIssue),
		Sealer:    m.Cred.Sealer,
		Publisher: m.tree.Publisher,
		Reporter:  reporter,
		Catchup:   m.Cluster.Catchup,
		Tree:      &m.Lineage,
		View:      m.tree.View,
		Members: func() (list []rollingupgrade.Progress) {
			for _, member := range m.mesh.Status().Nodes {
				list = append(list, rollingupgrade.Progress{
					Site:  m.Config.Site,
					Node:  member.Name,
					Alive: member.Alive,
				})
			}
			return list
		},
		Subtree: func(ctx context.Context) ([]rollingupgrade.Progress, error) {
			tree, err := m.tree.Topology(ctx)
			if err == nil && len(tree.Nodes) == 0 { // an empty list would make an upgrade seem finished
				err = api.Problemf(api.CodeUnavailable,
					"ask again", "this node has just started and does not know its site yet")
			}
			return nodesToUpgrade(tree), err
		},
	}
	return err
}

// nodesToUpgrade lists the nodes of s and of all sites below it, parents first. Third-party platforms are left out.
func nodesToUpgrade(s api.TopologySite) (list []rollingupgrade.Progress) {
	if s.ThirdParty {
		return nil
	}
	for _, m := range s.Nodes {
		list = append(list, rollingupgrade.Progress{
			Site:    s.Site,
			Node:    m.Name,
			Alive:   m.Alive && s.CanBeAsked(), // files carry no bundles
			Version: m.Version,
			ByFiles: s.Limits.ByFiles,
		})
	}
	slices.SortFunc(list, func(a, b rollingupgrade.Progress) int { return strings.Compare(a.Node, b.Node) })
	for _, child := range s.Children {
		list = append(list, nodesToUpgrade(child)...)
	}
	return list
}

// trialHealth returns the results of the health checks that decide whether a release on trial is kept. The node must
// keep up with its site's ledger, and must pass the checks that depend on the program.
func (m *Module) trialHealth(ctx context.Context) []telemetry.Finding {
	// Leave out the checks that depend on circumstances rather than on the program.
	checks := slices.DeleteFunc(m.Health.Report(ctx).Findings, func(f telemetry.Finding) bool {
		return slices.Contains([]string{
			"backup", "clock", "clock jump", "topology", "sites",
			"keys", "block lists", "signatures", "copies", "evidence", "settings",
			"policies", "policy table", "orders",
		}, f.Name)
	})
	ctx, cancel := context.WithTimeout(ctx, module.WaitAppliedTimeout)
	defer cancel()
	if err := m.Cluster.Catchup(ctx); err != nil {
		checks = append(checks, telemetry.Finding{Name: "site", State: telemetry.Failing, Detail: err.Error()})
	}
	return checks
}
