package source

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// stream is a capture that is read once, while it arrives.
type stream struct {
	fileSource
	file *openedFile
}

// PcapStream returns a source that reads a capture from in, in any format that PcapFile reads. It reads the header at
// once, so that invalid input is rejected before anything is started. More than bytesMax bytes after decompression are
// an error. Call release when the source is no longer used.
func PcapStream(name string, in io.Reader, bytesMax int64) (src Source, release func(), err error) {
	plain, release, err := decompress(in, name)
	if err != nil {
		return nil, nil, err
	}
	s := &stream{}
	r, err := newReader(&boundedReader{r: plain, left: bytesMax, limit: bytesMax}, name, &s.counts, readAhead)
	if err != nil {
		release()
		return nil, nil, err
	}
	s.file = &openedFile{r: r, iface: name}
	return s, release, nil
}

// Run implements Source.
func (s *stream) Run(ctx context.Context, emit func(*Frame) error) error {
	defer s.counts.publish()
	clock := pacer{disabled: true} // frames are delivered at once, and not at their captured pace
	for ctx.Err() == nil {
		err := s.advance(s.file)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = s.deliver(ctx, &s.file.f, &clock, emit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

type boundedReader struct {
	r           io.Reader
	left, limit int64
}

func (b *boundedReader) Read(p []byte) (int, error) {
	if b.left < 0 {
		return 0, fmt.Errorf("the capture unpacks to more than %d MiB", b.limit>>20)
	}
	n, err := b.r.Read(p[:min(int64(len(p)), b.left+1)])
	b.left -= int64(n)
	return n, err
}
