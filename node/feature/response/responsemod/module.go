// Package responsemod connects package response, which blocks attackers and isolates hosts through devices and agents,
// to the node.
package responsemod

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/business"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/scenario"
	"fengsui/analyze/webattack"
	"fengsui/federation/ledger"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/feature/response"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/storage/schema"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	records  *recordsmod.Module
	blocks   *blockingmod.Module
	dispatch *dispatchmod.Module
	triage   *triagemod.Module
	cases    *casesmod.Module
	hosts    *hostsmod.Module
	assets   *assetsmod.Module

	svc *response.Service
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, records *recordsmod.Module, blocks *blockingmod.Module,
	dispatch *dispatchmod.Module, triage *triagemod.Module, cases *casesmod.Module, hosts *hostsmod.Module,
	assets *assetsmod.Module,
) *Module {
	m := &Module{
		tree:     tree,
		policy:   policy,
		records:  records,
		blocks:   blocks,
		dispatch: dispatch,
		triage:   triage,
		cases:    cases,
		hosts:    hosts,
		assets:   assets,
	}
	blocks.Hooks.Sources = func() blocking.Sources {
		return blocking.Sources{
			Hosts:      func() hostmap.Model { return assets.Hosts },
			LiftDirect: m.liftDirect,
			Agents:     func(orders []blockstate.Order) ([]blockstate.Place, error) { return hosts.Service.ListPlaces(orders) },
			Devices:    func() blocking.Devices { return m.svc },
		}
	}
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "response", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = response.New(response.Config{
		Site:      m.Site,
		Docs:      m.Documents(),
		Jobs:      m.Jobs,
		Logger:    m.Log.With("part", "linkage"),
		Agents:    response.Agents(m.hosts.Service),
		Plan:      func() *plan.Plan { return m.cases.Engine.Plans.InForce().Plan },
		Incidents: m.cases.Engine,
		Alerts:    m.triage.Service.Service,
		LastAlert: m.records.Reader.End,
		Inside:    func(a netip.Addr) bool { _, inside := m.dispatch.LookupAddress(a); return inside },
		AddressOf: func(name string) netip.Addr {
			host := hostmap.FindHost(m.assets.Hosts, name, time.Now())
			if host.Ambiguity != "" { // the order could hit another machine
				return netip.Addr{}
			}
			return host.Address
		},
		Blockable: func(a netip.Addr, isConfirmed bool) error {
			return m.blocks.Service.CheckBlockable(m.Site, a.String(), isConfirmed)
		},
		NeedsTwoPersons: func() bool { return m.Users.Rules().NeedsApproval(user.ApprovePolicies) },
		FromLogs:        m.fromLogs,
		LacksHandshake:  m.lacksHandshake,
		Standing:        m.blocks.Orders,
		Give:            m.blocks.Service.GiveToDevices,
		DeviceList:      m.blocks.Service.DeviceList,
		Isolations:      m.blocks.Service.DeviceOrders,
		Resolve: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		},
		Records:   m.cases.Engine.KeyedRecords,
		UnitAt:    func(address string) string { return m.dispatch.Service.Asset(m.Site, address).Unit },
		HasHolder: m.dispatch.Service.HasHolder,
		Audit:     m.auditAction,
		Raise:     m.Alerts.Raise,
		Notify:    m.dispatch.Service.Notifier.Send,
	})
	m.Counter("fengsui_linkage_acts_total", "Acts that a device has shown to be in force.", m.svc.Done.Load)
	m.Counter("fengsui_linkage_troubles_total", "Acts that failed, could not be undone, or were held back.",
		m.svc.Failures.Load)
	m.Counter("fengsui_linkage_orders_held_total",
		"Orders that had to wait because their alert came from logs, or for two-person approval.",
		m.svc.HeldOrders.Load)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "linkage",
		Order:  240,
		Budget: 3 * time.Second,
		Run:    m.svc.Run,
		Why:    "it proposes, and writes into cases",
	})
	return nil
}

// fromLogs reports whether the newest alert of a group may come from a log line rather than from packets. Orders for
// such an alert wait until a staff member confirms them.
//
// Only the detectors that read events can raise an alert from a log line. An alert of theirs that comes from packets
// has a flow ID. If the alert cannot be read, fromLogs assumes that it comes from a log line.
func (m *Module) fromLogs(ctx context.Context, g *triage.Group) bool {
	logDetectors := []string{alert.Sigma, alert.Intel, alert.Device, scenario.Name, webattack.Name, business.Name}
	if !slices.Contains(logDetectors, g.Detector) {
		return false
	}
	newest, err := m.records.Reader.ByNumber(ctx, g.Newest)
	return err != nil || newest == nil || newest.FlowID == 0
}

// lacksHandshake also doubts an alert that cannot be read.
func (m *Module) lacksHandshake(ctx context.Context, g *triage.Group) bool {
	newest, err := m.records.Reader.ByNumber(ctx, g.Newest)
	return err != nil || newest != nil && len(newest.Metadata[alert.LabelNoHandshake]) > 0
}

func (m *Module) routes(r *api.Router) {
	m.registerRoutes(r)
	registerCoverageRoute(r, m.policy.Coverage)
}

func commands() []command.Command {
	return command.WithOrder(430, profilesCommand(), setCommand(), devicesCommand(), removeCommand(),
		blockCommand(), isolateCommand(), listCommand(), showCommand(), approveCommand(), liftCommand())
}

// auditAction writes an audit entry directly to the ledger. It bypasses m.Recorder, the usual way to write entries,
// because that merges bursts of entries into one. It falls back to the recorder if the ledger refuses the entry.
func (m *Module) auditAction(ctx context.Context, object, action string) {
	body, err := audit.Event{Object: object, Action: action}.Encode()
	if err == nil {
		_, err = m.Table(schema.TableAudit).Propose(ctx, ledger.Command{Kind: audit.KindEvent, Body: body})
	}
	if err != nil {
		m.Recorder.RecordEvent(ctx, object, action)
	}
}
