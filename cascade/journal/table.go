package journal

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// These are the buckets of the journal's table. Each comment gives key → value; DESIGN.md has the byte layouts. The
// comments in this file use these terms:
//
// A class is a category of records, such as alerts. A site keeps one journal for each class, and a position is a
// record's number in that journal. A run is a range of positions that is archived as one file.
//
// The origin is the site that produced a record. An epoch is a period in which the origin numbers its records without
// starting over. It is identified by its start time and a random ID. A grant is the parent's signed recognition of it.
//
// A stream is the hash chain of one origin's records of one class in one epoch. A head is the hash of a stream up to
// some sequence number. A branch is an unbroken range of a stream, and has the type Link. The type Ends is a list of
// branches. A signed statement is a grant, a head or a receipt. A gap is an entry that stands in for missing records.
var (
	bucketStreams     = []byte("lanes")   // class, origin, epoch → branches and counts
	bucketEpochs      = []byte("lives")   // origin, epoch, epoch ID → the parent's signed grant of the epoch
	bucketLastBatches = []byte("marks")   // class, ID of the sending process → number of its last accepted batch
	bucketClasses     = []byte("classes") // class → ClassState
	bucketRuns        = []byte("runs")    // class, run → the run's metadata, kept after its records are deleted
	bucketData        = []byte("data")    // class, run                  → a bucket with the entries of the run
	bucketStatements  = []byte("vouched") // kind of statement, stream, sequence → signed statements about the stream
	bucketChains      = []byte("chains")  // SM3 → certificate chain of a signer
	keyOwnSite        = []byte("own")     // this site's code, epoch and epoch ID
)

// store wraps the table's bucket with accessors for its contents. In a read transaction the bucket may be nil, which
// reads as an empty table.
type store struct{ *bbolt.Bucket }

// subBucket returns the named bucket. A missing bucket is created in a write transaction, and is nil in a read
// transaction.
func (s store) subBucket(name []byte) (*bbolt.Bucket, error) {
	if b := s.Bucket.Bucket(name); b != nil || !s.Writable() {
		return b, nil
	}
	b, err := s.CreateBucket(name)
	if err != nil {
		return nil, fmt.Errorf("making %s: %w", name, err)
	}
	return b, nil
}

func (s store) get(bucketName, key []byte) []byte {
	if s.Bucket == nil {
		return nil
	}
	if b := s.Bucket.Bucket(bucketName); b != nil {
		return b.Get(key)
	}
	return nil
}

func (s store) put(bucketName, key, value []byte) error {
	b, err := s.subBucket(bucketName)
	if err != nil {
		return err
	}
	if err := b.Put(key, value); err != nil {
		return fmt.Errorf("writing %s: %w", bucketName, err)
	}
	return nil
}

// each calls f for the rows whose key begins with prefix, in order, until f returns false or fails.
func (s store) each(bucketName, prefix []byte, f func(key, value []byte) (bool, error)) error {
	if s.Bucket == nil {
		return nil
	}
	b := s.Bucket.Bucket(bucketName)
	if b == nil {
		return nil
	}
	c := b.Cursor()
	for k, v := c.Seek(prefix); k != nil && bytes.HasPrefix(k, prefix); k, v = c.Next() {
		if more, err := f(k, v); err != nil || !more {
			return err
		}
	}
	return nil
}

// ownSite holds this site's code and current epoch.
type ownSite struct {
	origin  identity.Site
	epoch   uint32
	epochID Hash
}

// ownSite returns this site's code and epoch, or the zero value if none is stored yet.
func (s store) ownSite() (o ownSite, err error) {
	if s.Bucket == nil {
		return o, nil
	}
	v := s.Get(keyOwnSite)
	if v == nil {
		return o, nil
	}
	r := reader{b: v}
	o.origin, o.epoch, o.epochID = identity.Site(r.str8("origin")), r.u32("epoch"), r.hash("life")
	if err := r.end(); err != nil {
		return o, fmt.Errorf("own site: %w", err)
	}
	return o, nil
}

func (s store) putOwnSite(o ownSite) error {
	if err := s.Put(keyOwnSite,
		append(appendStream(nil, Stream{Origin: o.origin, Epoch: o.epoch}), o.epochID[:]...)); err != nil {
		return fmt.Errorf("writing own site: %w", err)
	}
	return nil
}

