package journal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// The functions below read the journal table's bucket within one transaction. The bucket may be nil while the table is
// empty. Their results are copies, which remain valid after the transaction.
//
// Each class (type) of records has its own journal, in which a position numbers the records from 1. An entry is one
// batch of records, or a gap that stands for lost records.
//
// A stream is the hash chain of the records of one class that one origin (the producing site) wrote in one epoch. A
// site begins a new epoch after a recovery, for example. Sequence numbers count the records within a stream. A head is
// the chain's hash after a given record, and a branch is an unbroken range of the chain. Branches overlap if two copies
// of the origin have both continued the stream.
//
// "The state" is the site's replicated database. It groups consecutive entries into runs. A run is open while entries
// are added to it. After it closes, it is archived as one segment file, and its entries are dropped from the state.

// Streams returns every stream of a class, or of all classes when class is 0, ordered by class, origin and epoch. In
// each result, Lane identifies the stream, and Ends lists the branches that this site holds.
func Streams(b *bbolt.Bucket, class wire.Class) (list []*StreamState, err error) {
	var prefix []byte
	if class != 0 {
		prefix = []byte{byte(class)}
	}
	// each continues as long as the callback returns true and no error.
	err = store{b}.each(bucketStreams, prefix, func(k, v []byte) (bool, error) {
		r := reader{b: k}
		stream := &StreamState{Lane: readStream(&r, wire.Class(r.u8("class")))}
		if err := r.end(); err != nil {
			return false, fmt.Errorf("key of a stream: %w", err)
		}
		list = append(list, stream)
		if err := stream.read(v); err != nil {
			return true, err
		}
		if !stream.Ends.HasOverlap() {
			return true, countExpiredAsDelivered(b, stream)
		}
		// stream.Above lists the ranges of sequence numbers that the parent holds. Where two branches overlap, it
		// counts the shared numbers only once, so it understates what was delivered.
		//
		// classState.Above is the position before which the parent holds everything of the class. If that position has
		// reached the end of the journal (classState.Next), every branch has been delivered, and stream.Above is
		// corrected accordingly.
		classState, err := ClassOf(b, stream.Class)
		if err == nil && classState.Above == classState.Next {
			stream.Above = stream.Ends
		}
		return true, err
	})
	return list, err
}

// countExpiredAsDelivered corrects a stream after a move to another parent. That parent never gets the records that
// have expired here, but the former one had them. No more records can wait than the journal has yet to send.
func countExpiredAsDelivered(b *bbolt.Bucket, stream *StreamState) error {
	if stream.Pending() == 0 {
		return nil
	}
	class, err := ClassOf(b, stream.Class)
	if err != nil {
		return err
	}
	unsent := class.Next - class.Above
	if stream.Pending() <= unsent {
		return nil
	}
	runs, err := Runs(b, stream.Class, 0)
	if slices.ContainsFunc(runs, func(run *Run) bool { return run.Expired }) {
		first := stream.Ends[0].First
		expired := Link{First: first, Last: first + stream.Pending() - unsent - 1}
		stream.Above = slices.Insert(stream.Above, 0, expired)
	}
	return err
}

// StreamOf returns the state of one stream. For an unknown stream, its branches and counts are zero.
func StreamOf(b *bbolt.Bucket, stream Stream) (*StreamState, error) {
	return store{b}.streamState(stream)
}

// ClassOf returns the current positions in the journal of a class.
func ClassOf(b *bbolt.Bucket, class wire.Class) (*ClassState, error) { return store{b}.class(class) }

// Classes lists the classes that have a journal.
func Classes(b *bbolt.Bucket) (list []wire.Class, err error) {
	err = store{b}.each(bucketClasses, nil, func(k, _ []byte) (bool, error) {
		list = append(list, wire.Class(k[0]))
		return true, nil
	})
	return list, err
}

// Runs returns the runs of a class from the given run number on, oldest first. The list includes expired runs, of which
// only the metadata is left.
func Runs(b *bbolt.Bucket, class wire.Class, from uint64) (list []*Run, err error) {
	if b == nil || b.Bucket(bucketRuns) == nil {
		return nil, nil
	}
	c := b.Bucket(bucketRuns).Cursor()
	for k, v := c.Seek(runKey(class, from)); len(k) > 0 && k[0] == byte(class); k, v = c.Next() {
		r, err := readRun(k, v)
		if err != nil {
			return nil, err
		}
		list = append(list, r)
	}
	return list, nil
}

