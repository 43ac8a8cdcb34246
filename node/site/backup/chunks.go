package backup

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/s2"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// A backup stores the ledger's archive files of old records, which are called segments, as they are. Data outside the
// ledger is split by content-defined chunking instead, and the chunks are encrypted deterministically. A change
// therefore makes few new chunks, even if it shifts the data after it.
//
// Each chunk is one file, named by the SM3 digest of its encrypted content. Segments are named in the same way, so
// chunks reuse segmentPath and segmentName.
const (
	chunksDir     = "chunks"
	chunkMagic    = "fengsui chunk v1\n"
	chunkBytesMin = 128 << 10
	chunkBytesMax = 2 << 20
	chunkCutBits  = 18       // on average, a chunk ends 256 KiB after chunkBytesMin
	listBytesMax  = 64 << 20 // size limit of the special chunk that lists all other chunks of a backup
)

// chunkStore holds the chunks of a backup directory.
type chunkStore struct {
	dir    string
	sealer *gmcrypto.Sealer
}

func (c chunkStore) path(name string) string {
	return segmentPath(filepath.Join(c.dir, chunksDir), name)
}

// put stores a chunk, unless an intact copy already exists.
func (c chunkStore) put(plain []byte) (name string, isNew bool, err error) {
	ciphertext := c.sealer.SealDeterministic([]byte(chunkMagic), s2.Encode(nil, plain))
	sum := gmcrypto.SM3(ciphertext)
	name = hex.EncodeToString(sum[:])
	if old, err := os.ReadFile(c.path(name)); err == nil && bytes.Equal(old, ciphertext) {
		return name, false, nil
	}
	if err := durable.EnsureDir(filepath.Dir(c.path(name)), 0o700); err != nil {
		return name, false, err
	}
	return name, true, durable.WriteFile(c.path(name), ciphertext, 0o600)
}

func (c chunkStore) get(name string) ([]byte, error) {
	if !segmentName.MatchString(name) {
		return nil, fmt.Errorf("%.80q is not a valid chunk name", name)
	}
	ciphertext, err := os.ReadFile(c.path(name))
	// A parent site that runs version 0.2.0 stores the chunks of its children's backups among the segments.
	if errors.Is(err, fs.ErrNotExist) {
		ciphertext, err = os.ReadFile(segmentPath(filepath.Join(c.dir, segmentsDir), name))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("chunk %.16s is not in the backup", name)
	}
	if err != nil {
		return nil, err
	}
	if sum := gmcrypto.SM3(ciphertext); hex.EncodeToString(sum[:]) != name {
		return nil, fmt.Errorf("chunk %.16s is damaged", name)
	}
	compressed, err := c.sealer.OpenDeterministic(nil, bytes.TrimPrefix(ciphertext, []byte(chunkMagic)))
	if err != nil {
		return nil, fmt.Errorf("chunk %.16s: %w", name, err)
	}
	return s2.Decode(nil, compressed)
}

// isChunk reports whether the file is a chunk rather than a segment (an archive file of old ledger records).
func isChunk(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // the file was only read, so the error does not matter
	head := make([]byte, len(chunkMagic))
	_, err = io.ReadFull(f, head)
	return err == nil && string(head) == chunkMagic
}

// chunker splits the data written to it into chunks, and passes each to emit.
type chunker struct {
	emit    func([]byte) error
	pending []byte
	hash    uint64 // rolling hash of the last 64 bytes
}

// Write implements io.Writer.
func (c *chunker) Write(p []byte) (int, error) {
	from := 0
	for i, b := range p {
		// Update a gear hash: shift left by one bit, and add a pseudo-random value that depends on the byte. Here that
		// value is computed rather than read from a table. A chunk ends where the top chunkCutBits bits of the hash are
		// zero.
		mixed := (uint64(b) + 1) * 0x9e3779b97f4a7c15
		c.hash = c.hash<<1 + (mixed^mixed>>29)*0xbf58476d1ce4e5b9
		size := len(c.pending) + i + 1 - from
		atCutPoint := size >= chunkBytesMin && c.hash>>(64-chunkCutBits) == 0
		if atCutPoint || size >= chunkBytesMax {
			c.pending = append(c.pending, p[from:i+1]...)
			from = i + 1
			if err := c.flush(); err != nil {
				return from, err
			}
		}
	}
	c.pending = append(c.pending, p[from:]...)
	return len(p), nil
}

func (c *chunker) flush() error {
	if len(c.pending) == 0 {
		return nil
	}
	chunk := c.pending
	c.pending = c.pending[:0]
	return c.emit(chunk)
}

// chunkReader reads a sequence of chunks as one stream.
type chunkReader struct {
	chunkStore
	names []string
	rest  []byte
}

// Read implements io.Reader.
func (r *chunkReader) Read(p []byte) (n int, err error) {
	for len(r.rest) == 0 {
		if len(r.names) == 0 {
			return 0, io.EOF
		}
		r.rest, err = r.get(r.names[0])
		if err != nil {
			return 0, err
		}
		r.names = r.names[1:]
	}
	n = copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}
