package search

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// Types of rows that are not alerts.
const (
	TypeEvent = "event" // a flat JSON object of strings
	TypeGroup = "group" // the same form, for a row that a query computed
)

// searchEvents queries the event store, restricted by extraFilters. It calls emit for each row of the requested page,
// until emit returns false. It returns the number of matches. If q.Figure is set, it also returns the aggregation that
// q.Figure requests: a histogram over time, or the most frequent values of a field.
func (s *Site) searchEvents(
	ctx context.Context, c event.Class, q *wire.Query, emit func(*wire.Row) bool, extraFilters ...string,
) (n uint64, aggregates *wire.Aggregates, err error) {
	search, err := s.newEventSearch(ctx, c, q, extraFilters)
	if err != nil {
		return 0, nil, err
	}
	search.emit = emit
	if search.parsed.Piped {
		return search.runPiped()
	}
	rows, err := search.newest()
	if err != nil {
		return 0, nil, err
	}
	for _, r := range rows {
		if !emit(r) {
			break
		}
	}
	switch aggregation := q.GetFigure(); {
	case aggregation.GetStep() > 0:
		return search.histogram(aggregation)
	case aggregation != nil:
		return search.listValues(aggregation)
	// A first page that is not full holds all matches, so no count query is needed.
	case len(rows) < int(q.GetLimit()) && q.GetAfter() == nil:
		return uint64(len(rows)), nil, nil
	}
	n, err = s.Store.Count(ctx, c, search.storeQuery)
	return n, nil, err
}

// newEventSearch checks that the caller may ask q, and rewrites it for the event store.
func (s *Site) newEventSearch(
	ctx context.Context, c event.Class, q *wire.Query, extraFilters []string,
) (*eventSearch, error) {
	if s.Store == nil {
		return nil, wire.Refuse(wire.CodeUnavailable, "it keeps no events")
	}
	// masking holds the rules that alter or omit sensitive fields for another site. It is nil for this site's queries.
	masking := s.maskingFor(q)
	// Rewrite the user's expression into the basic query language. q.Store names the data to search.
	expansion := logsql.ExpandFor(q.GetStore(), q.GetExpr())
	if expansion.Err != nil {
		return nil, expansion.Err
	}
	now := time.Now()
	// Some values are stored encrypted. encryptTerm converts a searched value to that form, so that it can be found.
	encryptTerm := s.encryptedSearchTerms(q, masking)
	parsed, err := logsql.Parse(expansion.Text, now, encryptTerm)
	if err == nil {
		err = s.checkAllowedFields(q, parsed, masking)
	}
	if err != nil {
		return nil, err
	}
	storeQuery := victorialogs.Query{
		Query:        parsed.Text,
		Start:        timeutil.FromNanos(q.GetSince()),
		End:          timeutil.FromNanos(q.GetUntil()),
		ExtraFilters: extraFilters,
	}
	// Prefer a form of the query that uses the store's word index, if there is one.
	if indexedQuery, ok := logsql.Indexed(expansion.Text, now, encryptTerm); ok {
		storeQuery.Query = indexedQuery
		storeQuery.Indexed = true
	}
	// Hidden fields are those that the caller may not see, and the store normally leaves them out. With masking they
	// are read anyway, so that their values can be masked where they occur in other fields.
	if masking == nil {
		storeQuery.HiddenFields = columns(q.GetHidden())
	}
	return &eventSearch{
		site: s, ctx: ctx, class: c, q: q, parsed: parsed, storeQuery: storeQuery,
		masking: masking, secrets: s.secretsFor(q),
	}, nil
}

// eventSearch holds the state of one query to the event store.
type eventSearch struct {
	site       *Site
	ctx        context.Context
	class      event.Class
	q          *wire.Query
	parsed     *logsql.Query
	storeQuery victorialogs.Query
	emit       func(*wire.Row) bool
	masking    *privacy.Transforms // masking rules for a query from another site; nil: no masking
	secrets    *privacy.Transforms // see Site.secretsFor
}

