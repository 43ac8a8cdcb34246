package asset

import (
	"cmp"
	"iter"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// MachinesMax is the maximum number of machines that an Index creates from sightings, which are observations of
// addresses in use.
const MachinesMax = 200_000

// Index holds the machines of one site. It finds a machine by any of its addresses, or by a mark. A mark is an
// identifier that is unique to a machine, such as "mac:…" or "agent:…". A machine's first address, which Machine.Addr
// returns, is its primary address.
type Index struct {
	byPrimary map[netip.Addr]*Machine // by primary address
	byAddress map[netip.Addr]*Machine
	byMark    map[string]*Machine

	udpOnly    int // number of machines known only from UDP datagrams, which are easy to forge
	udpOnlyMax int // limit for udpOnly; 0 means UDPOnlyMax
}

// NewIndex returns an empty Index.
func NewIndex() *Index {
	return &Index{
		byPrimary: map[netip.Addr]*Machine{},
		byAddress: map[netip.Addr]*Machine{},
		byMark:    map[string]*Machine{},
	}
}

// LimitUDPOnly sets how many machines See creates from datagrams alone; 0 selects UDPOnlyMax.
func (i *Index) LimitUDPOnly(n int) { i.udpOnlyMax = n }

// UDPOnly is how many machines are known from datagrams alone.
func (i *Index) UDPOnly() int { return i.udpOnly }

// All yields each machine once, in no order.
func (i *Index) All() iter.Seq[*Machine] { return maps.Values(i.byPrimary) }

// At returns the machine that has an address; nil when none has.
func (i *Index) At(a netip.Addr) *Machine { return i.byAddress[a.Unmap()] }

// Set adds a machine, replacing the one with the same primary address.
func (i *Index) Set(m *Machine) {
	i.Remove(m.Addr())
	i.byPrimary[m.Addr()] = m
	if m.UDPOnly {
		i.udpOnly++
	}
	for _, a := range m.Addresses {
		i.byAddress[a] = m
	}
	for _, mark := range m.Marks {
		i.byMark[mark] = m
	}
}

// Remove deletes the machine that has the given primary address.
func (i *Index) Remove(primary netip.Addr) {
	m := i.byPrimary[primary]
	if m == nil {
		return
	}
	delete(i.byPrimary, primary)
	if m.UDPOnly {
		i.udpOnly--
	}
	for _, a := range m.Addresses {
		if i.byAddress[a] == m {
			delete(i.byAddress, a)
		}
	}
	for _, mark := range m.Marks {
		if i.byMark[mark] == m {
			delete(i.byMark, mark)
		}
	}
}

// Effect describes the changes that a sighting caused.
type Effect struct {
	Before, After *Machine // Before is nil for a new machine; both are nil if nothing changed
	// Turns are the changes, such as a move or a newly opened port, that were added to the machine's history.
	Turns     []Change
	Writes    map[netip.Addr]*Machine // machines to store, by primary address; a nil value means delete
	Full      bool                    // the sighting was ignored, because the index has reached its limit of machines
	Contested *Machine                // set if the sighting was a DHCP lease that was ignored to protect this server
}

// See applies a sighting, one source's observation of one address, to the index. It finds or creates the machine that
// the sighting describes, updates it, and resolves any conflict with another machine at that address.
func (i *Index) See(s Sighting) Effect {
	s.Addr = s.Addr.Unmap()
	s.At = s.At.UTC()
	s.Mark = sanitize(s.Mark)
	atAddr := i.byAddress[s.Addr]
	withMark := i.byMark[s.Mark]
	if !s.Addr.IsValid() || s.Addr.IsUnspecified() || s.Addr.IsMulticast() {
		return Effect{}
	}
	// Silent means that a probe got no answer. That is no evidence of a new machine.
	if s.Silent && atAddr == nil {
		return Effect{}
	}
	if atAddr == nil && withMark == nil { // a new machine, which must fit within the limits
		udpOnlyFull := s.UDPOnly && i.udpOnly >= cmp.Or(i.udpOnlyMax, UDPOnlyMax)
		if len(i.byPrimary) >= MachinesMax || udpOnlyFull {
			return Effect{Full: true}
		}
	}
	// A DHCP lease may be forged, so it is ignored if it would displace an active server.
	if server := contestedServer(&s, atAddr, withMark); server != nil {
		return Effect{Contested: server}
	}
	// Choose the machine to update, effect.Before. A machine with the sighting's mark comes first. Otherwise it is the
	// machine at the address, unless the mark shows that a different machine has replaced it there. If neither applies,
	// a new machine is created.
	effect := Effect{Before: withMark, Writes: map[netip.Addr]*Machine{}}
	replaced := atAddr != nil && atAddr != withMark && atAddr.contradicts(s.Mark)
	if withMark == nil && !replaced {
		effect.Before = atAddr
	}
	upd := newUpdate(effect.Before, &s)
	// The index lists another machine at the address. Unless that machine was replaced, it is a duplicate of the
	// updated machine and is merged in. A replaced machine loses the address, and is deleted if it has no other.
	if atAddr != nil && atAddr != effect.Before {
		effect.Writes[atAddr.Addr()] = nil
		if !replaced {
			upd.mergeFrom(atAddr)
		} else {
			upd.recordChange(Change{What: Replaced})
			if len(atAddr.Addresses) > 1 {
				remainder := *atAddr
				remainder.Addresses = without(atAddr.Addresses, s.Addr)
				effect.Writes[remainder.Addr()] = &remainder
			}
		}
	}
	upd.apply()
	if !upd.changed {
		return Effect{}
	}
	if effect.Before != nil {
		effect.Writes[effect.Before.Addr()] = nil // overwritten below, unless the machine's primary address has changed
	}
	effect.After = upd.Machine
	effect.Turns = upd.changes
	effect.Writes[upd.Addr()] = upd.Machine
	for a, m := range effect.Writes {
		i.Remove(a)
		if m != nil {
			i.Set(m)
		}
	}
	return effect
}

// contradicts reports whether the machine has a mark of the same kind as the given one, such as another MAC address.
// That shows that the mark belongs to a different machine. The caller must have checked that m does not have this very
// mark.
func (m *Machine) contradicts(mark string) bool {
	return mark != "" &&
		slices.ContainsFunc(m.Marks, func(existing string) bool { return kindOf(existing) == kindOf(mark) })
}

// kindOf returns the prefix before the colon of a mark or a fingerprint.
func kindOf(mark string) string {
	kind, _, _ := strings.Cut(mark, ":")
	return kind
}

func without(list []netip.Addr, a netip.Addr) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(list), func(b netip.Addr) bool { return a == b })
}
