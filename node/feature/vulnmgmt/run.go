package vulnmgmt

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/node/soc/cases"
)

const (
	// breath lets changes gather.
	breath = 500 * time.Millisecond
	// leaderPoll is how soon a node with vulnerabilities notices that it has come to lead.
	leaderPoll = time.Minute
	// expireEvery is how often the leader looks for vulnerabilities that have expired.
	expireEvery = 6 * time.Hour
)

// Cycle says how often sheets are reviewed and the posture is written down.
type Cycle struct {
	Every  time.Duration `json:"every_ns"`
	Period string        `json:"period,omitempty" doc:"the number of the key period (重保) or exercise that is in force"`
	Title  string        `json:"title,omitempty"`
}

// Cycle is a day, and an hour in a key period.
func (r *Service) Cycle(ctx context.Context) (Cycle, error) {
	c := Cycle{Every: 24 * time.Hour}
	err := r.cfg.Cases.Each(ctx, program, cases.Filter{Kind: cases.KindPeriod, State: "open", Scope: r.cfg.Site.String() + "!"}, func(row *cases.Row) bool {
		if row.Active {
			c = Cycle{time.Hour, row.Number, row.Title}
		}
		return !row.Active
	})
	return c, err
}

// Run keeps what traffic shows and, while the node leads its site, follows catalogue and tickets, until ctx ends. Without hosts it sleeps.
func (r *Service) Run(ctx context.Context) error {
	if err := r.load(); err != nil {
		r.cfg.Logger.Error("the vulnerabilities of this node cannot be read", "error", err)
	}
	tickets := map[string]*followed{}
	expired := time.Now() // not at once: the machines may not have been read yet
	for {
		var faults []error
		if s := r.Traffic.Collect(); len(s.Findings) > 0 {
			_, err := r.Take(ctx, s)
			faults = append(faults, err)
		}
		var changed <-chan struct{}
		var poll <-chan time.Time
		if len(r.index.ours()) > 0 {
			changed, poll = r.cfg.Cases.Log.Ledger.Watch(), time.After(leaderPoll)
			if faults = append(faults, r.review(ctx)); r.cfg.Leads() {
				faults = append(faults, r.followTickets(ctx, tickets))
				if now := time.Now(); now.Sub(expired) > expireEvery {
					expired, faults = now, append(faults, r.expireVanished(r.cfg.Docs.Clock.Now()))
				}
			}
		}
		if err := errors.Join(faults...); err != nil && ctx.Err() == nil {
			r.cfg.Logger.Warn("vulnerabilities or their tickets are not up to date", "error", err)
		}
		select {
		case <-ctx.Done():
		case <-r.wake:
		case <-changed:
		case <-poll:
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(breath):
		}
	}
}

// review says when all sheets were last made anew, and by which catalogue.
type review struct {
	At      time.Time `json:"at"`
	Edition uint64    `json:"edition"`
}

// review makes all sheets anew when the catalogue has changed, and once a cycle: two nodes that wrote one sheet at once may each have missed a statement.
func (r *Service) review(ctx context.Context) error {
	const key = "last"
	now := review{time.Now(), r.known.Load().edition}
	if now.Edition == 0 || !r.cfg.Leads() && !r.blind.Load() {
		return nil
	}
	cycle, errCycle := r.Cycle(ctx)
	last, _, err := r.reviews.Get(r.cfg.Site, key)
	if err := errors.Join(errCycle, err); err != nil {
		return err
	}
	if !r.blind.Swap(false) && last.Edition == now.Edition && now.At.Sub(last.At).Abs() < cycle.Every {
		return nil
	}
	for hosts := range slices.Chunk(r.index.ours(), hostsAtOnce) {
		names := make([]string, len(hosts))
		for i, h := range hosts {
			names[i] = h.Host
		}
		if err := errors.Join(r.revise(nil, names...), ctx.Err()); err != nil {
			return err
		}
	}
	return r.reviews.Put(key, now)
}
