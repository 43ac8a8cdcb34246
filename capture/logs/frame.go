package logs

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"syscall"

	"fengsui/capture/event"
)

// FrameMax is the maximum line length. A longer line is truncated and counted, and its remainder is skipped.
const FrameMax = event.TextMax

// ErrFrame is returned when a frame does not begin with the expected length.
var ErrFrame = errors.New("a length was expected")

// Framing is the way that lines are delimited in a stream.
type Framing uint8

// Framings of syslog over TCP (RFC 6587).
const (
	Unknown Framing = iota // detected from the next bytes
	Lines                  // each ends with a line feed
	Counted                // each begins with its length
)

// Frames splits a stream into lines. It detects which of the two syslog framings is in use from the first bytes, and
// again after an error.
type Frames struct {
	Framing        Framing
	r              *bufio.Reader
	nulEndsMessage bool   // a NUL may end a message too, as in syslog
	buf            []byte // a line that does not fit the reader's buffer
}

// NewFrames returns a Frames that reads from r. Syslog inputs pass Unknown, which also allows a NUL to end a message.
func NewFrames(r io.Reader, framing Framing) *Frames {
	return &Frames{Framing: framing, nulEndsMessage: framing == Unknown, r: bufio.NewReaderSize(r, 64<<10)}
}

// Buffered returns the number of buffered bytes. If it is 0, Next may block.
func (f *Frames) Buffered() int { return f.r.Buffered() }

// Next returns the next line without its terminator, and skips empty lines. The line is valid until the next call, and
// cut reports whether it was truncated. With ErrFrame, line holds the skipped bytes and reading can continue.
func (f *Frames) Next() (line []byte, cut bool, err error) {
	for {
		if f.Framing == Unknown {
			f.Framing, err = f.detectFraming()
			if err != nil {
				return nil, false, err
			}
		}
		if f.Framing == Counted {
			line, cut, err = f.readCounted()
		} else {
			line, cut, err = f.readLine()
		}
		if len(line) > 0 || err != nil {
			return line, cut, err
		}
	}
}

// maxLengthDigits is the maximum number of digits in a length prefix.
const maxLengthDigits = 9

// detectFraming peeks at the next bytes. Digits followed by a space and '<' are a length prefix.
func (f *Frames) detectFraming() (Framing, error) {
	for n := 1; ; n++ {
		b, err := f.r.Peek(n)
		if err != nil {
			if len(b) > 0 && errors.Is(err, io.EOF) {
				return Lines, nil
			}
			return Unknown, err
		}
		c := b[n-1]
		if c >= '0' && c <= '9' && n <= maxLengthDigits {
			continue // this may still be a length prefix, so look at the next byte
		}
		if c == ' ' && n > 1 {
			b, err = f.r.Peek(n + 1)
			if err == nil && b[n] == '<' {
				return Counted, nil
			}
		}
		return Lines, nil
	}
}

// readCounted reads a frame that consists of a decimal length, a space, and that many bytes. If the length is invalid,
// it returns the rest of the line with ErrFrame, and the framing is detected anew.
func (f *Frames) readCounted() (line []byte, cut bool, err error) {
	size, digits := 0, 0
	for {
		c, err := f.r.ReadByte()
		if err != nil {
			return nil, false, err
		}
		if c == ' ' && digits > 0 {
			break
		}
		if digits == 0 && (c == '\n' || c == '\r' || c == 0) { // skip a line end that follows the previous frame
			continue
		}
		if c < '0' || c > '9' || digits == maxLengthDigits {
			f.Framing = Unknown
			_ = f.r.UnreadByte() // cannot fail directly after ReadByte
			line, _, err = f.readLine()
			if err == nil {
				err = ErrFrame
			}
			return line, false, err
		}
		size = size*10 + int(c-'0')
		digits++
	}
	keep := min(size, FrameMax)
	if cap(f.buf) < keep {
		f.buf = make([]byte, max(keep, 4096))
	}
	line = f.buf[:keep]
	if _, err = io.ReadFull(f.r, line); err != nil {
		return nil, false, asUnexpectedEOF(err)
	}
	if size > keep {
		if _, err = f.r.Discard(size - keep); err != nil {
			return line, true, asUnexpectedEOF(err)
		}
	}
	return trimEnd(line), size > keep, nil
}

