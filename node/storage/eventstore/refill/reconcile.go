package refill

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/victorialogs"
)

const (
	// maxCopyPasses limits the passes that copy events between the two replicas of the event store. Two passes are
	// needed if each replica has events that the other lacks. The third pass confirms that nothing is left to copy.
	maxCopyPasses = 3
	// deliveryGrace is how long to wait before comparing the events of other nodes. Such a node may have written an
	// event to one replica and be about to write it to the other.
	deliveryGrace = 3 * time.Second
)

// hourCounts maps an hour to its number of events. An hour is a timestamp in victorialogs.HourLayout, so comparing the
// strings compares the times.
type hourCounts map[string]uint64

func (h hourCounts) sum() (total uint64) {
	for _, n := range h {
		total += n
	}
	return total
}

// expectation is the expected number of events in a span, which is a range of the sequence numbers that one node's
// event journal assigns. The zero value expects nothing.
//
// For new events, only total is known: the number that the store has acknowledged. For events that were counted before,
// hours holds two numbers per hour. Acknowledged is the number of events that the store accepted, and Found is the
// number present at the last count. (Despite its name, counts.Day also serves for hours.)
type expectation struct {
	total uint64
	hours map[string]counts.Day
}

// lacks reports whether a replica with the counts found may lack acknowledged events in an hour. foundTotal is the sum
// of found. If that sum is below the expected total, events may be missing from any hour.
func (e expectation) lacks(found hourCounts, foundTotal uint64, hour string) bool {
	return foundTotal < e.total || found[hour] < e.hours[hour].Acknowledged
}

// isRetained reports whether an hour is still within the retention period, so that its events should exist. An hour
// that has expired in either replica is not retained.
//
// The receiver, a round, is one check of one class of events (traffic, logs or alerts) in both replicas (r.copies). Its
// sources are the replicas that are reachable. Its targets are the sources that have caught up with the event journal.
func (r *round) isRetained(hour string) bool {
	for _, rep := range r.copies {
		// The pool manages the replica's storage nodes, and knows the day before which they have deleted events.
		if hour < rep.pool.ExpiredBefore() {
			return false
		}
	}
	// Record holds the counts of the last round. It also treats as expired a day that may be deleted within an hour.
	return !r.state.Record.Expired(hour, r.Clock.Now())
}

// flushAndCount flushes a replica, so that its newest rows are visible, and then counts its events in span by hour.
func (r *round) flushAndCount(ctx context.Context, rep *storeCopy, span victorialogs.Span) (hourCounts, error) {
	if err := rep.store.Flush(ctx, r.class); err != nil {
		return nil, err
	}
	return rep.store.CountByHour(ctx, span)
}

func (r *round) countSources(ctx context.Context, span victorialogs.Span) (map[*storeCopy]hourCounts, error) {
	found := map[*storeCopy]hourCounts{}
	for _, source := range r.sources {
		hours, err := r.flushAndCount(ctx, source, span)
		if err != nil {
			return nil, err
		}
		found[source] = hours
	}
	return found, nil
}

// highestCounts returns the highest count of each hour.
func highestCounts(found map[*storeCopy]hourCounts) hourCounts {
	highest := hourCounts{}
	for _, hours := range found {
		for hour, n := range hours {
			highest[hour] = max(highest[hour], n)
		}
	}
	return highest
}

// reconcile restores the missing events in a span, and returns the highest resulting count of each hour.
//
// It refills only the suspect targets. A target is suspect if it was marked as possibly lacking events before the round
// began, in which case its suspectToken is not empty. The other targets are trusted. If a trusted target turns out to
// lack events, it is marked as suspect for the next round.
func (r *round) reconcile(ctx context.Context, span victorialogs.Span, want expectation) (hourCounts, error) {
	found, err := r.countSources(ctx, span)
	if err != nil {
		return nil, err
	}
	for _, target := range r.targets {
		if target.suspectToken == "" {
			continue
		}
		if err := r.refill(ctx, target, span, want, found); err != nil {
			return nil, err
		}
	}
	// A replica that was refilled first may lack events that the other has received since.
	for pass := 1; ; pass++ {
		copied, err := r.equalizeReplicas(ctx, span, found)
		if err != nil {
			return nil, err
		}
		if copied == 0 {
			break
		}
		if pass == maxCopyPasses {
			return nil, errors.New("the storage nodes do not keep the events that are sent again")
		}
	}
	return highestCounts(found), r.markShortReplicasSuspect(want, found)
}

// refill sends target the acknowledged events that it lacks, first from the other replica and then from the journal.
func (r *round) refill(
	ctx context.Context,
	target *storeCopy,
	span victorialogs.Span,
	want expectation,
	found map[*storeCopy]hourCounts,
) error {
	total := found[target].sum()
	mayLackEvents := func(hour string) bool { return want.lacks(found[target], total, hour) && r.isRetained(hour) }
	if _, err := r.copyHours(ctx, target, span, found, func(_ *storeCopy, hour string) bool {
		return mayLackEvents(hour)
	}); err != nil {
		return err
	}
	// Copying has updated found[target]. The closure above sees the new total too.
	total = found[target].sum()
	countedHours := slices.Collect(maps.Keys(want.hours))
	isComplete := total >= want.total && !slices.ContainsFunc(countedHours, mayLackEvents)
	if isComplete {
		return nil
	}
	sent, err := r.resendFromJournal(ctx, target, span, mayLackEvents)
	if err != nil || sent == 0 {
		return err
	}
	r.Logger.Info("events were sent again from the journal", "class", r.state.Class, "copy", target.index+1,
		"events", sent)
	found[target], err = r.flushAndCount(ctx, target, span)
	return err
}

