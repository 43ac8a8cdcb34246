package archiver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
)

// Config is what a Manager works with. All is required.
type Config struct {
	Site    identity.Site
	Node    string
	Ledger  *ledger.Handle // the journal's table
	Archive *archive.Archive
	Sealer  journal.Sealer
	Codec   *journal.Codec
	Leads   func() bool                       // this node leads its site
	Voters  func() []string                   // the site's nodes with a vote
	Top     func() bool                       // the site has no parent
	Child   func(identity.Site) identity.Site // whose an origin's records are: of the child it lies below, or of this site
	Fresh   func(context.Context) error       // returns when the state has everything that was committed before
	Keep    Keep
	Clock   *clockguard.Guard
	Logger  *slog.Logger
}

// Times of the loop.
const (
	pause     = time.Second      // between two looks at the journals
	unchanged = 10 * time.Second // without any change
	retry     = 5 * time.Second  // after something went wrong
	proposing = 10 * time.Second // for one command

	briefPause = 100 * time.Millisecond // instead of pause, while records arrive faster than they leave the state
)

// Numbers of closed runs in the state.
const (
	calmRuns    = 2  // with more, room in the state comes before rests
	stalledRuns = 32 // with more, the other voters evidently take no segments, and haste would not help
)

// Manager moves a node's history into segments.
type Manager struct {
	cfg Config

	settled map[wire.Class]uint64                       // below these runs nothing is left to do; Run's own
	chores  chores                                      // Run's own
	known   map[archive.Digest]map[identity.Site]uint64 // Run's own: who has what in a segment
	cuts    map[journal.RunRef]cut                      // Run's own
	counted time.Time                                   // Run's own: when Stats.Waiting was

	mu    sync.Mutex
	stats Stats
}

// Stats tell how the history stands on this node.
type Stats struct {
	Missing uint64 // named by the state, still to be fetched
	Waiting uint64 // closed runs whose records are still in the state
	Built   uint64 // segments this node has written
	Fault   string // why the last step failed; "" when it did not
	Room    Usage
}

// New makes a Manager.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, settled: map[wire.Class]uint64{}, cuts: map[journal.RunRef]cut{}}
}

// Stats returns the present state.
func (k *Manager) Stats() Stats {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.stats
}

// Run works until ctx ends, and then returns nil. What fails is tried again; Stats says what it was.
func (k *Manager) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed := k.cfg.Ledger.Watch()
		did, err := k.step(ctx)
		k.note(err)
		wait := unchanged
		switch {
		case err != nil:
			wait = retry
		case did:
			wait = 0
		}
		least := pause
		if waiting := k.Stats().Waiting; err == nil && waiting > 0 && waiting <= stalledRuns {
			least = briefPause
		}
		if !task.Sleep(ctx, min(wait, least)) {
			break
		}
		if wait > least {
			timer := time.NewTimer(wait - least)
			select {
			case <-ctx.Done():
			case <-changed:
			case <-timer.C:
			}
			timer.Stop()
		}
	}
	return nil
}

func (k *Manager) note(err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	text := ""
	if err != nil {
		text = err.Error()
	}
	if text != "" && text != k.stats.Fault {
		k.cfg.Logger.Warn("history: a step failed and is tried again", "error", err)
	}
	k.stats.Fault = text
}

// step does what there is to do, the most urgent first, for a while; then it looks again. What fails keeps nothing else waiting.
func (k *Manager) step(ctx context.Context) (did bool, err error) {
	jobs, err := k.plan()
	if err != nil {
		return false, err
	}
	start, tried := time.Now(), map[journal.RunRef]bool{}
	do := func(j job) {
		if tried[ref(j.run)] && j.what == dropping {
			return
		}
		tried[ref(j.run)] = j.what == dropping
		if fault := j.do(ctx); fault != nil {
			err = fmt.Errorf("%s %s: %w", j.what, ref(j.run), fault)
		}
	}
	for _, j := range jobs {
		if ctx.Err() != nil || time.Since(start) > unchanged {
			return true, err
		}
		if do(j); j.what == dropping || k.Stats().Waiting <= calmRuns {
			continue
		}
		ready, _ := k.plan() // an error shows at the next step
		for _, next := range ready {
			if next.what == dropping { // in a backlog, runs leave the state before the next is begun
				do(next)
			}
		}
	}
	return len(jobs) > 0, errors.Join(err, k.tend(ctx))
}

