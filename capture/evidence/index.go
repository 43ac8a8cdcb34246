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

// IndexFile is the name of the file that holds the metadata for ranking evidence files. It exists only in a store with
// a Vault. It is a sequence of frames, each a length followed by records encrypted by the vault. A later record
// replaces an earlier one with the same id. A record with the zero id holds the time up to which files of its level
// were evicted.
const IndexFile = "index"

const (
	// A record holds id, at, group, rule, source, blocks, level and the incident flag, in that order.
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
			level:  min(Level(b[44]), Low),
		},
	}
}

// index reads and writes IndexFile. Without a vault it does nothing, because a plaintext directory belongs to an
// analyst and holds only captures.
type index struct {
	dir     string
	vault   Vault
	records int  // number of records in the file
	damaged bool // the file is damaged and must be rewritten before an append
}

func (i *index) path() string { return filepath.Join(i.dir, IndexFile) }

// read calls each for every readable record. An unreadable frame loses the ranking metadata of its files, but not the
// files.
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

// add appends records, and syncs the file if flush is set. If the index is damaged or has grown far beyond fileCount
// records, add rewrites it, and calls all to get the other records.
func (i *index) add(list []fileInfo, flush bool, fileCount int, all func() []fileInfo) error {
	if i.vault == nil || len(list) == 0 {
		return nil
	}
	if i.damaged || i.records > 2*fileCount+frameRecords/4 {
		return i.rewrite(append(all(), list...))
	}
	f, err := os.OpenFile(i.path(), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err = i.writeFrames(f, list); err == nil && flush {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	i.records = i.records + len(list)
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

// addToIndex appends records to the index. A failure loses ranking metadata after a restart, but no packets. s.dirMu
// must be held.
func (s *Store) addToIndex(flush bool, list ...fileInfo) {
	if err := s.index.add(list, flush, len(s.files), func() []fileInfo {
		return append(s.watermarkRecords(), s.files...)
	}); err != nil {
		s.recordError(err)
	}
}

// watermarkRecords returns the index records that hold, for each level, the time up to which files were evicted.
func (s *Store) watermarkRecords() (list []fileInfo) {
	for i, at := range s.removedUpTo {
		if at != 0 {
			list = append(list, fileInfo{at: at, origin: origin{level: Level(i + 1)}})
		}
	}
	return list
}
