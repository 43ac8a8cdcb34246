package sigma

import (
	"slices"
	"strings"
	"unsafe"

	"fengsui/analyze/activity"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// maxCachedSources bounds an Evaluator's cache of matchers. An event from any further source costs a slower lookup.
const maxCachedSources = 4096

// Evaluator finds the rules that events match. It holds scratch memory, so each goroutine needs its own.
//
// A matcher holds the rules for one log source, and numbers their parts. An atom is one comparison of a field with a
// value, shared by all rules that make it. A slot is the number of a field name that the rules use.
//
// Some atoms are in an index, which finds the atoms that may hold for a value without trying each of them. A rule is
// triggered if one of its indexed atoms holds, and always if it has none. Only triggered rules are evaluated in full.
//
// An activity is a behaviour that is derived from an event, such as running a command, whichever log recorded it. Some
// rules match activities instead of the event's own fields.
type Evaluator struct {
	set      *Set
	matchers map[sourceKey]cachedMatcher
	scratch  rule.Scratch
	isWanted func(*Rule) bool // nil: all rules are wanted
	// recent holds some entries of matchers, by sourceKey.quickHash, for a faster lookup.
	recent [64]cachedMatcher

	m              *matcher
	e              *event.Event
	generation     uint32   // incremented for each event and activity; results of other generations are stale
	atomResults    []uint32 // by atom: generation<<1 | whether it holds
	atomTriedOn    []uint64 // by atom: generation<<32 | the field it was last tried on
	triggeredIn    []uint32 // by rule: the generation in which it was triggered
	triggered      []int32
	foundAtoms     []int32     // the result of findAtoms
	cache          *valueCache // nil until it is needed
	slotHeads      []int32     // by slot: the index in fieldNodes at which its list of fields starts, 0 for none
	fieldNodes     []fieldNode
	lowercaseSpans []span // by field: the range of its value in lowercase
	lowercase      []byte
	textBuf        []byte // buffer for the text of a non-text value
	costs          []Cost // profiling data, by Rule.Number; nil if profiling is off

	header event.Event // holds the kind and severity of the current event, if rules read them as fields

	activities   []activity.Activity // of the current event
	activity     *activity.Activity  // the one whose rules are being evaluated, or nil
	matchedRules []*Rule             // the rules that one of these activities has matched
	derived      event.Event         // holds the values of the current activity, and some of earlier ones
	values       []string            // buffer for the values of one of its fields

	heldAtoms     []heldAtom // what the search has found for the current activity
	searchedNodes int        // how many of fieldNodes it has looked up
}

// cachedMatcher is a matcher with a key that shares no memory with an event.
type cachedMatcher struct {
	key sourceKey
	*matcher
}

// fieldNode is a node in the linked list of the event's fields that belong to a slot. field is an index into the
// event's fields, and next is an index into Evaluator.fieldNodes.
type fieldNode struct {
	field, next int32
	slot        slot
}

type span struct{ from, to int32 } // a range of Evaluator.lowercase; to is 0 until the field has been converted

// NewEvaluator returns an Evaluator of the set, for use by one goroutine.
func (s *Set) NewEvaluator() *Evaluator {
	return &Evaluator{set: s, matchers: map[sourceKey]cachedMatcher{}}
}

func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Restrict makes the evaluator skip a rule if isWanted returns false for it during an event. That pays if isWanted is
// much faster than the rule's condition.
func (ev *Evaluator) Restrict(isWanted func(*Rule) bool) { ev.isWanted = isWanted }

// Evaluate calls hit for each rule that e matches, in the order of the set. Rules over the activities of e
// follow the others. It does not modify e.
func (ev *Evaluator) Evaluate(e *event.Event, hit func(*Rule)) {
	ev.evaluate(e, func(r int32) { hit(ev.m.rules[r]) })
}

// NewFinding returns the finding for a rule that matches e. Call it while Evaluate reports the match.
func (ev *Evaluator) NewFinding(r *Rule, e *event.Event) Finding {
	f := Finding{Rule: r, Event: e}
	if a := ev.activity; a != nil {
		f.Execution = a.Execution
		f.Command = a.Command
	}
	f.evaluateRoutine(ev.activity)
	return f
}

func (ev *Evaluator) evaluate(e *event.Event, hit func(r int32)) {
	m := ev.findMatcher(sourceKeyOf(e))
	// The number of matchers is limited. Further log sources share a fallback matcher, and their events are counted.
	if m.isFallback {
		ev.set.overflows.Add(1)
	}
	// wantedActivities is a bit set of the categories of activity for which this log source has rules.
	if len(m.rules) == 0 && m.wantedActivities == 0 {
		return
	}
	ev.loadEvent(e, m.slots)
	if len(m.rules) > 0 {
		ev.startMatcher(m)
		ev.search()
		ev.evaluateTriggered(hit)
	}
	if m.wantedActivities != 0 {
		ev.evaluateActivities(m, e, hit)
	}
}

func (ev *Evaluator) findMatcher(key sourceKey) *matcher {
	recent := &ev.recent[key.quickHash()%uint(len(ev.recent))]
	if recent.matcher != nil && recent.key == key {
		return recent.matcher
	}
	cached, ok := ev.matchers[key]
	if !ok {
		cached.matcher = ev.set.matcher(key.origin())
		if len(ev.matchers) >= maxCachedSources {
			return cached.matcher
		}
		cached.key = key.clone()
		ev.matchers[cached.key] = cached
	}
	*recent = cached
	return cached.matcher
}

// evaluateTriggered calls hit for the triggered rules that match.
func (ev *Evaluator) evaluateTriggered(hit func(r int32)) {
	if ev.activity != nil {
		wanted := ev.activity.Category | activity.Any
		ev.triggered = slices.DeleteFunc(ev.triggered, func(r int32) bool { return ev.m.categories[r]&wanted == 0 })
	}
	slices.Sort(ev.triggered)
	for _, r := range ev.triggered {
		candidate := ev.m.rules[r]
		if !candidate.readsClass(ev.e.Class) || (ev.isWanted != nil && !ev.isWanted(candidate)) {
			continue
		}
		if ev.costs != nil {
			ev.evalMeasured(r, hit)
		} else if ev.eval(&ev.m.conds[r]) {
			hit(r)
		}
	}
}

// loadEvent sorts the fields of e into their slots.
func (ev *Evaluator) loadEvent(e *event.Event, slots *slotTable) {
	ev.e = e
	ev.slotHeads = zeroed(ev.slotHeads, slots.count)
	ev.lowercaseSpans = zeroed(ev.lowercaseSpans, len(e.Fields()))
	// Node 0 is a placeholder, so that 0 can mark the end of a list.
	ev.fieldNodes = append(ev.fieldNodes[:0], fieldNode{})
	ev.lowercase = ev.lowercase[:0]
	fields := e.Fields()
	for i := range fields {
		f := &fields[i]
		for _, s := range slots.slotsOf(e, f) {
			ev.addToSlot(s, int32(i))
		}
		// A keyword is a text that a rule searches for in the whole event, so keywordSlot lists all original fields.
		if slots.hasKeywords && isOriginalField(e, f) {
			ev.addToSlot(keywordSlot, int32(i))
		}
	}
	ev.loadStoredFields(slots)
}

// startMatcher makes m the current matcher, and forgets the results of the previous one.
func (ev *Evaluator) startMatcher(m *matcher) {
	ev.m = m
	ev.generation++
	// atomResults stores the generation shifted left by one bit, so it must wrap before that overflows.
	if ev.generation >= 1<<31 {
		clear(ev.atomResults)
		clear(ev.triggeredIn)
		clear(ev.atomTriedOn)
		ev.generation = 1
	}
	ev.atomResults = grown(ev.atomResults, len(m.atoms))
	ev.atomTriedOn = grown(ev.atomTriedOn, len(m.atoms))
	ev.triggeredIn = grown(ev.triggeredIn, len(m.rules))
	ev.triggered = append(ev.triggered[:0], m.always...)
}

// isOriginalField reports whether a field came with the event. Keywords do not match fields that this program added.
func isOriginalField(e *event.Event, f *event.Field) bool { return !event.IsReserved(e.NameOf(f)) }

func (ev *Evaluator) addToSlot(s slot, field int32) {
	ev.fieldNodes = append(ev.fieldNodes, fieldNode{field: field, next: ev.slotHeads[s], slot: s})
	ev.slotHeads[s] = int32(len(ev.fieldNodes) - 1)
}

// grown returns s extended with zero elements to a length of at least n.
func grown[T any](s []T, n int) []T {
	if n > len(s) {
		return append(s, make([]T, n-len(s))...)
	}
	return s
}

// zeroed returns s resized to n zero elements, reusing its memory if possible.
func zeroed[T any](s []T, n int) []T {
	s = slices.Grow(s[:0], n)[:n]
	clear(s)
	return s
}

// search looks up the event's values in the index of each slot. The atoms that hold trigger their rules.
func (ev *Evaluator) search() {
	indexes := ev.m.indexBySlot
	for _, node := range ev.fieldNodes[1:] {
		if int(node.slot) >= len(indexes) || indexes[node.slot] == nil {
			continue
		}
		for _, atomID := range ev.findAtomsCached(indexes[node.slot], node.field) {
			ev.triggerRules(atomID)
		}
	}
}

// findAtomsCached is like findAtoms, but uses the cache where that pays.
func (ev *Evaluator) findAtomsCached(in *index, field int32) []int32 {
	isMeasuring := ev.costs != nil
	if isMeasuring || !in.isWorthCaching() {
		return ev.findAtoms(in, field)
	}
	// e is the event that holds the field: the current event, or ev.derived for a field of an activity.
	e, f := ev.field(field)
	value := e.Raw(f) // empty for all types but text
	if len(value) == 0 || len(value) > maxCachedValueBytes {
		return ev.findAtoms(in, field)
	}
	if ev.cache == nil {
		ev.cache = new(valueCache)
	}
	entry := ev.cache.entryFor(in, value)
	if entry == nil {
		return ev.findAtoms(in, field)
	}
	atoms, ok := entry.load(in, value)
	if !ok {
		atoms = ev.findAtoms(in, field)
		entry.store(in, value, atoms)
	}
	return atoms
}

// findAtoms returns the atoms of an index that hold for a field of the event. They are valid until the next call.
func (ev *Evaluator) findAtoms(in *index, field int32) []int32 {
	ev.foundAtoms = ev.foundAtoms[:0]
	// An index keys an atom by its whole text (equal), or by a part of it: a prefix, a suffix or four consecutive
	// bytes. lookupParts passes its candidates to checkAtoms. Atoms without a key (unindexed) are tried on every value.
	if in.equal.byText != nil {
		ev.checkEqualAtoms(in.equal.find(ev, field), field)
	}
	if in.hasPartKeys {
		in.lookupParts(ev, field, ev.lowercaseValue(field))
	}
	if in.unindexed != nil {
		ev.checkAtoms(in.unindexed, field)
	}
	return ev.foundAtoms
}

// checkEqualAtoms is like checkAtoms for atoms whose text is known to equal the value, apart from case.
func (ev *Evaluator) checkEqualAtoms(atoms []int32, field int32) {
	for _, atomID := range atoms {
		a := &ev.m.atoms[atomID]
		if !a.test.Cased || ev.compare(a, field) {
			ev.foundAtoms = append(ev.foundAtoms, atomID)
		}
	}
}

// checkAtoms tests atoms against one field of the event, and adds those that hold to ev.foundAtoms.
func (ev *Evaluator) checkAtoms(atoms []int32, field int32) {
	stamp := uint64(ev.generation)<<32 | uint64(field)
	for _, atomID := range atoms {
		// The index finds an atom by four of its bytes, which may occur repeatedly in a value.
		if ev.atomTriedOn[atomID] == stamp {
			continue
		}
		ev.atomTriedOn[atomID] = stamp
		if ev.costs != nil {
			ev.measureComparison(atomID, field)
		}
		if ev.compare(&ev.m.atoms[atomID], field) {
			ev.foundAtoms = append(ev.foundAtoms, atomID)
		}
	}
}

// triggerRules records that an indexed atom holds, and adds its rules to those that have to be evaluated.
func (ev *Evaluator) triggerRules(atomID int32) {
	ev.atomResults[atomID] = ev.generation<<1 | 1
	for _, r := range ev.m.rulesByTrigger[atomID] {
		if ev.triggeredIn[r] != ev.generation {
			ev.triggeredIn[r] = ev.generation
			ev.triggered = append(ev.triggered, r)
		}
	}
}

// eval reports whether a condition holds for the current event. rule.Is tests a single atom. The other operators
// combine the operands in c.of.
func (ev *Evaluator) eval(c *cond) bool {
	switch c.op {
	case rule.Is:
		if c.needsValue && ev.slotHeads[c.slot] == 0 {
			return false
		}
		return ev.holds(c.atom)
	case rule.And:
		for i := range c.of {
			if !ev.eval(&c.of[i]) {
				return false
			}
		}
		return true
	case rule.Or:
		// If the operands compare one slot with a list of texts, c.values holds that list as a set, which is faster.
		if c.values != nil {
			return ev.hasValueIn(c.values)
		}
		for i := range c.of {
			if ev.eval(&c.of[i]) {
				return true
			}
		}
		return false
	}
	// The remaining operator is NOT.
	return !ev.eval(&c.of[0])
}

func (ev *Evaluator) hasValueIn(set *valueSet) bool {
	for node := ev.slotHeads[set.slot]; node != 0; node = ev.fieldNodes[node].next {
		field := ev.fieldNodes[node].field
		if set.equal.find(ev, field) != nil {
			return true
		}
		if set.suffixes != nil && hasAnySuffix(ev.lowercaseValue(field), set.suffixes) {
			return true
		}
	}
	return false
}

func hasAnySuffix(value []byte, suffixes []string) bool {
	for _, suffix := range suffixes {
		if strings.HasSuffix(unsafeString(value), suffix) {
			return true
		}
	}
	return false
}

// holds reports whether atom a holds for the current event, and caches the result.
func (ev *Evaluator) holds(a int32) bool {
	// The upper bits say for which event the result was cached, and the lowest bit is the result.
	if stampedResult := ev.atomResults[a]; stampedResult>>1 == ev.generation {
		return stampedResult&1 != 0
	}
	if ev.m.rulesByTrigger[a] != nil {
		return false // the atom is indexed, so search would have marked it if it held
	}
	k := ev.generation << 1
	if ev.matchesAnyValue(&ev.m.atoms[a]) {
		k |= 1
	}
	ev.atomResults[a] = k
	return k&1 != 0
}

// lowercaseValue returns the value of field i as lower-case text, valid until the next event.
func (ev *Evaluator) lowercaseValue(i int32) []byte {
	v := &ev.lowercaseSpans[i]
	if v.to == 0 {
		from := len(ev.lowercase)
		e, f := ev.field(i)
		switch f.Type() {
		case event.TypeText:
			ev.lowercase = fold(ev.lowercase, e.Raw(f))
		case event.TypeInt, event.TypeUint, event.TypeBool:
			ev.lowercase = e.AppendValue(ev.lowercase, f)
		default:
			// Append the value as text, and then convert it in place. fold appends its second argument in lower case.
			ev.lowercase = e.AppendValue(ev.lowercase, f)
			ev.lowercase = fold(ev.lowercase[:from], ev.lowercase[from:])
		}
		v.from = int32(from)
		v.to = int32(len(ev.lowercase))
	}
	return ev.lowercase[v.from:v.to]
}

// text returns the value of field i as text in its original case, valid until the next call.
func (ev *Evaluator) text(i int32) []byte {
	e, f := ev.field(i)
	if f.Type() == event.TypeText {
		return e.Raw(f)
	}
	ev.textBuf = e.AppendValue(ev.textBuf[:0], f)
	return ev.textBuf
}

// SourcesSeen reports for each rule, by Rule.Number, whether an event from its log source has been seen.
func (ev *Evaluator) SourcesSeen() []bool {
	seen := make([]bool, len(ev.set.rules))
	for _, m := range ev.matchers {
		for _, r := range m.rules {
			seen[r.Number] = true
		}
		if m.activityMatcher != nil {
			for _, r := range m.activityMatcher.rules {
				seen[r.Number] = true
			}
		}
	}
	return seen
}