// asUnexpectedEOF converts an EOF or a connection reset inside a frame to io.ErrUnexpectedEOF.
func asUnexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	if errors.Is(err, syscall.ECONNRESET) {
		return fmt.Errorf("%w: %w", io.ErrUnexpectedEOF, err)
	}
	return err
}

// readLine reads up to a line feed.
func (f *Frames) readLine() (line []byte, cut bool, err error) {
	line, err = f.readSlice()
	if err == nil {
		return trimEnd(line), false, nil
	}
	// The line is longer than the reader's buffer, or the read failed. Collect up to FrameMax bytes of it in f.buf.
	f.buf = f.buf[:0]
	for {
		spaceLeft := FrameMax - len(f.buf)
		if len(line) > spaceLeft {
			// The line does not count as truncated if only its terminator is lost.
			cut = cut || len(trimEnd(line)) > spaceLeft
			line = line[:spaceLeft]
		}
		f.buf = append(f.buf, line...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			break
		}
		line, err = f.readSlice()
	}
	if errors.Is(err, io.EOF) && len(f.buf) > 0 {
		err = nil // the last line may lack its end
	}
	return trimEnd(f.buf), cut, err
}

// readSlice is like bufio.Reader.ReadSlice, but in syslog a message may end with a line feed or a NUL.
func (f *Frames) readSlice() ([]byte, error) {
	if !f.nulEndsMessage {
		return f.r.ReadSlice('\n')
	}
	searched := 0 // buffered bytes that are known to hold no terminator
	for {
		_, err := f.r.Peek(searched + 1) // waits for at least one more byte
		b, _ := f.r.Peek(f.r.Buffered())
		end := messageEnd(b, searched)
		// Without a terminator, return the buffered bytes with the read error, or else wait for more.
		switch {
		case end > 0:
			err = nil
		case err != nil:
			end = len(b)
		default:
			searched = len(b)
			continue
		}
		_, _ = f.r.Discard(end) // cannot fail, because these bytes are buffered
		return b[:end], err
	}
}

// messageEnd returns the length of the first message in b, including its terminator, or 0 if it is incomplete. The
// search starts at from. Python's SysLogHandler and others end each message with a NUL (RFC 6587, 3.4.2), and may have
// line feeds inside it. A NUL in the middle of text does not end a message.
func messageEnd(b []byte, from int) int {
	// end is the result if no NUL ends the message, and limit bounds the search for a NUL.
	end, limit := 0, len(b)
	if lineFeed := bytes.IndexByte(b[from:], '\n'); lineFeed >= 0 {
		end = from + lineFeed + 1
		limit = end
		// A syslog message begins with a priority, such as <13>. If this message has one and the next line does not,
		// that line may continue the message, as in a stack trace. Extend the search for a NUL up to the next line that
		// has a priority.
		if b[0] == '<' && end < len(b) && b[end] != '<' {
			limit = len(b)
			if next := bytes.Index(b[end:], []byte("\n<")); next >= 0 {
				limit = end + next
			}
		}
	}
	at := from
	for {
		nul := bytes.IndexByte(b[at:limit], 0)
		if nul < 0 {
			return end
		}
		at += nul + 1
		// A NUL ends the message only at the end of b, or before the next priority, such as <13>.
		if at == len(b) {
			return at
		}
		if b[at] == '<' && (at+1 == len(b) || isASCIIDigit(b[at+1])) {
			return at
		}
	}
}

func trimEnd(b []byte) []byte {
	for len(b) > 0 && (b[len(b)-1] == '\n' || b[len(b)-1] == '\r' || b[len(b)-1] == 0) {
		b = b[:len(b)-1]
	}
	return b
}
