package normalize

import "fengsui/capture/event"

// leftoverMax is how many pairs an event keeps that no field takes. Further ones are left out, and the event says so.
const leftoverMax = 64

// addLeftover keeps a pair under its own name, unless a field will take it as it is. What was taken for a key in the middle of a text is none.
func (ps *parseState) addLeftover(rest *passthroughRule, k pairKey, v span) {
	for !v.empty() && ps.text(v)[0] == ' ' {
		v.from++
	}
	if v.empty() || isPlaceholder(ps.text(v)) {
		return
	}
	for _, c := range k.name {
		if !isWordByte(c) && c < 0x80 {
			return
		}
	}
	before := len(ps.extras)
	if before == extrasMax {
		return
	}
	for i := range ps.extras { // the first value stays
		if o := &ps.extras[i]; o.isLeftover && string(ps.text(o.name)) == string(k.name) {
			return
		}
	}
	if ps.addExtra(rest, k.name, v); len(ps.extras) > before {
		ps.extras[before].slot, ps.extras[before].isLeftover = k.slot, true
	}
}

// writeLeftover writes a pair unless it is spared.
func (ps *parseState) writeLeftover(o *extraMember) {
	if ps.shouldSkipLeftover(o) {
		return
	}
	if name := ps.event.Name(unsafeString(ps.text(o.name))); name.Known() {
		ps.writeExtra(o)
	} else {
		ps.event.Bytes(name, ps.text(o.value))
	}
}

// shouldSkipLeftover tells of a pair that it need not be kept: a field has its text, or the event has enough of its kind.
func (ps *parseState) shouldSkipLeftover(o *extraMember) bool {
	if ps.consumed[o.slot/64]>>(o.slot%64)&1 != 0 {
		return true
	}
	if ps.leftovers++; ps.leftovers <= leftoverMax {
		return false
	}
	if ps.event.Find(event.EventTruncated) == nil {
		ps.event.Bool(event.EventTruncated, true)
	}
	return true
}
