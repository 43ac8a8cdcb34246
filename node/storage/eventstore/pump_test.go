package eventstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/eventstore/wal"
)

const flushInterval = 5 * time.Second

var errRefused = errors.New("no such thing is taken")

// row is an event in the engine.
type row struct {
	sequence uint64
	name     string
	at       time.Time
}

// engine keeps rows in memory, and loses some of the newest when it dies, as the real one does.
type engine struct {
	mu     sync.Mutex
	rand   *rand.Rand
	well   bool // no more faults
	life   uint64
	dead   bool
	rows   [3][]row
	deaths int
}

func (e *engine) chance(n int) bool { return !e.well && e.rand.IntN(n) == 0 }

// die ends the engine, and starts it again later.
func (e *engine) die() {
	if e.dead {
		return
	}
	e.dead = true
	e.deaths++
	for c := range e.rows {
		e.rows[c] = slices.DeleteFunc(e.rows[c], func(r row) bool {
			return time.Since(r.at) < flushInterval && e.rand.IntN(3) > 0
		})
	}
	time.AfterFunc(time.Duration(e.rand.IntN(5000))*time.Millisecond, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.dead = false
		e.life++
	})
}

// Generation implements Engine.
func (e *engine) Generation(event.Class) uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.dead {
		return 0
	}
	return e.life
}

// Insert implements Engine: sometimes it fails before, in or after its work, sometimes it dies in it, and sometimes the
// program breaks.
func (e *engine) Insert(_ context.Context, c event.Class, b *event.Batch) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.dead || e.chance(20) {
		return errors.New("no answer")
	}
	var ev event.Event
	for i := range b.Len() {
		if b.Event(i, &ev); ev.Kind == "odd" {
			return errRefused
		}
	}
	part := b.Len()
	fails := e.chance(20)
	if fails {
		part = e.rand.IntN(b.Len() + 1)
	}
	for i := range part {
		b.Event(i, &ev)
		e.rows[c] = append(e.rows[c], row{ev.Sequence, ev.Text(event.Message), time.Now()})
	}
	if e.chance(30) {
		e.die()
	}
	if e.chance(40) {
		panic("a strange event")
	}
	if fails {
		return errors.New("cut off")
	}
	return nil
}

// Has implements Engine.
func (e *engine) Has(_ context.Context, c event.Class, first, last uint64) (held []uint64, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.dead || e.chance(10) {
		return nil, errors.New("no answer")
	}
	for _, r := range e.rows[c] {
		if r.sequence >= first && r.sequence <= last {
			held = append(held, r.sequence)
		}
	}
	slices.Sort(held)
	return held, nil
}

// TestEveryEventArrivesOnce plays deaths of the engine and of the node, panics, errors in every place, and events that
// the engine refuses. FENGSUI_SEEDS says how often.
func TestEveryEventArrivesOnce(t *testing.T) {
	seeds, _ := strconv.Atoi(os.Getenv("FENGSUI_SEEDS"))
	for seed := range max(seeds, 200) {
		synctest.Test(t, func(t *testing.T) { play(t, uint64(seed)) })
		if t.Failed() {
			t.Fatalf("FENGSUI_SEEDS=%d shows it", seed+1)
		}
	}
}

func play(t *testing.T, seed uint64) {
	dir, err := os.MkdirTemp("/dev/shm", "pump") // flushes cost nothing there
	if err != nil {
		dir = t.TempDir()
	}
	defer os.RemoveAll(dir)
	draw := rand.New(rand.NewPCG(seed, 1))
	eng := &engine{rand: rand.New(rand.NewPCG(seed, 2)), life: 1}
	want := map[string]event.Class{}
	taken := [3]uint64{}
	refused := 0
	for lives := 1 + draw.IntN(4); lives > 0; lives-- {
		j, err := wal.Open(wal.Config{Dir: dir, FreeMin: 1})
		if err != nil {
			t.Fatal(err)
		}
		p, err := New(Config{
			Journal:   j,
			Engine:    eng,
			IsRefused: func(err error) bool { return errors.Is(err, errRefused) },
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, kill := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = j.Run(ctx) })
		running.Go(func() {
			for ctx.Err() == nil {
				_ = task.Catch(func() error { return p.Run(ctx) })
			}
		})
		for range draw.IntN(60) {
			var b event.Batch
			var e event.Event
			for range 1 + draw.IntN(8) {
				e.Reset("flow", time.Now())
				if draw.IntN(100) == 0 {
					e.Kind = "odd"
					refused++
				}
				e.Class = event.Class(draw.IntN(20) / 9)
				name := fmt.Sprint("event ", len(want))
				e.Str(event.Message, name)
				want[name] = e.Class
				taken[e.Class]++
				if e.Kind == "odd" {
					delete(want, name)
					want["refused "+name] = e.Class
				}
				b.Add(&e)
			}
			if err := j.Append(ctx, &b); err != nil {
				t.Fatal(err)
			}
			<-time.After(time.Duration(draw.IntN(1500)) * time.Millisecond)
		}
		if lives == 1 {
			eng.mu.Lock()
			eng.well = true
			eng.mu.Unlock()
			<-time.After(time.Minute)
		}
		kill() // the engine goes with the node
		running.Wait()
		if lives > 1 {
			eng.mu.Lock()
			eng.die()
			eng.mu.Unlock()
			defer j.Close() //nolint:errcheck // it was killed
			continue
		}
		check(t, seed, p, eng, want, taken, refused)
		if err := errors.Join(p.Close(), j.Close()); err != nil {
			t.Error(err)
		}
	}
}

func check(t *testing.T, seed uint64, p *Pump, eng *engine, want map[string]event.Class, taken [3]uint64, refused int) {
	t.Helper()
	var sum uint64
	for c, a := range p.Accounts() {
		if sum += a.Refused; !a.Balanced() || a.Waiting != 0 || a.Missed != 0 || a.Err != nil ||
			a.Journaled != taken[c] {
			t.Errorf("seed %d: %+v of %d", seed, a, taken[c])
		}
	}
	if sum != uint64(refused) {
		t.Errorf("seed %d: %d refused, want %d", seed, sum, refused)
	}
	times := map[string]int{}
	for c := range eng.rows {
		for _, r := range eng.rows[c] {
			if times[r.name]++; want[r.name] != event.Class(c) {
				t.Errorf("seed %d: %s is with the wrong engine", seed, r.name)
			}
		}
	}
	for name := range want {
		if n := times[name]; name[0] == 'e' && n != 1 {
			t.Errorf("seed %d: %s is there %d times after %d deaths of the engine", seed, name, n, eng.deaths)
		}
	}
}
