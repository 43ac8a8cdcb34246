package journal

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Buckets of the table; DESIGN.md has the layouts.
var (
	bucketStreams    = []byte("lanes")   // class, origin, epoch        → strands and counts
	bucketEpochs     = []byte("lives")   // origin, epoch, life         → the parent's grant
	bucketMarks      = []byte("marks")   // class, process              → number of the last batch taken
	bucketClasses    = []byte("classes") // class                       → next position, open run
	bucketRuns       = []byte("runs")    // class, run                  → what is known of it, also when its records have gone
	bucketData       = []byte("data")    // class, run                  → a bucket with the entries of the run
	bucketStatements = []byte("vouched") // kind, lane, sequence        → signed statements
	bucketChains     = []byte("chains")  // SM3                         → certificates of whoever signed them
	keyOwnSite       = []byte("own")     // this site, its epoch and life
)

// store is the table's bucket with what lies in it.
type store struct{ *bbolt.Bucket }

// subBucket returns one of the buckets; for writing it is made when missing, for reading it may be nil.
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

func (s store) get(name, key []byte) []byte {
	if s.Bucket == nil {
		return nil
	}
	if b := s.Bucket.Bucket(name); b != nil {
		return b.Get(key)
	}
	return nil
}

func (s store) put(name, key, value []byte) error {
	b, err := s.subBucket(name)
	if err != nil {
		return err
	}
	if err := b.Put(key, value); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
}

// each calls f for the rows whose key begins with prefix, in order, until f returns false or fails.
func (s store) each(name, prefix []byte, f func(key, value []byte) (bool, error)) error {
	if s.Bucket == nil {
		return nil
	}
	b := s.Bucket.Bucket(name)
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

// ownSite is what a site knows of itself.
type ownSite struct {
	origin  identity.Site
	epoch   uint32
	epochID Hash
}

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
	if err := s.Put(keyOwnSite, append(appendStream(nil, Lane{Origin: o.origin, Epoch: o.epoch}), o.epochID[:]...)); err != nil {
		return fmt.Errorf("writing own site: %w", err)
	}
	return nil
}

// LaneState is what a site knows of a lane.
type LaneState struct {
	Lane
	Ends  Ends   // held here
	Above Ends   // pieces of them that the parent holds
	Shed  uint64 // records in gaps
	Bytes uint64 // taken, sealed
	At    int64  // of the last taken

	Disputed uint64 // sequence at which the origin signed another head; 0: none
	Excused  bool   // a person let it go on all the same
}

// Produced is how many records the lane is known to have; two lives in one lane count both.
func (s *LaneState) Produced() uint64 { return s.Ends.Records() }

// Delivered is how many of them the parent holds. It only ever understates.
func (s *LaneState) Delivered() uint64 {
	n := min(s.Above.Records(), s.Produced())
	return n - min(n, s.Shed)
}

// Pending is how many still wait for the parent: produced = delivered + shed + pending.
func (s *LaneState) Pending() uint64 { return s.Produced() - s.Delivered() - s.Shed }

func streamKey(l Lane) []byte { return appendStream([]byte{byte(l.Class)}, l) }

func appendEnds(b []byte, e Ends) []byte {
	b = append(b, byte(len(e)))
	for _, s := range e {
		b = binary.BigEndian.AppendUint64(b, s.First)
		b = append(b, s.Before[:]...)
		b = binary.BigEndian.AppendUint64(b, s.Last)
		b = append(b, s.After[:]...)
	}
	return b
}

func readEnds(r *reader) (e Ends) {
	for n := int(r.u8("strands")); n > 0 && r.err == nil; n-- {
		e = append(e, Link{First: r.u64("first"), Before: r.hash("head before"), Last: r.u64("last"), After: r.hash("head after")})
	}
	return e
}

func (s store) streamState(l Lane) (*LaneState, error) {
	state := &LaneState{Lane: l}
	v := s.get(bucketStreams, streamKey(l))
	if v == nil {
		return state, nil
	}
	return state, state.read(v)
}

func (s *LaneState) read(v []byte) error {
	r := reader{b: v}
	s.Ends, s.Above = readEnds(&r), readEnds(&r)
	s.Shed, s.Bytes, s.At = r.u64("shed"), r.u64("bytes"), int64(r.u64("at"))
	s.Disputed, s.Excused = r.u64("disputed"), r.u8("excused") == 1
	if err := r.end(); err != nil {
		return fmt.Errorf("lane %s: %w", s.Lane, err)
	}
	return nil
}

func (s store) putStream(l *LaneState) error {
	v := appendEnds(appendEnds(make([]byte, 0, 199), l.Ends), l.Above)
	for _, n := range []uint64{l.Shed, l.Bytes, uint64(l.At), l.Disputed} {
		v = binary.BigEndian.AppendUint64(v, n)
	}
	return s.put(bucketStreams, streamKey(l.Lane), appendFlag(v, l.Excused))
}

// ClassState is where the journal of a class stands.
type ClassState struct {
	Class wire.Class
	Next  uint64 // position of the next record; the first is 1
	Run   uint64 // the run that is open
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

// runKey names a run in runs and data.
func runKey(class wire.Class, run uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{byte(class)}, run)
}
