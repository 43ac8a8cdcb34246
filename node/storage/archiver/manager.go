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
	"fengsui/node/infra/background"
	"fengsui/node/infra/clockguard"
)

// Config configures a Manager. All fields are required.
//
// The journal holds a site's records, such as alerts, in the replicated Raft state ("the state"). There is one journal
// for each class (category) of records. A run is a range of a journal that is archived as one file, called a segment.
type Config struct {
	Site    identity.Site
	Node    string
	Ledger  *ledger.Handle // the journal's table in the Raft state
	Archive *archive.Archive
	Sealer  journal.Sealer // decrypts records; unrelated to sealing a run, which means writing its segment
	Codec   *journal.Codec
	Jobs    *background.Runner
	Voters  func() []string // returns the site's voting nodes
	IsTop   func() bool     // reports whether the site has no parent
	// Child returns the site whose quota the records of an origin site count against: the direct child that the origin
	// is below, or this site.
	Child       func(identity.Site) identity.Site
	ReadBarrier func(context.Context) error // blocks until the local state has all earlier commits
	Retention   Retention
	Clock       *clockguard.Guard
	Logger      *slog.Logger
}

// Intervals and timeouts of the main loop.
const (
	pollInterval   = time.Second      // between two checks of the journals
	idleInterval   = 10 * time.Second // the same, while nothing changes
	retryDelay     = 5 * time.Second  // the longest after an error
	proposeTimeout = 10 * time.Second // for one command

	// backlogPollInterval replaces pollInterval while records arrive faster than they are archived.
	backlogPollInterval = 100 * time.Millisecond
)

// Thresholds for the number of closed runs whose records are still in the state.
const (
	backlogRuns = 2  // above this, dropping runs from the state takes priority over other jobs and rate limits
	stalledRuns = 32 // above this, the other voters evidently store no segments, so polling faster would not help
)

// Manager moves a node's closed runs (completed ranges of journal records) from the Raft state into segment files.
type Manager struct {
	cfg Config

	// firstUnsettled holds, for each class, the number of the first run that is not yet settled. A run is settled when
	// it needs no further work. Only Manager.Run uses this map.
	firstUnsettled map[wire.Class]uint64
	maintenance    maintenanceState                            // used only by Run
	usageCache     map[archive.Digest]map[identity.Site]uint64 // bytes per child in each segment; used only by Run
	// trims holds segments that were rewritten without one child's records, because the archive was full. Only Run uses
	// it.
	trims     map[journal.RunRef]trimResult
	countedAt time.Time // when Stats.Waiting was last computed; used only by Run
	summaries summaryCache

	mu    sync.Mutex
	stats Stats
}

// Stats describes the state of archiving on this node.
type Stats struct {
	Missing   uint64 // segments that the state refers to, still to be fetched
	Waiting   uint64 // closed runs whose records are still in the state
	Built     uint64 // segments this node has written
	LastError string // error of the last step; "" if it succeeded
	Usage     Usage
}

// New returns a Manager.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, firstUnsettled: map[wire.Class]uint64{}, trims: map[journal.RunRef]trimResult{}}
}

// Stats returns the current statistics.
func (m *Manager) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stats
}

// Run works until ctx ends, and then returns nil. Failed steps are retried, and Stats reports the last error.
func (m *Manager) Run(ctx context.Context) error {
	m.cfg.Jobs.Run(ctx, background.Job{
		Name:      "archive records",
		Pass:      m.runPass,
		EveryNode: true,
		NoAlarm:   true,
		Watch:     []background.Watch{m.cfg.Ledger.Watch},
		Retry:     task.Backoff{First: pollInterval, Max: retryDelay},
	})
	return nil
}

func (m *Manager) runPass(ctx context.Context) (time.Duration, error) {
	worked, err := m.step(ctx)
	m.recordError(err)
	if worked || err != nil {
		return background.AtOnce, err
	}
	// A change in the ledger does not cut this pause short.
	pause := pollInterval
	if waiting := m.Stats().Waiting; waiting > 0 && waiting <= stalledRuns {
		pause = backlogPollInterval
	}
	task.Sleep(ctx, pause)
	return idleInterval - pause, nil
}

func (m *Manager) recordError(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stats.LastError = ""
	if err != nil {
		m.stats.LastError = err.Error()
	}
}

// step runs the pending jobs, the most urgent first, and reports whether there were any. It returns early after about
// idleInterval, so that the remaining jobs are planned again. A failed job does not block the others.
func (m *Manager) step(ctx context.Context) (worked bool, err error) {
	jobs, err := m.planJobs()
	if err != nil {
		return false, err
	}
	start := time.Now()
	dropTried := map[journal.RunRef]bool{}
	runJob := func(j job) {
		// Planning again can yield the same job to drop a run's records from the state, so try it only once per step.
		if dropTried[runRef(j.run)] && j.action == actionDrop {
			return
		}
		// Any other job on the run clears the entry, which permits another attempt to drop the run.
		isDrop := j.action == actionDrop
		dropTried[runRef(j.run)] = isDrop
		if jobErr := j.do(ctx); jobErr != nil {
			err = fmt.Errorf("%s %s: %w", j.action, runRef(j.run), jobErr)
		}
	}
	for _, j := range jobs {
		if ctx.Err() != nil || time.Since(start) > idleInterval {
			return true, err
		}
		runJob(j)
		// During a backlog, free the state early: before the next job, drop every run that has become ready for it.
		if j.action == actionDrop || m.Stats().Waiting <= backlogRuns {
			continue
		}
		replanned, _ := m.planJobs() // an error is reported by the next step
		for _, next := range replanned {
			if next.action == actionDrop { // the other jobs wait for their turn
				runJob(next)
			}
		}
	}
	// maintain runs the periodic tasks that are due, such as expiring old runs and repairing damaged segments.
	return len(jobs) > 0, errors.Join(err, m.maintain(ctx))
}

