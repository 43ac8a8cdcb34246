// Package logfile splits a log file into records. It detects compression from the content, converts UTF-16 to UTF-8,
// drops byte order marks and runs of NUL bytes, and splits at line ends or, in a Windows XML export, around each Event
// element. A file that is not text is rejected with an error that names its type.
//
// Other encodings, such as GB 18030, pass through unchanged, because they are detected later for each line.
package logfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
)

const readBytes = 64 << 10

// Reader reads the records of a file, or of all files in an archive.
type Reader struct {
	// Max is the length at which records are truncated; 0 means logs.FrameMax. Set it before the first call of Next.
	Max int

	archive    *Archive
	name       string
	src        io.Reader
	splitter   Splitter
	buf        []byte
	offset     int
	readErr    error // last error from src
	truncated  bool
	skippedErr error // error for the first member that is not text
}

// NewReader returns a Reader for r. It fails if r is neither text nor a readable archive.
func NewReader(r io.Reader) (*Reader, error) {
	out := &Reader{archive: NewArchive(r)}
	if err := out.openNext(); errors.Is(err, io.EOF) {
		out.readErr = io.EOF
	} else if err != nil {
		return nil, err
	}
	return out, nil
}

// openNext advances to the next archive member that is text. A plain file counts as an archive with one member. Members
// that are not text are skipped. At the end of the archive, openNext returns the error of the first skipped member
// instead of io.EOF.
func (r *Reader) openNext() error {
	for {
		name, src, err := r.archive.Next()
		if errors.Is(err, io.EOF) && r.skippedErr != nil {
			return r.skippedErr
		}
		if err != nil {
			return err
		}
		text, form, err := detectForm(src)
		if err == nil {
			r.name = name
			r.src = text
			r.splitter = Splitter{Form: form}
			r.buf = r.buf[:0]
			r.offset = 0
			r.readErr = nil
			return nil
		}
		if !errors.Is(err, ErrUnreadable) {
			return wrapMemberError(name, err)
		}
		if r.skippedErr == nil {
			r.skippedErr = wrapMemberError(name, err)
		}
	}
}

func wrapMemberError(member string, err error) error {
	if member == "" {
		return err
	}
	return fmt.Errorf("%s: %w", member, err)
}

// detectForm skips leading NUL bytes and detects the Form (encoding and line ends) of the remaining data. It also
// returns a reader for that data.
func detectForm(src io.Reader) (io.Reader, Form, error) {
	buffered := bufio.NewReaderSize(src, readBytes)
	for {
		head, err := buffered.Peek(HeadBytes)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, Form{}, err
		}
		if n := LeadingNULs(head); n > 0 {
			_, _ = buffered.Discard(n) // cannot fail, as the bytes are buffered
			continue
		}
		form, err := Detect(head)
		return buffered, form, err
	}
}

// Next returns the next record, or io.EOF at the end. The record is valid until the next call. Empty lines are skipped.
func (r *Reader) Next() ([]byte, error) {
	for {
		r.splitter.Max = r.Max
		r.splitter.expectsMore = r.readErr == nil
		ended := errors.Is(r.readErr, io.EOF)
		n, record, cut := r.splitter.Split(r.buf[r.offset:], ended)
		r.offset = r.offset + n
		r.truncated = cut
		switch {
		case len(record) > 0:
			return record, nil
		case n > 0:
			continue // only separators or skipped data were consumed
		case ended:
			if err := r.openNext(); err != nil {
				return nil, err
			}
		case r.readErr != nil:
			return nil, wrapMemberError(r.name, r.readErr)
		default:
			// The splitter needs more data. Move the unconsumed bytes to the front of the buffer, and read after them.
			r.buf = slices.Grow(append(r.buf[:0], r.buf[r.offset:]...), readBytes)
			r.offset = 0
			n, r.readErr = r.src.Read(r.buf[len(r.buf):cap(r.buf)])
			r.buf = r.buf[:len(r.buf)+n]
		}
	}
}

// Cut reports whether the last record was longer than Max and was truncated.
func (r *Reader) Cut() bool { return r.truncated }

// Unpack returns the text of r as one decompressed stream, without a byte order mark and with UTF-16 converted to
// UTF-8. A line feed replaces each run of NUL bytes and separates the files of an archive. An EVTX file, the binary
// Windows event log, is only decompressed.
func Unpack(r io.Reader) (io.Reader, error) {
	u := &unpacker{archive: NewArchive(r), buf: make([]byte, readBytes)}
	u.err = u.openNext()
	if u.err != nil && !errors.Is(u.err, io.EOF) {
		return nil, u.err
	}
	return u, nil
}

// unpacker is the reader that Unpack returns. pending is the part of the last read into buf that has not been returned
// yet. inNULRun is set if the last byte read was a NUL.
type unpacker struct {
	archive      *Archive
	src          io.Reader
	isEVTX       bool
	inNULRun     bool
	buf, pending []byte
	err          error
}

func (u *unpacker) openNext() error {
	name, src, err := u.archive.Next()
	if err != nil {
		return err
	}
	text, form, err := detectForm(src)
	u.isEVTX = errors.Is(err, errEVTX)
	if err != nil && !u.isEVTX {
		return wrapMemberError(name, err)
	}
	u.src = text
	if !u.isEVTX {
		u.src = form.newTextReader(text)
	}
	return nil
}

// Read implements io.Reader.
func (u *unpacker) Read(p []byte) (int, error) {
	for len(u.pending) == 0 {
		if u.err != nil {
			return 0, u.err
		}
		n, err := u.src.Read(u.buf)
		u.pending = u.buf[:n]
		if !u.isEVTX {
			u.replaceNULRuns()
		}
		u.err = err
		if errors.Is(err, io.EOF) {
			wasEVTX := u.isEVTX
			u.err = u.openNext()
			if u.err == nil && !wasEVTX {
				u.pending = append(u.pending, '\n')
			}
		}
	}
	n := copy(p, u.pending)
	u.pending = u.pending[n:]
	return n, nil
}

func (u *unpacker) replaceNULRuns() {
	if bytes.IndexByte(u.pending, 0) < 0 {
		// Any byte other than NUL ends a run, but an empty read does not.
		u.inNULRun = u.inNULRun && len(u.pending) == 0
		return
	}
	cleaned := u.pending[:0]
	for _, c := range u.pending {
		if c != 0 {
			cleaned = append(cleaned, c)
		} else if !u.inNULRun {
			cleaned = append(cleaned, '\n')
		}
		u.inNULRun = c == 0
	}
	u.pending = cleaned
}
