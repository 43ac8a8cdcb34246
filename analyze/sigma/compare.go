package sigma

import (
	"bytes"
	"math"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// matchesAnyValue reports whether an atom, a single comparison of a rule, holds for any value of its field in the event
// ev.e.
//
// An event may have several values for one field name. a.slot numbers that name. The values form a linked list in
// ev.fieldNodes, which starts at the index ev.slotHeads[a.slot] and ends at index 0. Each link gives the index of a
// value in ev.e.Fields().
func (ev *Evaluator) matchesAnyValue(a *atom) bool {
	if a.test.Kind == rule.Empty {
		for link := ev.slotHeads[a.slot]; link != 0; link = ev.fieldNodes[link].next {
			if ev.isNonEmpty(ev.fieldNodes[link].field) {
				return false
			}
		}
		return true
	}
	if a.useEventTime && ev.slotHeads[a.slot] == 0 && ev.e.Time != 0 {
		// The field is absent, so use the event's own time instead. Compare a part of that time, such as its hour, with
		// the rule's number. Order is the comparison operator, and Value.Near is the float64 nearest to the rule's
		// number.
		return a.test.Order.Holds(timePart(a.test.Part, ev.e.When()), a.test.Value.Near)
	}
	for link := ev.slotHeads[a.slot]; link != 0; link = ev.fieldNodes[link].next {
		if ev.compare(a, ev.fieldNodes[link].field) {
			return true
		}
	}
	return false
}

func (ev *Evaluator) isNonEmpty(i int32) bool {
	e, f := ev.field(i)
	return f.Type() != event.TypeText || len(e.Raw(f)) > 0
}

// compare reports whether an atom holds for the value of field i. Text is compared case-sensitively if the test has
// Cased set, and otherwise in lower case.
func (ev *Evaluator) compare(a *atom, i int32) bool {
	t := a.test
	switch t.Kind {
	case rule.Like:
		if t.Cased {
			return a.matchesPattern(ev.text(i))
		}
		return a.matchesPattern(ev.lowercaseValue(i))
	case rule.Exists:
		return ev.isNonEmpty(i)
	case rule.Regex:
		// Every matching value contains one of a.literals. Searching for them is much faster than running the
		// expression, and rules out most values.
		if a.literals != nil && !strutil.ContainsAny(unsafeString(ev.lowercaseValue(i)), a.literals...) {
			return false
		}
		return t.Regex.Match(&ev.scratch, ev.text(i))
	case rule.Network:
		e, f := ev.field(i)
		v := e.Address(f)
		return v.IsValid() && t.Network.Contains(v.Unmap().WithZone(""))
	case rule.Number:
		// Holds compares float64 values. HoldsExactly also distinguishes integers that are too large for a float64.
		n, ok := ev.number(i)
		return ok && t.Order.HoldsExactly(n, t.Value)
	case rule.TimePart:
		at, ok := ev.timeValue(i)
		return ok && t.Order.Holds(timePart(t.Part, at), t.Value.Near)
	// Compare with each value of another field.
	case rule.Other:
		for link := ev.slotHeads[a.otherSlot]; link != 0; link = ev.fieldNodes[link].next {
			if ev.compareFields(t, i, ev.fieldNodes[link].field) {
				return true
			}
		}
	}
	return false
}

func (a *atom) matchesPattern(v []byte) bool {
	switch a.shape {
	case shapeEqual:
		return string(v) == a.text
	case shapePrefix:
		return len(v) >= len(a.text) && string(v[:len(a.text)]) == a.text
	case shapeSuffix:
		return len(v) >= len(a.text) && string(v[len(v)-len(a.text):]) == a.text
	case shapeContains:
		return strings.Contains(unsafeString(v), a.text)
	}
	return glob(a.pieces, v)
}

// compareFields compares the values of the event's fields i and other. If t.Before is set, field i may have extra text
// before the value of field other. If t.After is set, it may have extra text after that value.
func (ev *Evaluator) compareFields(t *rule.Test, i, other int32) bool {
	if t.ByNumber {
		x, ok := ev.number(i)
		y, otherOK := ev.number(other)
		return ok && otherOK && t.Order.HoldsExactly(x, y)
	}
	if !ev.isNonEmpty(i) || !ev.isNonEmpty(other) {
		return false
	}
	// If either field is not text, test equality numerically, so that 5 equals 5.0.
	_, field := ev.field(i)
	_, otherField := ev.field(other)
	testsEquality := !t.Before && !t.After
	if testsEquality && (field.Type() != event.TypeText || otherField.Type() != event.TypeText) {
		x, ok := ev.number(i)
		if y, otherOK := ev.number(other); ok && otherOK {
			return x == y
		}
	}
	var x, y []byte
	if t.Cased {
		x = ev.text(i)
		if field.Type() != event.TypeText {
			x = bytes.Clone(x) // ev.text formats such values in one buffer, which the next call overwrites
		}
		y = ev.text(other)
	} else {
		// lowercaseValue caches its results in a shared buffer, and adding one may reallocate that buffer. The first
		// call only fills the cache, so that both values are in the buffer before the slice x is taken.
		ev.lowercaseValue(i)
		y = ev.lowercaseValue(other)
		x = ev.lowercaseValue(i)
	}
	switch {
	case t.Before && t.After:
		return bytes.Contains(x, y)
	case t.Before:
		return bytes.HasSuffix(x, y)
	case t.After:
		return bytes.HasPrefix(x, y)
	}
	return bytes.Equal(x, y)
}

// number reads field i as a number. A text field is parsed as decimal, or as hexadecimal if it begins with 0x.
// rule.Signed and rule.Whole convert a signed and an unsigned integer without loss of precision.
func (ev *Evaluator) number(i int32) (rule.Exact, bool) {
	e, f := ev.field(i)
	switch f.Type() {
	case event.TypeInt:
		return rule.Signed(int64(f.Number())), true
	case event.TypeUint:
		return rule.Whole(f.Number()), true
	case event.TypeFloat:
		return rule.Exact{Near: math.Float64frombits(f.Number())}, true
	case event.TypeText:
		text := unsafeString(bytes.TrimSpace(e.Raw(f)))
		if n, ok := rule.ParseExact(text); ok {
			return n, true
		}
		n, err := strconv.ParseUint(text, 0, 64)
		return rule.Whole(n), err == nil
	}
	return rule.Exact{}, false
}

// timeLayouts are the formats of times in text fields. A time without a zone is used as written.
var timeLayouts = []string{
	time.RFC3339Nano, "2006-01-02 15:04:05.999999999", "2006-01-02T15:04:05.999999999",
	"2006-01-02", "15:04:05", "02/Jan/2006:15:04:05 -0700", "1/2/2006 3:04:05 PM",
}

// timeValue reads field i as a time: a time value, text in one of timeLayouts, or a Unix timestamp.
func (ev *Evaluator) timeValue(i int32) (time.Time, bool) {
	e, f := ev.field(i)
	if f.Type() == event.TypeTime {
		return time.UnixMicro(int64(f.Number())).UTC(), true
	}
	if f.Type() == event.TypeText {
		text := unsafeString(e.Raw(f))
		for _, layout := range timeLayouts {
			if at, err := time.Parse(layout, text); err == nil {
				return at, true
			}
		}
	}
	exact, ok := ev.number(i)
	n := exact.Near
	// A number outside this range is not taken for a timestamp.
	if !ok || n < 1e8 || n > 1e18 {
		return time.Time{}, false
	}
	for n > 1e11 { // scale milliseconds, microseconds and nanoseconds down to seconds
		n /= 1000
	}
	return time.Unix(int64(n), 0).UTC(), true
}

func timePart(p rule.Part, at time.Time) float64 {
	switch p {
	case rule.Minute:
		return float64(at.Minute())
	case rule.Hour:
		return float64(at.Hour())
	case rule.Day:
		return float64(at.Day())
	case rule.Week:
		_, week := at.ISOWeek()
		return float64(week)
	case rule.Month:
		return float64(at.Month())
	}
	return float64(at.Year())
}
