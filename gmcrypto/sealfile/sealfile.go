package sealfile

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

var (
	// ErrCut means that the file is truncated because its writer was interrupted. All data read before the error is
	// authentic.
	ErrCut = errors.New("the sealed file is cut off")
	// ErrDamaged means that a chunk was modified or belongs to another file.
	ErrDamaged = errors.New("the sealed file is damaged")
)

// Sealer encrypts and decrypts chunks with an AEAD; *gmcrypto.Sealer implements it. Both methods append to dst.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

const (
	magic           = "FSSF\x01"
	fileIDBytes     = 16
	headerBytes     = len(magic) + fileIDBytes
	chunkBytes      = 128 << 10
	maxSealOverhead = 512 // bytes that encryption may add to a chunk
	lastChunkFlag   = 1 << 31
)

// chunkAAD generates the associated data that binds each chunk to its file and position.
type chunkAAD struct {
	prefix      []byte // the part before the chunk number
	context     string
	chunkNumber uint64
}

func newChunkAAD(fileID []byte, context string) chunkAAD {
	return chunkAAD{prefix: append([]byte("fengsui sealed file v1"), fileID...), context: context}
}

// next returns the associated data of the next chunk, and advances the chunk number. last marks the file's final chunk,
// so that a truncation can be detected.
func (a *chunkAAD) next(last bool) []byte {
	b := binary.BigEndian.AppendUint64(a.prefix[:len(a.prefix):len(a.prefix)], a.chunkNumber)
	a.chunkNumber++
	if last {
		b = append(b, 1)
	} else {
		b = append(b, 0)
	}
	return append(b, a.context...)
}

// Writer encrypts the data written to it. Close ends the file; without it the file counts as truncated.
type Writer struct {
	w       io.Writer
	sealer  Sealer
	aad     chunkAAD
	pending []byte
	out     []byte
	err     error // first error; nothing is written after it
}

// NewWriter begins an encrypted file. context is authenticated with every chunk, so NewReader must be given the same
// value. Each chunk is one Write to w, so w can make it durable before the next.
func NewWriter(w io.Writer, s Sealer, context string) (*Writer, error) {
	fileID := make([]byte, fileIDBytes)
	if _, err := rand.Read(fileID); err != nil {
		return nil, fmt.Errorf("generating a sealed file ID: %w", err)
	}
	if _, err := w.Write(append([]byte(magic), fileID...)); err != nil {
		return nil, fmt.Errorf("beginning a sealed file: %w", err)
	}
	return &Writer{w: w, sealer: s, aad: newChunkAAD(fileID, context)}, nil
}

// Write implements io.Writer.
func (w *Writer) Write(p []byte) (n int, err error) {
	for len(p) > 0 && w.err == nil {
		if len(w.pending) == chunkBytes {
			w.flush(false)
			continue
		}
		part := p[:min(len(p), chunkBytes-len(w.pending))]
		w.pending = append(w.pending, part...)
		n = n + len(part)
		p = p[len(part):]
	}
	return n, w.err
}

// Flush encrypts and writes the pending data, so that a reader can see it and it survives a power failure. Each flush
// adds about 50 bytes.
func (w *Writer) Flush() error {
	if len(w.pending) > 0 && w.err == nil {
		w.flush(false)
	}
	return w.err
}

// Close writes the last chunk. It does not close the underlying writer.
func (w *Writer) Close() error {
	if w.err == nil {
		w.flush(true)
		if w.err == nil {
			// This call succeeds, but all later calls fail.
			w.err = errors.New("the sealed file is closed")
			return nil
		}
	}
	return w.err
}

func (w *Writer) flush(last bool) {
	// The first four bytes are reserved for the length.
	w.out = w.sealer.Seal(append(w.out[:0], 0, 0, 0, 0), w.pending, w.aad.next(last))
	length := uint32(len(w.out) - 4)
	if last {
		length |= lastChunkFlag
	}
	binary.BigEndian.PutUint32(w.out, length)
	w.pending = w.pending[:0]
	if _, err := w.w.Write(w.out); err != nil {
		w.err = fmt.Errorf("writing a sealed file: %w", err)
	}
}

// Reader decrypts a file written by Writer.
type Reader struct {
	r         io.Reader
	sealer    Sealer
	aad       chunkAAD
	sealed    []byte
	plaintext []byte // the current chunk, decrypted
	unread    []byte // unread part of plaintext
	err       error
}

// NewReader reads the file's header and returns a Reader for its content.
func NewReader(r io.Reader, s Sealer, context string) (*Reader, error) {
	head := make([]byte, headerBytes)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, wrapReadError(err)
	}
	if string(head[:len(magic)]) != magic {
		return nil, fmt.Errorf("%w: invalid header", ErrDamaged)
	}
	return &Reader{r: r, sealer: s, aad: newChunkAAD(head[len(magic):], context)}, nil
}

func wrapReadError(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrCut
	}
	return fmt.Errorf("reading a sealed file: %w", err)
}

// Read implements io.Reader. It returns io.EOF only if the file is complete.
func (r *Reader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.err = r.readChunk()
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// readChunk reads and decrypts the next chunk. For the last chunk it returns io.EOF, which Read reports once the chunk
// is consumed.
func (r *Reader) readChunk() error {
	var head [4]byte
	if _, err := io.ReadFull(r.r, head[:]); err != nil {
		return wrapReadError(err)
	}
	length := binary.BigEndian.Uint32(head[:])
	last := length&lastChunkFlag != 0
	length &^= lastChunkFlag
	if length > chunkBytes+maxSealOverhead {
		return fmt.Errorf("%w: chunk %d has %d bytes", ErrDamaged, r.aad.chunkNumber, length)
	}
	if cap(r.sealed) < int(length) {
		r.sealed = make([]byte, length)
	}
	r.sealed = r.sealed[:length]
	if _, err := io.ReadFull(r.r, r.sealed); err != nil {
		return wrapReadError(err)
	}
	n := r.aad.chunkNumber
	plaintext, err := r.sealer.Open(r.plaintext[:0], r.sealed, r.aad.next(last))
	if err != nil {
		return fmt.Errorf("%w: chunk %d: %w", ErrDamaged, n, err)
	}
	r.plaintext = plaintext
	r.unread = plaintext
	if last {
		return io.EOF
	}
	return nil
}

// Vault encrypts files under one key, for packages that do not handle keys. A file's name is used as its context.
type Vault struct{ Sealer }

// Create begins a sealed file in w.
func (v Vault) Create(w io.Writer, name string) (io.WriteCloser, error) {
	return NewWriter(w, v.Sealer, name)
}

// Unseal returns a reader that decrypts the file in r.
func (v Vault) Unseal(r io.Reader, name string) (io.Reader, error) {
	return NewReader(r, v.Sealer, name)
}
