package telemetry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"fengsui/federation/task"
)

// State is the health of one component. Higher is worse.
type State uint8

// The possible results of a check.
const (
	OK       State = iota // working
	Degraded              // partly working, or low on reserves
	Failing               // not working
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

// checkTimeout is how long one check may take. A check that takes longer is reported as failing.
const checkTimeout = 2 * time.Second

// Check examines one component. detail is a short description of the result. It is shown on the health page, so it must
// hold no secrets. A Check must return when ctx ends; one that does not is reported as failing, and is not called again
// until it returns.
type Check func(ctx context.Context) (s State, detail string)

// Problem is one thing that a check has found. Programs read its code and arguments, and people its detail.
type Problem struct {
	State  State  // OK for a warning, which needs a person although the component works
	Code   string // empty for a remark, which needs nobody
	Args   []string
	Detail string
}

// Health runs the health checks of all components. It is safe for concurrent use.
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
	check func(context.Context) []Problem
	busy  bool // guarded by Health.mu
}

// NewHealth returns a Health without checks, which is ok. Reports list the checks named in order first, and the others
// as they were added.
func NewHealth(order ...string) *Health { return &Health{order: order, timeout: checkTimeout} }

// Add registers a check. Reports list it in the order described at NewHealth. The code of its problem is its name.
func (h *Health) Add(name string, c Check) {
	h.AddProblems(name, func(ctx context.Context) []Problem {
		state, detail := c(ctx)
		if state == OK {
			return []Problem{{Detail: detail}}
		}
		return []Problem{{State: state, Code: name, Detail: detail}}
	})
}

// AddProblems is like Add, for a check that tells its problems apart by their codes.
func (h *Health) AddProblems(name string, c func(context.Context) []Problem) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.checks = append(h.checks, &registeredCheck{name: name, check: c})
	rank := func(r *registeredCheck) uint { return uint(slices.Index(h.order, r.name)) } // as uint, -1 sorts last
	slices.SortStableFunc(h.checks, func(a, b *registeredCheck) int { return cmp.Compare(rank(a), rank(b)) })
}

// SetBlindSpots registers the function that lists the blind spots, which are the reasons why the node may miss attacks.
// They are shown on the health page, but do not affect its status.
func (h *Health) SetBlindSpots(list func(context.Context) any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.listBlindSpots = list
}

// blindSpots returns the blind spots, or nil after the timeout, because the page must be served even while a component
// hangs.
func (h *Health) blindSpots(ctx context.Context) any {
	h.mu.Lock()
	list := h.listBlindSpots
	h.mu.Unlock()
	if list == nil {
		return nil
	}
	listWithoutPanic := func() (spots any, err error) {
		err = task.Catch(func() error {
			spots = list(context.WithoutCancel(ctx))
			return nil
		})
		return spots, err
	}
	select {
	case r := <-h.inFlight.DoChan("blind spots", listWithoutPanic):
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
	// Problems all have a code. There is at least one unless State is OK.
	Problems []Problem
	// TimedOut is set if the check has not answered in time. The component may then only be slow.
	TimedOut bool
}

// Report holds every finding and the worst state among them.
type Report struct {
	State    State
	Findings []Finding
}

// Report runs all checks concurrently and returns when all have finished or the timeout has passed. Concurrent callers
// share one run, so that a check that is busy for another caller is not reported as stuck.
func (h *Health) Report(ctx context.Context) Report {
	// All reports share the empty key. The run is detached from ctx, because other callers may be waiting for it.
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
	results := make([]chan Finding, len(checks))
	for i, c := range checks {
		results[i] = make(chan Finding, 1)
		if c.busy {
			results[i] <- newTimeout(c.name, "the previous check has not returned")
			continue
		}
		c.busy = true
		go func() { // ends with the check; the buffered send never blocks
			f := runCheck(ctx, c)
			h.mu.Lock()
			c.busy = false
			h.mu.Unlock()
			results[i] <- f
		}()
	}
	h.mu.Unlock()
	var r Report
	for i, c := range checks {
		f := newTimeout(c.name, fmt.Sprintf("no answer in %s", h.timeout))
		select {
		case f = <-results[i]:
		case <-ctx.Done():
			select { // prefer an answer that has already arrived
			case f = <-results[i]:
			default:
			}
		}
		r.Findings = append(r.Findings, f)
		r.State = max(r.State, f.State)
	}
	return r
}

func runCheck(ctx context.Context, c *registeredCheck) Finding {
	var problems []Problem
	err := task.Catch(func() error {
		problems = c.check(ctx)
		return nil
	})
	if err != nil {
		problems = []Problem{{State: Failing, Detail: err.Error()}}
	}
	f := NewFinding(c.name, problems...)
	// A check that obeys its context fails with that context's error.
	f.TimedOut = f.State != OK && ctx.Err() != nil
	return f
}

func newTimeout(name, detail string) Finding {
	f := NewFinding(name, Problem{State: Failing, Code: name, Detail: detail})
	f.TimedOut = true
	return f
}

// NewFinding sums up the problems of a check, and hides the secrets in their texts.
func NewFinding(name string, problems ...Problem) Finding {
	f := Finding{Name: name}
	var details []string
	for _, p := range problems {
		p.Detail = hideSecrets(p.Detail)
		p.Args = slices.Clone(p.Args)
		for i, arg := range p.Args {
			p.Args[i] = hideSecrets(arg)
		}
		f.State = max(f.State, p.State)
		if p.Detail != "" {
			details = append(details, p.Detail)
		}
		if p.State != OK {
			p.Code = cmp.Or(p.Code, name)
		}
		if p.Code != "" {
			f.Problems = append(f.Problems, p)
		}
	}
	f.Detail = strings.Join(details, "; ")
	return f
}
