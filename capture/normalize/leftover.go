package normalize

import "fengsui/capture/event"

// leftoverMax is the maximum number of leftovers in an event. A leftover is a key=value pair of a log line whose value
// the mapping pack does not copy unchanged into any event field. Further leftovers are dropped, and the event is marked
// as truncated.
const leftoverMax = 64

// addLeftover records the pair with key k and value s as a possible leftover. The pair is later written under its own
// name, unless an event field has taken its value unchanged by then. A key that contains ASCII characters other than
// word characters is ignored, because it is really a fragment of free text.
//
// The pair waits in ps.extras, the list of parsed names and values that may be written under their own names. rest is
// the pack's rule for keeping such pairs, and s is a byte range whose text ps.text returns.
func (ps *parseState) addLeftover(rest *passthroughRule, k pairKey, s span) {
	for !s.empty() && ps.text(s)[0] == ' ' {
		s.from++
	}
	if s.empty() || isPlaceholder(ps.text(s)) {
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
	for i := range ps.extras { // if a key repeats, its first value wins
		if extra := &ps.extras[i]; extra.isLeftover && string(ps.text(extra.name)) == string(k.name) {
			return
		}
	}
	ps.addExtra(rest, k.name, s)
	if len(ps.extras) > before { // addExtra has accepted the pair
		// A slot is a named piece of the line. Its number is needed later to check whether a field has taken the value.
		ps.extras[before].slot = k.slot
		ps.extras[before].isLeftover = true
	}
}

// writeLeftover writes a leftover pair to the event, unless it should be skipped.
func (ps *parseState) writeLeftover(extra *extraMember) {
	if ps.shouldSkipLeftover(extra) {
		return
	}
	// A predefined (Known) field name has a declared type, so its value goes through writeExtra. The value of any other
	// name is written as plain text.
	if name := ps.event.Name(unsafeString(ps.text(extra.name))); name.Known() {
		ps.writeExtra(extra)
	} else {
		ps.event.Bytes(name, ps.text(extra.value))
	}
}

// shouldSkipLeftover reports whether a field already holds the pair's text, or the event has reached leftoverMax. It
// counts the pair, and marks the event as truncated at the limit.
func (ps *parseState) shouldSkipLeftover(extra *extraMember) bool {
	// consumed is a bit set with one bit per slot. A bit is set if an event field holds that slot's text unchanged.
	if ps.consumed[extra.slot/64]>>(extra.slot%64)&1 != 0 {
		return true
	}
	ps.leftovers++
	if ps.leftovers <= leftoverMax {
		return false
	}
	if ps.event.Find(event.EventTruncated) == nil {
		ps.event.Bool(event.EventTruncated, true)
	}
	return true
}
