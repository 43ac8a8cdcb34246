package alertindex

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertfeed/feedtest"
	"fengsui/node/storage/victorialogs"
)

// grow raises n urgent alerts, and twice as many others.
func grow(l *feedtest.Ledger, n int) {
	l.Raise(wire.ClassAlarm, n)
	l.Raise(wire.ClassAlert, 2*n)
}

// store keeps rows in memory, and loses the newest when it dies.
type store struct {
	mu       sync.Mutex
	life     uint64
	rows     []uint64
	ids      map[uint64]string // of every row that it has had
	ingested []int64
	asked    int // for ids
}

func newStore() *store { return &store{life: 1, ids: map[uint64]string{}} }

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
		s.ids[e.Sequence] = strings.Clone(e.Text(event.EventID))
		s.ingested = append(s.ingested, e.Ingest)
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
	for _, n := range s.rows {
		if id := s.ids[n]; strings.Contains(q.Query, id) {
			if err := show(victorialogs.Row{{Name: "event.id", Text: id}}); err != nil {
				return err
			}
		}
	}
	return nil
}

func TestStoreHasEveryAlertOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := feedtest.New(t), newStore()
		grow(l, 1500)
		ctx, cancel := context.WithCancel(t.Context())
		m := New(l.Feed.Follow("test", nil), s, "440106/n1", slog.New(slog.DiscardHandler))
		ended := make(chan error, 1)
		go func() { ended <- m.Run(ctx) }()
		check := func(when string) {
			t.Helper()
			if !m.IsUpToDate(ctx) {
				t.Fatalf("%s: the store is behind", when)
			}
			ends, _ := l.Reader.EndPosition()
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
		grow(l, 10)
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

func TestANewStoreGetsNoAlertThatItWouldDateToday(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := feedtest.New(t), newStore()
		l.Age = victorialogs.RetentionMin
		l.Raise(wire.ClassAlert, 2)
		l.Age = 0
		l.Raise(wire.ClassAlert, 1, func(a *wire.Alert) { a.Detected -= int64(victorialogs.RetentionMin) })
		m := New(l.Feed.Follow("test", nil), s, "440106/n1", slog.New(slog.DiscardHandler))
		go m.Run(t.Context())
		synctest.Wait()
		s.mu.Lock()
		defer s.mu.Unlock()
		if want := []int64{time.Now().UnixNano()}; !slices.Equal(s.ingested, want) {
			t.Errorf("the store has alerts that arrived at %v, want only the late one, at %v", s.ingested, want)
		}
	})
}

func TestALedgerThatIsRebuiltAddsNoAlertTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore()
		// The second ledger is still empty when its mirror starts, and then gets the same alerts.
		for range 2 {
			l := feedtest.New(t)
			ctx, cancel := context.WithCancel(t.Context())
			m := New(l.Feed.Follow("test", nil), s, "440106/n1", slog.New(slog.DiscardHandler))
			ended := make(chan error, 1)
			go func() { ended <- m.Run(ctx) }()
			synctest.Wait()
			grow(l, 10)
			isUpToDate := m.IsUpToDate(ctx)
			cancel()
			if err := <-ended; err != nil || !isUpToDate {
				t.Fatalf("Run() = %v and IsUpToDate() = %t, want nil and true", err, isUpToDate)
			}
			if got := len(s.rows); got != 30 {
				t.Fatalf("the store has %d rows, want 30", got)
			}
		}
	})
}
