// Package triagemod is the triage module. It groups alerts, records analysts' decisions about them, and fetches their
// evidence.
package triagemod

import (
	"context"
	"net/netip"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/decisionlog"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/grouping"
	"fengsui/node/storage/schema"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	// HistoryBytes is for tests. It replaces the quota of the expiring log of acts.
	HistoryBytes uint64
	// Decisions holds the acts on alert groups and hosts.
	Decisions *decisionlog.Log

	mesh      *mesh.Mesh
	tree      *tree.Tree
	policy    *policymod.Module
	masking   *maskingmod.Module
	records   *recordsmod.Module
	enrich    *enrichmod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module
	blocking  *blockingmod.Module
	sensor    *sensormod.Module
	dispatch  *dispatchmod.Module

	// Service embeds the triage.Service, and connects it to this node's accounts, records and evidence. It is nil until
	// the module is open.
	Service *Adapter

	Hooks Hooks
}

// Hooks holds the dependencies that later modules provide.
type Hooks struct {
	// EachCompromised visits the compromised hosts of this site and those below. Package compromisemod sets it.
	EachCompromised func(visit func(site identity.Site, address netip.Addr, name string)) error
	// MatchHost implements [triage.Config.MatchHost]. Package verdictmod sets it.
	MatchHost func(reference string) (func(*triage.Group) bool, error)
	// EvidenceCopies returns the evidence that incidents keep of an alert group. Package casesmod sets it.
	EvidenceCopies func(ctx context.Context, group string) ([]EvidenceCopy, error)
}

// New returns the module, not yet open. It sets hooks, which are the callbacks through which other modules use triage.
func New(
	mesh *mesh.Mesh, tree *tree.Tree, policy *policymod.Module, masking *maskingmod.Module,
	records *recordsmod.Module, enrich *enrichmod.Module, events *eventsmod.Module, detection *detectionmod.Module,
	blocking *blockingmod.Module, sensor *sensormod.Module, dispatch *dispatchmod.Module,
) *Module {
	m := &Module{
		mesh:      mesh,
		tree:      tree,
		policy:    policy,
		masking:   masking,
		records:   records,
		enrich:    enrich,
		events:    events,
		detection: detection,
		blocking:  blocking,
		sensor:    sensor,
		dispatch:  dispatch,
	}
	m.blocking.Hooks.Triage = func() orders.Triage { return m.Service }
	// grouping.FromAlert builds a group from this one alert, which is enough to compute the ID of the alert's group.
	m.sensor.Hooks.GroupOf = func(a *api.Alert) string { return string(grouping.FromAlert(a).ComputeID()) }
	// The dispatch module notifies people, and needs the triage service to find the open alert groups.
	m.dispatch.Hooks.Alerts = func() *triage.Service { return m.Service.Service }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name: "triage",
		// Analysts' decisions are stored as acts: recorded actions that are replicated between sites.
		Tables: []module.Table{{Name: schema.TableActs, Kinds: acts.Kinds(), Table: acts.NewTableWithQuota(m.HistoryBytes)}},
		Routes: m.routes, Commands: commands, Open: m.open, Hooks: &m.Hooks,
	}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openTriage(); err != nil {
		return err
	}
	// Closed maps each closed group to the time up to which its alerts are resolved. That is FoldWindow before the
	// closing, because repeats of an alert are aggregated for that long before they are recorded, and may reopen it.
	m.sensor.Hooks.ClosedGroups = func() (map[string]time.Time, error) { return m.Service.Closed(m.Config.FoldWindow) }
	m.sensor.Hooks.AlertByID = m.records.Reader.ByID
	// Wrap the handler of queries from other sites, so that it also answers queries for an alert's evidence.
	m.tree.Hooks.Searcher = m.evidenceSearcher()
	// Exchange acts with other sites: Serve handles the child sites, and Uplink handles the parent.
	m.tree.Replicate(link.KindActs, m.Service.actLog.Serve, m.Service.actLog.Uplink)
	m.tree.CarryActs("actions", m.Service.actLog)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "alert groups",
		Order:  221,
		Budget: time.Second,
		Run:    m.runGroups,
		Why:    "it reads the ledger and the event store",
	})
	return nil
}

// ProtectEvidence sets the functions that list the alert groups of all incidents, and of the open ones. Their packets and
// files do not expire, and are evicted last.
func (m *Module) ProtectEvidence(listAll, listOpen func(context.Context) ([]string, error)) {
	m.sensor.Hooks.IncidentGroups = listAll
	m.sensor.Hooks.OpenIncidentDays = func(ctx context.Context) ([]time.Time, error) {
		groups, err := listOpen(ctx)
		return triage.ListDays(m.Site, groups), err
	}
}

func (m *Module) routes(r *api.Router) {
	// Builtin lets the routes look up the built-in detection that raised a group.
	triageRoutes(r, m.detection.Builtin, m.Service)
	evidenceRoutes(r, m.Service)
	similarRoutes(r, m.Service)
	falseAlarmRoutes(r, m.Service)
}

func commands() []command.Command {
	// 240 is the position of these commands in the help text.
	return command.WithOrder(240, triageListCommand(), triageAttacksCommand(), triageShowCommand(), triageActCommand(),
		triageFalseCommand(), triageNoisyCommand(), triageUndoCommand(), triageEvidenceCommand(), triageSimilarCommand())
}
