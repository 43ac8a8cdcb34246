package fsm_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"

	"github.com/hashicorp/raft"
)

// TestAStateThatCannotBeReadIsSetAside damages the file in every way a disk does. Whatever was wrong, the state opens:
// whole, or empty with the reason and the old file kept.
func TestAStateThatCannotBeReadIsSetAside(t *testing.T) {
	const page = 4096
	damages := map[string]func(b []byte) []byte{
		"cut to nothing":     func([]byte) []byte { return []byte{} }, // like a new one: nothing to keep
		"cut short":          func(b []byte) []byte { return b[:page+100] },
		"half of it":         func(b []byte) []byte { return b[:len(b)/2/page*page] },
		"another file":       func(b []byte) []byte { return bytes.Repeat([]byte("no state\n"), len(b)/9) },
		"both first pages":   func(b []byte) []byte { clear(b[:2*page]); return b },
		"one of these pages": func(b []byte) []byte { clear(b[:page]); return b },
		"everything else":    func(b []byte) []byte { clear(b[2*page:]); return b },
	}
	whole := build(t)
	for at := 2 * page; at < len(whole); at += 4 * page {
		damages[fmt.Sprintf("page %d zero", at/page)] = func(b []byte) []byte { clear(b[at : at+page]); return b }
		damages[fmt.Sprintf("page %d of ones",
			at/page)] = func(b []byte) []byte { copy(b[at:], bytes.Repeat([]byte{0xff}, page)); return b }
	}
	aside := 0
	for name, damage := range damages {
		dir := t.TempDir()
		path := filepath.Join(dir, "state.db")
		damaged := damage(bytes.Clone(whole))
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := fsm.Open(dir, []fsm.Spec{kvSpec()})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		index, _ := f.Applied()
		if why := f.SetAsideReason(); why != nil {
			aside++
			kept, err := os.ReadFile(path + ".aside")
			if err != nil || !bytes.Equal(kept, damaged) || index != 0 ||
				!errors.Is(why, fsm.ErrCorrupt) && !errors.Is(why, fsm.ErrUnreadable) {
				t.Errorf("%s: set aside because of %v, applied %d, kept %d bytes, %v", name, why, index, len(kept), err)
			}
		} else if index < 99 && len(damaged) > 0 {
			// the first pages take turns: one less is the state before the last entry
			t.Errorf("%s: used with %d of 100 entries", name, index)
		}
		if _, err := f.Hash(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := f.Close(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if aside < len(damages)/3 {
		t.Errorf("only %d of %d were noticed", aside, len(damages))
	}
}

// build returns the file of a state with some hundred pages.
func build(t *testing.T) []byte {
	t.Helper()
	dir := t.TempDir()
	f, err := fsm.Open(dir, []fsm.Spec{kvSpec()})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		fsmtest.Apply(t, f, put(fmt.Sprintf("%05d", i), string(bytes.Repeat([]byte{'x'}, 1000))))
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	return b[:len(bytes.TrimRight(b, "\x00"))/4096*4096+4096] // the rest has never been used
}

// TestMarksAreTheSameHoweverEntriesAreGrouped: a mark holds the state right after its entry, on every replica.
func TestMarksAreTheSameHoweverEntriesAreGrouped(t *testing.T) {
	logs := []*raft.Log{
		fsmtest.Entry(t, 1, put("a", "1")),
		fsmtest.Entry(t, 2, put("b", "2"), command(fsm.KindMark, ""), put("c", "3")),
		fsmtest.Entry(t, 3, put("d", "4")), fsmtest.Entry(t, 4, put("e", "5")),
	}
	want := fsmtest.Open(t, kvSpec())
	want.ApplyBatch(logs[:2])
	sum := fsmtest.Hash(t, want)
	for size := 1; size <= len(logs); size++ {
		f := fsmtest.Open(t, kvSpec())
		for group := range slices.Chunk(logs, size) {
			for i, r := range f.ApplyBatch(group) {
				if err, failed := r.(error); failed {
					t.Errorf("groups of %d: entry %d: %v", size, group[i].Index, err)
				}
			}
		}
		m := <-f.Marks()
		if got, err := m.Sum(); m.Index != 2 || got != sum || err != nil {
			t.Errorf("groups of %d: mark at %d with %x, %v, want %x", size, m.Index, got, err, sum)
		}
		if index, _ := f.Applied(); index != 4 {
			t.Errorf("groups of %d: applied %d", size, index)
		}
		f.ApplyBatch([]*raft.Log{fsmtest.Entry(t, 5, command(fsm.KindMark, ""))}) // which nobody takes before the end
	}
}
