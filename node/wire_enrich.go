package node

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"fengsui/capture/asset"
	"fengsui/capture/event"
	"fengsui/capture/place"
	"fengsui/capture/zone"
	"fengsui/federation/durable"
)

// enrichment is what this site knows of addresses. Zones are added where packets are read.
type enrichment struct {
	places *place.Table
	zones  *zone.Table
	assets *asset.Live // assets_file, and the directory
	seen   *asset.Seen
	file   string

	homeNet atomic.Pointer[func(netip.Addr) bool] // see home
}

const (
	seenFile  = "addresses" // since when each has been seen
	seenEvery = 15 * time.Minute
)

// openEnrichment reads the tables of the configuration, and since when addresses have been seen.
func (n *Node) openEnrichment() error {
	k := &enrichment{assets: &asset.Live{}, file: filepath.Join(n.cfg.Data, seenFile)}
	if n.cfg.Places != "" {
		var err error
		if k.places, err = place.Open(n.cfg.Places); err != nil {
			return fmt.Errorf("places_file: %w", err)
		}
	}
	if n.cfg.Assets != "" {
		text, err := os.ReadFile(n.cfg.Assets)
		if err != nil {
			return fmt.Errorf("read assets_file: %w", err)
		}
		table, err := asset.Parse(n.cfg.Assets, string(text))
		if err != nil {
			return err
		}
		k.assets.File = table
	}
	b, err := os.ReadFile(k.file)
	if err == nil {
		k.seen, err = asset.DecodeSeen(b)
	}
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			n.log.Warn("since when addresses are known has to be learnt again", "file", k.file, "error", err)
		}
		k.seen = asset.NewSeen(time.Now())
	}
	n.known = k
	if err := k.setHome(n.cfg.HomeNet, n.cfg.Vars); err != nil {
		return err
	}
	k.zones, err = openZones(n.cfg)
	return err
}

// inside tells whether an address is the site's own: of its home network, or a registered asset's.
func (k *enrichment) inside(a netip.Addr) bool {
	if k.home(a) {
		return true
	}
	_, registered := k.assets.Find(a)
	return registered
}

// tag adds what is known of an event's addresses.
func (k *enrichment) tag(e *event.Event) { asset.Tag(e, k.assets, k.seen) }

// run writes down now and then since when addresses have been seen.
func (k *enrichment) run(ctx context.Context) error {
	tick := time.NewTicker(seenEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return k.save()
		case <-tick.C:
			if err := k.save(); err != nil { // the next time, or the end, tries again
				return err
			}
		}
	}
}

func (k *enrichment) save() error {
	if err := durable.WriteFile(k.file, k.seen.Encode(), 0o600); err != nil {
		return fmt.Errorf("write down since when addresses are known: %w", err)
	}
	return nil
}

// mark names the indicator that one end of a collected event is on a list for.
func (r *ruleBook) mark(e *event.Event) {
	set := r.marks.Load()
	if set == nil || e.Find(event.ThreatIndicatorName) != nil {
		return
	}
	for _, name := range []event.Name{event.SourceIP, event.DestinationIP} {
		if f := e.Find(name); f != nil {
			if x := set.FindAddr(e.Address(f)); x != nil {
				e.Str(event.ThreatIndicatorName, x.Value)
				return
			}
		}
	}
	for _, name := range []event.Name{event.DNSQuestionName, event.URLDomain, event.DestinationDomain} {
		if f := e.Find(name); f != nil {
			if x := set.FindDomain(e.Raw(f)); x != nil {
				e.Str(event.ThreatIndicatorName, x.Value)
				return
			}
		}
	}
}
