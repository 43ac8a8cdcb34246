package triage

import (
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// closedBatch is how many groups are read from the ledger at once.
const closedBatch = 1024

// maxClosedGroups limits the groups that closedGroups holds. It keeps those of the newest days.
const maxClosedGroups = 250_000

// closedGroups tracks which of the site's own alert groups are closed. It follows the log of acts, which records the
// analysts' actions.
type closedGroups struct {
	mu          sync.Mutex
	logPosition uint64               // how far the log has been read
	closedUpTo  map[string]time.Time // by group ID, as Closed returns it
}

// Closed returns the groups raised at this site that were closed or marked as false positives. It maps each group's ID
// to the time up to which the group's alerts are resolved.
//
// Repeats of an alert are aggregated for up to foldWindow before they are recorded, and such a repeat may reopen a
// closed group. Closed reads no alerts, so it cannot see whether that has happened. It therefore counts a closed group
// as resolved only up to foldWindow before the time of closing.
func (svc *Service) Closed(foldWindow time.Duration) (map[string]time.Time, error) {
	c := &svc.closed
	c.mu.Lock()
	defer c.mu.Unlock()
	// Collect this site's alert groups that have new acts. In the log, each group is an actlog.Case, and Home is the site
	// that it belongs to.
	var changed []string
	nextPosition, err := svc.cfg.Log.Changes(c.logPosition, func(changedCase actlog.Case, _ identity.Site) {
		if changedCase.Topic == topic && changedCase.Home == svc.cfg.Site {
			changed = append(changed, string(idOf(changedCase)))
		}
	})
	if err != nil {
		return nil, err
	}
	if c.closedUpTo == nil {
		c.closedUpTo = map[string]time.Time{}
	}
	slices.Sort(changed) // by day
	changed = slices.Compact(changed)
	for ids := range slices.Chunk(changed[max(0, len(changed)-maxClosedGroups):], closedBatch) {
		var cases []actlog.Case
		for _, id := range ids {
			cases = append(cases, ID(id).asCase())
		}
		lists, err := svc.cfg.Log.Read(cases...)
		if err != nil {
			return nil, err
		}
		for i, list := range lists {
			// deriveHistory decodes the group's acts, and computes its current status from them.
			id := idOf(cases[i])
			if upTo := deriveHistory(list).closedUpTo(id, foldWindow); upTo.IsZero() {
				delete(c.closedUpTo, string(id))
			} else {
				c.closedUpTo[string(id)] = upTo
			}
		}
	}
	expired := time.Now().Add(-ActRetention)
	maps.DeleteFunc(c.closedUpTo, func(_ string, upTo time.Time) bool { return upTo.Before(expired) })
	if excess := len(c.closedUpTo) - maxClosedGroups; excess > 0 {
		for _, id := range slices.Sorted(maps.Keys(c.closedUpTo))[:excess] {
			delete(c.closedUpTo, id)
		}
	}
	c.logPosition = nextPosition
	return maps.Clone(c.closedUpTo), nil
}

// closedUpTo returns the time up to which the group's alerts are resolved, or zero if it is not closed.
func (h history) closedUpTo(id ID, foldWindow time.Duration) time.Time {
	if h.status == nil {
		return time.Time{}
	}
	// Find the latest act that has not been undone and that matches the group's current state.
	for _, a := range slices.Backward(h.acts) {
		switch {
		case a.Undone:
		case a.Verb == Close && h.status.State == StateDone:
			return a.At.Add(-foldWindow)
		case a.Verb == MarkFalsePositive && h.status.State == StateFalsePositive:
			// A group covers one day, which its ID specifies. New alerts do not reopen a false positive, so the group
			// is resolved at least until the end of that day.
			began, _ := id.dayStart()
			return timeutil.Later(a.At, began.Add(day))
		}
	}
	return time.Time{}
}
