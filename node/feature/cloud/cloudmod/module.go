// Package cloudmod reads tenants, VPCs and logs from cloud platforms.
package cloudmod

import (
	"context"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/cloud"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/soc/dispatch/dispatchmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	records   *recordsmod.Module
	enrich    *enrichmod.Module
	events    *eventsmod.Module
	detection *detectionmod.Module
	collector *collectormod.Module
	dispatch  *dispatchmod.Module
	assets    *assetsmod.Module

	svc *cloud.Service
}

// New returns the module, not yet open.
func New(
	records *recordsmod.Module, enrich *enrichmod.Module, events *eventsmod.Module, detection *detectionmod.Module,
	collector *collectormod.Module, dispatch *dispatchmod.Module, assets *assetsmod.Module,
) *Module {
	return &Module{
		records:   records,
		enrich:    enrich,
		events:    events,
		detection: detection,
		collector: collector,
		dispatch:  dispatch,
		assets:    assets,
	}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "clouds", Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	const alertBatchSize = 100_000 // alerts read per call, while the caller waits
	sweep := &alertfeed.Sweep{Follower: m.records.Feed.Follow("the posture of clouds", nil)}
	// Observations is the replicated store for observed data, and Docs is the store for users' decisions. AddSightings
	// reports the machines that were seen in a cloud to the asset inventory.
	m.svc = cloud.New(cloud.Config{
		Site:          m.Site,
		Node:          m.Config.Node,
		Tree:          &m.Lineage,
		Observations:  m.Observations,
		Directory:     m.dispatch.Service.Directory.View,
		Zones:         m.enrich.Zones,
		Docs:          m.Documents(),
		Jobs:          m.Jobs,
		Logger:        m.Log.With("part", "clouds"),
		SetDetector:   func(d engine.Detector) { m.detection.Rules.Use("clouds", d) },
		AddSightings:  m.assets.Service.AddSightings,
		Record:        m.recordCloud,
		Raise:         m.Alerts.Raise,
		KnownMachines: func() []*asset.Machine { return m.assets.Service.Machines(m.Site) },
		Alerts: func(ctx context.Context, since time.Time, emit func(cloud.Threat, map[string][]string)) (bool, error) {
			return sweep.Next(ctx, since, alertBatchSize, func(a *api.Alert) {
				// Ends returns the attacker and the victim, or the given addresses if neither is known.
				attacker, victim := a.Ends(a.SrcIP, a.DestIP)
				emit(cloud.Threat{
					ID:     a.ID,
					Origin: identity.Site(a.Origin),
					At:     a.Detected,
					Level:  a.Level,
					Msg:    a.Msg,
					Source: attacker,
					Target: victim,
				}, a.Metadata)
			})
		},
	})
	// Services start in ascending Order and stop in reverse. Budget is the timeout for stopping. Why gives the reason
	// for the Order: this service must still be running to count the last network flows at shutdown.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "clouds",
		Order:  350,
		Budget: 3 * time.Second,
		Run:    m.svc.Run,
		Why:    "the last flows are still counted",
	})
	return nil
}

func (m *Module) routes(r *api.Router) { cloudRoutes(r, m.svc, m.dispatch.Service) }

func commands() []command.Command {
	// The number is the position of these commands in the help.
	return command.WithOrder(310, cloudSetCommand(), cloudListCommand(), cloudRemoveCommand(), cloudPostureCommand())
}

// recordCloud stores a cloud's logs, and evaluates the detection rules on them as on any other logs.
func (m *Module) recordCloud(ctx context.Context, b *event.Batch) error {
	if err := m.events.Journal.Append(ctx, b); err != nil {
		return err
	}
	var e event.Event
	evaluator := m.collector.NewLogEvaluator()
	for i := range b.Len() {
		b.Event(i, &e)
		evaluator.Event(&e)
	}
	// Wait until the appended logs are on disk. In a site of several nodes, a second node must have them too.
	return m.events.Logs().Commit(ctx)
}
