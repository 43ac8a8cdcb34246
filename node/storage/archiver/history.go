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
	Site        identity.Site
	Node        string
	Ledger      *ledger.Handle // the journal's table
	Archive     *archive.Archive
	Sealer      journal.Sealer
	Codec       *journal.Codec
	IsLeader    func() bool                       // this node leads its site
	Voters      func() []string                   // the site's nodes with a vote
	IsTop       func() bool                       // the site has no parent
	Child       func(identity.Site) identity.Site // whose an origin's records are: of the child it lies below, or of this site
	ReadBarrier func(context.Context) error       // returns when the state has everything that was committed before
	Keep        Keep
	Clock       *clockguard.Guard
	Logger      *slog.Logger
}

// Times of the loop.
const (
	pollInterval   = time.Second      // between two looks at the journals
	idleInterval   = 10 * time.Second // without any change
	retryDelay     = 5 * time.Second  // after something went wrong
	proposeTimeout = 10 * time.Second // for one command

	backlogPollInterval = 100 * time.Millisecond // instead of pause, while records arrive faster than they leave the state
)

// Numbers of closed runs in the state.
const (
	backlogRuns = 2  // with more, room in the state comes before rests
	stalledRuns = 32 // with more, the other voters evidently take no segments, and haste would not help
)

// Manager moves a node's history into segments.
type Manager struct {
	cfg Config

	firstUnsettled map[wire.Class]uint64                       // below these runs nothing is left to do; Run's own
	maintenance    maintenanceState                            // Run's own
	usageCache     map[archive.Digest]map[identity.Site]uint64 // Run's own: who has what in a segment
	trims          map[journal.RunRef]trimResult               // Run's own
	countedAt      time.Time                                   // Run's own: when Stats.Waiting was

	mu    sync.Mutex
	stats Stats
}

// Stats tell how the history stands on this node.
type Stats struct {
	Missing   uint64 // named by the state, still to be fetched
	Waiting   uint64 // closed runs whose records are still in the state
	Built     uint64 // segments this node has written
	LastError string // why the last step failed; "" when it did not
	Usage     Usage
}

// New makes a Manager.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, firstUnsettled: map[wire.Class]uint64{}, trims: map[journal.RunRef]trimResult{}}
}

// Stats returns the present state.
func (m *Manager) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stats
}

