package cases

import (
	"container/heap"
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/node/soc/plan"
)

// indexEntry is what a node keeps in memory of a case that is in the ledger.
type indexEntry struct {
	number    string
	events    []*event  // only appended to, or replaced
	row       *Row      // nil: it is not shown here
	order     string    // of the row
	next      time.Time // when it changes by itself
	heapIndex int       // among the moments; -1: it has none
	retryAt   time.Time // until then its chores are not tried again
	ignored   int
}

// index follows the log. Quiet cases cost it nothing: only the first of their next moments is looked at.
type index struct {
	mu              ctxMutex
	after, released uint64 // how far the log is read
	calendar        *plan.Calendar
	clock           clockWatch
	entries         map[string]*indexEntry
	stale           map[*indexEntry]bool // their rows are to be made anew
	pending         map[*indexEntry]bool // the leader has something to do for them
	queue           dueHeap
	highest         map[string]int          // of this site's numbers, by series
	unitUsage       map[string]storageUsage // by unit
}

func newIndex() index {
	return index{
		mu: make(ctxMutex, 1), entries: map[string]*indexEntry{}, stale: map[*indexEntry]bool{}, pending: map[*indexEntry]bool{}, highest: map[string]int{},
		unitUsage: map[string]storageUsage{},
	}
}

// withIndex calls look with the events that this node has now.
func (e *Engine) withIndex(ctx context.Context, use func(*index)) (err error) {
	x := &e.index
	if err := x.mu.lock(ctx); err != nil {
		return err
	}
	defer x.mu.unlock()
	if x.released, err = e.Log.Released(x.released, x.dropArchived); err != nil {
		return err
	}
	if x.after, err = e.Log.Follow(x.after, isEventTopic, e.indexAct); err != nil {
		return err
	}
	use(x)
	return nil
}

// withFreshIndex is following with all rows up to date.
func (e *Engine) withFreshIndex(ctx context.Context, use func(*index)) error {
	return e.withIndex(ctx, func(x *index) {
		if calendar := e.Plans.Calendar(); calendar != x.calendar {
			x.calendar = calendar
			for _, f := range x.entries {
				x.stale[f] = true
			}
		}
		if x.clock.needsRefresh(e.Clock) {
			for _, f := range x.entries {
				f.retryAt, x.stale[f] = time.Time{}, true
			}
		}
		for now := time.Now(); len(x.queue) > 0 && !x.queue[0].next.After(now); {
			x.stale[x.queue[0]] = true
			heap.Pop(&x.queue)
		}
		if len(x.stale) > 0 {
			for f := range x.stale {
				e.refresh(ctx, f)
			}
			x.stale = map[*indexEntry]bool{}
		}
		use(x)
	})
}

func (e *Engine) eventsOf(ctx context.Context, number string) (events []*event, err error) {
	err = e.withIndex(ctx, func(x *index) {
		if f := x.entries[number]; f != nil {
			events = f.events
		}
	})
	return events, err
}

func (e *Engine) indexAct(a acts.Act) {
	x, number := &e.index, a.Case.Key
	ev, err := e.decode(a)
	if err != nil { // it counts for nothing, but whoever writes next must have seen it
		a.Body = nil
		ev = &event{act: a}
	}
	f := x.entries[number]
	if f == nil {
		f = &indexEntry{number: number, heapIndex: -1}
		x.entries[number] = f
	}
	f.events, f.retryAt, x.stale[f] = append(f.events, ev), time.Time{}, true
	x.addUsage(ev, 1)
	if series, n := splitNumber(number); a.Origin == e.Log.Site && ev.What == opened {
		x.highest[series] = max(x.highest[series], n)
	}
}

// dropArchived forgets the events that have gone to the archive. A case's oldest is always among them.
func (i *index) dropArchived(held func(place uint64) bool) {
	for number, f := range i.entries {
		if held(f.events[0].act.Place) {
			continue
		}
		for _, e := range f.events {
			if !held(e.act.Place) {
				i.addUsage(e, -1)
			}
		}
		f.events, i.stale[f] = slices.DeleteFunc(slices.Clone(f.events), func(e *event) bool { return !held(e.act.Place) }), true
		if len(f.events) == 0 {
			i.schedule(f, time.Time{})
			delete(i.entries, number)
			delete(i.stale, f)
			delete(i.pending, f)
		}
	}
}

// refresh makes a case's row and next moment anew.
func (e *Engine) refresh(ctx context.Context, f *indexEntry) {
	x := &e.index
	delete(x.pending, f)
	c, err := e.replayCase(ctx, f.number, f.events)
	if err != nil { // the rest of it may lie in a part of the archive that this node has yet to read
		if !errors.Is(err, ErrUnknown) {
			e.Log.Logger.Error("a case cannot be shown", "case", f.number, "error", err)
		}
		x.schedule(f, time.Now().Add(archiveRetryDelay))
		return
	}
	if n := len(c.allEvents) - len(c.events); n > f.ignored {
		e.Log.Logger.Warn("events of a case do not count: they cannot be read, or were not their site's to say", "case", f.number, "events", n)
		e.ignored.Add(uint64(n - f.ignored))
		f.ignored = n
	}
	clocks := c.clocks()
	if c.concerns(c.here) {
		f.row = new(c.row(clocks))
		f.order = f.row.sortKey()
	}
	due, next := c.dueJobs(clocks)
	if len(due) > 0 && f.retryAt.After(c.now) {
		next = earliest(next, f.retryAt)
	} else if len(due) > 0 {
		x.pending[f] = true
	}
	x.schedule(f, next)
}

func (i *index) schedule(f *indexEntry, next time.Time) {
	if f.heapIndex >= 0 {
		heap.Remove(&i.queue, f.heapIndex)
	}
	if f.next = next; !next.IsZero() {
		heap.Push(&i.queue, f)
	}
}

// dueHeap is a heap of folders by their next moment.
type dueHeap []*indexEntry

func (h dueHeap) Len() int           { return len(h) }
func (h dueHeap) Less(i, j int) bool { return h[i].next.Before(h[j].next) }

func (h dueHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

func (h *dueHeap) Push(v any) {
	if f, ok := v.(*indexEntry); ok {
		f.heapIndex, *h = len(*h), append(*h, f)
	}
}

func (h *dueHeap) Pop() any {
	last := len(*h) - 1
	f := (*h)[last]
	f.heapIndex, *h = -1, slices.Delete(*h, last, last+1)
	return f
}
