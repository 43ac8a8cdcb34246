package node

import (
	"context"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/cloud/tenancy"
	"fengsui/node/monitor"
	"fengsui/node/soc/inventory"
	"fengsui/node/soc/triage"
)

// openAssets joins the inventory with the events it learns from, the directory, and the ways out for what changes.
func (n *Node) openAssets() error {
	n.assets = inventory.New(inventory.Config{
		Site: n.site, Tree: &n.lineage, Shelves: n.shelves, Directory: n.office.Directory, Leads: n.mesh.cluster.IsLeader, Logger: n.log.With("part", "assets"),
		Cabinet: n.cabinet(),
		Inside:  n.known.inside,
		Raise:   n.raise, System: n.business.SystemAt, Record: n.events.Offer, Survey: n.survey, KeyPeriod: n.keyPeriod, Weaknesses: n.risk.Weaknesses.Worst,
		Alerts: func(ctx context.Context, f triage.Filter) (triage.Listing, error) {
			return n.triage.List(ctx, triage.Person{}, f)
		},
	})
	n.detect.rules.use("assets", engine.Tap(n.assets.Listener.Event))
	n.addNumber(monitor.Counter, "fengsui_asset_sightings_refused_total", "Sightings of machines that found no room, or came from below and made no sense.", n.assets.Refused)
	return nil
}

// openClouds joins tenants with the zones of the sensors, and what is read from their clouds with inventory, logs and alerts.
func (n *Node) openClouds() error {
	const portion = 100_000 // alerts that one caller waits for
	sweep := n.records.Sweep()
	n.clouds = tenancy.New(tenancy.Config{
		Site: n.site, Node: n.cfg.Node, Tree: &n.lineage, Shelves: n.shelves, Directory: n.office.Directory.View, Zones: n.known.zones,
		Cabinet: n.cabinet(),
		Leads:   n.mesh.cluster.IsLeader, Logger: n.log.With("part", "clouds"),
		Use: func(d engine.Detector) { n.detect.rules.use("clouds", d) }, Found: n.assets.Take, Record: n.recordCloud, Raise: n.raise,
		Known: func() []*asset.Machine { return n.assets.Machines(n.site) },
		Alerts: func(ctx context.Context, since time.Time, take func(tenancy.Threat, map[string][]string)) (bool, error) {
			return sweep.Next(ctx, since, portion, func(a *api.Alert) {
				from, to := a.Ends(a.SrcIP, a.DestIP)
				take(tenancy.Threat{ID: a.ID, Origin: identity.Site(a.Origin), At: a.Detected, Level: a.Level, Msg: a.Msg, Source: from, Target: to}, a.Metadata)
			})
		},
	})
	return nil
}

// recordCloud keeps a cloud's logs, and shows them to the rules like any others.
func (n *Node) recordCloud(ctx context.Context, b *event.Batch) error {
	if err := n.events.Append(ctx, b); err != nil {
		return err
	}
	var e event.Event
	judge := n.judgeLogs()
	for i := range b.Len() {
		b.Event(i, &e)
		judge.Event(&e)
	}
	return n.events.Commit(ctx)
}
