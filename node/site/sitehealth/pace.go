package sitehealth

import (
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"fengsui/cascade/wire"
)

// Every change of a report costs each site above a commit, and a parent of an older release does not rate-limit changes
// itself.
const (
	problemLinger  = 10 * time.Second // a problem stays in the report this long after it was last seen
	statsInterval  = 10 * time.Second
	changeInterval = 20 * time.Second // between changes of the set of problems, after a burst of changesBurst
	changesBurst   = 3
)

// Pacer decides which report is sent. The zero value is ready to use. It is not safe for concurrent use.
type Pacer struct {
	seen    map[string]seenProblem
	changes *rate.Limiter
	sent    *wire.SiteHealth
	sentAt  time.Time
}

type seenProblem struct {
	problem *wire.SiteProblem
	at      time.Time
}

// Next takes the current report and returns the one to send. A new problem is sent immediately, and a flapping one
// stays reported.
func (p *Pacer) Next(now time.Time, current *wire.SiteHealth) *wire.SiteHealth {
	if p.seen == nil {
		p.seen = map[string]seenProblem{}
		p.changes = rate.NewLimiter(rate.Every(changeInterval), changesBurst)
	}
	next := Merge(current) // a copy
	for _, problem := range next.Problems {
		p.seen[keyOf(problem)] = seenProblem{problem, now}
	}
	maps.DeleteFunc(p.seen, func(_ string, s seenProblem) bool { return now.Sub(s.at) >= problemLinger })
	for _, s := range p.seen {
		next.Problems = append(next.Problems, s.problem)
	}
	next.Problems = worstProblems(next.Problems)
	sameProblems := slices.EqualFunc(next.Problems, p.sent.GetProblems(), func(a, b *wire.SiteProblem) bool {
		return keyOf(a) == keyOf(b)
	})
	due := p.sent == nil || now.Sub(p.sentAt) >= statsInterval
	if !due && !sameProblems {
		// A changed set of problems is sent early, if the rate limit allows it.
		due = p.changes.AllowN(now, 1)
	}
	if due {
		p.sent = next
		p.sentAt = now
	}
	return p.sent
}
