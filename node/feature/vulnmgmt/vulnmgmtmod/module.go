// Package vulnmgmtmod is the module for vulnerability management and for the risk rating of assets and sites.
package vulnmgmtmod

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/engine"
	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise/verdictmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree        *tree.Tree
	policy      *policymod.Module
	enrich      *enrichmod.Module
	detection   *detectionmod.Module
	dispatch    *dispatchmod.Module
	triage      *triagemod.Module
	cases       *casesmod.Module
	intel       *threatintelmod.Module
	assets      *assetsmod.Module
	compromised *verdictmod.Module

	svc     *vulnmgmt.Service
	posture *posture.Service

	Hooks Hooks
}

// Hooks holds the dependencies that are provided by modules which are constructed after this one.
type Hooks struct {
	// Websites lists the registered websites. websitemod sets it.
	Websites func() []vulnmgmt.Website
}

// New returns the module, not yet open.
func New(
	policy *policymod.Module, enrich *enrichmod.Module, detection *detectionmod.Module, dispatch *dispatchmod.Module,
	triage *triagemod.Module, cases *casesmod.Module, intel *threatintelmod.Module, assets *assetsmod.Module,
	compromised *verdictmod.Module, siteTree *tree.Tree,
) *Module {
	m := &Module{
		tree:        siteTree,
		policy:      policy,
		enrich:      enrich,
		detection:   detection,
		dispatch:    dispatch,
		triage:      triage,
		cases:       cases,
		intel:       intel,
		assets:      assets,
		compromised: compromised,
	}
	m.assets.Hooks.SubmitSurvey = m.Survey
	m.assets.Hooks.InKeyPeriod = m.KeyPeriod
	m.assets.Hooks.Vulnerabilities = func(site identity.Site, a netip.Addr) (count, level int) {
		return m.svc.CountAndWorstLevel(site, a)
	}
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "vulnerabilities", Hooks: &m.Hooks, Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	// Assets are either discovered or registered in a directory. Views returns the directories of this site and of the
	// sites below it.
	assetLookup := &lookup.Context{
		Site:        m.Site,
		Tree:        &m.Lineage,
		Directories: m.dispatch.Service.Directory.Views,
		Discovered:  m.assets.Service,
	}
	docs := m.Documents()
	log := m.Log.With("part", "risk")
	vulns := vulnmgmt.New(vulnmgmt.Config{
		Context:        assetLookup,
		Observations:   m.Observations,
		Docs:           docs,
		Cases:          m.cases.Engine,
		Mask:           m.cases.Engine.Mask, // masks personal data in text that is sent to the sites above
		Rescan:         m.rescan,
		FixedRetention: func() time.Duration { return time.Duration(m.ConfigInForce().VulnerabilityDays) * 24 * time.Hour },
		Websites:       m.Hooks.Websites,
		Jobs:           m.Jobs,
		Logger:         log,
		IsSiteAddress:  m.enrich.BelongsToSite,
		ZoneOf: func(a netip.Addr) string {
			// Zones are looked up for a network path, which has two addresses and two ports. To get the zone of one
			// address, use it for both ends, with no ports.
			name, _ := m.enrich.Zones.Path(a, a, 0, 0).Names()
			return name
		},
	})
	m.svc = vulns
	// The posture service scores the site's overall security from its assets, vulnerabilities, alerts and tickets.
	m.posture = posture.New(posture.Config{
		Context:         assetLookup,
		Name:            m.SiteName(),
		Vulnerabilities: vulns,
		Cases:           m.cases.Engine,
		Observations:    m.Observations,
		Docs:            docs,
		Jobs:            m.Jobs,
		Logger:          log,
		Listed:          m.listedByIntel,
		ListUnwatched:   m.listUnwatched,
		EachCompromised: m.compromised.Service.EachCompromised,
		// The zero Person lists the alerts on behalf of no particular user.
		Alerts: func(ctx context.Context, f triage.Filter) (triage.Listing, error) {
			return m.triage.Service.List(ctx, triage.Person{}, f)
		},
	})
	// "Weaknesses" is the name of vulnerabilities in metrics and service names. The counter covers entries that
	// exceeded a limit, and invalid entries from child sites.
	m.Counter("fengsui_weaknesses_dropped_total",
		"Findings and weaknesses that found no room, or came from below and made no sense.", vulns.Dropped)
	m.Limits.WatchFixed(vulns.ListLimits)
	// The service receives the vulnerability catalogues that are distributed as policies.
	m.policy.Handle(policy.KindCatalog, m.svc)
	// Traffic finds vulnerabilities in observed traffic. Set its limit, and register the function that reports its
	// current usage. Then pass every event to it through a tap, a detector that raises no alerts.
	m.svc.Traffic.SetLimit(m.Limits.Value(limits.TrafficVulnerabilities))
	m.Limits.Watch(limits.TrafficVulnerabilities, m.svc.Traffic.LimitUsage)
	m.detection.Rules.Use("weaknesses", engine.Tap(m.svc.Traffic.Event))
	m.detection.Rules.ObserveAlerts(m.svc.Traffic.Alert)
	// Services start in ascending Order and stop in reverse. Budget is the time that a service is given to stop. Why
	// documents the reason for the Order: the first service records the results of retests in tickets, and the second
	// reads cases and alerts.
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:   "weaknesses",
			Order:  190,
			Budget: 10 * time.Second,
			Run:    m.svc.Run,
			Why:    "it enters retests into tickets",
		},
		lifecycle.Service{
			Name:   "posture",
			Order:  200,
			Budget: 3 * time.Second,
			Run:    m.posture.Run,
			Why:    "it reads cases and alerts",
		},
	)
	return nil
}

