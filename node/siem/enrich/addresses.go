// Package enrich knows the zones, places and assets of addresses, and which of them are the site's own.
package enrich

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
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
	"fengsui/node/config"
	"fengsui/node/siem/behavior"
)

// ReadZones lists the zones of the configuration and of its file.
func ReadZones(c *config.Config) ([]zone.Zone, error) {
	zones := c.Zones
	if c.ZonesFile != "" {
		text, err := readLines(c.ZonesFile, normalizeZoneLine)
		if err != nil {
			return nil, fmt.Errorf("read zones_file: %w", err)
		}
		more, err := zone.Parse(c.ZonesFile, text)
		if err != nil {
			return nil, err
		}
		zones = append(zones[:len(zones):len(zones)], more...)
	}
	return zones, nil
}

// OpenZones makes the table of zones. Clouds add theirs later.
func OpenZones(c *config.Config) (*zone.Table, error) {
	zones, err := ReadZones(c)
	if err != nil {
		return nil, err
	}
	t, err := zone.New(zones)
	if err != nil {
		return nil, fmt.Errorf("zones: %w", err)
	}
	return t, nil
}

// Addresses is what this site knows of addresses. Zones are added where packets are read.
type Addresses struct {
	Places *place.Table
	Zones  *zone.Table
	Assets *asset.Live // assets_file, and the directory
	seen   *asset.Seen
	file   string

	homeNet atomic.Pointer[func(netip.Addr) bool] // see home
}

const (
	firstSeenFile         = "addresses" // since when each has been seen
	firstSeenSaveInterval = 15 * time.Minute
)

// Open reads the tables of the configuration, and since when addresses have been seen.
func Open(cfg *config.Config, log *slog.Logger) (*Addresses, error) {
	k := &Addresses{Assets: &asset.Live{}, file: filepath.Join(cfg.Data, firstSeenFile)}
	if cfg.Places != "" {
		var err error
		if k.Places, err = openPlaces(cfg.Places); err != nil {
			return nil, fmt.Errorf("places_file: %w", err)
		}
	}
	if cfg.Assets != "" {
		text, err := readLines(cfg.Assets, normalizeAssetLine)
		if err != nil {
			return nil, fmt.Errorf("read assets_file: %w", err)
		}
		table, err := asset.Parse(cfg.Assets, text)
		if err != nil {
			return nil, err
		}
		k.Assets.File = table
	}
	b, err := os.ReadFile(k.file)
	if err == nil {
		k.seen, err = asset.DecodeSeen(b)
	}
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			log.Warn("since when addresses are known has to be learnt again", "file", k.file, "error", err)
		}
		k.seen = asset.NewSeen(time.Now())
	}
	if err := k.SetHome(cfg.HomeNet, cfg.Vars); err != nil {
		return nil, err
	}
	k.Zones, err = OpenZones(cfg)
	return k, err
}

// Inside tells whether an address is the site's own: of its home network, or a registered asset's.
func (ad *Addresses) Inside(a netip.Addr) bool {
	if ad.Home(a) {
		return true
	}
	_, registered := ad.Assets.Find(a)
	return registered
}

// Seen is since when addresses have been seen.
func (ad *Addresses) Seen() *asset.Seen { return ad.seen }

// Tag adds what is known of an event's addresses.
func (ad *Addresses) Tag(e *event.Event) { asset.Tag(e, ad.Assets, ad.seen) }

// Run writes down now and then since when addresses have been seen.
func (ad *Addresses) Run(ctx context.Context) error {
	tick := time.NewTicker(firstSeenSaveInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ad.save()
		case <-tick.C:
			if err := ad.save(); err != nil { // the next time, or the end, tries again
				return err
			}
		}
	}
}

func (ad *Addresses) save() error {
	if err := durable.WriteFile(ad.file, ad.seen.Encode(), 0o600); err != nil {
		return fmt.Errorf("write down since when addresses are known: %w", err)
	}
	return nil
}

// SetHome changes which addresses are the site's own.
func (ad *Addresses) SetHome(rule string, vars map[string]string) error {
	inside, err := behavior.Inside(rule, vars)
	if err != nil {
		return err
	}
	if inside(netip.IPv4Unspecified()) { // "any" suits rules, and does not say whose an address is
		inside = netip.Addr.IsPrivate
	}
	ad.homeNet.Store(&inside)
	return nil
}

// Home tells whether an address is of the home network.
func (ad *Addresses) Home(a netip.Addr) bool { return (*ad.homeNet.Load())(a) }

// TagTraffic adds places and assets to an event of the sensor, which has its zones already.
func (ad *Addresses) TagTraffic(e *event.Event) {
	ad.Places.Tag(e)
	ad.Tag(e)
}
