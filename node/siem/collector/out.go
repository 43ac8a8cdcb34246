package collector

import (
	"context"
	"math"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// lineWriter implements logs.Out for one goroutine. It passes each line to one of the collector's shared workers, which
// parse lines and collect the events in batches for the journal. A line that is only a fragment of a record is held
// back until the rest arrives.
type lineWriter struct {
	c *Collector
	// onFull selects the behaviour when the journal is full: Wait blocks, Refuse returns ErrFull, and Shed drops the
	// lines.
	onFull      logs.Full
	workers     []*worker
	lastWorker  int            // index of the worker that it used last
	pending     []pendingBatch // for each worker, what was written since the last commit
	heldSenders []*logs.Sender // senders with line fragments held back since the last commit
}

// pendingBatch tracks the lines that a writer has given to one worker since the writer's last commit.
//
// lastBatchNumber is the number of the worker's batch that received the last of these lines. It counts from 1, and 0
// means that there were no lines.
//
// lostBatchesBefore is the worker's count of lost batches before the first of these lines. If that count has grown by
// the time of the commit, some of the lines may be lost.
type pendingBatch struct{ lastBatchNumber, lostBatchesBefore uint64 }

func (c *Collector) open(onFull logs.Full, firstWorker int) *lineWriter {
	w := &lineWriter{c: c, onFull: onFull, workers: c.blockingWorkers, lastWorker: firstWorker}
	if onFull == logs.Shed {
		w.workers = c.droppingWorkers
	}
	w.lastWorker %= len(w.workers)
	w.pending = make([]pendingBatch, len(w.workers))
	return w
}

// lockWorker locks and returns a free worker, preferably the one used last.
func (w *lineWriter) lockWorker() *worker {
	for i := range w.workers {
		at := (w.lastWorker + i) % len(w.workers)
		if w.workers[at].mu.TryLock() {
			w.lastWorker = at
			return w.workers[at]
		}
	}
	preferred := w.workers[w.lastWorker]
	preferred.mu.Lock()
	return preferred
}

// Line implements logs.Out.
func (w *lineWriter) Line(from *logs.Sender, raw []byte) error {
	return w.withWorker(func(wk *worker) error { return w.trackHeld(wk, from, wk.processLine(from, raw)) })
}

// Event implements logs.Out.
func (w *lineWriter) Event(from *logs.Sender, fill func(*event.Event) error) error {
	return w.withWorker(func(wk *worker) error { return w.trackHeld(wk, from, wk.processFields(from, fill)) })
}

// trackHeld remembers the sender if wk has just held back its line, so that Commit can save the fragment. It returns
// err unchanged.
func (w *lineWriter) trackHeld(wk *worker, from *logs.Sender, err error) error {
	// A writer that sheds lines, such as one for datagrams, never commits, so it need not remember the sender.
	if wk.awaitsRemainder && w.onFull != logs.Shed && !slices.Contains(w.heldSenders, from) {
		w.heldSenders = append(w.heldSenders, from)
	}
	wk.awaitsRemainder = false
	return err
}

// saveHeld writes the held-back line fragments to the journal.
func (w *lineWriter) saveHeld() error {
	for _, from := range w.heldSenders {
		err := w.withWorker(func(wk *worker) error {
			// Save turns each fragment into an event, and addDelayed adds those events to the worker's batch.
			return wk.addDelayed(func(now time.Time, emit func(*logs.Sender)) {
				wk.reader.Save(from, now, &wk.event, emit)
			})
		})
		if err != nil {
			return err
		}
	}
	w.heldSenders = nil
	for _, wk := range w.workers { // another goroutine may have put a fragment into any worker's batch
		wk.mu.Lock()
		// The maximum cutoff time flushes the batch regardless of its age.
		if err := wk.flushAndUnlock(math.MaxInt64); err != nil {
			return err
		}
	}
	return nil
}

// flushFragments stores the fragments that have been waiting to be joined since before cutoff.
func (c *Collector) flushFragments(cutoff time.Time) error {
	if !c.parserMemory.HasPending() {
		return nil
	}
	return c.open(logs.Wait, 0).withWorker(func(wk *worker) error {
		return wk.addDelayed(func(now time.Time, emit func(*logs.Sender)) {
			wk.reader.Flush(cutoff, now, &wk.event, emit)
		})
	})
}

// withWorker runs work with a locked worker, and records that worker's current batch so that Commit can flush it.
func (w *lineWriter) withWorker(work func(*worker) error) error {
	if w.onFull == logs.Refuse && w.c.blockedWorkers.Load() > 0 {
		return logs.ErrFull
	}
	wk := w.lockWorker()
	defer wk.mu.Unlock()
	pending := &w.pending[w.lastWorker]
	if pending.lastBatchNumber == 0 {
		pending.lostBatchesBefore = wk.lostBatches
	}
	// The batch that the worker is now filling has the number batchCount+1.
	pending.lastBatchNumber = wk.batchCount + 1
	return work(wk)
}

// Commit implements logs.Out.
func (w *lineWriter) Commit(ctx context.Context) error {
	if w.onFull == logs.Refuse && w.c.blockedWorkers.Load() > 0 {
		return logs.ErrFull
	}
	if len(w.heldSenders) > 0 {
		if err := w.saveHeld(); err != nil {
			return err
		}
	}
	wrote := false
	for i, wk := range w.workers {
		pending := w.pending[i]
		if pending.lastBatchNumber == 0 {
			continue
		}
		wrote = true
		w.pending[i] = pendingBatch{}
		if err := wk.flushPending(pending); err != nil {
			return err
		}
	}
	if !wrote {
		return nil
	}
	// A layout is the list of columns that a W3C log declares. Changed layouts are saved before the lines are
	// acknowledged.
	w.c.saveNewLayouts()
	return w.c.cfg.Journal.Commit(ctx)
}

// flushPending ensures that the lines tracked by pending have been written to the journal. It returns logs.ErrFull if
// any of them may have been lost.
func (w *worker) flushPending(pending pendingBatch) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	// Flush only if the batch that received the last line is still the worker's current one.
	if pending.lastBatchNumber == w.batchCount+1 && w.batch.Len() > 0 {
		if err := w.flushBatch(); err != nil {
			return err
		}
	}
	if w.lostBatches != pending.lostBatchesBefore {
		return logs.ErrFull
	}
	return nil
}
