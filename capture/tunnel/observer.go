package tunnel

import (
	"bytes"
	"encoding/binary"
	"math"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

const (
	// maxReadPackets is how many packets are read after each pause in a flow. A connection through a tunnel usually
	// begins after a pause.
	maxReadPackets = 32
	// maxHandshakePackets is how many packets of an SSH connection are searched for the key exchange.
	maxHandshakePackets = 12
	// maxSOCKSFindings is how often a flow reports the sign SOCKSSizes: encrypted messages with the sizes of a SOCKS
	// handshake that the server began. All other signs are reported once.
	maxSOCKSFindings = 3
)

// Observer looks for signs that a flow is a tunnel or a remote shell. Report must be set.
//
// The client is the side that opened the flow. The sign Reversed means that it nevertheless acts as the server of the
// protocol that the flow carries. The sign Nested means that one protocol runs inside another.
type Observer struct {
	Report func(*flow.Flow, Finding)

	decoded [maxEncodedBytes]byte // reusable buffer for decoding text in web traffic
}

// State is what an Observer remembers of one flow. The zero value is that of a new flow.
type State struct {
	serverName string
	echo       *echoState // evidence of a tunnel in pings
	turns      turnState  // who sends when; turns.packets counts the current burst, the packets since the last pause
	// position is the number of TCP bytes, or of segments of KCP (a reliable transport over UDP), seen in each
	// direction. It is used to ignore retransmissions.
	position      [2]uint32
	mux           muxState        // recognises the stream multiplexers yamux and smux
	openings      openingState    // the first request and reply of a protocol that the flow carries
	sizes         sizeHistory     // recognises a SOCKS handshake by the sizes of its messages
	sshRecords    sshRecordState  // recognises an SSH handshake inside encryption, also by sizes
	sshFrames     sshRecordState  // the same if each message is in a WebSocket frame
	sshChannel    sshChannelState // detects remote port forwarding in SSH
	commands      commandState    // counts shell commands that one side sends and the other answers
	industrial    industrialState
	reported      uint16 // a bit for each Sign
	packets       uint8  // packets with new data; stops at its maximum
	socksFindings uint8
	starts        [2]startKind // by direction
	isKCP         bool
	knowsRoles    bool // the start of the flow was seen, so it is certain which side opened it
	usesProxy     bool // the client began with an ordinary SOCKS handshake
}

// startKind describes the first data that a side has sent.
type startKind uint8

const (
	startUnseen startKind = iota
	startStructured
	startOpaque // it looked random
)

// Packet examines a packet after it has been added to its flow and stream.
func (o *Observer) Packet(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// Skip an ICMP error, which is counted in the flow that it quotes. Also skip a carrier: its payload is another
	// packet, which is inspected separately.
	if p.Kind != f.Kind || p.Carrier {
		return
	}
	switch {
	case p.Kind == packet.KindICMP || p.Kind == packet.KindICMPv6:
		o.observeEcho(s, p, f)
	case len(p.Payload) == 0:
		if p.Kind == packet.KindTCP && p.TCP.Flags&packet.SYN != 0 {
			// The pause before the first data is measured from the handshake.
			s.turns.startWaiting(p.Time)
		}
	case p.Kind == packet.KindTCP:
		o.observeSegment(s, p, f, dir)
	case p.Kind == packet.KindUDP:
		o.observeDatagram(s, p, f, dir)
	}
}

// End evaluates the last exchange of a flow that ends.
func (o *Observer) End(s *State, f *flow.Flow) {
	// endBurst reports whether the server drives the flow: after pauses it sends requests, and gets larger replies.
	if s.turns.endBurst() {
		o.reportDriven(s, f)
	}
}

func (o *Observer) observeSegment(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	size := uint32(f.TCP.Size(dir) & math.MaxUint32)
	newBytes := size - s.position[dir]
	if newBytes == 0 {
		return
	}
	s.position[dir] = size
	// Without a handshake, a client's hello or request for a WebSocket still shows who opened the flow.
	s.knowsRoles = s.knowsRoles || (f.TCPFlags[flow.ToServer]|f.TCPFlags[flow.ToClient])&packet.SYN != 0 ||
		f.App == flow.AppWebSocket || s.packets == 0 && dir == flow.ToServer && isClientHello(p.Payload)
	// Either end can send Telnet's first bytes, but a real server ends its lines with CR LF and gives no commands.
	if f.App == flow.AppTelnet && s.knowsRoles {
		mayBeCommand := dir == flow.ToClient && !bytes.HasSuffix(p.Payload, []byte("\r\n"))
		if s.commands.add(dir, p.Payload, mayBeCommand, s.knowsRoles) {
			o.report(s, f, Commands, "")
		}
	}
	// Other known protocols are examined only after one side has sent a message that only the other side should send.
	if isUnparsed(f) || isEncryptedOrFramed(f.App) || s.openings.hasReversedMessage() {
		o.observeData(s, p, f, dir, p.Payload, newBytes)
	}
}

func (o *Observer) observeDatagram(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	switch {
	case f.App == flow.AppQUIC:
		s.knowsRoles = true
		o.observeData(s, p, f, dir, p.Payload, uint32(len(p.Payload)&math.MaxUint16))
	case f.App.Known():
	case s.isKCP:
		o.observeKCP(s, p, f, dir)
	default:
		o.readUnparsedDatagram(s, p, f, dir)
	}
}

// readUnparsedDatagram looks for KCP, SSH or a shell in a UDP flow of an unknown protocol.
func (o *Observer) readUnparsedDatagram(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if f.Count[dir].Packets <= maxKCPProbes {
		o.observeKCP(s, p, f, dir)
		if s.isKCP {
			return
		}
		if matchSSH(p.Payload) != 0 {
			// Each add method of the state's detectors records data, and reports whether that completes its pattern.
			// Here the pattern is a pair of opening messages, one from each side.
			if _, ok := s.openings.add(dir, p.Payload); ok {
				o.report(s, f, Nested, protocolSSH.String())
			}
		}
	}
	const followsPause, knowsRoles = true, false
	if f.Count[dir].Packets <= maxReadPackets && s.commands.add(dir, p.Payload, followsPause, knowsRoles) {
		o.report(s, f, Commands, "")
	}
}

// observeData examines data that the flow has not carried before. newBytes exceeds len(data) after a gap in the stream.
func (o *Observer) observeData(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction, data []byte, newBytes uint32) {
	if s.packets < math.MaxUint8 {
		s.packets++
	}
	if s.turns.add(p.Time, dir, newBytes, f.App == flow.AppSSH) {
		o.reportDriven(s, f)
	}
	beginsPolledMessage := s.turns.starter == flow.ToClient && !s.turns.isFirstBurst && s.turns.bytes[dir] == newBytes
	if beginsPolledMessage && isUnparsed(f) {
		s.industrial.add(data)
	}
	// The client appears to serve a session, such as a remote desktop. Over SSH, an ordinary upload to a slow program
	// can look the same, so SSH is instead checked below for channels that the server opened.
	if s.turns.isServingSession() && f.App != flow.AppSSH && f.App != flow.AppQUIC {
		o.reportDriven(s, f)
	}
	if s.turns.packets > maxReadPackets || f.App == flow.AppQUIC {
		return
	}
	unparsed := isUnparsed(f)
	if unparsed {
		o.readUnparsed(s, f, dir, data)
	}
	if unparsed || s.openings.hasReversedMessage() {
		o.readOpening(s, f, dir, data)
	}
	if f.App == flow.AppTLS {
		o.readTLSRecords(s, f, dir, data)
	}
	if f.App == flow.AppSSH && s.sshChannel.add(dir, data, &s.turns) {
		o.reportDriven(s, f)
	}
	if s.knowsRoles && dir == flow.ToClient && s.isInSSHHandshake(f) && hasSSHKeyExchangeInit(data) {
		o.report(s, f, Reversed, protocolSSH.String())
	}
	if s.knowsRoles && s.sizes.add(dir, len(data)) && !s.usesProxy && !s.openings.hasSOCKS {
		o.readSOCKSSizes(s, f, dir)
	}
}

// readTLSRecords examines the sizes of the first encrypted records.
func (o *Observer) readTLSRecords(s *State, f *flow.Flow, dir flow.Direction, data []byte) {
	// Heartbeats may have the size of a header of the yamux multiplexer, but come one at a time. The count of such
	// headers therefore restarts with each burst.
	if s.turns.packets == 1 {
		s.mux.headers = [2]uint8{}
	}
	for s.mux.records < maxMuxRecords && len(data) >= tlsHeader && data[1] == 3 && data[2] == 3 {
		size := int(binary.BigEndian.Uint16(data[3:]))
		if data[0] == tlsApplicationData {
			o.readPlaintextSize(s, f, dir, size-s.mux.recordOverhead())
		} else {
			s.mux.addHandshakeRecord(dir, data[0], size)
		}
		data = data[min(tlsHeader+size, len(data)):]
	}
}

func (o *Observer) readPlaintextSize(s *State, f *flow.Flow, dir flow.Direction, size int) {
	if s.mux.addRecord(dir, size) {
		o.report(s, f, Multiplexed, "yamux")
	}
	o.readSSHSize(s, f, dir, size)
	if s.sshFrames.add(dir, webSocketPayloadSize(dir, size)) {
		o.reportSSH(s, f, dir)
	}
}

// webSocketPayloadSize returns how much data a WebSocket frame of the given size carries (RFC 6455 5.2).
func webSocketPayloadSize(dir flow.Direction, frameSize int) int {
	const header, mask, extendedLength, maxShortPayload = 2, 4, 2, 125
	size := frameSize - header
	if dir == flow.ToServer {
		size -= mask
	}
	if size > maxShortPayload {
		size -= extendedLength
	}
	return size
}

// readSSHSize reports encrypted messages that have the sizes of an SSH handshake.
func (o *Observer) readSSHSize(s *State, f *flow.Flow, dir flow.Direction, size int) {
	if s.sshRecords.add(dir, size) {
		o.reportSSH(s, f, dir)
	}
}

// reportSSH reports an SSH handshake whose server sends in direction dir.
func (o *Observer) reportSSH(s *State, f *flow.Flow, dir flow.Direction) {
	if dir == flow.ToServer && s.knowsRoles {
		o.report(s, f, Reversed, protocolSSH.String())
	} else {
		o.report(s, f, Nested, protocolSSH.String())
	}
}

func (s *State) isInSSHHandshake(f *flow.Flow) bool {
	return f.App == flow.AppSSH && s.packets <= maxHandshakePackets || s.openings.hasSSH && isUnparsed(f)
}

// readUnparsed examines the data of a flow in an unknown protocol.
func (o *Observer) readUnparsed(s *State, f *flow.Flow, dir flow.Direction, data []byte) {
	if name := s.mux.addPlain(dir, data); name != "" {
		o.report(s, f, Multiplexed, name)
	}
	if s.commands.add(dir, data, s.turns.packets == 1, s.knowsRoles) {
		o.report(s, f, Commands, "")
	}
	if !s.knowsRoles {
		return
	}
	if s.starts[dir] == startUnseen {
		s.starts[dir] = startStructured
		if looksRandom(data) {
			s.starts[dir] = startOpaque
		}
		if s.starts[dir] == startOpaque && s.starts[dir.Other()] == startOpaque {
			o.report(s, f, Opaque, "")
		}
		if dir == flow.ToServer && s.packets == 1 {
			s.usesProxy = startsWithSOCKS(data)
		}
	}
	// A stream cipher leaves the exact sizes. SSH in the clear, as behind a proxy, is recognised by its content.
	// Tunnelled is set once the server has accepted an HTTP CONNECT.
	if !s.openings.hasSSH && !s.usesProxy && !f.Tunnelled {
		o.readSSHSize(s, f, dir, len(data))
	}
	// Standby means that the client sent almost nothing, waited, and then answered with much random-looking data.
	if dir == flow.ToServer && s.turns.isAnswerAfterStandby() && looksRandom(data) {
		o.report(s, f, Standby, s.industrial.protocol())
	}
}

// readOpening reports a protocol whose first request and reply pass in the wrong direction or inside frames.
func (o *Observer) readOpening(s *State, f *flow.Flow, dir flow.Direction, data []byte) {
	pair, ok := s.openings.add(dir, data)
	if !ok {
		return
	}
	if pair.isReversed && s.knowsRoles {
		// In active FTP over TLS the server opens the data connection, and the client says hello at once.
		mayBeFTP := pair.protocol == protocolTLS && s.turns.isFirstBurst && !pair.isFramed
		if !mayBeFTP {
			o.report(s, f, Reversed, pair.protocol.String())
		}
		return
	}
	// Many ordinary protocols frame TLS or HTTP: OpenVPN, SQL Server and ICAP, for example.
	isOftenFramed := pair.protocol == protocolTLS || pair.protocol == protocolHTTP
	isMultiplexed := s.isKCP || s.mux.isConfirmed
	if isMultiplexed || pair.isFramed && !isOftenFramed && !s.usesProxy && isUnparsed(f) {
		o.report(s, f, Nested, pair.protocol.String())
	}
}

// readSOCKSSizes reports four turns that have the sizes of a SOCKS handshake. A turn is a series of packets in one
// direction, and dir is the direction of the last one.
func (o *Observer) readSOCKSSizes(s *State, f *flow.Flow, dir flow.Direction) {
	const maxEarlyPackets, maxEarlyRecords = 8, 14
	// The overhead is the number of bytes by which each observed message exceeds the SOCKS message.
	isFirstInTLS := f.App == flow.AppTLS && s.mux.records <= maxEarlyRecords && s.sizes.overhead() == tlsHeader+s.mux.recordOverhead()
	switch {
	case isFirstInTLS:
		// The overhead of TLS is known, so one handshake at the start of the connection is enough.
		o.report(s, f, Nested, protocolSOCKS.String())
	case s.sizes.overhead() == 0 && s.packets <= maxEarlyPackets && (dir == flow.ToServer || !s.sizes.hasHostName()):
		// A stream cipher hides the content and leaves the exact sizes.
		o.report(s, f, Nested, protocolSOCKS.String())
	case s.sizes.hasHostName():
		// Without a fixed size for the request, the match is too weak in the middle of a flow.
	case dir == flow.ToServer && s.socksFindings < maxSOCKSFindings:
		s.socksFindings++
		o.Report(f, s.newFinding(f, SOCKSSizes, protocolSOCKS.String()))
	}
}

// reportDriven reports that the server drives the flow: after pauses it sends requests, and the client sends larger
// replies.
func (o *Observer) reportDriven(s *State, f *flow.Flow) {
	if s.knowsRoles && (isUnparsed(f) || isEncryptedOrFramed(f.App)) {
		o.report(s, f, Driven, s.industrial.protocol())
	}
}

// report passes a sign on, unless the flow has shown it before.
func (o *Observer) report(s *State, f *flow.Flow, sign Sign, inner string) {
	if !s.hasReported(sign) {
		s.reported |= 1 << sign
		o.Report(f, s.newFinding(f, sign, inner))
	}
}

func (s *State) hasReported(sign Sign) bool { return s.reported&(1<<sign) != 0 }

// newFinding describes a sign. inner is the protocol inside the tunnel, if known, and the finding's Carrier is the
// outer one. isAboutServer makes the flow's server the suspect instead of its client.
func (s *State) newFinding(f *flow.Flow, sign Sign, inner string) Finding {
	found := Finding{Sign: sign, Time: f.Last, Inner: inner, ServerName: s.serverName}
	switch sign {
	case Commands:
		found.isAboutServer = s.commands.sender == flow.ToServer
	case Multiplexed:
		// If the start was not seen, the side with the higher port has most likely opened the flow.
		found.isAboutServer = !s.knowsRoles && f.Client.Port() < f.Server.Port()
	default:
	}
	switch {
	case s.isKCP:
		found.Carrier = "kcp"
	case isUnparsed(f) || f.App.String() == inner:
		found.Carrier = flow.TransportName(f.Proto)
	default:
		found.Carrier = f.App.String()
	}
	return found
}

// isUnparsed reports whether the flow's protocol is unknown, also if it follows an HTTP CONNECT.
func isUnparsed(f *flow.Flow) bool { return !f.App.Known() || f.Tunnelled && f.App == flow.AppHTTP }

// isEncryptedOrFramed reports whether a protocol can carry anything, without showing who asks and who answers.
func isEncryptedOrFramed(app flow.App) bool {
	return app == flow.AppTLS || app == flow.AppTLCP || app == flow.AppSSH || app == flow.AppWebSocket ||
		app == flow.AppQUIC
}

// looksRandom reports whether data begins with about as many different bytes as random data would. That is so for
// encrypted and compressed data, but not for text or for structures with many zeros.
func looksRandom(data []byte) bool {
	const minSample, maxSample, minShare = 64, 256, 0.88
	if len(data) < minSample {
		return false
	}
	sample := data[:min(len(data), maxSample)]
	var seen [256]bool
	different := 0
	high := 0
	for _, b := range sample {
		if !seen[b] {
			seen[b] = true
			different++
		}
		high += int(b >> 7)
	}
	// expected is the mean number of different values in a random sample of this length.
	expected := 256 * (1 - math.Exp(-float64(len(sample))/256))
	return high >= len(sample)/4 && float64(different) >= minShare*expected
}
