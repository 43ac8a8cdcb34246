package migrate

import (
	"fmt"
	"slices"
	"sort"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
)

// wasMigrated reports whether one of this site's records was in the ledger when the site migrated.
func wasMigrated(l *ledger.Handle, id journal.ID) (migrated bool, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		migrated = b != nil && b.Bucket(ownIDsBucket) != nil && b.Bucket(ownIDsBucket).Get(id[:]) != nil
		return nil
	})
	return migrated, err
}

// streamMerger reads the records of all streams in the order in which the site received them, preserving the order
// within each stream.
type streamMerger struct {
	from *bbolt.Bucket
	next []streamRecord // the next record of each stream, the earliest first
}

type streamRecord struct {
	oldRecord
	stream oldStream
	seq    uint64
}

func (m *streamMerger) push(stream oldStream, seq uint64) error {
	if seq > stream.lastStored {
		return nil
	}
	r, err := parseStored(m.from.Get(recordKey(stream.Lane, seq)))
	if err != nil {
		return fmt.Errorf("record %d of stream %s: %w", seq, stream.Lane, err)
	}
	at := sort.Search(len(m.next), func(i int) bool { return m.next[i].received >= r.received })
	m.next = slices.Insert(m.next, at, streamRecord{r, stream, seq})
	return nil
}

func (m *streamMerger) pop() (streamRecord, error) {
	h := m.next[0]
	m.next = slices.Delete(m.next, 0, 1)
	return h, m.push(h.stream, h.seq+1)
}
