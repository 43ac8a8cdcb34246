package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"fengsui/cascade/wire"
)

// Limits at which a run, a range of journal entries that is archived as one file, is closed. They depend only on
// replicated state, so a run closes at the same entry on every node.
const (
	// RunRecordsMax limits a run's Weight. A gap, which is a range of lost records, counts as one record there.
	// Otherwise every large gap would close a run.
	RunRecordsMax = 131_072
	RunBytesMax   = 16 << 20
	RunTimeMax    = 30 * 24 * time.Hour
	openBytesMax  = 96 << 20 // limits all open runs together; if it is exceeded, the largest run is closed
	holdersMax    = 16
)

// Run describes a contiguous range of the journal of one record class. The journal is a sequence of entries. An entry
// is a batch of records, or a gap that stands for lost records. A record's position is its index among all records of
// the class.
//
// A run is open while entries are added, and its entries are then in the replicated state. After it closes, it is
// archived as one file, called a segment.
//
// A segment can later be trimmed: it is rewritten with gaps in place of the records that one site delivered. Next, Past
// and Given track this.
type Run struct {
	Class   wire.Class
	Number  uint64
	First   uint64 // position of its first record
	Records uint64
	Weight  uint64 // number of records, with each gap counted as one
	Bytes   uint64 // size in the replicated state
	Opened  int64  // when its first entry was accepted
	Newest  int64  // when its last entry was accepted
	Closed  bool
	Dropped bool // its entries were removed from the state and exist only in the segment
	Expired bool // the segment may be deleted too
	Held    bool // an operator has ordered the run to be retained, so it may neither expire nor be discarded
	// Sealed is set once the run has been written to a segment file.
	Sealed  bool
	Segment Hash     // digest of the segment's file
	Size    uint64   // of the segment's file
	Holders []string // nodes that store a copy of the segment, at most holdersMax
	Next    File     // the trimmed segment that replaces Segment once a majority of nodes have it
	Past    Hash     // digest of the untrimmed segment that Segment has replaced; its file is to be removed
	Given   uint64   // number of records that trimming has replaced with gaps
}

// File describes a segment file and the nodes that hold it.
type File struct {
	Segment Hash
	Size    uint64
	Holders []string
}

// Exists reports whether f refers to a segment.
func (f *File) Exists() bool { return f.Segment != Hash{} }

func appendFile(b []byte, segment Hash, size uint64, holders []string) []byte {
	b = append(binary.BigEndian.AppendUint64(append(b, segment[:]...), size), byte(len(holders)))
	for _, h := range holders {
		b = appendStr8(b, h)
	}
	return b
}

func readFile(r *reader) (f File) {
	f.Segment = r.hash("segment")
	f.Size = r.u64("size")
	for n := int(r.u8("holders")); n > 0 && r.err == nil; n-- {
		f.Holders = append(f.Holders, r.str8("holder"))
	}
	return f
}

// End returns the position after the run's last record.
func (r *Run) End() uint64 { return r.First + r.Records }

// wouldExceedLimits reports whether the run would be too large or too old if an entry of the given weight and size were
// added at time now.
func (r *Run) wouldExceedLimits(weight uint64, rowBytes int, now int64) bool {
	tooManyRecords := r.Weight+weight > RunRecordsMax
	tooManyBytes := r.Bytes+uint64(rowBytes) > RunBytesMax
	tooOld := now-r.Opened > int64(RunTimeMax)
	return tooManyRecords || tooManyBytes || tooOld
}

const (
	flagClosed = 1 << iota
	flagDropped
	flagExpired
	flagHeld
	flagSealed
)

func (r *Run) flags() (f byte) {
	if r.Closed {
		f |= flagClosed
	}
	if r.Dropped {
		f |= flagDropped
	}
	if r.Expired {
		f |= flagExpired
	}
	if r.Held {
		f |= flagHeld
	}
	if r.Sealed {
		f |= flagSealed
	}
	return f
}

func (s store) putRun(r *Run) error {
	v := append(make([]byte, 0, 256), r.flags())
	for _, n := range []uint64{r.First, r.Records, r.Weight, r.Bytes, uint64(r.Opened), uint64(r.Newest)} {
		v = binary.BigEndian.AppendUint64(v, n)
	}
	v = appendFile(v, r.Segment, r.Size, r.Holders)
	v = append(appendFile(v, r.Next.Segment, r.Next.Size, r.Next.Holders), r.Past[:]...)
	v = binary.BigEndian.AppendUint64(v, r.Given)
	return s.put(bucketRuns, runKey(r.Class, r.Number), v)
}

func readRun(key, v []byte) (*Run, error) {
	k := reader{b: key}
	run := &Run{Class: wire.Class(k.u8("class")), Number: k.u64("run")}
	r := reader{b: v}
	flags := r.u8("flags")
	run.Closed = flags&flagClosed != 0
	run.Dropped = flags&flagDropped != 0
	run.Expired = flags&flagExpired != 0
	run.Held = flags&flagHeld != 0
	run.Sealed = flags&flagSealed != 0
	run.First, run.Records, run.Weight, run.Bytes = r.u64("first"), r.u64("records"), r.u64("weight"), r.u64("bytes")
	run.Opened, run.Newest = int64(r.u64("opened")), int64(r.u64("newest"))
	f := readFile(&r)
	run.Segment, run.Size, run.Holders = f.Segment, f.Size, f.Holders
	run.Next = readFile(&r)
	run.Past = r.hash("segment before")
	run.Given = r.u64("given up")
	if err := errors.Join(k.end(), r.end()); err != nil {
		return nil, fmt.Errorf("run %d of %s: %w", run.Number, run.Class.Word(), err)
	}
	return run, nil
}

