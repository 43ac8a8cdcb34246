package source

import (
	"errors"
	"fmt"
	"io"

	"fengsui/capture/packet"
)

const (
	// readAhead is the size of one read from a file: large enough to make the cost of system calls negligible, and
	// small enough to leave most of a core's L2 cache to the rules.
	readAhead = 64 << 10
)

// input is a buffered reader that returns slices of its buffer, so that a frame is not copied between the read and the
// decoder. A slice is valid until the next call of peek.
type input struct {
	r    io.Reader
	name string
	buf  []byte
	pos  int   // index of the next unconsumed byte
	end  int   // end of the buffered data
	base int64 // offset in the stream of buf[0]
	err  error // the error that ended reading
}

func newInput(r io.Reader, name string, size int) *input {
	return &input{r: r, name: name, buf: make([]byte, size)}
}

// peek returns the next n bytes without consuming them. It returns io.EOF if there are none, and errTruncated if there
// are fewer. The buffer grows only as bytes arrive, so a false length costs no memory.
func (in *input) peek(n int) ([]byte, error) {
	if in.end-in.pos >= n {
		return in.buf[in.pos : in.pos+n], nil
	}
	return in.fill(n)
}

func (in *input) fill(n int) ([]byte, error) {
	if in.pos > 0 {
		copy(in.buf, in.buf[in.pos:in.end])
		in.base += int64(in.pos)
		in.end -= in.pos
		in.pos = 0
	}
	for emptyReads := 0; in.end < n && in.err == nil; {
		if in.end == len(in.buf) {
			in.buf = append(in.buf, make([]byte, min(len(in.buf), 1<<20))...)
		}
		k, err := in.r.Read(in.buf[in.end:])
		in.end += k
		in.err = err
		emptyReads++
		if k > 0 {
			emptyReads = 0
		} else if emptyReads > 100 {
			in.err = io.ErrNoProgress
		}
	}
	switch {
	case in.end >= n:
		return in.buf[:n], nil
	case !errors.Is(in.err, io.EOF) && !errors.Is(in.err, io.ErrUnexpectedEOF):
		return nil, fmt.Errorf("reading %s at byte %d: %w", in.name, in.base+int64(in.end), in.err)
	case in.end == 0 && errors.Is(in.err, io.EOF):
		return nil, io.EOF
	}
	return nil, errTruncated
}

// skip consumes n bytes that peek has returned.
func (in *input) skip(n int) { in.pos += n }

// buffered returns the unconsumed bytes, for use after peek has failed.
func (in *input) buffered() []byte { return in.buf[in.pos:in.end] }

func (in *input) formatError(format string, args ...any) error {
	return fmt.Errorf("reading %s at byte %d: %w: %s", in.name, in.base+int64(in.pos), ErrFormat,
		fmt.Sprintf(format, args...))
}

func (in *input) linkTypeError(l packet.LinkType) error {
	const hint = "Ethernet, Linux cooked, raw IP, loopback, PPP, Cisco HDLC, 802.11, NFLOG and pflog can be read"
	return fmt.Errorf("reading %s: %w: %s (%d); %s", in.name, ErrLinkType, l, uint16(l), hint)
}