// runPiped runs a query with pipes in this node's engine alone, which computes the whole result. Queries that span
// sites or stores are grouped instead; see PlanStatistics.
func (s *eventSearch) runPiped() (n uint64, _ *wire.Aggregates, err error) {
	if s.q.GetFigure() != nil || s.q.GetAfter() != nil {
		return 0, nil, wire.Refuse(wire.CodeQuery, pipedAggregateText)
	}
	if s.masking != nil || s.q.GetSubtree() || s.q.GetStore() == All {
		return 0, nil, wire.Refuse(wire.CodeQuery,
			"what stands behind \"|\" is computed by one site alone: ask site by site, or for a count, top or histogram")
	}
	s.storeQuery.Query = logsql.DropEmptyRows(s.storeQuery.Query)
	if s.q.GetLimit() == 0 {
		n, err = s.site.Store.Count(s.ctx, s.class, s.storeQuery)
		return n, nil, err
	}
	// Without a limit, a query such as "* | fields x" would return the whole store. One more row shows that it is cut.
	s.storeQuery.Limit = int(s.q.GetLimit()) + 1
	_, planErr := logsql.PlanRows(s.parsed.Text)
	isOrderedByPipes := planErr != nil
	// Once emit has returned false, the remaining rows are only counted.
	wantsMore := true
	err = s.site.Store.Query(s.ctx, s.class, s.storeQuery, func(r victorialogs.Row) error {
		// Rows with equal timestamps are sorted by ID. rowID inverts the bits of the number that it is given, so pass
		// the inverted row number n. The IDs then ascend, and the rows keep their order. The node's name keeps them
		// apart from the rows that another node of the site computes.
		id := rowID(s.site.Node, ^n)
		n++
		if !wantsMore || n > uint64(s.q.GetLimit()) {
			return nil
		}
		row := &wire.Row{Origin: s.site.Records.Site().String(), Id: id, Type: TypeGroup, Payload: encodeRow(s.maskRow(r))}
		// The time lets the merge choose the newest rows of all nodes.
		if at, err := time.Parse(time.RFC3339Nano, r.Get("_time")); err == nil && !isOrderedByPipes {
			row.At = max(at.UnixNano(), 0)
		}
		wantsMore = s.emit(row)
		return nil
	})
	if err != nil || n <= uint64(s.q.GetLimit()) {
		return n, nil, err
	}
	total, err := s.site.Store.Count(s.ctx, s.class, s.storeQuery)
	return max(n, total), nil, err
}

// withoutStream is a pipe that removes the _stream field, which is never shown. Requesting that field could lose rows.
// VictoriaLogs, the store's engine, indexes a new stream's name shortly after its rows, and drops the rows whose stream
// it cannot name yet.
const withoutStream = "\n| delete _stream"