// ClosedRuns returns up to limit closed runs of a class whose entries are still in the state, oldest first.
func ClosedRuns(b *bbolt.Bucket, class wire.Class, limit int) (list []*Run, err error) {
	s := store{b}
	// bucketData has a nested bucket of entries for each run that is still in the state. bucketRuns holds the run's
	// metadata under the same key.
	err = s.each(bucketData, []byte{byte(class)}, func(k, _ []byte) (bool, error) {
		r, err := readRun(k, s.get(bucketRuns, k))
		if err == nil && r.Closed {
			list = append(list, r)
		}
		return len(list) < limit, err
	})
	return list, err
}

// Own returns this site's code, current epoch and epoch ID. All are zero before the first record.
func Own(b *bbolt.Bucket) (origin identity.Site, epoch uint32, epochID Hash, err error) {
	o, err := store{b}.ownSite()
	return o.origin, o.epoch, o.epochID, err
}

// EpochInfo describes one epoch of an origin. Life is the epoch ID, which distinguishes epochs with the same number.
type EpochInfo struct {
	Origin identity.Site
	Epoch  uint32
	Life   Hash
	Grant  *Signed // the parent's signed recognition of the epoch; nil while there is none
}

// Epochs returns the registered epochs of an origin, oldest first.
func Epochs(b *bbolt.Bucket, origin identity.Site) (list []EpochInfo, err error) {
	s := store{b}
	var readErr error
	err = s.eachEpoch(origin, func(epoch uint32, epochID Hash, _ int64, grant []byte) bool {
		info := EpochInfo{Origin: origin, Epoch: epoch, Life: epochID}
		if len(grant) > 0 {
			info.Grant, readErr = s.readStored(grant)
		}
		list = append(list, info)
		return readErr == nil
	})
	if err == nil {
		err = readErr
	}
	return list, err
}

// CheckGrant returns an error if storing the grant now would exceed the limits on epochs and origins. Callers use it to
// avoid proposing a command that would be refused.
func CheckGrant(b *bbolt.Bucket, grant *Signed, now time.Time) error {
	const enrolled = false // the origin is not treated as an enrolled child, so the limit on origins applies
	return store{b}.checkEpochBudget(grant, now.UnixNano(), enrolled)
}

// CheckChildGrant is like CheckGrant for a child that is enrolled at this site. It also returns the kind of command
// that stores the grant. KindAttest stores any signed statement. KindGrant stores a grant even beyond the limit on the
// number of origins (OriginsMax). KindAttest is preferred whenever it suffices, because earlier releases do not know
// KindGrant.
func CheckChildGrant(b *bbolt.Bucket, grant *Signed, now time.Time) (kind uint16, err error) {
	if CheckGrant(b, grant, now) == nil {
		return KindAttest, nil
	}
	const enrolled = true // exempts the child from the OriginsMax limit
	return KindGrant, store{b}.checkEpochBudget(grant, now.UnixNano(), enrolled)
}

// Statements returns the retained signed statements about a stream, oldest first. kind is StatementGrant, StatementHead
// (a head that the origin has signed) or StatementReceipt (a confirmation of delivery from a site above).
func Statements(b *bbolt.Bucket, kind byte, stream Stream) (list []*Signed, err error) {
	s := store{b}
	err = s.each(bucketStatements, statementKeyPrefix(kind, stream), func(_, v []byte) (bool, error) {
		signed, err := s.readStored(v)
		list = append(list, signed)
		return true, err
	})
	return list, err
}

// findRun returns the run that holds a position. It uses binary search, because run numbers are consecutive and their
// rows are never deleted.
func (s store) findRun(class *ClassState, position uint64) (*Run, error) {
	low, high := uint64(1), class.Run // class.Run is the number of the newest run
	for low < high {
		mid := (low + high + 1) / 2
		r, err := s.run(class.Class, mid)
		if err != nil {
			return nil, err
		}
		// Find the last run that begins at or before position.
		if r != nil && r.First <= position {
			low = mid
		} else {
			high = mid - 1
		}
	}
	return s.run(class.Class, low)
}

// Page is the result of Read and ReadBack.
type Page struct {
	Entries []*Entry
	Next    uint64 // position at which to continue
	// Away is set if the page is empty because the next entries have been dropped from the state. It is the run that
	// they belong to. Read them from that run's segment, or skip the run if it has expired.
	Away *Run
	End  bool // there are currently no more entries
}

