package collector

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/federation/task"
)

// Size limits of a batch.
const (
	batchEvents = 4096
	batchBytes  = 1 << 20
)

// worker holds the memory for processing one line, and the batch that receives its event. A batch is written to the
// journal, the write-ahead log of events on this node's disk.
//
// A worker has no goroutine of its own: an input's goroutine locks mu to use it.
type worker struct {
	c        *Collector
	blocking bool // wait while the journal is full; otherwise drop the batch

	mu              sync.Mutex
	event           event.Event
	raw             []byte // the original line of a structured event
	reader          *logread.Reader
	awaitsRemainder bool // the last line is a fragment that waits for its remainder
	evaluator       Evaluator

	recentLogsScratch []tally // scratch space of saveRecentLogs, which remembers each input's newest logs for display
	batch             event.Batch
	senders           []*logs.Sender // the sender of each event in the batch
	batchStart        int64          // when the batch's first event arrived
	batchCount        uint64         // number of batches flushed so far
	lostBatches       uint64         // number of those that the journal did not accept
}

func newWorker(c *Collector, blocking bool) *worker {
	w := &worker{c: c, blocking: blocking, reader: logread.New(c.cfg.Packs, &c.parserMemory)}
	if c.cfg.NewEvaluator != nil {
		w.evaluator = c.cfg.NewEvaluator()
	}
	return w
}

// processLine parses a line into an event and adds it to the batch.
func (w *worker) processLine(from *logs.Sender, raw []byte) error {
	now := time.Now()
	if w.c.cfg.Forward {
		// An agent does not parse lines. It forwards them to its node, which parses them.
		w.reader.Forward(from, raw, now, &w.event)
		return w.countAndAdd(from, len(raw), now)
	}
	result := logread.Unparsed
	err := task.Catch(func() error { result = w.reader.Line(from, raw, now, &w.event); return nil })
	return w.finish(from, raw, result, err, now)
}

// processFields is like processLine for a log that arrived already structured. fill sets its fields.
func (w *worker) processFields(from *logs.Sender, fill func(*event.Event) error) error {
	now := time.Now()
	e := &w.event
	e.Reset(from.Kind, time.Time{})
	e.Class = event.ClassLog
	if err := fill(e); err != nil {
		return err
	}
	w.raw = w.raw[:0]
	if f := e.Find(event.EventOriginal); f != nil {
		w.raw = append(w.raw, e.Raw(f)...)
	}
	if w.c.cfg.Forward {
		w.reader.Convert(from, e) // converts the original line to UTF-8, without parsing it
		return w.countAndAdd(from, len(w.raw), now)
	}
	result := logread.Unparsed
	err := task.Catch(func() error { result = w.reader.Fields(from, now, e); return nil })
	return w.finish(from, w.raw, result, err, now)
}

// finish counts a parsed line, and adds its event to the batch if it has one.
func (w *worker) finish(from *logs.Sender, raw []byte, result logread.Result, panicErr error, now time.Time) error {
	e := &w.event
	if panicErr != nil {
		// Store the line unparsed. If it were refused, a file or a reliable sender would resend it forever, and never
		// deliver the lines after it.
		e.Reset(from.Kind, time.Time{})
		e.Class = event.ClassLog
		e.Bytes(event.EventOriginal, raw)
		// A mapping pack is the definition of a log format. Its parser has panicked, so the reader is replaced too.
		w.c.recordPanic("a mapping pack", from, e, panicErr)
		w.reader = logread.New(w.c.cfg.Packs, &w.c.parserMemory)
	}
	w.awaitsRemainder = result == logread.Held
	if !result.IsEvent() {
		w.c.countLine(from, len(raw), now.UnixNano())
		return nil
	}
	if result == logread.Unparsed {
		from.CountUnparsed()
	}
	// Track the sender's clock, except for flows: a flow's time is its start, so it says nothing about that clock.
	if e.Time != 0 && e.Class != event.ClassTraffic {
		given := e.When()
		if at := from.RecordTimestamp(given, now, w.reader.AssumedZone()); !at.Equal(given) {
			e.Time = at.UnixNano()
			e.Str(event.TimeUncorrected, given.UTC().Format(time.RFC3339Nano))
		}
	}
	return w.countAndAdd(from, len(raw), now)
}

// addDelayed adds events whose lines were held back as fragments of a longer log. produce must build each such event in
// w.event, and then call emit with the event's sender. The lines have already been counted.
func (w *worker) addDelayed(produce func(now time.Time, emit func(*logs.Sender))) error {
	var errs []error
	now := time.Now()
	err := task.Catch(func() error {
		produce(now, func(from *logs.Sender) { errs = append(errs, w.add(from, now)) })
		return nil
	})
	if err != nil {
		w.reader = logread.New(w.c.cfg.Packs, &w.c.parserMemory)
	}
	return errors.Join(append(errs, err)...)
}

// countAndAdd counts a line, and adds its event to the batch.
func (w *worker) countAndAdd(from *logs.Sender, size int, now time.Time) error {
	w.c.countLine(from, size, now.UnixNano())
	return w.add(from, now)
}

