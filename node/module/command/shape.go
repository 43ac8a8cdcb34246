package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"fengsui/analyze/document"
)

// These are the output formats that -o accepts.
const (
	FormatTable = "table"
	FormatJSON  = "json"
	FormatJSONL = "jsonl"
	FormatCSV   = "csv"
)

// Formats lists all output formats.
var Formats = []string{FormatTable, FormatJSON, FormatJSONL, FormatCSV}

// shape describes the structure of a command's --json output, so that it can be converted to an -o format.
type shape struct {
	list   bool
	member string // the member of the printed object that holds the rows
	stream bool
}

// Rows declares that the output is a list. Its rows are in the given member of the object that --json prints or, if
// member is "", are the printed objects themselves. Rows("") is implied by PrintAll, by printing an array, and by a
// command named "… list". Call Rows before printing.
func (f *Flags) Rows(member string) {
	f.Env.session.shape.list = true
	f.Env.session.shape.member = member
}

// Stream declares that the command prints until it is interrupted: always, or when one of the named flags is given.
// Then -o json means jsonl, and csv is refused. A command named "… tail" needs no declaration. Call it before the flags
// are read.
func (f *Flags) Stream(flags ...string) {
	f.streamFlags = flags
	f.Env.session.shape.stream = len(flags) == 0
}

// Format returns the machine-readable format chosen with -o. It returns "" for a table and for --json.
func (e Env) Format() string {
	if e.session == nil || e.session.shaper == nil {
		return ""
	}
	return e.session.shaper.format
}

// maxBufferedBytes limits the size of one JSON value, and the total size of a CSV table, whose columns are known only
// after the last row.
const maxBufferedBytes = 256 << 20

// shaper converts a command's --json output to an -o format. It works on bytes, so that it is independent of the
// encoder. Output that is not JSON, such as an exported file, passes through unchanged.
type shaper struct {
	out      io.Writer
	format   string
	shape    *shape
	terminal bool

	mu            sync.Mutex
	pending       []byte // an incomplete value
	passthrough   bool
	values        int
	rows          int
	buffered      []json.RawMessage // csv: all rows; json: the first row, until a second one arrives
	bufferedBytes int
	arrayOpen     bool // the opening bracket was written
}

func (s *shaper) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.passthrough {
		return s.out.Write(p)
	}
	s.pending = append(s.pending, p...)
	if len(s.pending) > maxBufferedBytes {
		return 0, errTooLarge
	}
	if bytes.IndexByte(p, '\n') < 0 {
		return len(p), nil
	}
	return len(p), s.drain(false)
}

var errTooLarge = fmt.Errorf("the answer is larger than %d MiB: ask for less, or use -o jsonl", maxBufferedBytes>>20)

// drain converts the complete JSON values in pending. An incomplete value waits for more input unless atEnd is set. Any
// other text switches the shaper to passthrough.
func (s *shaper) drain(atEnd bool) error {
	for {
		text := bytes.TrimLeft(s.pending, jsonSpace)
		if len(text) == 0 {
			return nil
		}
		var value json.RawMessage
		err := errors.ErrUnsupported
		// Only an object, an array or null ('n') counts as JSON output.
		if text[0] == '{' || text[0] == '[' || text[0] == 'n' {
			err = json.NewDecoder(bytes.NewReader(text)).Decode(&value)
		}
		switch {
		case errors.Is(err, io.ErrUnexpectedEOF) && !atEnd:
			return nil
		case err != nil:
			return s.startPassthrough()
		}
		s.pending = bytes.TrimPrefix(text[len(value):], []byte("\n"))
		if err := s.addValue(value); err != nil {
			return err
		}
	}
}

func (s *shaper) startPassthrough() error {
	s.passthrough = true
	if s.values > 0 {
		if err := s.finish(); err != nil {
			return err
		}
	}
	_, err := s.out.Write(s.pending)
	return err
}

// addValue adds the rows of one printed value. An array gives a row for each element, null gives none, and any other
// value is one row.
func (s *shaper) addValue(v json.RawMessage) error {
	s.values++
	if s.shape.member != "" && v[0] == '{' {
		var members map[string]json.RawMessage
		if err := json.Unmarshal(v, &members); err != nil {
			return err
		}
		v = members[s.shape.member]
		if v == nil { // omitted when empty
			return nil
		}
	}
	if v[0] != '[' && v[0] != 'n' {
		return s.addRow(v)
	}
	s.shape.list = true
	var rows []json.RawMessage
	err := json.Unmarshal(v, &rows)
	for i := 0; err == nil && i < len(rows); i++ {
		err = s.addRow(rows[i])
	}
	return err
}

func (s *shaper) addRow(v json.RawMessage) error {
	var line bytes.Buffer
	if err := json.Compact(&line, v); err != nil {
		return err
	}
	s.rows++
	compact := []byte(document.EscapeControls(line.String()))
	if s.format == FormatJSONL || s.shape.stream {
		_, err := s.out.Write(append(compact, '\n'))
		return err
	}
	s.buffered = append(s.buffered, compact)
	s.bufferedBytes += len(compact)
	if s.bufferedBytes > maxBufferedBytes {
		return errTooLarge
	}
	if s.format == FormatJSON && s.rows > 1 {
		return s.flushArrayElements()
	}
	return nil
}

// flushArrayElements writes the buffered rows as elements of a JSON array.
func (s *shaper) flushArrayElements() error {
	for _, row := range s.buffered {
		before := ",\n"
		if !s.arrayOpen {
			before = "[\n"
			s.arrayOpen = true
		}
		if _, err := s.out.Write(append([]byte(before), row...)); err != nil {
			return err
		}
	}
	s.buffered = nil
	s.bufferedBytes = 0
	return nil
}

// finish writes the buffered rows. JSON lines and streams have none, because addRow writes them at once. In the json
// format, a single row is written without brackets unless the output is a list.
func (s *shaper) finish() (err error) {
	switch {
	case s.format == FormatJSONL || s.shape.stream:
	case s.format == FormatCSV:
		err = writeCSV(s.out, s.buffered, s.terminal)
	case s.rows == 0 && s.shape.list:
		_, err = io.WriteString(s.out, "[]\n")
	case s.rows == 1 && !s.shape.list:
		_, err = s.out.Write(append(s.buffered[0], '\n'))
	case s.rows > 0:
		if err = s.flushArrayElements(); err == nil {
			_, err = io.WriteString(s.out, "\n]\n")
		}
	}
	return err
}

// close writes the remaining output. It writes nothing for a command that failed without output, so that scripts do not
// mistake the failure for an empty list.
func (s *shaper) close(failed bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	if !s.passthrough {
		err = s.drain(true)
	}
	if err == nil && !s.passthrough && (!failed || s.values > 0) {
		err = s.finish()
	}
	s.passthrough = true
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	return nil
}
