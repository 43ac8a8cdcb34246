package alertindex

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"
	"unique"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/victorialogs"
)

// The fields by which a Rollup counts, besides the site.
const (
	SeverityField = "event.severity"
	CategoryField = "rule.category"
	UnitField     = "rule.metadata.fengsui_unit"
)

const (
	day = 24 * time.Hour
	// rollupAlertsMin is the number of alerts from which a rollup answers faster than the store.
	rollupAlertsMin = 200_000
	rollupDaysMin   = 3
	rollupDaysMax   = 400
	// queryLoadsMax is how many days a query counts itself, so that it ends in time. Refresh counts the others.
	queryLoadsMax     = 62
	rollupCountersMax = 1_000_000
	dayCountersMax    = 100_000
	partialDaysMax    = 4
)

// Rollup caches the number of alerts in the store for each day in Beijing time, by site, severity, category and unit.
//
// Stored alerts never change, so a cached day is valid while the store has the same number of alerts for it. Every use
// checks that, which costs the store almost nothing.
type Rollup struct {
	// MinAlerts is the number of alerts below which a time range is left to the store.
	MinAlerts uint64
	// MaxCounters limits the counters of all days. The oldest days beyond it are left to the store.
	MaxCounters int

	store *victorialogs.Store
	node  string

	mu          sync.Mutex
	wholeDays   map[span]*Day
	partialDays *simplelru.LRU[span, *Day] // the ends of recent time ranges
}

// Day holds the counts of a day, or of the part of it that is in a time range. It must not be modified.
type Day struct {
	Midnight time.Time
	Counters map[identity.Site][]Counter

	size       int // the number of counters
	total      uint64
	isTooLarge bool // the counters were dropped because of a limit
}

// Counter is the number of alerts that have the same Key.
type Counter struct {
	Key   unique.Handle[Key]
	Count uint64
}

// Key holds the values by which a site's alerts are counted.
type Key struct {
	Severity       event.Severity
	Category, Unit string
}

// span is a time range within one day, in Unix nanoseconds.
type span struct{ start, end int64 }

func (s span) isWholeDay() bool { return s.end-s.start == int64(day) }

func midnightOf(t time.Time) time.Time {
	return t.Add(chinatime.Offset).Truncate(day).Add(-chinatime.Offset)
}

func splitIntoDays(from, to time.Time) (spans []span) {
	for from.Before(to) {
		end := timeutil.Earlier(midnightOf(from).Add(day), to)
		spans = append(spans, span{from.UnixNano(), end.UnixNano()})
		from = end
	}
	return spans
}

// NewRollup returns an empty Rollup of the alerts that a node (site/node) has stored.
func NewRollup(store *victorialogs.Store, node string) *Rollup {
	partialDays, _ := simplelru.NewLRU[span, *Day](partialDaysMax, nil) // it fails only for a size below 1
	return &Rollup{
		MinAlerts:   rollupAlertsMin,
		store:       store,
		node:        node,
		MaxCounters: rollupCountersMax,
		wholeDays:   map[span]*Day{},
		partialDays: partialDays,
	}
}

// ListDays returns the counts from from up to to. It returns nil if the store should count that range itself.
func (r *Rollup) ListDays(ctx context.Context, from, to time.Time) ([]*Day, error) {
	if length := to.Sub(from); length < rollupDaysMin*day || length > rollupDaysMax*day {
		return nil, nil
	}
	days, err := r.updateDays(ctx, from, to, queryLoadsMax)
	if err != nil || slices.ContainsFunc(days, func(d *Day) bool { return d.isTooLarge }) {
		return nil, err
	}
	return days, nil
}

// Refresh counts the past days ahead of the queries that need them, and forgets the oldest.
func (r *Rollup) Refresh(ctx context.Context) error {
	to := midnightOf(time.Now())
	from := to.Add(-rollupDaysMax * day)
	r.mu.Lock()
	maps.DeleteFunc(r.wholeDays, func(s span, _ *Day) bool { return s.start < from.UnixNano() })
	r.mu.Unlock()
	_, err := r.updateDays(ctx, from, to, rollupDaysMax)
	if errors.Is(err, victorialogs.ErrDown) { // the store's health check reports that
		return nil
	}
	return err
}