func (m *Module) routes(r *api.Router) {
	// A port here is the set of services that some routes depend on. That of the cases module holds the case engine and
	// a function that identifies the caller.
	risk := RiskPort{Vulnerabilities: m.svc, Posture: m.posture}
	vulnerabilityRoutes(r, m.cases.Port(), risk)
	riskRoutes(r, m.cases.Port(), risk)
}

func commands() []command.Command {
	// 190 is the position of these commands in the help.
	return command.WithOrder(190, vulnImportCommand(), vulnListCommand(), vulnShowCommand(), vulnTicketCommand(),
		vulnRetestCommand(),
		vulnDecideCommand(), vulnForgetCommand(), riskPostureCommand(), riskAssetsCommand(), riskThreatsCommand(),
		riskPathsCommand(),
		riskExposureCommand(), riskEntriesCommand())
}

func (m *Module) rescan(ctx context.Context, a netip.Addr, ports []uint16) error {
	var list []string
	for _, port := range ports {
		list = append(list, strconv.Itoa(int(port)))
	}
	_, err := m.assets.Service.Rescan(ctx, a, asset.Ports(strings.Join(list, ",")))
	return err
}

// listedByIntel reports whether host is an indicator in threat intelligence, and returns the indicator's name. A
// suppressed indicator, which has a HoldReason, counts too. Indicators that name the site's own assets are suppressed,
// so those assets would otherwise never be reported as listed.
func (m *Module) listedByIntel(host string) (name string, listed bool) {
	for _, e := range m.intel.Service.Lookup(host) {
		if e.Value == host && (e.InForce() || e.HoldReason != "") {
			return e.Name, true
		}
	}
	return "", false
}

// Survey stores a survey, which is the result of one source examining some hosts, such as a scanner's report. It is the
// vuln.Intake for every module that finds vulnerabilities.
func (m *Module) Survey(ctx context.Context, s vuln.Survey) error {
	_, err := m.svc.Ingest(ctx, s)
	return err
}

// KeyPeriod reports whether a key period, a declared time of heightened protection, is in force. On error it returns
// false, so that the usual scan cycles apply.
func (m *Module) KeyPeriod() bool {
	cycle, err := m.svc.Cycle(context.Background())
	// Period is the case number of the key period or exercise that is in force, if there is one.
	return err == nil && cycle.Period != ""
}

// listUnwatched returns the sites that report no running source, and have no probe that has one.
func (m *Module) listUnwatched() (sites []identity.Site, _ error) {
	root, err := m.tree.View()
	if err != nil {
		return nil, err
	}
	hasSource := func(s api.TopologySite) bool { return s.ThirdParty || s.Health.Captures+s.Health.Inputs > 0 }
	isWatchingProbe := func(s api.TopologySite) bool { return s.Probe && hasSource(s) }
	for site := range root.All() {
		if !hasSource(site) && !slices.ContainsFunc(site.Children, isWatchingProbe) {
			sites = append(sites, identity.Site(site.Site))
		}
	}
	return sites, nil
}
