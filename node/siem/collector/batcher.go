package collector

import (
	"errors"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/federation/task"
)

// Bounds of a batch.
const (
	batchEvents = 4096
	batchBytes  = 1 << 20
)

// desk is the working memory of one line, and the batch its event goes to. Whoever holds mu works there.
type desk struct {
	c       *Collector
	patient bool // waits for the journal; else what finds no room is dropped

	mu     sync.Mutex
	event  event.Event
	raw    []byte // the line of an event that came in fields
	reader *logread.Reader
	held   bool // the last line is a part that waits for its rest
	judge  Judge

	tally []tally // of keepLast
	batch event.Batch
	from  []*logs.Sender // of each event of the batch
	since int64          // when the first came in
	turn  uint64         // how many batches went before
	lost  uint64         // how many of them the journal did not take
}

func newDesk(c *Collector, patient bool) *desk {
	d := &desk{c: c, patient: patient, reader: logread.New(c.cfg.Packs, &c.memory)}
	if c.cfg.Judge != nil {
		d.judge = c.cfg.Judge()
	}
	return d
}

// line makes an event of a line.
func (d *desk) line(from *logs.Sender, raw []byte) error {
	now := time.Now()
	if d.c.cfg.Forward {
		d.reader.Forward(from, raw, now, &d.event)
		return d.take(from, len(raw), now)
	}
	result := logread.Unread
	err := task.Catch(func() error { result = d.reader.Line(from, raw, now, &d.event); return nil })
	return d.finish(from, raw, result, err, now)
}

// fields takes what arrived in fields.
func (d *desk) fields(from *logs.Sender, fill func(*event.Event) error) error {
	now := time.Now()
	e := &d.event
	e.Reset(from.Kind, time.Time{})
	e.Class = event.ClassLog
	if err := fill(e); err != nil {
		return err
	}
	d.raw = d.raw[:0]
	if f := e.Find(event.EventOriginal); f != nil {
		d.raw = append(d.raw, e.Raw(f)...)
	}
	if d.c.cfg.Forward {
		d.reader.Convert(from, e)
		return d.take(from, len(d.raw), now)
	}
	result := logread.Unread
	err := task.Catch(func() error { result = d.reader.Fields(from, now, e); return nil })
	return d.finish(from, d.raw, result, err, now)
}

// finish counts a line that has been read, and takes its event if it has one.
func (d *desk) finish(from *logs.Sender, raw []byte, result logread.Result, panicked error, now time.Time) error {
	e := &d.event
	if panicked != nil {
		// The line is kept as it came. Refused, a file or a reliable sender would bring it again, and never anything behind it.
		e.Reset(from.Kind, time.Time{})
		e.Class = event.ClassLog
		e.Bytes(event.EventOriginal, raw)
		d.c.panicked("a mapping pack", from, e, panicked)
		d.reader = logread.New(d.c.cfg.Packs, &d.c.memory)
	}
	if d.held = result == logread.Held; !result.IsEvent() {
		d.c.took(from, len(raw), now.UnixNano())
		return nil
	}
	if result == logread.Unread {
		from.Unread()
	}
	if e.Time != 0 && e.Class != event.ClassTraffic { // a flow is dated by its beginning
		from.Dated(time.Unix(0, e.Time), now, d.reader.AssumedZone())
	}
	return d.take(from, len(raw), now)
}

// late stores the events that give makes of what waited to be joined. Their lines have been counted.
func (d *desk) late(give func(now time.Time, take func(*logs.Sender))) error {
	var faults []error
	now := time.Now()
	err := task.Catch(func() error {
		give(now, func(from *logs.Sender) { faults = append(faults, d.add(from, now)) })
		return nil
	})
	if err != nil {
		d.reader = logread.New(d.c.cfg.Packs, &d.c.memory)
	}
	return errors.Join(append(faults, err)...)
}

// take counts a line, and adds its event.
func (d *desk) take(from *logs.Sender, size int, now time.Time) error {
	d.c.took(from, size, now.UnixNano())
	return d.add(from, now)
}

// isPlausible reports whether a sender's time can be kept. After a jump of this node's clock, the time that the node expected counts too.
func (c *Collector) isPlausible(claimed, now time.Time) bool {
	if logs.Plausible(claimed, now.Add(day-c.cfg.Kept), now) {
		return true
	}
	if c.cfg.Clock.Trusted() {
		return false
	}
	expected := c.cfg.Clock.Status().Expected
	return logs.Plausible(claimed, expected.Add(day-c.cfg.Kept), expected)
}

// add finishes an event and puts it into the batch.
func (d *desk) add(from *logs.Sender, now time.Time) error {
	e := &d.event
	e.Ingest = now.UnixNano()
	if claimed := time.Unix(0, e.Time); e.Time == 0 {
		e.Time = e.Ingest
	} else if !d.c.isPlausible(claimed, now) {
		e.At(event.TimeClaimed, claimed)
		e.Time = e.Ingest
	}
	e.Remove(event.Collector)
	e.Str(event.Collector, from.Input)
	addTag(e, from)
	if e.Find(event.Sender) == nil { // only an agent says it: which of its files
		e.Str(event.Sender, from.Name)
	}
	if from.Unit != "" && e.Find(event.OrganizationName) == nil {
		e.Str(event.OrganizationName, from.Unit)
	}
	if d.c.cfg.Address != nil {
		d.c.cfg.Address(e)
	}
	if d.batch.Len() == 0 {
		d.since = e.Ingest
	}
	d.batch.Add(e)
	d.from = append(d.from, from)
	if d.batch.Len() >= batchEvents || d.batch.Size() >= batchBytes || d.patient && d.c.broken.Load() {
		return d.handOver()
	}
	return nil
}

// release gives up the desk, which the caller has locked; a batch that was begun by then goes to the journal before.
func (d *desk) release(then int64) error {
	defer d.mu.Unlock()
	if d.batch.Len() == 0 || d.since > then {
		return nil
	}
	return d.handOver()
}

// handOver gives the batch to the journal, and then to detection: only now its events have their numbers.
func (d *desk) handOver() error {
	defer func() {
		d.batch.Reset()
		clear(d.from)
		d.from = d.from[:0]
		d.turn++
	}()
	d.keepLast()
	err := d.append()
	if d.patient {
		d.c.broken.Store(err != nil) // until it works again each line goes alone, so that whoever brings it hears that it was not taken
	}
	if err != nil {
		d.lost++
		for _, s := range d.from {
			s.Dropped(1)
		}
		if d.patient {
			return err
		}
	}
	if d.judge != nil {
		d.look()
	}
	return nil
}

// look shows the batch to detection. An event that breaks the program goes without a judgement, and is counted for its sender.
func (d *desk) look() {
	var e event.Event
	for at := 0; at < d.batch.Len(); {
		err := task.Catch(func() error {
			for at < d.batch.Len() {
				d.batch.Event(at, &e)
				at++
				d.judge.Event(&e)
			}
			return nil
		})
		if err != nil {
			d.c.panicked("detection", d.from[at-1], &e, err)
			d.judge = d.c.cfg.Judge() // who knows what the old one remembers
		}
	}
}

func (d *desk) append() error {
	j := d.c.cfg.Journal
	if !d.patient {
		if !j.Offer(&d.batch) {
			return logs.ErrFull
		}
		return nil
	}
	if j.Append(d.c.ended, &d.batch) == nil {
		return nil
	}
	d.c.waiting.Add(1)
	defer d.c.waiting.Add(-1)
	return j.Append(d.c.ctx, &d.batch)
}
