// Package verdictmod is the module that knows the hosts: their identities, verdicts and stories. It opens before
// incidents and reports, which ask it. Its routes and commands are in compromisemod, because they also act on those.
package verdictmod

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
	"fengsui/capture/place"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/infra/background"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/site/siteranges"
	"fengsui/node/site/tree"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/triage/triagemod"
)

// maxBacklog limits the backlog of unprocessed alerts that is examined at once, for example after an upgrade.
const maxBacklog = 2_000_000

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	masking  *maskingmod.Module
	search   *searchmod.Module
	records  *recordsmod.Module
	enrich   *enrichmod.Module
	blocks   *blockingmod.Module
	dispatch *dispatchmod.Module
	triage   *triagemod.Module

	Hooks   Hooks
	Service *compromise.Service
	Leads   *lead.Store
	Ranges  *siteranges.Service

	addedJobs []background.Job
}

// Hooks holds the dependencies that later modules provide.
type Hooks struct {
	HostLinks      HostLinks                                          // set by package assetsmod
	EachOpenCase   func(context.Context, func(compromise.Case)) error // set by package casesmod
	FindPrevalence func(fact.Key) (fact.Prevalence, bool)             // set by package retrohuntmod
}

// HostLinks knows which address had which name at what time.
type HostLinks interface {
	hostmap.Model
	// Flush takes in the links that have been seen but not yet stored.
	Flush() error
}

// New returns the module, not yet open.
func New(
	siteTree *tree.Tree, masking *maskingmod.Module, records *recordsmod.Module, enrich *enrichmod.Module,
	blocks *blockingmod.Module, search *searchmod.Module, dispatch *dispatchmod.Module, triage *triagemod.Module,
) *Module {
	m := &Module{
		tree: siteTree, masking: masking, records: records, enrich: enrich, blocks: blocks, search: search,
		dispatch: dispatch, triage: triage,
	}
	blocks.Hooks.ListHosts = m.listHostsAtSites
	blocks.Hooks.ReadRanges = m.ReadRanges
	search.Hooks.LocateHosts = m.locateHosts
	triage.Hooks.MatchHost = m.matchHost
	triage.Hooks.EachCompromised = func(visit func(identity.Site, netip.Addr, string)) error {
		return m.Service.EachCompromised("", visit)
	}
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "verdicts", Open: m.open, Hooks: &m.Hooks}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.triage.Decisions.SetStandingTopic(compromise.DecisionTopic)
	leadJobs, err := m.openLeads()
	if err != nil {
		return err
	}
	svc, err := compromise.New(compromise.Config{
		Mask:             m.masking.MaskText,
		HasOldEvaluators: func() bool { return m.tree.IsLackedHereOrAbove(ability.DoubtSenders) },
		Site:             m.Site,
		Tree:             &m.Lineage, // the current hierarchy of sites
		Clock:            m.Clock,
		Logger:           m.Log.With("part", "compromised hosts"),
		Storage:          openStorage(m.Observations),
		Log:              m.triage.Decisions,
		Triage:           m.triage.Service.Service,
		Hosts:            m.Hooks.HostLinks,
		FlushHosts:       m.Hooks.HostLinks.Flush,
		Notifier:         dutyRoom{m.dispatch.Service.Notifier},
		Jobs:             m.Jobs,
		Raise:            m.Alerts.Raise,
		WaitApplied:      m.WaitApplied,
		WatchLedger:      m.records.Reader.Watch,
		NewFeed:          m.followAlerts(),
		Directories:      m.listDirectories,
		EachOpenCase:     m.Hooks.EachOpenCase,
		Locate:           m.Locate,
		ReadTrace:        m.newStoredEvents().ReadTrace,
		CanLocate:        m.enrich.Places != nil,
		Sites:            m.listSites,
		Isolations:       m.blocks.Service.Isolations,
		Ranges:           m.Ranges.Map,
		HasSeenFlow:      m.hasSeenFlow,
		FindSiteName:     m.findSiteName,
		ReadBlocks:       m.readBlocks,

		ListDisclaimers:   func() ([]lead.Lead, error) { return m.Leads.ListDisclaimers() },
		FindPrevalence:    m.Hooks.FindPrevalence,
		ListLeads:         m.Leads.List,
		ListHostOrders:    m.listHostOrders,
		MayShareHostNames: m.mayShareHostNames,
	})
	if err != nil {
		return err
	}
	m.Service = svc
	m.Limits.WatchFixed(svc.ListLimits)
	m.Gauge("fengsui_compromise_records", "Addresses and names of this site that have findings.",
		func() uint64 { return uint64(svc.RecordCount()) })
	m.Counter("fengsui_compromise_refused_total",
		"Findings about hosts beyond the site's or their sender's limit, and invalid records from sites below.", svc.Refused)
	m.AddJobs(leadJobs...)
	m.AddJobs(m.newCrossingJob())
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "compromised hosts",
		Order:  232,
		Budget: 3 * time.Second,
		Run:    func(ctx context.Context) error { return svc.Run(ctx, m.addedJobs...) },
		Why:    "it reads the ledger, and hands messages to notification",
	})
	return nil
}

// AddJobs runs further jobs with this module's service. Call it before the node starts.
func (m *Module) AddJobs(jobs ...background.Job) { m.addedJobs = append(m.addedJobs, jobs...) }

// followAlerts returns the function that starts each term's reading of alerts. It leaves out the sites for which skip
// returns true.
func (m *Module) followAlerts() func(skip func(identity.Site) bool) compromise.AlertFeed {
	follower := m.records.Feed.Follow("the verdicts on hosts", m.Jobs.IsLeader)
	return func(skip func(identity.Site) bool) compromise.AlertFeed {
		follower.SetCheckpoint(records.Start())
		feed := m.triage.NewFeed(follower)
		feed.BacklogMax = maxBacklog
		feed.SkipOrigin = skip
		feed.NeedsGroup = compromise.NeedsGroup
		return feed
	}
}

func (m *Module) listSites() (map[identity.Site]bool, error) {
	subtree, err := m.tree.Subtree()
	sites := map[identity.Site]bool{}
	for _, s := range subtree.GetSites() {
		sites[identity.Site(s.GetSite())] = true
	}
	return sites, err
}

// findSiteName returns the name of a site above or below, or of one that a host of this subtree has attacked.
func (m *Module) findSiteName(site identity.Site) string {
	if name := m.tree.FindSiteName(site); name != "" {
		return name
	}
	return m.Leads.FindSiteName(site)
}

func (m *Module) mayShareHostNames() bool {
	masks := m.masking.Answers()
	return !slices.ContainsFunc([]event.Name{event.HostName, event.HostHostname, event.WinlogComputerName}, masks.Changes)
}

// Locate returns the place of an address, if the site has a table of places.
func (m *Module) Locate(address netip.Addr) (place.Place, bool) {
	if m.enrich.Places == nil {
		return place.Place{}, false
	}
	return m.enrich.Places.Find(address)
}
