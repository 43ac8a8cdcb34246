package sensor

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
)

// shelf keeps the kinds of events; while it is held, it takes nothing.
type shelf struct {
	held  chan struct{}
	kinds []string
	lost  map[string]uint64
	form  string
}

func (s *shelf) Offer(b *event.Batch) bool {
	if s.held != nil {
		<-s.held
	}
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		s.kinds = append(s.kinds, e.Kind)
		s.form = string(e.AppendJSON(nil))
	}
	return true
}

func (s *shelf) CountDropped(kind string, n uint64, _ time.Time) { s.lost[kind] += n }

func TestEventsOfWorkers(t *testing.T) {
	seen := func(kind string) *event.Event {
		var e event.Event
		e.Reset(kind, time.Unix(7, 0))
		return &e
	}
	t.Run("an old page is handed on", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &shelf{lost: map[string]uint64{}}
			o := newObserver(s, nil, "eth0", false)
			defer o.close()
			o.Event(seen("flow"))
			o.tick()
			synctest.Wait()
			if len(s.kinds) != 0 {
				t.Errorf("at once: %v", s.kinds)
			}
			<-time.After(pageAgeMax + 1)
			synctest.Wait()
			o.tick()
			synctest.Wait()
			if len(s.kinds) != 1 || !strings.HasSuffix(s.form, `"fengsui.collector":"eth0"}`) {
				t.Errorf("later: %v, %s", s.kinds, s.form)
			}
		})
	})
	t.Run("the wire does not wait", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &shelf{lost: map[string]uint64{}, held: make(chan struct{})}
			o := newObserver(s, nil, "eth0", false)
			for range pagesPerWorkerMax*pageEventsMax + 5 {
				o.Event(seen("flow"))
			}
			o.Event(seen("dns"))
			close(s.held)
			synctest.Wait()
			if kept := o.pages.Load(); kept != pagesPerWorker {
				t.Errorf("%d pages are kept after the burst, want %d", kept, pagesPerWorker)
			}
			o.Event(seen("tls"))
			o.close()
			if len(s.kinds) != pagesPerWorkerMax*pageEventsMax+1 || s.lost["flow"] != 5 || s.lost["dns"] != 1 {
				t.Errorf("%d kept, lost: %v", len(s.kinds), s.lost)
			}
		})
	})
	t.Run("a file waits", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &shelf{lost: map[string]uint64{}, held: make(chan struct{})}
			o := newObserver(s, nil, "replay r1", true)
			time.AfterFunc(time.Hour, func() { close(s.held) })
			for range 5 * pageEventsMax {
				o.Event(seen("flow"))
			}
			o.close()
			if len(s.kinds) != 5*pageEventsMax || len(s.lost) != 0 || !strings.Contains(s.form, `"event.ingested"`) {
				t.Errorf("%d kept, lost: %v; %s", len(s.kinds), s.lost, s.form)
			}
		})
	})
}