const dropping = "dropping"

// recount keeps Stats.Waiting current during a long job, because it decides about rests.
func (k *Manager) recount() {
	if time.Since(k.counted) >= briefPause {
		_, _ = k.plan() // an error shows at the next step
	}
}

// job is one thing to do with a run.
type job struct {
	what string
	run  *journal.Run
	do   func(context.Context) error
}

// plan looks at the runs that are not settled: first those whose records wait in the state, the oldest first, then what this
// node lacks, the newest first.
func (k *Manager) plan() (jobs []job, err error) {
	var waiting, missing []job
	var s Stats
	leads := k.cfg.Leads()
	k.counted = time.Now()
	if err := k.look(k.settled, func(state *journal.ClassState, runs []*journal.Run) {
		done := true // so far, from the oldest on
		for _, run := range runs {
			j, settled := k.jobFor(run, leads)
			if done = done && settled; done {
				k.settled[state.Class] = run.Number + 1
			}
			switch {
			case j == nil:
			case run.Dropped:
				missing = append(missing, *j)
			default:
				waiting = append(waiting, *j)
			}
			if run.Closed && !run.Dropped && !run.Expired {
				s.Waiting++
			}
		}
	}); err != nil {
		return nil, err
	}
	s.Missing = uint64(len(missing))
	k.mu.Lock()
	k.stats.Waiting, k.stats.Missing = s.Waiting, s.Missing
	k.mu.Unlock()
	slices.SortStableFunc(missing, func(a, b job) int { return int(min(max(b.run.Newest-a.run.Newest, -1), 1)) })
	return append(waiting, missing...), nil
}

// jobFor says what is to be done for a run, and whether nothing will be any more.
func (k *Manager) jobFor(run *journal.Run, leads bool) (*job, bool) {
	held := slices.Contains(run.Holders, k.cfg.Node)
	has := run.Sealed && k.cfg.Archive.Has(run.Segment)
	command := func(kind uint16, body []byte) func(context.Context) error {
		return func(ctx context.Context) error { return k.propose(ctx, kind, body) }
	}
	switch {
	case !run.Closed:
		if leads && time.Since(time.Unix(0, run.Opened)) > journal.RunTimeMax {
			return &job{"closing", run, command(journal.KindClose, journal.CloseBody(ref(run)))}, false
		}
		return nil, false
	case run.Expired:
		if has {
			return &job{"removing", run, func(context.Context) error { return k.cfg.Archive.Remove(run.Segment) }}, false
		}
		return nil, true
	case !run.Sealed:
		if leads {
			return &job{"sealing", run, func(ctx context.Context) error { return k.seal(ctx, run) }}, false
		}
		return nil, false
	case !has || !held:
		return &job{"holding", run, func(ctx context.Context) error { return k.hold(ctx, run, leads) }}, false
	case !run.Dropped && leads && k.majority(run.Holders):
		return &job{dropping, run, command(journal.KindDrop, journal.DropBody(ref(run), len(k.cfg.Voters())))}, false
	}
	return nil, run.Dropped
}

func ref(r *journal.Run) journal.RunRef { return journal.RunRef{Class: r.Class, Number: r.Number} }

// propose commits a command about segments. All of them free space, or lead there, so the reserve is theirs too.
func (k *Manager) propose(ctx context.Context, kind uint16, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, proposing)
	defer cancel()
	_, err := k.cfg.Ledger.Propose(ctx, ledger.Command{Kind: kind, Flags: ledger.FlagReserve, Body: body})
	return err
}

// hold makes sure that the segment is here and is what the state says, and tells the site.
func (k *Manager) hold(ctx context.Context, run *journal.Run, leads bool) error {
	err := k.cfg.Archive.Ensure(ctx, run.Segment)
	if errors.Is(err, archive.ErrMissing) && leads && !run.Dropped {
		return k.seal(ctx, run) // whoever wrote the file has lost it; the records are still here
	}
	if err != nil {
		return err
	}
	if slices.Contains(run.Holders, k.cfg.Node) {
		return nil
	}
	if !run.Dropped {
		if err := k.compare(ctx, run); err != nil {
			return err
		}
	}
	return k.propose(ctx, journal.KindHeld, journal.HeldBody(k.cfg.Node, true, ref(run)))
}
