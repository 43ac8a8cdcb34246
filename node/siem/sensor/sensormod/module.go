// Package sensormod captures and replays packets and stores their evidence. All modules raise their alerts through it.
package sensormod

import (
	"context"
	"net"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/capture/evidence"
	"fengsui/capture/file"
	"fengsui/capture/pipeline"
	"fengsui/capture/recent"
	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/sensor"
	"fengsui/node/siem/sensor/governor"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree      *tree.Tree
	policy    *policymod.Module
	masking   *maskingmod.Module
	settings  *settingsmod.Module
	enrich    *enrichmod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module

	Service   *sensor.Sensor
	Evidence  *evidence.Store    // the captured packets around each alert
	FileStore *file.Store        // files extracted from traffic; nil if none are stored
	Governor  *governor.Governor // keeps the node within the CPU, memory and bandwidth that its machine can spare

	Hooks Hooks
}

// Hooks holds functions that other modules set. Those modules depend on this one, so they cannot be passed to New.
type Hooks struct {
	// doctormod sets these two. A blind spot is a reason why attacks may go unseen.
	ReplayBlindSpots  func([]pipeline.Fault) []api.BlindSpot // explains why a replay may have missed attacks
	CaptureBlindSpots func() []api.BlindSpot                 // explains why the configured sources miss packets

	// collectormod sets this.
	LabelSender func(*alert.Alert, *event.Event) // records in an alert who delivered the log that raised it

	// websitemod sets these two. They add the registered website to an alert about a request, or about an event.
	LabelWebsite        func(a *alert.Alert, host string, port uint16, uri string)
	LabelWebsiteOfEvent func(*alert.Alert, *event.Event)

	// filescanmod sets this.
	ScanFiles func(*file.Config, *file.StoreConfig) // subscribes the file scanner to the files that are stored

	// triagemod sets the rest. Triage collects related alerts into groups, and the state of a group affects how long
	// its evidence is kept. GroupOf returns the ID of an alert's group. ClosedGroups returns the closed groups, each
	// with the time up to which it is resolved. IncidentGroups returns the groups that belong to incidents, whose
	// packets are deleted last. AlertByID looks up an alert, to explain why its evidence is missing.
	GroupOf        func(*api.Alert) string
	ClosedGroups   func() (map[string]time.Time, error)
	IncidentGroups func(context.Context) ([]string, error) // set on behalf of casesmod
	AlertByID      func(context.Context, journal.ID) (*api.PlacedAlert, error)
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, masking *maskingmod.Module, settings *settingsmod.Module,
	enrich *enrichmod.Module, events *eventsmod.Module, detection *detectionmod.Module,
) *Module {
	m := &Module{
		tree:      tree,
		policy:    policy,
		masking:   masking,
		settings:  settings,
		enrich:    enrich,
		events:    events,
		detection: detection,
	}
	// The governor's token bucket limits the bandwidth of the link to the parent site.
	m.tree.Hooks.Throttle = func(ctx context.Context, c net.Conn) net.Conn { return m.Governor.Bucket().Conn(ctx, c) }
	// The policy module reads the sensor's counters when a policy changes, and tries draft policies on recent traffic.
	m.policy.Hooks.Counters = m.counters
	m.policy.Hooks.Traffic = func() recent.Traffic { return m.Service.Recent() }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "sensor", Hooks: &m.Hooks, Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.Alerts = m // a field of Host, through which the other modules raise their alerts
	m.Lifecycle.OnClose(func() error {
		if m.Evidence != nil {
			_ = m.Evidence.Close() // a sensor that has run has already closed it and reported any error
		}
		return nil
	})
	if err := m.openSensor(); err != nil {
		return err
	}
	// Services start in ascending Order and stop in reverse. Budget is the timeout for stopping, and Why describes the
	// situation when the service stops, which is the reason for its Order.
	//
	// "capture" stops early, so that its flows end and their last alerts are raised. "repeats" stops late, and emits
	// the counts of repeated alerts that are still being aggregated. By then no more alerts are raised, but the alert
	// intake still accepts the counts.
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:   "repeats",
			Order:  110,
			Budget: time.Second,
			Close:  m.flushRepeats,
			Why:    "nobody raises an alert any more, and the intake still takes the counts",
		},
		lifecycle.Service{
			Name:   "capture",
			Order:  380,
			Budget: 5 * time.Second,
			Run:    m.Service.Run,
			Why:    "no new packets: flows end and their alerts come out",
		},
	)
	// This service lowers the CPU priority of the event store while packets are being read. It needs only the store to
	// be running.
	if m.events.Store != nil {
		m.Lifecycle.Add(lifecycle.Service{
			Name:   "priority of the store",
			Order:  150,
			Budget: time.Second,
			Run:    m.prioritizeCapture,
			Why:    "it only looks at the store",
		})
	}
	m.registerEvidenceMetrics()
	m.Health.Add("evidence", m.checkEvidence)
	m.registerAlertMetrics()
	m.registerLoadMetrics()
	// Watch registers the function that reports how much of a limit is in use.
	m.Limits.Watch(limits.Flows, m.Service.Flows)
	// Folded alerts are repeats that are being aggregated into one alert.
	m.Limits.Watch(limits.FoldedAlerts, m.Service.AggregationUsage)
	m.Gauge("fengsui_file_store_bytes", "Disk that the files extracted from traffic take.", func() uint64 {
		if m.FileStore == nil {
			return 0
		}
		return uint64(m.FileStore.Size())
	})
	m.Health.Add("capture", m.checkCapture)
	return nil
}

func (m *Module) routes(r *api.Router) {
	ReplayRoutes(r, m.Service.Upload, m.Service)
	EvidenceRoutes(r, m)
	// This route sets the bandwidth limit of the link to the parent site.
	upwardRoutes(r, m.SetUpward)
}

func commands() []command.Command {
	// The numbers are the positions of the commands in the help.
	return slices.Concat(
		command.WithOrder(220, alertPacketsCommand(), alertFileCommand()),
		command.WithOrder(330, captureReplayCommand()),
		command.WithOrder(410, uplinkLimitCommand()),
	)
}
