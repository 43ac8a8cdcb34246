// Package enrich adds the zone, geographic location and asset of an address to events, and determines which addresses
// belong to the site.
package enrich

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"fengsui/analyze/relay"
	"fengsui/analyze/signature/address"
	"fengsui/capture/asset"
	"fengsui/capture/event"
	"fengsui/capture/place"
	"fengsui/capture/zone"
	"fengsui/federation/durable"
	"fengsui/node/config"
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

// OpenZones builds the table of the configured network zones. Package cloud extends it later with the zones of cloud
// networks.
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

// Addresses holds the site's information about IP addresses. Its methods do not add zones to events: the sensor and the
// log collector do that themselves.
type Addresses struct {
	// Places maps addresses to geographic locations.
	Places *place.Table
	Zones  *zone.Table
	Assets *asset.Live  // from assets_file and the site's directory of organisations and assets
	Relays *relay.Table // the declared proxies, load balancers and the like; filled by package relays
	seen   *asset.Seen
	file   string // the path at which seen is saved

	homeNet        atomic.Pointer[func(netip.Addr) bool] // see InHomeNet and SetHome
	hasDefaultHome atomic.Bool
}

const firstSeenFile = "addresses" // the time at which each address was first seen

// SaveInterval is how often a node calls [Addresses.Save].
const SaveInterval = 15 * time.Minute

// Open loads the tables that the configuration names, and the saved first-seen times of addresses.
func Open(cfg *config.Config, log *slog.Logger) (*Addresses, error) {
	ad := &Addresses{Assets: &asset.Live{}, Relays: relay.NewTable(), file: filepath.Join(cfg.Data, firstSeenFile)}
	if cfg.Places != "" {
		var err error
		ad.Places, err = openGeolocationTable(cfg.Places)
		if err != nil {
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
		ad.Assets.File = table
	}
	b, err := os.ReadFile(ad.file)
	if err == nil {
		ad.seen, err = asset.DecodeSeen(b)
	}
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			log.Warn("the first-seen times of addresses must be relearned", "file", ad.file, "error", err)
		}
		ad.seen = asset.NewSeen(time.Now())
	}
	if err := ad.SetHome(cfg.HomeNet, cfg.Vars); err != nil {
		return nil, err
	}
	ad.Zones, err = OpenZones(cfg)
	return ad, err
}

// BelongsToSite reports whether an address is in the home network, or is that of a registered asset.
func (ad *Addresses) BelongsToSite(a netip.Addr) bool {
	if ad.InHomeNet(a) {
		return true
	}
	_, registered := ad.Assets.Find(a)
	return registered
}

// Seen returns the table of the times at which addresses were first seen.
func (ad *Addresses) Seen() *asset.Seen { return ad.seen }

// Tag adds the asset and first-seen information of an event's addresses. Unlike TagTraffic, it adds no locations.
func (ad *Addresses) Tag(e *event.Event) {
	asset.Tag(e, ad.Assets, ad.seen)
	ad.tagDirection(e)
}

// tagDirection gives a direction to an event without zones that has a public address of the home network. Hunts take
// only private addresses for the site's own by themselves.
func (ad *Addresses) tagDirection(e *event.Event) {
	source, destination := e.FindAddress(event.SourceIP), e.FindAddress(event.DestinationIP)
	if !source.IsValid() || !destination.IsValid() {
		return
	}
	isPublicHome := func(a netip.Addr) bool { return a.IsGlobalUnicast() && !a.IsPrivate() && ad.InHomeNet(a) }
	isFromHome, isToHome := isPublicHome(source), isPublicHome(destination)
	if !isFromHome && !isToHome || e.Find(event.NetworkDirection) != nil {
		return
	}
	switch {
	case !isFromHome && !source.IsPrivate():
		e.Str(event.NetworkDirection, "inbound")
	case !isToHome && !destination.IsPrivate() && destination.IsGlobalUnicast():
		e.Str(event.NetworkDirection, "outbound")
	default:
		e.Str(event.NetworkDirection, "internal")
	}
}

// Save writes the first-seen times to their file.
func (ad *Addresses) Save() error {
	if err := durable.WriteFile(ad.file, ad.seen.Encode(), 0o600); err != nil {
		return fmt.Errorf("save the first-seen times of addresses: %w", err)
	}
	return nil
}

// SetHome sets the home network, the site's own addresses. homeNet is an address expression like HOME_NET in signature
// rules, and vars holds the variables that it may use.
func (ad *Addresses) SetHome(homeNet string, vars map[string]string) error {
	inside, err := address.HomeNetMatcher(homeNet, vars)
	if err != nil {
		return err
	}
	if inside(netip.IPv4Unspecified()) { // "any" does not identify the site's addresses, so use private ones
		inside = netip.Addr.IsPrivate
	}
	ad.homeNet.Store(&inside)
	ad.hasDefaultHome.Store(homeNet == config.Default().HomeNet)
	return nil
}

// HasDefaultHome reports whether the home network is the one that a node has until somebody declares it.
func (ad *Addresses) HasDefaultHome() bool { return ad.hasDefaultHome.Load() }

// InHomeNet reports whether an address is in the home network.
func (ad *Addresses) InHomeNet(a netip.Addr) bool { return (*ad.homeNet.Load())(a) }

// TagTraffic adds locations and assets to an event from the sensor, which already has its zones.
func (ad *Addresses) TagTraffic(e *event.Event) {
	ad.Places.Tag(e)
	ad.Tag(e)
}
