package search

import (
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/alertindex"
	"fengsui/node/storage/eventstore/logsql"
)

// sumRollup answers a query for counts of the sites' alerts from the daily rollup. matched is nil if the rollup cannot
// answer it.
func (s *eventSearch) sumRollup(sites []identity.Site) (matched map[identity.Site]uint64, _ *wire.Aggregates, _ error) {
	severities, isBySeverity := s.findSeverities()
	if s.site.Rollup == nil || !isBySeverity || !s.isRollupAggregation() {
		return nil, nil, nil
	}
	days, err := s.site.Rollup.ListDays(s.ctx, s.storeQuery.Start, s.storeQuery.End)
	if days == nil {
		return nil, nil, err
	}
	matched = map[identity.Site]uint64{}
	aggregation := s.q.GetFigure()
	countByValue := map[string]uint64{}
	histogram := &wire.Aggregates{}
	for _, day := range days {
		step := &wire.Step{At: day.Midnight.UnixNano()}
		for _, site := range sites {
			count := sumCounters(day.Counters[site], severities, aggregation.GetField(), countByValue)
			matched[site] += count
			step.Count += count
		}
		if step.Count > 0 {
			histogram.Steps = append(histogram.Steps, step)
		}
	}
	switch {
	case aggregation == nil:
		return matched, nil, nil
	case aggregation.GetStep() > 0:
		return matched, newestSteps(histogram), nil
	}
	return matched, query.AggregateCounts(aggregation, countByValue), nil
}

// sumCounters returns the number of alerts with one of the severities, and adds them to the counts of the field's values.
func sumCounters(counters []alertindex.Counter, severities []event.Severity, field string, countByValue map[string]uint64) (total uint64) {
	for _, counter := range counters {
		key := counter.Key.Value()
		if !slices.Contains(severities, key.Severity) {
			continue
		}
		total += counter.Count
		if value := valueOf(key, field); value != "" {
			countByValue[value] += counter.Count
		}
	}
	return total
}

func valueOf(key alertindex.Key, field string) string {
	switch field {
	case alertindex.CategoryField:
		return key.Category
	case alertindex.UnitField:
		return key.Unit
	}
	return ""
}

// isRollupAggregation reports whether the query wants a total, a histogram by day, or the values of a rollup's field.
func (s *eventSearch) isRollupAggregation() bool {
	aggregation := s.q.GetFigure()
	if aggregation == nil {
		return true
	}
	if step := aggregation.GetStep(); step > 0 {
		startsAtMidnight := (aggregation.GetOffset()+int64(chinatime.Offset))%step == 0
		return step == int64(24*time.Hour) && startsAtMidnight
	}
	field := aggregation.GetField()
	return (field == alertindex.CategoryField || field == alertindex.UnitField) && !isHidden(s.q, field)
}

// findSeverities returns the severities that the query's filter accepts. ok is false if it tests anything else.
func (s *eventSearch) findSeverities() (severities []event.Severity, ok bool) {
	isOtherField := func(name string) bool { return name != alertindex.SeverityField }
	hasStreamFilter := strings.Contains(s.parsed.Text, "{")
	if s.parsed.ReadsOtherFields || hasStreamFilter || slices.ContainsFunc(s.parsed.FieldNames, isOtherField) {
		return nil, false
	}
	filter, err := logsql.ParseFilter(s.parsed.Text, time.Now())
	if err != nil || isHidden(s.q, alertindex.SeverityField) {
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
