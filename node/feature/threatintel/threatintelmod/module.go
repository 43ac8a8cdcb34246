// Package threatintelmod is the module that stores indicators and their sources, matches them, shares them between
// sites, and serves them over TAXII.
package threatintelmod

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"fengsui/analyze/engine"
	"fengsui/cascade/blob"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/triage/triagemod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree      *tree.Tree
	policy    *policymod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module
	dispatch  *dispatchmod.Module
	masking   *maskingmod.Module
	records   *recordsmod.Module
	triage    *triagemod.Module
	cases     *casesmod.Module

	Service *threatintel.Service
	Sharing *sharing.Service
	// OwnValueSources holds functions that list further addresses and names of this organization. Modules that open
	// later append their own. With below set, a function lists the hosts that the sites below have registered.
	// Otherwise it lists the hosts that were not registered by a site below.
	OwnValueSources []func(below bool) []string
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, events *eventsmod.Module, detection *detectionmod.Module,
	dispatch *dispatchmod.Module,
	masking *maskingmod.Module, records *recordsmod.Module, triage *triagemod.Module, cases *casesmod.Module,
) *Module {
	m := &Module{
		tree:      tree,
		policy:    policy,
		events:    events,
		detection: detection,
		dispatch:  dispatch,
		masking:   masking,
		records:   records,
		triage:    triage,
		cases:     cases,
	}
	// Let other nodes fetch the files of the intelligence store, called parts, that this node holds. They are
	// transferred as blobs.
	m.tree.Hooks.ModuleBlob = func(ref blob.Ref) []byte { return m.Service.Part(ref) }
	m.tree.Hooks.IssuedBlob = func(issuer identity.Site, ref blob.Ref) []byte {
		if !m.Service.IsPartOf(issuer, ref) {
			return nil
		}
		return m.Service.Part(ref)
	}
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "threat intelligence", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	m.BackupFiles = append(m.BackupFiles, func() ([]string, error) {
		return []string{filepath.Join(m.Config.Data, "intel")}, nil
	})
	// decisions records whether this site has adopted or rejected each indicator that another site shares.
	rules, decisions := m.detection.Rules, sharing.OpenDecisions(m.Documents())
	// The service uses three stores. Documents holds the signed policies that sites issue, Docs is this site's general
	// document store, and Observations holds data that is replicated to the sites above.
	//
	// Issue signs a policy and issues it to the sites below. Report sends an issuer this node's status for a policy.
	intelBytes := m.Limits.Machine().CapIntelBytes(limits.Settable()[limits.IntelMemory].Value)
	cfg := threatintel.Config{
		Site:           m.Site,
		Node:           m.Config.Node,
		Tree:           &m.Lineage,
		Mask:           m.masking.MaskText,
		Dir:            filepath.Join(m.Config.Data, "intel"),
		Observations:   m.Observations,
		Documents:      m.PolicyStore(),
		Docs:           m.Documents(),
		Adoptions:      decisions,
		BytesMax:       int(cmp.Or(m.Config.Limits.Settable[limits.IntelMemory], intelBytes)),
		UpdateBytesMax: m.Limits.Value(limits.IntelMemory),
		Logger:         m.Log.With("part", "intel"),
		Jobs:           m.Jobs,
		Report:         m.policy.Reporter.Report,
		Fetch:          m.fetchBlob,
		Issue:          m.policy.IssueDraft,
		// The detector matches events against the indicators. Its name is "library", which in this module's strings
		// means the intelligence store.
		SetDetector: func(d engine.Detector) { rules.Use("library", d) },
		Raise:       m.Alerts.Raise,
		OwnHosts:    m.protectedHosts,
		Directory:   m.dispatch.Service.Directory.View,
		Cases:       m.cases.Engine,
	}
	// HostsBelow lists the addresses and names that the sites below claim as theirs.
	cfg.HostsBelow = func() []string { return m.registeredHosts(true) }
	if m.events.Store != nil {
		cfg.Events = m.events.Store
		cfg.MayHaveGaps = m.events.MayHaveGaps
	}
	m.Service, err = threatintel.Open(cfg)
	if err != nil {
		return err
	}
	m.openSharing(cfg, decisions)
	m.Limits.Watch(limits.IntelMemory, m.Service.Memory)
	m.Limits.WatchFixed(m.Service.ListHuntLimits)
	// A claim is one source's statement about an indicator. A sighting is a match of an indicator in an event.
	m.Gauge("fengsui_intel_claims", "Claims of the library that are in memory.", m.Service.Claims)
	m.Gauge("fengsui_intel_bytes", "Memory that they take.", m.Service.Bytes)
	m.Counter("fengsui_intel_sightings_lost_total", "Sightings of indicators that found no room.", m.Service.Unrecorded)
	// During overload, a STIX pattern that has used more than its share of time is not evaluated for some events.
	m.Counter("fengsui_intel_patterns_skipped_total", "Times that a costly pattern has sat an event out.",
		m.Service.Skipped)
	// Order is the service's position in the node's start order, and Budget is the time allowed for stopping it. Why
	// documents the reason for that position. The service needs the cluster in order to propose writes, and needs the
	// storage to save its last sightings when it stops.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "library",
		Order:  300,
		Budget: 10 * time.Second,
		Run:    m.run,
		Why:    "it proposes, and stores the last sightings",
	})
	return nil
}

