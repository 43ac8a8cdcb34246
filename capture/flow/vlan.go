package flow

// VLANMode says what VLAN tags mean for telling flows apart.
type VLANMode uint8

// Modes of VLAN tracking.
const (
	VLANStrict VLANMode = iota // other tags, other flow
	VLANAuto                   // the same, but the first answer to a flow may carry other tags, as many mirror ports deliver it
	VLANIgnore                 // tags do not count
)

// siblingsMax bounds the flows of one chain that differ only in their tags. Further ones are hashed with their tags, or a sender could make a chain
// as long as it likes.
const siblingsMax = 8

// find returns the flow of a packet's key. Without one, hash and spilled say where a new flow belongs. join lets a first answer with other tags count.
func (t *Table) find(key *Key, swapped, join bool) (f *Flow, hash uint64, spilled bool) {
	hash = key.hash(t.seed, 0)
	var answered, unanswered *Flow
	siblings := 0
	for f = t.buckets[hash&t.mask]; f != nil; f = f.link.chain {
		if f.Key.rest != key.rest || f.Key.a != key.a || f.Key.b != key.b {
			continue
		}
		if f.Key.vlan == key.vlan || t.cfg.VLAN == VLANIgnore && f.link.asymmetricVLAN {
			return f, hash, false
		}
		siblings++
		switch {
		case f.link.asymmetricVLAN && f.link.otherVLAN == key.vlan && f.link.otherVLANFromB == swapped:
			answered = f
		case t.cfg.VLAN == VLANIgnore || !f.link.asymmetricVLAN && f.Count[f.direction(swapped)].Packets == 0:
			unanswered = f
		}
	}
	if t.spilled > 0 {
		for f = t.buckets[key.Hash(t.seed)&t.mask]; f != nil; f = f.link.chain {
			if f.Key == *key {
				return f, hash, false
			}
		}
	}
	if answered != nil {
		return answered, hash, false
	}
	if f = unanswered; f != nil && join {
		t.stats.VLANMismatch++
		if t.cfg.VLAN != VLANStrict {
			f.link.asymmetricVLAN, f.link.otherVLANFromB, f.link.otherVLAN = true, swapped, key.vlan
			return f, hash, false
		}
	}
	if siblings >= siblingsMax {
		return nil, key.Hash(t.seed), true
	}
	return nil, hash, false
}
