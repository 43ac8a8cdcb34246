package hostmap

import (
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// Config holds the limit and the dependencies of a Table.
type Config struct {
	// MaxLinks is the number of links at which Observe adds no more.
	MaxLinks int
	// ServedSince reports whether the machine at an address has accepted a TCP connection after a time. It must not
	// call the Table.
	ServedSince func(netip.Addr, time.Time) bool
}

// Table implements Resolver, which identifies the host behind an address or a name. A link is a stored observation that
// ties an address to a name or to a mark. A mark is unique to one machine, like a MAC address or an agent's ID. A
// decision is a user's correction for one address.
//
// The Table's answers depend only on its links and decisions, not on the order in which it got them, so the nodes of a
// site agree once they have the same links. It persists nothing itself.
//
// A holder is one machine during the time in which it has one address. Holders are merged into one host only if they
// share a mark. A name can be used to look up a host, but never merges two.
type Table struct {
	cfg Config

	mu        sync.Mutex
	links     map[netip.Addr][]Link
	linkCount int
	decisions map[netip.Addr]Decision

	// The remaining fields are derived from those above.
	holders map[netip.Addr][]*holder // the earliest first
	byMark  holderSets
	byName  holderSets
	owners  map[string]nameOwner // for each name, the host to which it resolves
	version uint64               // changes whenever Identify may give a subject another Key, Address or Name
	// These have changed since the last call of join, which rebuilds the affected hosts before they are read.
	staleHolders map[*holder]bool
	staleMarks   map[string]bool
	staleNames   map[string]bool
}

// NewTable returns an empty Table.
func NewTable(cfg Config) *Table {
	return &Table{
		cfg:          cfg,
		links:        map[netip.Addr][]Link{},
		holders:      map[netip.Addr][]*holder{},
		byMark:       holderSets{},
		byName:       holderSets{},
		owners:       map[string]nameOwner{},
		staleHolders: map[*holder]bool{},
		staleMarks:   map[string]bool{},
		staleNames:   map[string]bool{},
	}
}

// SubjectAt implements Resolver. A subject is a host as one alert identifies it, by address or by name. Its Since field
// distinguishes successive holders of an address: it is the time of the takeover, or zero for the first holder.
func (t *Table) SubjectAt(address netip.Addr, at time.Time) Subject {
	subject := Subject{Address: address.Unmap()}
	t.mu.Lock()
	defer t.mu.Unlock()
	if h := holderAt(t.holders[subject.Address], at); h != nil {
		subject.Since = h.since
	}
	return subject
}

// Identify implements Resolver. The caller must not modify the host's Links.
func (t *Table) Identify(subject Subject) Host {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.join()
	if !subject.Address.IsValid() {
		if owner := t.owners[subject.Name].host; owner != nil {
			return t.describe(owner)
		}
		return Host{Key: nameKey(subject.Name), Name: subject.Name}
	}
	address := subject.Address.Unmap()
	if h := findHolder(t.holders[address], subject.Since); h != nil {
		return t.describe(h.host)
	}
	return Host{Key: addressKey(address, subject.Since), Address: address}
}

func findHolder(holders []*holder, since time.Time) *holder {
	for _, h := range holders {
		if h.since.Equal(since) {
			return h
		}
	}
	return nil
}

// describe returns the exported form of h. It leaves out the name if another host has it from a more trusted source.
func (t *Table) describe(h *host) Host {
	described := h.Host
	if owner := t.owners[h.Name]; owner.trust > h.trust {
		described.Name = ""
	}
	return described
}

// Version implements Resolver.
func (t *Table) Version() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.join()
	return t.version
}

// Rivals returns the links that give the subject's name to other hosts. They explain why that name resolves to no host,
// or to another one.
func (t *Table) Rivals(subject Subject) []HostLink {
	key := t.Identify(subject).Key
	t.mu.Lock()
	defer t.mu.Unlock()
	t.join()
	name := subject.Name
	if h := findHolder(t.holders[subject.Address.Unmap()], subject.Since); h != nil {
		name = h.name
	}
	rivals := slices.DeleteFunc(slices.Collect(maps.Keys(t.byName[name])), func(h *holder) bool {
		return h.host.Key == key
	})
	return slices.DeleteFunc(latestLinks(rivals), func(link HostLink) bool { return HostName(link.Name) != name })
}

// Set adds a stored link, or replaces the one with the same key.
func (t *Table) Set(link Link) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.setLink(link)
}

// Remove removes the link with a key, if there is one. A key begins with the link's address and a space.
func (t *Table) Remove(key string) {
	text, _, _ := strings.Cut(key, " ")
	address, _ := netip.ParseAddr(text) // an invalid address has no links
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.IndexFunc(t.links[address], func(link Link) bool { return link.Key() == key }); i >= 0 {
		t.removeLink(address, i)
	}
}

// SetDecisions replaces all decisions. The Table keeps the map.
func (t *Table) SetDecisions(decisions map[netip.Addr]Decision) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.decisions
	t.decisions = decisions
	for address, decision := range decisions {
		if !decision.equal(before[address]) {
			t.replaceHolders(address)
		}
	}
	for address := range before {
		if _, remains := decisions[address]; !remains {
			t.replaceHolders(address)
		}
	}
}

// findLink returns the position of the link with the same key among those of its address, or -1.
func (t *Table) findLink(link Link) int {
	return slices.IndexFunc(t.links[link.Address], func(other Link) bool {
		return other.Since.Equal(link.Since) && other.Source == link.Source && other.Name == link.Name &&
			other.Mark == link.Mark
	})
}

func (t *Table) setLink(link Link) {
	if i := t.findLink(link); i >= 0 {
		t.links[link.Address][i] = link
	} else {
		t.links[link.Address] = append(t.links[link.Address], link)
		t.linkCount++
	}
	t.replaceHolders(link.Address)
}

func (t *Table) removeLink(address netip.Addr, i int) {
	t.links[address] = slices.Delete(t.links[address], i, i+1)
	t.linkCount--
	if len(t.links[address]) == 0 {
		delete(t.links, address)
	}
	t.replaceHolders(address)
}

// replaceHolders derives the holders of an address anew, and flags the affected holders, marks and names as stale.
func (t *Table) replaceHolders(address netip.Addr) {
	holders := deriveHolders(address, t.links[address], t.decisions[address])
	for _, old := range t.holders[address] {
		if successor := findHolder(holders, old.since); successor != nil {
			successor.host = old.host // join compares the rebuilt host with this one
		} else {
			t.version++
		}
		delete(t.staleHolders, old)
		for _, mark := range old.marks {
			t.byMark.remove(mark, old)
			t.staleMarks[mark] = true
		}
		for _, name := range old.names() {
			t.byName.remove(name, old)
			t.staleNames[name] = true
		}
	}
	for _, h := range holders {
		t.staleHolders[h] = true
		for _, mark := range h.marks {
			t.byMark.add(mark, h)
		}
		for _, name := range h.names() {
			t.byName.add(name, h)
		}
	}
	if len(holders) == 0 {
		delete(t.holders, address)
	} else {
		t.holders[address] = holders
	}
}
