package syslog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"

	"fengsui/capture/logs"
)

// frame is one RELP frame: a transaction number, a command and data.
type frame struct {
	number    int
	command   string
	data      []byte // valid until the next frame is read
	truncated bool
}

const (
	maxNumberDigits = 9
	commandMax      = 32
)

// reader splits a stream into RELP frames, such as "3 syslog 5 hello\n".
type reader struct {
	r   *bufio.Reader
	buf []byte
}

func newReader(r io.Reader) *reader { return &reader{r: bufio.NewReaderSize(r, 64<<10)} }

func (r *reader) buffered() int { return r.r.Buffered() }

func (r *reader) next() (f frame, err error) {
	var delimiter byte
	f.number, delimiter, err = r.readNumber()
	if err != nil {
		return f, err
	}
	if delimiter != ' ' {
		return f, fmt.Errorf("a command was expected after %d", f.number)
	}
	command, err := r.readCommand()
	if err != nil {
		return f, unexpectedEOF(err)
	}
	f.command = command
	size, delimiter, err := r.readNumber()
	if err != nil {
		return f, unexpectedEOF(err)
	}
	if size > 0 {
		if delimiter != ' ' {
			return f, fmt.Errorf("%d bytes were expected after %q", size, command)
		}
		keep := min(size, logs.FrameMax)
		if cap(r.buf) < keep {
			r.buf = make([]byte, max(keep, 4096))
		}
		f.data = r.buf[:keep]
		f.truncated = size > keep
		if _, err = io.ReadFull(r.r, f.data); err == nil && f.truncated {
			_, err = r.r.Discard(size - keep)
		}
		if err != nil {
			return f, unexpectedEOF(err)
		}
		delimiter, err = r.r.ReadByte()
		if err != nil {
			return f, unexpectedEOF(err)
		}
	}
	if delimiter == ' ' { // some senders write "0 " before the line feed of an empty frame
		delimiter, err = r.r.ReadByte()
		if err != nil {
			return f, unexpectedEOF(err)
		}
	}
	if delimiter != '\n' {
		return f, fmt.Errorf("a line feed was expected after %q", command)
	}
	return f, nil
}

// readNumber reads a decimal number and the byte that follows it.
func (r *reader) readNumber() (n int, delimiter byte, err error) {
	for i := 0; ; i++ {
		c, err := r.r.ReadByte()
		if err != nil {
			if i > 0 {
				err = unexpectedEOF(err)
			}
			return 0, 0, err
		}
		if c < '0' || c > '9' {
			if i == 0 {
				return 0, 0, fmt.Errorf("a number was expected, not %q", c)
			}
			return n, c, nil
		}
		if i == maxNumberDigits {
			return 0, 0, errors.New("a number has too many digits")
		}
		n = n*10 + int(c-'0')
	}
}

func (r *reader) readCommand() (string, error) {
	var b [commandMax]byte
	for i := range b {
		c, err := r.r.ReadByte()
		if err != nil {
			return "", err
		}
		if c == ' ' {
			return string(b[:i]), nil
		}
		b[i] = c
	}
	return "", errors.New("a command is too long")
}

// unexpectedEOF converts io.EOF to io.ErrUnexpectedEOF, for errors in the middle of a frame.
func unexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// appendResponse appends the rsp frame for a transaction number to dst.
func appendResponse(dst []byte, number int, text string) []byte {
	dst = strconv.AppendInt(dst, int64(number), 10)
	dst = append(dst, " rsp "...)
	dst = strconv.AppendInt(dst, int64(len(text)), 10)
	if text != "" {
		dst = append(append(dst, ' '), text...)
	}
	return append(dst, '\n')
}
