package alertindex

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/node/siem/records"
	"fengsui/node/storage/victorialogs"
)

// ledger has alerts in two journals, taken in turns.
type ledger struct {
	mu      sync.Mutex
	ends    records.Position
	changed chan struct{}
}

func (l *ledger) grow(n uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ends[0], l.ends[1] = l.ends[0]+n, l.ends[1]+2*n
	close(l.changed)
	l.changed = make(chan struct{})
}

func (l *ledger) EndPosition() (records.Position, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ends, nil
}

func (l *ledger) Watch() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.changed
}

func (l *ledger) Numbered(
	_ context.Context, from records.Position, _ time.Time, b *event.Batch, most int,
) (records.Position, bool, error) {
	ends, _ := l.EndPosition()
	b.Reset()
	var e event.Event
	for class := range from {
		for ; from[class] < ends[class] && b.Len() < most; from[class]++ {
			e.Reset("alert", time.Now())
			e.Sequence = from[class]<<1 | uint64(class)
			e.Str(event.EventID, fmt.Sprint("id", e.Sequence))
			b.Add(&e)
		}
	}
	return from, from == ends, nil
}

// store keeps rows in memory, and loses the newest when it dies.
type store struct {
	mu    sync.Mutex
	life  uint64
	rows  []uint64
	asked int // for ids
}

func (s *store) die(lost int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.life++
	s.rows = s.rows[:max(0, len(s.rows)-lost)]
}

func (s *store) Generation(event.Class) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.life
}

func (s *store) Retention(event.Class) time.Duration { return victorialogs.RetentionMin }

func (s *store) Flush(context.Context, event.Class) error { return nil }

func (s *store) Insert(_ context.Context, _ event.Class, b *event.Batch) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		s.rows = append(s.rows, e.Sequence)
	}
	return nil
}

// Query answers the two questions a mirror has.
func (s *store) Query(_ context.Context, _ event.Class, q victorialogs.Query, show func(victorialogs.Row) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if strings.Contains(q.Query, "max(") {
		var newest [2]uint64
		for _, n := range s.rows {
			newest[n&1] = max(newest[n&1], n)
		}
		for _, n := range newest {
			if n > 0 {
				if err := show(victorialogs.Row{{Name: "m", Text: fmt.Sprint(n)}}); err != nil {
					return err
				}
			}
		}
		return nil
	}
	s.asked++
	for _, id := range regexp.MustCompile(`id\d+`).FindAllString(q.Query, -1) {
		if slices.ContainsFunc(s.rows, func(n uint64) bool { return fmt.Sprint("id", n) == id }) {
			if err := show(victorialogs.Row{{Name: "event.id", Text: id}}); err != nil {
				return err
			}
		}
	}
	return nil
}

func TestStoreHasEveryAlertOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := &ledger{ends: records.Position{1, 1}, changed: make(chan struct{})}, &store{life: 1}
		l.grow(1500)
		ctx, cancel := context.WithCancel(t.Context())
		m := New(l, s, "440106/n1", slog.New(slog.DiscardHandler))
		ended := make(chan error, 1)
		go func() { ended <- m.Run(ctx) }()
		check := func(when string) {
			t.Helper()
			if !m.IsUpToDate(ctx) {
				t.Fatalf("%s: the store is behind", when)
			}
			ends, _ := l.EndPosition()
			s.mu.Lock()
			defer s.mu.Unlock()
			rows := slices.Clone(s.rows)
			slices.Sort(rows)
			if want := int(ends[0] + ends[1] - 2); len(rows) != want || len(slices.Compact(rows)) != want {
				t.Fatalf("%s: %d rows, %d of them different, want %d", when, len(s.rows), len(slices.Compact(rows)),
					want)
			}
		}
		check("at first")
		l.grow(10)
		check("when more came")
		s.die(700)
		<-time.After(2 * livenessInterval)
		check("after the engine died")
		s.die(1 << 30)
		<-time.After(2 * livenessInterval)
		check("with an empty store")
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
