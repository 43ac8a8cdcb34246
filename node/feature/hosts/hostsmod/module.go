// Package hostsmod is the module that enrols host agents and receives their reports. A host agent is the program that
// runs on a monitored machine.
package hostsmod

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/federation/link"
	"fengsui/internal/ability"
	"fengsui/node/api"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/filescan"
	"fengsui/node/feature/filescan/filescanmod"
	"fengsui/node/feature/hosts"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/tree"
	"fengsui/node/soc/compromise/verdictmod"
)

// Module implements module.Module. The embedded module.Host is unrelated to monitored hosts: it is the node that runs
// the module, and provides the node's shared services.
type Module struct {
	*module.Host
	mesh      *mesh.Mesh
	tree      *tree.Tree
	collector *collectormod.Module
	blocks    *blockingmod.Module
	assets    *assetsmod.Module
	vulns     *vulnmgmtmod.Module
	files     *filescanmod.Module

	compromised *verdictmod.Module

	Service *hosts.Service
}

// New returns the module, not yet open.
func New(
	mesh *mesh.Mesh, tree *tree.Tree, collector *collectormod.Module, blocks *blockingmod.Module,
	assets *assetsmod.Module, vulns *vulnmgmtmod.Module, files *filescanmod.Module, compromised *verdictmod.Module,
) *Module {
	return &Module{
		mesh:      mesh,
		tree:      tree,
		collector: collector,
		blocks:    blocks,
		assets:    assets,
		vulns:     vulns,
		files:     files,

		compromised: compromised,
	}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "hosts", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	log := m.Log.With("part", "hosts")
	cfg := hosts.Config{
		Site:         m.Site,
		Docs:         m.Documents(),
		Observations: m.Observations,
		Blobs:        m.tree.Blobs, // stores the files of updates for hosts, such as patches
		Authority:    m.Cred,       // provides the site's signing key and certificates
		Jobs:         m.Jobs,
		Raise:        m.Alerts.Raise,
		Orders:       m.blocks.Orders,
		LiftHold:     m.liftHold,
		OnIsolated:   m.blocks.Service.Refresh,
		HasOldNodes:  func() bool { return !m.mesh.SiteLevel().Can(ability.OrderAgents) },
		// A survey is the result of examining a host for vulnerabilities. A sighting is an observation of a machine,
		// for the asset inventory.
		AddSurvey:    m.vulns.Survey,
		AddSightings: m.assets.Service.AddSightings,
		Agentless:    m.listWindowsHosts,
		Logger:       log,
		// Nodes returns the addresses at which hosts reach the site.
		Nodes: func() (list []string) {
			for _, agentInput := range m.mesh.Addrs() {
				list = append(list, agentInput.GetAddress())
			}
			slices.Sort(list) // so that every node returns the same list
			return list
		},
		AddressWarning: m.mesh.AdvertiseWarning,
		// Files that agents send are passed on to the file scanner.
		Sample: func(host string, s *protocol.Sample) {
			m.files.Service.Offer(filescan.Sample{Name: s.Path, Origin: "host", Where: host, Data: s.Content})
		},
	}
	// The events that agents send go to the collector's input for agents, which is nil if the site has none. Take
	// stores them.
	cfg.AcceptsEvents = func() bool { return m.collector.AgentInput() != nil }
	cfg.Events = func(ctx context.Context, host string, batches []byte) error {
		if agentInput := m.collector.AgentInput(); agentInput != nil {
			return agentInput.Take(ctx, host, batches)
		}
		return collectormod.ErrNoAgents
	}
	m.Service, err = hosts.Open(cfg)
	if err != nil {
		return err
	}
	m.BackupFiles = append(m.BackupFiles, m.backupFiles)
	m.Health.AddProblems(sitehealth.HostKeys, m.checkHostKeys)
	m.mesh.Link.Handle(link.KindHost, func(ctx context.Context, s *link.Stream) {
		// The stream's remote address is the source address of the agent's packets.
		from, _ := netip.ParseAddrPort(s.RemoteAddr().String())
		// Serve calls MarkAuthenticated once the agent is authenticated. That extends the connection's time limit,
		// which is otherwise a few seconds.
		if err := m.Service.Serve(ctx, s, hosts.Client{
			Key:               s.Peer().Key.Fingerprint(),
			From:              from.Addr().Unmap(),
			MarkAuthenticated: s.MarkInvitationVerified,
		}); err != nil {
			// Any client can cause this error, so it is logged only at debug level. The failure is also counted, and
			// the agent logs it on its own host.
			log.Debug("a host session ended with an error", "error", err)
		}
	})
	// This metric counts the check-ins of agents. "slow" counts those that were aborted because they were slow while
	// another host was waiting.
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_host_visits_total",
		Help:   "Visits of hosts' agents.",
		Kind:   telemetry.Counter,
		Labels: []string{"outcome"},
		Read: func(emit func(float64, ...string)) {
			emit(float64(m.Service.CheckIns()), "served")
			emit(float64(m.Service.Refused()), "refused")
			emit(float64(m.Service.Preempted()), "slow")
		},
	})
	// Services start in ascending Order and stop in reverse. Why documents the reason for the order: this service
	// proposes commands to the site's Raft ledger, and raises alerts.
	m.Lifecycle.Add(lifecycle.Service{
		Name:  "hosts",
		Order: 340,
		// Budget is the time allowed for stopping.
		Budget: 3 * time.Second,
		Run:    m.Service.Run,
		Why:    "it proposes, and raises alerts",
	})
	return nil
}

// liftHold implements [hosts.Config.LiftHold].
func (m *Module) liftHold(ctx context.Context, address string) error {
	request := blocking.ChangeRequest{Target: address, Site: m.Site, Action: blockstate.Isolate}
	_, err := m.blocks.Service.Lift(ctx, m.blocks.IdentifyCaller(ctx), request)
	if err == nil || api.CodeOf(err) == api.CodeNotFound {
		return nil
	}
	return err
}

func (m *Module) checkHostKeys(context.Context) []telemetry.Problem {
	clones, _ := m.Service.ListClones() // an unreadable ledger has its own check
	if len(clones) == 0 {
		return nil
	}
	return sitehealth.HostKeyShared.Degraded(len(clones), clones[0].Host, strings.Join(clones[0].Addresses, ", "))
}

func (m *Module) routes(r *api.Router) { hostRoutes(r, m.Service, m.blocks.IdentifyCaller) }

// commands returns the module's CLI commands. The number is their position in the help text.
func commands() []command.Command { return command.WithOrder(380, hostCommands()...) }
