package evtx

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

const (
	headerSize       = 4096
	chunkSize        = 64 << 10
	chunkHeaderSize  = 512
	recordHeaderSize = 24
)

var (
	fileMagic   = []byte("ElfFile\x00")
	chunkMagic  = []byte("ElfChnk\x00")
	recordMagic = []byte{0x2a, 0x2a, 0, 0}
)

// Is reports whether head, the first eight bytes of a file, is the EVTX signature.
func Is(head []byte) bool { return bytes.HasPrefix(head, fileMagic) }

// Read parses an EVTX file. It decodes each record into e and calls onRecord. The content of e is valid only until
// onRecord returns. Read returns the number of chunks and records that could not be read.
func Read(in io.Reader, e *event.Event, onRecord func()) (unreadable uint64, err error) {
	head := make([]byte, headerSize)
	if _, err := io.ReadFull(in, head); err != nil || !Is(head) {
		return 0, errors.New("read event log: invalid file header")
	}
	w := walker{event: e, chunk: make([]byte, chunkSize)}
	for {
		n, err := io.ReadFull(in, w.chunk)
		switch {
		case errors.Is(err, io.EOF):
			return w.badRecords, nil
		case errors.Is(err, io.ErrUnexpectedEOF): // a truncated copy: read the records that it has
			clear(w.chunk[n:])
		case err != nil:
			return w.badRecords, fmt.Errorf("read event log: %w", err)
		}
		w.readRecords(onRecord)
	}
}

func (w *walker) readRecords(onRecord func()) {
	if !bytes.HasPrefix(w.chunk, chunkMagic) {
		if !bytes.Equal(w.chunk[:8], make([]byte, 8)) { // chunks that were never used are empty
			w.badRecords++
		}
		return
	}
	// A record's header has the magic, the size at offset 4 and the time at offset 16. The binary XML follows, and the
	// record ends with a copy of its size.
	const trailerSize = 4
	at := chunkHeaderSize
	for at+recordHeaderSize < chunkSize && bytes.HasPrefix(w.chunk[at:], recordMagic) {
		size := int(binary.LittleEndian.Uint32(w.chunk[at+4:]))
		if size < recordHeaderSize+trailerSize || size > chunkSize-at {
			w.badRecords++
			return
		}
		w.event.Reset("", filetime(binary.LittleEndian.Uint64(w.chunk[at+16:])))
		w.event.Class = event.ClassLog
		if err := w.readRecord(at+recordHeaderSize, at+size-trailerSize); err != nil {
			w.badRecords++
		} else {
			// Complete adds the Sysmon fields that rules expect in a process creation event.
			windows.Complete(w.event)
			onRecord()
		}
		at += size
	}
}

// filetime converts a Windows FILETIME, which counts ticks of 100 ns since 1601. It returns the zero time for a value
// before 1970 or too far in the future.
func filetime(t uint64) time.Time {
	const (
		unixEpochTicks = 116444736000000000 // ticks from 1601 to 1970
		ticksMax       = (1 << 62) / 100    // keeps the nanoseconds well within an int64
	)
	if t < unixEpochTicks || t > unixEpochTicks+ticksMax {
		return time.Time{}
	}
	return time.Unix(0, int64(t-unixEpochTicks)*100).UTC()
}