// Run works until ctx ends, and then returns nil. What fails is tried again; Stats says what it was.
func (m *Manager) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed := m.cfg.Ledger.Watch()
		worked, err := m.step(ctx)
		m.recordError(err)
		wait := idleInterval
		switch {
		case err != nil:
			wait = retryDelay
		case worked:
			wait = 0
		}
		minWait := pollInterval
		if waiting := m.Stats().Waiting; err == nil && waiting > 0 && waiting <= stalledRuns {
			minWait = backlogPollInterval
		}
		if !task.Sleep(ctx, min(wait, minWait)) {
			break
		}
		if wait > minWait {
			timer := time.NewTimer(wait - minWait)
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

func (m *Manager) recordError(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	text := ""
	if err != nil {
		text = err.Error()
	}
	if text != "" && text != m.stats.LastError {
		m.cfg.Logger.Warn("history: a step failed and is tried again", "error", err)
	}
	m.stats.LastError = text
}

// step does what there is to do, the most urgent first, for a while; then it looks again. What fails keeps nothing else waiting.
func (m *Manager) step(ctx context.Context) (worked bool, err error) {
	jobs, err := m.planJobs()
	if err != nil {
		return false, err
	}
	start, tried := time.Now(), map[journal.RunRef]bool{}
	do := func(j job) {
		if tried[runRef(j.run)] && j.action == actionDrop {
			return
		}
		tried[runRef(j.run)] = j.action == actionDrop
		if jobErr := j.do(ctx); jobErr != nil {
			err = fmt.Errorf("%s %s: %w", j.action, runRef(j.run), jobErr)
		}
	}
	for _, j := range jobs {
		if ctx.Err() != nil || time.Since(start) > idleInterval {
			return true, err
		}
		if do(j); j.action == actionDrop || m.Stats().Waiting <= backlogRuns {
			continue
		}
		ready, _ := m.planJobs() // an error shows at the next step
		for _, next := range ready {
			if next.action == actionDrop { // in a backlog, runs leave the state before the next is begun
				do(next)
			}
		}
	}
	return len(jobs) > 0, errors.Join(err, m.maintain(ctx))
}

const actionDrop = "dropping"

// refreshWaiting keeps Stats.Waiting current during a long job, because it decides about rests.
func (m *Manager) refreshWaiting() {
	if time.Since(m.countedAt) >= backlogPollInterval {
		_, _ = m.planJobs() // an error shows at the next step
	}
}

// job is one thing to do with a run.
type job struct {
	action string
	run    *journal.Run
	do     func(context.Context) error
}

// planJobs looks at the runs that are not settled: first those whose records wait in the state, the oldest first, then what this
// node lacks, the newest first.
func (m *Manager) planJobs() (jobs []job, err error) {
	var waiting, missing []job
	var s Stats
	isLeader := m.cfg.IsLeader()
	m.countedAt = time.Now()
	if err := m.forEachJournal(m.firstUnsettled, func(state *journal.ClassState, runs []*journal.Run) {
		done := true // so far, from the oldest on
		for _, run := range runs {
			j, settled := m.jobFor(run, isLeader)
			if done = done && settled; done {
				m.firstUnsettled[state.Class] = run.Number + 1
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
	m.mu.Lock()
	m.stats.Waiting, m.stats.Missing = s.Waiting, s.Missing
	m.mu.Unlock()
	slices.SortStableFunc(missing, func(a, b job) int { return int(min(max(b.run.Newest-a.run.Newest, -1), 1)) })
	return append(waiting, missing...), nil
}

// jobFor says what is to be done for a run, and whether nothing will be any more.
func (m *Manager) jobFor(run *journal.Run, isLeader bool) (*job, bool) {
	held := slices.Contains(run.Holders, m.cfg.Node)
	has := run.Sealed && m.cfg.Archive.Has(run.Segment)
	command := func(kind uint16, body []byte) func(context.Context) error {
		return func(ctx context.Context) error { return m.propose(ctx, kind, body) }
	}
	switch {
	case !run.Closed:
		if isLeader && time.Since(time.Unix(0, run.Opened)) > journal.RunTimeMax {
			return &job{"closing", run, command(journal.KindClose, journal.CloseBody(runRef(run)))}, false
		}
		return nil, false
	case run.Expired:
		if has {
			return &job{"removing", run, func(context.Context) error { return m.cfg.Archive.Remove(run.Segment) }}, false
		}
		return nil, true
	case !run.Sealed:
		if isLeader {
			return &job{"sealing", run, func(ctx context.Context) error { return m.seal(ctx, run) }}, false
		}
		return nil, false
	case !has || !held:
		return &job{"holding", run, func(ctx context.Context) error { return m.holdSegment(ctx, run, isLeader) }}, false
	case !run.Dropped && isLeader && m.hasMajority(run.Holders):
		return &job{actionDrop, run, command(journal.KindDrop, journal.DropBody(runRef(run), len(m.cfg.Voters())))}, false
	}
	return nil, run.Dropped
}

func runRef(r *journal.Run) journal.RunRef { return journal.RunRef{Class: r.Class, Number: r.Number} }

// propose commits a command about segments. All of them free space, or lead there, so the reserve is theirs too.
func (m *Manager) propose(ctx context.Context, kind uint16, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := m.cfg.Ledger.Propose(ctx, ledger.Command{Kind: kind, Flags: ledger.FlagReserve, Body: body})
	return err
}

// holdSegment makes sure that the segment is here and is what the state says, and tells the site.
func (m *Manager) holdSegment(ctx context.Context, run *journal.Run, isLeader bool) error {
	err := m.cfg.Archive.Ensure(ctx, run.Segment)
	if errors.Is(err, archive.ErrMissing) && isLeader && !run.Dropped {
		return m.seal(ctx, run) // whoever wrote the file has lost it; the records are still here
	}
	if err != nil {
		return err
	}
	if slices.Contains(run.Holders, m.cfg.Node) {
		return nil
	}
	if !run.Dropped {
		if err := m.verifySegment(ctx, run); err != nil {
			return err
		}
	}
	return m.propose(ctx, journal.KindHeld, journal.HeldBody(m.cfg.Node, true, runRef(run)))
}
