// Package blockingmod is the module that blocks attackers and isolates hosts, and knows where that is in force.
package blockingmod

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/enforce"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/policy/rollout"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/siteranges"
	"fengsui/node/site/tree"
	"fengsui/node/storage/lwwstore"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh   *mesh.Mesh
	tree   *tree.Tree
	policy *policymod.Module
	enrich *enrichmod.Module

	masking    *maskingmod.Module
	settings   *settingsmod.Module
	views      *lwwstore.Collection[nodeView] // by node
	hasNewView atomic.Bool
	shareView  background.Job

	// Firewall, if it is set before the module opens, takes the place of the machine's own.
	Firewall blocking.Firewall

	Hooks   Hooks
	Service *blocking.Service
	Orders  *orders.Store
}

// Hooks holds the dependencies that later modules provide.
type Hooks struct {
	Sources func() blocking.Sources // set by package responsemod
	Triage  func() orders.Triage    // set by package triagemod
	// ReadRanges returns the claims of this site and those below. Package compromisemod sets it.
	ReadRanges func() (*siteranges.Map, error)
	// ListHosts is [blocking.Config.ListHosts]. Package compromisemod sets it.
	ListHosts func(reference string) ([]blocking.HostAtSite, error)
	// OnOrderChange is [orders.Config.OnChange]. Package compromisemod sets it.
	OnOrderChange func(context.Context, *orders.Order, orders.Change)
}

// New returns the module, not yet open.
func New(
	mesh *mesh.Mesh, tree *tree.Tree, policies *policymod.Module, settings *settingsmod.Module, enrich *enrichmod.Module,
	masking *maskingmod.Module,
) *Module {
	m := &Module{mesh: mesh, tree: tree, policy: policies, settings: settings, enrich: enrich, masking: masking}
	policies.Hooks.EnforcementProblem = m.enforcementProblem
	policies.Hooks.DescribeBlockPlace = func() (policy.Place, error) { return m.Service.DescribePlace() }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "blocking", Hooks: &m.Hooks, Routes: m.routes, Commands: commands, Open: m.open}
}

func commands() []command.Command {
	return command.WithOrder(420, enforceMethodCommand(), enforceShowCommand(), enforceOrdersCommand(),
		enforceListCommand(), enforceExtendCommand(), enforceLiftCommand(), enforceRemoveCommand())
}

// fileMode returns enforce.mode if the configuration sets it, and "" if it leaves the choice to the site.
func fileMode(cfg *config.Config) string {
	if cfg.IsSet("enforce.mode") || cfg.Enforce.Mode != config.EnforceOff {
		return cfg.Enforce.Mode
	}
	return ""
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	logger := m.Log.With("part", "enforce")
	// If the socket to other nodes is not a UDP socket, the address stays zero and nothing is exempt from blocks.
	meshAddr, _ := netip.ParseAddrPort(m.mesh.Link.Addr().String())
	firewall, err := enforce.New(enforce.Config{
		Mode:      m.Config.Enforce.Mode,
		Namespace: m.Config.Enforce.Namespace,
		Site:      m.Config.Site,
		Node:      m.Config.Node,
		FromFile:  fileMode(m.Config) != "",
		Mesh:      meshAddr,
		MeshTCP:   m.mesh.Link.TCPStatus().Listening,
		Logger:    logger,
		Now:       m.policy.ExpiryClock,
		OnGap:     func(gap enforce.Gap) { m.Alerts.Raise(gapAlert(m.Config.Node, gap)) },
		Reapply:   m.reapplyBlockLists,
	})
	if err != nil {
		return err
	}
	m.shareView, err = m.openViews()
	if err != nil {
		return err
	}
	m.policy.Normalize(policy.KindBlocklist, m.markSparedRanges)
	m.Orders = orders.NewStore(orders.Config{
		Site:        m.Site,
		Tree:        &m.Lineage,
		Log:         m.tree.LastingLog,
		Triage:      m.Hooks.Triage,
		Now:         m.policy.ExpiryClock,
		WaitApplied: m.WaitApplied,
		DropActor:   func(ctx context.Context) context.Context { return ledger.WithActor(ctx, ledger.Actor{}, nil) },
		OnChange:    m.Hooks.OnOrderChange,
		Mask:        m.masking.MaskText,
	})
	m.Service, err = blocking.New(blocking.Config{
		Site:         m.Site,
		Node:         m.Config.Node,
		Observations: m.Observations,
		Docs:         m.Documents(),
		FileMode:     fileMode(m.Config),
		Firewall:     cmp.Or[blocking.Firewall](m.Firewall, firewall),
		Sources:      m.Hooks.Sources(),
		Reapply:      m.reapplyBlockLists,
		Jobs:         m.Jobs,
		Tree:         &m.Lineage,
		Orders:       m.Orders,
		Now:          m.policy.ExpiryClock,
		Sites:        m.tree.View,
		PolicyStatus: m.readPolicyStatus,
		BlockLists:   func() ([]rollout.BlockList, error) { return m.policy.Rollouts().ListBlockLists(context.Background()) },

		ReadProtection: m.readProtection,
		Membership:     m.readMembership,
		ListHosts:      m.Hooks.ListHosts,
	})
	m.policy.Handle(policy.KindBlocklist, m.Service)
	m.policy.Handle(policy.KindSuppress, blocking.SuppressionFilter{Builder: m.policy.Builder(policy.KindSuppress), Orders: m.Orders})
	m.Lifecycle.Add(
		lifecycle.Service{
			Name: "orders", Order: 220, Budget: 1500 * time.Millisecond, Run: m.runOrders,
			Why: "it issues policies",
		},
		lifecycle.Service{
			Name: "firewall", Order: 275, Budget: time.Second, Run: firewall.Run, Close: firewall.Close,
			Why: "policies write to it",
		},
		lifecycle.Service{
			Name: "blocking method", Order: 276, Budget: time.Second, Run: m.Service.Run,
			Why: "it switches the firewall on and off, and reads it",
		},
	)
	m.Gauge("fengsui_blocked", "Block list entries in force.",
		func() uint64 { return uint64(m.policy.Applier.Summary().Sizes[policy.KindBlocklist]) })
	m.Health.Add(sitehealth.Firewall, m.checkEnforcement)
	m.Health.AddProblems(sitehealth.BlockLists, m.checkBlockLists)
	m.Health.AddProblems(sitehealth.Orders, m.checkOrders)
	return err
}

