package telemetry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

// State is how one part is doing. Higher is worse.
type State uint8

// The three states a check can end in.
const (
	OK       State = iota // does its work
	Degraded              // does part of it, or has less reserve than it should
	Failing               // does not do it
)

// String names the state as the API shows it.
func (s State) String() string {
	switch s {
	case OK:
		return "ok"
	case Degraded:
		return "degraded"
	}
	return "failing"
}

// checkTimeout is how long one check may take; a part that does not answer in that time is failing.
const checkTimeout = 2 * time.Second

// Check looks at one part. detail says in a few words what was found; it goes to whoever may see the health page, so it holds
// no secrets. It must return when ctx ends; one that does not is reported as failing and not asked again until it returns.
type Check func(ctx context.Context) (s State, detail string)

// Health asks all parts how they are. Safe for concurrent use.
type Health struct {
	mu             sync.Mutex
	order          []string
	checks         []*registeredCheck
	timeout        time.Duration
	inFlight       singleflight.Group
	listBlindSpots func(context.Context) any
}

type registeredCheck struct {
	name  string
	check Check
	busy  bool // guarded by Health.mu
}

// NewHealth returns a Health without checks, which is ok. Reports list the checks named in order first, and the others as they were added.
func NewHealth(order ...string) *Health { return &Health{order: order, timeout: checkTimeout} }

// Add registers a check. Names appear in reports in the order of Add.
func (h *Health) Add(name string, c Check) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.checks = append(h.checks, &registeredCheck{name: name, check: c})
	rank := func(r *registeredCheck) uint { return uint(slices.Index(h.order, r.name)) } // -1 becomes the last
	slices.SortStableFunc(h.checks, func(a, b *registeredCheck) int { return cmp.Compare(rank(a), rank(b)) })
}

// SetBlindSpots registers what the health page shows beside the checks. It has no say in the page's status.
func (h *Health) SetBlindSpots(list func(context.Context) any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.listBlindSpots = list
}

// blindSpots returns nil when there is no answer within the budget: the page must come while a part hangs.
func (h *Health) blindSpots(ctx context.Context) any {
	h.mu.Lock()
	list := h.listBlindSpots
	h.mu.Unlock()
	if list == nil {
		return nil
	}
	select {
	case r := <-h.inFlight.DoChan("blind spots", func() (any, error) { return list(context.WithoutCancel(ctx)), nil }):
		return r.Val
	case <-time.After(h.timeout):
		return nil
	}
}

// Finding is the outcome of one check.
type Finding struct {
	Name   string
	State  State
	Detail string
}

// Report is the worst state and every finding.
type Report struct {
	State    State
	Findings []Finding
}

// Report runs all checks at once and returns when all have answered or the budget is over. Who asks meanwhile shares the answer: a check
// that is busy for somebody else is not stuck.
func (h *Health) Report(ctx context.Context) Report {
	shared, _, _ := h.inFlight.Do("", func() (any, error) { return h.report(context.WithoutCancel(ctx)), nil })
	r, _ := shared.(Report)
	r.Findings = slices.Clone(r.Findings)
	return r
}

func (h *Health) report(ctx context.Context) Report {
	ctx, cancel := context.WithTimeout(ctx, h.timeout)
	defer cancel()
	h.mu.Lock()
	checks := append([]*registeredCheck(nil), h.checks...)
	answers := make([]chan Finding, len(checks))
	for i, c := range checks {
		answers[i] = make(chan Finding, 1)
		if c.busy {
			answers[i] <- Finding{c.name, Failing, "the previous check has not returned"}
			continue
		}
		c.busy = true
		go func() { // ends with the check; its answer always fits the channel
			f := runCheck(ctx, c)
			h.mu.Lock()
			c.busy = false
			h.mu.Unlock()
			answers[i] <- f
		}()
	}
	h.mu.Unlock()
	var r Report
	for i, c := range checks {
		f := Finding{c.name, Failing, fmt.Sprintf("no answer in %s", h.timeout)}
		select {
		case f = <-answers[i]:
		case <-ctx.Done():
			select { // an answer that is there counts
			case f = <-answers[i]:
			default:
			}
		}
		r.Findings = append(r.Findings, f)
		r.State = max(r.State, f.State)
	}
	return r
}

func runCheck(ctx context.Context, c *registeredCheck) Finding {
	s, detail := c.check(ctx)
	return Finding{c.name, s, detail}
}
