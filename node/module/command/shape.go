package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"fengsui/analyze/document/usertext"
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

// outputShape describes the structure of a command's --json output, so that it can be converted to an -o format.
type outputShape struct {
	list   bool   // the output is a list, even if it has one row or none
	member string // the member of the printed object that holds the rows
	stream bool   // the command prints until it is interrupted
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
	// Without flags, the command always streams. Otherwise that is decided once the flags have been parsed.
	f.Env.session.shape.stream = len(flags) == 0
}

// Format returns the machine-readable format chosen with -o. It returns "" for a table and for --json.
func (e Env) Format() string {
	if e.session == nil || e.session.converter == nil {
		return ""
	}
	return e.session.converter.format
}

// maxBufferedBytes limits the size of one JSON value, and the total size of a CSV table, whose columns are known only
// after the last row.
const maxBufferedBytes = 256 << 20

// formatConverter converts a command's --json output to an -o format. It works on bytes, so that it is independent of
// the encoder. Output that is not JSON, such as an exported file, passes through unchanged.
type formatConverter struct {
	out        io.Writer
	format     string
	shape      *outputShape
	toTerminal bool

	mu            sync.Mutex
	pending       []byte // an incomplete value
	passthrough   bool
	valueCount    int
	rowCount      int
	buffered      []json.RawMessage // csv: all rows; json: the first row, until a second one arrives
	bufferedBytes int
	arrayOpen     bool // the opening bracket was written
}

func (c *formatConverter) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.passthrough {
		return c.out.Write(p)
	}
	c.pending = append(c.pending, p...)
	if len(c.pending) > maxBufferedBytes {
		return 0, errTooLarge
	}
	if bytes.IndexByte(p, '\n') < 0 {
		return len(p), nil
	}
	return len(p), c.drain(false)
}

var errTooLarge = fmt.Errorf("the answer is larger than %d MiB: ask for less, or use -o jsonl", maxBufferedBytes>>20)

// drain converts the complete JSON values in pending. An incomplete value waits for more input unless atEnd is set. Any
// other text switches the converter to passthrough.
func (c *formatConverter) drain(atEnd bool) error {
	for {
		text := bytes.TrimLeft(c.pending, jsonSpace)
		if len(text) == 0 {
			return nil
		}
		// Only an object, an array or null ('n') counts as JSON output.
		if text[0] != '{' && text[0] != '[' && text[0] != 'n' {
			return c.startPassthrough()
		}
		var value json.RawMessage
		err := json.NewDecoder(bytes.NewReader(text)).Decode(&value)
		switch {
		case errors.Is(err, io.ErrUnexpectedEOF) && !atEnd:
			return nil
		case err != nil:
			return c.startPassthrough()
		}
		c.pending = bytes.TrimPrefix(text[len(value):], []byte("\n"))
		if err := c.addValue(value); err != nil {
			return err
		}
	}
}

func (c *formatConverter) startPassthrough() error {
	c.passthrough = true
	if c.valueCount > 0 {
		if err := c.finish(); err != nil {
			return err
		}
	}
	_, err := c.out.Write(c.pending)
	return err
}

// addValue adds the rows of one printed value. An array gives a row for each element, null gives none, and any other
// value is one row.
func (c *formatConverter) addValue(v json.RawMessage) error {
	c.valueCount++
	if c.shape.member != "" && v[0] == '{' {
		var members map[string]json.RawMessage
		if err := json.Unmarshal(v, &members); err != nil {
			return err
		}
		v = members[c.shape.member]
		if v == nil { // the command omits the member if it has no rows
			return nil
		}
	}
	// The value is neither an array nor null.
	if v[0] != '[' && v[0] != 'n' {
		return c.addRow(v)
	}
	c.shape.list = true
	var rows []json.RawMessage
	err := json.Unmarshal(v, &rows)
	for i := 0; err == nil && i < len(rows); i++ {
		err = c.addRow(rows[i])
	}
	return err
}

func (c *formatConverter) addRow(v json.RawMessage) error {
	var line bytes.Buffer
	if err := json.Compact(&line, v); err != nil {
		return err
	}
	c.rowCount++
	compact := []byte(usertext.EscapeControls(line.String()))
	if c.format == FormatJSONL || c.shape.stream {
		_, err := c.out.Write(append(compact, '\n'))
		return err
	}
	c.buffered = append(c.buffered, compact)
	c.bufferedBytes += len(compact)
	if c.bufferedBytes > maxBufferedBytes {
		return errTooLarge
	}
	if c.format == FormatJSON && c.rowCount > 1 {
		return c.flushArrayElements()
	}
	return nil
}

// flushArrayElements writes the buffered rows as elements of a JSON array.
func (c *formatConverter) flushArrayElements() error {
	for _, row := range c.buffered {
		before := ",\n"
		if !c.arrayOpen {
			before = "[\n"
			c.arrayOpen = true
		}
		if _, err := c.out.Write(append([]byte(before), row...)); err != nil {
			return err
		}
	}
	c.buffered = nil
	c.bufferedBytes = 0
	return nil
}

// finish writes the buffered rows. JSON lines and streams have none, because addRow writes them at once. In the json
// format, a single row is written without brackets unless the output is a list.
func (c *formatConverter) finish() (err error) {
	switch {
	case c.format == FormatJSONL || c.shape.stream:
		return nil
	case c.format == FormatCSV:
		err = writeCSV(c.out, c.buffered, c.toTerminal)
	case c.rowCount == 0 && c.shape.list:
		_, err = io.WriteString(c.out, "[]\n")
	case c.rowCount == 1 && !c.shape.list:
		_, err = c.out.Write(append(c.buffered[0], '\n'))
	case c.rowCount > 0:
		if err = c.flushArrayElements(); err == nil {
			_, err = io.WriteString(c.out, "\n]\n")
		}
	}
	return err
}

// close writes the remaining output. It writes nothing for a command that failed without output, so that scripts do not
// mistake the failure for an empty list.
func (c *formatConverter) close(failed bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var err error
	if !c.passthrough {
		err = c.drain(true)
	}
	failedWithoutOutput := failed && c.valueCount == 0
	// drain may have switched to passthrough, and has then written everything.
	if err == nil && !c.passthrough && !failedWithoutOutput {
		err = c.finish()
	}
	c.passthrough = true
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	return nil
}
