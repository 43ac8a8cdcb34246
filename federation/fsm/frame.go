package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"fengsui/gmcrypto"
)

// digestChain is the running SM3 digest of a framed stream. The stream is a sequence of frames (u32 length 1..262144,
// bytes), terminated by u32 0, the u64 number of content bytes and the 32-byte digest. The digest starts from a label
// and a header, absorbs one frame (with its length) at a time, and ends with the terminator. Neither side therefore
// buffers more than one frame.
type digestChain [32]byte

// Sizes of the fields of a framed stream.
const (
	frameLengthBytes  = 4  // the length that precedes each frame
	streamTotalBytes  = 8  // the number of content bytes, in the terminator
	streamDigestBytes = 32 // the digest, in the terminator
)

func newDigestChain(label string, header []byte) digestChain {
	return gmcrypto.SM3([]byte(label), header)
}

func (c *digestChain) add(parts ...[]byte) {
	*c = gmcrypto.SM3(append([][]byte{c[:]}, parts...)...)
}

// frameWriter splits its input into frames. If w is nil, it only computes the digest.
type frameWriter struct {
	w     io.Writer
	sum   digestChain
	buf   []byte
	total uint64
}

// newFrameWriter returns a writer whose digest continues from sum. The first 4 bytes of its buffer are reserved for the
// frame's length.
func newFrameWriter(w io.Writer, sum digestChain) *frameWriter {
	return &frameWriter{w: w, sum: sum, buf: make([]byte, frameLengthBytes, frameLengthBytes+frameBytesMax)}
}

func (f *frameWriter) Write(p []byte) (int, error) {
	n := len(p)
	for len(p) > 0 {
		take := min(len(p), frameLengthBytes+frameBytesMax-len(f.buf))
		f.buf = append(f.buf, p[:take]...)
		p = p[take:]
		if len(f.buf) == frameLengthBytes+frameBytesMax {
			if err := f.flush(); err != nil {
				return 0, err
			}
		}
	}
	return n, nil
}

func (f *frameWriter) flush() error {
	content := len(f.buf) - frameLengthBytes
	if content == 0 {
		return nil
	}
	binary.BigEndian.PutUint32(f.buf, uint32(content))
	f.sum.add(f.buf)
	f.total += uint64(content)
	if f.w != nil {
		if _, err := f.w.Write(f.buf); err != nil {
			return err
		}
	}
	f.buf = f.buf[:frameLengthBytes]
	return nil
}

// finish writes the terminator and returns the digest.
func (f *frameWriter) finish() ([32]byte, error) {
	if err := f.flush(); err != nil {
		return [32]byte{}, err
	}
	// The terminator starts with a zero frame length, followed by the total.
	zeroLength := make([]byte, frameLengthBytes, frameLengthBytes+streamTotalBytes)
	end := binary.BigEndian.AppendUint64(zeroLength, f.total)
	f.sum.add(end)
	if f.w != nil {
		if _, err := f.w.Write(append(end, f.sum[:]...)); err != nil {
			return [32]byte{}, err
		}
	}
	return f.sum, nil
}

// errTruncated means that the stream ended before its terminator.
var errTruncated = fmt.Errorf("%w: the stream ends before its digest", ErrCorrupt)

// frameReader reads the content of a framed stream. It returns io.EOF only after the
// digest has matched; everything it returned before must be thrown away if it does not.
type frameReader struct {
	r     io.Reader
	sum   digestChain
	buf   []byte // the current frame with its length
	rest  []byte // unread part of buf
	total uint64
	err   error // sticky
}

func newFrameReader(r io.Reader, sum digestChain) *frameReader {
	return &frameReader{r: r, sum: sum, buf: make([]byte, frameLengthBytes+frameBytesMax)}
}

func (f *frameReader) Read(p []byte) (int, error) {
	for len(f.rest) == 0 {
		if f.err == nil {
			f.err = f.next()
		}
		if f.err != nil {
			return 0, f.err
		}
	}
	n := copy(p, f.rest)
	f.rest = f.rest[n:]
	return n, nil
}

func (f *frameReader) next() error {
	if err := readFull(f.r, f.buf[:frameLengthBytes]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(f.buf)
	if n > frameBytesMax {
		return fmt.Errorf("%w: frame of %d bytes after byte %d, at most %d", ErrCorrupt, n, f.total, frameBytesMax)
	}
	if n == 0 {
		return f.verify()
	}
	frame := f.buf[:frameLengthBytes+n]
	if err := readFull(f.r, frame[frameLengthBytes:]); err != nil {
		return err
	}
	f.sum.add(frame)
	f.total += uint64(n)
	f.rest = frame[frameLengthBytes:]
	return nil
}

// verify reads the terminator, checks the length and the digest, and makes sure that no data follows.
func (f *frameReader) verify() error {
	// end holds the total, the digest, and one more byte that detects trailing data.
	const digestEnd = streamTotalBytes + streamDigestBytes
	var end [digestEnd + 1]byte
	if err := readFull(f.r, end[:digestEnd]); err != nil {
		return err
	}
	f.sum.add(f.buf[:frameLengthBytes], end[:streamTotalBytes])
	if total := binary.BigEndian.Uint64(end[:]); total != f.total {
		return fmt.Errorf("%w: %d content bytes where %d were announced", ErrCorrupt, f.total, total)
	}
	if [32]byte(end[streamTotalBytes:digestEnd]) != f.sum {
		return fmt.Errorf("%w: the SM3 digest over %d bytes differs", ErrCorrupt, f.total)
	}
	if n, err := io.ReadFull(f.r, end[digestEnd:]); n != 0 {
		return fmt.Errorf("%w: bytes follow the digest", ErrCorrupt)
	} else if !errors.Is(err, io.EOF) {
		return err
	}
	return io.EOF
}

func readFull(r io.Reader, p []byte) error {
	_, err := io.ReadFull(r, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errTruncated
	}
	return err
}
