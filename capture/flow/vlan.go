package flow

import "fengsui/capture/internal/prefetch"

// VLANMode selects how VLAN tags distinguish flows.
type VLANMode uint8

// Modes of VLAN tracking.
const (
	VLANStrict VLANMode = iota // different tags mean different flows
	// VLANAuto is like VLANStrict, but a flow's first reply may have different tags, as on many mirror ports.
	VLANAuto
	VLANIgnore // tags are ignored
)

// siblingsMax limits the siblings in one hash chain. Siblings are flows that differ only in their VLAN tags, which the
// hash normally leaves out. Further siblings are hashed with their tags, because a sender could otherwise make a chain
// arbitrarily long.
const siblingsMax = 8

// find returns the flow for a packet's key. If there is none, hash is the hash for a new flow, and spilled reports
// whether that hash includes the VLAN tags.
//
// swapped gives the packet's direction: it is true if the packet comes from the key's endpoint b. join allows a first
// reply with different VLAN tags to join an existing flow.
func (t *Table) find(key *Key, swapped, join bool) (f *Flow, hash uint64, spilled bool) {
	// The 0 stands in for the VLAN tags, so that siblings share a chain. key.Hash, used below, includes the tags.
	hash = key.hash(t.seed, 0)
	// If no flow has the packet's tags, a sibling may take the packet. alreadyJoined is a sibling that has accepted
	// these tags for this direction before. joinable is a sibling that could still accept them.
	var alreadyJoined, joinable *Flow
	siblings := 0
	for f = t.buckets[hash&t.mask]; f != nil; f = f.link.chain {
		prefetch.Value(f)
		// Skip flows that differ in anything but their tags. a and b are the addresses, and rest includes the ports and
		// the protocol.
		if f.Key.rest != key.rest || f.Key.a != key.a || f.Key.b != key.b {
			continue
		}
		if f.Key.vlan == key.vlan {
			return f, hash, false
		}
		// asymmetricVLAN means that the flow has already been joined by a packet with other tags. With VLANIgnore, such
		// a flow takes packets with any tags. The first such packet goes through the join below, so that the mismatch
		// is counted.
		if t.cfg.VLAN == VLANIgnore && f.link.asymmetricVLAN {
			return f, hash, false
		}
		siblings++
		switch {
		case f.link.asymmetricVLAN && f.link.otherVLAN == key.vlan && f.link.otherVLANFromB == swapped:
			alreadyJoined = f
		case t.cfg.VLAN == VLANIgnore:
			joinable = f
		case !f.link.asymmetricVLAN && f.Count[f.direction(swapped)].Packets == 0:
			// The packet would be the flow's first in this direction.
			joinable = f
		}
	}
	// Flows beyond siblingsMax were hashed with their tags, so look for an exact match in that bucket too.
	if t.numHashedWithVLAN > 0 {
		for f = t.buckets[key.Hash(t.seed)&t.mask]; f != nil; f = f.link.chain {
			if f.Key == *key {
				return f, hash, false
			}
		}
	}
	if alreadyJoined != nil {
		return alreadyJoined, hash, false
	}
	f = joinable
	if f != nil && join {
		t.stats.VLANMismatch++
		if t.cfg.VLAN != VLANStrict {
			f.link.asymmetricVLAN = true
			f.link.otherVLANFromB = swapped
			f.link.otherVLAN = key.vlan
			return f, hash, false
		}
	}
	if siblings >= siblingsMax {
		return nil, key.Hash(t.seed), true
	}
	return nil, hash, false
}
