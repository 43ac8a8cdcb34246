package archive

import (
	"bytes"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
)

func frameOf(t *testing.T, content []byte) []byte {
	t.Helper()
	enc, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false),
		zstd.WithSingleSegment(true), zstd.WithEncoderConcurrency(1))
	if err != nil {
		t.Fatal(err)
	}
	return enc.EncodeAll(content, nil)
}

// The reader is that of earlier releases: it knows nothing of frames.
func TestCompressedBatchesComeBackAsTheyWere(t *testing.T) {
	a, all := open(t, t.TempDir(), nil), journal(60, 1)
	b, err := a.Create(Run{Class: 1, Number: 1, First: 1})
	if err != nil {
		t.Fatal(err)
	}
	for i := range all {
		e := &all[i]
		if i%5 < 2 {
			err = b.Add(t.Context(), e.Batch, e.Outline)
		} else {
			content := bytes.Repeat(e.Body, []int{FrameBytesMin, 50_000, 512<<10 - 6100}[i%3]/len(e.Body)+1)
			err = b.AddFrame(t.Context(), e.Batch, e.Outline, frameOf(t, content), len(content))
			e.Body = append(e.Body, content...)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	built, err := b.Finish()
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.Segment(t.Context(), built.Digest)
	if err != nil {
		t.Fatal(err)
	}
	var got []Batch
	for i := range s.Blocks {
		list, err := s.Block(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, list...)
	}
	if !slices.EqualFunc(got, all, func(g Batch, w entry) bool {
		return g.Sequence == w.Sequence && bytes.Equal(g.Body, w.Body)
	}) {
		t.Errorf("%d batches came back, not the %d that were added", len(got), len(all))
	}
	if plain := build(t, a, Run{Class: 1, Number: 2, First: 1}, all); len(plain.Footer.Blocks) != len(s.Blocks) {
		t.Errorf("%d blocks, but %d without frames", len(s.Blocks), len(plain.Footer.Blocks))
	}
}

func TestOnlyOneWholeFrameIsTaken(t *testing.T) {
	const size = 300_000
	frame, b := frameOf(t, make([]byte, size)), &Build{}
	if !b.AcceptsFrame(frame, size) {
		t.Fatal("a whole frame is refused")
	}
	for name, bad := range map[string][]byte{
		"nothing":          nil,
		"cut short":        frame[:len(frame)-1],
		"a byte behind it": append(slices.Clone(frame), 0),
		"two frames":       slices.Concat(frame, frame),
		"another size":     frameOf(t, make([]byte, size+1)),
	} {
		if b.AcceptsFrame(bad, size) || b.AddFrame(t.Context(), Batch{Records: 1}, Outline{}, bad, size) == nil {
			t.Errorf("%s: taken", name)
		}
	}
	if b.run.Plain = true; b.AcceptsFrame(frame, size) {
		t.Error("a run that must not be compressed takes a frame")
	}
}
