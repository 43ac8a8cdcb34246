package evidence

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// IndexFile is the name of the index, which holds the metadata that decides which evidence files are evicted first. It
// exists only in an encrypted store, that is, one with a Vault.
//
// The index is a sequence of frames. Each frame is a length, followed by encrypted records. A record describes one
// evidence file, and replaces any earlier record with the same id. A record with the zero id is a watermark: it holds
// the time up to which the files of one alert severity level were evicted.
const IndexFile = "index"

const (
	// recordBytes is the size of a record. Its fields, in order, are the file's id, its start time, the hashes of its
	// alert's group, rule and source, its size in blocks, the alert's severity level, and a flag that is set if the
	// group has been part of an incident.
	recordBytes   = 16 + 8 + 8 + 4 + 4 + 4 + 1 + 1
	frameRecords  = 4096
	frameBytesMax = 1 << 20
)

func appendRecord(b []byte, f fileInfo) []byte {
	le := binary.LittleEndian
	b = append(b, f.id[:]...)
	b = le.AppendUint64(b, uint64(f.at))
	b = le.AppendUint64(b, f.group)
	b = le.AppendUint32(b, f.rule)
	b = le.AppendUint32(b, f.source)
	b = le.AppendUint32(b, f.blocks)
	var incident byte
	if f.incident {
		incident = 1
	}
	return append(b, byte(f.level), incident)
}

func parseRecord(b []byte) fileInfo {
	le := binary.LittleEndian
	return fileInfo{
		id: [16]byte(b), at: int64(le.Uint64(b[16:])), blocks: le.Uint32(b[40:]), incident: b[45]&1 != 0,
		origin: origin{
			group:  le.Uint64(b[24:]),
			rule:   le.Uint32(b[32:]),
			source: le.Uint32(b[36:]),
			// Low has the highest number, so this clamps an invalid level to the least severe.
			level: min(Level(b[44]), Low),
		},
	}
}

// index reads and writes IndexFile. Without a vault it does nothing. An unencrypted directory is meant for an analyst
// to use directly, so it holds only capture files.
type index struct {
	dir     string
	vault   Vault
	records int  // number of records in the file
	damaged bool // the file is damaged and must be rewritten before an append
}

func (i *index) path() string { return filepath.Join(i.dir, IndexFile) }

// read calls each for every readable record. If a frame is unreadable, the evidence files that it describes lose their
// eviction metadata, but are kept.
func (i *index) read(each func(fileInfo)) error {
	if i.vault == nil {
		return nil
	}
	f, err := os.Open(i.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	in := bufio.NewReader(f)
	for {
		var length uint32
		if err := binary.Read(in, binary.LittleEndian, &length); err != nil || length > frameBytesMax {
			// io.EOF is the clean end of the file. A partial or oversized length means damage.
			i.damaged = !errors.Is(err, io.EOF)
			return nil
		}
		frame := make([]byte, length)
		if n, _ := io.ReadFull(in, frame); n < len(frame) {
			i.damaged = true
			return nil
		}
		var plain []byte
		r, err := i.vault.Unseal(bytes.NewReader(frame), IndexFile)
		if err == nil {
			plain, err = io.ReadAll(r)
		}
		i.damaged = i.damaged || err != nil
		for ; len(plain) >= recordBytes; plain = plain[recordBytes:] {
			i.records++
			each(parseRecord(plain))
		}
	}
}

func (i *index) writeFrames(f *os.File, list []fileInfo) error {
	for part := range slices.Chunk(list, frameRecords) {
		var plain []byte
		for _, info := range part {
			plain = appendRecord(plain, info)
		}
		// The frame begins with space for its length, which is filled in after encryption.
		const lengthBytes, encryptionOverhead = 4, 256
		frame := bytes.NewBuffer(make([]byte, lengthBytes, len(plain)+encryptionOverhead))
		w, err := i.vault.Create(frame, IndexFile)
		if err != nil {
			return err
		}
		_, err = w.Write(plain)
		if err = errors.Join(err, w.Close()); err != nil {
			return fmt.Errorf("evidence: encrypt the index: %w", err)
		}
		binary.LittleEndian.PutUint32(frame.Bytes(), uint32(frame.Len()-lengthBytes))
		if _, err := f.Write(frame.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// add appends the added records, and syncs the index if flush is set. fileCount is the number of evidence files in the
// store. If the index is damaged or holds far more records than there are files, add rewrites the index instead. It
// then calls allRecords to get the current records of the other files.
func (i *index) add(added []fileInfo, flush bool, fileCount int, allRecords func() []fileInfo) error {
	if i.vault == nil || len(added) == 0 {
		return nil
	}
	// The fixed allowance keeps a small index from being rewritten often.
	mostlyObsolete := i.records > 2*fileCount+frameRecords/4
	if i.damaged || mostlyObsolete {
		return i.rewrite(append(allRecords(), added...))
	}
	f, err := os.OpenFile(i.path(), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err = i.writeFrames(f, added); err == nil && flush {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	i.records = i.records + len(added)
	i.damaged = err != nil
	return err
}

func (i *index) rewrite(list []fileInfo) error {
	f, err := os.OpenFile(i.path()+".tmp", os.O_WRONLY|os.O_TRUNC|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err = errors.Join(i.writeFrames(f, list), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), i.path())
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	i.records = len(list)
	i.damaged = false
	return nil
}

// addToIndex appends records to the index. After a failure, the files lack their eviction metadata at the next start,
// but no packets are lost. s.dirMu must be held.
func (s *Store) addToIndex(flush bool, list ...fileInfo) {
	if err := s.index.add(list, flush, len(s.files), func() []fileInfo {
		return append(s.watermarkRecords(), s.files...)
	}); err != nil {
		s.recordError(err)
	}
}

// watermarkRecords returns the index records that hold, for each level, the time up to which files were evicted.
func (s *Store) watermarkRecords() (list []fileInfo) {
	// Levels are numbered from 1, so removedUpTo[i] belongs to level i+1.
	for i, at := range s.removedUpTo {
		if at != 0 {
			list = append(list, fileInfo{at: at, origin: origin{level: Level(i + 1)}})
		}
	}
	return list
}
