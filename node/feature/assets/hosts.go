package assets

import (
	"cmp"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/hostmap"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// A claim is one observation that an address belongs to a name or to a mark. A mark is a machine's unique identifier,
// such as a MAC address or an agent's ID. A link is the stored form of equal claims.
const (
	linksPerMachine = 2                      // the limit on links, as a multiple of that on machines
	claimFlushDelay = 200 * time.Millisecond // how long claims are collected for one write
)

// Hosts implements hostmap.Model for this site. It keeps the links between addresses and names in the observation
// store (package lwwstore), which replicates them to all nodes of the site. They are not sent to the sites above.
//
// People can correct the links with two kinds of decision: the name in an address's entry in the asset directory, and a
// separation, which states that a name or a MAC address does not belong to an address.
type Hosts struct {
	service *Service
	table   *hostmap.Table
	links   *lwwstore.Collection[hostmap.Link]
	// nameLinks holds the links without an address. They are kept apart, because earlier releases expect an address.
	nameLinks   *lwwstore.Collection[hostmap.Link]
	separations *docstore.Collection[*Separation]
	load        func() error
	refused     atomic.Uint64

	drainMu     sync.Mutex // held from taking claims until they are applied
	writeMu     sync.Mutex // held from applying claims until their links are stored
	decisionsMu sync.Mutex // held from reading the decisions until the table has them
}

func newHosts(svc *Service) *Hosts {
	limit := linksPerMachine * cmp.Or(svc.cfg.MachinesMax, asset.MachinesMax)
	h := &Hosts{
		service: svc,
		table: hostmap.NewTable(hostmap.Config{
			// The store evicts at the limit. The table refuses links only if that fails.
			MaxLinks: 2 * limit,
			// ServedSince reports whether the machine at an address has accepted a TCP connection after the given time.
			// The table uses it to distrust a DHCP lease that would displace an active server.
			ServedSince: func(a netip.Addr, since time.Time) bool {
				svc.mu.RLock()
				defer svc.mu.RUnlock()
				return svc.indexBySite[svc.cfg.Site].At(a).ServedSince(since)
			},
		}),
		links: lwwstore.NewCollection[hostmap.Link](svc.cfg.Observations, lwwstore.Options{
			Name:             "host links",
			MaxKeysPerOrigin: 2 * linksPerMachine * asset.MachinesMax,
			TTL:              machineRetention,
		}),
		nameLinks: lwwstore.NewCollection[hostmap.Link](svc.cfg.Observations, lwwstore.Options{
			Name:             "host names",
			MaxKeysPerOrigin: linksPerMachine * asset.MachinesMax,
			TTL:              machineRetention,
		}),
		separations: docstore.Open[*Separation](svc.cfg.Docs, "separations", maxSeparations),
	}
	h.links.Evict(limit, linkPriority)
	h.nameLinks.Evict(limit/linksPerMachine, linkPriority)
	h.load = sync.OnceValue(func() error {
		_ = h.applyDecisions() // followDecisions tries again
		return errors.Join(svc.load(), h.nameLinks.Watch(h.applyStoredLink), h.links.Watch(h.applyStoredLink))
	})
	return h
}

// linkPriority ranks a link for eviction. Links that a host's agent reported, or that were seen over more than a day,
// get the higher priority Established, so that they outlast a flood of forged links.
func linkPriority(it lwwstore.Item[hostmap.Link]) lwwstore.Priority {
	if it.Value.Source == hostmap.SourceAgent {
		return lwwstore.Established
	}
	return priorityByTime(it.Value.First, it.Value.Last, machineRetention)
}

func (h *Hosts) applyStoredLink(it lwwstore.Item[hostmap.Link]) {
	switch {
	case it.Origin != h.service.cfg.Site: // ignore the links of other sites
	case it.Deleted:
		h.table.Remove(it.Key)
	default:
		h.table.Set(it.Value)
	}
}

func (h *Hosts) loadedTable() *hostmap.Table {
	_ = h.load() // addClaims and Explain report the error; here partial data is enough
	return h.table
}

// SubjectAt implements hostmap.Resolver.
func (h *Hosts) SubjectAt(address netip.Addr, at time.Time) hostmap.Subject {
	return h.loadedTable().SubjectAt(address, at)
}

// SubjectOf implements hostmap.Model.
func (h *Hosts) SubjectOf(ref hostmap.Reference) hostmap.Subject {
	return h.loadedTable().SubjectOf(ref)
}

// Identify implements hostmap.Resolver.
func (h *Hosts) Identify(subject hostmap.Subject) hostmap.Host {
	return h.loadedTable().Identify(subject)
}

// Version implements hostmap.Resolver.
func (h *Hosts) Version() uint64 { return h.loadedTable().Version() }

// Refused counts the claims that were ignored, for lack of space or because they were likely to be forged.
func (h *Hosts) Refused() uint64 { return h.refused.Load() }

// addClaims applies claims, and stores the links that have changed.
func (h *Hosts) addClaims(claims []hostmap.Claim) error {
	if len(claims) == 0 {
		return nil
	}
	if err := h.load(); err != nil {
		return err
	}
	h.writeMu.Lock()
	defer h.writeMu.Unlock()
	now := time.Now()
	writes := map[string]*hostmap.Link{} // Observe adds the changed links by key, with nil for a deleted link
	for i := range claims {
		// A claim dated in the future would prevent other hosts from taking over the address.
		if claims[i].At.IsZero() || claims[i].At.After(now) {
			claims[i].At = now
		}
	}
	h.refused.Add(h.table.ObserveAll(claims, writes))
	return errors.Join(storeLinks(h.links, writes, true), storeLinks(h.nameLinks, writes, false))
}

// storeLinks applies the writes of the links that have an address, or of those that have none.
func storeLinks(to *lwwstore.Collection[hostmap.Link], writes map[string]*hostmap.Link, hasAddress bool) error {
	changed := map[string]hostmap.Link{}
	var deleted []string
	for key, link := range writes {
		switch {
		case hostmap.AddressOfKey(key).IsValid() != hasAddress:
		case link == nil:
			deleted = append(deleted, key)
		default:
			changed[key] = *link
		}
	}
	if len(changed)+len(deleted) == 0 {
		return nil
	}
	return errors.Join(to.PutAll(changed), to.Delete(deleted...))
}

// Flush applies and stores the claims that the service's Listener has collected so far.
func (h *Hosts) Flush() error {
	h.drainMu.Lock()
	defer h.drainMu.Unlock()
	return h.addClaims(h.service.Listener.DrainClaims())
}

// agentClaims returns the claims of those sightings that come from agents.
func agentClaims(sightings []asset.Sighting) []hostmap.Claim {
	var claims []hostmap.Claim
	for _, s := range sightings {
		if s.Source == asset.Agent && len(s.Names) > 0 {
			claim := hostmap.Claim{Address: s.Addr, Mark: s.Mark, Source: hostmap.SourceAgent, At: s.At}
			claims = append(claims, claim.WithName(s.Names[0]))
		}
	}
	return claims
}

// applyDecisions passes the names in the directory and the separations to the table.
func (h *Hosts) applyDecisions() error {
	h.decisionsMu.Lock()
	defer h.decisionsMu.Unlock()
	view, err := h.service.cfg.Directory.View()
	if err != nil {
		return err
	}
	separations, err := h.Separations()
	if err != nil {
		return err
	}
	decisions := map[netip.Addr]hostmap.Decision{}
	for _, entry := range view.Assets {
		// An entry that was registered without a name has its address as its name. Skip such an entry.
		if address, err := netip.ParseAddr(entry.IP); err == nil && entry.Name != entry.IP {
			decisions[address.Unmap()] = hostmap.Decision{Name: entry.Name, Registered: entry.Changed}
		}
	}
	for _, s := range separations {
		decision := decisions[s.Address]
		decision.Separated = append(decision.Separated, s.target())
		decisions[s.Address] = decision
	}
	h.table.SetDecisions(decisions)
	return nil
}
