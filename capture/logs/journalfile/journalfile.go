// Package journalfile reads the binary files of the systemd journal, without running journalctl.
//
// It walks the objects of a file in order and uses none of its indexes, so it also reads a file that is still being
// written, or that was not closed. The format is described at https://systemd.io/JOURNAL_FILE_FORMAT.
package journalfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"fengsui/capture/logs/logfile"
)

const signature = "LPKSHHRH"

// These are offsets within the file's header and within its objects.
const (
	flagsAt        = 12
	headerSizeAt   = 88
	lastObjectAt   = 136
	minHeaderBytes = 208

	objectSizeAt      = 8
	objectHeaderBytes = 16
	entryTimeAt       = 24
	entryItemsAt      = 64
	dataPayloadAt     = 64
)

// These are the flags of a file that a reader must understand.
const (
	compactFlag = 1 << 4
	knownFlags  = 1<<5 - 1
)

// These are types of objects.
const (
	dataObject  = 1
	entryObject = 3
)

// These are the flags of a compressed object.
const (
	xzFlag = 1 << iota
	lz4Flag
	zstdFlag
)

const (
	// MaxFieldBytes limits a field. A longer one, such as a core dump, is left out.
	MaxFieldBytes = 64 << 10
	// maxCachedFields limits the fields that are kept for later entries, which share most of theirs.
	maxCachedFields = 1024
)

// ErrFormat means that a file is no journal, or one of a later version.
var ErrFormat = errors.New("it is no journal file of a known version")

// Entry is one entry of a journal.
type Entry struct {
	Time   time.Time
	Fields map[string]string // of several values of one field, the first
}

type reader struct {
	file      io.ReaderAt
	isCompact bool
	fields    map[uint64]string // NAME=value, by offset
	zstd      *zstd.Decoder
}

// Read calls visit for each entry, until visit returns an error. If the file is damaged, it visits the entries before
// the damage, and returns an error with its offset.
func Read(file io.ReaderAt, visit func(Entry) error) error {
	header := make([]byte, minHeaderBytes)
	_, err := file.ReadAt(header, 0)
	flags := binary.LittleEndian.Uint32(header[flagsAt:])
	if err != nil || !bytes.HasPrefix(header, []byte(signature)) || flags&^knownFlags != 0 {
		return ErrFormat
	}
	r := reader{file: file, isCompact: flags&compactFlag != 0, fields: map[uint64]string{}}
	r.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(128*MaxFieldBytes))
	if err != nil {
		return err
	}
	defer r.zstd.Close()
	last := binary.LittleEndian.Uint64(header[lastObjectAt:])
	for offset := binary.LittleEndian.Uint64(header[headerSizeAt:]); offset <= last; {
		object, size, err := r.readObject(offset, entryObject)
		if err != nil {
			return err
		}
		if object != nil {
			entry, err := r.readEntry(offset, object)
			if err == nil {
				err = visit(entry)
			}
			if err != nil {
				return err
			}
		}
		offset += (size + 7) &^ 7 // objects are aligned
	}
	return nil
}

func damagedAt(offset uint64) error { return fmt.Errorf("the journal is damaged at byte %d", offset) }

// readObject returns the size of an object. It also returns the object itself if that has the wanted type, and is not
// too long.
func (r *reader) readObject(offset uint64, wanted byte) (object []byte, size uint64, err error) {
	const maxOffset = 1 << 48
	var header [objectHeaderBytes]byte
	if offset > maxOffset {
		return nil, 0, damagedAt(offset)
	}
	_, err = r.file.ReadAt(header[:], int64(offset))
	size = binary.LittleEndian.Uint64(header[objectSizeAt:])
	if err != nil || size < objectHeaderBytes || size > maxOffset {
		return nil, 0, damagedAt(offset)
	}
	if header[0] != wanted || size > MaxFieldBytes {
		return nil, size, nil
	}
	object = make([]byte, size)
	if _, err := r.file.ReadAt(object, int64(offset)); err != nil {
		return nil, 0, damagedAt(offset)
	}
	return object, size, nil
}

func (r *reader) readEntry(offset uint64, object []byte) (Entry, error) {
	if len(object) < entryItemsAt {
		return Entry{}, damagedAt(offset)
	}
	microseconds := int64(binary.LittleEndian.Uint64(object[entryTimeAt:]))
	entry := Entry{Time: time.UnixMicro(microseconds), Fields: map[string]string{}}
	itemBytes := 16
	if r.isCompact {
		itemBytes = 4
	}
	for items := object[entryItemsAt:]; len(items) >= itemBytes; items = items[itemBytes:] {
		dataOffset := uint64(binary.LittleEndian.Uint32(items))
		if !r.isCompact {
			dataOffset = binary.LittleEndian.Uint64(items)
		}
		field, err := r.readField(dataOffset)
		if err != nil {
			return Entry{}, err
		}
		name, value, ok := strings.Cut(field, "=")
		if _, isKnown := entry.Fields[name]; ok && !isKnown {
			entry.Fields[name] = value
		}
	}
	return entry, nil
}

// readField returns "" for a field that is too long, or that cannot be unpacked.
func (r *reader) readField(offset uint64) (string, error) {
	if field, ok := r.fields[offset]; ok {
		return field, nil
	}
	object, _, err := r.readObject(offset, dataObject)
	payloadAt := dataPayloadAt
	if r.isCompact {
		payloadAt += 8
	}
	if err != nil || len(object) < payloadAt {
		return "", err
	}
	if len(r.fields) == maxCachedFields {
		clear(r.fields)
	}
	r.fields[offset] = string(r.unpack(object[1], object[payloadAt:]))
	return r.fields[offset], nil
}

func (r *reader) unpack(flags byte, payload []byte) []byte {
	const lz4SizeBytes = 8
	var text []byte
	var err error
	switch {
	case flags == 0:
		return payload
	case flags == zstdFlag:
		text, err = r.zstd.DecodeAll(payload, nil)
	case flags == lz4Flag && len(payload) > lz4SizeBytes:
		text = make([]byte, min(binary.LittleEndian.Uint64(payload), MaxFieldBytes))
		_, err = lz4.UncompressBlock(payload[lz4SizeBytes:], text)
	case flags == xzFlag:
		text, err = unpackXZ(payload)
	}
	if err != nil || len(text) > MaxFieldBytes {
		return nil
	}
	return text
}

func unpackXZ(payload []byte) ([]byte, error) {
	unpacked, err := logfile.Unpack(bytes.NewReader(payload))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(unpacked, MaxFieldBytes+1))
}
