// Package alertingmod runs detection on logs and other events, and raises the alerts of all modules.
package alertingmod

import (
	"cmp"
	"context"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/exception"
	"fengsui/analyze/relay"
	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/module"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/detection/alerting"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/masking/maskingmod"
)

// Module implements module.Module.
type Module struct {
	masking   *maskingmod.Module
	enrich    *enrichmod.Module
	detection *detectionmod.Module

	Service *alerting.Service
	Hooks   Hooks

	sink *alerting.Sink // for all alerts that do not come from packets
}

// Hooks holds the functions of later modules that add to an alert about an event.
type Hooks struct {
	LabelSender  func(*alert.Alert, *event.Event) // who delivered the log; set by collectormod
	LabelWebsite func(*alert.Alert, *event.Event) // the registered website; set by websitemod
}

// New returns the module, not yet open.
func New(masking *maskingmod.Module, enrich *enrichmod.Module, detection *detectionmod.Module) *Module {
	return &Module{masking: masking, enrich: enrich, detection: detection}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "alerting", Hooks: &m.Hooks, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Service = &alerting.Service{
		Site:              h.Site,
		Node:              h.Config.Node,
		Intake:            h.Intake,
		AggregationWindow: h.Config.FoldWindow,
		AggregatesMax:     h.Limits.Value(limits.FoldedAlerts),
		Known: alertcodec.Known{
			Assets: m.enrich.Assets, Zones: m.enrich.Zones, Relays: m.enrich.Relays, Home: m.enrich.BelongsToSite,
			HasDefaultHome: m.enrich.HasDefaultHome,
		},
		Admit:  m.detection.DeviceDetector.Admit,
		Mask:   m.masking.MaskAlertWithoutEvent,
		Logger: h.Log.With("part", "alerting"),
	}
	m.sink = m.Service.NewSink(context.Background(), alerting.Source{})
	h.Alerts = m
	h.Lifecycle.Add(lifecycle.Service{
		Name:   "repeats",
		Order:  110,
		Budget: time.Second,
		Run:    m.emitRepeats,
		Why:    "nobody raises an alert any more, and the intake still takes the counts",
	})
	h.Limits.Watch(limits.FoldedAlerts, m.Service.AggregationUsage)
	h.Counter("fengsui_alerts_raised_total", "Alerts raised by detectors, before folding.", func() uint64 {
		raised, _ := m.Service.Counts()
		return raised
	})
	h.Counter("fengsui_alert_records_total", "Alert records made by folding.", func() uint64 {
		_, records := m.Service.Counts()
		return records
	})
	return nil
}

// emitRepeats closes the aggregation windows and raises held matches as they expire, and all of them when ctx ends.
func (m *Module) emitRepeats(ctx context.Context) error {
	held := &m.detection.Rules.Held
	evaluator := m.NewLogEvaluator()
	for task.Tick(ctx, time.Second) {
		held.Release(false /* all */, evaluator.Raise)
		m.sink.Advance(time.Now())
	}
	held.Release(true /* all */, evaluator.Raise)
	m.sink.Close()
	return nil
}

// Raise raises an alert that no packet or event triggered. Like any other alert, it is masked, suppressed, aggregated
// and labelled. Raise never blocks.
func (m *Module) Raise(a *alert.Alert) {
	a.Time = cmp.Or(a.Time, time.Now())
	a.Action = cmp.Or(a.Action, "allowed")
	a.Count = max(a.Count, 1)
	a.First = cmp.Or(a.First, a.Time)
	a.Last = cmp.Or(a.Last, a.Time)
	m.masking.MaskAlertWithoutEvent(a)
	m.detection.Suppressions.Gate(m.sink.Raise)(a)
}

// LabelURL adds the path of a request to a signature's alert, so that the alert can be excepted by it.
func (m *Module) LabelURL(a *alert.Alert, target string) { m.masking.LabelURL(a, target) }

// NewLogEvaluator returns an evaluator for collected events, which raises its alerts.
func (m *Module) NewLogEvaluator() *engine.Evaluator { return m.NewEvaluator(m.sink.Raise) }

// NewEvaluator returns an evaluator of events that passes its alerts to emit, unless they are suppressed.
func (m *Module) NewEvaluator(emit func(*alert.Alert)) *engine.Evaluator {
	evaluator := m.detection.Rules.Engine.NewEvaluator(m.detection.Suppressions.Gate(emit))
	relays := &relay.Rewriter{Table: m.enrich.Relays, Enrich: m.enrich.TagTraffic}
	evaluator.Rewrite = relays.Rewrite
	evaluator.Cover = func(a *alert.Alert, e *event.Event) {
		relays.Describe(a, e)
		m.Hooks.LabelSender(a, e)
		m.Hooks.LabelWebsite(a, e)
		if a.Detector == alert.Device {
			exception.ReadEvent(e).LabelAlert(a)
		}
		m.masking.MaskAlert(a, e)
	}
	return evaluator
}
