package sensor

import (
	"sync/atomic"
	"time"

	"fengsui/capture/event"
)

// Limits of a page. Small ones stay in the processor's cache while they are filled and written.
const (
	pageEventsMax  = 4096
	pageBytesMax   = 1 << 20
	pageAgeMax     = 100 * time.Millisecond
	pagesPerWorker = 3 // a worker
)

// Events keeps what workers observe.
type Events interface {
	// Offer takes a batch, or counts its events as lost. It never waits for room.
	Offer(b *event.Batch) bool
	// Shed counts events that were lost before.
	Shed(kind string, n uint64)
}

// Evaluator looks at events that have their number. It belongs to one goroutine.
type Evaluator interface {
	Event(e *event.Event)
	Batch(b *event.Batch)
}

// page is a batch on its way between a worker and its writer.
type page struct {
	events event.Batch
	lost   map[string]uint64 // events for which there was no page, by kind
}

// observer is the sink of one worker. It copies events to a page; a goroutine of its own hands full pages on, so that the worker never waits for a disk.
type observer struct {
	store     Events
	evaluator Evaluator // sees what was kept, on the writer's goroutine; nil: nobody does
	source    string    // where the packets come from
	blocking  bool      // a file waits for a page; the wire cannot
	arrived   int64     // of a file's events: when they were read, as of this page
	replayed  bool      // its events are stored under that time, and keep their own beside it
	enrich    func(e *event.Event)

	open *page
	lost map[string]uint64
	free chan *page
	full chan *page
	due  atomic.Bool // the open page is old
	done chan struct{}
}

// newObserver starts the writer; close ends it.
func newObserver(store Events, evaluator Evaluator, source string, file bool) *observer {
	o := &observer{store: store, evaluator: evaluator, source: source, blocking: file, lost: map[string]uint64{}, free: make(chan *page, pagesPerWorker), full: make(chan *page, pagesPerWorker), done: make(chan struct{})}
	for range pagesPerWorker {
		o.free <- &page{lost: map[string]uint64{}}
	}
	go o.runWriter() // close waits for it
	return o
}

// Event implements pipeline.Sink.
func (o *observer) Event(e *event.Event) {
	if o.open == nil && !o.acquirePage() {
		o.lost[e.Kind]++
		return
	}
	e.Ingest = o.arrived
	e.Str(event.Collector, o.source)
	if o.replayed {
		e.At(event.TimeClaimed, e.When())
	}
	if o.enrich != nil {
		o.enrich(e)
	}
	o.open.events.Add(e)
	if o.open.events.Len() >= pageEventsMax || o.open.events.Size() >= pageBytesMax {
		o.handOffPage()
	}
}

// acquirePage takes a free page, and the count of what was lost for want of one.
func (o *observer) acquirePage() bool {
	select {
	case o.open = <-o.free:
	default:
		if !o.blocking {
			return false
		}
		o.open = <-o.free
	}
	o.open.lost, o.lost = o.lost, o.open.lost
	if o.blocking {
		o.arrived = time.Now().UnixNano()
	}
	return true
}

// tick is called between two frames.
func (o *observer) tick() {
	if o.due.Load() {
		o.due.Store(false)
		o.handOffPage()
	}
}

// handOffPage hands the open page on. There is always room: full holds every page there is.
func (o *observer) handOffPage() {
	if o.open != nil {
		o.full <- o.open
		o.open = nil
	}
}

func (o *observer) runWriter() {
	defer close(o.done)
	age := time.NewTicker(pageAgeMax)
	defer age.Stop()
	for {
		select {
		case p, more := <-o.full:
			if !more {
				return
			}
			o.writePage(p)
			o.free <- p
		case <-age.C:
			o.due.Store(true)
		}
	}
}

func (o *observer) writePage(p *page) {
	o.store.Offer(&p.events)
	if o.evaluator != nil {
		o.evaluator.Batch(&p.events)
	}
	p.events.Reset()
	for kind, n := range p.lost {
		o.store.Shed(kind, n)
	}
	clear(p.lost)
}

// close hands on what is left, and returns when all of it has been.
func (o *observer) close() {
	o.handOffPage()
	close(o.full)
	<-o.done
	o.writePage(&page{lost: o.lost})
}