// updateDays returns the days of a range, after counting those that are missing or outdated. It returns nil if the
// range has too few alerts, or if more than maxLoads days would have to be counted.
func (r *Rollup) updateDays(ctx context.Context, from, to time.Time, maxLoads int) ([]*Day, error) {
	total, err := r.store.Count(ctx, event.ClassAlert, r.selectAlerts(from, to))
	if err != nil || total < r.MinAlerts {
		return nil, err
	}
	spans := splitIntoDays(from, to)
	days, cachedTotal := r.findCached(spans)
	if cachedTotal == total && !slices.Contains(days, nil) {
		return days, nil
	}
	buckets, err := r.store.Histogram(ctx, event.ClassAlert, r.selectAlerts(from, to), day, -chinatime.Offset)
	if err != nil {
		return nil, err
	}
	totalByMidnight := map[int64]uint64{}
	for _, b := range buckets {
		totalByMidnight[b.At.UnixNano()] = b.Count
	}
	var outdated []int
	for i, s := range spans {
		midnight := midnightOf(time.Unix(0, s.start))
		stored := totalByMidnight[midnight.UnixNano()]
		if days[i] != nil && days[i].total == stored {
			continue
		}
		days[i] = &Day{Midnight: midnight, total: stored}
		if stored == 0 {
			r.addDay(s, days[i])
		} else {
			outdated = append(outdated, i)
		}
	}
	if len(outdated) > maxLoads {
		return nil, nil
	}
	for _, i := range slices.Backward(outdated) { // the newest days are needed most
		if err := r.loadCounters(ctx, spans[i], days[i]); err != nil {
			return nil, err
		}
		r.addDay(spans[i], days[i])
	}
	return days, nil
}

func (r *Rollup) selectAlerts(from, to time.Time) victorialogs.Query {
	return victorialogs.Query{Query: fmt.Sprintf("{%s=%q}", event.Node, r.node), Start: from, End: to}
}

// findCached returns the cached day of each span, or nil, and the sum of their alerts.
func (r *Rollup) findCached(spans []span) (days []*Day, total uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range spans {
		d := r.wholeDays[s]
		if !s.isWholeDay() {
			d, _ = r.partialDays.Get(s)
		}
		if d != nil {
			total += d.total
		}
		days = append(days, d)
	}
	return days, total
}

// loadCounters fills a new day from the store.
func (r *Rollup) loadCounters(ctx context.Context, s span, d *Day) error {
	q := r.selectAlerts(time.Unix(0, s.start), time.Unix(0, s.end))
	q.Query += fmt.Sprintf(" | stats by (%s, %s, %s, %s) count() n | limit %d",
		event.Site, SeverityField, CategoryField, UnitField, dayCountersMax+1)
	d.Counters = map[identity.Site][]Counter{}
	var total uint64
	err := r.store.Query(ctx, event.ClassAlert, q, func(row victorialogs.Row) error {
		site := identity.Site(row.Get(event.Site.String()))
		severity, _ := strconv.ParseUint(row.Get(SeverityField), 10, 8) // it is absent for SeverityNone
		key := Key{Severity: event.Severity(severity), Category: row.Get(CategoryField), Unit: row.Get(UnitField)}
		count, err := strconv.ParseUint(row.Get("n"), 10, 64)
		d.Counters[site] = append(d.Counters[site], Counter{Key: unique.Make(key), Count: count})
		d.size++
		total += count
		return err
	})
	if d.size > dayCountersMax {
		*d = *d.withoutCounters()
	} else {
		d.total = total // alerts may have been added since the histogram
	}
	return err
}

func (d *Day) withoutCounters() *Day {
	return &Day{Midnight: d.Midnight, total: d.total, isTooLarge: true}
}

// addDay caches a day, and drops the counters of the oldest days until all are within the limit.
func (r *Rollup) addDay(s span, d *Day) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !s.isWholeDay() {
		r.partialDays.Add(s, d)
		return
	}
	r.wholeDays[s] = d
	if d.size == 0 {
		return
	}
	newestFirst := slices.SortedFunc(maps.Keys(r.wholeDays), func(a, b span) int { return cmp.Compare(b.start, a.start) })
	counters := 0
	for _, s := range newestFirst {
		cached := r.wholeDays[s]
		counters += cached.size
		if counters > r.MaxCounters && cached.size > 0 {
			r.wholeDays[s] = cached.withoutCounters()
		}
	}
}
