package decisionlog

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"fengsui/cascade/acts"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

const (
	adoptionBatch = 64   // cases
	releaseBatch  = 1000 // acts
	// maxRecentActs is how far back Append looks for a missing copy. Adopt has had time for the earlier acts.
	maxRecentActs = 4096

	// announcementTopic holds the acts by which sites up to release 0.7.0 say each day that they read bundles.
	announcementTopic = acts.Down + "bulk-readers"
)

// SetStandingTopic declares that every act of a topic stands.
func (l *Log) SetStandingTopic(topic string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.standingTopic = topic
}

// completeDecisions copies this site's decisions whose Append was interrupted between its two commits. New acts could
// otherwise evict such a decision here, although other sites have received it.
func (l *Log) completeDecisions(ctx context.Context) error {
	end, err := l.History.End()
	if err != nil {
		return err
	}
	after := max(l.completedUpTo.Load(), end-min(end, maxRecentActs))
	recent := map[acts.Case]bool{}
	end, err = l.History.Expiring.Changes(after, func(c acts.Case, origin identity.Site) {
		if origin == l.Lasting.Site {
			recent[c] = true
		}
	})
	if err != nil {
		return err
	}
	err = l.readIndex(func(ix *copyIndex) {
		maps.DeleteFunc(recent, func(c acts.Case, _ bool) bool { return c.Topic != l.standingTopic && !ix.cases[c] })
	})
	if err != nil {
		return err
	}
	// A full quota must not hold up routine work. Adopt reports it.
	_, err = l.copyMissing(ctx, slices.Collect(maps.Keys(recent)))
	if err != nil && !isRefusal(err) && !errors.Is(err, acts.ErrQuotaExceeded) {
		return err
	}
	l.completedUpTo.Store(end)
	return nil
}

func isRefusal(err error) bool {
	return errors.Is(err, ErrQuotaExceeded) || errors.Is(err, acts.ErrFull)
}

// Adopt makes the copies that are missing, such as those of the acts of earlier releases. It covers all cases of a
// topic, the given cases, and every case that has a copy already. Calls must not be concurrent.
func (l *Log) Adopt(ctx context.Context, topic string, cases []acts.Case) error {
	if err := l.findUnadopted(topic, cases); err != nil {
		return err
	}
	var refusal error
	for batch := range slices.Chunk(slices.Collect(maps.Keys(l.unadopted)), adoptionBatch) {
		completed, err := l.copyMissing(ctx, batch)
		if err != nil && !isRefusal(err) {
			return err
		}
		for _, c := range completed {
			delete(l.unadopted, c)
		}
		refusal = cmp.Or(refusal, err)
	}
	return refusal
}

func (l *Log) findUnadopted(topic string, cases []acts.Case) error {
	if l.unadopted == nil {
		l.unadopted = map[acts.Case]bool{}
	}
	// A case that gets its first copy after this is found by the next call, which starts from the position before.
	end, err := l.End()
	if err != nil {
		return err
	}
	var hasCopy map[acts.Case]bool
	if err := l.readIndex(func(ix *copyIndex) { hasCopy = maps.Clone(ix.cases) }); err != nil {
		return err
	}
	for _, c := range cases {
		if !hasCopy[c] {
			l.unadopted[c] = true
		}
	}
	_, err = l.Changes(l.adoptedUpTo, func(c acts.Case, _ identity.Site) {
		if c.Topic == topic || hasCopy[c] {
			l.unadopted[c] = true
		}
	})
	if err == nil {
		l.adoptedUpTo = end
	}
	return err
}

// copyMissing copies the acts of some cases, and returns those that lack no copy now. An origin whose share is full
// does not hold up the others.
func (l *Log) copyMissing(ctx context.Context, cases []acts.Case) (completed []acts.Case, _ error) {
	history, copies, err := l.readBoth(cases)
	if err != nil {
		return nil, err
	}
	var missing []acts.Act
	var refusal error
	isWaiting := map[acts.Case]bool{}
	for i, c := range cases {
		if !l.Lasting.Tree.Contains(l.Lasting.Site, c.Home) {
			continue // the case's site has moved to another parent
		}
		isCopied := collectIDs(copies[i])
		for _, a := range history[i] {
			if isCopied[a.ID] || len(a.Body) > maxCopiedBodyBytes {
				continue
			}
			if err := l.checkQuota(l.shareOf(a)); err != nil {
				refusal = err
				isWaiting[c] = true
				continue
			}
			missing = append(missing, a)
		}
	}
	ctx = ledger.WithActor(ctx, ledger.Actor{}, nil) // the copies are no person's action
	if err := l.appendCopies(ctx, copyLabel, missing); err != nil {
		return nil, err
	}
	for _, c := range cases {
		if !isWaiting[c] {
			completed = append(completed, c)
		}
	}
	return completed, refusal
}

// ReleaseEnded removes the copies of the cases for which hasEnded is true, once the neighbours have them. It also
// removes the local copies of acts whose origin has sent its own, and the announcements, which nothing reads.
func (l *Log) ReleaseEnded(ctx context.Context, hasEnded func(acts.Case, []acts.Act) bool) error {
	neighbours, err := l.Neighbours()
	if err != nil {
		return err
	}
	byCase := map[acts.Case][]copyEntry{}
	err = l.readIndex(func(ix *copyIndex) {
		for _, e := range ix.entries {
			byCase[e.originalCase] = append(byCase[e.originalCase], e)
		}
	})
	if err != nil {
		return err
	}
	var releasable []acts.Act
	isAnnouncement := func(topic string) bool { return topic == announcementTopic }
	if _, err := l.Lasting.Follow(0, isAnnouncement, func(a acts.Act) { releasable = append(releasable, a) }); err != nil {
		return err
	}
	for c, entries := range byCase {
		history, copies, err := l.readBoth([]acts.Case{c})
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		all := mergeActs(history[0], copies[0])
		// A part of the acts could mean something else than all of them.
		wouldLeavePart := len(history[0]) > 0 && len(history[0]) < len(all)
		if wouldLeavePart || !hasEnded(c, all) {
			releasable = append(releasable, listRedundant(entries)...)
			continue
		}
		var stored []acts.Act
		for _, e := range entries {
			stored = append(stored, e.stored)
		}
		passed, err := l.Lasting.Passed(stored, neighbours)
		if err != nil {
			return err
		}
		if passed {
			// If the release is interrupted, the act that has ended the decision is the last to go.
			slices.SortFunc(stored, acts.Compare)
			releasable = append(releasable, stored...)
		}
	}
	return releaseActs(ctx, l.Lasting, releasable)
}

func listRedundant(entries []copyEntry) (redundant []acts.Act) {
	sharedBy := map[string]identity.Site{}
	for _, e := range entries {
		if !isLocalCopy(e.stored) {
			sharedBy[e.originalID] = e.origin
		}
	}
	for _, e := range entries {
		if isLocalCopy(e.stored) && sharedBy[e.originalID] == e.origin {
			redundant = append(redundant, e.stored)
		}
	}
	return redundant
}

func releaseActs(ctx context.Context, lasting *acts.Log, list []acts.Act) error {
	for batch := range slices.Chunk(list, releaseBatch) {
		if err := lasting.Release(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}
