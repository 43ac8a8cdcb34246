package correlate

import (
	"cmp"
	"math"
	"slices"
	"time"

	"fengsui/analyze/sigma/rule"
)

// These are the limits of one correlation rule. groupsMax and hitsMax are defaults, which Window.Limit can change.
//
// Hits may arrive out of order. lateness is how far a hit's time may lie behind the newest hit's time for the hit to be
// still counted in its window.
const (
	groupsMax = 1 << 16
	hitsMax   = 1 << 20
	stepsMax  = 256 // hits kept per group of an ordered correlation
	lateness  = int64(time.Minute)
)

// never is a time far in the past, from which spans can be subtracted without overflow.
const never = math.MinInt64 / 2

// Hit is an event that matched one of the rules to which a correlation refers.
type Hit struct {
	Time  int64  // ns
	Group string // the values of the group-by fields
	Rule  int    // index among the correlation's rules
	Value uint64 // a hash of the field's value, if the correlation counts distinct values
	// Number is the field value for the correlation types that compute a sum, average, median or percentile.
	Number   float64
	Event    uint64 // distinguishes events
	Sequence uint64 // of the event in the store, 0 when it has none

	total float64 // in a sliding sum: Number, plus the total of the group's hit before this one
}

// EventsMax is the maximum length of Match.Events.
const EventsMax = 16

// Match is a group that met the condition.
type Match struct {
	Group       string
	Count       float64 // the value compared with the condition
	First, Last int64
	Events      []uint64 // sequence numbers of the latest events
}

// group holds the hits that have the same values in the correlation's group-by fields.
type group struct {
	key         string
	hits        []Hit // by time
	windowStart int64 // start of the fixed window; unused in a sliding window
	// After a match, the group ignores hits up to quietUntil.
	quietUntil int64
	lastHitAt  int64 // Window.latestHitTime when the group's last hit arrived
	// deleted marks a group that has left Window.groups, but may still be in Window.queue.
	deleted bool
}

// Window counts the hits of one correlation rule, by group. Each group has its own time window, whose length (span) is
// the rule's timespan. The time windows are of one of two types.
//
// If the rule has a threshold, such as "at least 10 hits" or "a sum over 1000", they are sliding windows. A group then
// matches as soon as it reaches the threshold. Otherwise, as for "fewer than 10 hits" or an average, they are fixed
// windows. A fixed window is evaluated when it ends.
type Window struct {
	rule          *rule.Correlation
	span          int64
	threshold     int // hits required within the span; 0 with fixed windows and sums
	isSlidingSum  bool
	latestHitTime int64
	groups        map[string]*group
	queue         []*group // groups in the order in which they are checked for expiry and evicted
	hitCount      int

	groupLimit, hitLimit int

	Evicted uint64 // groups dropped for lack of space
}

// New makes the window of a correlation.
func New(c *rule.Correlation) *Window {
	isOtherBound := func(b rule.Bound) bool { return b.Order != rule.Greater && b.Order != rule.GreaterEqual }
	return &Window{
		isSlidingSum: c.Type == rule.ValueSum && !slices.ContainsFunc(c.Bounds, isOtherBound),

		rule:       c,
		span:       int64(c.Timespan),
		threshold:  min(c.TriggerCount(), hitsMax),
		groups:     map[string]*group{},
		groupLimit: groupsMax,
		hitLimit:   hitsMax,
	}
}

// Limit sets the maximum number of groups. The limit on hits is scaled in proportion, but always lets one group reach
// the rule's threshold.
func (w *Window) Limit(groups int) {
	w.groupLimit = groups
	w.hitLimit = max(groups*(hitsMax/groupsMax), w.threshold)
}

// Groups is how many groups the window holds.
func (w *Window) Groups() int { return len(w.groups) }

// isSliding reports whether the groups have sliding windows, as opposed to fixed ones.
func (w *Window) isSliding() bool { return w.threshold > 0 || w.isSlidingSum }

// isFixed reports whether the groups have fixed windows, which are evaluated when they end.
func (w *Window) isFixed() bool { return !w.isSliding() }

// Add counts a hit, and calls match for each group that matches as a result: the hit's own, or others whose window has
// ended.
func (w *Window) Add(h Hit, match func(Match)) {
	w.latestHitTime = max(w.latestHitTime, h.Time)
	w.closeExpired(w.latestHitTime-lateness, match)
	g := w.groups[h.Group]
	// The group's fixed window has ended before this hit, so evaluate it and start a new one.
	if g != nil && w.isFixed() && h.Time > g.windowStart+w.span {
		w.evaluateAtEnd(g, match)
		w.deleteGroup(g)
		g = nil
	}
	if g == nil {
		g = w.addGroup(h.Group, h.Time)
	}
	g.lastHitAt = w.latestHitTime
	if h.Time <= g.quietUntil {
		return
	}
	if len(g.hits) == 0 {
		g.windowStart = h.Time
	}
	g.windowStart = min(g.windowStart, h.Time)
	at := w.insert(g, h)
	switch {
	case w.isSlidingSum:
		w.slideSum(g, at, match)
	case w.isSliding():
		if first, last, ok := w.findFullSpan(g, at); ok {
			w.fire(g, first, last, float64(w.threshold), match)
		}
	}
	for len(w.groups) > w.groupLimit || w.hitCount > w.hitLimit {
		w.evict()
	}
}

