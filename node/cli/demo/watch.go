package demo

import (
	"context"
	"slices"
	"sync"
	"time"

	"fengsui/node/api"
)

// The three tiers at which a county's alert is seen.
const (
	tierCounty = iota
	tierCity
	tierProvince
	numTiers
)

// trackedAlert records when one alert was seen at each tier.
type trackedAlert struct {
	alert     api.Alert
	seen      [numTiers]time.Time // zero where it has not been seen
	seenCount [numTiers]int       // more than 1 means a duplicate
}

// latency returns how long after detection the alert was seen at a tier.
func (a *trackedAlert) latency(tier int) time.Duration { return a.seen[tier].Sub(a.alert.Detected) }

// watcher follows the live alert streams of the three tiers, and remembers when each alert record was seen where.
type watcher struct {
	mu      sync.Mutex
	alerts  map[string]*trackedAlert // by record ID
	order   []*trackedAlert          // in the order first seen
	counts  [numTiers]int            // records seen at each tier
	changed chan struct{}            // closed and replaced when a record is seen
}

func newWatcher() *watcher {
	return &watcher{alerts: map[string]*trackedAlert{}, changed: make(chan struct{})}
}

// tail follows the alerts of one tier until ctx ends, and calls ready once it has first connected. If its node fails,
// it resumes from the same position on another node of the site, because positions are the same on all of a site's
// nodes.
func (w *watcher) tail(ctx context.Context, tier int, nodes []*Node, ready func()) {
	after := api.TailStart
	ready = sync.OnceFunc(ready)
	for i := 0; ctx.Err() == nil; i++ {
		n := nodes[i%len(nodes)]
		// TailAlerts returns when the node stops. The error is ignored, because the loop tries the next node.
		_ = n.Client().TailAlerts(ctx, api.TailRequest{After: after}, ready, func(a api.Alert) error {
			after = a.Position
			w.record(tier, a)
			return nil
		})
		select {
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}

func (w *watcher) record(tier int, a api.Alert) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	tracked := w.alerts[a.ID]
	if tracked == nil {
		tracked = &trackedAlert{alert: a}
		w.alerts[a.ID] = tracked
		w.order = append(w.order, tracked)
	}
	tracked.seenCount[tier]++
	if tracked.seenCount[tier] == 1 {
		tracked.seen[tier] = now
		w.counts[tier]++
	}
	close(w.changed)
	w.changed = make(chan struct{})
}

// count returns how many records were seen at a tier, and a channel that is closed when that may have changed.
func (w *watcher) count(tier int) (int, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.counts[tier], w.changed
}

// wait returns when a tier has seen at least n records.
func (w *watcher) wait(ctx context.Context, tier, n int) error {
	for {
		have, changed := w.count(tier)
		if have >= n {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		}
	}
}

// alertsFrom returns copies of the tracked alerts from index i on.
func (w *watcher) alertsFrom(i int) []trackedAlert {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := make([]trackedAlert, 0, len(w.order)-i)
	for _, tracked := range w.order[i:] {
		out = append(out, *tracked)
	}
	return out
}

// quantile returns the q-quantile (0 to 1) of durations by nearest rank, 0 where there are none.
func quantile(all []time.Duration, q float64) time.Duration {
	if len(all) == 0 {
		return 0
	}
	sorted := slices.Clone(all)
	slices.Sort(sorted)
	return sorted[min(len(sorted)-1, int(q*float64(len(sorted))))]
}

// ledgerComparison is the result of comparing one county's alert records in the ledgers of the three tiers. county,
// city and province are the numbers of records in each ledger.
type ledgerComparison struct {
	county, city, province int
	lost                   int // records of the county that a tier above lacks
	duplicated             int // records whose ID or stream position occurs more than once in a ledger
	unexpected             int // records a tier above holds that the county does not
}

// compareLedgers compares the three ledgers by record ID.
func compareLedgers(county, city, province []api.AlertID) ledgerComparison {
	diff := ledgerComparison{county: len(county), city: len(city), province: len(province)}
	inCounty := map[string]bool{}
	for _, r := range county {
		inCounty[r.ID] = true
	}
	for i, ledger := range [][]api.AlertID{county, city, province} {
		isUpperTier := i != tierCounty
		ids := map[string]bool{}
		type streamPosition struct {
			origin, class string
			epoch         uint32
			seq           uint64
		}
		seenPositions := map[streamPosition]bool{}
		for _, r := range ledger {
			p := streamPosition{r.Origin, r.Class, r.Epoch, r.Seq}
			if ids[r.ID] || seenPositions[p] {
				diff.duplicated++
			}
			ids[r.ID] = true
			seenPositions[p] = true
			if isUpperTier && !inCounty[r.ID] {
				diff.unexpected++
			}
		}
		if isUpperTier {
			for id := range inCounty {
				if !ids[id] {
					diff.lost++
				}
			}
		}
	}
	return diff
}

// equal reports whether all three ledgers hold exactly the same records.
func (c ledgerComparison) equal() bool { return c.lost == 0 && c.duplicated == 0 && c.unexpected == 0 }
