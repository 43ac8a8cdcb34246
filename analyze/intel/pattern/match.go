package pattern

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"time"
)

const (
	maxTrailLength = 64 // maximum number of observations in a Trail, because a set of them is a 64-bit mask
	// stepsMax limits the work of one backtracking search.
	stepsMax      = 10_000
	defaultWindow = 24 * time.Hour // how long observations are kept, unless the pattern's WITHIN is longer
)

// Observed is one observed event, called an observation.
//
// A STIX pattern consists of comparisons in square brackets, such as [a = 1] FOLLOWEDBY [b = 2]. Each pair of brackets
// must be satisfied by a single observation. In the syntax tree, a pair of brackets has the type Observation.
type Observed interface {
	// Values returns the values of a property, identified by the number that Compile got for its path.
	Values(property int) []string
}

// Fits is a bit mask with one bit for each pair of square brackets in the pattern. A bit is set if the observation
// satisfies the comparisons in those brackets.
type Fits uint64

// Matcher is a compiled STIX pattern. It is immutable.
type Matcher struct {
	// brackets holds one test for each pair of square brackets. Its index is the pair's bit in Fits.
	brackets []func(Observed) bool
	root     binder
	// windowSeconds is how long a Trail keeps an observation.
	windowSeconds float64
}

// Trail holds the latest observations that match some part of a pattern, in time order. The zero value is empty.
type Trail struct {
	seen      []observationRecord
	stepsLeft int // remaining budget of the current search
}

// observationRecord is all that a Trail keeps of an observation: its time and the brackets that it satisfies.
type observationRecord struct {
	at   time.Time
	fits Fits
}

// observationSet is a bit mask of observations: bit i stands for Trail.seen[i]. Loops over a set use s&-s for its
// lowest bit and s &= s-1 to clear that bit.
type observationSet = uint64

// binder is a compiled part of a pattern. It binds (assigns) observations to the brackets in that part, by
// backtracking.
//
// unused is the set of observations that are still available. For each subset of them that satisfies the part, the
// binder calls then with that subset. then tries to match the rest of the pattern. The binder stops as soon as then
// returns true, and reports whether that happened.
type binder func(t *Trail, unused observationSet, then func(observationSet) bool) bool

type compiler struct {
	Matcher
	property func(string) int
	err      error
}

// Compile prepares a pattern for matching. property maps a path to a number. A negative number means that the path is
// never observed, and the pattern is rejected.
func Compile(e Expr, property func(path string) int) (*Matcher, error) {
	c := &compiler{Matcher: Matcher{windowSeconds: defaultWindow.Seconds()}, property: property}
	c.root = c.compileObservations(e)
	const bracketsMax = 64 // the number of bits in Fits
	if len(c.brackets) > bracketsMax {
		c.fail("it has more than 64 observations")
	}
	return &c.Matcher, c.err
}

func (c *compiler) fail(format string, args ...any) {
	c.err = cmp.Or(c.err, fmt.Errorf(format, args...))
}

// Fits returns the pairs of brackets that an observation satisfies, or 0 if it is irrelevant to the pattern.
func (m *Matcher) Fits(o Observed) (fits Fits) {
	for i, holds := range m.brackets {
		if holds(o) {
			fits |= 1 << i
		}
	}
	return fits
}

// Step adds an observation to a trail, and reports whether the pattern is satisfied.
func (m *Matcher) Step(t *Trail, at time.Time, fits Fits) bool {
	t.seen = slices.DeleteFunc(t.seen, func(s observationRecord) bool {
		return at.Sub(s.at).Seconds() > m.windowSeconds
	})
	if len(t.seen) == maxTrailLength {
		t.evictOne()
	}
	t.seen = append(t.seen, observationRecord{at: at, fits: fits})
	t.stepsLeft = stepsMax
	slices.SortStableFunc(t.seen, func(a, b observationRecord) int { return a.at.Compare(b.at) })
	// Search with all observations unused, and accept the first match.
	all := observationSet(1)<<len(t.seen) - 1
	return m.root(t, all, func(observationSet) bool { return true })
}

// evictOne drops the oldest observation among those with the most frequent Fits value, so that frequent observations
// cannot push out rare ones.
func (t *Trail) evictOne() {
	counts := map[Fits]int{}
	victim := 0
	highestCount := 0
	// Go from newest to oldest. A Fits value reaches its full count at its oldest observation, so the last assignment
	// selects the oldest observation of the most frequent value.
	for i, s := range slices.Backward(t.seen) {
		counts[s.fits]++
		if counts[s.fits] >= highestCount {
			victim = i
			highestCount = counts[s.fits]
		}
	}
	t.seen = slices.Delete(t.seen, victim, victim+1)
}

// filter returns the observations in among for which wanted is true. It returns none once the step budget is used up,
// which ends every search.
func (t *Trail) filter(among observationSet, wanted func(observationRecord) bool) (found observationSet) {
	t.stepsLeft--
	if t.stepsLeft <= 0 {
		return 0
	}
	for ; among != 0; among &= among - 1 {
		if i := bits.TrailingZeros64(among); wanted(t.seen[i]) {
			found |= 1 << i
		}
	}
	return found
}