// run returns the run with the given class and number, or nil if there is none.
func (s store) run(class wire.Class, number uint64) (*Run, error) {
	key := runKey(class, number)
	v := s.get(bucketRuns, key)
	if v == nil {
		return nil, nil
	}
	return readRun(key, v)
}

// Key prefixes in a run's bucket, which holds the run's entries and an index of chain heads. Entries are keyed by
// position.
//
// A stream is one site's records of one class, which are linked in a hash chain. A head is the chain's hash up to some
// record. Heads are keyed by the stream and that record's sequence number.
const (
	prefixEntry = 'n'
	prefixHead  = 'x'
)

func entryKey(position uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefixEntry}, position)
}

func headKey(stream Stream, last uint64) []byte {
	return binary.BigEndian.AppendUint64(appendStream([]byte{prefixHead}, stream), last)
}

// addEntry appends an entry to its class's journal and sets its position. at is the time at which the entry is
// accepted. addEntry starts a new run if the entry does not fit in the open one. The caller must update the stream's
// state.
func (s store) addEntry(e *Entry, at int64) error {
	classState, err := s.class(e.Class)
	if err != nil {
		return err
	}
	// classState.Next is the position of the next record, and classState.Run is the number of the open run.
	e.Position = classState.Next
	e.Received = at
	// row is the entry's stored form. Its bulk is e.sealed, the encrypted records.
	const rowHeaderEstimate = 200
	row := e.appendRow(make([]byte, 0, rowHeaderEstimate+len(e.sealed)))
	run, err := s.run(e.Class, classState.Run)
	if err != nil {
		return err
	}
	weight := uint64(e.Records)
	if e.Gap != nil {
		weight = 1
	}
	if run != nil && run.wouldExceedLimits(weight, len(row), at) {
		run.Closed = true
		if err := s.putRun(run); err != nil {
			return err
		}
		classState.Run = classState.Run + 1
		run = nil
	}
	if run == nil {
		run = &Run{Class: e.Class, Number: classState.Run, First: e.Position, Opened: at}
	}
	data, err := s.subBucket(bucketData)
	if err != nil {
		return err
	}
	b, err := data.CreateBucketIfNotExists(runKey(e.Class, run.Number))
	if err != nil {
		return fmt.Errorf("opening run %d of %s: %w", run.Number, e.Class.Word(), err)
	}
	// Positions only increase, so pages fill from the left and need little free space.
	b.FillPercent = 0.9
	headAfter := e.After()
	// Index the chain's head after this entry. The key consists of the entry's stream (e.Lane), the sequence number of
	// its last record, and its position.
	indexKey := binary.BigEndian.AppendUint64(headKey(e.Lane, e.First+uint64(e.Records)-1), e.Position)
	if err := errors.Join(b.Put(entryKey(e.Position), row), b.Put(indexKey, headAfter[:])); err != nil {
		return fmt.Errorf("writing position %d of %s: %w", e.Position, e.Class.Word(), err)
	}
	run.Records += uint64(e.Records)
	run.Weight += weight
	run.Bytes += uint64(len(row) + len(indexKey) + len(headAfter))
	run.Newest = at
	classState.Next = run.End()
	if err := errors.Join(s.putRun(run), s.putClass(classState)); err != nil {
		return err
	}
	return nil
}

// closeLargestRun closes the largest open run if the open runs together exceed openBytesMax.
func (s store) closeLargestRun() error {
	var largest *Run
	total := uint64(0)
	err := s.each(bucketClasses, nil, func(k, _ []byte) (bool, error) {
		class, err := s.class(wire.Class(k[0]))
		if err != nil {
			return false, err
		}
		run, err := s.run(class.Class, class.Run)
		if err != nil || run == nil || run.Closed {
			return true, err
		}
		total += run.Bytes
		if largest == nil || run.Bytes > largest.Bytes {
			largest = run
		}
		return true, nil
	})
	if err != nil || total <= openBytesMax {
		return err
	}
	return s.closeRun(largest)
}

// closeRun ends the open run of a class; the next entry opens another.
func (s store) closeRun(run *Run) error {
	classState, err := s.class(run.Class)
	if err != nil {
		return err
	}
	run.Closed = true
	classState.Run = run.Number + 1
	return errors.Join(s.putRun(run), s.putClass(classState))
}

// dropData deletes the entries of a run from the replicated state.
func (s store) dropData(run *Run) error {
	data, err := s.subBucket(bucketData)
	if err != nil {
		return err
	}
	if key := runKey(run.Class, run.Number); data.Bucket(key) != nil {
		if err := data.DeleteBucket(key); err != nil {
			return fmt.Errorf("dropping run %d of %s: %w", run.Number, run.Class.Word(), err)
		}
	}
	run.Dropped = true
	run.Bytes = 0
	return nil
}
