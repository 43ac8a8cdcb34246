package sensor

import (
	"sync/atomic"
	"time"

	"fengsui/capture/event"
)

// These are the limits of a page, which is a batch of events on its way to the store. Small pages stay in the
// processor's cache while they are filled and written.
const (
	pageEventsMax  = 4096
	pageBytesMax   = 1 << 20
	pageAgeMax     = 100 * time.Millisecond
	pagesPerWorker = 3
)

// Events stores the events that workers observe.
type Events interface {
	// Offer stores a batch, or counts its events as lost. It never blocks for lack of space.
	Offer(b *event.Batch) bool
	// CountDropped counts events that were lost before they could be offered.
	CountDropped(kind string, n uint64)
}

// Evaluator runs detection on events that have their sequence number. It is used by one goroutine.
type Evaluator interface {
	Event(e *event.Event)
	Batch(b *event.Batch)
}

// page is a batch of events passed from a worker to its writer.
type page struct {
	events event.Batch
	lost   map[string]uint64 // events dropped for lack of a page, by kind
}

// observer is the event sink of one worker. It copies events to a page, and its own goroutine writes full pages, so
// that the worker never waits for a disk.
type observer struct {
	store     Events
	evaluator Evaluator // sees stored events, on the writer's goroutine; may be nil
	source    string    // name of the packet source
	blocking  bool      // wait for a free page; set for files, since live traffic cannot wait
	arrived   int64     // when the open page was begun; 0 for live traffic
	replayed  bool      // events are stored under the arrival time, with their own time as a field
	enrich    func(e *event.Event)

	open *page
	lost map[string]uint64
	free chan *page
	full chan *page
	due  atomic.Bool // the open page has exceeded pageAgeMax
	done chan struct{}
}

// newObserver returns an observer and starts its writer. close stops the writer.
func newObserver(store Events, evaluator Evaluator, source string, fromFile bool) *observer {
	o := &observer{
		store:     store,
		evaluator: evaluator,
		source:    source,
		blocking:  fromFile,
		lost:      map[string]uint64{},
		free:      make(chan *page, pagesPerWorker),
		full:      make(chan *page, pagesPerWorker),
		done:      make(chan struct{}),
	}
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
	// Set the arrival time and the name of the source. A replayed event also keeps its own time in a field.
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

// acquirePage takes a free page, and attaches the counts of events that were lost for lack of one.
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
	// Only the observer of a file blocks, and only its events need an arrival time.
	if o.blocking {
		o.arrived = time.Now().UnixNano()
	}
	return true
}

// tick hands off the open page if the writer has marked it as due. The worker calls it between two frames.
func (o *observer) tick() {
	if o.due.Load() {
		o.due.Store(false)
		o.handOffPage()
	}
}

// handOffPage passes the open page to the writer. It never blocks, because full has capacity for all pages.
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
		o.store.CountDropped(kind, n)
	}
	clear(p.lost)
}

// close passes on the remaining events, and returns when they have been written.
func (o *observer) close() {
	o.handOffPage()
	close(o.full)
	<-o.done
	o.writePage(&page{lost: o.lost})
}