// LaneState is a site's state for one stream. The embedded Lane identifies the stream.
type LaneState struct {
	Lane         // the stream
	Ends  Ends   // the branches of the stream that this site holds
	Above Ends   // the parts of those branches that the parent site holds
	Shed  uint64 // records that were discarded and replaced by gaps
	Bytes uint64 // encrypted bytes accepted
	At    int64  // when the last entry was accepted

	Disputed uint64 // sequence number for which the origin signed a conflicting head; 0 if none
	Excused  bool   // an operator resumed the stream despite the dispute
}

// StreamState is the preferred name of LaneState. The type itself cannot be renamed, because exported structs embed it.
type StreamState = LaneState

// Produced returns the number of records that the stream is known to have. Records of overlapping branches all count.
func (s *LaneState) Produced() uint64 { return s.Ends.Records() }

// Delivered returns the number of records that the parent holds, not counting the shed ones. It may be too low, but
// never too high.
func (s *LaneState) Delivered() uint64 {
	n := min(s.Above.Records(), s.Produced())
	return n - min(n, s.Shed)
}

// Pending returns the number of records that are still to be delivered: produced = delivered + shed + pending.
func (s *LaneState) Pending() uint64 { return s.Produced() - s.Delivered() - s.Shed }

func streamKey(stream Stream) []byte { return appendStream([]byte{byte(stream.Class)}, stream) }

// appendBranches encodes a list of branches: their count, and then each one's first sequence number, the head before
// it, its last sequence number and the head after it.
func appendBranches(b []byte, branches Ends) []byte {
	b = append(b, byte(len(branches)))
	for _, branch := range branches {
		b = binary.BigEndian.AppendUint64(b, branch.First)
		b = append(b, branch.Before[:]...)
		b = binary.BigEndian.AppendUint64(b, branch.Last)
		b = append(b, branch.After[:]...)
	}
	return b
}

// readBranches decodes the output of appendBranches. The strings passed to a reader only name the fields in error
// messages. There, "strands" means branches, "life" the epoch ID, and "lane" a stream.
func readBranches(r *reader) (e Ends) {
	for n := int(r.u8("strands")); n > 0 && r.err == nil; n-- {
		e = append(e, Link{
			First:  r.u64("first"),
			Before: r.hash("head before"),
			Last:   r.u64("last"),
			After:  r.hash("head after"),
		})
	}
	return e
}

// streamState returns the stored state of a stream, or an empty state for an unknown stream.
func (s store) streamState(stream Stream) (*StreamState, error) {
	state := &StreamState{Lane: stream}
	v := s.get(bucketStreams, streamKey(stream))
	if v == nil {
		return state, nil
	}
	return state, state.read(v)
}

func (s *LaneState) read(v []byte) error {
	r := reader{b: v}
	s.Ends, s.Above = readBranches(&r), readBranches(&r)
	s.Shed, s.Bytes, s.At = r.u64("shed"), r.u64("bytes"), int64(r.u64("at"))
	s.Disputed, s.Excused = r.u64("disputed"), r.u8("excused") == 1
	if err := r.end(); err != nil {
		return fmt.Errorf("lane %s: %w", s.Lane, err)
	}
	return nil
}

func (s store) putStream(state *StreamState) error {
	// The capacity is enough for the usual case of one branch in each list.
	v := appendBranches(appendBranches(make([]byte, 0, 199), state.Ends), state.Above)
	for _, n := range []uint64{state.Shed, state.Bytes, uint64(state.At), state.Disputed} {
		v = binary.BigEndian.AppendUint64(v, n)
	}
	return s.put(bucketStreams, streamKey(state.Lane), appendFlag(v, state.Excused))
}

// ClassState holds the current positions in the journal of a class.
type ClassState struct {
	Class wire.Class
	Next  uint64 // position of the next record; the first is 1
	Run   uint64 // number of the run that receives new records
	Above uint64 // the parent holds everything before this position
}

func (s store) class(class wire.Class) (*ClassState, error) {
	c := &ClassState{Class: class, Next: 1, Run: 1, Above: 1}
	v := s.get(bucketClasses, []byte{byte(class)})
	if v == nil {
		return c, nil
	}
	r := reader{b: v}
	c.Next, c.Run, c.Above = r.u64("next"), r.u64("run"), r.u64("above")
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("journal of %s: %w", class.Word(), err)
	}
	return c, nil
}

func (s store) putClass(c *ClassState) error {
	v := make([]byte, 0, 24)
	for _, n := range []uint64{c.Next, c.Run, c.Above} {
		v = binary.BigEndian.AppendUint64(v, n)
	}
	return s.put(bucketClasses, []byte{byte(c.Class)}, v)
}

// runKey returns the key of a run in bucketRuns and bucketData.
func runKey(class wire.Class, run uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{byte(class)}, run)
}
