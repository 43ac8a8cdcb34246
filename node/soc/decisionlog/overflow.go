package decisionlog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

const (
	// maxOverflowCases is the number of cases beyond which the oldest quarter is dropped.
	maxOverflowCases = 1_000_000
	maxOverflowActs  = 64  // of one case; the newest are kept
	overflowBatch    = 512 // cases
)

// overflow keeps the acts of one topic beside the ledger, so that a case keeps its state when the history evicts them.
// Each site fills its own, because each evicts by its own quotas.
type overflow struct {
	topic string
	cases *lwwstore.Collection[[]actCopy] // by home and key

	savedUpTo uint64 // the position in the history; only SaveOverflow uses it
}

// OpenOverflow makes the cases of a topic outlast the history's quota. Call it before the store runs.
func (l *Log) OpenOverflow(store *lwwstore.Store, topic string, retention time.Duration) {
	cases := lwwstore.NewCollection[[]actCopy](store, lwwstore.Options{
		Name: topic + "-overflow", MaxKeysPerOrigin: 2 * maxOverflowCases, TTL: retention, Rolling: true,
	})
	cases.Evict(maxOverflowCases, func(lwwstore.Item[[]actCopy]) lwwstore.Priority { return 0 })
	l.overflow = &overflow{topic: topic, cases: cases}
}

func overflowKeyOf(c acts.Case) string { return c.Home.String() + "/" + c.Key }

// needsOverflow reports whether the history may lack what the overflow has.
func (l *Log) needsOverflow() bool { return l.overflow != nil && l.History.Expiring.Dropped() > 0 }

func (l *Log) loadOverflow(cases []acts.Case) (map[string][]actCopy, error) {
	var keys []string
	for _, c := range cases {
		if c.Topic == l.overflow.topic {
			keys = append(keys, overflowKeyOf(c))
		}
	}
	return l.overflow.cases.GetAll(l.Lasting.Site, keys)
}

// mergeAll returns all known acts of each case.
func (l *Log) mergeAll(cases []acts.Case, history, copies [][]acts.Act) (all [][]acts.Act, err error) {
	var saved map[string][]actCopy
	if l.needsOverflow() {
		saved, err = l.loadOverflow(cases)
	}
	for i, c := range cases {
		var evicted []acts.Act
		if len(saved) > 0 && c.Topic == l.overflow.topic {
			for _, a := range saved[overflowKeyOf(c)] {
				evicted = append(evicted, acts.Act{
					ID: a.ID, Case: c, Origin: a.Origin, At: time.Unix(0, a.At).UTC(), Order: a.Order, Body: a.Body,
					Unsigned: a.Unsigned,
				})
			}
		}
		all = append(all, mergeActs(mergeActs(history[i], copies[i]), evicted))
	}
	return all, err
}

// listOverflow visits each case in the overflow, with the origin of its last act.
func (l *Log) listOverflow(each func(acts.Case, identity.Site)) error {
	return l.overflow.cases.Each(l.Lasting.Site, "", func(item lwwstore.Item[[]actCopy]) bool {
		home, key, _ := strings.Cut(item.Key, "/")
		each(acts.Case{Topic: l.overflow.topic, Home: identity.Site(home), Key: key}, item.Value[len(item.Value)-1].Origin)
		return true
	})
}

// SaveOverflow saves the cases that have changed, once half of a quota of the history is used. Calls must not be
// concurrent.
func (l *Log) SaveOverflow(ctx context.Context) error {
	quotas, err := l.History.Expiring.Quotas()
	isHalfFull := func(q acts.Quota) bool { return q.UsedBytes >= q.MaxBytes/2 }
	if err != nil || !slices.ContainsFunc(quotas, isHalfFull) && !l.needsOverflow() {
		return err
	}
	changed := map[acts.Case]bool{}
	end, err := l.History.Changes(l.overflow.savedUpTo, func(c acts.Case, _ identity.Site) {
		if c.Topic == l.overflow.topic {
			changed[c] = true
		}
	})
	if err != nil {
		return err
	}
	// Keys begin with the day, whose bundles the history then loads only once.
	cases := slices.SortedFunc(maps.Keys(changed), func(a, b acts.Case) int { return cmp.Compare(a.Key, b.Key) })
	for batch := range slices.Chunk(cases, overflowBatch) {
		if err := cmp.Or(ctx.Err(), l.saveCases(batch)); err != nil {
			return err
		}
	}
	l.overflow.savedUpTo = end
	return nil
}

func (l *Log) saveCases(cases []acts.Case) error {
	lists, err := l.Read(cases...)
	if err != nil {
		return err
	}
	saved, err := l.loadOverflow(cases)
	if err != nil {
		return err
	}
	updates := map[string][]actCopy{}
	for i, c := range cases {
		var kept []actCopy
		for _, a := range lists[i][max(0, len(lists[i])-maxOverflowActs):] {
			if len(a.Body) <= maxCopiedBodyBytes {
				kept = append(kept, actCopy{
					ID: a.ID, At: a.At.UnixNano(), Order: a.Order, Body: a.Body, Origin: a.Origin, Unsigned: a.Unsigned,
				})
			}
		}
		key := overflowKeyOf(c)
		if len(kept) > 0 && !slices.EqualFunc(kept, saved[key], func(a, b actCopy) bool { return a.ID == b.ID }) {
			updates[key] = kept
		}
	}
	if len(updates) == 0 {
		return nil
	}
	return l.overflow.cases.PutAll(updates)
}
