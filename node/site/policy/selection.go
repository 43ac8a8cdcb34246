package policy

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"fengsui/internal/netrange"
)

// maxSkippedNamed limits the skipped entries that are named for one list.
const maxSkippedNamed = 100

// IsolationsMax is the number of isolated addresses that do not count against a Place's limit. It is enough for 500
// hosts with eight addresses each.
const IsolationsMax = 4096

// Place describes where a node's blocks are enforced. The zero value takes everything.
type Place struct {
	// Essential holds the addresses without which the node or its links would fail. Nothing blocks them.
	Essential ProtectedSet
	// Own holds those, and the site's own networks, gateways and resolvers. Only a confirmed order blocks one of these.
	Own ProtectedSet

	// Limit is the number of entries that fit, or 0 for any. A list that does not fit whole leaves Reserve free for orders.
	Limit, Reserve int
	// IsDevice means that only single addresses can be blocked.
	IsDevice bool
	// InForce lists the entries that are blocked now. The limit never removes them.
	InForce []Block
	// Inherited takes the place of InForce after a restart. It holds the firewall's entries, sorted and merged.
	Inherited []netip.Prefix
	// Direct lists the addresses that devices block on orders of their own. They count against a device's Limit.
	Direct []netip.Prefix

	// Orders are blocked beside the lists, the oldest first. The next Place may append to the slice, but not change it.
	Orders []OrderedBlock
	// OrdersVersion differs whenever an order has changed, also one that has ended.
	OrdersVersion int
	// HasOrder reports whether the node has the order that a line of a list mirrors, with at least that end. The order
	// may have been lifted. Such a line is ignored. It may be nil.
	HasOrder func(reference string, line Block) bool
}

// OrderedBlock is an address or a network that a person has blocked or isolated.
type OrderedBlock struct {
	Block
	Confirmed, IsIsolation bool
}

// SkippedEntry is an entry that is not blocked, or not wholly.
type SkippedEntry struct {
	Line   int
	Entry  string
	Spared bool // it is protected; otherwise it is refused
	Reason string
}

// Skipped counts the skipped entries of a list, and names the first ones.
type Skipped struct {
	Spared, Refused int
	Entries         []SkippedEntry
}

func (s *Skipped) add(e SkippedEntry) {
	count := &s.Refused
	if e.Spared {
		count = &s.Spared
	}
	*count++
	if *count <= maxSkippedNamed {
		s.Entries = append(s.Entries, e)
	}
}

// Describe returns the text for a policy's status, or "" if nothing was skipped.
func (s Skipped) Describe() string {
	if len(s.Entries) == 0 {
		return ""
	}
	// A refusal needs attention, so it is named first.
	first := s.Entries[max(0, slices.IndexFunc(s.Entries, func(e SkippedEntry) bool { return !e.Spared }))]
	return fmt.Sprintf("%d entries are spared and %d refused, such as line %d: %v", s.Spared, s.Refused, first.Line, first.Reason)
}

// PartialBuilder is a Builder that may apply a document without some of its entries.
type PartialBuilder interface {
	// ListSkipped returns what the last installed set lacks of a document.
	ListSkipped(Key) Skipped
}

// Selection is the part of the lists and orders that a Place blocks.
type Selection struct {
	Blocks        []Block
	Skipped       map[Key]Skipped
	SkippedOrders map[netip.Prefix]SkippedEntry // by the ordered prefix, or by the part of it that did not fit
	// Listed counts the blocks that only lists want. They reduce the capacity for orders.
	Listed int
	// IsOverLimit means that some entries did not fit.
	IsOverLimit bool

	lists []candidateList // without protected addresses
	// onlyIsolated holds the addresses that are blocked in the room of isolations alone.
	onlyIsolated map[netip.Prefix]bool
}

// ListSkipped returns the skipped entries of each list, with those that the enforcer has since failed to block.
func (s *Selection) ListSkipped(failed map[netip.Prefix]error) map[Key]Skipped {
	if len(failed) == 0 {
		return s.Skipped
	}
	all := maps.Clone(s.Skipped)
	for _, list := range s.lists {
		skipped := all[list.key]
		skipped.Entries = slices.Clone(skipped.Entries)
		for _, e := range list.entries {
			if err := failed[e.Prefix]; err != nil {
				skipped.add(SkippedEntry{Line: e.line, Entry: netrange.Format(e.Prefix), Reason: truncateReason(err.Error())})
				all[list.key] = skipped
			}
		}
	}
	return all
}

