package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// The fields by which the daily totals count, besides the site.
const (
	severityField = "event.severity"
	categoryField = "rule.category"
	unitField     = "rule.metadata.fengsui_unit"
)

const (
	day = 24 * time.Hour
	// defaultMinTotalsAlerts is the number of alerts from which the daily totals answer faster than the store.
	defaultMinTotalsAlerts = 200_000
	minTotalsDays          = 3
	maxTotalsDays          = 400
	// With more days that the totals lack, or more counts in one of them, the store counts the whole period at once.
	maxRecountedDays = 16
	maxCountsPerDay  = 100_000
)

// DailyTotals provides the counts of alerts that the site keeps for each day in Beijing time.
type DailyTotals interface {
	// EachDailyCount visits the counts of all sites between two midnights. Any day may lack some.
	EachDailyCount(ctx context.Context, from, to time.Time, visit func(DailyCount)) error
}

// DailyCount is the number of alerts that have the same values in the other fields.
type DailyCount struct {
	Midnight       time.Time
	Site           identity.Site
	Severity       event.Severity
	Category, Unit string
	Count          uint64
}

// daySum holds one day's part of an answer.
type daySum struct {
	all     uint64 // alerts, including those that do not match
	bySite  map[identity.Site]uint64
	byValue map[string]uint64
}

func newDaySum() *daySum {
	return &daySum{bySite: map[identity.Site]uint64{}, byValue: map[string]uint64{}}
}

// totalsSearch is a search that only tests the fields of the daily totals.
type totalsSearch struct {
	*eventSearch
	severities []event.Severity
	matched    map[identity.Site]uint64 // has the sites that are searched
	field      string                   // whose values are counted; "" for none
}

// sumTotals answers a query for counts of the sites' alerts from the daily totals, or returns nil.
func (s *eventSearch) sumTotals(sites []identity.Site) (matched map[identity.Site]uint64, _ *wire.Aggregates, _ error) {
	severities, isBySeverity := s.findSeverities()
	length := s.storeQuery.End.Sub(s.storeQuery.Start)
	isLong := length >= minTotalsDays*day && length <= maxTotalsDays*day
	if s.site.Totals == nil || !isLong || !isBySeverity || !s.isTotalsAggregation() {
		return nil, nil, nil
	}
	aggregation := s.q.GetFigure()
	t := totalsSearch{eventSearch: s, severities: severities, matched: map[identity.Site]uint64{}}
	if aggregation.GetStep() <= 0 {
		t.field = aggregation.GetField()
	}
	for _, site := range sites {
		t.matched[site] = 0
	}
	countByValue := map[string]uint64{}
	histogram := &wire.Aggregates{}
	isAnswered, err := t.eachDay(func(midnight time.Time, sum *daySum) {
		step := &wire.Step{At: midnight.UnixNano()}
		for site, count := range sum.bySite {
			t.matched[site] += count
			step.Count += count
		}
		for value, count := range sum.byValue {
			countByValue[value] += count
		}
		if step.Count > 0 {
			histogram.Steps = append(histogram.Steps, step)
		}
	})
	switch {
	case !isAnswered:
		return nil, nil, err
	case aggregation == nil:
		return t.matched, nil, nil
	case aggregation.GetStep() > 0:
		return t.matched, newestSteps(histogram), nil
	}
	return t.matched, query.AggregateCounts(aggregation, countByValue), nil
}

// eachDay visits the days that have alerts in the store, the oldest first, and reports whether it has visited all.
//
// The totals answer for a day only if they hold as many alerts as the store does, which the store tells at almost no
// cost. The store counts the other days: those that the period cuts, and those on which the two differ.
func (t *totalsSearch) eachDay(visit func(midnight time.Time, sum *daySum)) (isComplete bool, _ error) {
	from, to := t.storeQuery.Start, t.storeQuery.End
	allAlerts := victorialogs.Query{Query: t.site.nodeFilter(), Start: from, End: to}
	storedDays, err := t.site.Store.Histogram(t.ctx, t.class, allAlerts, day, -chinatime.Offset)
	var total uint64
	for _, stored := range storedDays {
		total += stored.Count
	}
	if err != nil || total < cmp.Or(t.site.minTotalsAlerts, defaultMinTotalsAlerts) {
		return false, err
	}
	sums, err := t.readTotals(midnightOf(from.Add(day-time.Nanosecond)), midnightOf(to))
	if err != nil {
		return false, err
	}
	var lacking []time.Time
	for _, stored := range storedDays {
		if sum := sums[stored.At.Unix()]; sum == nil || sum.all != stored.Count {
			lacking = append(lacking, stored.At)
		}
	}
	if len(lacking) > maxRecountedDays {
		return false, nil
	}
	for _, midnight := range lacking {
		start, end := timeutil.Later(from, midnight), timeutil.Earlier(to, midnight.Add(day))
		sum, err := t.countInStore(start, end)
		if sum == nil || err != nil {
			return false, err
		}
		sums[midnight.Unix()] = sum
	}
	for _, stored := range storedDays {
		visit(stored.At, sums[stored.At.Unix()])
	}
	return true, nil
}