// slideSum fires if a span that holds the new hit, whose index is at, meets the bounds.
func (w *Window) slideSum(g *group, at int, match func(Match)) {
	var total float64
	switch {
	case at > 0:
		total = g.hits[at-1].total
	case len(g.hits) > 1:
		total = g.hits[1].total - g.hits[1].Number
	}
	for last := at; last < len(g.hits); last++ {
		total += g.hits[last].Number
		g.hits[last].total = total
		first := findHit(g.hits, g.hits[last].Time-w.span)
		if sum := total - g.hits[first].total + g.hits[first].Number; first <= at && w.meetsBounds(sum) {
			w.fire(g, first, last, sum, match)
			return
		}
	}
}

func (w *Window) meetsBounds(value float64) bool {
	return !slices.ContainsFunc(w.rule.Bounds, func(b rule.Bound) bool { return !b.Order.Holds(value, b.Value) })
}

func (w *Window) addGroup(key string, at int64) *group {
	g := &group{key: key, windowStart: at, quietUntil: never}
	w.groups[key] = g
	w.queue = append(w.queue, g)
	return g
}

// repeatsMax limits the hits that one event adds to a fixed window.
const repeatsMax = 1024

// AddTimes is Add for an event that stands for n identical events. The event is added only once if the correlation
// counts distinct values or rules, or matches an ordered sequence.
func (w *Window) AddTimes(h Hit, n int, match func(Match)) {
	switch {
	case w.countsDistinct() || w.rule.Type == rule.TemporalOrdered:
		n = 1
	case w.isSlidingSum:
		h.Number *= float64(n)
		n = 1
	case w.isSliding():
		n = min(n, w.threshold) // further hits would be ignored, because the group has fired
	default:
		n = min(n, repeatsMax)
	}
	for range n {
		w.Add(h, match)
	}
}

// insert adds a hit in time order, drops the hits that no window can hold any more, and returns the new hit's index.
// Age is measured by the group's own time, because the clock of another group's device may be ahead.
func (w *Window) insert(g *group, h Hit) int {
	if w.isSliding() {
		newest := h.Time
		if n := len(g.hits); n > 0 {
			newest = max(newest, g.hits[n-1].Time)
		}
		// A sum may hold many hits, so they are not moved.
		expired := findHit(g.hits, newest-lateness-w.span)
		g.hits = g.hits[expired:]
		w.hitCount -= expired
	}
	if w.countsDistinct() {
		// If the group already has a hit with the same value or rule, keep only the later of the two.
		if i := slices.IndexFunc(g.hits, func(hit Hit) bool { return hit.sameDistinctKey(&h, w.rule.Type) }); i >= 0 {
			if g.hits[i].Time > h.Time {
				return i
			}
			w.drop(g, i, i+1)
		}
	}
	if w.rule.Type == rule.TemporalOrdered && len(g.hits) >= stepsMax {
		w.drop(g, 0, 1) // drop the oldest hit, since a chain with a later start is more likely to fit the span
	}
	at := len(g.hits)
	for at > 0 && g.hits[at-1].Time > h.Time {
		at--
	}
	g.hits = slices.Insert(g.hits, at, h)
	w.hitCount++
	return at
}

// findHit returns the index of the first hit at or after a time.
func findHit(hits []Hit, at int64) int {
	i, _ := slices.BinarySearchFunc(hits, at, func(h Hit, at int64) int { return cmp.Compare(h.Time, at) })
	return i
}

// countsDistinct reports whether only the latest hit of each value, or of each rule, counts.
func (w *Window) countsDistinct() bool {
	return w.rule.Type == rule.ValueCount || w.rule.Type == rule.Temporal
}

func (h *Hit) sameDistinctKey(hit *Hit, t rule.CorrelationType) bool {
	if t == rule.Temporal {
		return h.Rule == hit.Rule
	}
	return h.Value == hit.Value
}

func (w *Window) drop(g *group, from, to int) {
	w.hitCount -= to - from
	g.hits = slices.Delete(g.hits, from, to)
}

// findFullSpan finds threshold hits that lie within the rule's time span and include the new hit, whose index is at. It
// returns the indexes of the first and the last of them.
func (w *Window) findFullSpan(g *group, at int) (first, last int, ok bool) {
	if w.rule.Type == rule.TemporalOrdered {
		return w.findOrderedSpan(g)
	}
	// Try each run of threshold consecutive hits that contains the index at.
	for first := max(0, at-w.threshold+1); first <= at && first+w.threshold <= len(g.hits); first++ {
		if last := first + w.threshold - 1; g.hits[last].Time-g.hits[first].Time <= w.span {
			return first, last, true
		}
	}
	return 0, 0, false
}