// FindLists returns the lists that users have issued and that block an address.
func (s *Selection) FindLists(address netip.Addr) (keys []Key) {
	for list, entry := range s.EachListed {
		if entry.Contains(address) && !slices.Contains(keys, list) {
			keys = append(keys, list)
		}
	}
	return keys
}

// EachListed yields the entries of the lists that users have issued, without their protected addresses.
func (s *Selection) EachListed(yield func(Key, netip.Prefix) bool) {
	for _, list := range s.lists {
		if list.key.mirrorsOrders() {
			continue
		}
		for _, e := range list.entries {
			if !yield(list.key, e.Prefix) {
				return
			}
		}
	}
}

// candidate is an entry of a list or an order.
type candidate struct {
	OrderedBlock
	line      int
	reference string // of the order that the line mirrors
}

// candidateList holds the entries of one list, or the orders.
type candidateList struct {
	key     Key // zero for the orders
	entries []candidate
	spared  ProtectedSet // by its issuer
}

// selector decides which entries a Place blocks.
type selector struct {
	Selection
	place    *Place
	admitted map[netip.Prefix]bool
	isolated map[netip.Prefix]bool
	wanted   []wantedBlock
}

func newSelector(place *Place) *selector {
	return &selector{
		Selection: Selection{Skipped: map[Key]Skipped{}, SkippedOrders: map[netip.Prefix]SkippedEntry{}},
		place:     place,
		admitted:  map[netip.Prefix]bool{},
		isolated:  map[netip.Prefix]bool{},
	}
}

// selectBlocks takes the last selection, which is empty after a start.
func (s *selector) selectBlocks(lists []candidateList, last *Selection) *Selection {
	var ordered candidateList
	for _, o := range s.place.Orders {
		ordered.entries = append(ordered.entries, candidate{OrderedBlock: o})
	}
	// Short lists come first, so that one long list does not keep out all others.
	slices.SortStableFunc(lists, func(a, b candidateList) int { return cmp.Compare(len(a.entries), len(b.entries)) })
	lists = append([]candidateList{ordered}, lists...)
	for i := range lists {
		lists[i].entries = s.removeProtected(lists[i])
	}
	for _, e := range lists[0].entries {
		if e.IsIsolation && len(s.isolated) < IsolationsMax {
			s.isolated[e.Prefix] = true
		}
	}
	s.admitInForce(lists, last.onlyIsolated)
	for _, prefix := range s.place.Direct {
		// A full kernel must not get an entry on the strength of a device's order.
		if s.place.IsDevice {
			s.admitted[prefix] = true
		}
	}
	for _, list := range lists {
		s.admitList(list)
	}
	s.onlyIsolated = maps.Clone(s.isolated)
	maps.DeleteFunc(s.onlyIsolated, func(p netip.Prefix, _ bool) bool { return s.admitted[p] })
	for _, e := range lists[0].entries {
		if s.admitted[e.Prefix] || s.isExempt(e) {
			delete(s.SkippedOrders, e.Prefix) // another order on the address may have been skipped
			delete(s.admitted, e.Prefix)
		}
	}
	for _, prefix := range s.place.Direct {
		delete(s.admitted, prefix)
	}
	selection := s.Selection
	selection.lists = lists[1:]
	selection.Listed = len(s.admitted)
	slices.SortFunc(s.wanted, compareWanted)
	selection.Blocks, _ = mergeWanted(s.wanted, nil)
	return &selection
}

func (s *selector) skipLine(list Key, e SkippedEntry) {
	skipped := s.Skipped[list]
	skipped.add(e)
	s.Skipped[list] = skipped
}

func (s *selector) skipEntry(list Key, e candidate, isSpared bool, reason string) {
	skipped := SkippedEntry{Line: e.line, Entry: netrange.Format(e.Prefix), Spared: isSpared, Reason: reason}
	if list == (Key{}) {
		s.SkippedOrders[e.Prefix] = skipped
		return
	}
	s.skipLine(list, skipped)
}

