package archive

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// peer is another node's archive that counts what it is asked for and can break off.
type peer struct {
	*Archive
	asked  int
	breaks int // after so many pieces; 0: never
	lie    bool
}

var errLine = errors.New("the line is cut")

func (p *peer) Pieces(ctx context.Context, d Digest, first, count int, take func([]byte) error) error {
	return p.Archive.Pieces(ctx, d, first, count, func(piece []byte) error {
		if p.breaks > 0 && p.asked == p.breaks {
			return errLine
		}
		p.asked++
		if p.lie {
			piece = append([]byte{1}, piece...)
		}
		return take(piece)
	})
}

func flip(t *testing.T, path string, at int64) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[at] ^= 1
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestEveryChangedByteIsFoundAndMended(t *testing.T) {
	other := &peer{Archive: open(t, t.TempDir(), nil)}
	built := build(t, other.Archive, Run{Class: 1, Number: 1, First: 1}, small(journal(2, 1)))
	whole, err := os.ReadFile(other.path(built.Digest))
	if err != nil {
		t.Fatal(err)
	}
	a := open(t, t.TempDir(), other)
	if err := a.Ensure(t.Context(), built.Digest); err != nil {
		t.Fatal(err)
	}
	for at := range whole {
		flip(t, a.path(built.Digest), int64(at))
		if err := a.Check(t.Context(), built.Digest, 0); !errors.Is(err, ErrDamaged) {
			t.Fatalf("byte %d changed: Check says %v", at, err)
		}
		if a.Has(built.Digest) || len(a.Stats().Damaged) != 1 {
			t.Fatalf("byte %d changed: the segment still counts as whole", at)
		}
		if err := a.Ensure(t.Context(), built.Digest); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(a.path(built.Digest)); err != nil || !bytes.Equal(got, whole) {
			t.Fatalf("byte %d changed: mended to something else (%v)", at, err)
		}
	}
	kept, err := os.ReadDir(filepath.Join(a.dir, quarantineDir))
	if err != nil || len(kept) != quarantineMax {
		t.Errorf("%d damaged files set aside, want the newest %d (%v)", len(kept), quarantineMax, err)
	}
}

func TestAReaderGoesOnOverADamagedBlock(t *testing.T) {
	other := &peer{Archive: open(t, t.TempDir(), nil)}
	all := journal(300, 1)
	built := build(t, other.Archive, Run{Class: 1, Number: 1, First: 1}, all)
	a := open(t, t.TempDir(), other)
	if err := a.Ensure(t.Context(), built.Digest); err != nil {
		t.Fatal(err)
	}
	flip(t, a.path(built.Digest), built.Footer.Blocks[2].offset+5)
	other.asked = 0
	read := func() (n int, err error) {
		s, err := a.Segment(t.Context(), built.Digest)
		if err != nil {
			return 0, err
		}
		for _, err := range s.Batches(t.Context()) {
			if err != nil {
				return n, err
			}
			n++
		}
		return n, nil
	}
	if n, err := read(); n != len(all) || err != nil || other.asked != 1 {
		t.Fatalf("read %d batches of %d, asked for %d pieces: %v", n, len(all), other.asked, err)
	}
	if err := a.Ensure(t.Context(), built.Digest); err != nil || other.asked != 2 {
		t.Errorf("mending one block took %d pieces: %v", other.asked-1, err)
	}
	if n, err := read(); n != len(all) || err != nil || other.asked != 2 {
		t.Errorf("after mending: read %d batches, %d pieces in all: %v", n, other.asked, err)
	}

	flip(t, a.path(built.Digest), built.Footer.Blocks[2].offset+5)
	a.source = nil
	s, err := a.Segment(t.Context(), built.Digest)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Blocks { // that block alone is missing
		if _, err := s.Block(t.Context(), i); (err != nil) != (i == 2) || i == 2 && !errors.Is(err, ErrMissing) {
			t.Errorf("block %d: %v", i, err)
		}
	}
}

