package file

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"slices"
	"sync/atomic"

	"fengsui/capture/internal/bufferpool"
)

// digestCacheEntries makes a full cache take about 1 MiB for files, and 2 MiB for checkpoints.
const digestCacheEntries = 4096

// DigestCache remembers the digests of recent files by their SHA-256. Many hosts fetch the same scripts, images and
// updates, and SHA-256 is several times faster than MD5 or SM3 on most processors. A cache serves one Config, and is
// safe for concurrent use.
type DigestCache struct {
	entries     [digestCacheEntries]atomic.Pointer[cachedDigests]
	checkpoints [digestCacheEntries]atomic.Pointer[checkpoint]
}

type cachedDigests struct {
	key  [sha256.Size]byte
	sums [][]byte
}

// computeSums returns the digests of a whole file. They may be shared with other files.
func (c *DigestCache) computeSums(digests []Digest, data []byte) [][]byte {
	key := sha256.Sum256(data)
	entry := &c.entries[binary.LittleEndian.Uint32(key[:])%digestCacheEntries]
	if cached := entry.Load(); cached != nil && cached.key == key {
		return cached.sums
	}
	computed := &cachedDigests{key: key, sums: make([][]byte, len(digests))}
	for i, d := range digests {
		if isSHA256(d) {
			computed.sums[i] = computed.key[:]
			continue
		}
		h := d.New()
		h.Write(data) //nolint:errcheck // hash.Hash never fails
		computed.sums[i] = h.Sum(nil)
	}
	entry.Store(computed)
	return computed.sums
}

func isSHA256(d Digest) bool { return d.Name == "sha256" }

// usesDigestCache reports whether the cache can save work. Its key costs nothing only if SHA-256 is wanted anyway.
func (c *Config) usesDigestCache() bool {
	return c.DigestCache != nil && len(c.Digests) > 1 && slices.ContainsFunc(c.Digests, isSHA256)
}

// startHashes begins to hash the file as it arrives, from the bytes that it has kept so far.
func (f *File) startHashes() {
	if f.hashesAtEnd {
		f.hashesAtEnd = false
		f.largeHasher = newCheckpointHasher(f.cfg)
	}
	if f.largeHasher != nil {
		f.adjustCharge(checkpointBytes)
		f.largeHasher.write(f.Data)
		return
	}
	f.hashes = make([]hash.Hash, len(f.cfg.Digests))
	for i, d := range f.cfg.Digests {
		f.hashes[i] = d.New()
		f.hashes[i].Write(f.Data) //nolint:errcheck // hash.Hash never fails
	}
}

func (f *File) finishDigests() {
	if f.hashesAtEnd {
		f.sums = f.cfg.DigestCache.computeSums(f.cfg.Digests, f.Data)
	}
	if f.largeHasher != nil {
		f.sums = f.largeHasher.finish()
	}
	for _, h := range f.hashes {
		f.sums = append(f.sums, h.Sum(nil))
	}
	f.stopHashes()
}

func (f *File) stopHashes() {
	if f.largeHasher != nil {
		bufferpool.Put(f.largeHasher.pending)
		f.adjustCharge(-checkpointBytes)
	}
	f.largeHasher = nil
	f.hashes = nil
	f.hashesAtEnd = false
}
