package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"fengsui/gmcrypto"
)

func sealer(t testing.TB) Sealer {
	t.Helper()
	s, err := gmcrypto.NewSealer(bytes.Repeat([]byte{7}, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func open(t testing.TB, dir string, from Source) *Archive {
	t.Helper()
	a, err := Open(Config{Dir: dir, Sealer: sealer(t), Source: from})
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// entry is a batch with its outline.
type entry struct {
	Batch
	Outline
}

// journal makes n batches of three lanes, one of which lives twice, beginning at a position. The same arguments give
// the same.
func journal(n int, position uint64) []entry {
	r := rand.New(rand.NewPCG(1, uint64(n)))
	type life struct {
		lane Stream
		next uint64
		head Head
	}
	lives := []*life{
		{Stream{"440106", 1}, 1, Head{1}},
		{Stream{"440111", 3}, 900, Head{2}},
		{Stream{"440106", 1}, 5, Head{3}},
		{Stream{"440100", 2}, 1 << 40, Head{4}},
	}
	all := make([]entry, n)
	for i := range all {
		l := lives[r.IntN(len(lives))]
		body := make([]byte, 20+r.IntN(6000))
		for j := 0; j < len(body); j += 8 {
			body[j] = byte(r.Uint32())
		}
		at := int64(1_000_000 * (i + r.IntN(50)))
		e := entry{
			Batch{
				Lane:     l.lane,
				Position: position,
				Sequence: l.next,
				Records:  1 + r.Uint32N(40),
				Ingest:   at,
				Body:     body,
			},
			Outline{
				Before: l.head,
				Event:  Span{at - 500, at - 100},
				Level:  uint8(r.IntN(5)),
				IDs:    ids(byte(r.IntN(3)), uint64(i)*100, uint64(i)*100+40),
			},
		}
		e.After = gmcrypto.SM3(l.head[:], body)
		l.head, l.next = e.After, l.next+uint64(e.Records)
		position += uint64(e.Records)
		all[i] = e
	}
	return all
}

// small cuts the bodies short.
func small(all []entry) []entry {
	for i := range all {
		all[i].Body = all[i].Body[:16]
	}
	return all
}

func id(process byte, counter uint64) (id ID) {
	binary.BigEndian.PutUint64(id[8:], counter)
	id[0] = process
	return id
}

func ids(process byte, low, high uint64) IDs { return IDs{id(process, low), id(process, high)} }

func build(t testing.TB, a *Archive, run Run, all []entry) *Built {
	t.Helper()
	b, err := a.Create(run)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range all {
		if err := b.Add(t.Context(), e.Batch, e.Outline); err != nil {
			t.Fatal(err)
		}
	}
	built, err := b.Finish()
	if err != nil {
		t.Fatal(err)
	}
	return built
}

func TestARunComesBackAsItWas(t *testing.T) {
	for _, plain := range []bool{false, true} {
		t.Run(fmt.Sprintf("plain=%v", plain), func(t *testing.T) {
			a, all := open(t, t.TempDir(), nil), journal(400, 77)
			built := build(t, a, Run{Class: 2, Number: 9, First: 77, Plain: plain}, all)
			s, err := open(t, a.dir, nil).Segment(t.Context(), built.Digest) // another process
			if err != nil {
				t.Fatal(err)
			}
			if len(s.Blocks) < 5 {
				t.Fatalf("%d blocks: the test wants several", len(s.Blocks))
			}
			built.Footer.Run.Plain = false // only the blocks need to know
			if !reflect.DeepEqual(s.Footer, built.Footer) {
				t.Errorf("footer read:\n%+v\nwritten:\n%+v", s.Footer, built.Footer)
			}
			i := 0
			for b, err := range s.Batches(t.Context()) {
				if err != nil {
					t.Fatal(err)
				}
				if s.Stretches[b.Stretch].Lane != b.Lane {
					t.Fatalf("batch %d is said to lie in stretch %d", i, b.Stretch)
				}
				b.Stretch = 0
				if !reflect.DeepEqual(b, all[i].Batch) {
					t.Fatalf("batch %d came back as %+v, was %+v", i, b, all[i].Batch)
				}
				i++
			}
			if i != len(all) {
				t.Errorf("%d batches came back of %d", i, len(all))
			}
			if err := a.Check(t.Context(), built.Digest, 0); err != nil {
				t.Error(err)
			}
		})
	}
}

// Compression says the size of what is short only when told to, and a reader that wants it must not lose the run.
func TestBlocksOfAnyLengthAreRead(t *testing.T) {
	for _, length := range []int{1, 16, 200, 255, 256, 257, 1023, 1025, blockBytes, BodyBytesMax} {
		t.Run(fmt.Sprint(length), func(t *testing.T) {
			a, all := open(t, t.TempDir(), nil), journal(1, 1)
			all[0].Body = bytes.Repeat([]byte{7}, length)
			built := build(t, a, Run{Class: 1, Number: 1, First: 1}, all)
			s, err := a.Segment(t.Context(), built.Digest)
			if err != nil {
				t.Fatal(err)
			}
			got, err := s.Block(t.Context(), 0)
			if err != nil || len(got) != 1 || !bytes.Equal(got[0].Body, all[0].Body) {
				t.Errorf("%d batches came back: %v", len(got), err)
			}
		})
	}
}

// What a block unpacks to is bounded, whatever it says of its size.
func TestABlockThatSwellsIsRefused(t *testing.T) {
	a := open(t, t.TempDir(), nil)
	for _, single := range []bool{false, true} {
		enc, err := zstd.NewWriter(nil, zstd.WithSingleSegment(single))
		if err != nil {
			t.Fatal(err)
		}
		clear := enc.EncodeAll(make([]byte, 64<<20), []byte{encodingZstd})
		f := &Footer{Run: Run{Class: 1, Number: 1, First: 1}}
		if _, err := a.packer.open(f, 0,
			a.packer.sealer.Seal(nil, clear, f.Run.blockAAD(0))); !errors.Is(err, zstd.ErrDecoderSizeExceeded) &&
			!errors.Is(err, zstd.ErrWindowSizeExceeded) {
			t.Errorf("single segment %v: %v", single, err)
		}
	}
}

func TestEveryBatchIsFoundByAllItsNames(t *testing.T) {
	a, all := open(t, t.TempDir(), nil), journal(300, 1)
	built := build(t, a, Run{Class: 1, Number: 1, First: 1}, all)
	s, err := a.Segment(t.Context(), built.Digest)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range all {
		last := uint64(e.Records) - 1
		block, ok := s.BlockAt(e.Position + last)
		if !ok {
			t.Fatalf("position %d is not found", e.Position+last)
		}
		k := &s.Blocks[block]
		if !k.Event.Overlaps(e.Event) || !k.Ingest.Overlaps(Span{e.Ingest, e.Ingest}) || k.Level < e.Level ||
			!k.MayHold(e.IDs.First) || !k.MayHold(e.IDs.Last) {
			t.Fatalf("block %d does not claim to hold the batch at %d", block, e.Position)
		}
		if !followed(t, s, e) {
			t.Fatalf("sequence %d of %v leads nowhere", e.Sequence+last, e.Lane)
		}
	}
	end := all[len(all)-1]
	for _, n := range []uint64{0, end.Position + uint64(end.Records)} {
		if _, ok := s.BlockAt(n); ok {
			t.Errorf("position %d is found, but lies outside", n)
		}
	}
	if s.Blocks[0].MayHold(id(9, 1)) {
		t.Error("a process that made no record may be in the block")
	}
	if got := s.Find(Stream{"440106", 1}, 1<<50); got != nil {
		t.Errorf("a sequence beyond the end is found at %v", got)
	}
}

// followed goes to where the footer says the lane goes on, and follows the chain from there to the batch.
func followed(t *testing.T, s *Segment, e entry) bool {
	for _, place := range s.Find(e.Lane, e.Sequence+uint64(e.Records)-1) {
		batches, err := s.Block(t.Context(), place.Block)
		if err != nil {
			t.Fatal(err)
		}
		head, sequence := place.Before, place.Sequence
		for _, b := range batches {
			if b.Lane != e.Lane || b.Sequence != sequence || b.Position > e.Position {
				continue
			}
			if b.Position == e.Position {
				return head == e.Before
			}
			head, sequence = gmcrypto.SM3(head[:], b.Body), sequence+uint64(b.Records)
		}
	}
	return false
}

func TestManyProcessesInABlockMeanAnyID(t *testing.T) {
	a, all := open(t, t.TempDir(), nil), journal(100, 1)
	for i := range all {
		all[i].Body, all[i].IDs = all[i].Body[:10], ids(byte(i), 1, 2)
	}
	built := build(t, a, Run{Class: 1, Number: 1, First: 1}, all)
	if len(built.Footer.Blocks) != 1 || !built.Footer.Blocks[0].MayHold(id(200, 5)) {
		t.Error("the block names fewer processes than it holds")
	}
}

func TestWhatDoesNotFollowIsRefused(t *testing.T) {
	a, all := open(t, t.TempDir(), nil), journal(2, 1)
	for name, spoil := range map[string]func(*entry){
		"hole":      func(e *entry) { e.Position++ },
		"repeat":    func(e *entry) { e.Position = 1 },
		"empty":     func(e *entry) { e.Records = 0 },
		"oversized": func(e *entry) { e.Body = make([]byte, BodyBytesMax+1) },
	} {
		t.Run(name, func(t *testing.T) {
			b, err := a.Create(Run{Class: 1, Number: 1, First: 1})
			if err != nil {
				t.Fatal(err)
			}
			if err := b.Add(t.Context(), all[0].Batch, all[0].Outline); err != nil {
				t.Fatal(err)
			}
			e := all[1]
			spoil(&e)
			if err := b.Add(t.Context(), e.Batch, e.Outline); err == nil {
				t.Error("taken")
			}
			if err := errors.Join(b.Discard(), b.Discard()); err != nil {
				t.Error(err)
			}
		})
	}
	if left, err := filepath.Glob(filepath.Join(a.dir, "*"+tmpSuffix)); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
	b, err := a.Create(Run{Class: 1, Number: 1, First: 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Finish(); err == nil {
		t.Error("a segment of nothing was built")
	}
}

func TestSweepTakesWhatNobodyNamesOnceItIsOld(t *testing.T) {
	a := open(t, t.TempDir(), nil)
	var digests []Digest
	for i := range 3 {
		digests = append(digests, build(t, a, Run{Class: 1, Number: uint64(i), First: 1}, journal(3, 1)).Digest)
	}
	old := time.Now().Add(-48 * time.Hour)
	for _, d := range digests[:2] {
		if err := os.Chtimes(a.path(d), old, old); err != nil {
			t.Fatal(err)
		}
	}
	n, err := a.Sweep(time.Now().Add(-24*time.Hour), func(d Digest) bool { return d == digests[0] })
	if err != nil || n != 1 {
		t.Fatalf("swept %d, %v", n, err)
	}
	for i, want := range []bool{true, false, true} { // named; neither; young
		if got := a.Has(digests[i]); got != want {
			t.Errorf("segment %d is here: %v, want %v", i, got, want)
		}
	}
}
