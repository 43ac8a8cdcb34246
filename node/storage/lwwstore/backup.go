package lwwstore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// exportHeader holds the lengths of the key and row that follow it, both in their on-disk form. Unchanged items produce
// the same bytes in the same order, so backups can be incremental.
type exportHeader struct{ Key, Row uint32 }

// keyAndRow is one exported item: its on-disk key at index 0, and its row at index 1. A row is the item's metadata
// followed by its encrypted value.
type keyAndRow = [2][]byte

// importBatchBytes is the approximate amount of data that Import stores in one transaction.
const importBatchBytes = 16 * pageBytes

// Export writes all items, still encrypted. It does not block writers: each item is consistent, but the export is not a
// point-in-time snapshot.
func (s *Store) Export(w io.Writer) (err error) {
	// walk passes every row to the first function, and stops early when the second returns false.
	walkErr := s.walk(nil /* prefix */, func(k []byte, r row) {
		if err == nil {
			header := exportHeader{Key: uint32(len(k)), Row: uint32(len(r))}
			b, _ := binary.Append(nil, binary.BigEndian, header) // cannot fail for a fixed-size type
			_, err = w.Write(append(append(b, k...), r...))
		}
	}, func() bool { return err == nil })
	return errors.Join(err, walkErr)
}

// Import loads an export into a store that has no watchers yet, and returns the number of this site's own items in each
// collection. After an error, the items read so far remain stored.
//
// Each store file has a random ID, and a peer's replication position is valid only for that ID. The export does not
// include the ID, so the peers resend all their items after an import.
func (s *Store) Import(r io.Reader) (ownCounts map[string]int, err error) {
	ownCounts = map[string]int{}
	in := bufio.NewReader(r)
	for err == nil {
		var page []keyAndRow
		size := 0
		for size < importBatchBytes && err == nil {
			var item keyAndRow
			item, err = readExported(in)
			if err == nil {
				page = append(page, item)
				size += len(item[0]) + len(item[1])
			}
		}
		if len(page) == 0 {
			break
		}
		if updateErr := s.update(func(t tables) ([]entry, error) {
			// Return no changed entries, because there are no watchers to notify.
			return nil, s.importPage(t, page, ownCounts)
		}); updateErr != nil {
			return ownCounts, updateErr
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return ownCounts, err
}

// importPage stores a batch of exported items, and counts those of this site in ownCounts. Each row keeps its change
// number, which is its position in the change log. The log's sequence is raised to the highest of these numbers, so
// that later changes get higher ones.
func (s *Store) importPage(t tables, page []keyAndRow, ownCounts map[string]int) error {
	for _, item := range page {
		key := s.decryptKey(item[0])
		r := row(item[1])
		lastChange := max(t.log.Sequence(), binary.BigEndian.Uint64(r.changeNumber()))
		diskKey := s.encryptKey(key)
		if err := errors.Join(s.replace(t, key, diskKey, t.items.Get(diskKey), r),
			t.log.SetSequence(lastChange)); err != nil {
			return err
		}
		if r.hasValue() && key.origin == s.cfg.Site {
			ownCounts[key.collection]++
		}
	}
	return nil
}

// readExported reads one key and row. It returns io.EOF only at an item boundary.
func readExported(r io.Reader) (item keyAndRow, err error) {
	var h exportHeader
	if err := binary.Read(r, binary.BigEndian, &h); err != nil {
		return item, err
	}
	// The limits are doubled to leave a generous margin for the overhead of the on-disk form.
	if h.Key > 2*maxItemKeyBytes || h.Row < rowHeaderBytes || h.Row > 2*ValueMax {
		return item, fmt.Errorf("an exported item has a key of %d bytes and a row of %d", h.Key, h.Row)
	}
	b := make([]byte, h.Key+h.Row)
	if _, err := io.ReadFull(r, b); errors.Is(err, io.EOF) {
		return item, io.ErrUnexpectedEOF
	} else if err != nil {
		return item, err
	}
	return keyAndRow{b[:h.Key], b[h.Key:]}, nil
}
