package fsm

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"fengsui/federation/ledger"
)

// Entry layout, big-endian; at is in Unix nanoseconds:
//
//	0  u8   format, 2
//	1  u8   reserved, 0
//	2  u16  number of commands, 1..256
//	4  commands, each: u16 kind, u8 version, u8 flags, i64 at, 16 B id, u8 actor type,
//	   u32 actor number, u16 roles, u16 detail length, u32 body length, detail, body
//	…  u32  CRC-32C of everything before it
const (
	entryFormat        = 2
	entryHeaderBytes   = 4
	entryChecksumBytes = 4
	// CommandOverheadBytes is the encoded size of a command, excluding its detail and body.
	CommandOverheadBytes = 2 + 1 + 1 + 8 + 16 + 1 + 4 + 2 + 2 + 4
	// noTime encodes the zero time.Time, which has no Unix nanoseconds.
	noTime = math.MinInt64
)

func crc32c(b []byte) uint32 { return crc32.Checksum(b, castagnoliTable) }

// EncodedLen is the number of bytes a command takes in an entry.
func EncodedLen(c *ledger.Command) int {
	return CommandOverheadBytes + len(c.Detail) + len(c.Body)
}

// EncodeEntry encodes 1..EntryCommandsMax commands as one log entry. It enforces the same limits as DecodeEntry.
//
// A command's actor is the user or program that requested it, and its detail is further, encrypted information about
// that actor. Its body holds its arguments.
func EncodeEntry(cmds []ledger.Command) ([]byte, error) {
	if len(cmds) == 0 || len(cmds) > EntryCommandsMax {
		return nil, fmt.Errorf("encoding a log entry: %d commands, want 1 to %d", len(cmds), EntryCommandsMax)
	}
	entryBytes := entryHeaderBytes + entryChecksumBytes
	for i := range cmds {
		if len(cmds[i].Body) > BodyBytesMax {
			return nil, fmt.Errorf("encoding a log entry: body of %d bytes in command %d, at most %d",
				len(cmds[i].Body), i, BodyBytesMax)
		}
		if len(cmds[i].Detail) > ledger.DetailBytesMax {
			return nil, fmt.Errorf("encoding a log entry: detail of %d bytes in command %d, at most %d",
				len(cmds[i].Detail), i, ledger.DetailBytesMax)
		}
		entryBytes += EncodedLen(&cmds[i])
	}
	if entryBytes > EntryBytesMax {
		return nil, fmt.Errorf("encoding a log entry: %d bytes, at most %d", entryBytes, EntryBytesMax)
	}
	b := make([]byte, 0, entryBytes)
	b = append(b, entryFormat, 0)
	b = binary.BigEndian.AppendUint16(b, uint16(len(cmds)))
	for i := range cmds {
		at, err := encodeTime(cmds[i].At)
		if err != nil {
			return nil, fmt.Errorf("encoding a log entry: command %d: %w", i, err)
		}
		b = appendCommand(b, &cmds[i], at)
	}
	return binary.BigEndian.AppendUint32(b, crc32c(b)), nil
}

func appendCommand(b []byte, c *ledger.Command, at int64) []byte {
	b = binary.BigEndian.AppendUint16(b, c.Kind)
	b = append(b, c.Version, c.Flags)
	b = binary.BigEndian.AppendUint64(b, uint64(at))
	b = append(b, c.ID[:]...)
	b = append(b, byte(c.Actor.Type))
	b = binary.BigEndian.AppendUint32(b, c.Actor.Number)
	b = binary.BigEndian.AppendUint16(b, c.Actor.Roles)
	b = binary.BigEndian.AppendUint16(b, uint16(len(c.Detail)))
	b = binary.BigEndian.AppendUint32(b, uint32(len(c.Body)))
	return append(append(b, c.Detail...), c.Body...)
}

func encodeTime(t time.Time) (int64, error) {
	if t.IsZero() {
		return noTime, nil
	}
	ns := t.UnixNano()
	// Unix nanoseconds overflow an int64 outside these years.
	if y := t.Year(); y < 1678 || y > 2261 {
		return 0, fmt.Errorf("time %s cannot be written in nanoseconds", t.Format(time.RFC3339))
	}
	return ns, nil
}

