package tail

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// restorable is a node that polls on demand, and remembers the last tag of each file.
type restorable struct {
	*mortal
	t        *testing.T
	config   *Config
	follower *follower
	lastTags map[string][]uint64
}

func startRestorable(f folder) *restorable {
	n := &restorable{mortal: &mortal{Intake: logstest.New(f.t)}, t: f.t, config: config(f, nil), lastTags: map[string][]uint64{}}
	n.restart()
	return n
}

func (n *restorable) Open(logs.Full) logs.Out { return n }

func (n *restorable) Line(from *logs.Sender, raw []byte) error {
	n.lastTags[from.Name] = []uint64{from.Tag()}
	from.CountLine(len(raw), time.Now().UnixNano())
	return n.mortal.Line(from, raw)
}

func (n *restorable) ListLastTags(context.Context) (map[string][]uint64, error) {
	return n.lastTags, nil
}

func (n *restorable) restart() {
	n.follower = newFollower(logs.WithReceipts(n.t.Context(), n), n, localFiles(n.config.Paths), n.config.Rules)
	n.t.Cleanup(n.follower.close)
	if err := n.follower.loadPosition(); err != nil {
		n.t.Fatal(err)
	}
	n.follower.loadLastStored(n.t.Context())
}

// readAll returns all lines that the node has stored once nothing is left to read.
func (n *restorable) readAll() string {
	for range 4 {
		if _, err := n.follower.poll(); err != nil {
			n.t.Fatal(err)
		}
	}
	var all strings.Builder
	for _, s := range n.stored {
		all.WriteString(s.line + "\n")
	}
	return all.String()
}

func numberLines(format string, first, last int) string {
	var text strings.Builder
	for i := first; i <= last; i++ {
		fmt.Fprintf(&text, format+"\n", i)
	}
	return text.String()
}

const (
	timedLine   = "2027-01-09T10:00:00+08:00 web01 app[1]: request %d"
	untimedLine = "a line that tells nothing about its time: %d"
)

func TestCuttingOffTheHeadRepeatsNoLine(t *testing.T) {
	for _, c := range []struct {
		format             string
		cut, lines         int
		inPlace, isStopped bool
	}{
		{timedLine, 10, 30, true, false},
		{timedLine, 10, 30, false, false},
		{timedLine, 2900, 3000, false, true},
		{untimedLine, 100, 3000, true, true},
	} {
		f := folder{t, t.TempDir()}
		f.add("a.log", numberLines(c.format, 1, c.lines))
		n := startRestorable(f)
		n.readAll()
		f.add("rest", numberLines(c.format, c.cut+1, c.lines+5))
		if c.inPlace {
			if err := os.Truncate(filepath.Join(f.dir, "a.log"), 0); err != nil {
				t.Fatal(err)
			}
			f.add("a.log", numberLines(c.format, c.cut+1, c.lines+5))
		} else {
			f.move("rest", "a.log")
		}
		if c.isStopped {
			n.restart()
		}
		if got := n.readAll(); got != numberLines(c.format, 1, c.lines+5) {
			t.Errorf("%+v: got %d lines, want each of %d once", c, strings.Count(got, "\n"), c.lines+5)
		}
	}
}

func TestANewFileThatEndsLikeTheOldOneIsReadWhole(t *testing.T) {
	for _, ending := range []string{numberLines(untimedLine, 1, 10), strings.Repeat("10:00:00 still alive\n", 40)} {
		f := folder{t, t.TempDir()}
		old, next := numberLines("old %d", 1, 500)+ending, numberLines("new %d", 1, 5)+ending
		f.add("a.log", old)
		n := startRestorable(f)
		n.readAll()
		f.add("next", next)
		f.move("next", "a.log")
		if got := n.readAll(); got != old+next {
			t.Errorf("got %d bytes of lines, want the %d of both files", len(got), len(old+next))
		}
	}
}

func TestARestoredNodeGoesOnAfterItsLastLine(t *testing.T) {
	const lines = 50_000 // more than a tag's offset counts
	for _, start := range []string{Beginning, End} {
		f := folder{t, t.TempDir()}
		f.add("a.log", numberLines(timedLine, 1, lines))
		n := startRestorable(f)
		n.readAll()
		f.add("a.log", numberLines(timedLine, lines+1, lines+10))
		n.Intake = logstest.New(t)
		n.config.Start = start
		n.restart()
		if got := n.readAll(); got != numberLines(timedLine, 1, lines+10) {
			t.Errorf("start %s: got %d lines, want each of %d once", start, strings.Count(got, "\n"), lines+10)
		}
	}
}

func TestOnlyAFileThatIsBeingWrittenMayFallSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := folder{t, t.TempDir()}
		names := []string{"live.log", "day-20270109.log", "day-20270110.log", "upload.log"}
		n := startRestorable(f)
		f.add("upload.log", numberLines("upload %d", 1, 5))
		for minute := range 15 {
			f.add("live.log", numberLines("live %d", minute, minute))
			f.add("day-20270109.log", numberLines("day %d", minute, minute))
			n.readAll()
			synctest.Sleep(time.Minute)
		}
		checkExpected := func(want ...string) {
			t.Helper()
			got := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return !n.Sender(filepath.Join(f.dir, name), netip.Addr{}).Expected()
			})
			if !slices.Equal(got, want) {
				t.Errorf("more lines are expected from %q, want %q", got, want)
			}
		}
		checkExpected("live.log", "day-20270109.log")
		f.add("day-20270110.log", "the next day\n")
		n.readAll()
		checkExpected("live.log")
	})
}
