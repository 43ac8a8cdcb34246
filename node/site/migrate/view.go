package migrate

import (
	"fmt"
	"slices"
	"sort"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
)

// wasMigrated reports whether the record with this ID, which this site produced, was already in the ledger when the
// site was migrated from the old data format.
func wasMigrated(l *ledger.Handle, id journal.ID) (migrated bool, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		migrated = b != nil && b.Bucket(ownIDsBucket) != nil && b.Bucket(ownIDsBucket).Get(id[:]) != nil
		return nil
	})
	return migrated, err
}

// streamMerger reads the records of all streams of the old ledger in the order in which the site received them,
// preserving the order within each stream. A stream is one site's sequence of records of one class.
type streamMerger struct {
	from *bbolt.Bucket
	next []streamRecord // the next record of each stream, the earliest first
}

// streamRecord is a record with its stream and its sequence number in that stream.
type streamRecord struct {
	oldRecord
	stream oldStream
	seq    uint64
}

// push queues the record of stream with sequence number seq. It does nothing if seq is past the end of the stream.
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

// pop removes and returns the earliest record, and queues the next record of the same stream.
func (m *streamMerger) pop() (streamRecord, error) {
	h := m.next[0]
	m.next = slices.Delete(m.next, 0, 1)
	return h, m.push(h.stream, h.seq+1)
}