// actionDrop names the job that removes a run's records from the state once a majority holds its segment.
const actionDrop = "dropping"

// refreshWaiting keeps Stats.Waiting current during a long job, because rate limiting depends on it. It calls planJobs
// only for its side effect of recounting the waiting runs.
func (m *Manager) refreshWaiting() {
	if time.Since(m.countedAt) >= backlogPollInterval {
		_, _ = m.planJobs() // an error is reported by the next step
	}
}

// job is one action on a run.
type job struct {
	action string
	run    *journal.Run
	do     func(context.Context) error
}

// planJobs returns the jobs for unsettled runs. Runs whose records are still in the state come first, oldest first.
// Segments that this node lacks follow, newest first. planJobs also updates Stats.Waiting, Stats.Missing and
// firstUnsettled.
func (m *Manager) planJobs() (jobs []job, err error) {
	var inStateJobs, missingSegmentJobs []job
	var counts Stats
	isLeader := m.cfg.Jobs.IsLeader()
	m.countedAt = time.Now()
	if err := m.forEachJournal(m.firstUnsettled, func(state *journal.ClassState, runs []*journal.Run) {
		olderSettled := true // all older runs are settled
		for _, run := range runs {
			j, settled := m.jobFor(run, isLeader)
			olderSettled = olderSettled && settled
			if olderSettled {
				m.firstUnsettled[state.Class] = run.Number + 1
			}
			switch {
			// This node has nothing to do for the run at present.
			case j == nil:
			// The run's records have left the state, so the job concerns only this node's segment file.
			case run.Dropped:
				missingSegmentJobs = append(missingSegmentJobs, *j)
			default:
				inStateJobs = append(inStateJobs, *j)
			}
			if run.Closed && !run.Dropped && !run.Expired {
				counts.Waiting++
			}
		}
	}); err != nil {
		return nil, err
	}
	counts.Missing = uint64(len(missingSegmentJobs))
	m.mu.Lock()
	m.stats.Waiting = counts.Waiting
	m.stats.Missing = counts.Missing
	m.mu.Unlock()
	// Sort newest first. The time difference is clamped to -1, 0 or 1 so that it fits in an int.
	slices.SortStableFunc(missingSegmentJobs, func(a, b job) int {
		return int(min(max(b.run.Newest-a.run.Newest, -1), 1))
	})
	return append(inStateJobs, missingSegmentJobs...), nil
}

// jobFor returns the next job for a run, if any, and reports whether the run is settled, which means that it needs no
// further work. A run passes through these stages in order:
//
// It is closed to new records. It is sealed when the leader writes its segment. Each node then stores the segment and
// confirms this, which makes the node a holder. The run is dropped when its records leave the state. Finally it
// expires, and its segment is removed.
func (m *Manager) jobFor(run *journal.Run, isLeader bool) (*job, bool) {
	isHolder := slices.Contains(run.Holders, m.cfg.Node)
	hasFile := run.Sealed && m.cfg.Archive.Has(run.Segment)
	command := func(kind uint16, body []byte) func(context.Context) error {
		return func(ctx context.Context) error { return m.propose(ctx, kind, body) }
	}
	switch {
	case !run.Closed:
		if isLeader && time.Since(time.Unix(0, run.Opened)) > journal.RunTimeMax {
			closeRun := command(journal.KindClose, journal.CloseBody(runRef(run)))
			return &job{action: "closing", run: run, do: closeRun}, false
		}
		return nil, false
	case run.Expired:
		if hasFile {
			remove := func(context.Context) error { return m.cfg.Archive.Remove(run.Segment) }
			return &job{action: "removing", run: run, do: remove}, false
		}
		return nil, true
	case !run.Sealed:
		if isLeader {
			seal := func(ctx context.Context) error { return m.seal(ctx, run) }
			return &job{action: "sealing", run: run, do: seal}, false
		}
		return nil, false
	case !hasFile || !isHolder:
		hold := func(ctx context.Context) error { return m.holdSegment(ctx, run, isLeader) }
		return &job{action: "holding", run: run, do: hold}, false
	case !run.Dropped && isLeader && m.hasMajority(run.Holders):
		drop := command(journal.KindDrop, journal.DropBody(runRef(run), len(m.cfg.Voters())))
		return &job{action: actionDrop, run: run, do: drop}, false
	}
	return nil, run.Dropped
}

func runRef(r *journal.Run) journal.RunRef { return journal.RunRef{Class: r.Class, Number: r.Number} }

// propose commits a command about segments. Every such command frees space or prepares for doing so. It may therefore
// use the space that the ledger reserves for when the disk is nearly full.
func (m *Manager) propose(ctx context.Context, kind uint16, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := m.cfg.Ledger.Propose(ctx, ledger.Command{Kind: kind, Flags: ledger.FlagReserve, Body: body})
	return err
}

// holdSegment makes sure that this node has the run's segment and that it matches the state, and then records this node
// as a holder.
func (m *Manager) holdSegment(ctx context.Context, run *journal.Run, isLeader bool) error {
	err := m.cfg.Archive.Ensure(ctx, run.Segment)
	if errors.Is(err, archive.ErrMissing) && isLeader && !run.Dropped {
		return m.seal(ctx, run) // the segment's writer has lost it, but the records are still in the state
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
	return m.propose(ctx, journal.KindHeld, journal.HeldBody(m.cfg.Node, true /* has the segment */, runRef(run)))
}
