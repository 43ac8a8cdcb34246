package beacon

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/event"
)

// maxProbes is the size of the hash table of probes. On a collision, the newer probe replaces the older.
const maxProbes = 1 << 16

// probe is the latest attempt of a host to connect to a port that did not accept it.
type probe struct {
	pairHash   uint32 // of the host's address and the server's address and port
	isRepeated bool
	start      int64 // in Unix milliseconds
}

// isProbe reports whether a flow is a TCP connection that the server did not accept: its flags include no SYN ('S').
func isProbe(flow *event.Event) bool {
	isTCP := flow.Find(event.FlowTCPFlagsClient) != nil
	return isTCP && !slices.Contains(readBytes(flow, event.FlowTCPFlagsServer), 'S')
}

// recordProbe remembers a failed connection attempt (call), and reports whether it repeats an earlier one. Only
// repeated attempts are analysed for beaconing. A scan tries each port once, and would otherwise fill the tables of
// tracked servers.
func (r *Reader) recordProbe(call *Call, server netip.AddrPort) bool {
	pairHash := hashEndpoint(hashEndpoint(hashSeed, netip.AddrPortFrom(call.host, 0)), server)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.probes == nil {
		r.probes = make([]probe, maxProbes)
	}
	slot := &r.probes[pairHash%maxProbes]
	previous := *slot
	*slot = probe{pairHash: pairHash, start: call.start}
	if previous.pairHash != pairHash {
		return false
	}
	gap := time.Duration(call.start-previous.start) * time.Millisecond
	// Attempts that are less than burstGap apart count as one.
	slot.isRepeated = previous.isRepeated || gap.Abs() >= burstGap
	if slot.isRepeated && !previous.isRepeated {
		// The first attempt was left out of the analysis, so pass its time on with this one.
		call.firstProbeStart = previous.start
	}
	return slot.isRepeated
}
