package signature

import (
	"math/bits"
	"time"

	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
)

// rareState is the detector's state for the few flows that a rarely used keyword has inspected.
type rareState struct {
	tags     []activeTag    // set by the keyword "tag", which marks the packets that follow an alert
	flowvars variableValues // texts that regular expressions have captured
	rates    [2]rateWindow
	elephant [2]bool // by direction: whether it has reached the rate of elephantBytes per elephantTime
	// appEventSeenAt holds the flow's packet count when each protocol detection event was first seen. One is added, so
	// that 0 means never. Such an event is an anomaly, for example that the directions speak different protocols.
	appEventSeenAt [8]uint64
}

// rare returns the flow's rare state, creating it on first use.
func (w *Worker) rare() *rareState {
	fs := w.state()
	if fs.rare == nil {
		fs.rare = &rareState{}
	}
	return fs.rare
}

// raisedNow reports whether the current packet is the first one for which the protocol detection event e is queried on
// this flow. The event stays set on the flow, so this makes a rule match it only once.
func (w *Worker) raisedNow(e flow.AppEvent) bool {
	// e is a single bit, whose position is the index.
	seen := &w.rare().appEventSeenAt[bits.TrailingZeros8(uint8(e))&7]
	packetCount := w.flow.Count[flow.ToServer].Packets + w.flow.Count[flow.ToClient].Packets + 1
	if *seen == 0 {
		*seen = packetCount
	}
	return *seen == packetCount
}

// A flow is an elephant if one direction carries this many bytes within this time.
const (
	elephantBytes = 1 << 30
	elephantTime  = 10 * time.Second
)

// rateWindow measures how many bytes a direction carries within elephantTime. It holds the start of the current window
// and the direction's byte count at that time.
type rateWindow struct {
	start        time.Time
	bytesAtStart uint64
}

// isElephant updates the rate of a direction and reports whether it has ever reached the elephant rate.
func (w *Worker) isElephant(dir flow.Direction) bool {
	r := w.rare()
	totalBytes := w.flow.Count[dir].Bytes
	window := &r.rates[dir]
	if now := w.pkt.Time; now.Sub(window.start) > elephantTime {
		window.start = now
		window.bytesAtStart = totalBytes
		if now.Sub(w.flow.First) <= elephantTime { // a young flow is measured from its start
			window.start = w.flow.First
			window.bytesAtStart = 0
		}
	}
	r.elephant[dir] = r.elephant[dir] || totalBytes-window.bytesAtStart >= elephantBytes
	return r.elephant[dir]
}

// optElephant reads flow.elephant:toserver|toclient|both|either.
func optElephant(b *builder, o rule.Option) error {
	test, ok := map[string]func(up, down bool) bool{
		"toserver": func(up, _ bool) bool { return up },
		"toclient": func(_, down bool) bool { return down },
		"both":     func(up, down bool) bool { return up && down },
		"either":   func(up, down bool) bool { return up || down },
	}[o.Value]
	if !ok {
		return errorAt(0, "%q is not toserver, toclient, both or either", o.Value)
	}
	b.needsPerPacketCheck = true
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		if w.flow == nil {
			return false
		}
		up := w.isElephant(flow.ToServer)
		down := w.isElephant(flow.ToClient)
		return test(up, down)
	})
	return nil
}

// optBypass stops inspection of the rest of a flow once the rule has matched on it.
func optBypass(b *builder, _ rule.Option) error {
	b.out.effects = append(b.out.effects, func(w *Worker) {
		if w.flow != nil {
			w.state().pass = true
		}
	})
	return nil
}
