package sigma

import (
	"hash/maphash"
	"slices"

	"fengsui/analyze/activity"
	"fengsui/analyze/sigma/rule"
)

// cond is a compiled condition. Its leaves are atoms, each a single comparison. A slot is the number of a field that
// rules read; the values of an event are collected by slot.
type cond struct {
	op rule.Op
	// The next three fields are for rule.Is, a single comparison. needsValue and slot are derived from the atom, so
	// that evaluation can often avoid loading it.
	needsValue bool // the comparison fails if the event has no value in the slot
	slot       slot
	atom       int32  // the index in matcher.atoms
	of         []cond // the operands of any other operator

	values *valueSet // for rule.Or: replaces the operands during evaluation, if it is set
}

// valueSet matches if a value in the slot equals a text in equal, or ends with one of the suffixes.
type valueSet struct {
	slot     slot
	equal    equalSet
	suffixes []string // in lower case
}

// minValueSetSize is the length from which a lookup is faster than comparing with each value of a list.
const minValueSetSize = 3

// matcher holds the compiled rules for the events of one origin (log source). It is immutable once built.
//
// An atom is one comparison, shared by all rules that contain it. A rule's triggers are atoms of which at least one
// must hold for the rule to match. Triggers are indexed by field value, so that most rules need not be evaluated for an
// event.
type matcher struct {
	rules          []*Rule
	conds          []cond
	atoms          []atom
	rulesByTrigger [][]int32      // by atom: the rules that it triggers
	inputs         [][]boundInput // by rule: the correlation rules that count its matches
	always         []int32        // rules without a trigger, which are evaluated for every event
	slots          *slotTable     // shared with the matchers for the same events' activities
	indexBySlot    []*index       // the index of each slot's trigger atoms; nil or missing if it has none
	isFallback     bool           // for all log sources that have no matcher of their own

	// An activity is the meaning of a log event, such as "a command was run", whichever log has recorded it. Rules that
	// match activities have a matcher of their own. wantedActivities is the set of their categories.
	activitySource   *activity.Source // derives the activities from this origin's events
	activityMatcher  *matcher
	wantedActivities activity.Category

	// These are set in a matcher for activities.
	categories     []activity.Category // by rule
	activityFields []activityField     // the derived fields that its rules read
	comparesFields bool                // an indexed atom depends on two fields
}

const (
	poorTriggerFrequency = 0.9
	rareActivities       = activity.ServiceCreation | activity.TaskCreation
)

// build compiles the rules for events of one origin. It adds the fields that they read to slots.
func build(all []*Rule, o Origin, slots *slotTable) *matcher {
	b := builder{
		matcher:       &matcher{rules: rulesFor(all, o), slots: slots},
		origin:        o,
		atomByKey:     map[atomKey]int32{},
		derivedFields: map[string]int{},
		slotByRef:     map[fieldRef]slot{},
	}
	for _, r := range b.rules {
		// o.activity is nonzero when compiling a matcher for activities. A rule's own category then decides which
		// fields of an activity it reads.
		if o.activity != 0 {
			b.origin.activity = o.activityCategory(r)
			b.categories = append(b.categories, b.origin.activity)
		}
		b.readsStore = r.Store != ""
		// o.condition returns the rule's condition, adapted to the fields that Windows event 4688 lacks if o is that
		// event.
		b.conds = append(b.conds, b.compileCond(o.condition(r)))
		b.inputs = append(b.inputs, b.bindInputs(r))
	}
	b.indexBySlot = make([]*index, slots.count)
	b.rulesByTrigger = make([][]int32, len(b.matcher.atoms))
	for i := range b.conds {
		triggerAtoms, frequency := b.trigger(&b.conds[i])
		// A poor trigger would be tried on every command, although few of them define a service or a task.
		if frequency > poorTriggerFrequency && o.activity != 0 && b.categories[i]&rareActivities != 0 {
			triggerAtoms = nil
		}
		if triggerAtoms == nil {
			b.always = append(b.always, int32(i))
		}
		slices.Sort(triggerAtoms)
		for _, a := range slices.Compact(triggerAtoms) {
			// Index an atom when it first becomes a trigger.
			if b.rulesByTrigger[a] == nil {
				b.addToIndex(a)
			}
			b.rulesByTrigger[a] = append(b.rulesByTrigger[a], int32(i))
		}
	}
	return b.matcher
}

type builder struct {
	*matcher
	origin        Origin
	readsStore    bool              // the current rule is one on a whole store
	atomByKey     map[atomKey]int32 // atom numbers
	derivedFields map[string]int    // indexes into activityFields, by name
	slotByRef     map[fieldRef]slot // the results of findOrAddSlot
}

