package refill

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/cluster"
)

// settleTimeout is how long a round waits for the events that a suspect copy has accepted to become settled.
//
// The event store is kept in one or two copies. A copy is suspect while it may lack events. A copy first accepts an
// event into memory. The event is settled once it is on the copy's disks.
const settleTimeout = 2 * time.Minute

var (
	// errStartOver means that a copy became suspect during a round, so the round's counts prove nothing.
	errStartOver = errors.New("a copy has become suspect")
	errUnsettled = errors.New("the storage nodes are catching up with the journal")
)

// storeCopy is a round's view of one copy of the store.
type storeCopy struct {
	index int
	store *victorialogs.Store
	pool  *cluster.Pool // the copy's storage nodes for the round's class of events
	// suspectToken is pool.SuspectToken at the start of the round, or "" if the copy was not suspect. The pool's token
	// changes each time the copy is marked as suspect.
	suspectToken string
}

// round is one check of one class of events. It counts the events in each copy, and refills suspect copies, that is, it
// restores their missing events. The journal is the write-ahead log through which this node's events reach the copies.
//
// The result of a round is a counts.Record. For each hour, the record holds how many events the store has acknowledged
// and how many were found.
type round struct {
	*checker
	countAll bool // all events are counted, not only new ones

	copies  []*storeCopy
	sources []*storeCopy // copies whose storage nodes are all up, so that events can be read from them
	targets []*storeCopy // sources that have caught up with the journal, so that they can be checked and refilled
	// exclusionErr is the reason why a copy is not a target. It is nil if all copies are targets.
	exclusionErr error
}

func (c *checker) newRound() *round {
	r := &round{checker: c}
	for i, store := range c.Store.Copies {
		rep := &storeCopy{index: i, store: store, pool: c.Store.Pool(i, c.class)}
		rep.suspectToken = rep.pool.SuspectToken()
		r.copies = append(r.copies, rep)
		if err := rep.pool.Unreachable(); err != nil {
			r.exclusionErr = err
			continue
		}
		r.sources = append(r.sources, rep)
		// The pump delivers the journal's events to the copies.
		if c.Pump.Progress(i, c.class).Behind {
			r.exclusionErr = errUnsettled
			continue
		}
		r.targets = append(r.targets, rep)
	}
	return r
}

// stateKey summarizes the state of the copies and the site's member nodes. That includes which other node, if any, has
// reported that a copy lacks its events. When the key changes, a failed round is worth retrying.
func (r *round) stateKey() string {
	key := fmt.Sprint(len(r.sources), len(r.targets), r.Members())
	for _, rep := range r.targets {
		key += rep.suspectToken + r.Store.Router(r.class).ReportedBy(rep.index)
	}
	return key
}

func (r *round) hasSuspect() bool {
	return slices.ContainsFunc(r.targets, func(rep *storeCopy) bool { return rep.suspectToken != "" })
}

// run counts, refills suspect copies, and records the result.
func (r *round) run(ctx context.Context) error {
	if len(r.targets) == 0 {
		return r.exclusionErr
	}
	r.countAll = r.countAll || r.hasSuspect()
	// Mark all inserts of this round as replacements for lost events.
	ctx = cluster.Refilling(ctx)
	// The store also holds events that other nodes received. Those are checked after this node's own events.
	others, err := r.findOtherNodes(ctx)
	if err != nil {
		return err
	}
	mark, err := r.awaitSettled(ctx)
	if err != nil {
		return err
	}
	for _, source := range r.sources {
		if err := source.store.Flush(ctx, r.class); err != nil {
			return err
		}
	}
	// The flush above has made the newest events visible to the counts.
	record, err := r.countOwnEvents(ctx, mark)
	if err != nil {
		return err
	}
	for _, rep := range r.sources {
		if rep.pool.SuspectToken() != rep.suspectToken {
			return errStartOver
		}
	}
	if err := r.commit(record); err != nil {
		return err
	}
	if err := r.checkOtherNodes(ctx, others); err != nil {
		return err
	}
	if err := r.clearSuspects(ctx); err != nil {
		return err
	}
	return r.exclusionErr
}

// awaitSettled waits until events can be counted, and returns a mark. A mark holds the journal position up to which to
// count (Next), and the number of earlier events that the store has acknowledged (Stored).
//
// All events before the mark are settled in every target. The pump will therefore not send them again. The mark also
// lies after all events that a suspect copy has accepted and may have lost.
func (r *round) awaitSettled(ctx context.Context) (counts.Mark, error) {
	var acceptedBySuspects uint64
	for _, target := range r.targets {
		if target.suspectToken != "" {
			// Progress.Delivered counts the events that the copy has accepted, including those that are not settled.
			acceptedBySuspects = max(acceptedBySuspects, r.Pump.Progress(target.index, r.class).Delivered)
		}
	}
	lastMark := r.state.Record.Mark
	_, acknowledged := r.Pump.Settled(r.class)
	// If the number of acknowledged events has fallen since the last mark, the journal was replaced. The last mark does
	// not apply to the new journal.
	newJournal := acknowledged < lastMark.Stored
	ctx, cancel := context.WithTimeoutCause(ctx, settleTimeout, errUnsettled)
	defer cancel()
	for {
		settled := r.oldestSettled()
		if newJournal {
			return counts.Mark{Next: settled.Next, Stored: settled.Delivered, At: r.Clock.Now()}, nil
		}
		// Wait until the settled position covers both the events that suspect copies have accepted and the last mark.
		// TotalsBefore counts, for each class, the journal's events before that position. settled.Delivered counts
		// those that the store has acknowledged, as Mark.Stored does.
		coversAccepted := settled.TotalsBefore[r.class] >= acceptedBySuspects
		coversLastMark := settled.Delivered >= lastMark.Stored
		if coversAccepted && coversLastMark {
			return counts.Mark{
				Next:   max(settled.Next, lastMark.Next),
				Stored: settled.Delivered,
				At:     r.Clock.Now(),
			}, nil
		}
		if !task.Sleep(ctx, pollInterval) {
			return counts.Mark{}, context.Cause(ctx)
		}
	}
}

