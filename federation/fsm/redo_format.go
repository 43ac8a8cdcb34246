package fsm

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/hashicorp/raft"
)

// Layout of the redo file, big-endian. The header and each record start on a page of their own.
//
//	header  "FSUIREDO", u16 format, u64 bbolt's transaction number, its two meta pages, u32 CRC-32C of all that
//	record  u32 length of the body, u32 CRC-32C of the body, continued from the header's
//	body    2 × u32 CRC-32C of the meta pages before the transaction; for each entry u64 index, u64 term, u8 type, u32 length, data
const (
	redoMagic       = "FSUIREDO"
	redoFormat      = 1
	redoHeaderBytes = len(redoMagic) + 2 + 8 + len(metaPages{})
	redoFrameBytes  = 4 + 4         // a record's length and checksum
	redoSumsBytes   = 2 * 4         // the checksums of the two meta pages
	redoEntryBytes  = 8 + 8 + 1 + 4 // an entry's index, term, type and length
)

var castagnoliTable = crc32.MakeTable(crc32.Castagnoli)

// metaPages are the first two pages of the bbolt file that holds the state. Commits write them alternately, and the
// newer one points to the root of the state.
type metaPages [2 * storePageBytes]byte

func (m *metaPages) read(state io.ReaderAt) error {
	_, err := state.ReadAt(m[:], 0)
	return err
}

func (m *metaPages) checksums() [2]uint32 {
	return [2]uint32{crc32c(m[:storePageBytes]), crc32c(m[storePageBytes:])}
}

func roundUpToPage(n int64) int64 { return (n + storePageBytes - 1) / storePageBytes * storePageBytes }

// appendRedoHeader appends the header, which describes a checkpoint (see redoContent), to an empty b. It also returns
// the header's checksum, which is the seed for the checksums of the records. Each checkpoint has a different
// transaction ID tx and thus a different seed, so records left from earlier checkpoints fail their checksum.
func appendRedoHeader(b []byte, tx uint64, metas *metaPages) (_ []byte, seed uint32) {
	b = append(b, redoMagic...)
	b = binary.BigEndian.AppendUint16(b, redoFormat)
	b = binary.BigEndian.AppendUint64(b, tx)
	b = append(b, metas[:]...)
	seed = crc32c(b)
	b = binary.BigEndian.AppendUint32(b, seed)
	paddingBytes := roundUpToPage(int64(len(b))) - int64(len(b))
	return append(b, make([]byte, paddingBytes)...), seed
}

func redoRecordLen(logs []*raft.Log) int64 {
	n := int64(redoFrameBytes + redoSumsBytes)
	for _, l := range logs {
		n += redoEntryBytes + int64(len(l.Data))
	}
	return n
}

// appendRedoRecord appends the record of one transaction, which applies logs. sums holds the checksums of the meta
// pages before that transaction.
func appendRedoRecord(b []byte, seed uint32, sums [2]uint32, logs []*raft.Log) []byte {
	start := len(b)
	// Reserve space for the length and the checksum, which are filled in at the end.
	b = append(b, make([]byte, redoFrameBytes)...)
	b = binary.BigEndian.AppendUint32(b, sums[0])
	b = binary.BigEndian.AppendUint32(b, sums[1])
	for _, l := range logs {
		b = binary.BigEndian.AppendUint64(b, l.Index)
		b = binary.BigEndian.AppendUint64(b, l.Term)
		b = append(b, byte(l.Type))
		b = binary.BigEndian.AppendUint32(b, uint32(len(l.Data)))
		b = append(b, l.Data...)
	}
	body := b[start+redoFrameBytes:]
	binary.BigEndian.PutUint32(b[start:], uint32(len(body)))
	binary.BigEndian.PutUint32(b[start+4:], crc32.Update(seed, castagnoliTable, body))
	return b
}

// redoContent is a decoded redo file. The redo file makes small transactions durable without flushing the bbolt file.
// Its header holds a checkpoint, which is the state as of the last flush. Each record holds the Raft log entries of one
// later transaction.
type redoContent struct {
	tx    uint64      // bbolt's transaction ID at the checkpoint
	metas metaPages   // as they were at the checkpoint
	sums  [][2]uint32 // checksums of the meta pages, at the checkpoint and later
	logs  []*raft.Log // entries applied since the checkpoint
}

// decodeRedo decodes the redo file up to the first incomplete record. It returns nil if there is no checkpoint.
func decodeRedo(b []byte) (*redoContent, error) {
	// redoHeaderBytes does not include the header's own four-byte checksum.
	if len(b) < redoHeaderBytes+4 || string(b[:len(redoMagic)]) != redoMagic {
		return nil, nil
	}
	seed := crc32c(b[:redoHeaderBytes])
	if seed != binary.BigEndian.Uint32(b[redoHeaderBytes:]) {
		return nil, nil // torn header, so nothing was committed after it
	}
	fields := b[len(redoMagic):]
	if f := binary.BigEndian.Uint16(fields); f != redoFormat {
		return nil, fmt.Errorf("it has format %d, this version reads %d: %w", f, redoFormat, ErrTooNew)
	}
	const txOffset, metasOffset = 2, 2 + 8
	c := &redoContent{tx: binary.BigEndian.Uint64(fields[txOffset:])}
	copy(c.metas[:], fields[metasOffset:])
	c.sums = append(c.sums, c.metas.checksums())
	for offset := roundUpToPage(int64(redoHeaderBytes)); offset+redoFrameBytes <= int64(len(b)); {
		size := int64(binary.BigEndian.Uint32(b[offset:]))
		rest := b[offset+redoFrameBytes:]
		// An impossible length or a wrong checksum marks the end of this checkpoint's records.
		validLength := size >= redoSumsBytes && size <= int64(len(rest))
		storedSum := binary.BigEndian.Uint32(b[offset+4:])
		if !validLength || crc32.Update(seed, castagnoliTable, rest[:size]) != storedSum {
			break
		}
		if !c.add(rest[:size]) {
			return nil, fmt.Errorf("the record at byte %d: %w", offset, ErrCorrupt)
		}
		offset = roundUpToPage(offset + redoFrameBytes + size)
	}
	return c, nil
}

// add decodes the body of a record into c and reports whether it is well formed.
func (c *redoContent) add(body []byte) bool {
	c.sums = append(c.sums, [2]uint32{binary.BigEndian.Uint32(body), binary.BigEndian.Uint32(body[4:])})
	for body = body[redoSumsBytes:]; len(body) >= redoEntryBytes; {
		const termOffset, typeOffset, lengthOffset = 8, 8 + 8, 8 + 8 + 1
		size := int64(binary.BigEndian.Uint32(body[lengthOffset:]))
		rest := body[redoEntryBytes:]
		if size > int64(len(rest)) {
			return false
		}
		c.logs = append(c.logs, &raft.Log{
			Index: binary.BigEndian.Uint64(body),
			Term:  binary.BigEndian.Uint64(body[termOffset:]),
			Type:  raft.LogType(body[typeOffset]),
			Data:  rest[:size],
		})
		body = rest[size:]
	}
	return len(body) == 0
}