// newest returns the requested page, newest row first. If the engine's limit falls among rows with equal timestamps,
// the engine returns an arbitrary selection of them. The rows with the page's oldest timestamp are therefore queried
// again, sorted by sequence number.
func (s *eventSearch) newest() ([]*wire.Row, error) {
	remaining := int(s.q.GetLimit())
	if remaining == 0 {
		return nil, nil
	}
	var rows []*wire.Row
	storeQuery := s.storeQuery
	storeQuery.Query += withoutStream
	// A later page begins with the remaining rows that have the same timestamp as the last row of the previous page. It
	// then continues with older rows.
	if after := s.q.GetAfter(); after != nil {
		sameTime, err := s.rowsAt(after.GetAt(), after, remaining)
		if err != nil {
			return nil, err
		}
		// There is one row more if the row after came from another node or store.
		rows = sameTime[:min(len(sameTime), remaining)]
		remaining -= len(rows)
		if end := timeutil.FromNanos(after.GetAt()); storeQuery.End.IsZero() || end.Before(storeQuery.End) {
			storeQuery.End = end
		}
	}
	if remaining == 0 {
		return rows, nil
	}
	storeQuery.Limit = remaining
	p := page{limit: remaining}
	err := s.site.Store.Newest(s.ctx, s.class, storeQuery, func(r victorialogs.Row) error {
		row, err := s.convertRow(r)
		if err == nil {
			p.add(row)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	p.sortAndTrim()
	if len(p.rows) < remaining {
		return append(rows, p.rows...), nil
	}
	// The page is full, so the engine may have cut the rows with its oldest timestamp. Drop those and query them again.
	oldest := p.rows[len(p.rows)-1].At
	for len(p.rows) > 0 && p.rows[len(p.rows)-1].At == oldest {
		p.rows = p.rows[:len(p.rows)-1]
	}
	oldestRows, err := s.rowsAt(oldest, nil, remaining-len(p.rows))
	return append(append(rows, p.rows...), oldestRows...), err
}

// rowsAt returns the first rows that have the timestamp at, in descending order of their sequence numbers. If after is
// not nil, it returns only rows that follow that row.
func (s *eventSearch) rowsAt(at int64, after *wire.Row, limit int) ([]*wire.Row, error) {
	storeQuery := s.storeQuery
	storeQuery.Start = time.Unix(0, at)
	storeQuery.End = time.Unix(0, at+1)
	// Filter by sequence number only if the row after came from this site. The sequence numbers of other sites are
	// unrelated to this site's.
	if after != nil && after.GetOrigin() == s.site.Records.Site().String() {
		// The ID begins with the inverted sequence number; see rowID.
		sequence := ^binary.BigEndian.Uint64(after.GetId()[:8])
		storeQuery.ExtraFilters = append(slices.Clip(storeQuery.ExtraFilters),
			"event.sequence:<="+strconv.FormatUint(sequence, 10))
		limit++ // the row after may itself be among the results
	}
	storeQuery.Query += fmt.Sprintf("\n| sort by (event.sequence desc) | limit %d", limit) + withoutStream
	p := page{after: after, limit: limit}
	err := s.site.Store.Query(s.ctx, s.class, storeQuery, func(r victorialogs.Row) error {
		row, err := s.convertRow(r)
		if err == nil && p.wants(row) {
			p.add(row)
		}
		return err
	})
	p.sortAndTrim()
	return p.rows, err
}

func (s *eventSearch) convertRow(r victorialogs.Row) (*wire.Row, error) {
	at, err := time.Parse(time.RFC3339Nano, r.Get("_time"))
	if err != nil {
		return nil, fmt.Errorf("read the time of an event: %w", err)
	}
	sequence, _ := strconv.ParseUint(r.Get("event.sequence"), 10, 64) // a row from another program may have none
	id := rowID(r.Get(event.Node.String()), sequence)
	r = s.maskRow(r)
	if s.q.GetStore() == All {
		store := Events
		if s.class == event.ClassLog {
			store = Logs
			id[len(id)-1] ^= 0x80 // a log and a traffic event may have the same time and sequence number
		}
		r = withStoreField(r, store)
	}
	return &wire.Row{
		Origin:  s.site.Records.Site().String(),
		Id:      id,
		Type:    TypeEvent,
		At:      at.UnixNano(),
		Payload: encodeRow(r),
	}, nil
}

// encodeRow encodes a row as a flat JSON object with this program's field names. If the result is too large to send to
// another site, the longest values are truncated.
func encodeRow(r victorialogs.Row) []byte {
	b := []byte{'{'}
	for limit := wire.RecordPayloadBytesMax; ; limit /= 2 {
		// Start again after the opening brace, with half the limit each time, until the result fits.
		b = appendMembers(b[:1], r, limit)
		if len(b) < wire.RecordPayloadBytesMax {
			return append(b, '}')
		}
	}
}

// appendMembers appends a row's fields as JSON members. To bound the size of the result, limit serves both as the
// maximum number of fields and as the maximum length of each value in bytes.
func appendMembers(b []byte, r victorialogs.Row, limit int) []byte {
	for _, v := range r[:min(len(r), limit)] {
		name := v.Name
		switch {
		case name == "_time":
			name = "@timestamp"
		case name == "_msg":
			name = "message"
			if v.Text == "-" { // the engine's placeholder for an empty message
				continue
			}
		case strings.HasPrefix(name, "_stream"):
			continue
		}
		if len(b) > 1 {
			b = append(b, ',')
		}
		if len(v.Text) > limit {
			v.Text = strings.ToValidUTF8(v.Text[:limit], "") + "…"
		}
		b = jsontext.Text(append(jsontext.Text(b, name), ':'), v.Text)
	}
	return b
}

// histogram returns the number of matches, and their counts per interval of the aggregation's Step.
func (s *eventSearch) histogram(aggregation *wire.Figure) (n uint64, _ *wire.Aggregates, err error) {
	list, err := s.site.Store.Histogram(s.ctx, s.class, s.storeQuery, time.Duration(aggregation.GetStep()),
		time.Duration(aggregation.GetOffset()))
	aggregates := &wire.Aggregates{}
	for _, b := range list {
		n += b.Count
		aggregates.Steps = append(aggregates.Steps, &wire.Step{At: b.At.UnixNano(), Count: b.Count})
	}
	// Keep only as many of the newest histogram buckets (steps) as fit in a message.
	return n, newestSteps(aggregates), err
}

// listValues returns the number of matches, and the most or least frequent values of the aggregation's field. If Only
// is set, it counts just the values listed there.
func (s *eventSearch) listValues(aggregation *wire.Figure) (uint64, *wire.Aggregates, error) {
	field := logsql.Column(aggregation.GetField())
	storeQuery := s.storeQuery
	if only := aggregation.GetOnly(); len(only) > 0 {
		quoted := make([]string, len(only))
		for i, v := range only {
			quoted[i] = strconv.Quote(v)
		}
		storeQuery.ExtraFilters = append(slices.Clip(storeQuery.ExtraFilters),
			strconv.Quote(field)+":in("+strings.Join(quoted, ",")+")")
	}
	list, err := s.site.Store.ListValues(s.ctx, s.class, storeQuery, field, query.ValueLimit(aggregation),
		aggregation.GetRare())
	if err != nil {
		return 0, nil, err
	}
	counts := make(map[string]uint64, len(list.Values))
	mask := s.site.groupMasker(s.q)
	for _, m := range list.Values {
		if mask != nil {
			m.Value, _ = mask(aggregation.GetField(), m.Value)
		}
		counts[m.Value] += m.Count
	}
	aggregates := query.AggregateCounts(aggregation, counts)
	// A complete list gives the number of matches without a second scan.
	matched := list.Rows
	if list.NextCount > 0 || len(aggregation.GetOnly()) > 0 {
		matched, err = s.site.Store.Count(s.ctx, s.class, s.storeQuery)
		if err != nil {
			return 0, nil, err
		}
	}
	// Rest and Floor bound the count of any value that is not listed.
	switch {
	case list.NextCount == 0:
	case aggregation.GetRare():
		aggregates.Rest = max(matched, list.NextCount)
		query.LowerFloor(aggregates, list.NextCount)
	default:
		aggregates.Rest = max(aggregates.Rest, list.NextCount)
	}
	return matched, aggregates, nil
}