// Read returns entries of a class from a position on, oldest first. It returns about maxBytes of them, and at least
// one.
func Read(b *bbolt.Bucket, class wire.Class, from uint64, maxBytes int) (*Page, error) {
	s := store{b}
	classState, err := s.class(class)
	if err != nil {
		return nil, err
	}
	page := &Page{Next: max(from, 1)}
	for page.Next < classState.Next && maxBytes > 0 {
		run, err := s.findRun(classState, page.Next)
		if err != nil {
			return nil, err
		}
		if run == nil || page.Next < run.First || page.Next >= run.End() {
			return nil, fmt.Errorf("journal of %s: no run holds position %d", class.Word(), page.Next)
		}
		if run.Dropped {
			if len(page.Entries) == 0 {
				page.Away = run
			}
			return page, nil
		}
		c := s.Bucket.Bucket(bucketData).Bucket(runKey(class, run.Number)).Cursor()
		for k, v := seekEntry(c, page.Next); maxBytes > 0 && isEntryKey(k); k, v = c.Next() {
			e, err := readRow(class, binary.BigEndian.Uint64(k[1:]), bytes.Clone(v))
			if err != nil {
				return nil, err
			}
			page.Entries = append(page.Entries, e)
			page.Next = e.Position + uint64(e.Records)
			maxBytes -= len(v)
		}
	}
	page.End = page.Next >= classState.Next
	return page, nil
}

// seekEntry finds the entry that holds a position.
func seekEntry(c *bbolt.Cursor, position uint64) (k, v []byte) {
	k, v = c.Seek(entryKey(position))
	if isEntryKey(k) && binary.BigEndian.Uint64(k[1:]) == position {
		return k, v
	}
	return c.Prev()
}

// isEntryKey reports whether k, a key in a run's bucket, belongs to an entry. The entry's position follows the prefix.
func isEntryKey(k []byte) bool { return len(k) > 0 && k[0] == prefixEntry }

// ReadBack returns entries of a class before a position, newest first. A position of 0 means the end of the journal.
func ReadBack(b *bbolt.Bucket, class wire.Class, before uint64, maxBytes int) (*Page, error) {
	s := store{b}
	classState, err := s.class(class)
	if err != nil {
		return nil, err
	}
	if before == 0 || before > classState.Next {
		before = classState.Next
	}
	page := &Page{Next: before}
	for page.Next > 1 && maxBytes > 0 {
		run, err := s.findRun(classState, page.Next-1)
		if err != nil || run == nil {
			return nil, fmt.Errorf("journal of %s: no run holds position %d (%w)", class.Word(), page.Next-1, err)
		}
		if run.Dropped {
			if len(page.Entries) == 0 {
				page.Away = run
			}
			return page, nil
		}
		c := s.Bucket.Bucket(bucketData).Bucket(runKey(class, run.Number)).Cursor()
		for k, v := seekEntry(c, page.Next-1); maxBytes > 0 && isEntryKey(k); k, v = c.Prev() {
			e, err := readRow(class, binary.BigEndian.Uint64(k[1:]), bytes.Clone(v))
			if err != nil {
				return nil, err
			}
			page.Entries = append(page.Entries, e)
			page.Next = e.Position
			maxBytes -= len(v)
		}
	}
	page.End = page.Next <= 1
	return page, nil
}

// Place returns the position of the batch that ends at the given sequence number and head (chain hash) of a stream, if
// it is still in the replicated state. It searches the runs from the newest to the oldest. If the batch is not found,
// position is 0, and hasArchived reports whether some runs exist only as segments.
func Place(b *bbolt.Bucket, stream Stream, seq uint64, head Hash) (position uint64, hasArchived bool, err error) {
	if b == nil || b.Bucket(bucketData) == nil {
		return 0, false, nil
	}
	// Each run has an index of its entries by stream and last sequence number, which headKey encodes after prefixHead.
	key := headKey(stream, seq)
	runs := b.Bucket(bucketData).Cursor()
	k, _ := runs.Seek(runKey(stream.Class, math.MaxUint64)) // past all runs of the class
	if k == nil {
		k, _ = runs.Last()
	} else {
		k, _ = runs.Prev()
	}
	oldestInState := uint64(0)
	for ; len(k) > 0 && k[0] == byte(stream.Class); k, _ = runs.Prev() {
		oldestInState = binary.BigEndian.Uint64(k[1:])
		c := b.Bucket(bucketData).Bucket(k).Cursor()
		// An index key ends with the entry's position, and its value is the head after the entry.
		for indexKey, headAfterEntry := c.Seek(key); bytes.HasPrefix(indexKey,
			key); indexKey, headAfterEntry = c.Next() {
			if Hash(headAfterEntry) == head {
				return binary.BigEndian.Uint64(indexKey[len(key):]), false, nil
			}
		}
	}
	classState, err := store{b}.class(stream.Class)
	if err != nil {
		return 0, false, err
	}
	// Run numbers start at 1. If no run is in the state, the runs before the current one (classState.Run) are archived.
	// Otherwise the runs before the oldest one in the state are archived.
	noneInState := oldestInState == 0
	if noneInState {
		return 0, classState.Run > 1, nil
	}
	return 0, oldestInState > 1, nil
}

