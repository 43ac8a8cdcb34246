package blob

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"sync"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// A blob's file is a sequence of separately encrypted pieces, which allows random access.
const (
	pieceBytes  = wire.BlobPieceBytes
	sealedBytes = pieceBytes + gmcrypto.SealOverhead
)

func pieceAAD(index int64) []byte {
	return binary.BigEndian.AppendUint64([]byte("blob piece "), uint64(index))
}

// File is a blob that is open for reading.
type File struct {
	*io.SectionReader
	io.Closer
}

// reader decrypts a blob's file.
type reader struct {
	file   *os.File
	sealer *gmcrypto.Sealer

	mu     sync.Mutex
	sealed [sealedBytes]byte
	piece  []byte // the most recently decrypted piece
	index  int64
}

// ReadAt implements io.ReaderAt.
func (r *reader) ReadAt(p []byte, offset int64) (n int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n < len(p) {
		index := (offset + int64(n)) / pieceBytes
		skip := (offset + int64(n)) % pieceBytes
		if r.piece == nil || index != r.index {
			size, err := r.file.ReadAt(r.sealed[:], index*sealedBytes)
			if err != nil && !errors.Is(err, io.EOF) {
				return n, err
			}
			r.index = index
			r.piece, err = r.sealer.Open(r.piece[:0], r.sealed[:size], pieceAAD(index))
			if err != nil {
				return n, fmt.Errorf("read piece %d of %s: %w", index, r.file.Name(), err)
			}
		}
		if skip >= int64(len(r.piece)) {
			return n, io.ErrUnexpectedEOF
		}
		n += copy(p[n:], r.piece[skip:])
	}
	return n, nil
}

// writer adds pieces to a file.
type writer struct {
	file   *os.File
	sealer *gmcrypto.Sealer
	sum    hash.Hash
	size   int64
	sealed []byte
}

// resumeWriter returns a writer that continues after the last complete piece of f. It truncates the rest, which a power
// failure may have corrupted.
func resumeWriter(f *os.File, sealer *gmcrypto.Sealer) (*writer, error) {
	w := &writer{file: f, sealer: sealer, sum: gmcrypto.NewSM3()}
	r := &reader{file: f, sealer: sealer}
	piece := make([]byte, pieceBytes)
	for ; ; w.size += pieceBytes {
		if n, _ := r.ReadAt(piece, w.size); n < pieceBytes {
			return w, f.Truncate(w.size / pieceBytes * sealedBytes)
		}
		w.sum.Write(piece)
	}
}

func (w *writer) add(piece []byte) error {
	index := w.size / pieceBytes
	w.sealed = w.sealer.Seal(w.sealed[:0], piece, pieceAAD(index))
	if _, err := w.file.WriteAt(w.sealed, index*sealedBytes); err != nil {
		return fmt.Errorf("store a blob: %w", err)
	}
	w.sum.Write(piece)
	w.size += int64(len(piece))
	return nil
}

func (w *writer) ref() Ref { return Ref{[32]byte(w.sum.Sum(nil)), w.size} }
