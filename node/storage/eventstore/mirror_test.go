package eventstore

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/storage/eventstore/wal"
)

// twoCopies is a running pump with one or two engines.
type twoCopies struct {
	*Pump
	t       *testing.T
	random  *rand.Rand
	journal *wal.Journal
	skips   atomic.Int64
	stop    func()
}

func newReliableEngine() *engine {
	return &engine{rand: rand.New(rand.NewPCG(1, 2)), life: 1, well: true}
}

func (e *engine) setDown(down bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.dead = down
}

func (e *engine) countLogs() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.rows[event.ClassLog])
}

// steadyLife keeps one life through an outage, as storage nodes do.
type steadyLife struct{ *engine }

func (steadyLife) Generation(event.Class) uint64 { return 1 }

func startCopies(t *testing.T, cfg wal.Config, first, mirror Engine) *twoCopies {
	journal, err := wal.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	c := &twoCopies{random: testenv.Random(t), t: t, journal: journal}
	skipping := func(int, event.Class) error {
		c.skips.Add(1)
		return nil
	}
	c.Pump, err = New(Config{Journal: journal, Engine: first, Mirror: mirror, Shared: true, BeforeSkip: skipping})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = journal.Run(ctx) })
	running.Go(func() { _ = c.Run(ctx) })
	c.stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		if err := errors.Join(c.Close(), journal.Close()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(c.stop)
	return c
}

// addLogs appends logs of 1 KiB that cannot be compressed, and lets a minute of the test's clock pass.
func (c *twoCopies) addLogs(n int) {
	var b event.Batch
	var e event.Event
	text := make([]byte, 1024)
	for range n {
		for i := range text {
			text[i] = byte('!' + c.random.IntN(90))
		}
		e.Reset("syslog", time.Now())
		e.Class = event.ClassLog
		e.Str(event.Message, string(text))
		b.Add(&e)
	}
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Hour)
	defer cancel()
	if err := c.journal.Append(ctx, &b); err != nil {
		c.t.Fatal(err)
	}
	<-time.After(time.Minute)
}

func TestCopyThatWasDownCatchesUpFromTheJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, mirror := newReliableEngine(), newReliableEngine()
		c := startCopies(t, wal.Config{Dir: t.TempDir(), FreeMin: 1}, steadyLife{first}, steadyLife{mirror})
		c.addLogs(10)
		first.setDown(true)
		c.addLogs(5)
		account := c.Accounts()[event.ClassLog]
		if account.Delivered != 15 || account.Err != nil || !account.Balanced() {
			t.Errorf("with one copy down: %+v", account)
		}
		if !c.Progress(0, event.ClassLog).Behind || c.Progress(1, event.ClassLog).Behind {
			t.Error("want only the first copy to be behind")
		}
		first.setDown(false)
		c.addLogs(1)
		if first.countLogs() != 16 || mirror.countLogs() != 16 || c.Progress(0, event.ClassLog).Behind ||
			c.skips.Load() != 0 {
			t.Errorf("the copies have %d and %d logs after %d skips", first.countLogs(), mirror.countLogs(),
				c.skips.Load())
		}
	})
}

func TestCopyThatStaysDownDoesNotFillTheJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, mirror := newReliableEngine(), newReliableEngine()
		small := wal.Config{Dir: t.TempDir(), FreeMin: 1, SegmentBytes: 64 << 10, BytesMax: 512 << 10}
		c := startCopies(t, small, steadyLife{first}, steadyLife{mirror})
		c.addLogs(1)
		mirror.setDown(true)
		for range 40 {
			c.addLogs(40)
		}
		if first.countLogs() != 1601 || c.skips.Load() == 0 {
			t.Errorf("the working copy has %d logs after %d skips", first.countLogs(), c.skips.Load())
		}
	})
}

func TestNewCopyBeginsWhereTheOtherHasSettled(t *testing.T) {
	for _, journalHasThem := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			first, mirror := newReliableEngine(), newReliableEngine()
			cfg := wal.Config{Dir: t.TempDir(), FreeMin: 1}
			c := startCopies(t, cfg, first, nil)
			c.addLogs(10)
			c.stop()
			if !journalHasThem {
				removeSegments(t, cfg.Dir)
			}
			c = startCopies(t, cfg, first, mirror)
			c.addLogs(3)
			if first.countLogs() != 13 || mirror.countLogs() != 3 || c.skips.Load() != 1 {
				t.Errorf("the copies have %d and %d logs after %d skips", first.countLogs(), mirror.countLogs(),
					c.skips.Load())
			}
			if at := c.Progress(1, event.ClassLog).Settled; at.Delivered != 13 || at.Missed != 0 {
				t.Errorf("the counts of the new copy: %+v", at)
			}
		})
	}
}

func removeSegments(t *testing.T, dir string) {
	files, err := filepath.Glob(filepath.Join(dir, "[0-9]*"))
	for _, file := range files {
		err = errors.Join(err, os.Remove(file))
	}
	if err != nil {
		t.Fatal(err)
	}
}
