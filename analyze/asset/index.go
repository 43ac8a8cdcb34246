package asset

import (
	"cmp"
	"iter"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// MachinesMax is how many machines an Index takes from sightings.
const MachinesMax = 200_000

// Index holds the machines of one site.
type Index struct {
	listed map[netip.Addr]*Machine // by their first address
	at     map[netip.Addr]*Machine
	marked map[string]*Machine

	udpOnly    int // of listed
	udpOnlyMax int // 0: UDPOnlyMax
}

// NewIndex returns an empty Index.
func NewIndex() *Index {
	return &Index{listed: map[netip.Addr]*Machine{}, at: map[netip.Addr]*Machine{}, marked: map[string]*Machine{}}
}

// LimitUDPOnly sets how many machines See takes from datagrams alone; 0 is UDPOnlyMax.
func (x *Index) LimitUDPOnly(n int) { x.udpOnlyMax = n }

// UDPOnly is how many machines are known from datagrams alone.
func (x *Index) UDPOnly() int { return x.udpOnly }

// All yields each machine once, in no order.
func (x *Index) All() iter.Seq[*Machine] { return maps.Values(x.listed) }

// At returns the machine that has an address; nil when none has.
func (x *Index) At(a netip.Addr) *Machine { return x.at[a.Unmap()] }

// Set lists a machine in place of the one with the same first address.
func (x *Index) Set(m *Machine) {
	x.Remove(m.Addr())
	if x.listed[m.Addr()] = m; m.UDPOnly {
		x.udpOnly++
	}
	for _, a := range m.Addresses {
		x.at[a] = m
	}
	for _, mark := range m.Marks {
		x.marked[mark] = m
	}
}

// Remove forgets the machine that is listed under an address.
func (x *Index) Remove(listed netip.Addr) {
	m := x.listed[listed]
	if m == nil {
		return
	}
	if delete(x.listed, listed); m.UDPOnly {
		x.udpOnly--
	}
	for _, a := range m.Addresses {
		if x.at[a] == m {
			delete(x.at, a)
		}
	}
	for _, mark := range m.Marks {
		if x.marked[mark] == m {
			delete(x.marked, mark)
		}
	}
}

// Effect is what a sighting has done.
type Effect struct {
	Before, After *Machine // Before is nil for a new machine; both are when the sighting was no news
	Turns         []Turn
	Writes        map[netip.Addr]*Machine // what to store under which address; nil: nothing any more
	Full          bool                    // there was no room for it
	Contested     *Machine                // the server in whose favour a lease was ignored
}

// See takes a sighting by the rules in the package's comment.
func (x *Index) See(s Sighting) Effect {
	s.Addr, s.At, s.Mark = s.Addr.Unmap(), s.At.UTC(), tidy(s.Mark)
	holder, known := x.at[s.Addr], x.marked[s.Mark]
	switch {
	case !s.Addr.IsValid() || s.Addr.IsUnspecified() || s.Addr.IsMulticast() || s.Silent && holder == nil:
		return Effect{}
	case holder == nil && known == nil && (len(x.listed) >= MachinesMax || s.UDPOnly && x.udpOnly >= cmp.Or(x.udpOnlyMax, UDPOnlyMax)):
		return Effect{Full: true}
	}
	if server := contested(&s, holder, known); server != nil {
		return Effect{Contested: server}
	}
	e := Effect{Before: known, Writes: map[netip.Addr]*Machine{}}
	ousted := holder != nil && holder != known && holder.contradicts(s.Mark)
	if known == nil && !ousted {
		e.Before = holder
	}
	u := newUpdate(e.Before, &s)
	if holder != nil && holder != e.Before {
		e.Writes[holder.Addr()] = nil
		if !ousted {
			u.absorb(holder)
		} else if u.turn(Turn{What: Replaced}); len(holder.Addresses) > 1 {
			rest := *holder
			rest.Addresses = without(holder.Addresses, s.Addr)
			e.Writes[rest.Addr()] = &rest
		}
	}
	if u.apply(); !u.news {
		return Effect{}
	}
	if e.Before != nil {
		e.Writes[e.Before.Addr()] = nil
	}
	e.After, e.Turns, e.Writes[u.Addr()] = u.Machine, u.turns, u.Machine
	for a, m := range e.Writes {
		if x.Remove(a); m != nil {
			x.Set(m)
		}
	}
	return e
}

// contradicts tells whether the machine, which has not this mark, has another of its kind.
func (m *Machine) contradicts(mark string) bool {
	return mark != "" && slices.ContainsFunc(m.Marks, func(has string) bool { return kindOf(has) == kindOf(mark) })
}

// kindOf returns what stands before the colon of a mark or a fingerprint.
func kindOf(mark string) string {
	kind, _, _ := strings.Cut(mark, ":")
	return kind
}

func without(list []netip.Addr, a netip.Addr) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(list), func(b netip.Addr) bool { return a == b })
}
