package file

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"

	"fengsui/capture/internal/bufferpool"
)

// checkpointBytes is the distance between the points of a large file at which its digests are cached.
const checkpointBytes = 64 << 10

// checkpoint holds the unfinished digests of a file's first bytes, whose SHA-256 is the key. It never changes.
type checkpoint struct {
	key    [sha256.Size]byte
	states [][]byte // in the order of Config.Digests; nil for SHA-256
}

// resumableHash is a hash whose state can be saved. It accepts every state that it has written.
type resumableHash interface {
	hash.Hash
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

// checkpointHasher hashes a file that is too large to keep. Only SHA-256 reads every byte. The other digests read the
// bytes between two checkpoints only if the cache lacks the later one.
type checkpointHasher struct {
	cache   *DigestCache
	sha256  hash.Hash
	others  []resumableHash // in the order of Config.Digests; nil for SHA-256
	reached *checkpoint     // nil before the first
	pending []byte          // the bytes after reached
}

// newCheckpointHasher returns nil if one of the digests cannot save its state.
func newCheckpointHasher(c *Config) *checkpointHasher {
	others := make([]resumableHash, len(c.Digests))
	for i, d := range c.Digests {
		if isSHA256(d) {
			continue
		}
		resumable, ok := d.New().(resumableHash)
		if !ok {
			return nil
		}
		others[i] = resumable
	}
	return &checkpointHasher{
		cache:   c.DigestCache,
		sha256:  sha256.New(),
		others:  others,
		pending: bufferpool.Get(checkpointBytes),
	}
}

func (h *checkpointHasher) write(b []byte) {
	for len(b) > 0 {
		n := min(len(b), checkpointBytes-len(h.pending))
		h.pending = append(h.pending, b[:n]...)
		b = b[n:]
		if len(h.pending) == checkpointBytes {
			h.advance()
		}
	}
}

// advance moves to the checkpoint after the pending bytes.
func (h *checkpointHasher) advance() {
	h.sha256.Write(h.pending) //nolint:errcheck // hash.Hash never fails
	key := [sha256.Size]byte(h.sha256.Sum(nil))
	entry := &h.cache.checkpoints[binary.LittleEndian.Uint32(key[:])%digestCacheEntries]
	next := entry.Load()
	if next == nil || next.key != key {
		next = h.computeCheckpoint(key)
		entry.Store(next)
	}
	h.reached = next
	h.pending = h.pending[:0]
}

func (h *checkpointHasher) computeCheckpoint(key [sha256.Size]byte) *checkpoint {
	next := &checkpoint{key: key, states: make([][]byte, len(h.others))}
	for i, other := range h.others {
		if other != nil {
			h.restoreState(i)
			other.Write(h.pending) //nolint:errcheck // hash.Hash never fails
			next.states[i], _ = other.MarshalBinary()
		}
	}
	return next
}

// restoreState brings digest i to the checkpoint that was reached.
func (h *checkpointHasher) restoreState(i int) {
	if h.reached != nil {
		_ = h.others[i].UnmarshalBinary(h.reached.states[i]) // the same kind of hash wrote it
	}
}

// finish returns the digests of the whole file.
func (h *checkpointHasher) finish() [][]byte {
	h.advance()
	sums := make([][]byte, len(h.others))
	for i, other := range h.others {
		if other == nil {
			sums[i] = h.reached.key[:]
			continue
		}
		h.restoreState(i)
		sums[i] = other.Sum(nil)
	}
	return sums
}
