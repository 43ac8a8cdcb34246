package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// Repairs say which faults of mirror ports and offloading network cards a worker makes up for. The zero value is none, as with Suricata's defaults.
// Faults are counted either way.
type Repairs struct {
	// Offload uses the segments of a sender whose checksums are wrong from its first segment on. Those of other senders are still validated.
	Offload bool
	// ZeroLength takes the frame's length where the IP header of a TCP segment says 0.
	ZeroLength bool
	VLAN       flow.VLANMode
	stream.Repairs
}

// AllRepairs is what a node does by default.
func AllRepairs() Repairs {
	return Repairs{Offload: true, ZeroLength: true, VLAN: flow.VLANAuto, Repairs: stream.Repairs{SynAckFirst: true, OneSided: true, Midstream: true}}
}

// MirrorStats count signs of a faulty capture. Sessions are counted when they end.
type MirrorStats struct {
	Sessions    uint64 // TCP sessions that carried data
	OneSided    uint64 // of these, seen in one direction only
	Midstream   uint64 // of these, seen in both directions but without a whole handshake
	NoSynAck    uint64 // of those, with a SYN: Config.Midstream does not follow them
	SynAckFirst uint64 // SYNs that came after their SYN/ACK
	Offloaded   uint64 // TCP segments that were used although their checksum is wrong, see Repairs.Offload
	ZeroLength  uint64 // TCP segments whose IP header says length 0
}

// FaultKind names a fault of the capture.
type FaultKind string

// Kinds of faults.
const (
	FaultBadChecksum FaultKind = "bad_checksum"
	FaultOffload     FaultKind = "checksum_offload"
	FaultZeroLength  FaultKind = "zero_length"
	FaultVLAN        FaultKind = "vlan_mismatch"
	FaultSynAckFirst FaultKind = "synack_first"
	FaultOneSided    FaultKind = "one_direction"
	FaultMidstream   FaultKind = "midstream"
)

// Fault is how often one kind was seen: in Count of Of segments or sessions.
type Fault struct {
	Kind      FaultKind
	Count, Of uint64
	Handled   bool // the traffic was inspected all the same
}

// Faults lists every kind, also those that were not seen, for counters s of workers with this configuration.
func (c *Config) Faults(s *Stats) []Fault {
	m, r := &s.Mirror, &c.Repairs
	oneSided := m.OneSided
	if r.VLAN == flow.VLANStrict { // each half of such a session was counted as a session with one direction
		oneSided -= min(oneSided, 2*s.Flows.VLANMismatch)
	}
	list := []Fault{
		{FaultBadChecksum, s.BadChecksum, s.TCP, false},
		{FaultOffload, m.Offloaded, s.TCP, true},
		{FaultZeroLength, m.ZeroLength, s.TCP + s.Invalid, r.ZeroLength},
		{FaultVLAN, s.Flows.VLANMismatch, s.Flows.Created, r.VLAN != flow.VLANStrict},
		{FaultSynAckFirst, m.SynAckFirst, s.Flows.TCP, r.SynAckFirst || c.Midstream || c.AsyncOneside},
		{FaultOneSided, oneSided, m.Sessions, r.OneSided || c.AsyncOneside},
		{FaultMidstream, m.Midstream, m.Sessions, r.Midstream || c.Midstream && (m.NoSynAck == 0 || r.OneSided || c.AsyncOneside)},
	}
	if r.VLAN == flow.VLANStrict {
		list[3].Of -= min(list[3].Of, list[3].Count)
	}
	return list
}

// checksumState is what one end of a session has shown of its checksums.
type checksumState uint8

const (
	checksumUnknown   checksumState = iota
	checksumOffloaded               // wrong from its first segment on
	checksumValid                   // right in a segment that counts
)

// acceptChecksum tells whether a segment is used. A host cannot open a session with wrong checksums, so if they are wrong from the start the fault is the
// capture's. Once a sender has shown right ones, a wrong one is damage or a decoy.
func (pi *Pipeline) acceptChecksum(p *packet.Packet, l *flowState) bool {
	from := &l.senders[0] // by address and port, since a flow may be turned round
	if p.SrcPort < p.DstPort || p.SrcPort == p.DstPort && p.Src.Less(p.Dst) {
		from = &l.senders[1]
	}
	if pi.cfg.IgnoreChecksums || p.TransportChecksum() != packet.ChecksumBad {
		// A host that offloads still sums some bare acknowledgements itself, and one of 65536 unfinished checksums is right by chance.
		if *from == checksumUnknown || *from == checksumOffloaded && (p.TCP.Flags&packet.SYN != 0 || len(p.Payload) > 0 && !p.Offloaded()) {
			*from = checksumValid
		}
		p.Dubious = p.Dubious || p.ZeroLength() && !pi.cfg.IgnoreChecksums
		return true
	}
	switch {
	case pi.cfg.Repairs.Offload && *from != checksumValid:
		*from = checksumOffloaded
	case pi.cfg.Repairs.Offload && len(p.Payload) > 0 && p.Offloaded(), p.ZeroLength():
		p.Dubious = true // only large segments are offloaded, or it is a decoy: its bytes count unless others come for their place
	default:
		pi.stats.BadChecksum++
		return false
	}
	pi.stats.Mirror.Offloaded++
	return true
}

// handleZeroLength counts a packet with length 0, and has it decoded if that is wanted.
func (pi *Pipeline) handleZeroLength(p *packet.Packet) {
	pi.stats.Mirror.ZeroLength++
	if pi.cfg.Repairs.ZeroLength {
		p.UseFrameLength()
	}
}

// inferDirection looks at a segment of a session that is not established yet, and returns its direction. A session that is picked up in mid-stream is turned
// round if the ports say that its first packet came from the server.
func (pi *Pipeline) inferDirection(p *packet.Packet, f *flow.Flow, dir flow.Direction) flow.Direction {
	if p.TCP.Flags&(packet.SYN|packet.ACK) == packet.SYN && dir == flow.ToServer && f.Count[dir].Packets == 1 &&
		f.TCPFlags[flow.ToClient]&packet.SYN != 0 && f.Opening == (stream.Opening{}) {
		pi.stats.Mirror.SynAckFirst++
	}
	if !pi.streams.PicksUp(f.TCP, p) {
		return dir
	}
	const privileged, ephemeral = 1024, 32768
	if c, s := f.Client.Port(), f.Server.Port(); c < privileged && s >= privileged || c < ephemeral && s >= ephemeral {
		pi.table.Swap(f)
		return dir.Other()
	}
	return dir
}

// countSession looks at a TCP flow that ends.
func (pi *Pipeline) countSession(f *flow.Flow) {
	flags, both := f.TCPFlags[0]|f.TCPFlags[1], f.TCPFlags[0]&f.TCPFlags[1]
	if f.Count[0].Payload+f.Count[1].Payload == 0 || flags&packet.ACK == 0 {
		return
	}
	m := &pi.stats.Mirror
	m.Sessions++
	switch {
	case !f.SeenBoth():
		m.OneSided++
	case flags&packet.SYN == 0:
		m.Midstream++
	case both&packet.SYN == 0 && both&packet.ACK != 0: // half of the handshake was lost
		m.Midstream++
		if f.TCPFlags[flow.ToServer]&packet.SYN != 0 {
			m.NoSynAck++
		}
	}
}
