package triage

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
)

// DocumentPrefix and the code of a site name the documents that hold orders for that site.
const DocumentPrefix = policy.TriagePrefix

// Document names the orders of one kind for one site.
type Document struct {
	Kind string // policy.KindBlocklist or policy.KindSuppress
	Site identity.Site
}

// Publisher issues the documents of this site.
type Publisher interface {
	// Issued returns their bodies. That of a version which only sites below hold, since this one was restored, is "".
	Issued(ctx context.Context) (map[Document]string, error)
	Issue(ctx context.Context, d Document, body string) error
}

// Orders issues the blocks and suppressions that were ordered at this site, and withdraws those that were undone or have run out. Documents follow from acts,
// so a click is one commit, and a node that dies after it leaves nothing half done.
type Orders struct {
	Log       *acts.Log
	Publisher Publisher
	Leads     func() bool // only the node that leads issues

	read     uint64
	stale    map[ID]bool
	standing map[ID][]Act
	issued   map[Document]string
	compared time.Time          // when issued was read; zero: it is not to be believed
	judged   int64              // what the clock said when orders were last let run out
	chart    *topology.Document // by which they were chosen
}

// ordersEvery is how soon it is noticed that an order has run out, that this node leads, or that issuing can be tried again.
const ordersEvery = 5 * time.Second

// compareEvery is how soon it is noticed that a site below holds other orders than this one has issued.
const compareEvery = time.Minute

const documentHead = "# Written from what people have decided about alerts. Change it there, not here.\n"

// Run keeps the documents current until ctx ends.
func (o *Orders) Run(ctx context.Context) error {
	o.read, o.stale, o.standing, o.issued = 0, map[ID]bool{}, map[ID][]Act{}, map[Document]string{}
	o.compared = time.Time{}
	for {
		changed := o.Log.Ledger.Watch()
		if !o.Leads() {
			o.compared = time.Time{}
		} else if err := o.publish(ctx); err != nil && ctx.Err() == nil {
			o.compared = time.Time{}
			o.Log.Logger.Warn("blocks and suppressions wait to be issued", "error", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case <-time.After(ordersEvery):
		}
	}
}

func (o *Orders) publish(ctx context.Context) error {
	if time.Since(o.compared) > compareEvery {
		issued, err := o.Publisher.Issued(ctx)
		if err != nil {
			return err
		}
		maps.Copy(o.issued, issued) // those for a site that has left the tree are known from here alone
		o.compared = time.Now()
	}
	if err := o.follow(); err != nil {
		return err
	}
	lines := map[Document][]string{}
	for d := range o.issued {
		if o.chart.Contains(o.Log.Site, d.Site) {
			lines[d] = nil
		}
	}
	for id, list := range o.standing {
		for _, a := range list {
			d, line := lineOf(id.asCase().Home, &a)
			if line += " # " + string(id); d.Kind == policy.KindBlocklist {
				line += policy.Until(a.Order.Until)
			}
			lines[d] = append(lines[d], line+"\n")
		}
	}
	for d, list := range lines {
		slices.Sort(list)
		if body := documentHead + strings.Join(slices.Compact(list), ""); body != o.issued[d] {
			if err := o.Publisher.Issue(ctx, d, body); err != nil {
				return fmt.Errorf("issue %s for %s: %w", d.Kind, d.Site, err)
			}
			o.issued[d] = body
		}
	}
	return nil
}

// follow brings the orders that stand up to date.
func (o *Orders) follow() (err error) {
	now := time.Now()
	if now.Unix() < o.judged { // the clock was ahead: what seemed to have run out may stand
		o.read = 0
	}
	if chart := o.Log.Tree.Document(); chart != o.chart {
		o.chart, o.read = chart, 0
	}
	o.judged = now.Unix()
	if o.read, err = o.Log.Changes(o.read, func(c acts.Case, origin identity.Site) {
		if c.Topic == topic && !topology.Outranks(o.Log.Site, origin) { // sites below neither give nor undo this site's orders
			o.stale[idOf(c)] = true
		}
	}); err != nil {
		return err
	}
	void := func(a Act) bool { // a city carries on the orders of the one from which it has taken a county over
		return a.Order == nil || a.Undone || len(a.By.Site.Prefix()) != len(o.Log.Site.Prefix()) || !a.Order.Until.After(now)
	}
	for id, list := range o.standing {
		o.standing[id] = slices.DeleteFunc(list, void)
	}
	for id := range o.stale {
		read, err := o.Log.Read(id.asCase())
		if err != nil {
			return err
		}
		o.standing[id] = slices.DeleteFunc(derive(read[0]).acts, void)
		delete(o.stale, id)
	}
	maps.DeleteFunc(o.standing, func(id ID, list []Act) bool { return len(list) == 0 || !o.chart.Contains(o.Log.Site, id.asCase().Home) })
	return nil
}

func lineOf(site identity.Site, a *Act) (Document, string) {
	o := a.Order
	if a.Verb == Block {
		return Document{policy.KindBlocklist, site}, o.Source + " at " + site.String()
	}
	return Document{policy.KindSuppress, site}, policy.Suppression{
		Site: site.String(), Detector: o.Detector, Rule: o.Rule, Indicator: o.Indicator, Entity: o.Entity, Source: o.Source, Target: o.Target, Until: o.Until,
	}.String()
}