// compileComparisons compiles the expression within one pair of square brackets.
func (c *compiler) compileComparisons(e Expr) func(Observed) bool {
	if j, ok := e.(Join); ok {
		var terms []func(Observed) bool
		for _, term := range j.Terms {
			terms = append(terms, c.compileComparisons(term))
		}
		// One true term decides an OR, and one false term decides an AND. Without such a term, the result is the
		// opposite.
		decisive := j.Op == "OR"
		return func(o Observed) bool {
			for _, holds := range terms {
				if holds(o) == decisive {
					return decisive
				}
			}
			return !decisive
		}
	}
	comparison, _ := e.(Comparison)
	property := c.property(comparison.Path)
	if property < 0 {
		c.fail("no event has %s", comparison.Path)
	}
	if comparison.Op == "EXISTS" {
		return func(o Observed) bool {
			exists := len(o.Values(property)) > 0
			return exists != comparison.Negated
		}
	}
	test, err := comparison.predicate()
	c.err = cmp.Or(c.err, err)
	return func(o Observed) bool {
		return slices.ContainsFunc(o.Values(property), func(v string) bool { return test(v) != comparison.Negated })
	}
}

// compileObservations compiles an expression that consists of one or more pairs of square brackets.
func (c *compiler) compileObservations(e Expr) binder {
	switch e := e.(type) {
	case Qualified:
		return c.compileQualified(e)
	case Join:
		joined := c.compileObservations(e.Terms[0])
		for _, term := range e.Terms[1:] {
			joined = joinBinders(e.Op, joined, c.compileObservations(term))
		}
		return joined
	}
	// The expression is a single pair of brackets. Its binder tries each observation that satisfies the pair, oldest
	// first.
	observation, _ := e.(Observation)
	bit := Fits(1) << len(c.brackets)
	c.brackets = append(c.brackets, c.compileComparisons(observation.Of))
	return func(t *Trail, unused observationSet, then func(observationSet) bool) bool {
		candidates := t.filter(unused, func(s observationRecord) bool { return s.fits&bit != 0 })
		for ; candidates != 0; candidates &= candidates - 1 {
			oldest := candidates & -candidates
			if then(oldest) {
				return true
			}
		}
		return false
	}
}

// joinBinders combines two binders with op, which is OR, AND or FOLLOWEDBY. No observation is used by both sides.
func joinBinders(op string, left, right binder) binder {
	return func(t *Trail, unused observationSet, then func(observationSet) bool) bool {
		if op == "OR" {
			return left(t, unused, then) || right(t, unused, then)
		}
		return left(t, unused, func(first observationSet) bool {
			rest := unused &^ first
			if op == "FOLLOWEDBY" {
				// The right side may not use an observation that is older than the newest one on the left side.
				last := t.seen[bits.Len64(first)-1].at
				rest = t.filter(rest, func(s observationRecord) bool { return !s.at.Before(last) })
			}
			return right(t, rest, func(second observationSet) bool { return then(first | second) })
		})
	}
}

// compileQualified compiles an expression with a REPEATS, WITHIN or START ... STOP qualifier.
func (c *compiler) compileQualified(q Qualified) binder {
	firstBracket := len(c.brackets)
	operand := c.compileObservations(q.Of)
	// operandBits has the bits of the brackets that compiling the operand has just added.
	operandBits := Fits(1)<<len(c.brackets) - Fits(1)<<firstBracket
	// the count of REPEATS or the seconds of WITHIN; unused for START
	number, _ := strconv.ParseFloat(q.Args[0].Text, 64)
	switch q.Op {
	case "REPEATS":
		if number < 1 || number > maxTrailLength {
			c.fail("it repeats other than 1 to %d times", maxTrailLength)
		}
		return func(t *Trail, unused observationSet, then func(observationSet) bool) bool {
			relevant := t.filter(unused, func(s observationRecord) bool { return s.fits&operandBits != 0 })
			return repeat(t, operand, int(number), relevant, then)
		}
	case "WITHIN":
		c.windowSeconds = max(c.windowSeconds, number)
		return func(t *Trail, unused observationSet, then func(observationSet) bool) bool {
			// Try each observation as the start of the time window. The loop removes the older ones from unused, so the
			// filter needs to check only the end of the window.
			for ; unused != 0; unused &= unused - 1 {
				from := t.seen[bits.TrailingZeros64(unused)].at
				inWindow := t.filter(unused, func(s observationRecord) bool {
					return s.at.Sub(from).Seconds() <= number
				})
				if operand(t, inWindow, then) {
					return true
				}
			}
			return false
		}
	}
	// The remaining qualifier is START ... STOP.
	start, errStart := parseTime(q.Args[0].Text)
	stop, errStop := parseTime(q.Args[1].Text)
	c.err = cmp.Or(c.err, errStart, errStop)
	return func(t *Trail, unused observationSet, then func(observationSet) bool) bool {
		inInterval := t.filter(unused, func(s observationRecord) bool {
			return !s.at.Before(start) && s.at.Before(stop)
		})
		return operand(t, inInterval, then)
	}
}

// repeat matches operand the given number of times, each time with different observations. It binds the repetitions in
// the order in which they begin, so that each combination is tried once.
func repeat(t *Trail, operand binder, times int, unused observationSet, then func(observationSet) bool) bool {
	if times == 0 {
		return then(0)
	}
	if bits.OnesCount64(unused) < times {
		return false
	}
	return operand(t, unused, func(first observationSet) bool {
		// earlier holds all observations before the oldest one in first.
		earlier := (first & -first) - 1
		remaining := unused &^ (first | earlier)
		return repeat(t, operand, times-1, remaining, func(rest observationSet) bool {
			return then(first | rest)
		})
	})
}
