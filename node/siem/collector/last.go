package collector

import (
	"cmp"
	"slices"
	"sync"

	"fengsui/capture/event"
)

// recentLinesMax is the number of recent logs that an input keeps in memory, to show that it works.
const recentLinesMax = 20

// lastLines is a ring buffer of an input's newest logs.
type lastLines struct {
	mu   sync.Mutex
	ring [recentLinesMax]event.Batch // one event each
	next int
}

func (l *lastLines) add(e *event.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ring[l.next].Reset()
	l.ring[l.next].Add(e)
	l.next = (l.next + 1) % recentLinesMax
}

// tally counts the events of one input in a batch.
type tally struct {
	name       string
	input      *input // nil if the input was removed
	eventsLeft int
}

// saveRecentLogs copies the last events of each input from the worker's batch to that input's ring buffer. That is much
// cheaper than copying every line.
func (w *worker) saveRecentLogs() {
	w.recentLogsScratch = w.recentLogsScratch[:0]
	tallyOf := func(name string) *tally {
		for i := range w.recentLogsScratch {
			if w.recentLogsScratch[i].name == name {
				return &w.recentLogsScratch[i]
			}
		}
		w.recentLogsScratch = append(w.recentLogsScratch, tally{name: name, input: w.c.inputByName(name)})
		return &w.recentLogsScratch[len(w.recentLogsScratch)-1]
	}
	// w.senders has one element for each event in the batch. First count the events of each input. Then count down, and
	// copy only the last recentLinesMax of each.
	for _, from := range w.senders {
		tallyOf(from.Input).eventsLeft++
	}
	var e event.Event
	for i, from := range w.senders {
		t := tallyOf(from.Input)
		t.eventsLeft--
		if t.eventsLeft < recentLinesMax && t.input != nil {
			w.batch.Event(i, &e)
			t.input.recentLines.add(&e)
		}
	}
}

// Last returns the newest logs of an input, unmasked and newest first, or false if there is no such input. The caller
// must mask them.
func (c *Collector) Last(name string) ([]*event.Event, bool) {
	in := c.inputByName(name)
	if in == nil {
		return nil, false
	}
	in.recentLines.mu.Lock()
	defer in.recentLines.mu.Unlock()
	var out []*event.Event
	for i := range recentLinesMax {
		kept := &in.recentLines.ring[(in.recentLines.next+i)%recentLinesMax]
		if kept.Len() == 0 {
			continue
		}
		// Copy the event into a new batch, because the ring's memory is reused.
		var detached event.Batch
		e := &event.Event{}
		kept.Event(0, e)
		detached.Add(e)
		detached.Event(0, e)
		out = append(out, e)
	}
	// Workers flush their batches in any order, so sort the events by arrival time.
	slices.SortStableFunc(out, func(a, b *event.Event) int { return cmp.Compare(a.Ingest, b.Ingest) })
	slices.Reverse(out)
	return out, true
}
