package logsql

import (
	"fmt"
	"strings"
	"time"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// timeWithoutZone matches a year, a month, a day or a time of day that names no zone.
var timeWithoutZone = lazyregexp.New(`^(19|2\d)\d\d(-\d\d(-\d\d(T\d\d(:\d\d(:\d\d(\.\d+)?)?)?)?)?)?$`)

// span is a part of a query, in bytes.
type span struct{ start, end int }

// timeFilter is a filter on the field _time, anywhere in a LogsQL query. Examples are _time:5m, _time:[2026-01-01,
// 2026-02-01) and _time:day_range[08:00, 18:00].
//
// start is the filter's byte offset. end and hasOffset are set only for a range in brackets. end is the position after
// the closing bracket, and hasOffset reports whether the keyword "offset", which shifts the times, follows there.
type timeFilter struct {
	start       int
	values      []span // one time or duration, or the two ends of a range
	isRecurring bool   // it is a day_range or a week_range
	end         int
	hasOffset   bool
}

// findTimeFilters returns the filters on _time in a query. It skips malformed ones, which the parser of the storage
// engine (VictoriaLogs) reports.
func findTimeFilters(query string) []timeFilter {
	if !strings.Contains(query, "_time") {
		return nil
	}
	var filters []timeFilter
	c := &cursor{src: query, tokens: tokenize(query)}
	for c.pos < len(c.tokens) {
		name := c.current()
		startsFilter := c.pos == 0 || name.spaceBefore || c.peek(-1).is("(", ")", "!", "-", "|")
		c.pos++
		if name.value() != "_time" || !startsFilter || !c.current().is(":") {
			continue
		}
		c.pos++
		if filter, ok := c.readTimeFilter(name.start); ok {
			filters = append(filters, filter)
		}
	}
	return filters
}

// readTimeFilter reads the part of a filter that follows "_time:". start is the filter's byte offset. It returns false
// if the filter is malformed.
func (c *cursor) readTimeFilter(start int) (timeFilter, bool) {
	filter := timeFilter{start: start, isRecurring: c.current().is("day_range", "week_range")}
	if filter.isRecurring {
		c.pos++
	}
	for c.current().is(">", "<", "=") {
		c.pos++
	}
	if !c.current().is("[", "(") {
		filter.values = []span{c.readTimeValue()}
		return filter, !filter.isRecurring // a day_range or week_range needs brackets
	}
	// Read the two ends of the range: the first is followed by a comma, and the second by a closing bracket.
	for _, separators := range [][]string{{","}, {"]", ")"}} {
		c.pos++ // skip the opening bracket, or the comma
		filter.values = append(filter.values, c.readTimeValue())
		if !c.current().is(separators...) {
			return filter, false
		}
	}
	filter.end = c.current().end
	filter.hasOffset = c.peek(1).is("offset")
	return filter, true
}

// readTimeValue returns the span of the next value, without its quotes.
func (c *cursor) readTimeValue() span {
	first := c.current()
	text := c.readCompound(false /* isFieldName */)
	if first.isQuoted() && len(first.text) > 1 {
		return span{first.start + 1, first.end - 1}
	}
	return span{first.start, first.start + len(text)}
}

// addChinaZone adds UTC+8 to each time filter that names no zone. Otherwise each node's engine would use the zone of
// its own machine, and one date could mean different periods on the nodes of one search. A day_range or week_range
// takes its zone as an "offset" clause.
func addChinaZone(query string) string {
	var out strings.Builder
	copied := 0
	insert := func(at int, text string) {
		out.WriteString(query[copied:at])
		out.WriteString(text)
		copied = at
	}
	for _, filter := range findTimeFilters(query) {
		if filter.isRecurring && !filter.hasOffset {
			insert(filter.end, fmt.Sprintf(" offset %ds ", chinatime.OffsetSeconds))
		}
		for _, value := range filter.values {
			if !filter.isRecurring && timeWithoutZone.MatchString(query[value.start:value.end]) {
				zoneSuffix := time.Time{}.In(chinatime.Zone()).Format("-07:00") // "+08:00"
				insert(value.end, zoneSuffix)
			}
		}
	}
	return out.String() + query[copied:]
}

// AlignTimeBuckets gives each bucket of _time that has no offset that of UTC+8, so that days begin at midnight in
// Beijing. Only the site that asks calls it. All sites that answer then use the same buckets, whatever their release.
func AlignTimeBuckets(query string) string {
	var out strings.Builder
	copied := 0
	all := newPhrase(query)
	for i, t := range all.tokens {
		pipe := all.from(i + 1)
		if !t.is("|") || !pipe.startsWith("stats", "by") {
			continue
		}
		if pipe.startsWith("stats") && !pipe.from(1).startsWith("by", "(") {
			continue // it has no groups
		}
		groups, _ := pipe.cutParentheses()
		for _, group := range groups.split(",") {
			field, bucket, _ := group.cut(":")
			if field.fieldName() != "_time" || !needsZoneOffset(bucket) {
				continue
			}
			if end := bucket.tokens[len(bucket.tokens)-1].end; end > copied {
				fmt.Fprintf(&out, "%s offset %dh", query[copied:end], chinatime.OffsetSeconds/3600)
				copied = end
			}
		}
	}
	return out.String() + query[copied:]
}

// needsZoneOffset reports whether a bucket has no offset, and begins at other times in Beijing than in UTC.
func needsZoneOffset(bucket phrase) bool {
	if len(bucket.tokens) == 0 || bucket.contains("offset") {
		return false
	}
	size, err := time.ParseDuration(bucket.text())
	return err != nil || size > 0 && chinatime.OffsetSeconds*time.Second%size != 0
}

// checkTimeRanges refuses a range that ends before it begins, because its empty answer would read as "nothing
// happened".
func checkTimeRanges(query string, now time.Time) error {
	for _, filter := range findTimeFilters(query) {
		if filter.isRecurring || len(filter.values) != 2 {
			continue
		}
		start := query[filter.values[0].start:filter.values[0].end]
		end := query[filter.values[1].start:filter.values[1].end]
		// Let the engine's parser resolve the two ends to timestamps.
		closedRange := addChinaZone(fmt.Sprintf("_time:[%q, %q]", start, end))
		parsed, err := logstorage.ParseQueryAtTimestamp(closedRange, now.UnixNano())
		if err != nil {
			continue // It only looks like a range, as in the arguments of a pipe.
		}
		if from, to := parsed.GetFilterTimeRange(); from > to {
			return &Error{
				column(query, filter.start),
				fmt.Sprintf("the time range is reversed: it starts at %s and ends at %s", start, end),
			}
		}
	}
	return nil
}