// runOrders maintains the stored orders, and mirrors them as policies, until ctx ends.
func (m *Module) runOrders(ctx context.Context) error {
	publisher := orders.Publisher{Store: m.Orders, ListSites: m.listSites, Policies: orderPolicies{m}}
	m.Jobs.Run(ctx, m.Orders.NewTrimJob(), m.shareView, m.newDepartureJob(), publisher.NewJob())
	return nil
}

func (m *Module) listSites() (sites []identity.Site, err error) {
	subtree, err := m.tree.Subtree()
	for _, s := range subtree.GetSites() {
		sites = append(sites, identity.Site(s.GetSite()))
	}
	return sites, err
}

func (m *Module) checkOrders(context.Context) []telemetry.Problem {
	problem, _ := m.Service.FindProblem() // an unreadable ledger has its own check
	return problem
}

func (m *Module) reapplyBlockLists() {
	// The first lists are applied while the reconciler is being created, and need no second pass.
	if m.policy.Reconciler != nil {
		m.policy.Reconciler.Rebuild(policy.KindBlocklist)
	}
}

// enforcementProblem returns why policies of a kind are not in effect, or "". Only block lists can have such a problem,
// because the kernel's firewall can change without the node's knowledge.
func (m *Module) enforcementProblem(kind string) string {
	if kind == policy.KindBlocklist {
		if m.Service.Method() == blocking.None {
			return policy.ReasonDeclined
		}
		// If the latest list was refused and an earlier list still blocks something, enforcement itself works.
		if st := m.Service.Status(); st.State != enforce.StateRefused || len(st.Entries) == 0 {
			return st.Reason
		}
	}
	return ""
}

func (m *Module) checkEnforcement(context.Context) (telemetry.State, string) {
	if st := m.Service.Status(); st.State == enforce.StateFailed || st.State == enforce.StateRefused {
		return telemetry.Degraded, st.Reason
	}
	return telemetry.OK, ""
}

// checkBlockLists reports a degraded state while a block list is refused. It ignores a harmless refusal: the firewall
// itself cannot enforce, for example because enforcement is off, but no address needs to be blocked. A site that has
// chosen not to block is healthy whatever lists there are.
func (m *Module) checkBlockLists(context.Context) []telemetry.Problem {
	if m.Service.Method() == blocking.None {
		return nil
	}
	for _, verdict := range m.policy.Applier.Summary().Verdicts {
		// The refusal comes from the firewall if its reason equals the enforcer's.
		if verdict.Kind == policy.KindBlocklist && !verdict.Applied &&
			(m.Service.CountWanted() > 0 || verdict.Reason != m.Service.Status().Reason) {
			return sitehealth.BlockListRefused.Degraded(verdict.Name, verdict.Issuer, verdict.Reason)
		}
	}
	return nil
}

// gapAlert builds the alert for a gap. gap.Until is zero while the blocks have not been restored. The alert comes from
// no detector, so it uses alert.Collection, as the alerts about silent log sources do.
func gapAlert(node string, gap enforce.Gap) *alert.Alert {
	from := beijing.Stamp(gap.From)
	a := &alert.Alert{Detector: alert.Collection, Class: "Blocks not in force", Entity: "firewall:" + node}
	var chinese string
	if gap.Until.IsZero() {
		a.Rule = "blocks-lost"
		a.Grade = alert.High
		a.Msg = fmt.Sprintf("the blocks of %s have not been in force since %s: %s", node, from, gap.Reason)
		chinese = fmt.Sprintf("节点 %s 的封禁自 %s 起失效，且无法恢复", node, from)
	} else {
		until := beijing.Stamp(gap.Until)
		a.Rule = "blocks-restored"
		a.Grade = alert.Medium
		a.Msg = fmt.Sprintf("the blocks of %s were interrupted between %s and %s, and have been restored: %s", node,
			from, until, gap.Reason)
		chinese = fmt.Sprintf("节点 %s 的封禁在 %s 至 %s 之间曾中断，现已恢复", node, from, until)
	}
	a.Severity = int(a.Grade)
	a.Metadata = map[string][]string{"title_zh": {chinese}}
	return a
}
