// Package collectormod is the module that collects logs, and lets operators change sources and inputs while the node
// runs.
package collectormod

import (
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/collector"
	"fengsui/node/siem/collector/failover"
	"fengsui/node/siem/detection/alerting/alertingmod"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/logcoverage"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh      *mesh.Mesh
	policy    *policymod.Module
	masking   *maskingmod.Module
	settings  *settingsmod.Module
	enrich    *enrichmod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module
	alerting  *alertingmod.Module
	sensor    *sensormod.Module

	Hooks Hooks

	svc      *collector.Collector
	coverage *logcoverage.Service
	Packs    *MappingPacks     // the mapping packs, which are the rules that parse log lines into fields
	agents   agentRouter       // passes the streams of host agents to the agent input
	failover *failover.Service // runs an input that several nodes have on only one of them at a time
}

// Hooks holds the dependencies on modules that are created after this one.
type Hooks struct {
	// Package doctormod sets these.
	CanNotify   func() (bool, error) // reports whether an alert would notify any person
	HasBlocking func() bool          // reports whether the site has chosen how it blocks
}

// New returns the module, not yet open.
func New(
	mesh *mesh.Mesh, policy *policymod.Module, masking *maskingmod.Module, settings *settingsmod.Module,
	enrich *enrichmod.Module, events *eventsmod.Module, detection *detectionmod.Module, alerting *alertingmod.Module,
	sensor *sensormod.Module,
) *Module {
	m := &Module{
		mesh:      mesh,
		policy:    policy,
		masking:   masking,
		settings:  settings,
		enrich:    enrich,
		events:    events,
		detection: detection,
		alerting:  alerting,
		sensor:    sensor,
	}
	alerting.Hooks.LabelSender = func(a *alert.Alert, e *event.Event) { m.svc.LabelSender(a, e, enrich.Relays) }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:     "logs",
		Hooks:    &m.Hooks,
		Routes:   m.routes,
		Commands: commands,
		Open:     m.open,
		Ready:    m.ready,
	}
}

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	m.Packs, err = OpenPacks(m.Config)
	if err != nil {
		return err
	}
	m.policy.Handle(policy.KindPacks, m.Packs)
	if err := m.openCoverage(); err != nil {
		return err
	}
	if err := m.openCollector(); err != nil {
		return err
	}
	m.openFailover()
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "logs",
		Order:  370,
		Budget: 18 * time.Second,
		Run:    m.run,
		Why:    "no more logs are taken; those in hand go into the journal, and their senders get an answer",
	})
	m.registerInputMetrics()
	m.Health.Add("inputs", m.checkInputs)
	return nil
}

func (m *Module) ready() error {
	return m.attachSettings() // not earlier, because an input may name a pack that comes from a policy
}

func (m *Module) routes(r *api.Router) {
	settingsRoutes(r, settingsHandler{m.settings.Manager, m})
	m.coverageRoutes(r)
}

// commands returns the module's commands. The numbers set their order in the help.
func commands() []command.Command {
	return slices.Concat(
		command.WithOrder(270, maskingTestCommand()),
		command.WithOrder(360, collectCommands()...),
		command.WithOrder(361, logHostsCommand(), logHostCommand()),
		command.WithOrder(451, attackMatrixCommand()),
		command.WithOrder(470, normalizePacksCommand(), normalizeTestCommand(), normalizeSamplesCommand()),
	)
}