// oldestSettled returns the journal position up to which events are settled in every target.
func (r *round) oldestSettled() wal.Position {
	oldest := r.Pump.Progress(r.targets[0].index, r.class).Settled
	for _, target := range r.targets[1:] {
		if at := r.Pump.Progress(target.index, r.class).Settled; at.Next < oldest.Next {
			oldest = at
		}
	}
	return oldest
}

// counterFunc adapts a function to counts.Counter. The function counts, for each hour, the events whose sequence
// numbers are in [first, next).
type counterFunc func(first, next uint64) (map[string]uint64, error)

// Count implements counts.Counter.
func (c counterFunc) Count(_ context.Context, _ string, first, next uint64) (map[string]uint64, error) {
	return c(first, next)
}

// countOwnEvents counts and refills the events that this node received: those since the last mark and, if r.countAll is
// set, all earlier ones. It returns the updated record.
func (r *round) countOwnEvents(ctx context.Context, mark counts.Mark) (counts.Record, error) {
	record := r.state.Record
	lastMark := record.Mark
	// ExpiredBefore is the day before which the store has deliberately deleted events. Those do not count as lost.
	for _, rep := range r.copies {
		record.ExpiredBefore = max(record.ExpiredBefore, rep.pool.ExpiredBefore())
	}
	span := func(first, next uint64) victorialogs.Span {
		return victorialogs.Span{Class: r.class, Node: r.Node, First: first, Next: next}
	}
	// Advance counts the events between the two marks, and then stores the new mark in the record. reconcile refills a
	// span in the suspect copies, and returns its event count for each hour.
	err := record.Advance(ctx, counterFunc(func(first, next uint64) (map[string]uint64, error) {
		var want expectation
		// The expected total is known only for the exact span between the two marks.
		if first == lastMark.Next && next == mark.Next && mark.Stored > lastMark.Stored {
			want.total = mark.Stored - lastMark.Stored
		}
		return r.reconcile(ctx, span(first, next), want)
	}), mark)
	if err != nil || !r.countAll {
		return record, err
	}
	// Count all earlier events again, and expect the recorded counts. Despite its name, record.Days is keyed by hour
	// here.
	err = record.Recount(ctx, counterFunc(func(first, next uint64) (map[string]uint64, error) {
		return r.reconcile(ctx, span(first, next), expectation{hours: record.Days})
	}), mark.At)
	return record, err
}

// commit reports new losses and saves the record. While a copy cannot be read, no event counts as lost, because that
// copy may have it.
func (r *round) commit(record counts.Record) error {
	var lost []counts.Gap
	// Despite their names, Days and Gap.Day refer to hours here.
	for _, hour := range slices.Sorted(maps.Keys(record.Days)) {
		before := r.state.Record.Days[hour]
		after := record.Days[hour]
		missingBefore := before.Acknowledged - before.Found
		missingNow := after.Acknowledged - after.Found
		// Events that are missing from an hour at the end of its retention are not a loss.
		if missingNow > missingBefore && !record.Expired(hour, record.Mark.At) {
			// Subtract the events that were already missing, so that the gap shows only the new loss.
			lost = append(lost, counts.Gap{
				Day:          hour,
				Acknowledged: after.Acknowledged - missingBefore,
				Found:        after.Found,
			})
		}
	}
	if len(lost) > 0 {
		if len(r.sources) < len(r.copies) {
			return r.exclusionErr
		}
		r.OnLoss(r.class, lost)
	}
	r.mu.Lock()
	r.state.Record = record
	r.mu.Unlock()
	return record.Save(r.state.Dir)
}

// clearSuspects marks the refilled copies as trusted, so that their search results count as complete again.
func (r *round) clearSuspects(ctx context.Context) error {
	if len(r.sources) < len(r.copies) { // the other copy may have events that this node has never counted
		return r.exclusionErr
	}
	for _, target := range r.targets {
		if target.suspectToken == "" {
			continue
		}
		// Alerts are also kept in the site's ledger, from which RefillAlerts sends them to the copy again.
		if r.class == event.ClassAlert {
			if err := r.RefillAlerts(ctx, target.index); err != nil {
				return err
			}
		}
		if err := target.pool.ClearSuspect(target.suspectToken); err != nil {
			return err
		}
		r.Logger.Info("the storage nodes have been checked", "class", r.state.Class, "copy", target.index+1)
	}
	return nil
}
