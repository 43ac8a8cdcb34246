package logreader

import (
	"io"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/normalize"
	"fengsui/capture/windows/evtx"
)

// StreamReader turns logs that the caller has opened into events. It is not safe for concurrent use.
type StreamReader struct {
	reader  *Reader
	decoder *evtx.Decoder
}

// Faults counts the parts of a log that could not be used.
type Faults struct {
	DamagedRecords uint64
	// UnknownLines are in no known format. They are emitted as events, but lack the fields that most rules need.
	UnknownLines uint64
}

// NewStreamReader returns a StreamReader that uses the built-in mapping packs, the rules for parsing log lines.
func NewStreamReader() (*StreamReader, error) {
	r, err := NewReader(Source{})
	if err != nil {
		return nil, err
	}
	return &StreamReader{reader: r, decoder: evtx.NewDecoder()}, nil
}

// ReadLog calls emit for each event of one log. The event is valid only until emit returns.
func (s *StreamReader) ReadLog(name string, in io.Reader, clock Clock, emit func(*event.Event)) (Faults, error) {
	s.reader.path = name
	s.reader.clock = clock
	err := s.reader.readMember(in, emit)
	return s.takeFaults(), err
}

// HasAssumedZone reports whether the log that was read last has times that name no zone.
func (s *StreamReader) HasAssumedZone() bool { return s.reader.hasAssumedZone }

// Clock supplies what the times in a log leave out. The zero value means Beijing time, within the last year.
type Clock struct {
	Zone *time.Location
	// Latest is called for each line in turn. A time without a year gets the last year that puts it at most one day
	// after the result.
	Latest func(line []byte) time.Time
}

func (c Clock) latestFor(line []byte) time.Time {
	if c.Latest == nil {
		return time.Now()
	}
	return c.Latest(line)
}

// IsUnderstood reports whether enough is known about an event for detection to judge it. The packs that take any JSON,
// any pairs of keys and values, or any sentence, match records whose meaning they do not know.
func IsUnderstood(e *event.Event) bool {
	switch e.Kind {
	case normalize.KindUnread, "json", "pairs", "colons", "structured-data", "sentence", "words":
	default:
		return true
	}
	has := func(name event.Name) bool { return e.Find(name) != nil }
	switch {
	case has(event.LogsourceProduct), has(event.LogsourceCategory), e.Text(event.EventCategory) == "authentication":
		return true
	case e.Time == 0, strings.HasPrefix(e.Text(event.EventOriginal), "{"):
		return false
	case has(event.ProcessName) && has(event.HostName):
		return true // a syslog header, which is enough to select rules
	case e.Kind == normalize.KindUnread:
		return has(event.ProcessName)
	}
	// An application's message has a level, and a device's has addresses. No rule would see a command in either.
	isMessage := has(event.LogLevel) || e.Severity != event.SeverityNone || has(event.ProcessName) || has(event.SourceIP)
	return isMessage && !has(event.ProcessCommandLine)
}

// ReadChunk is like ReadLog for one chunk of a Windows event log, as produced by [evtx.SplitChunks].
func (s *StreamReader) ReadChunk(chunk []byte, emit func(*event.Event)) Faults {
	damaged, _ := s.decoder.DecodeChunk(chunk, s.reader.newRecordParser(emit)) // the parser returns no error
	s.reader.damagedRecords += damaged
	return s.takeFaults()
}

func (s *StreamReader) takeFaults() Faults {
	faults := Faults{DamagedRecords: s.reader.damagedRecords, UnknownLines: s.reader.unknownLines}
	s.reader.damagedRecords = 0
	s.reader.unknownLines = 0
	return faults
}
