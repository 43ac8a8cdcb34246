package collector

import (
	"context"
	"math"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// out is the way in of one goroutine.
type out struct {
	c     *Collector
	when  logs.Full
	desks []*desk
	home  int            // the desk it was at last
	given []given        // at each desk, since the last commit
	held  []*logs.Sender // of whom parts of lines were held back since then
}

// given says which batch of a desk took the last line, and how many the desk had lost before the first. turn counts from 1; 0 is nothing given.
type given struct{ turn, lost uint64 }

func (c *Collector) open(when logs.Full, home int) *out {
	o := &out{c: c, when: when, desks: c.patient, home: home}
	if when == logs.Shed {
		o.desks = c.hasty
	}
	o.home %= len(o.desks)
	o.given = make([]given, len(o.desks))
	return o
}

// seat takes a free desk, the last one if it can.
func (o *out) seat() *desk {
	for i := range o.desks {
		at := (o.home + i) % len(o.desks)
		if o.desks[at].mu.TryLock() {
			o.home = at
			return o.desks[at]
		}
	}
	d := o.desks[o.home]
	d.mu.Lock()
	return d
}

// Line implements logs.Out.
func (o *out) Line(from *logs.Sender, raw []byte) error {
	return o.do(func(d *desk) error { return o.note(d, from, d.line(from, raw)) })
}

// Event implements logs.Out.
func (o *out) Event(from *logs.Sender, fill func(*event.Event) error) error {
	return o.do(func(d *desk) error { return o.note(d, from, d.fields(from, fill)) })
}

// note remembers a sender whose line is held back, and passes err on.
func (o *out) note(d *desk, from *logs.Sender, err error) error {
	if d.held && o.when != logs.Shed && !slices.Contains(o.held, from) { // nobody acknowledges datagrams
		o.held = append(o.held, from)
	}
	d.held = false
	return err
}

// saveHeld gives the parts of lines that were held back to the journal.
func (o *out) saveHeld() error {
	for _, from := range o.held {
		err := o.do(func(d *desk) error {
			return d.late(func(now time.Time, take func(*logs.Sender)) { d.reader.Save(from, now, &d.event, take) })
		})
		if err != nil {
			return err
		}
	}
	o.held = nil
	for _, d := range o.desks { // another goroutine may have joined or flushed a part, at any desk
		d.mu.Lock()
		if err := d.release(math.MaxInt64); err != nil {
			return err
		}
	}
	return nil
}

// flush stores what has waited in vain to be joined since before then.
func (c *Collector) flush(then time.Time) error {
	if !c.memory.Waiting() {
		return nil
	}
	return c.open(logs.Wait, 0).do(func(d *desk) error {
		return d.late(func(now time.Time, take func(*logs.Sender)) { d.reader.Flush(then, now, &d.event, take) })
	})
}

func (o *out) do(work func(*desk) error) error {
	if o.when == logs.Refuse && o.c.waiting.Load() > 0 {
		return logs.ErrFull
	}
	d := o.seat()
	defer d.mu.Unlock()
	g := &o.given[o.home]
	if g.turn == 0 {
		g.lost = d.lost
	}
	g.turn = d.turn + 1
	return work(d)
}

// Commit implements logs.Out.
func (o *out) Commit(ctx context.Context) error {
	if o.when == logs.Refuse && o.c.waiting.Load() > 0 {
		return logs.ErrFull
	}
	if len(o.held) > 0 {
		if err := o.saveHeld(); err != nil {
			return err
		}
	}
	any := false
	for i, d := range o.desks {
		g := o.given[i]
		if g.turn == 0 {
			continue
		}
		any, o.given[i] = true, given{}
		if err := d.settle(g); err != nil {
			return err
		}
	}
	if !any {
		return nil
	}
	o.c.saveNewLayouts()
	return o.c.cfg.Journal.Commit(ctx)
}

// settle sees to it that the journal has what was given.
func (d *desk) settle(g given) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if g.turn == d.turn+1 && d.batch.Len() > 0 {
		if err := d.handOver(); err != nil {
			return err
		}
	}
	if d.lost != g.lost {
		return logs.ErrFull
	}
	return nil
}
