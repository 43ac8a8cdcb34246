package normalize

import (
	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// Explanation is how a line was read, step by step: what `normalize test` prints.
type Explanation struct {
	Tries []Try // packs in the order in which they were tried; the last one read the line if Fate says so
	Fate  Fate

	steps []Step
}

// Try is one pack's attempt.
type Try struct {
	Pack   string
	Fits   bool
	Steps  []Step
	Slots  []Slot // filled, in the order of the pack
	Unused []Slot // filled, or found in the line, but asked for by nothing: the next mappings to write
}

// Step is what one reader did.
type Step struct {
	Reader string // the pattern, or the kind of reader
	Slot   string // what it read
	Fits   bool
	At     int    // a pattern that does not fit: where it stopped in its slot
	Want   string // and what it expected there
}

// Slot is a name with what was found for it.
type Slot struct{ Name, Value string }

// Explain reads a line as a Reader does, and tells how.
func Explain(s *Set, line []byte, h *logs.Header, hints Hints, e *event.Event) *Explanation {
	r := NewReader(NewPacks(s))
	x := &Explanation{}
	r.work.listener = x
	x.Fate = r.Line(line, h, hints, e)
	return x
}

func (e *Explanation) recordPattern(p *pattern, ok bool, where mismatch) {
	e.steps = append(e.steps, Step{Reader: p.source, Slot: "message", Fits: ok, At: where.at, Want: where.want})
}

func (e *Explanation) recordStep(p *pack, s step, ok bool) {
	e.steps = append(e.steps, Step{Reader: kindOfStep(s), Slot: p.slots[s.source()], Fits: ok})
}

func kindOfStep(s step) string {
	switch s := s.(type) {
	case *cefStep:
		return s.rest.to
	case *forwardedStep:
		return "forwarded"
	case *winTextStep:
		return "windows_text"
	case *pairsStep:
		return "pairs"
	case *jsonStep:
		return "json"
	case *xmlStep:
		return "xml"
	case *csvStep:
		return "csv"
	case *winEventStep:
		return "windows"
	case *regexStep:
		return "regex"
	case *freeTextStep:
		return "speech"
	case *sidesStep:
		return "sides"
	}
	return "inside"
}

// recordTry is told when a pack has read, with its slots still there.
func (e *Explanation) recordTry(w *parseState, p *pack, matched bool) {
	t := Try{Pack: p.name, Fits: matched, Steps: e.steps}
	e.steps = nil
	used := p.usedSlots()
	for i := firstPackSlot; i < len(p.slots); i++ {
		if w.slots[i].empty() {
			continue
		}
		s := Slot{p.slots[i], string(w.text(w.slots[i]))}
		t.Slots = append(t.Slots, s)
		if !used[i] {
			t.Unused = append(t.Unused, s)
		}
	}
	for _, o := range w.extras {
		if o.rest == nil {
			t.Unused = append(t.Unused, Slot{string(w.text(o.name)), string(w.text(o.value))})
		}
	}
	e.Tries = append(e.Tries, t)
}

// usedSlots tells of each slot whether anything is made of it.
func (p *pack) usedSlots() [slotsMax]bool {
	var used [slotsMax]bool
	mark := func(list []fieldMapping) {
		for i := range list {
			for _, s := range list[i].slots {
				used[s] = true
			}
		}
	}
	mark(p.mappings)
	for _, b := range p.branches {
		for _, s := range b.slots {
			used[s] = true
		}
		for _, list := range b.cases {
			mark(list)
		}
	}
	for _, s := range p.steps {
		used[s.source()] = true
	}
	return used
}
