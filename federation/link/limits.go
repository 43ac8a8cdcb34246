package link

import "time"

// Every bound of the package, in one place. Units are in the names.
const (
	// authTimeout bounds everything from the first packet of a connection to the end of its hello exchange.
	authTimeout = 3 * time.Second
	// carrierIdleTimeout ends a QUIC handshake in which the peer falls silent; quic-go also ends it at twice this.
	carrierIdleTimeout = 1500 * time.Millisecond
	// idleTimeout ends a connection on which nothing has arrived, although keep-alives asked for an answer.
	idleTimeout = 5 * time.Second
	// keepAlivePeriod is the silence after which QUIC pings the peer.
	keepAlivePeriod = 750 * time.Millisecond
	// monitorInterval is how often the watch of a running transport looks at its connections.
	monitorInterval = 250 * time.Millisecond
	// paddedPingAfter is the silence after which a connection is sent a packet long enough for a stateless reset.
	paddedPingAfter = time.Second
	// suspectAfter is the silence after which a connection is no longer trusted with new streams.
	suspectAfter = 2 * time.Second
	// reverifyPeriod is how often the certificate chains of standing connections are verified again.
	reverifyPeriod = time.Minute
	// yieldTimeout is how long a dialler told to wait for the peer's own connection waits before it uses its own.
	yieldTimeout = time.Second
	// simultaneousDialWindow is the age up to which two connections of one pair count as dialled at the same time. It exceeds
	// authTimeout: an older connection was known to the peer before it dialled, so the peer must have lost it.
	simultaneousDialWindow = 2 * authTimeout
	// kindTimeout is how long an accepted stream may take to say its kind.
	kindTimeout = 3 * time.Second
	// closeCodeTimeout is how long a failed handshake waits for the peer's close code, which says why.
	closeCodeTimeout = 250 * time.Millisecond

	// handshakesMax bounds concurrent unauthenticated connections: so many from strange addresses, and besides so many from
	// those where a node came from within knownAddrTTL.
	handshakesMax = 128
	knownAddrTTL  = 7 * 24 * time.Hour
	// knownAddrSaveInterval is how old the times of such addresses may be on disk.
	knownAddrSaveInterval = 24 * time.Hour
	// handshakeGrace is how long a connection has its place in peace from others of its own network.
	handshakeGrace = 500 * time.Millisecond
	// unauthenticatedMax bounds unauthenticated connections with those that gave way and have not ended: QUIC lets one end only when its first message is
	// whole. A quarter may be of one large network.
	unauthenticatedMax = 1024
	// handshakesPerIPMax bounds them per source address.
	handshakesPerIPMax = 32
	// handshakesRetryAbove is the number of unauthenticated connections from which on addresses must be proven (Retry).
	handshakesRetryAbove = 32
	// handshakesPerIPRetryAbove is the same per source address; it is below handshakesPerIPMax so that packets with a
	// forged source can never use up the places of the real owner of an address.
	handshakesPerIPRetryAbove = 8
	// connectionsMax bounds authenticated connections, in all.
	connectionsMax = 4096
	// siteConnectionsMax bounds those of all nodes of one other site.
	siteConnectionsMax = 16
	// selfSignedConnectionsMax bounds connections of guests (self-signed, may only enrol): so many strangers, and besides so
	// many that have proved an invitation. The oldest goes when another comes.
	selfSignedConnectionsMax = 64
	// uninvitedPerIPMax bounds the strangers of one address.
	uninvitedPerIPMax = 4
	// uninvitedTimeout is how long a guest may take to prove an invitation, invitedTimeout how long it may then stay.
	uninvitedTimeout = 3 * time.Second
	invitedTimeout   = 10 * time.Minute

	// peerStreamsMax bounds the streams of one peer that are being served at once. It is QUIC's own limit: whoever opens
	// more waits until a handler has returned.
	peerStreamsMax = 1024
	// siteStreamsMax bounds them for all nodes of another site, selfSignedStreamsMax for a guest; further ones are reset.
	siteStreamsMax       = 64
	selfSignedStreamsMax = 8
	// siteUnreadBytesMax bounds what waits until such a site reads it.
	siteUnreadBytesMax = 1 << 20
	// preAuthStreamsMax is the number of streams a dialler may open before it is authenticated: exchange and control.
	preAuthStreamsMax = 2

	// streamWindowBytes and connWindowBytes are the first receive windows; the latter is all an unauthenticated peer
	// can make us buffer. They grow up to the Max values as fast as an authenticated peer's data is consumed.
	streamWindowBytes    = 128 << 10
	connWindowBytes      = 256 << 10
	streamWindowMaxBytes = 6 << 20
	connWindowMaxBytes   = 15 << 20

	// initialPacketBytes is the UDP payload that a path must carry unfragmented: QUIC's minimum, which fits an MTU of 1280 with IPv6 too.
	// Path MTU discovery raises it.
	initialPacketBytes = 1200
	// datagramPayloadMax is the longest payload of SendDatagram: it fits the smallest QUIC packet with all overheads.
	datagramPayloadMax = 1100
	// datagramQueueMax bounds sealed datagrams waiting in one connection; further ones are dropped and counted.
	datagramQueueMax = 256
	// datagramsPerDialMax bounds datagrams waiting for a connection that is being dialled.
	datagramsPerDialMax = 32
	// paddedPingBytes makes the packet of a padding datagram longer than the 42 bytes below which QUIC sends no reset.
	paddedPingBytes = 48

	// controlMessageMax bounds the body of a control message.
	controlMessageMax = 320
	// advertiseMax bounds the address a peer may claim in its hello.
	advertiseMax = 255
	// openAttemptsMax bounds how often OpenStream moves to another connection when the one it got has just ended.
	openAttemptsMax = 3
	// acceptQueueMax bounds streams and packets handed to raft and memberlist but not yet taken by them.
	acceptQueueMax = 256
)