// removeProtected returns the entries without their protected addresses, and without those that the place cannot take.
func (s *selector) removeProtected(list candidateList) (kept []candidate) {
	own := s.place.Own
	if len(list.spared) > 0 {
		own = NewProtectedSet(slices.Concat(own, list.spared))
	}
	for _, e := range list.entries {
		protected := own
		if e.Confirmed {
			protected = s.place.Essential
		}
		parts := protected.appendUnprotected(nil, e.Prefix)
		if s.place.IsDevice && len(parts) > 0 && !e.Prefix.IsSingleIP() {
			s.skipEntry(list.key, e, false /* isSpared */, fmt.Sprintf(
				"this site blocks on a device, which takes single addresses and not the network %s", e.Prefix))
			continue
		}
		switch r := protected.Find(e.Prefix); {
		case r == nil:
		case len(parts) == 0:
			s.skipEntry(list.key, e, !e.Confirmed, DescribeProtected(e.Prefix, r))
		default:
			s.skipEntry(list.key, e, true /* isSpared */, fmt.Sprintf("%s is blocked only in part, to protect %v", e.Prefix, r.What))
		}
		for _, part := range parts {
			e.Prefix = part
			kept = append(kept, e)
		}
	}
	return kept
}

// DescribeProtected says why an entry is not blocked.
func DescribeProtected(entry netip.Prefix, r *ProtectedRange) string {
	return fmt.Sprintf("%s is not blocked, to protect %v", netrange.Format(entry), r.What)
}

func (s *selector) isExempt(e candidate) bool { return e.IsIsolation && s.isolated[e.Prefix] }

// admitInForce first admits the entries that are blocked already, so that a limit never ends a block. An address that
// was blocked only as an isolation has no claim to the room of the others.
func (s *selector) admitInForce(lists []candidateList, onlyIsolated map[netip.Prefix]bool) {
	if onlyIsolated == nil {
		onlyIsolated = s.isolated
	}
	inForce := map[netip.Prefix]bool{}
	for _, block := range s.place.InForce {
		inForce[block.Prefix] = true
	}
	for _, list := range lists {
		for _, e := range list.entries {
			// A merged entry may cover more new ones than fit.
			isInherited := len(s.admitted) < s.place.Limit && coversPrefix(s.place.Inherited, e.Prefix)
			if (inForce[e.Prefix] || isInherited) && !s.isExempt(e) && !onlyIsolated[e.Prefix] {
				s.admitted[e.Prefix] = true
			}
		}
	}
}

// coversPrefix reports whether one of the sorted, disjoint prefixes contains p.
func coversPrefix(sorted []netip.Prefix, p netip.Prefix) bool {
	i, isFound := slices.BinarySearchFunc(sorted, p.Addr(), func(q netip.Prefix, a netip.Addr) int { return q.Addr().Compare(a) })
	if !isFound {
		i--
	}
	return i >= 0 && sorted[i].Bits() <= p.Bits() && sorted[i].Contains(p.Addr())
}

func (s *selector) admitList(list candidateList) {
	added := map[netip.Prefix]bool{}
	for _, e := range list.entries {
		if !s.admitted[e.Prefix] {
			added[e.Prefix] = true
		}
	}
	limit := cmp.Or(s.place.Limit, len(s.admitted)+len(added))
	holdsOrders := list.key == Key{} || list.key.mirrorsOrders()
	if !holdsOrders && len(s.admitted)+len(added) > limit {
		limit -= s.place.Reserve
	}
	for _, e := range list.entries {
		switch {
		case s.isExempt(e), s.admitted[e.Prefix]:
		case len(s.admitted) < limit:
			s.admitted[e.Prefix] = true
		default:
			s.IsOverLimit = true
			s.skipEntry(list.key, e, false /* isSpared */, s.describeOverLimit(e.Prefix, limit))
			continue
		}
		s.wanted = append(s.wanted, wantedBlock{e.Block, list.key == Key{}})
	}
}

func (s *selector) describeOverLimit(entry netip.Prefix, limit int) string {
	if limit < s.place.Limit {
		return fmt.Sprintf("there is no room for %s: this site blocks at most %d entries, of which a longer list leaves %d for orders",
			netrange.Format(entry), s.place.Limit, s.place.Reserve)
	}
	return fmt.Sprintf("there is no room for %s: this site blocks at most %d entries", netrange.Format(entry), limit)
}
