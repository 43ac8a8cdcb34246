package decisionlog

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/acts/actlog"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// ErrQuotaExceeded means that a standing decision was refused, and that nothing was written.
var ErrQuotaExceeded = errors.New("there is no room for another standing decision")

// lastingShift is where the position in the lasting log begins within a position of a Log.
const lastingShift = 32

// Log is the union of the history and the lasting copies. It implements actlog.Log, and is safe for concurrent use.
// Its positions combine those of both logs, and must not be stored.
type Log struct {
	History *History
	Lasting *acts.Log
	// Neighbours lists the parent and the children.
	Neighbours func() ([]identity.Site, error)

	overflow *overflow // may be nil

	mu    sync.Mutex
	index copyIndex
	// standingTopic is the topic of which every act stands.
	standingTopic string

	// completedUpTo is the position in the history up to which completeDecisions has read.
	completedUpTo atomic.Uint64

	// Only Adopt uses these fields.
	adoptedUpTo uint64
	unadopted   map[acts.Case]bool
}

// Read implements actlog.Log.
func (l *Log) Read(cases ...acts.Case) ([][]acts.Act, error) {
	history, copies, err := l.readBoth(cases)
	if err != nil {
		return nil, err
	}
	return l.mergeAll(cases, history, copies)
}

// readBoth returns the acts of each case in the history, and those of which there are copies.
func (l *Log) readBoth(cases []acts.Case) (history, copies [][]acts.Act, err error) {
	history, err = l.History.Read(cases...)
	if err != nil {
		return nil, nil, err
	}
	var copied []int
	err = l.readIndex(func(ix *copyIndex) {
		for i, c := range cases {
			if ix.cases[c] {
				copied = append(copied, i)
			}
		}
	})
	if err != nil {
		return nil, nil, err
	}
	copies = make([][]acts.Act, len(cases))
	for _, i := range copied {
		stored, err := l.Lasting.Read(prefixTopic(sharedPrefix, cases[i]), prefixTopic(localPrefix, cases[i]))
		if err != nil {
			return nil, nil, err
		}
		for _, a := range slices.Concat(stored...) {
			if original, ok := decodeCopy(a); ok {
				copies[i] = append(copies[i], original)
			}
		}
	}
	return history, copies, nil
}

// Changes implements actlog.Log.
func (l *Log) Changes(after uint64, each func(acts.Case, identity.Site)) (uint64, error) {
	var added []copyEntry
	var lasting uint64
	err := l.readIndex(func(ix *copyIndex) {
		added = ix.listAfter(after >> lastingShift)
		lasting = ix.position
	})
	if err == nil && after == 0 && l.needsOverflow() {
		err = l.listOverflow(each)
	}
	if err != nil {
		return after, err
	}
	for _, e := range added {
		each(e.originalCase, e.origin)
	}
	history, err := l.History.Changes(after&math.MaxUint32, each)
	return lasting<<lastingShift | history, err
}

// Follow implements actlog.Log. It passes an act again for each of its copies.
func (l *Log) Follow(after uint64, wanted func(string) bool, each func(acts.Act)) (uint64, error) {
	return l.followWith(l.History, after, wanted, each)
}

// FollowUnbundled is like Follow, but skips the members of bundles, of which there may be millions.
func (l *Log) FollowUnbundled(after uint64, wanted func(string) bool, each func(acts.Act)) (uint64, error) {
	return l.followWith(l.History.Expiring, after, wanted, each)
}

func (l *Log) followWith(expiring actlog.Log, after uint64, wanted func(string) bool, each func(acts.Act)) (uint64, error) {
	history, err := expiring.Follow(after&math.MaxUint32, wanted, each)
	if err != nil {
		return after, err
	}
	lasting, err := l.Lasting.Follow(after>>lastingShift, isCopyTopic, func(a acts.Act) {
		if original, ok := decodeCopy(a); ok && wanted(original.Case.Topic) {
			each(original)
		}
	})
	return lasting<<lastingShift | history, err
}

// End implements actlog.Log.
func (l *Log) End() (uint64, error) {
	history, historyErr := l.History.End()
	lasting, lastingErr := l.Lasting.End()
	return lasting<<lastingShift | history, errors.Join(historyErr, lastingErr)
}

// Watch implements actlog.Log. It watches the history, which nearly every act enters.
func (l *Log) Watch() <-chan struct{} { return l.History.Watch() }

// Append implements actlog.Log. It copies the acts of a case from the first draft that stands. A draft that stands, or
// that ends a decision, is accepted even if the history takes no more acts of its case.
func (l *Log) Append(ctx context.Context, auditLabel string, drafts ...acts.Draft) ([]string, error) {
	if err := l.completeDecisions(ctx); err != nil {
		return nil, err
	}
	history, copies, err := l.readBoth(listCases(drafts))
	if err != nil {
		return nil, err
	}
	all, err := l.mergeAll(listCases(drafts), history, copies)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	var ids []string
	var forHistory []acts.Draft
	var toCopy []acts.Act
	for i, d := range drafts {
		a, err := rebaseDraft(l.History.Expiring, &d, all[i], history[i], now)
		if err != nil {
			return nil, err
		}
		ids = append(ids, a.ID)
		skipsHistory := (d.Stands || d.UsesReserve) && isCaseFull(l.History.Expiring, history[i])
		if !skipsHistory {
			forHistory = append(forHistory, d)
		}
		if d.Stands || skipsHistory || len(copies[i]) > 0 {
			toCopy = append(toCopy, a)
		}
	}
	if slices.ContainsFunc(drafts, func(d acts.Draft) bool { return d.Stands && !d.UsesReserve }) {
		if err := l.checkQuota(l.Lasting.Site.String()); err != nil {
			return nil, err
		}
	}
	if len(forHistory) == 0 {
		return ids, l.appendCopies(ctx, auditLabel, toCopy)
	}
	if _, err := l.History.Append(ctx, auditLabel, forHistory...); err != nil {
		return nil, err
	}
	isAllInHistory := len(forHistory) == len(drafts)
	if isAllInHistory {
		// The audit has the person's action already.
		ctx = ledger.WithActor(ctx, ledger.Actor{}, nil)
		auditLabel = copyLabel
	}
	err = l.appendCopies(ctx, auditLabel, toCopy)
	// Adopt makes up for a copy that exceeded the quota, so the decision has not failed.
	if err == nil || isAllInHistory && errors.Is(err, acts.ErrQuotaExceeded) {
		return ids, nil
	}
	return nil, fmt.Errorf("the decision is recorded, but not yet safe from eviction: %w", err)
}