func TestAFetchGoesOnWhereItWasCut(t *testing.T) {
	other := &peer{Archive: open(t, t.TempDir(), nil), breaks: 4}
	built := build(t, other.Archive, Run{Class: 1, Number: 1, First: 1}, journal(300, 1))
	dir := t.TempDir()
	if err := open(t, dir, other).Ensure(t.Context(), built.Digest); !errors.Is(err, errLine) {
		t.Fatalf("the cut line is not told: %v", err)
	}
	other.breaks, other.asked = 0, 0
	a := open(t, dir, other) // another process
	if a.Has(built.Digest) {
		t.Fatal("half a segment counts as one")
	}
	if err := a.Ensure(t.Context(), built.Digest); err != nil {
		t.Fatal(err)
	}
	if want := 1 + len(built.Footer.Blocks) - 3; other.asked != want { // the footer again, and what had not come
		t.Errorf("asked for %d pieces, want %d", other.asked, want)
	}
	if err := a.Check(t.Context(), built.Digest, 0); err != nil {
		t.Error(err)
	}
}

func TestALyingSourceIsNotBelieved(t *testing.T) {
	other := &peer{Archive: open(t, t.TempDir(), nil), lie: true}
	built := build(t, other.Archive, Run{Class: 1, Number: 1, First: 1}, journal(3, 1))
	a := open(t, t.TempDir(), other)
	if err := a.Ensure(t.Context(), built.Digest); !errors.Is(err, ErrDamaged) {
		t.Errorf("other bytes than asked for: %v", err)
	}
	if _, err := a.Segment(t.Context(), Digest{5}); !errors.Is(err, ErrMissing) {
		t.Errorf("a segment that nobody has: %v", err)
	}
}

// TestPowerCuts ends a build and a fetch at each moment at which something becomes durable, with the worst that a disk
// may make of what was not flushed.
func TestPowerCuts(t *testing.T) {
	errCut := errors.New("power cut")
	cuts := map[string]func(d *disk){
		"content not flushed": func(d *disk) {
			d.syncFile = func(f *os.File) error { return errors.Join(errCut, f.Truncate(100)) }
		},
		"flushed, not renamed": func(d *disk) {
			d.rename = func(string, string) error { return errCut }
		},
		"renamed, name lost": func(d *disk) {
			var from, to string
			d.rename = func(a, b string) error { from, to = a, b; return os.Rename(a, b) }
			d.syncDir = func(string) error { return errors.Join(errCut, os.Rename(to, from)) }
		},
		"renamed, name kept": func(d *disk) {
			d.syncDir = func(string) error { return errCut }
		},
	}
	other := &peer{Archive: open(t, t.TempDir(), nil)}
	all, run := journal(100, 1), Run{Class: 1, Number: 1, First: 1}
	built := build(t, other.Archive, run, all)
	for name, cut := range cuts {
		t.Run("build/"+name, func(t *testing.T) {
			a := open(t, t.TempDir(), nil)
			cut(&a.disk)
			b, err := a.Create(run)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range all {
				if err := b.Add(t.Context(), e.Batch, e.Outline); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := b.Finish(); !errors.Is(err, errCut) {
				t.Fatalf("Finish says %v: somebody would be told of a file that may not be", err)
			}
			after := open(t, a.dir, nil)
			wholeOrAbsent(t, after)
			again := build(t, after, run, all)
			if err := after.Check(t.Context(), again.Digest, 0); err != nil {
				t.Error(err)
			}
		})
		t.Run("fetch/"+name, func(t *testing.T) {
			a := open(t, t.TempDir(), other)
			cut(&a.disk)
			if err := a.Ensure(t.Context(), built.Digest); !errors.Is(err, errCut) {
				t.Fatalf("Ensure says %v", err)
			}
			after := open(t, a.dir, other)
			wholeOrAbsent(t, after)
			if err := errors.Join(after.Ensure(t.Context(), built.Digest),
				after.Check(t.Context(), built.Digest, 0)); err != nil {
				t.Error(err)
			}
		})
	}
}

// wholeOrAbsent checks every segment that lies there, and that nothing half written stayed.
func wholeOrAbsent(t *testing.T, a *Archive) {
	t.Helper()
	if err := a.Files(func(f File) error { return a.Check(t.Context(), f.Digest, 0) }); err != nil {
		t.Error(err)
	}
	if left, err := filepath.Glob(filepath.Join(a.dir, "*"+tmpSuffix)); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}