func decodeTime(ns int64) time.Time {
	if ns == noTime {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}

// DecodeEntry decodes one log entry. Bodies alias b. Every error wraps ErrCorrupt or
// ErrTooNew and names the offset.
func DecodeEntry(b []byte) ([]ledger.Command, error) {
	switch {
	case len(b) < entryHeaderBytes+entryChecksumBytes:
		return nil, fmt.Errorf("log entry of %d bytes: %w: too short", len(b), ErrCorrupt)
	case len(b) > EntryBytesMax:
		return nil, fmt.Errorf("log entry of %d bytes: %w: longer than %d", len(b), ErrCorrupt, EntryBytesMax)
	case crc32c(b[:len(b)-entryChecksumBytes]) != binary.BigEndian.Uint32(b[len(b)-entryChecksumBytes:]):
		return nil, fmt.Errorf("log entry of %d bytes: %w: checksum differs", len(b), ErrCorrupt)
	case b[0] != entryFormat || b[1] != 0:
		return nil, fmt.Errorf("log entry format %d.%d, this version reads %d.0: %w", b[0], b[1], entryFormat,
			ErrTooNew)
	}
	count := int(binary.BigEndian.Uint16(b[2:]))
	content := b[:len(b)-entryChecksumBytes]
	if count == 0 || count > EntryCommandsMax || count*CommandOverheadBytes > len(content)-entryHeaderBytes {
		return nil, fmt.Errorf("log entry: %w: %d commands in %d bytes at offset 2", ErrCorrupt, count, len(b))
	}
	cmds := make([]ledger.Command, count)
	off := entryHeaderBytes
	for i := range cmds {
		n, err := decodeCommand(&cmds[i], content[off:])
		if err != nil {
			return nil, fmt.Errorf("log entry: command %d of %d at offset %d: %w", i, count, off, err)
		}
		off += n
	}
	if off != len(content) {
		return nil, fmt.Errorf("log entry: %w: %d bytes after the last command, at offset %d", ErrCorrupt,
			len(content)-off, off)
	}
	return cmds, nil
}

// decodeCommand decodes the command at the start of b into c and returns its encoded length.
//
// The fields of a command begin at these offsets: kind 0, version 2, flags 3, time 4, ID 12, actor type 28, actor
// number 29, roles 33, detail length 35, and body length 37.
func decodeCommand(c *ledger.Command, b []byte) (int, error) {
	if len(b) < CommandOverheadBytes {
		return 0, fmt.Errorf("%w: %d bytes left, a command has at least %d", ErrCorrupt, len(b), CommandOverheadBytes)
	}
	detailLen := int(binary.BigEndian.Uint16(b[35:]))
	bodyLen := int(binary.BigEndian.Uint32(b[37:]))
	if detailLen > ledger.DetailBytesMax || bodyLen > BodyBytesMax || detailLen+bodyLen > len(b)-CommandOverheadBytes {
		return 0, fmt.Errorf("%w: detail of %d and body of %d bytes where %d are left", ErrCorrupt, detailLen, bodyLen,
			len(b)-CommandOverheadBytes)
	}
	bodyStart := CommandOverheadBytes + detailLen
	end := bodyStart + bodyLen
	*c = ledger.Command{
		Kind:    binary.BigEndian.Uint16(b),
		Version: b[2],
		Flags:   b[3],
		At:      decodeTime(int64(binary.BigEndian.Uint64(b[4:]))),
		ID:      [16]byte(b[12:28]),
		Actor: ledger.Actor{
			Type:   ledger.ActorType(b[28]),
			Number: binary.BigEndian.Uint32(b[29:]),
			Roles:  binary.BigEndian.Uint16(b[33:]),
		},
		Body: b[bodyStart:end:end],
	}
	if detailLen > 0 {
		c.Detail = b[CommandOverheadBytes:bodyStart:bodyStart]
	}
	return end, nil
}
