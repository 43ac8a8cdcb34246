package sealfile

import (
	"errors"
	"io"
	"sync"
)

const lengthBytes = 4

// readerAt decrypts the chunk that holds an offset. It keeps the last one, because most reads follow each other.
type readerAt struct {
	file      io.ReaderAt
	stride    int64 // of a full chunk in the file
	lastIndex int64

	mu     sync.Mutex
	chunk  *Reader
	loaded int64 // the index of the chunk, or -1
}

// NewSectionReader gives random access to the content of a file of the given size, which must have been written
// without Flush. The result's ReadAt is safe for concurrent use.
func NewSectionReader(file io.ReaderAt, size int64, s Sealer, context string) (*io.SectionReader, error) {
	chunk, err := NewReader(io.NewSectionReader(file, 0, size), s, context)
	if err != nil {
		return nil, err
	}
	stride := int64(lengthBytes + chunkBytes + len(s.Seal(nil, nil, nil)))
	r := &readerAt{file: io.NewSectionReader(file, 0, size), stride: stride, chunk: chunk, loaded: -1}
	r.lastIndex = (size - int64(headerBytes) - 1) / stride
	if err := r.loadChunk(r.lastIndex); err != nil {
		return nil, err
	}
	return io.NewSectionReader(r, 0, r.lastIndex*chunkBytes+int64(len(chunk.plaintext))), nil
}

func (r *readerAt) loadChunk(index int64) error {
	if index == r.loaded {
		return nil
	}
	r.loaded = -1
	r.chunk.r = io.NewSectionReader(r.file, int64(headerBytes)+index*r.stride, r.stride)
	r.chunk.aad.chunkNumber = uint64(index)
	err := r.chunk.readChunk()
	isLast := errors.Is(err, io.EOF)
	switch {
	case err != nil && !isLast:
		return err
	case index == r.lastIndex && !isLast:
		return ErrCut
	case index < r.lastIndex && (isLast || len(r.chunk.plaintext) != chunkBytes):
		return ErrDamaged
	}
	r.loaded = index
	return nil
}

// ReadAt relies on the SectionReader around it, which never reads beyond the content.
func (r *readerAt) ReadAt(p []byte, offset int64) (n int, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n < len(p) {
		at := offset + int64(n)
		if err := r.loadChunk(at / chunkBytes); err != nil {
			return n, err
		}
		n += copy(p[n:], r.chunk.plaintext[at%chunkBytes:])
	}
	return n, nil
}
