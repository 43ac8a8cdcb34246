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

// folder is what a node keeps in memory of a case that is in the ledger.
type folder struct {
	number  string
	events  []*event  // only appended to, or replaced
	row     *Row      // nil: it is not shown here
	order   string    // of the row
	next    time.Time // when it changes by itself
	place   int       // among the moments; -1: it has none
	rest    time.Time // until then its chores are not tried again
	doubted int
}

// index follows the log. Quiet cases cost it nothing: only the first of their next moments is looked at.
type index struct {
	turn            turn
	after, released uint64 // how far the log is read
	calendar        *plan.Calendar
	clock           clockWatch
	folders         map[string]*folder
	stale           map[*folder]bool // their rows are to be made anew
	owing           map[*folder]bool // the leader has something to do for them
	moments         moments
	highest         map[string]int    // of this site's numbers, by series
	weights         map[string]weight // by unit
}

func newIndex() index {
	return index{
		turn: make(turn, 1), folders: map[string]*folder{}, stale: map[*folder]bool{}, owing: map[*folder]bool{}, highest: map[string]int{},
		weights: map[string]weight{},
	}
}

// following calls look with the events that this node has now.
func (e *Engine) following(ctx context.Context, look func(*index)) (err error) {
	x := &e.index
	if err := x.turn.take(ctx); err != nil {
		return err
	}
	defer x.turn.leave()
	if x.released, err = e.Log.Released(x.released, x.keepOnly); err != nil {
		return err
	}
	if x.after, err = e.Log.Follow(x.after, isEventTopic, e.file); err != nil {
		return err
	}
	look(x)
	return nil
}

// current is following with all rows up to date.
func (e *Engine) current(ctx context.Context, look func(*index)) error {
	return e.following(ctx, func(x *index) {
		if calendar := e.Plans.Calendar(); calendar != x.calendar {
			x.calendar = calendar
			for _, f := range x.folders {
				x.stale[f] = true
			}
		}
		if x.clock.outdatesRows(e.Clock) {
			for _, f := range x.folders {
				f.rest, x.stale[f] = time.Time{}, true
			}
		}
		for now := time.Now(); len(x.moments) > 0 && !x.moments[0].next.After(now); {
			x.stale[x.moments[0]] = true
			heap.Pop(&x.moments)
		}
		if len(x.stale) > 0 {
			for f := range x.stale {
				e.refresh(ctx, f)
			}
			x.stale = map[*folder]bool{}
		}
		look(x)
	})
}

func (e *Engine) eventsOf(ctx context.Context, number string) (events []*event, err error) {
	err = e.following(ctx, func(x *index) {
		if f := x.folders[number]; f != nil {
			events = f.events
		}
	})
	return events, err
}

func (e *Engine) file(a acts.Act) {
	x, number := &e.index, a.Case.Key
	ev, err := e.decode(a)
	if err != nil { // it counts for nothing, but whoever writes next must have seen it
		a.Body = nil
		ev = &event{act: a}
	}
	f := x.folders[number]
	if f == nil {
		f = &folder{number: number, place: -1}
		x.folders[number] = f
	}
	f.events, f.rest, x.stale[f] = append(f.events, ev), time.Time{}, true
	x.weigh(ev, 1)
	if series, n := splitNumber(number); a.Origin == e.Log.Site && ev.What == opened {
		x.highest[series] = max(x.highest[series], n)
	}
}

// keepOnly forgets the events that have gone to the archive. A case's oldest is always among them.
func (x *index) keepOnly(held func(place uint64) bool) {
	for number, f := range x.folders {
		if held(f.events[0].act.Place) {
			continue
		}
		for _, e := range f.events {
			if !held(e.act.Place) {
				x.weigh(e, -1)
			}
		}
		f.events, x.stale[f] = slices.DeleteFunc(slices.Clone(f.events), func(e *event) bool { return !held(e.act.Place) }), true
		if len(f.events) == 0 {
			x.schedule(f, time.Time{})
			delete(x.folders, number)
			delete(x.stale, f)
			delete(x.owing, f)
		}
	}
}

// refresh makes a case's row and next moment anew.
func (e *Engine) refresh(ctx context.Context, f *folder) {
	x := &e.index
	delete(x.owing, f)
	c, err := e.play(ctx, f.number, f.events)
	if err != nil { // the rest of it may lie in a part of the archive that this node has yet to read
		if !errors.Is(err, ErrUnknown) {
			e.Log.Logger.Error("a case cannot be shown", "case", f.number, "error", err)
		}
		x.schedule(f, time.Now().Add(longRest))
		return
	}
	if n := len(c.held) - len(c.events); n > f.doubted {
		e.Log.Logger.Warn("events of a case do not count: they cannot be read, or were not their site's to say", "case", f.number, "events", n)
		e.doubted.Add(uint64(n - f.doubted))
		f.doubted = n
	}
	clocks := c.clocks()
	if c.concerns(c.here) {
		f.row = new(c.row(clocks))
		f.order = f.row.order()
	}
	due, next := c.agenda(clocks)
	if len(due) > 0 && f.rest.After(c.now) {
		next = earliest(next, f.rest)
	} else if len(due) > 0 {
		x.owing[f] = true
	}
	x.schedule(f, next)
}

func (x *index) schedule(f *folder, next time.Time) {
	if f.place >= 0 {
		heap.Remove(&x.moments, f.place)
	}
	if f.next = next; !next.IsZero() {
		heap.Push(&x.moments, f)
	}
}

// moments is a heap of folders by their next moment.
type moments []*folder

func (m moments) Len() int           { return len(m) }
func (m moments) Less(i, j int) bool { return m[i].next.Before(m[j].next) }

func (m moments) Swap(i, j int) {
	m[i], m[j] = m[j], m[i]
	m[i].place, m[j].place = i, j
}

func (m *moments) Push(v any) {
	if f, ok := v.(*folder); ok {
		f.place, *m = len(*m), append(*m, f)
	}
}

func (m *moments) Pop() any {
	last := len(*m) - 1
	f := (*m)[last]
	f.place, *m = -1, slices.Delete(*m, last, last+1)
	return f
}