func (m *Module) routes(r *api.Router) {
	intelRoutes(r, m.Service, m.Sharing)
	sharingRoutes(r, m)
	// A lesson records what was learned from a closed incident.
	lessonRoutes(r, m)
	r.Mux.Handle(api.RouteTAXII, taxiiHandler(r, m.Service))
}

func commands() []command.Command {
	// 200 is the position of these commands in the help.
	return command.WithOrder(200, intelListCommand(), intelShowCommand(), intelLookupCommand(), intelAddCommand(),
		intelRemoveCommand(), intelDismissCommand(),
		intelTagCommand(), intelSourcesCommand(), intelSourceCommand(), intelExportCommand(), intelImportCommand(),
		intelConvertCommand(),
		intelShareCommand(), intelUnshareCommand(), intelSharedCommand(), intelCandidatesCommand(),
		intelAdoptCommand(), intelRejectCommand(), intelSharingCommand(),
		lessonListCommand(), lessonShowCommand(), lessonAddCommand(), lessonRemoveCommand(), lessonAdoptCommand(),
		lessonRejectCommand())
}

// fetchBlob fetches a part of the intelligence store.
func (m *Module) fetchBlob(ctx context.Context, ref blob.Ref) ([]byte, error) {
	body, err := m.tree.Blobs.Bytes(ctx, ref)
	// A site that went back in time has lost files that it had sent down.
	if err != nil && m.Service.IsPartOf(m.Site, ref) && m.tree.FetchFromChildren(ctx, ref) == nil {
		return m.tree.Blobs.Bytes(ctx, ref)
	}
	return body, err
}

// protectedHosts lists the addresses and names that no feed may mark as malicious. They are the addresses of the
// neighbouring nodes, and the websites and assets that were not registered by a site below.
func (m *Module) protectedHosts() (values []string) {
	for _, a := range m.tree.Protected() {
		values = append(values, a.String())
	}
	return append(values, m.registeredHosts(false)...)
}

// registeredHosts lists the addresses and names of registered websites and assets. If fromSitesBelow is true, it lists
// those that the sites below have registered. Otherwise it lists those that no site below has registered.
func (m *Module) registeredHosts(fromSitesBelow bool) (values []string) {
	for _, listHosts := range m.OwnValueSources {
		values = append(values, listHosts(fromSitesBelow)...)
	}
	// the error can be ignored: without a readable ledger, the import that needs this list fails anyway
	views, _ := m.dispatch.Service.Directory.Views()
	for site, v := range views {
		// views holds the directory of this site and those of the sites below.
		isSiteBelow := site != m.Site
		if isSiteBelow == fromSitesBelow {
			for _, a := range v.Assets {
				values = append(values, a.IP)
			}
		}
	}
	return values
}
