package ingest

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
)

// Batches of records are normally spooled to disk until they are committed to the ledger. When the disk is too full for
// that, they stay in memory, and only their numbers and sizes are recorded in a preallocated file. If the process is
// killed, the next process can then account for the records that were lost.
//
// The file's two halves are overwritten alternately, so that an interrupted write leaves the other half intact. Each
// half has a 14-byte header (u32 CRC-32C of the rest, u64 write counter, u16 number of entries), followed by the
// entries (u8 class, 10-byte process ID, u64 batch number, u32 records).

const (
	unspooledFileName    = "exposed"
	unspooledHalfBytes   = 16 << 10
	unspooledEntryBytes  = 1 + journal.ProcessBytes + 8 + 4
	unspooledHeaderBytes = 4 + 8 + 2
	unspooledEntriesMax  = (unspooledHalfBytes - unspooledHeaderBytes) / unspooledEntryBytes
)

// unspooledBatch describes a batch that is only in memory. class is the priority class of its records. process
// identifies the run of the program that formed the batch, and number is the batch's sequence number.
type unspooledBatch struct {
	class   wire.Class
	process journal.Process
	number  uint64
	records uint32
}

// unspooledFile lists the batches that are only in memory. It needs no lock, because only the ingest loop (Run) uses
// it.
type unspooledFile struct {
	file   *os.File
	writes uint64
	// previousList is the list that the file held when it was opened.
	previousList []unspooledBatch
}

func openUnspooledFile(path string) (*unspooledFile, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("opening the unspooled records file: %w", err)
	}
	u := &unspooledFile{file: f}
	b := make([]byte, 2*unspooledHalfBytes)
	n, err := f.ReadAt(b, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, errors.Join(fmt.Errorf("reading the unspooled records file: %w", err), f.Close())
	}
	// Reserve the space of a new or short file.
	if n < len(b) && durable.Allocate(f, 0, 2*unspooledHalfBytes) != nil {
		// The file system cannot preallocate, so write the file at full size. If the disk is already full, the first
		// write of a list reports that.
		_, _ = f.WriteAt(b, 0)
	}
	// The valid half with the higher write counter holds the current list.
	for _, half := range [][]byte{b[:unspooledHalfBytes], b[unspooledHalfBytes:]} {
		if list, writes, ok := parseUnspooled(half); ok && writes > u.writes {
			u.previousList = list
			u.writes = writes
		}
	}
	return u, nil
}

// parseUnspooled decodes one half of the file. ok is false if that half was never written, or only partly.
func parseUnspooled(b []byte) (list []unspooledBatch, writes uint64, ok bool) {
	if len(b) < unspooledHeaderBytes || binary.BigEndian.Uint32(b) != checksum(b[4:]) {
		return nil, 0, false
	}
	writes = binary.BigEndian.Uint64(b[4:])
	n := int(binary.BigEndian.Uint16(b[4+8:]))
	b = b[unspooledHeaderBytes:]
	if n*unspooledEntryBytes > len(b) {
		return nil, 0, false
	}
	for ; n > 0; n-- {
		e := unspooledBatch{
			class:   wire.Class(b[0]),
			number:  binary.BigEndian.Uint64(b[1+journal.ProcessBytes:]),
			records: binary.BigEndian.Uint32(b[1+journal.ProcessBytes+8:]),
		}
		copy(e.process[:], b[1:])
		if e.class.Valid() && e.number > 0 {
			list = append(list, e)
		}
		b = b[unspooledEntryBytes:]
	}
	return list, writes, true
}

// write replaces the file's list with one of at most unspooledEntriesMax entries.
func (f *unspooledFile) write(list []unspooledBatch) error {
	f.writes++
	b := binary.BigEndian.AppendUint64(make([]byte, 4, unspooledHalfBytes), f.writes)
	b = binary.BigEndian.AppendUint16(b, uint16(len(list)))
	for _, e := range list {
		b = append(append(b, byte(e.class)), e.process[:]...)
		b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, e.number), e.records)
	}
	b = b[:unspooledHalfBytes]
	binary.BigEndian.PutUint32(b, checksum(b[4:]))
	if _, err := f.file.WriteAt(b, int64(f.writes%2)*unspooledHalfBytes); err != nil {
		return fmt.Errorf("writing the unspooled records file: %w", err)
	}
	return f.file.Sync()
}

func (f *unspooledFile) close() error {
	if err := f.file.Close(); err != nil && !errors.Is(err, os.ErrClosed) {
		return fmt.Errorf("closing the unspooled records file: %w", err)
	}
	return nil
}

// takeUnspooled returns the batches that an earlier process had only in memory. Later calls return nil.
func (s *Spool) takeUnspooled() []unspooledBatch {
	list := s.unspooled.previousList
	s.unspooled.previousList = nil
	return list
}

// recordUnspooled records the batches that are only in memory. Once the list is full, each further batch is merged into
// the last entry of the same class and process. That entry takes the batch's number, and adds its record count.
func (s *Spool) recordUnspooled(batches []*batch) error {
	var list []unspooledBatch
	for _, b := range batches {
		// b.lost is set only in an empty batch that reports records lost earlier. Count those records too, so that the
		// report survives if the batch itself is lost.
		e := unspooledBatch{class: b.class, process: b.process, number: b.number, records: uint32(b.records) + b.lost}
		if len(list) < unspooledEntriesMax {
			list = append(list, e)
			continue
		}
		for i := len(list) - 1; i >= 0; i-- {
			if last := &list[i]; last.class == e.class && last.process == e.process {
				last.number = e.number
				last.records = last.records + e.records
				break
			}
		}
	}
	return s.unspooled.write(list)
}