// isPlausible reports whether a log's own timestamp can be kept. The timestamp must not lie in the future. It must also
// be recent enough for the log to be retained for at least one more day.
//
// If there is evidence that this node's clock is wrong, the test is repeated with the time that the clock should show.
func (c *Collector) isPlausible(logTime, now time.Time) bool {
	if logs.Plausible(logTime, now.Add(day-c.cfg.Retention), now) {
		return true
	}
	if c.cfg.Clock.Trusted() {
		return false
	}
	expected := c.cfg.Clock.Status().Expected
	return logs.Plausible(logTime, expected.Add(day-c.cfg.Retention), expected)
}

// add completes an event's metadata and adds it to the batch.
func (w *worker) add(from *logs.Sender, now time.Time) error {
	e := &w.event
	e.Ingest = now.UnixNano()
	logTime := time.Unix(0, e.Time)
	if e.Time == 0 {
		e.Time = e.Ingest
	} else if !w.c.isPlausible(logTime, now) {
		// Keep the implausible timestamp in a separate field, and use the arrival time instead.
		e.At(event.TimeClaimed, logTime)
		e.Time = e.Ingest
	}
	e.Remove(event.Collector)
	e.Str(event.Collector, from.Input)
	// Tag a line that came from a file. After a crash, the input reads the tags back, so that it does not store those
	// lines twice.
	addTag(e, from)
	if e.Find(event.Sender) == nil { // already set only by an agent, to name the source file
		e.Str(event.Sender, from.Name)
	}
	if from.Kind == "file" && e.Kind == "auditd" && e.Find(event.HostName) == nil && e.Find(event.HostHostname) == nil {
		e.Str(event.HostName, nameHostOfFile(from))
	}
	if from.Unit != "" && e.Find(event.OrganizationName) == nil {
		e.Str(event.OrganizationName, from.Unit)
	}
	if w.c.cfg.Address != nil {
		// Enrich the event with information about its addresses.
		w.c.cfg.Address(e)
	}
	if w.c.cfg.AddContext != nil {
		w.c.cfg.AddContext(e)
	}
	if w.batch.Len() == 0 {
		w.batchStart = e.Ingest
	}
	w.batch.Add(e)
	w.senders = append(w.senders, from)
	// Flush when the batch is full. While the journal is failing, a blocking worker flushes every line, so that the
	// caller gets the error for that line.
	isFull := w.batch.Len() >= batchEvents || w.batch.Size() >= batchBytes
	flushEachLine := w.blocking && w.c.journalFailing.Load()
	if isFull || flushEachLine {
		return w.flushBatch()
	}
	return nil
}

var readHostname = sync.OnceValues(os.Hostname)

// nameHostOfFile returns the host of a followed audit log, whose records name none. A log in any other folder than this
// machine's own is a copy, for which the input's name stands.
func nameHostOfFile(file *logs.Sender) string {
	if name, err := readHostname(); err == nil && filepath.Dir(file.Name) == "/var/log/audit" {
		return name
	}
	return file.Input
}

// flushAndUnlock flushes the batch if it was started at or before cutoff, and unlocks the worker, which the caller has
// locked.
func (w *worker) flushAndUnlock(cutoff int64) error {
	defer w.mu.Unlock()
	if w.batch.Len() == 0 || w.batchStart > cutoff {
		return nil
	}
	return w.flushBatch()
}

// flushBatch writes the batch to the journal, which assigns the events their sequence numbers, and then passes the
// batch to detection.
//
// If the journal does not accept the batch, its events count as dropped. A blocking worker then returns the error. A
// non-blocking worker still runs detection on the batch, and returns nil.
func (w *worker) flushBatch() error {
	defer func() {
		w.batch.Reset()
		clear(w.senders)
		w.senders = w.senders[:0]
		w.batchCount++
	}()
	// Remember the newest lines of each input for display.
	w.saveRecentLogs()
	err := w.appendToJournal()
	if w.blocking {
		// Until the journal recovers, each line is flushed alone, so that its caller gets the error.
		w.c.journalFailing.Store(err != nil)
	}
	if err != nil {
		w.lostBatches++
		for _, s := range w.senders {
			s.CountDropped(1)
		}
		if w.blocking {
			return err
		}
	}
	if w.evaluator != nil {
		w.evaluateBatch()
	}
	return nil
}

// evaluateBatch passes the batch to detection. An event that causes a panic is skipped, and counted against its sender.
// The outer loop then resumes with the next event.
func (w *worker) evaluateBatch() {
	var e event.Event
	for next := 0; next < w.batch.Len(); {
		err := task.Catch(func() error {
			for next < w.batch.Len() {
				w.batch.Event(next, &e)
				next++
				w.evaluator.Event(&e)
			}
			return nil
		})
		if err != nil {
			w.c.recordPanic("detection", w.senders[next-1], &e, err)
			w.evaluator = w.c.cfg.NewEvaluator() // the old evaluator's state may be corrupt
		}
	}
}

func (w *worker) appendToJournal() error {
	j := w.c.cfg.Journal
	if !w.blocking {
		if !j.Offer(&w.batch) {
			return logs.ErrFull
		}
		return nil
	}
	// blockedWorkers must count only the workers that really wait. So first append with a canceled context, which fails
	// instead of waiting if the journal is full.
	if j.Append(w.c.canceledCtx, &w.batch) == nil {
		return nil
	}
	w.c.blockedWorkers.Add(1)
	defer w.c.blockedWorkers.Add(-1)
	return j.Append(w.c.ctx, &w.batch)
}
