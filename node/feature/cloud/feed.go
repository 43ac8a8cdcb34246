package cloud

import (
	"cmp"
	"context"
	"errors"
	"hash/fnv"
	"slices"
	"time"

	"fengsui/node/feature/cloud/provider"
)

const (
	listTimeout   = 3 * time.Minute // the longest list spends 100 s in pauses between its requests
	maxSeenHashes = 25_000
)

// feedCursor records how far a feed has been processed. Everything before Until is done. The next window starts there,
// less the feed's lag.
type feedCursor struct {
	Until time.Time       `json:"until"`
	Seen  map[uint64]bool `json:"seen"` // hashes of the items in the last window, which the next window overlaps
	// UnreadEnd and WindowEnd are set after an interrupted read, and are otherwise zero. Lists arrive newest first, so
	// the part of the window from UnreadEnd to WindowEnd has been processed, and the part before UnreadEnd has not.
	UnreadEnd time.Time `json:"rest,omitzero"`
	WindowEnd time.Time `json:"end,omitzero"`
}

// feed is a list from a cloud's API that is read in time windows. The windows overlap by lag, the maximum delay with
// which the cloud lists an item.
type feed[T any] struct {
	name   string
	lag    time.Duration
	list   func(ctx context.Context, from, to time.Time) ([]T, error)
	id     func(T) string
	timeOf func(T) time.Time // the time that the window filters on; nil if unknown
	handle func([]T) error
}

// poll passes the feed's new items to handle, even if only some pages could be read. It advances past a window only
// when the whole window has been handled.
func (f feed[T]) poll(ctx context.Context, syncer *tenantSyncer) error {
	key := syncer.tenant.ID + "/" + f.name
	cursor, _, err := syncer.cursors.Get(syncer.cfg.Site, key)
	if err != nil {
		return err
	}
	// A new feed starts now. A new window ends now, but spans at most maxCatchUpWindow. After an interrupted read, the
	// window keeps its end, and this read stops at readEnd, where the part that was already read begins.
	windowStart := cmp.Or(cursor.Until, syncer.now)
	windowEnd := cmp.Or(cursor.WindowEnd, windowStart.Add(min(syncer.now.Sub(windowStart), maxCatchUpWindow)))
	readEnd := cmp.Or(cursor.UnreadEnd, windowEnd)
	listCtx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	items, listErr := f.list(listCtx, windowStart.Add(-f.lag), readEnd)
	// ErrTooMany means that the list exceeds the provider's limit, and that items holds only its beginning.
	tooMany := errors.Is(listErr, provider.ErrTooMany)
	if listErr != nil && !tooMany && len(items) == 0 {
		return listErr
	}
	seen := map[uint64]bool{}
	var fresh []T
	for _, item := range items {
		h := f.hash(item)
		if !cursor.Seen[h] && !seen[h] {
			fresh = append(fresh, item)
		}
		seen[h] = true
	}
	if len(fresh) > 0 {
		if err := f.handle(fresh); err != nil {
			return err
		}
	}

	unreadEnd := f.findUnreadEnd(items, windowStart.Add(-f.lag), readEnd)
	// After a list that was too long, another read is useless in two cases. If the unread part is unknown, it would
	// return the same items. If the unread part ends by windowStart, only the overlap with the previous window is left.
	cannotReadMore := tooMany && !unreadEnd.After(windowStart)
	// In every case next.Seen is the map seen itself, so the changes to seen below are stored too.
	var next feedCursor
	switch {
	case listErr == nil || cannotReadMore:
		// Advance to the next window.
		next = feedCursor{Until: windowEnd, Seen: seen}
	case unreadEnd.IsZero():
		// The read failed and the unread part is unknown, so repeat the same read next time.
		next = feedCursor{Until: windowStart, Seen: seen, UnreadEnd: cursor.UnreadEnd, WindowEnd: cursor.WindowEnd}
	default:
		// The newer part of the window was read. Continue with the older part next time.
		next = feedCursor{Until: windowStart, Seen: seen, UnreadEnd: unreadEnd, WindowEnd: windowEnd}
		for _, item := range items {
			// Forget the items that cannot be listed again: they are newer than the unread part, and older than the
			// overlap with the next window.
			if at := f.timeOf(item); at.After(unreadEnd.Add(time.Second)) &&
				at.Before(windowEnd.Add(-f.lag-time.Second)) {
				delete(seen, f.hash(item))
			}
		}
		if tooMany {
			listErr = nil // nothing is lost: the rest is read next time
		}
	}
	// If this window takes more than one read, keep the hashes from earlier reads too.
	readFailed := listErr != nil && !tooMany
	continuesLater := !next.UnreadEnd.IsZero()
	startedEarlier := !cursor.UnreadEnd.IsZero()
	if readFailed || continuesLater || startedEarlier {
		for h := range cursor.Seen {
			if len(seen) < maxSeenHashes { // beyond this limit a log may be stored twice
				seen[h] = true
			}
		}
	}
	return errors.Join(listErr, syncer.cursors.Put(key, next))
}

func (f feed[T]) hash(item T) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(f.id(item))) // writing to a hash never fails
	return h.Sum64()
}

// findUnreadEnd returns the end of the unread part of a window, if the items show that the list is ordered newest
// first. Otherwise it returns the zero time.
func (f feed[T]) findUnreadEnd(items []T, from, to time.Time) time.Time {
	newestFirst := func(a, b T) int { return f.timeOf(b).Compare(f.timeOf(a)) }
	if f.timeOf == nil || len(items) == 0 || !slices.IsSortedFunc(items, newestFirst) {
		return time.Time{}
	}
	newest := f.timeOf(items[0])
	oldest := f.timeOf(items[len(items)-1])
	unreadEnd := oldest.Add(time.Second) // the next page may have more items from the same second
	// The items must span some time to prove the order, and the result must lie inside the window.
	if !newest.After(oldest) || !unreadEnd.After(from) || !unreadEnd.Before(to) {
		return time.Time{}
	}
	return unreadEnd
}