// findOrderedSpan finds a chain of hits, one for each of the correlation's rules in order, that lies within the span.
// Each rule is a step of the chain. For each step, it tracks the latest start of a chain that reached that step.
// The rule's threshold is the number of steps that the chain needs.
func (w *Window) findOrderedSpan(g *group) (first, last int, ok bool) {
	// For each step, startPlusOne holds the index of the chain's first hit plus 1, or 0 if no chain has reached the
	// step. events holds the event that matched the step.
	startPlusOne := make([]int, w.threshold)
	events := make([]uint64, w.threshold)
	for i := range g.hits {
		h := &g.hits[i]
		switch step := h.Rule; {
		case step >= w.threshold:
			// The chain needs only the first threshold steps, so this hit is ignored.
		case step == 0:
			startPlusOne[0] = i + 1
			events[0] = h.Event
		// A chain advances only by an event other than the one that matched the previous step.
		case startPlusOne[step-1] > 0 && events[step-1] != h.Event:
			startPlusOne[step] = startPlusOne[step-1]
			events[step] = h.Event
		}
		lastStep := w.threshold - 1
		start := startPlusOne[lastStep] - 1
		chainComplete := start >= 0 && h.Rule == lastStep
		if chainComplete && h.Time-g.hits[start].Time <= w.span {
			return start, i, true
		}
	}
	return 0, 0, false
}

// fire reports the hits at the indexes first to last as a match, and clears the group's hits. The group then ignores
// hits until one span after the first reported hit.
func (w *Window) fire(g *group, first, last int, count float64, match func(Match)) {
	m := Match{Group: g.key, Count: count, First: g.hits[first].Time, Last: g.hits[last].Time}
	for _, h := range g.hits[max(first, last+1-EventsMax) : last+1] {
		// An event that was added several times, such as a repeated message, is listed only once.
		if n := len(m.Events); n == 0 || h.Sequence == 0 || m.Events[n-1] != h.Sequence {
			m.Events = append(m.Events, h.Sequence)
		}
	}
	g.quietUntil = m.First + w.span
	w.drop(g, 0, len(g.hits))
	match(m)
}

// closeExpired ends the windows that are over at the time now, and deletes their groups. With sliding windows, expired
// groups may be queued behind active ones. Each call therefore moves up to two active groups to the end of the queue,
// so that later calls reach the expired ones.
func (w *Window) closeExpired(now int64, match func(Match)) {
	for moved := 0; len(w.queue) > 0 && moved < 2; {
		g := w.queue[0]
		// A group expires one span after its reference time. In a sliding window, that is the arrival of its last hit.
		// In a fixed window, it is the window's start, or later if the group is still ignoring hits after a match.
		reference := max(g.windowStart, g.quietUntil-w.span)
		if w.isSliding() {
			reference = g.lastHitAt
		}
		switch {
		case g.deleted:
			w.queue = w.queue[1:]
		case reference < now-w.span:
			w.queue = w.queue[1:]
			w.evaluateAtEnd(g, match)
			w.deleteGroup(g)
		// Fixed windows are queued in the order in which they began, so stop at the first open one.
		case w.isFixed():
			return
		default:
			w.queue = append(w.queue[1:], g)
			moved++
		}
	}
}

// End ends all windows: no more hits will come.
func (w *Window) End(match func(Match)) { w.closeExpired(math.MaxInt64, match) }

// evaluateAtEnd evaluates a group whose fixed window has ended. It does nothing for a sliding window, which Add has
// already evaluated.
func (w *Window) evaluateAtEnd(g *group, match func(Match)) {
	if w.isSliding() || len(g.hits) == 0 {
		return
	}
	count := w.measure(g.hits)
	if !w.meetsBounds(count) {
		w.drop(g, 0, len(g.hits))
		return
	}
	w.fire(g, 0, len(g.hits)-1, count, match)
}

// measure returns the aggregate that the conditions of an ended window are compared with.
func (w *Window) measure(hits []Hit) float64 {
	switch w.rule.Type {
	case rule.EventCount, rule.ValueCount, rule.Temporal, rule.TemporalOrdered:
		return float64(len(hits))
	case rule.ValuePercentile, rule.ValueMedian:
		numbers := make([]float64, len(hits))
		for i := range hits {
			numbers[i] = hits[i].Number
		}
		slices.Sort(numbers)
		fraction := 0.5
		if w.rule.Type == rule.ValuePercentile {
			fraction = w.rule.Percentile / 100
		}
		rank := int(math.Ceil(fraction * float64(len(numbers)))) // the nearest rank, counted from 1
		return numbers[max(rank-1, 0)]
	}
	sum := 0.0
	for i := range hits {
		sum += hits[i].Number
	}
	if w.rule.Type == rule.ValueAverage {
		return sum / float64(len(hits))
	}
	return sum
}

func (w *Window) deleteGroup(g *group) {
	w.drop(g, 0, len(g.hits))
	g.deleted = true
	delete(w.groups, g.key)
}

// evict deletes the group at the front of the queue without evaluating it.
func (w *Window) evict() {
	for len(w.queue) > 0 {
		g := w.queue[0]
		w.queue = w.queue[1:]
		if !g.deleted {
			w.Evicted++
			w.deleteGroup(g)
			return
		}
	}
}
