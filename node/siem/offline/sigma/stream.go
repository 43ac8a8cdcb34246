package sigma

import (
	"io"

	"fengsui/capture/event"
	"fengsui/capture/windows/evtx"
)

// StreamReader turns logs that the caller has opened into events. It is not safe for concurrent use.
type StreamReader struct {
	reader  *reader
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
	r, err := newReader(logSource{})
	if err != nil {
		return nil, err
	}
	return &StreamReader{reader: r, decoder: evtx.NewDecoder()}, nil
}

// ReadLog calls emit for each event of one log. The event is valid only until emit returns.
func (s *StreamReader) ReadLog(name string, in io.Reader, emit func(*event.Event)) (Faults, error) {
	s.reader.path = name
	err := s.reader.readMember(in, emit)
	return s.takeFaults(), err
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
