package triage

import (
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// closedBatch is how many groups are read from the ledger at once.
const closedBatch = 1024

// closedGroups tracks which of the site's own alert groups are closed, by following the log of acts (recorded analyst
// actions). Its size is bounded by the log's.
type closedGroups struct {
	mu          sync.Mutex
	logPosition uint64
	closedUpTo  map[string]time.Time
}

// Closed returns the groups raised at this site that were closed or marked as false positives, each with the time up to
// which its alerts are resolved. It reads no alerts, so it cannot know whether a repeat that was still being aggregated
// has reopened a group. Closing therefore covers only alerts that were older than foldWindow at the time.
func (svc *Service) Closed(foldWindow time.Duration) (map[string]time.Time, error) {
	c := &svc.closed
	c.mu.Lock()
	defer c.mu.Unlock()
	changed := map[acts.Case]bool{}
	nextPosition, err := svc.cfg.Log.Changes(c.logPosition, func(changedCase acts.Case, _ identity.Site) {
		if changedCase.Topic == topic && changedCase.Home == svc.cfg.Log.Site {
			changed[changedCase] = true
		}
	})
	if err != nil {
		return nil, err
	}
	if c.closedUpTo == nil {
		c.closedUpTo = map[string]time.Time{}
	}
	for cases := range slices.Chunk(slices.Collect(maps.Keys(changed)), closedBatch) {
		lists, err := svc.cfg.Log.Read(cases...)
		if err != nil {
			return nil, err
		}
		for i, list := range lists {
			id := idOf(cases[i])
			if upTo := deriveHistory(list).closedUpTo(id, foldWindow); upTo.IsZero() {
				delete(c.closedUpTo, string(id))
			} else {
				c.closedUpTo[string(id)] = upTo
			}
		}
	}
	expired := time.Now().Add(-actRetention)
	maps.DeleteFunc(c.closedUpTo, func(_ string, upTo time.Time) bool { return upTo.Before(expired) })
	c.logPosition = nextPosition
	return maps.Clone(c.closedUpTo), nil
}

// closedUpTo returns the time up to which the group's alerts are resolved, or zero if it is not closed.
func (h history) closedUpTo(id ID, foldWindow time.Duration) time.Time {
	if h.status == nil {
		return time.Time{}
	}
	for _, a := range slices.Backward(h.acts) {
		switch {
		case a.Undone:
		case a.Verb == Close && h.status.State == StateDone:
			return a.At.Add(-foldWindow)
		case a.Verb == MarkFalsePositive && h.status.State == StateFalsePositive:
			// New alerts do not reopen a false positive, so the group's whole day is resolved.
			began, _ := id.dayStart()
			return later(a.At, began.Add(day))
		}
	}
	return time.Time{}
}
