package assets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/vuln"
	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	day          = 24 * time.Hour
	machinesKept = 90 * day
	gathering    = 2 * time.Second // of sightings, for one write
)

// Config is what a Service needs.
type Config struct {
	Site         identity.Site
	Node         string
	Zones        []zone.Zone // as this node is configured
	Tree         *topology.Lineage
	Observations *lwwstore.Store
	Docs         *docstore.Store
	Directory    *directory.Service
	Inside       func(netip.Addr) bool
	Leads        func() bool
	Logger       *slog.Logger

	MachinesMax, OutsidersMax int // 0: the most that a site can have
	SightingsMax, UDPOnlyMax  int // 0: the default

	Raise  func(*alert.Alert)
	Record func(*event.Batch) bool // counts what it does not take
	Alerts func(context.Context, triage.Filter) (triage.Listing, error)

	// These may be nil.
	Survey     vuln.Intake
	KeyPeriod  func() bool
	System     func(netip.Addr) string // the business system that is watched at an address, registered or not
	Weaknesses func(identity.Site, netip.Addr) (count, level int)
	Registers  RecordStore
}

// Service is the inventory of a site and of those below it.
type Service struct {
	Listener *asset.Listener
	Permits  *scanpermit.Service
	Scans    *Scans

	cfg        Config
	own        *lwwstore.Collection[*asset.Machine]
	filed      *lwwstore.Collection[*asset.Machine]
	outsiders  *lwwstore.Collection[Acquaintance]
	load       func() error
	refused    atomic.Uint64
	refusedUDP atomic.Uint64 // of those refused
	ignored    atomic.Uint64

	writing     sync.Mutex // held from judging sightings until they are shelved
	herald      herald
	leaseHerald herald

	mu    sync.RWMutex
	sites map[identity.Site]*asset.Index
	began time.Time // when the first machine of this site was seen
}

// New returns a Service. It reads nothing before it is asked.
func New(cfg Config) *Service {
	b := &Service{
		cfg: cfg, Listener: asset.NewListener(cfg.Inside), Permits: scanpermit.New(cfg.Docs), sites: map[identity.Site]*asset.Index{cfg.Site: asset.NewIndex()},
		own:       lwwstore.Of[*asset.Machine](cfg.Observations, lwwstore.Kind{Name: "machines", Most: 2 * asset.MachinesMax, Keep: machinesKept}),
		filed:     lwwstore.Of[*asset.Machine](cfg.Observations, lwwstore.Kind{Name: "filed machines", Climbs: true, Most: 2 * asset.MachinesMax, Keep: machinesKept}),
		outsiders: lwwstore.Of[Acquaintance](cfg.Observations, lwwstore.Kind{Name: "outsiders", Most: 2 * outsidersMax, Keep: outsidersKept}),
	}
	b.Scans = newScans(b)
	b.evictAtLimits()
	b.limitSightings()
	b.load = sync.OnceValue(func() error { return errors.Join(b.own.Watch(b.mirror(true)), b.filed.Watch(b.mirror(false))) })
	return b
}

