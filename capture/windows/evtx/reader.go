package evtx

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

const (
	headerSize        = 4096
	chunkSize         = 64 << 10
	chunkHeaderSize   = 512
	recordHeaderSize  = 24
	recordTrailerSize = 4

	chunkCountOffset  = 42 // in the file's header
	firstRecordOffset = 24 // in a chunk's header
	lastRecordOffset  = 32 // in a chunk's header
	freeSpaceOffset   = 48 // in a chunk's header
)

var (
	fileMagic   = []byte("ElfFile\x00")
	chunkMagic  = []byte("ElfChnk\x00")
	recordMagic = []byte{0x2a, 0x2a, 0, 0}
	unusedMagic = make([]byte, len(chunkMagic)) // the start of a chunk that was never used
)

// Is reports whether head, the first eight bytes of a file, is the EVTX signature.
func Is(head []byte) bool { return bytes.HasPrefix(head, fileMagic) }

// Record is one event of a log.
type Record struct {
	Number uint64    // counts the records of the file
	Time   time.Time // when the record was written
	XML    []byte    // one line, valid until the next record is read
}

// Read parses an EVTX file. It decodes each record into e and calls onRecord. The content of e is valid only until
// onRecord returns. Read returns the number of chunks and records that could not be read.
//
// The event has only the fields that Windows wrote. To get normalized fields too, such as source.ip, pass the
// records of [ReadRecords] to package logread.
func Read(in io.Reader, e *event.Event, onRecord func()) (unreadable uint64, err error) {
	var parser windows.XMLParser
	return ReadRecords(in, func(r Record) error {
		e.Reset("", r.Time)
		e.Class = event.ClassLog
		parser.Parse(e, r.XML)
		onRecord()
		return nil
	})
}

// ReadRecords calls onRecord for each record of an EVTX file, in the order of the file, until onRecord returns an
// error. It returns the number of chunks and records that could not be read.
func ReadRecords(in io.Reader, onRecord func(Record) error) (unreadable uint64, err error) {
	d := NewDecoder()
	missingChunks, err := SplitChunks(in, func(chunk []byte) error {
		damaged, err := d.DecodeChunk(chunk, onRecord)
		unreadable += damaged
		return err
	})
	return unreadable + missingChunks, err
}

// SplitChunks calls onChunk for each chunk of an EVTX file, until onChunk returns an error. Chunks can be decoded
// independently of each other. A chunk is valid only until onChunk returns. missing counts the chunks that the header
// announces but the file lacks.
func SplitChunks(in io.Reader, onChunk func([]byte) error) (missing uint64, err error) {
	missingChunks, err := readHeader(in)
	if err != nil {
		return 0, err
	}
	chunk := make([]byte, chunkSize)
	for ; ; missingChunks-- {
		n, err := io.ReadFull(in, chunk)
		if errors.Is(err, io.EOF) {
			return uint64(max(0, missingChunks)), nil
		}
		// The last chunk of a truncated copy still has some records.
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			return 0, fmt.Errorf("read event log: %w", err)
		}
		if missingChunks <= 0 && !bytes.HasPrefix(chunk[:n], chunkMagic) {
			continue // the space behind the announced chunks is unused, and may hold anything
		}
		if err := onChunk(chunk[:n]); err != nil {
			return 0, err
		}
	}
}

// DecodeChunk is like ReadRecords for one chunk from [SplitChunks].
func (d *Decoder) DecodeChunk(chunk []byte, onRecord func(Record) error) (unreadable uint64, err error) {
	d.chunk = chunk
	if len(chunk) != chunkSize {
		d.padChunk(copy(d.buffer, chunk))
	}
	return d.decodeChunk(onRecord)
}

// padChunk makes the first n bytes of the buffer the current chunk, with zeros after them.
func (d *Decoder) padChunk(n int) {
	clear(d.buffer[n:])
	d.chunk = d.buffer
}

// readHeader reads the header of a file, and returns the number of chunks that it announces. A file that was not closed
// may have more.
func readHeader(in io.Reader) (chunks int, err error) {
	head := make([]byte, headerSize)
	if _, err := io.ReadFull(in, head); err != nil || !Is(head) {
		return 0, errors.New("read event log: invalid file header")
	}
	return int(binary.LittleEndian.Uint16(head[chunkCountOffset:])), nil
}

// Chunk locates a chunk of a file.
type Chunk struct {
	Offset      int64
	FirstRecord uint64 // the number of its first record
}

