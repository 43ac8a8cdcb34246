package sensor

import (
	"sync/atomic"
	"time"

	"fengsui/capture/event"
)

// These are the limits of a page, which is a batch of events on its way to the store. Small pages stay in the
// processor's cache while they are filled and written.
const (
	pageEventsMax = 4096
	pageBytesMax  = 1 << 20
	pageAgeMax    = 100 * time.Millisecond
	// pagesPerWorker is the number of pages that a worker keeps. A worker of live traffic cannot wait, so it takes more,
	// up to pagesPerWorkerMax, while the writer is held up. They cover more than a second at the highest packet rate.
	pagesPerWorker    = 3
	pagesPerWorkerMax = 32
)

// Events stores the events that workers observe.
type Events interface {
	// Offer stores a batch, or counts its events as lost. It reports whether the batch was stored. It never blocks for
	// lack of space.
	Offer(b *event.Batch) bool
	// CountDropped counts events that were lost before they could be offered, and happened since a time.
	CountDropped(kind string, n uint64, since time.Time)
}

// Evaluator runs detection on events that have their sequence number. It is used by one goroutine.
type Evaluator interface {
	Batch(b *event.Batch)
}

// guardedEvaluator keeps a panic in detection from ending the process. It costs only the rest of its batch.
type guardedEvaluator struct {
	evaluator Evaluator
	catch     func(name string, run func() error) error
}

// Batch implements Evaluator.
func (g guardedEvaluator) Batch(b *event.Batch) {
	_ = g.catch("detection of events", func() error { // catch has recorded the panic
		g.evaluator.Batch(b)
		return nil
	})
}

// page is a batch of events passed from a worker to its writer.
type page struct {
	events event.Batch
	lost   map[string]uint64 // events dropped for lack of a page, by kind

	lostSince int64 // the time of the earliest of them
}

// observer is the event sink of one worker. It copies events to a page, and its own goroutine writes full pages, so
// that the worker never waits for a disk.
type observer struct {
	store      Events
	evaluator  Evaluator // sees events after Offer, on the writer's goroutine; may be nil
	sourceName string    // name of the packet source
	blocking   bool      // wait for a free page; set for files, since live traffic cannot wait
	// arrivalTime is when the open page was acquired, in Unix nanoseconds. It is 0 for live traffic, which needs none.
	arrivalTime int64
	// replayed is set for a replayed capture file. Each event then gets its own time as the field TimeClaimed, which
	// makes the store file the event under its arrival time.
	replayed bool
	enrich   func(e *event.Event)

	openPage  *page
	lost      map[string]uint64
	lostSince int64
	freePages chan *page
	fullPages chan *page
	pages     atomic.Int32 // number of pages, whether open, full or free
	flushDue  atomic.Bool  // the open page has exceeded pageAgeMax
	done      chan struct{}
}

// newObserver returns an observer and starts its writer. close stops the writer.
func newObserver(store Events, evaluator Evaluator, source string, fromFile bool) *observer {
	o := &observer{
		store:      store,
		evaluator:  evaluator,
		sourceName: source,
		blocking:   fromFile,
		lost:       map[string]uint64{},
		freePages:  make(chan *page, pagesPerWorkerMax),
		fullPages:  make(chan *page, pagesPerWorkerMax),
		done:       make(chan struct{}),
	}
	for range pagesPerWorker {
		o.freePages <- o.newPage()
	}
	go o.runWriter() // close waits for it
	return o
}

func (o *observer) newPage() *page {
	o.pages.Add(1)
	return &page{lost: map[string]uint64{}}
}

// recyclePage frees a written page. It drops the page if enough others are free, so that the memory of a burst is
// given back.
func (o *observer) recyclePage(p *page) {
	if len(o.freePages) >= pagesPerWorker {
		o.pages.Add(-1)
		return
	}
	o.freePages <- p
}

// Event implements pipeline.Sink.
func (o *observer) Event(e *event.Event) {
	if o.openPage == nil && !o.acquirePage() {
		if len(o.lost) == 0 || e.Time < o.lostSince {
			o.lostSince = e.Time
		}
		o.lost[e.Kind]++
		return
	}
	// Set the arrival time and the name of the source. A replayed event also keeps its own time in a field.
	e.Ingest = o.arrivalTime
	e.Str(event.Collector, o.sourceName)
	if o.replayed {
		e.At(event.TimeClaimed, e.When())
	}
	if o.enrich != nil {
		o.enrich(e)
	}
	o.openPage.events.Add(e)
	if o.openPage.events.Len() >= pageEventsMax || o.openPage.events.Size() >= pageBytesMax {
		o.handOffPage()
	}
}

// acquirePage takes a free page, and attaches the counts of events that were lost for lack of one.
func (o *observer) acquirePage() bool {
	select {
	case o.openPage = <-o.freePages:
	default:
		switch {
		case o.blocking:
			o.openPage = <-o.freePages
		case o.pages.Load() < pagesPerWorkerMax:
			o.openPage = o.newPage()
		default:
			return false
		}
	}
	// Move the counts to the page. The page's own map is empty, and takes the future counts.
	o.openPage.lost, o.lost = o.lost, o.openPage.lost
	o.openPage.lostSince = o.lostSince
	// Only the observer of a file blocks, and only its events need an arrival time.
	if o.blocking {
		o.arrivalTime = time.Now().UnixNano()
	}
	return true
}

// tick hands off the open page if the writer has marked it as due. The worker calls it between two frames.
func (o *observer) tick() {
	if o.flushDue.Load() {
		o.flushDue.Store(false)
		o.handOffPage()
	}
}

// handOffPage passes the open page to the writer. It never blocks, because fullPages has capacity for all pages.
func (o *observer) handOffPage() {
	if o.openPage != nil {
		o.fullPages <- o.openPage
		o.openPage = nil
	}
}

func (o *observer) runWriter() {
	defer close(o.done)
	age := time.NewTicker(pageAgeMax)
	defer age.Stop()
	for {
		select {
		case p, more := <-o.fullPages:
			if !more {
				return
			}
			o.writePage(p)
			o.recyclePage(p)
		case <-age.C:
			o.flushDue.Store(true)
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
		o.store.CountDropped(kind, n, time.Unix(0, p.lostSince))
	}
	clear(p.lost)
}

// close passes on the remaining events, and returns when they have been written.
func (o *observer) close() {
	o.handOffPage()
	close(o.fullPages)
	<-o.done
	// Report the last losses, which no page has carried.
	o.writePage(&page{lost: o.lost, lostSince: o.lostSince})
}