// fieldRef is a field's name together with the activity category of the rule that reads it. The category is 0 for a
// rule that matches events directly.
type fieldRef struct {
	name     string
	category activity.Category
}

func (b *builder) compileCond(expr *rule.Expr) cond {
	if expr.Op == rule.Is {
		c := b.compileTest(expr.Test)
		// Firewall vendors use different words for the same action, so also accept the equivalent tests.
		if more := firewallActionTests(expr.Test, b.origin); more != nil && !b.readsStore {
			c = cond{op: rule.Or, of: []cond{c}}
			for _, t := range more {
				c.of = append(c.of, b.compileTest(t))
			}
		}
		return c
	}
	c := cond{op: expr.Op}
	for _, part := range expr.Of {
		c.of = append(c.of, b.compileCond(part))
	}
	if c.op == rule.Or && len(c.of) >= minValueSetSize {
		c.values = b.collectValues(c.of)
	}
	return c
}

func (b *builder) compileTest(t *rule.Test) cond {
	atomID := b.atomFor(t)
	a := &b.atoms[atomID]
	// Two kinds of test can hold without a value: a test for an empty field, and a time comparison that falls back to
	// the event's time if the field is absent (useEventTime).
	return cond{op: rule.Is, atom: atomID, slot: a.slot, needsValue: t.Kind != rule.Empty && !a.useEventTime}
}

// collectValues merges the operands into a valueSet. It returns nil unless all of them are case-insensitive equality or
// suffix tests of the same field.
func (b *builder) collectValues(operands []cond) *valueSet {
	var set *valueSet
	for _, operand := range operands {
		if operand.op != rule.Is {
			return nil
		}
		a := &b.atoms[operand.atom]
		// The shape is the form of the atom's text pattern, such as a whole value, a prefix or a suffix.
		isSupported := a.shape == shapeEqual || a.shape == shapeSuffix
		if !isSupported || a.test.Cased {
			return nil
		}
		if set == nil {
			set = &valueSet{slot: a.slot}
		}
		if a.slot != set.slot {
			return nil
		}
		if a.shape == shapeEqual {
			set.equal.add(a.text, operand.atom)
		} else {
			set.suffixes = append(set.suffixes, a.text)
		}
	}
	return set
}

// atomFor returns the index of the atom for a test. Equal tests share one atom.
func (b *builder) atomFor(t *rule.Test) int32 {
	otherSlot := slot(0)
	// A test of the kind Other compares two fields of the event. With names the second field.
	if t.Kind == rule.Other {
		otherSlot = b.slotFor(t.With)
	}
	a, key := newAtom(t, b.slotFor(t.Field), otherSlot)
	n, ok := b.atomByKey[key]
	if !ok {
		n = int32(len(b.matcher.atoms))
		b.atomByKey[key] = n
		b.matcher.atoms = append(b.matcher.atoms, a)
	}
	return n
}

// slotFor returns the slot of a rule's field. An empty name means a keyword, which is searched for in the whole event.
// Names that map to the same event fields share a slot.
func (b *builder) slotFor(name string) slot {
	if b.readsStore {
		return b.slots.findOrAddStored(name)
	}
	if name == "" {
		b.slots.hasKeywords = true
		return keywordSlot
	}
	ref := fieldRef{name, b.origin.activity}
	s, ok := b.slotByRef[ref]
	if !ok {
		s = b.findOrAddSlot(name)
		b.slotByRef[ref] = s
	}
	return s
}

func (b *builder) findOrAddSlot(name string) slot {
	// A field of the activity hides the event's field of the same name.
	derived := b.origin.activity.LookupField(name)
	if derived == nil {
		return b.slots.findOrAdd(fieldNames(name, b.origin))
	}
	i, ok := b.derivedFields[name]
	if !ok {
		i = len(b.activityFields)
		b.derivedFields[name] = i
		b.activityFields = append(b.activityFields, activityField{appendValues: derived, slot: b.slots.add()})
	}
	b.activityFields[i].categories |= b.origin.activity
	return b.activityFields[i].slot
}

// addToIndex adds atom n to the index of its field.
func (b *builder) addToIndex(n int32) {
	a := &b.matcher.atoms[n]
	if b.indexBySlot[a.slot] == nil {
		b.indexBySlot[a.slot] = &index{seed: maphash.MakeSeed()}
	}
	b.indexBySlot[a.slot].add(a, n)
	b.comparesFields = b.comparesFields || b.indexBySlot[a.slot].comparesFields
}
