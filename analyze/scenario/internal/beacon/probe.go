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
	return isTCP && !slices.Contains(flow.FindRaw(event.FlowTCPFlagsServer), 'S')
}

// isFruitlessFlow reports whether a flow did not reach its server, or only checked that the port is open.
func isFruitlessFlow(flow *event.Event) bool {
	if flow.Find(event.DestinationPackets) != nil && readNumber(flow, event.DestinationPackets) == 0 || isProbe(flow) {
		return true
	}
	switch string(flow.FindRaw(event.FlowState)) {
	case "S0", "REJ", "RSTOS0", "SH": // Zeek's states of a connection that was not accepted
		return true
	}
	hasFlag := func(side event.Name, flag byte) bool { return slices.Contains(flow.FindRaw(side), flag) }
	// The sensor counts headers too, so a flow without data has few bytes rather than none.
	const maxHeaderBytes = 80
	packets := readNumber(flow, event.SourcePackets) + readNumber(flow, event.DestinationPackets)
	bytes := readNumber(flow, event.SourceBytes) + readNumber(flow, event.DestinationBytes)
	return hasFlag(event.FlowTCPFlagsClient, 'S') && bytes <= packets*maxHeaderBytes &&
		!hasFlag(event.FlowTCPFlagsClient, 'P') && !hasFlag(event.FlowTCPFlagsServer, 'P')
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
