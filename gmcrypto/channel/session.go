package channel

import (
	"encoding/binary"
	"net"
	"sync"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Session is the result of a handshake: an authenticated peer and the keys agreed with it. It is safe for concurrent
// use.
type Session struct {
	client    bool
	peer      identity.Peer
	datagrams *Datagrams
	buffers   bufferPool

	mu sync.Mutex // guards the fields below
	// master is the secret from which the keys of streams and datagrams are derived. exporter is the secret for Export.
	master   [32]byte
	exporter [32]byte
	// used records the stream ids that have been used, for each of the four classes of id (see Stream).
	used      [4]streamWindow
	destroyed bool
}

// newSession derives the session's secrets with HKDF from key, the shared key of the handshake. transcript is the hash
// of the whole handshake, and goes into HKDF's info. salt is the hash from before the first message. It covers the
// channel binding, a secret that only the two ends of the underlying transport know.
func newSession(client bool, peer identity.Peer, key *[32]byte, salt, transcript []byte) *Session {
	s := &Session{client: client, peer: peer}
	copy(s.master[:], gmcrypto.HKDFSM3(key[:], salt, labelMaster+string(transcript), 32))
	copy(s.exporter[:], gmcrypto.HKDFSM3(key[:], salt, labelExporter+string(transcript), 32))
	fromClient, fromServer := splitSecrets(gmcrypto.HKDFSM3(s.master[:], nil, labelDatagram, 64))
	// newDatagrams takes the secret for sending first, and then the one for receiving.
	if client {
		s.datagrams = newDatagrams(fromClient, fromServer)
	} else {
		s.datagrams = newDatagrams(fromServer, fromClient)
	}
	return s
}

// splitSecrets splits b into the secrets of the two directions, and zeroes b.
func splitSecrets(b []byte) (fromClient, fromServer [32]byte) {
	copy(fromClient[:], b[:32])
	copy(fromServer[:], b[32:])
	clear(b)
	return fromClient, fromServer
}

// Peer returns the authenticated identity of the other side.
func (s *Session) Peer() identity.Peer { return s.peer }

// IsClient reports whether this side was the channel's client.
func (s *Session) IsClient() bool { return s.client }

// Datagrams returns the session's one pair of datagram keys and counters.
func (s *Session) Datagrams() *Datagrams { return s.datagrams }

// Export derives n bytes (at most 8160) that only the two ends know, for binding
// other protocols to this session. Different labels give unrelated bytes. After
// Destroy it returns nil.
func (s *Session) Export(label string, n int) []byte {
	s.mu.Lock()
	secret := s.exporter
	destroyed := s.destroyed
	s.mu.Unlock()
	if destroyed {
		return nil
	}
	defer clear(secret[:])
	return gmcrypto.HKDFSM3(secret[:], nil, labelExport+label, n)
}

// Stream wraps c in an encrypted stream and takes ownership of c. Both ends must pass the same id, and use each id at
// most once in a session. A repeated id would reuse keys, so it gives a Conn that fails with ErrStreamReused.
//
// Ids are tracked like QUIC stream ids, which can be passed unchanged. The two lowest bits select one of four classes,
// and the other bits are the stream's number in its class. Only the latest 8192 numbers of a class are remembered, so
// an older number is rejected as if it had been used.
//
// initiator must be true if this side was the client of the handshake, regardless of which side opened the stream. A
// wrong value gives a Conn that fails with ErrRole.
func (s *Session) Stream(c net.Conn, id uint64, initiator bool) *Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.destroyed:
		return newFailedConn(c, ErrDestroyed)
	case initiator != s.client:
		return newFailedConn(c, ErrRole)
	// The two lowest bits select the id's class, and the rest is its number within that class.
	case !s.used[id&3].claim(id >> 2):
		return newFailedConn(c, ErrStreamReused)
	}
	info := binary.BigEndian.AppendUint64([]byte(labelStream), id)
	fromClient, fromServer := splitSecrets(gmcrypto.HKDFSM3(s.master[:], nil, string(info), 64))
	// newConn takes the secret for receiving first, and then the one for sending.
	if s.client {
		return newConn(c, &s.buffers, fromServer, fromClient)
	}
	return newConn(c, &s.buffers, fromClient, fromServer)
}

// Destroy wipes the secrets from which streams and exports are derived, so Stream and Export fail afterwards. Open
// streams and datagrams keep working. Destroy is idempotent.
func (s *Session) Destroy() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.destroyed = true
	clear(s.master[:])
	clear(s.exporter[:])
}

// streamWindow remembers which of the latest stream numbers were used. bits is a ring: number n has the bit at n modulo
// streamWindowSize.
type streamWindow struct {
	next uint64 // one above the highest number used
	bits [streamWindowSize / 64]uint64
}

const streamWindowSize = 8192

// claim marks n as used and reports whether it was free.
func (w *streamWindow) claim(n uint64) bool {
	switch {
	case n >= w.next:
		if n-w.next >= streamWindowSize {
			clear(w.bits[:])
		} else {
			for i := w.next; i < n; i++ { // clear the bits of skipped numbers, which older numbers may have set
				w.bits[i/64%uint64(len(w.bits))] &^= 1 << (i % 64)
			}
		}
		w.next = n + 1
	// n is too old for the window to show whether it was used.
	case w.next-n > streamWindowSize:
		return false
	// n is within the window, and its bit shows that it was used.
	case w.bits[n/64%uint64(len(w.bits))]&(1<<(n%64)) != 0:
		return false
	}
	w.bits[n/64%uint64(len(w.bits))] |= 1 << (n % 64)
	return true
}