// ListChunks returns the chunks of a file from the oldest to the newest. That differs from their order in the file once
// a full log has overwritten its oldest chunks. unreadable counts the chunks that are damaged, cut or missing.
func ListChunks(file io.ReaderAt, size int64) (chunks []Chunk, unreadable uint64, err error) {
	missingChunks, err := readHeader(io.NewSectionReader(file, 0, size))
	if err != nil {
		return nil, 0, err
	}
	announcedEnd := headerSize + int64(missingChunks)*chunkSize
	head := make([]byte, firstRecordOffset+8)
	for at := int64(headerSize); at+chunkHeaderSize <= size; at += chunkSize {
		if _, err := file.ReadAt(head, at); err != nil {
			return nil, 0, fmt.Errorf("read event log: %w", err)
		}
		isChunk := bytes.HasPrefix(head, chunkMagic)
		if bytes.HasPrefix(head, unusedMagic) || at >= announcedEnd && !isChunk {
			continue
		}
		missingChunks--
		if isChunk {
			chunks = append(chunks, Chunk{Offset: at, FirstRecord: binary.LittleEndian.Uint64(head[firstRecordOffset:])})
		}
		if !isChunk || at+chunkSize > size {
			unreadable++
		}
	}
	slices.SortStableFunc(chunks, func(a, b Chunk) int { return cmp.Compare(a.FirstRecord, b.FirstRecord) })
	return chunks, unreadable + uint64(max(0, missingChunks)), nil
}

// ReadChunk is like ReadRecords for one chunk of a file.
func (d *Decoder) ReadChunk(file io.ReaderAt, c Chunk, onRecord func(Record) error) (unreadable uint64, err error) {
	n, err := file.ReadAt(d.buffer, c.Offset)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, fmt.Errorf("read event log: %w", err)
	}
	d.padChunk(n)
	return d.decodeChunk(onRecord)
}

func (d *Decoder) decodeChunk(onRecord func(Record) error) (unreadable uint64, err error) {
	if bytes.HasPrefix(d.chunk, unusedMagic) {
		return 0, nil
	}
	if !bytes.HasPrefix(d.chunk, chunkMagic) {
		return 1, nil
	}
	d.forgetTemplates() // Each chunk defines its own XML templates, which its records fill with values.
	// The free space may hold records from an earlier use of the chunk, which are not part of the log.
	end := d.u32(freeSpaceOffset)
	if end < chunkHeaderSize || end > chunkSize {
		end = len(bytes.TrimRight(d.chunk, "\x00"))
	}
	var readable uint64
	for at := chunkHeaderSize; at < end; {
		size := d.recordSize(at)
		if size == 0 {
			unreadable++
			at = d.findRecord(at+1, end)
			continue
		}
		record := Record{Number: d.u64(at + 8), Time: recordTime(d.u64(at + 16))}
		record.XML, err = d.renderRecord(at+recordHeaderSize, at+size-recordTrailerSize)
		at += size
		if err != nil {
			unreadable++
			continue
		}
		readable++
		if err := onRecord(record); err != nil {
			return unreadable, err
		}
	}
	// One damaged range may have held several records. The header says how many the chunk had.
	announced := d.u64(lastRecordOffset) - d.u64(firstRecordOffset) + 1
	if unreadable > 0 && announced > readable+unreadable && announced <= chunkSize/recordHeaderSize {
		return announced - readable, nil
	}
	return unreadable, nil
}

// recordSize returns the size of the record at an offset, or 0 if no whole record begins there.
func (d *Decoder) recordSize(at int) int {
	if at+recordHeaderSize > chunkSize || !bytes.HasPrefix(d.chunk[at:], recordMagic) {
		return 0
	}
	size := d.u32(at + 4)
	if size < recordHeaderSize+recordTrailerSize || size > chunkSize-at || d.u32(at+size-recordTrailerSize) != size {
		return 0
	}
	return size
}

// findRecord returns the offset of the next record signature, or end if there is none.
func (d *Decoder) findRecord(at, end int) int {
	i := bytes.Index(d.chunk[at:end], recordMagic)
	if i < 0 {
		return end
	}
	return at + i
}

// recordTime converts the time in a record's header. It returns the zero time if an event cannot hold that time.
func recordTime(ticks uint64) time.Time {
	at := filetime(ticks)
	if at.Unix() < 0 || at.Unix() > (1<<62)/int64(time.Second) {
		return time.Time{}
	}
	return at
}