// mirror follows a shelf: its items of this site, or those of the others.
func (b *Service) mirror(own bool) func(lwwstore.Item[*asset.Machine]) {
	return func(it lwwstore.Item[*asset.Machine]) {
		if own != (it.Origin == b.cfg.Site) {
			return
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.sites[it.Origin] == nil {
			b.sites[it.Origin] = asset.NewIndex()
		}
		switch listed, _ := netip.ParseAddr(it.Key); {
		case it.Gone:
			b.sites[it.Origin].Remove(listed)
		case !it.Value.Sound() || it.Value.Addr() != listed:
			b.refused.Add(1)
		default:
			b.sites[it.Origin].Set(it.Value)
			if own && (b.began.IsZero() || it.Value.First.Before(b.began)) {
				b.began = it.Value.First
			}
		}
	}
}

// Refused counts the sightings that found no room, and the records from below that made no sense.
func (b *Service) Refused() uint64 { return b.refused.Load() + b.Listener.Shed() }

// Machines lists what was found at a site, in no order.
func (b *Service) Machines(site identity.Site) (list []*asset.Machine) {
	b.read(site, func(x *asset.Index) { list = slices.Collect(x.All()) })
	return list
}

// At returns the machine with an address; nil when none was found.
func (b *Service) At(site identity.Site, a netip.Addr) (m *asset.Machine) {
	b.read(site, func(x *asset.Index) { m = x.At(a) })
	return m
}

func (b *Service) read(site identity.Site, f func(*asset.Index)) {
	_ = b.load() // Take and Search say so; here, what could be read has to do
	b.mu.RLock()
	defer b.mu.RUnlock()
	if x := b.sites[site]; x != nil {
		f(x)
	}
}

// Take enters sightings, with one write for all. One without a time is of now.
func (b *Service) Take(sightings ...asset.Sighting) error {
	if err := b.load(); err != nil {
		return err
	}
	b.writing.Lock()
	defer b.writing.Unlock()
	var changes []change
	var contests []contest
	var full error
	writes, now := map[netip.Addr]*asset.Machine{}, time.Now()
	b.mu.Lock()
	learning := now.Sub(cmp.Or(b.began, now)) < asset.Learning
	for _, s := range sightings {
		if s.At.IsZero() || s.At.After(now) {
			s.At = now
		}
		switch e := b.sites[b.cfg.Site].See(s); {
		case e.Contested != nil:
			contests = append(contests, contest{e.Contested, s})
		case e.Full && s.UDPOnly:
			b.refused.Add(1)
			b.refusedUDP.Add(1)
			most := cmp.Or(b.cfg.UDPOnlyMax, asset.UDPOnlyMax)
			full = fmt.Errorf("%w: a site keeps %d machines, %d of them known from UDP alone: is it forged?", lwwstore.ErrFull, asset.MachinesMax, most)
		case e.Full:
			b.refused.Add(1)
			full = fmt.Errorf("%w: %d machines are known: is capture.home_net too wide?", lwwstore.ErrFull, asset.MachinesMax)
		case e.After != nil:
			maps.Copy(writes, e.Writes)
			changes = append(changes, change{Effect: e, source: s.Source})
		}
	}
	b.mu.Unlock()
	told := b.tellContests(contests)
	if len(changes) == 0 {
		return errors.Join(full, told)
	}
	return errors.Join(full, told, b.store(writes), b.tell(changes, learning), b.survey(changes, writes))
}

func (b *Service) store(writes map[netip.Addr]*asset.Machine) error {
	own, filed := map[string]*asset.Machine{}, map[string]*asset.Machine{}
	var gone []string
	for a, m := range writes {
		if m == nil {
			gone = append(gone, a.String())
		} else {
			own[a.String()], filed[a.String()] = m, m.Anonymous()
		}
	}
	return errors.Join(b.own.PutAll(own), b.filed.PutAll(filed), b.own.Delete(gone...), b.filed.Delete(gone...))
}

// survey has the software of machines matched against known vulnerabilities, when it has changed or a scan has confirmed it.
func (b *Service) survey(changes []change, writes map[netip.Addr]*asset.Machine) error {
	s := vuln.Survey{Source: "assets"}
	covered := map[netip.Addr]bool{}
	for _, c := range changes {
		a := c.After.Addr()
		m := writes[a]
		if m == nil || m.Offline || covered[a] || c.source != asset.Scan && slices.Equal(products(c.Before), products(m)) {
			continue
		}
		covered[a] = true
		s.Covered, s.Products = append(s.Covered, vuln.Host{Address: a.String()}), append(s.Products, products(m)...)
	}
	if len(covered) == 0 || b.cfg.Survey == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	return b.cfg.Survey(ctx, s)
}

func products(m *asset.Machine) (list []vuln.Product) {
	if m == nil {
		return nil
	}
	for _, s := range m.Services {
		if s.Product != "" {
			list = append(list, vuln.Product{Host: vuln.Host{Address: m.Addr().String()}, Port: s.Port, Protocol: s.Transport, Name: s.Product, Version: s.Version, CPE: s.CPE})
		}
	}
	return list
}

// Forget removes a machine of this site until it is found again.
func (b *Service) Forget(a netip.Addr) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	m := b.At(b.cfg.Site, a)
	if m == nil {
		return fmt.Errorf("%w: a machine at %s", docstore.ErrUnknown, a)
	}
	return b.store(map[netip.Addr]*asset.Machine{m.Addr(): nil})
}

// Run enters what the Listener hears and carries out scans, until ctx ends. While there is neither, it sleeps.
func (b *Service) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	scans := task.Group{Stop: cancel}
	defer scans.Wait()
	defer cancel()
	scans.Go(func() { b.Scans.run(ctx) })
	scans.Go(func() { b.runZoneLog(ctx) })
	for warned := (time.Time{}); ctx.Err() == nil; {
		select {
		case <-ctx.Done():
		case <-b.Listener.Waiting():
			task.Sleep(ctx, gathering) // at the end, what has gathered is entered too
		}
		if err := b.Flush(); err != nil && time.Since(warned) > time.Hour {
			warned = time.Now()
			b.cfg.Logger.Warn("not all that traffic shows of machines is kept", "error", err)
		}
	}
	return nil
}

// Flush enters what the Listener has heard so far.
func (b *Service) Flush() error {
	sightings, outsiders := b.Listener.Drain()
	if len(sightings) == 0 {
		return b.meet(outsiders)
	}
	return errors.Join(b.Take(sightings...), b.meet(outsiders))
}
