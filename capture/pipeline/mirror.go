package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// Repairs selects the capture faults for which a worker compensates. They are caused by mirror ports, and by NICs that
// offload checksums or segmentation. The zero value selects none, like Suricata's defaults. Faults are counted either
// way.
type Repairs struct {
	// Offload accepts the segments of a sender whose checksums are invalid from its first segment on. The checksums of
	// other senders are still validated.
	Offload bool
	// ZeroLength takes the frame's length where the IP header of a TCP segment says 0.
	ZeroLength bool
	// VLAN selects how VLAN tags distinguish flows. With VLANStrict, different tags mean different flows. VLANAuto
	// also accepts a first reply with different tags.
	VLAN flow.VLANMode
	// The embedded Repairs cover TCP sessions whose handshake is reordered or missing, or that have only one direction.
	stream.Repairs
}

// AllRepairs returns Repairs with everything enabled, which is a node's default.
func AllRepairs() Repairs {
	return Repairs{
		Offload:    true,
		ZeroLength: true,
		VLAN:       flow.VLANAuto,
		Repairs:    stream.Repairs{SynAckFirst: true, OneSided: true, Midstream: true},
	}
}

// MirrorStats count signs of a faulty capture. Sessions are counted when they end.
type MirrorStats struct {
	Sessions    uint64 // TCP sessions that carried data
	OneSided    uint64 // of these, seen in one direction only
	Midstream   uint64 // of these, seen in both directions but without a whole handshake
	NoSynAck    uint64 // of the Midstream sessions, those with a SYN but no SYN/ACK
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

// Fault reports that one kind of fault was seen in Count out of Of segments or sessions.
type Fault struct {
	Kind      FaultKind
	Count, Of uint64
	Handled   bool // the traffic was inspected despite the fault

	// Unopened is set if the fault is traffic that could not be decoded, such as an unknown or encrypted tunnel. Count
	// and Of are then packets, and Kind is the name of the reason. UnopenedType is an example of the link types,
	// EtherTypes or GRE protocols that were not recognized.
	Unopened     packet.Unopened
	UnopenedType uint16
}

// Faults lists every kind of fault, including those not seen. s holds the counters of workers with this configuration.
//
// A fault can be handled by its repair in c.Repairs, or by one of two Suricata-style options of c itself. c.Midstream,
// which is separate from c.Repairs.Midstream, follows sessions whose handshake was not seen. c.AsyncOneside follows
// sessions of which only one direction is seen.
func (c *Config) Faults(s *Stats) []Fault {
	mirror, repairs := &s.Mirror, &c.Repairs
	oneSided := mirror.OneSided
	// Strict mode counts a session whose VLAN tags differ by direction as two one-sided sessions. Subtract those,
	// because they are reported as FaultVLAN.
	if repairs.VLAN == flow.VLANStrict {
		oneSided -= min(oneSided, 2*s.Flows.VLANMismatch)
	}
	allSessions := s.Flows.Created
	if repairs.VLAN == flow.VLANStrict {
		// In strict mode each mismatch created a second flow for the same session.
		allSessions -= min(allSessions, s.Flows.VLANMismatch)
	}
	synAckFirstHandled := repairs.SynAckFirst || c.Midstream || c.AsyncOneside
	oneSidedHandled := repairs.OneSided || c.AsyncOneside
	// Config.Midstream alone does not follow a session that has a SYN but no SYN/ACK.
	midstreamOptionSuffices := c.Midstream && (mirror.NoSynAck == 0 || oneSidedHandled)
	// s.TCP counts segments, s.Invalid counts packets that could not be decoded, and s.Flows.TCP counts sessions.
	faults := []Fault{
		{Kind: FaultBadChecksum, Count: s.BadChecksum, Of: s.TCP, Handled: false},
		{Kind: FaultOffload, Count: mirror.Offloaded, Of: s.TCP, Handled: true},
		{Kind: FaultZeroLength, Count: mirror.ZeroLength, Of: s.TCP + s.Invalid, Handled: repairs.ZeroLength},
		{Kind: FaultVLAN, Count: s.Flows.VLANMismatch, Of: allSessions, Handled: repairs.VLAN != flow.VLANStrict},
		{Kind: FaultSynAckFirst, Count: mirror.SynAckFirst, Of: s.Flows.TCP, Handled: synAckFirstHandled},
		{Kind: FaultOneSided, Count: oneSided, Of: mirror.Sessions, Handled: oneSidedHandled},
		{
			Kind:    FaultMidstream,
			Count:   mirror.Midstream,
			Of:      mirror.Sessions,
			Handled: repairs.Midstream || midstreamOptionSuffices,
		},
	}
	return appendUnopenedFaults(faults, s)
}

// checksumState records whether one endpoint of a session sends valid checksums.
type checksumState uint8

const (
	checksumUnknown   checksumState = iota
	checksumOffloaded               // invalid from the first segment on
	checksumValid                   // valid in a segment that rules out offloading
)

// acceptChecksum reports whether a segment should be used, given its checksum. A host that really sent bad checksums
// could not have opened a session. So if a sender's checksums are bad from the start, its packets were captured before
// its NIC filled them in. Once a sender has sent valid checksums, a bad one means corruption or an evasion attempt.
func (pi *Pipeline) acceptChecksum(p *packet.Packet, fs *flowState) bool {
	// Pick the sender's entry by comparing ports and addresses. The direction cannot be used, because inferDirection
	// may later swap the session's client and server.
	senderState := &fs.senders[0]
	if p.SrcPort < p.DstPort || (p.SrcPort == p.DstPort && p.Src.Less(p.Dst)) {
		senderState = &fs.senders[1]
	}
	if pi.cfg.IgnoreChecksums || p.TransportChecksum() != packet.ChecksumBad {
		switch *senderState {
		case checksumUnknown:
			*senderState = checksumValid
		case checksumOffloaded:
			// One valid checksum does not prove that the sender has stopped offloading. A host that offloads still
			// computes the checksum of some bare ACKs itself. Also, the partial checksum that it leaves for the NIC is
			// valid by chance in one of 65536 segments. So only a SYN, or a data segment that does not look offloaded,
			// changes the state. A segment looks offloaded if it exceeds the MTU, or if its checksum is zero or
			// partial.
			isSYN := p.TCP.Flags&packet.SYN != 0
			if isSYN || (len(p.Payload) > 0 && !p.Offloaded()) {
				*senderState = checksumValid
			}
		}
		// Dubious marks a packet that the receiving host may drop.
		if p.ZeroLength() && !pi.cfg.IgnoreChecksums {
			p.Dubious = true
		}
		return true
	}
	// The checksum is invalid.
	repairOffload := pi.cfg.Repairs.Offload
	switch {
	case repairOffload && *senderState != checksumValid:
		*senderState = checksumOffloaded
	case repairOffload && len(p.Payload) > 0 && p.Offloaded():
		// The sender has sent valid checksums before, so this is either large-segment offload or an evasion attempt.
		// The segment's bytes are used, unless another segment later replaces them.
		p.Dubious = true
	case p.ZeroLength():
		// An IP length of 0 is also a sign of large-segment offload, and is treated in the same way.
		p.Dubious = true
	default:
		pi.stats.BadChecksum++
		return false
	}
	pi.stats.Mirror.Offloaded++
	return true
}

// handleZeroLength counts a packet whose IP length is 0, and decodes it with the frame's length if that repair is
// enabled.
func (pi *Pipeline) handleZeroLength(p *packet.Packet) {
	pi.stats.Mirror.ZeroLength++
	if pi.cfg.Repairs.ZeroLength {
		p.UseFrameLength()
	}
}

// inferDirection returns the direction of a segment of a session that is not established yet. For a session picked up
// midstream, it swaps client and server if the ports suggest that the first packet came from the server.
func (pi *Pipeline) inferDirection(p *packet.Packet, f *flow.Flow, dir flow.Direction) flow.Direction {
	// Count a SYN that was captured after its SYN/ACK. A session that replaced an earlier one on the same addresses and
	// ports is not counted. Only such a session has f.Opening set, which holds its SYN.
	isSYN := p.TCP.Flags&(packet.SYN|packet.ACK) == packet.SYN
	isFirstFromClient := dir == flow.ToServer && f.Count[dir].Packets == 1
	sawSynAck := f.TCPFlags[flow.ToClient]&packet.SYN != 0
	if isSYN && isFirstFromClient && sawSynAck && f.Opening == (stream.Opening{}) {
		pi.stats.Mirror.SynAckFirst++
	}
	if !pi.streams.StartsMidstream(f.TCP, p) {
		return dir
	}
	const privileged, ephemeral = 1024, 32768
	clientPort, serverPort := f.Client.Port(), f.Server.Port()
	onlyClientPrivileged := clientPort < privileged && serverPort >= privileged
	onlyServerEphemeral := clientPort < ephemeral && serverPort >= ephemeral
	if onlyClientPrivileged || onlyServerEphemeral {
		pi.table.Swap(f)
		return dir.Other()
	}
	return dir
}

// countSession updates MirrorStats for a TCP flow that ends.
func (pi *Pipeline) countSession(f *flow.Flow) {
	flagsInEither := f.TCPFlags[0] | f.TCPFlags[1]
	flagsInBoth := f.TCPFlags[0] & f.TCPFlags[1]
	if f.Count[0].Payload+f.Count[1].Payload == 0 || flagsInEither&packet.ACK == 0 {
		return
	}
	m := &pi.stats.Mirror
	m.Sessions++
	switch {
	case !f.SeenBoth():
		m.OneSided++
	case flagsInEither&packet.SYN == 0:
		m.Midstream++
	case flagsInBoth&packet.SYN == 0 && flagsInBoth&packet.ACK != 0: // half of the handshake was lost
		m.Midstream++
		if f.TCPFlags[flow.ToServer]&packet.SYN != 0 {
			m.NoSynAck++
		}
	}
}
