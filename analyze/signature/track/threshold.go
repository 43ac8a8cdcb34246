package track

import (
	"net/netip"
	"sync"
	"time"
)

// Kind is the type of a threshold. A threshold limits how often the matches of a rule raise an alert, as in Suricata.
type Kind uint8

// These are the threshold types. Within a window, Limit alerts on the first Count matches, Threshold on every Count-th
// match, and Both only on match number Count. Filter is detection_filter, which alerts on all matches after the first
// Count. Backoff alerts at growing intervals.
const (
	Limit Kind = iota
	Threshold
	Both
	Filter
	Backoff
)

// By selects the key by which a threshold counts.
type By uint8

// Values of By.
const (
	BySource By = iota
	ByDestination
	ByBoth
	ByRule
	ByFlow
)

// Spec is one threshold of one rule.
type Spec struct {
	Kind       Kind
	By         By
	Count      uint32
	Window     time.Duration
	Multiplier uint32 // for Backoff: the factor by which the count must grow between alerts
}

// Key identifies one counter.
type Key struct {
	// GID and SID identify the rule.
	GID, SID uint32
	Index    uint8 // a rule may have several thresholds
	// A and B are the addresses by which matches are counted. B is set only for ByBoth.
	A, B netip.Addr
	Flow uint64
}

// MakeKey fills a key for a match.
func MakeKey(gid, sid uint32, index uint8, by By, src, dst netip.Addr, flow uint64) Key {
	k := Key{GID: gid, SID: sid, Index: index}
	switch by {
	case BySource:
		k.A = src
	case ByDestination:
		k.A = dst
	case ByBoth: // in either order
		k.A = src
		k.B = dst
		if dst.Less(src) {
			k.A = dst
			k.B = src
		}
	case ByFlow:
		k.Flow = flow
	}
	return k
}

// matchCounter counts n matches in the time window from start to end.
type matchCounter struct {
	start       time.Time
	end         time.Time
	n           uint32
	nextAlertAt uint32 // for Backoff: the value of n at which the next alert is raised
}

func (c matchCounter) expired(now time.Time) bool {
	return now.After(c.end) || clockWasSetBack(c.start, now)
}

// minClockSetBack is how far time must go back to count as a clock change. Smaller steps occur because the packets of a
// capture may be reordered.
const minClockSetBack = 10 * time.Second

func clockWasSetBack(start, now time.Time) bool { return start.Sub(now) > minClockSetBack }

// Thresholds counts matches. The zero value is ready to use.
type Thresholds struct {
	mu     sync.Mutex
	counts table[Key, matchCounter]
}

// Lost returns how many counts were evicted before they expired.
func (t *Thresholds) Lost() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.counts.lost
}

// Pass counts one match and reports whether it may alert.
func (t *Thresholds) Pass(spec *Spec, key Key, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, ok := t.counts.get(key)
	if spec.Kind == Backoff {
		return t.backoff(spec, key, c, now)
	}
	if !ok || c.expired(now) {
		c = matchCounter{start: now, end: now.Add(spec.Window)}
	}
	c.n++
	pass := false
	switch spec.Kind {
	case Limit:
		pass = c.n <= spec.Count
	case Threshold:
		if c.n >= spec.Count {
			pass = true
			c.n = 0
		}
	case Both:
		pass = c.n == spec.Count
	case Filter:
		pass = c.n > spec.Count
	}
	t.counts.put(key, c, now)
	return pass
}

// minSettledRemaining is how long a window must still last for its outcome to count as settled, because packets may be
// slightly reordered.
const minSettledRemaining = time.Second

// Settled predicts the result of Pass without counting the match. ok is true if the result is final for the rest of the
// window, even if reordered packets deliver earlier matches afterwards.
//
// That is so in two cases. A Limit or Both threshold that has reached its count passes no more matches. A Filter that
// has exceeded its count passes all further matches.
func (t *Thresholds) Settled(spec *Spec, key Key, now time.Time) (pass, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, known := t.counts.get(key)
	if !known || c.expired(now) || c.end.Sub(now) < minSettledRemaining {
		return false, false
	}
	switch spec.Kind {
	case Limit, Both:
		return false, c.n >= spec.Count
	case Filter:
		return true, c.n > spec.Count
	}
	return false, false
}

// backoff alerts on match number spec.Count, and then each time the count has grown by the factor spec.Multiplier.
func (t *Thresholds) backoff(spec *Spec, key Key, c matchCounter, now time.Time) bool {
	if isFirstMatch := c.nextAlertAt == 0; isFirstMatch {
		c.nextAlertAt = spec.Count
		c.start = now
		// A backoff has no window. end only determines whether evicting the entry counts as a loss.
		c.end = now.Add(24 * time.Hour)
	}
	c.n++
	pass := c.n == c.nextAlertAt
	if pass {
		c.nextAlertAt *= spec.Multiplier
	}
	t.counts.put(key, c, now)
	return pass
}

// Rate counts matches for a rate_filter, which gives a rule a different action for a while once the rule matches too
// often. Rate determines whether that new action is in force.
type Rate struct {
	mu     sync.Mutex
	counts table[Key, rateCount]
}

// rateCount counts n matches in the window from start to end. After the rate was exceeded, the new action stays in
// force up to the time until.
type rateCount struct {
	start, end, until time.Time
	n                 uint32
}

func (c rateCount) expired(now time.Time) bool {
	isOver := now.After(c.end) && now.After(c.until)
	return isOver || clockWasSetBack(c.start, now)
}

// Lost returns how many counts were evicted before they expired.
func (r *Rate) Lost() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts.lost
}

// Exceeded counts one match and reports whether the rate has been exceeded, now or less than timeout ago. A timeout of
// 0 means a year.
func (r *Rate) Exceeded(spec *Spec, timeout time.Duration, key Key, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	c, ok := r.counts.get(key)
	if ok && clockWasSetBack(c.start, now) {
		c = rateCount{}
	}
	// The new action is still in force. Matches are not counted meanwhile.
	if !c.until.IsZero() && !now.After(c.until) {
		return true
	}
	if now.After(c.end) {
		c = rateCount{start: now, end: now.Add(spec.Window)}
	}
	c.n++
	over := c.n > spec.Count
	if over {
		c.until = now.Add(timeout)
		c.n = 0
		if timeout == 0 {
			c.until = now.Add(time.Hour * 24 * 365)
		}
	}
	r.counts.put(key, c, now)
	return over
}