// Following returns the entry that follows the given sequence number and head of a stream, if it is still in the state.
// For sequence number 0 it returns the stream's first entry.
func Following(b *bbolt.Bucket, stream Stream, seq uint64, head Hash) (*Entry, error) {
	if b == nil || b.Bucket(bucketData) == nil {
		return nil, nil
	}
	data := b.Bucket(bucketData)
	streamPrefix := appendStream([]byte{prefixHead}, stream)
	runs := data.Cursor()
	for runID, _ := runs.Seek([]byte{
		byte(stream.Class),
	}); len(runID) > 0 && runID[0] == byte(stream.Class); runID, _ = runs.Next() {
		entries := data.Bucket(runID)
		c := entries.Cursor()
		for k, _ := c.Seek(headKey(stream, seq+1)); bytes.HasPrefix(k, streamPrefix); k, _ = c.Next() {
			// After the prefix, the key holds the entry's last sequence number and then its position.
			position := binary.BigEndian.Uint64(k[len(streamPrefix)+8:])
			e, err := readRow(stream.Class, position, bytes.Clone(entries.Get(entryKey(position))))
			if err != nil {
				return nil, err
			}
			// e.First is the entry's first sequence number, and e.Before is the head that precedes the entry.
			if e.First > seq+1 {
				return nil, nil // the search has passed seq+1 without finding the entry
			}
			if e.First == seq+1 && (seq == 0 || e.Before == head) {
				return e, nil
			}
		}
	}
	return nil, nil
}

// BytesFrom estimates the size of a class's journal from a position on, in the state and in segments.
func BytesFrom(b *bbolt.Bucket, class wire.Class, position uint64) (total uint64, err error) {
	s := store{b}
	classState, err := s.class(class)
	if err != nil || position >= classState.Next {
		return 0, err
	}
	firstRun, err := s.findRun(classState, position)
	if err != nil || firstRun == nil {
		return 0, err
	}
	runs, err := Runs(b, class, firstRun.Number)
	for _, r := range runs {
		size := r.Bytes
		// A dropped run has left the state and exists only as a segment file, whose size is r.Size.
		if r.Dropped && !r.Expired {
			size = r.Size
		}
		// If position is inside this run, count only the share of the run that follows it.
		if remaining := r.End() - max(position, r.First); remaining < r.Records {
			size = uint64(float64(size) * float64(remaining) / float64(r.Records))
		}
		total += size
	}
	return total, err
}

// HeadConflicts reports whether head conflicts with the local chain: a batch that ends at seq has a different head. It
// returns false if that cannot be decided, because seq is in a gap, has been archived, or may belong to another branch.
func HeadConflicts(b *bbolt.Bucket, stream Stream, seq uint64, head Hash) (bool, error) {
	streamState, err := store{b}.streamState(stream)
	if err != nil || b == nil || b.Bucket(bucketData) == nil || streamState.Ends.HasOverlap() {
		return false, err
	}
	data := b.Bucket(bucketData)
	key := headKey(stream, seq)
	runs := data.Cursor()
	for runID, _ := runs.Seek([]byte{
		byte(stream.Class),
	}); len(runID) > 0 && runID[0] == byte(stream.Class); runID, _ = runs.Next() {
		entries := data.Bucket(runID)
		k, headAfterEntry := entries.Cursor().Seek(key)
		if !bytes.HasPrefix(k, key) {
			continue
		}
		position := binary.BigEndian.Uint64(k[len(key):])
		e, err := readRow(stream.Class, position, bytes.Clone(entries.Get(entryKey(position))))
		if err != nil {
			return false, err
		}
		isBatch := e.Gap == nil
		return isBatch && Hash(headAfterEntry) != head, nil
	}
	return false, nil
}
