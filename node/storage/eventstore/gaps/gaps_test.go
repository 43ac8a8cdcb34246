package gaps

import (
	"errors"
	"math"
	"os"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/query"
)

func newGap(hour int, events uint64) query.Gap {
	from := time.Date(2027, 1, 9, hour, 0, 0, 123456789, time.UTC)
	return query.Gap{Store: "events", From: from, Until: from.Add(time.Minute), Events: events}
}

func openLog(t *testing.T, dir string) *Log {
	t.Helper()
	l, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func closeLog(t *testing.T, l *Log) os.FileInfo {
	t.Helper()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(l.path)
	if err != nil {
		t.Fatal(err)
	}
	return info
}

func TestAFullListIsSavedInTheSpaceOfTheEmptyOne(t *testing.T) {
	dir := t.TempDir()
	empty := closeLog(t, openLog(t, dir))
	l := openLog(t, dir)
	for hour := range 3 * MaxGaps {
		l.AddOnce(newGap(hour, math.MaxUint64/1000), uint64(1+hour))
	}
	if full := closeLog(t, l); !os.SameFile(empty, full) || full.Size() != empty.Size() {
		t.Errorf("got another file or %d bytes, want the same file of %d bytes", full.Size(), empty.Size())
	}
	if got := openLog(t, dir).List(); len(got) != MaxGaps || !slices.Equal(got, l.List()) {
		t.Errorf("got %d gaps after a restart, want the same %d", len(got), MaxGaps)
	}
}

func TestEventsThatAreReadAgainCountOnce(t *testing.T) {
	dir := t.TempDir()
	l := openLog(t, dir)
	l.AddOnce(newGap(1, 5), 100)
	closeLog(t, l)
	l = openLog(t, dir)
	l.AddOnce(newGap(1, 5), 100)
	l.AddOnce(newGap(1, 2), 101)
	if got, want := l.List(), []query.Gap{newGap(1, 7)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOneDamagedCopyLosesNothing(t *testing.T) {
	for _, offsets := range [][]int{{2}, {20}, {slotBytes + 20}, {20, slotBytes + 20}} {
		dir := t.TempDir()
		l := openLog(t, dir)
		l.Add(newGap(1, 5))
		closeLog(t, l)
		file, err := os.ReadFile(l.path)
		for _, offset := range offsets {
			file[offset]++
		}
		if err := errors.Join(err, os.WriteFile(l.path, file, 0o600)); err != nil {
			t.Fatal(err)
		}
		reopened, err := Open(dir)
		isWhole := err == nil && slices.Equal(reopened.List(), l.List())
		if len(offsets) == 1 && !isWhole || len(offsets) == 2 && !errors.Is(err, ErrDamaged) {
			t.Errorf("damage at %v: got %v, want the list unless both copies are damaged", offsets, err)
		}
	}
}
