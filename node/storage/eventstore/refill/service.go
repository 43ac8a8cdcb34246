package refill

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
)

const (
	pollInterval    = 250 * time.Millisecond
	countInterval   = time.Hour      // how often new events are counted
	recountInterval = 24 * time.Hour // how often all events are counted again
	// minCountInterval is the shortest time between two counts. It matters when the journal, the local log of events on
	// their way to the store, drops old events so quickly that counts must be made early.
	minCountInterval = 10 * time.Second
	// formerNodesRecountInterval replaces recountInterval while another node reports that a copy of the store is
	// incomplete. It applies only on the node that refills the events of former nodes, which have left the site.
	formerNodesRecountInterval = 5 * time.Minute
	maxRetryDelay              = 5 * time.Minute
)

// Config holds the dependencies of a Service.
type Config struct {
	Node    string // site/node
	Dir     string // the node's store directory
	Store   *victorialogs.Replicated
	Pump    *eventstore.Pump
	Journal *wal.Journal
	Clock   *clockguard.Guard // decides which hours have expired
	// Members lists the nodes of the site as site/node, including this one.
	Members func() []string
	// RefillAlerts resends the ledger's alerts to a copy of the store. It blocks until the copy has all of them.
	RefillAlerts func(ctx context.Context, copyIndex int) error
	// OnLoss is called when a check finds newly lost events. Each gap names an hour, and counts only the events that
	// were lost since the previous check.
	OnLoss func(c event.Class, gaps []counts.Gap)
	Logger *slog.Logger
}

// Service checks the copies (replicas) of the event store for every class of events, and refills them with the events
// that they have lost. It finds losses by counting the events in each copy. A count covers only the new events, and a
// recount covers all of them.
type Service struct{ classes []*checker }

// State is the result of the checks of one class. Record holds the expected event counts, and is saved on disk.
type State struct {
	Class   string
	Dir     string // the directory in which Record is saved
	Record  counts.Record
	Pending bool  // a requested check has not finished
	Err     error // why the last check was not complete
}

// checker checks and refills one class.
type checker struct {
	Config
	class event.Class

	mu             sync.Mutex
	state          State // only run changes its Record
	checkRequested bool
}

// New returns a Service with the saved counts of each class. It must be called before the store runs, and before the
// pump starts to deliver events from the journal to the store.
func New(cfg Config) (*Service, error) {
	s := &Service{}
	for i, storage := range cfg.Store.States() {
		c := &checker{Config: cfg, class: event.Class(i)}
		c.state = State{Class: storage.Class, Dir: victorialogs.ClusterDir(cfg.Dir, storage.Class)}
		record, err := counts.Load(c.state.Dir)
		if err != nil {
			cfg.Logger.Error("the counts of stored events are damaged and begin anew", "error", err)
		}
		// If the saved record is missing or belongs to another node, start a new one. Its Mark is the point in the
		// journal at which the next count starts. Mark.Next is the sequence number at that point. Mark.Stored is the
		// number of earlier events that the store has acknowledged.
		if record.Node != cfg.Node {
			next, stored := cfg.Pump.Settled(c.class)
			record = counts.Record{
				Node:   cfg.Node,
				Hourly: true, // keep the counts by hour instead of by day
				Mark:   counts.Mark{Next: next, Stored: stored, At: cfg.Clock.Now()},
			}
		}
		record.Retention = storage.Retention
		if err := record.Save(c.state.Dir); err != nil {
			return nil, err
		}
		c.state.Record = record
		// Tell the store's router which copies still wait for events from the journal, and which nodes belong to the
		// site.
		router := cfg.Store.Router(c.class)
		router.Behind = func(copyIndex int) bool { return cfg.Pump.Progress(copyIndex, c.class).Behind }
		router.IsMember = func(node string) bool { return slices.Contains(cfg.Members(), node) }
		s.classes = append(s.classes, c)
	}
	return s, nil
}

