// Package vulnmgmtmod is the module for vulnerability management and for the risk rating of assets and sites.
package vulnmgmtmod

import (
	"context"
	"net/netip"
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
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	policy    *policymod.Module
	enrich    *enrichmod.Module
	detection *detectionmod.Module
	dispatch  *dispatchmod.Module
	triage    *triagemod.Module
	cases     *casesmod.Module
	intel     *threatintelmod.Module
	assets    *assetsmod.Module

	svc     *vulnmgmt.Service
	posture *posture.Service
}

// New returns the module, not yet open.
func New(
	policy *policymod.Module, enrich *enrichmod.Module, detection *detectionmod.Module, dispatch *dispatchmod.Module,
	triage *triagemod.Module, cases *casesmod.Module, intel *threatintelmod.Module, assets *assetsmod.Module,
) *Module {
	m := &Module{
		policy:    policy,
		enrich:    enrich,
		detection: detection,
		dispatch:  dispatch,
		triage:    triage,
		cases:     cases,
		intel:     intel,
		assets:    assets,
	}
	m.assets.Hooks.Survey = m.Survey
	m.assets.Hooks.KeyPeriod = m.KeyPeriod
	m.assets.Hooks.Vulnerabilities = func(site identity.Site, a netip.Addr) (count, level int) {
		return m.svc.CountAndWorstLevel(site, a)
	}
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "vulnerabilities", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	assets := &lookup.Context{
		Site:        m.Site,
		Tree:        &m.Lineage,
		Directories: m.dispatch.Service.Directory.Views,
		Discovered:  m.assets.Service,
	}
	docs := m.Documents()
	log := m.Log.With("part", "risk")
	vulns := vulnmgmt.New(vulnmgmt.Config{
		Context:       assets,
		Observations:  m.Observations,
		Docs:          docs,
		Cases:         m.cases.Engine,
		Mask:          m.cases.Engine.Mask,
		Rescan:        m.rescan,
		IsLeader:      m.Cluster.IsLeader,
		Logger:        log,
		IsSiteAddress: m.enrich.BelongsToSite,
		ZoneOf: func(a netip.Addr) string {
			// The zone of an address is found as one end of a path from the address to itself.
			name, _ := m.enrich.Zones.Path(a, a, 0, 0).Names()
			return name
		},
	})
	m.svc, m.posture = vulns, posture.New(posture.Config{
		Context:         assets,
		Name:            m.SiteName(),
		Vulnerabilities: vulns,
		Cases:           m.cases.Engine,
		Observations:    m.Observations,
		Docs:            docs,
		IsLeader:        m.Cluster.IsLeader,
		Logger:          log,
		Listed:          m.listedByIntel,
		Alerts: func(ctx context.Context, f triage.Filter) (triage.Listing, error) {
			return m.triage.Service.List(ctx, triage.Person{}, f)
		},
	})
	m.Counter("fengsui_weaknesses_dropped_total",
		"Findings and weaknesses that found no room, or came from below and made no sense.", vulns.Dropped)
	m.policy.Handle(policy.KindCatalog, m.svc)
	m.svc.Traffic.Limit(m.Limits.Value(limits.TrafficVulnerabilities))
	m.Limits.Watch(limits.TrafficVulnerabilities, m.svc.Traffic.Held)
	m.detection.Rules.Use("weaknesses", engine.Tap(m.svc.Traffic.Event))
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:    "weaknesses",
			Order:   190,
			Budget:  10 * time.Second,
			Run:     m.svc.Run,
			Restart: true,
			Why:     "it enters retests into tickets",
		},
		lifecycle.Service{
			Name:    "posture",
			Order:   200,
			Budget:  3 * time.Second,
			Run:     m.posture.Run,
			Restart: true,
			Why:     "it reads cases and alerts",
		},
	)
	return nil
}

func (m *Module) routes(r *api.Router) {
	risk := RiskPort{Vulnerabilities: m.svc, Posture: m.posture}
	vulnerabilityRoutes(r, m.cases.Port(), risk)
	riskRoutes(r, m.cases.Port(), risk)
}

func commands() []command.Command {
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

// listedByIntel reports whether threat intelligence lists host. A suppressed indicator counts too, because indicators
// that name the site's own assets are suppressed.
func (m *Module) listedByIntel(host string) (name string, listed bool) {
	for _, e := range m.intel.Service.Lookup(host) {
		if e.Value == host && (e.InForce() || e.HoldReason != "") {
			return e.Name, true
		}
	}
	return "", false
}

// Survey is the vuln.Intake for every module that finds vulnerabilities.
func (m *Module) Survey(ctx context.Context, s vuln.Survey) error {
	_, err := m.svc.Ingest(ctx, s)
	return err
}

// KeyPeriod reports whether a key period, a time of heightened protection, is in force. On error it returns false, so
// that the usual scan cycles apply.
func (m *Module) KeyPeriod() bool {
	cycle, err := m.svc.Cycle(context.Background())
	return err == nil && cycle.Period != ""
}
