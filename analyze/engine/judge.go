package engine

import (
	"fengsui/analyze/alert"
	"fengsui/capture/event"
)

// Evaluator shows events to the detectors in force that look at events. It belongs to one goroutine.
type Evaluator struct {
	// Cover, if set, may change what an alert quotes of the event that raised it.
	Cover func(*alert.Alert, *event.Event)

	engine     *Engine
	event      *event.Event // being judged
	emit       func(*alert.Alert)
	rs         *Ruleset
	evaluators []EventEvaluator
}

// NewEvaluator makes a judge that calls emit for each alert, on its goroutine. emit keeps the alert.
func (e *Engine) NewEvaluator(emit func(*alert.Alert)) *Evaluator {
	return &Evaluator{engine: e, emit: emit}
}

// Event judges one event. Another ruleset is taken up between two events.
func (ev *Evaluator) Event(e *event.Event) {
	ev.refresh()
	ev.event = e
	for _, one := range ev.evaluators {
		one.Event(e)
	}
}

// Batch judges the events of a batch, in no time if nobody looks at events.
func (ev *Evaluator) Batch(b *event.Batch) {
	ev.refresh()
	var e event.Event
	for i := 0; i < b.Len() && len(ev.evaluators) > 0; i++ {
		b.Event(i, &e)
		ev.Event(&e)
	}
}

func (ev *Evaluator) refresh() {
	if rs := ev.engine.current.Load(); rs != ev.rs {
		ev.rs, ev.evaluators = rs, ev.evaluators[:0]
		for _, d := range rs.Detectors {
			if t, ok := d.(EventDetector); ok {
				ev.evaluators = append(ev.evaluators, t.NewJudge(ev.raise))
			}
		}
	}
}

func (ev *Evaluator) raise(a *alert.Alert) {
	ev.engine.countHit(a)
	if ev.Cover != nil {
		ev.Cover(a, ev.event)
	}
	ev.emit(a)
}