// equalizeReplicas fills each hour of a suspect target in which the other replica has more events.
func (r *round) equalizeReplicas(
	ctx context.Context, span victorialogs.Span, found map[*storeCopy]hourCounts,
) (copied uint64, err error) {
	for _, target := range r.targets {
		if target.suspectToken == "" {
			continue
		}
		n, err := r.copyHours(ctx, target, span, found, func(source *storeCopy, hour string) bool {
			return found[target][hour] < found[source][hour] && r.isRetained(hour)
		})
		if err != nil {
			return 0, err
		}
		copied += n
	}
	return copied, nil
}

// copyHours copies the events that target lacks from the other replica, newest hour first. It copies only the hours for
// which wanted, given the source replica and the hour, returns true. It then updates the target's counts in found.
func (r *round) copyHours(
	ctx context.Context,
	target *storeCopy,
	span victorialogs.Span,
	found map[*storeCopy]hourCounts,
	wanted func(*storeCopy, string) bool,
) (copied uint64, err error) {
	for _, source := range r.sources {
		for _, hour := range slices.Backward(slices.Sorted(maps.Keys(found[source]))) {
			if source == target || !wanted(source, hour) {
				continue
			}
			n, err := source.store.CopyMissing(ctx, target.store, span.InHour(hour))
			if err != nil {
				return 0, fmt.Errorf("copy events from the other copy: %w", err)
			}
			copied += n
		}
	}
	if copied == 0 {
		return 0, nil
	}
	r.Logger.Info("events were copied from the other copy", "class", r.state.Class, "copy", target.index+1,
		"node", span.Node, "events", copied)
	found[target], err = r.flushAndCount(ctx, target, span)
	return copied, err
}

// markShortReplicasSuspect marks each trusted target as suspect if it has fewer events than expected, than it had at
// the last count, or than the other replica has. If it marks any target, it returns errStartOver, and the next round
// refills that target.
func (r *round) markShortReplicasSuspect(want expectation, found map[*storeCopy]hourCounts) error {
	bestCounts := highestCounts(found)
	for hour, counted := range want.hours {
		bestCounts[hour] = max(bestCounts[hour], counted.Found)
	}
	var result error
	for _, target := range r.targets {
		lacksEvents := found[target].sum() < want.total
		for hour, n := range bestCounts {
			if !lacksEvents {
				lacksEvents = found[target][hour] < n && r.isRetained(hour)
			}
		}
		if !lacksEvents || target.suspectToken != "" {
			continue
		}
		if err := target.pool.MarkSuspect(); err != nil {
			return err
		}
		result = errStartOver
	}
	return result
}

// otherNodes is a snapshot of the next sequence number of each of the site's other nodes.
type otherNodes struct {
	next    map[string]uint64 // by site/node
	takenAt time.Time
}

// findOtherNodes lists the other nodes whose events are in the replicas. The result is empty unless the round is full
// (it counts all events, not only new ones) and both replicas are reachable.
func (r *round) findOtherNodes(ctx context.Context) (otherNodes, error) {
	others := otherNodes{next: map[string]uint64{}}
	if !r.countAll || len(r.sources) < 2 {
		return others, nil
	}
	for _, source := range r.sources {
		nodes, err := source.store.OtherNodes(ctx, r.class)
		if err != nil {
			return others, err
		}
		for node, nextSequence := range nodes {
			others.next[node] = max(others.next[node], nextSequence)
		}
	}
	others.takenAt = time.Now()
	return others, nil
}

// checkOtherNodes compares the replicas for the events that other nodes received, because searches at this node cover
// those too.
//
// A current member of the site refills its own events, so a gap in them is only reported as an error here. The events
// of nodes that have left the site are refilled by one chosen member (see ownsFormerNodes).
func (r *round) checkOtherNodes(ctx context.Context, others otherNodes) error {
	if len(others.next) > 0 && !task.Sleep(ctx, max(0, deliveryGrace-time.Since(others.takenAt))) {
		return context.Cause(ctx)
	}
	var result error
	for node, next := range others.next {
		// The span covers all of the node's events with a sequence number below next.
		span := victorialogs.Span{Class: r.class, Node: node, Next: next}
		var err error
		if r.ownsFormerNodes() && !slices.Contains(r.Members(), node) {
			_, err = r.reconcile(ctx, span, expectation{})
		} else {
			err = r.compareOnly(ctx, span)
		}
		result = errors.Join(result, err)
	}
	return result
}

// compareOnly checks a span that another node has to refill. It returns an error while a suspect target lacks events
// that the other replica has. Trusted targets are only compared by count, and become suspect if they are short.
func (r *round) compareOnly(ctx context.Context, span victorialogs.Span) error {
	found, err := r.countSources(ctx, span)
	if err != nil {
		return err
	}
	for _, target := range r.targets {
		// There are two replicas, and the source is the other one.
		source := r.copies[1-target.index]
		for hour, n := range found[source] {
			if target.suspectToken == "" || found[target][hour] >= n || !r.isRetained(hour) {
				continue
			}
			// FindMissing calls the function only if the target lacks events, and then returns the function's error.
			err := source.store.FindMissing(ctx, target.store, span.InHour(hour),
				func(victorialogs.Span, map[uint64]bool) error {
					return fmt.Errorf("the storage nodes do not have all events of node %s yet", span.Node)
				})
			if err != nil {
				return err
			}
		}
	}
	return r.markShortReplicasSuspect(expectation{}, found)
}
