// Package datasecmod finds and classifies sensitive data in databases, file shares and APIs.
package datasecmod

import (
	"net/netip"
	"time"

	"fengsui/analyze/engine"
	"fengsui/node/api"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/datasec"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/textextract"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/triage/triagemod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	policy    *policymod.Module
	detection *detectionmod.Module
	triage    *triagemod.Module
	vulns     *vulnmgmtmod.Module

	Catalog *datasec.Catalog
}

// New returns the module, not yet open.
func New(
	policy *policymod.Module, detection *detectionmod.Module, triage *triagemod.Module,
	inventory *assetsmod.Module, vulns *vulnmgmtmod.Module,
) *Module {
	m := &Module{policy: policy, detection: detection, triage: triage, vulns: vulns}
	inventory.Hooks.APIsAt = m.listAPIsAt
	return m
}

// listAPIsAt gives the page of an asset the APIs that it serves.
func (m *Module) listAPIsAt(addresses []netip.Addr) ([]assets.API, error) {
	var list []assets.API
	err := m.Catalog.VisitEndpointsAt(addresses, func(a *datasec.Asset, port uint16) {
		endpoint := assets.API{Endpoint: a.Name, Port: port}
		for _, found := range a.Vulnerabilities {
			endpoint.Vulnerabilities = append(endpoint.Vulnerabilities, found.Type)
		}
		list = append(list, endpoint)
	})
	return list, err
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:     "data security",
		Routes:   m.routes,
		Commands: commands,
		// Text is extracted from files in a sandboxed child process. Enter runs at the start of every process.
		Enter: textextract.RunIfChild,
		Open:  m.open,
	}
}

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	m.Catalog, err = datasec.New(datasec.Config{
		Docs:         m.Documents(),
		Observations: m.Observations, // the replicated store for the data assets found and the scan results
		Tree:         &m.Lineage,     // the hierarchy of sites
		// Local folders may be scanned only below these directories.
		Mounts: []string{"/mnt", "/media"},
		Jobs:   m.Jobs,
		Logger: m.Log.With("part", "data"),
		// The catalogue observes API traffic through a detector, which is installed under the name datasec.Detector.
		SetDetector:    func(tap engine.Detector) { m.detection.Rules.Use(datasec.Detector, tap) },
		Raise:          m.Alerts.Raise,
		SubmitFindings: m.vulns.Survey, // stores the findings in vulnerability management
		EndpointsMax:   m.Limits.Value(limits.APIEndpoints),
	})
	if err != nil {
		return err
	}
	// Register the function that reports the current usage of this limit.
	m.Limits.Watch(limits.APIEndpoints, m.Catalog.Endpoints)
	// Judged counts the API calls that were evaluated for sensitive data.
	m.Counter("fengsui_data_calls_judged_total", "Calls to watched APIs that were judged.", m.Catalog.Judged.Load)
	m.Counter("fengsui_data_calls_missed_total", "Calls to watched APIs that came faster than they could be judged.",
		m.Catalog.Missed.Load)
	m.Counter("fengsui_data_calls_unlisted_total", "Calls to endpoints for which the catalogue had no room.",
		m.Catalog.Unlisted.Load)
	m.Counter("fengsui_data_unread_total", "Tables and files that a search could not read whole.",
		m.Catalog.Unread.Load)
	// The catalogue applies the policies that define the classes of data.
	m.policy.Handle(policy.KindClasses, m.Catalog)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "data",
		Order:  360,
		Budget: 3 * time.Second,
		Run:    m.Catalog.Run,
		Why:    "it raises alerts",
	})
	return nil
}

func (m *Module) routes(r *api.Router) { dataRoutes(r, m.Catalog, m.triage.Service) }

func commands() []command.Command {
	// 280 is the position of these commands in the help.
	return command.WithOrder(280, dataSetCommand(), dataRemoveCommand(), dataSearchCommand(), dataStatusCommand(),
		dataListCommand(), dataShowCommand(),
		dataCorrectCommand(), dataClassesCommand(), dataAlertsCommand(), dataFindCommand())
}