// Run checks and refills until ctx ends.
func (s *Service) Run(ctx context.Context) {
	task.Each(ctx, s.classes, func(ctx context.Context, c *checker) { c.run(ctx) })
}

// Request schedules a check of all events. State.Pending is true until it has finished.
func (s *Service) Request() {
	for _, c := range s.classes {
		c.mu.Lock()
		c.checkRequested = true
		c.state.Pending = true
		c.mu.Unlock()
	}
}

// States returns the state of each class, in the order of event.Class.
func (s *Service) States() []State {
	states := make([]State, len(s.classes))
	for i, c := range s.classes {
		c.mu.Lock()
		states[i] = c.state
		c.mu.Unlock()
	}
	return states
}

func (c *checker) run(ctx context.Context) {
	retry := task.Backoff{First: 2 * time.Second, Max: maxRetryDelay}
	var retryAt time.Time
	var lastStateKey string
	for task.Tick(ctx, pollInterval) {
		c.mu.Lock()
		requested := c.checkRequested
		failed := c.state.Err != nil
		c.checkRequested = false
		c.mu.Unlock()

		// A round is one check of this class. If the copies or the site's members have changed since the last poll, a
		// failed round is worth retrying at once.
		r := c.newRound()
		if key := r.stateKey(); key != lastStateKey {
			lastStateKey = key
			retryAt = time.Time{}
			retry.Reset()
		}
		r.countAll = requested || c.isRecountDue()
		// A requested round runs at once. Any other waits for the retry delay, and needs a reason: a recount or count
		// that is due, an earlier failure, or a copy that is suspected of lacking events.
		if !requested {
			if time.Now().Before(retryAt) {
				continue
			}
			hasReason := r.countAll || failed || r.hasSuspect() || c.isCountDue()
			if !hasReason {
				continue
			}
		}
		err := r.run(ctx)
		// If a copy became suspect during the round, the counts prove nothing. Start again with a recount.
		for errors.Is(err, errStartOver) {
			r = c.newRound()
			r.countAll = true
			err = r.run(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			retryAt = time.Now().Add(retry.Next())
			c.Logger.Debug("the check of the storage nodes is not complete", "class", c.state.Class, "error", err)
		}
		c.mu.Lock()
		c.state.Err = err
		c.state.Pending = c.checkRequested
		c.mu.Unlock()
	}
}

func (c *checker) isCountDue() bool {
	mark := c.state.Record.Mark
	age := c.Clock.Now().Sub(mark.At).Abs() // a clock that was set back must not suspend the checks
	if age >= countInterval {
		return true
	}
	// Count early if the journal is about to drop uncounted events, so that a later loss can be traced to its hours.
	return age >= minCountInterval && c.Journal.IsNearEviction(mark.Next) && c.hasUncounted()
}

func (c *checker) hasUncounted() bool {
	_, stored := c.Pump.Settled(c.class)
	return stored > c.state.Record.Mark.Stored
}

// isRecountDue reports whether all events should be counted again. A recount is due once a day. It is due sooner if
// this node refills the events of former nodes, and another node reports that a copy is incomplete.
func (c *checker) isRecountDue() bool {
	age := c.Clock.Now().Sub(c.state.Record.Recounted).Abs()
	if age >= recountInterval {
		return true
	}
	if age < formerNodesRecountInterval || len(c.Store.Copies) == 1 || !c.ownsFormerNodes() {
		return false
	}
	router := c.Store.Router(c.class)
	// There are two copies. ReportedBy returns a node that has reported the given copy as incomplete.
	return router.ReportedBy(0) != "" || router.ReportedBy(1) != ""
}

// ownsFormerNodes reports whether this node refills the events of nodes that have left the site. That task falls to the
// member whose name sorts first.
func (c *checker) ownsFormerNodes() bool {
	members := c.Members()
	return len(members) > 0 && slices.Min(members) == c.Node
}