func midnightOf(t time.Time) time.Time {
	return t.Add(chinatime.Offset).Truncate(day).Add(-chinatime.Offset)
}

// readTotals returns the sums of whole days, by their midnight in Unix seconds.
func (t *totalsSearch) readTotals(from, to time.Time) (map[int64]*daySum, error) {
	sums := map[int64]*daySum{}
	err := t.site.Totals.EachDailyCount(t.ctx, from, to, func(c DailyCount) {
		midnight := c.Midnight.Unix()
		if sums[midnight] == nil {
			sums[midnight] = newDaySum()
		}
		var value string
		switch {
		case t.field == categoryField:
			value = c.Category
		case t.field == unitField && c.Unit != "": // the store holds a label as a JSON list
			value = string(append(jsontext.Text([]byte("["), c.Unit), ']'))
		}
		t.addCount(sums[midnight], c.Site, c.Severity, value, c.Count)
	})
	return sums, err
}

// countInStore returns the sum of a day, or of a part of it. It returns nil if there are too many counts.
func (t *totalsSearch) countInStore(from, to time.Time) (*daySum, error) {
	fields := event.Site.String() + ", " + severityField
	if t.field != "" {
		fields += ", " + t.field
	}
	text := fmt.Sprintf("%s | stats by (%s) count() n | limit %d", t.site.nodeFilter(), fields, maxCountsPerDay+1)
	q := victorialogs.Query{Query: text, Start: from, End: to}
	sum := newDaySum()
	rows := 0
	err := t.site.Store.Query(t.ctx, t.class, q, func(row victorialogs.Row) error {
		rows++
		site := identity.Site(row.Get(event.Site.String()))
		severity, _ := strconv.ParseUint(row.Get(severityField), 10, 8) // it is absent for SeverityNone
		count, err := strconv.ParseUint(row.Get("n"), 10, 64)
		t.addCount(sum, site, event.Severity(severity), row.Get(t.field), count)
		return err
	})
	if rows > maxCountsPerDay {
		return nil, err
	}
	return sum, err
}

func (t *totalsSearch) addCount(sum *daySum, site identity.Site, severity event.Severity, value string, count uint64) {
	sum.all += count
	if _, isSearched := t.matched[site]; !isSearched || !slices.Contains(t.severities, severity) {
		return
	}
	sum.bySite[site] += count
	if value != "" {
		sum.byValue[value] += count
	}
}

// isTotalsAggregation reports whether the query wants a total, a histogram by day, or the values of a counted field.
func (s *eventSearch) isTotalsAggregation() bool {
	aggregation := s.q.GetFigure()
	if aggregation == nil {
		return true
	}
	if step := aggregation.GetStep(); step > 0 {
		startsAtMidnight := (aggregation.GetOffset()+int64(chinatime.Offset))%step == 0
		return step == int64(24*time.Hour) && startsAtMidnight
	}
	field := aggregation.GetField()
	return (field == categoryField || field == unitField) && !isHidden(s.q, field)
}

// findSeverities returns the severities that the query's filter accepts. ok is false if it tests anything else.
func (s *eventSearch) findSeverities() (severities []event.Severity, ok bool) {
	isOtherField := func(name string) bool { return name != severityField }
	hasStreamFilter := strings.Contains(s.parsed.Text, "{")
	if s.parsed.ReadsOtherFields || hasStreamFilter || slices.ContainsFunc(s.parsed.FieldNames, isOtherField) {
		return nil, false
	}
	filter, err := logsql.ParseFilter(s.parsed.Text, time.Now())
	if err != nil || isHidden(s.q, severityField) {
		return nil, false
	}
	var alert event.Event
	var row logsql.Row
	for severity := range event.SeverityCritical + 1 {
		alert.Severity = severity
		row.Set(&alert, s.site.Node)
		if filter.Match(&row) {
			severities = append(severities, severity)
		}
	}
	return severities, true
}
