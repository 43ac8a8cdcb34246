package normalize

import (
	"time"
	"unsafe"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// span is a piece of the line or, from the line's length on, of the text that was made beside it.
type span struct{ from, to int32 }

func (s span) empty() bool { return s.to <= s.from }

// Slots that every pack has. Slot 0 is nobody's.
const (
	slotMessage = iota + 1
	slotHost
	slotProgram
	slotPID
	slotData
	slotBefore // what stands between the header and the marker
	slotCase   // the name of the pattern that fitted
	slotID     // of the message, by RFC 5424
	firstPackSlot
)

// slotsMax is how many slots a pack has at most.
const slotsMax = 256

// parseState is what one goroutine needs to read a line.
type parseState struct {
	line        []byte
	scratch     []byte // text that does not stand in the line as it is: decoded, joined, in small letters
	path        []byte // of the member that is being read
	slots       [slotsMax]span
	extras      []extraMember
	written     [targetsMax / 64]uint64 // what has been written
	consumed    [slotsMax / 64]uint64   // slots of which a field has the very text
	transformed bool                    // the last value that was written is not the text of its slot
	leftovers   int                     // pairs that were kept because no field took them

	event          *event.Event
	header         *logs.Header
	deviceHeader   logs.Header // of the device, first in the message of a relay
	relayedHeader  logs.Header // of the device, behind that of a relay
	headerWithHost logs.Header // with the doubtful word as its host, for the pack of a device
	hints          Hints
	fate           Fate

	windows     windowsState
	assumedZone *time.Location // the zone of the event's time, where the line named none

	listener *Explanation // nil but in an explanation
}

// extraMember is a member that is kept under its own name.
type extraMember struct {
	rest        *passthroughRule
	slot        int
	isLeftover  bool // kept only if no field took it as it is
	name, value span
}

// extrasMax is how many members without a slot an event takes.
const extrasMax = 512

func (ps *parseState) text(s span) []byte {
	if n := int32(len(ps.line)); s.from >= n {
		return ps.scratch[s.from-n : s.to-n]
	}
	return ps.line[s.from:s.to]
}

// scratchSpan returns the span of what was added to the spare text since start.
func (ps *parseState) scratchSpan(start int) span {
	n := int32(len(ps.line))
	return span{n + int32(start), n + int32(len(ps.scratch))}
}

// setSlot fills a slot. The first value stays.
func (ps *parseState) setSlot(slot int, v span) {
	if ps.slots[slot].empty() {
		ps.slots[slot] = v
	}
}

// addExtra is told of members that have no slot, or whose rest is kept.
func (ps *parseState) addExtra(rest *passthroughRule, name []byte, v span) {
	if rest == nil && ps.listener == nil || v.empty() || len(ps.extras) >= extrasMax {
		return
	}
	start := len(ps.scratch)
	ps.scratch = append(ps.scratch, name...)
	ps.extras = append(ps.extras, extraMember{rest: rest, name: ps.scratchSpan(start), value: v})
}

// unsafeString and unsafeBytes read bytes as text and text as bytes without copying them. What unsafeBytes returns is never written.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func unsafeBytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
