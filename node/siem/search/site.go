package search

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc64"
	"slices"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// These are the stores that a query can target.
const (
	Alerts = logsql.Alerts // the default
	Events = logsql.Events // flows, transactions, files
	Logs   = logsql.Logs
	All    = query.StoreAll // the three together
)

// Site answers queries on one node of a site.
type Site struct {
	Records *records.Reader
	Store   *victorialogs.Store        // nil: this node stores no events
	Mirror  Mirror                     // nil: alerts are not copied to the event store
	Totals  DailyTotals                // nil: the event store counts all alerts itself
	Node    string                     // site/node, as the store names this node
	Seals   *privacy.Seals             // encrypts values in the store; nil: none are encrypted
	Masking func() *privacy.Transforms // masking rules for queries from other sites; nil: no masking
	Backlog func(event.Class) uint64   // number of events that the store has not accepted yet; nil: none
	// MissingLogsReason returns why the copies of some logs cannot be searched. If it is nil or returns "", all logs
	// can be searched.
	MissingLogsReason func() string
	// ListGaps returns the periods of which the store lacks events. It may be nil.
	ListGaps func(event.Class) ([]query.Gap, error)

	minTotalsAlerts uint64 // 0: defaultMinTotalsAlerts
}

// Mirror reports whether the event store has a copy of every alert in the ledger, the site's replicated primary store.
type Mirror interface {
	IsUpToDate(ctx context.Context) bool
}

// Search implements query.Searcher. It passes each row of the result to emit until emit returns false. It returns the
// number of matches and the aggregation, if the query asks for one.
func (s *Site) Search(
	ctx context.Context, q *wire.Query, emit func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	var matched uint64
	var stats *wire.Aggregates
	var err error
	switch {
	case q.GetGrouped():
		matched, stats, err = s.searchGroups(ctx, q)
	case q.GetStore() == All:
		matched, stats, err = s.searchAll(ctx, q, emit)
	default:
		matched, stats, err = s.searchStore(ctx, cmp.Or(q.GetStore(), Alerts), q, emit)
	}
	// Any other fault comes first, because it tells the caller to ask again.
	if err == nil {
		err = s.checkGaps(q)
	}
	var parseErr *logsql.Error
	var mergeErr *logsql.NotMergeableError
	var refusal *victorialogs.QueryError
	switch {
	case errors.As(err, &parseErr):
		return 0, nil, wire.Refuse(wire.CodeQuery, "%s", wire.Clip(parseErr.Error()))
	case errors.As(err, &mergeErr):
		return 0, nil, wire.Refuse(wire.CodeQuery, "%s", wire.Clip(mergeErr.Error()))
	case errors.As(err, &refusal):
		return 0, nil, wire.Refuse(wire.CodeQuery, "%s", wire.Clip(refusal.Text))
	case errors.Is(err, victorialogs.ErrDown):
		return 0, nil, wire.Refuse(wire.CodeUnavailable, "%s", victorialogs.ErrDown.Error())
	}
	return matched, stats, err
}

// searchStore is like Search for one store, which may be one of several that q asks for.
func (s *Site) searchStore(
	ctx context.Context, store string, q *wire.Query, emit func(*wire.Row) bool,
) (matched uint64, stats *wire.Aggregates, err error) {
	switch store {
	case Alerts:
		return s.searchOwnAlerts(ctx, q, emit)
	case Events, Logs:
		matched, stats, err = s.searchEvents(ctx, classOf(store), q, emit)
		return matched, stats, cmp.Or(err, s.checkComplete(store))
	}
	return 0, nil, unknownStoreError(store)
}

func unknownStoreError(store string) error {
	return wire.Refuse(wire.CodeQuery, "there is no store %q: ask %s, %s or %s", store, Alerts, Events, Logs)
}

func classOf(store string) event.Class {
	switch store {
	case Events:
		return event.ClassTraffic
	case Logs:
		return event.ClassLog
	}
	return event.ClassAlert
}

func (s *Site) searchOwnAlerts(
	ctx context.Context, q *wire.Query, emit func(*wire.Row) bool,
) (matched uint64, stats *wire.Aggregates, err error) {
	// A query for only a count or an aggregation is faster in the event store than as a scan of the ledger. Only the
	// event store runs all kinds of pipes.
	isPiped := HasPipes(q.GetStore(), q.GetExpr())
	own := s.Records.Site()
	sites := []identity.Site{own}
	if (q.GetLimit() == 0 || isPiped) && s.mirrorCanAnswer(ctx, q) {
		if isPiped {
			return s.searchEvents(ctx, event.ClassAlert, q, emit, s.alertsFilter(own))
		}
		search, err := s.newAlertSearch(ctx, q, sites)
		if err != nil {
			return 0, nil, err
		}
		bySite, stats, err := search.countAlerts(sites)
		return bySite[own], stats, err
	}
	if isPiped {
		return s.pipeLedgerMatches(ctx, q, emit)
	}
	payloadOf := (*records.Found).Payload
	if q.GetStore() == All {
		payloadOf = func(match *records.Found) []byte { return s.encodeAlertAsEvent(q, match) }
	}
	if bySite, stats, err := s.searchIndexed(ctx, q, sites, payloadOf, emit); err == nil {
		return bySite[own], stats, nil
	}
	stats, err = searchAlerts(q, emit, payloadOf, func(recordQuery records.Query, each func(*records.Found)) (err error) {
		matched, err = s.Records.Search(ctx, recordQuery, each)
		return err
	})
	return matched, stats, err
}

const needsMirrorText = "these pipes need the event store's copy of the alerts, which cannot answer this query now"

// mirrorCanAnswer reports whether the event store's copy of the alerts can stand in for the ledger.
func (s *Site) mirrorCanAnswer(ctx context.Context, q *wire.Query) bool {
	return s.Mirror != nil && !s.needsLedgerSearch(q) && s.Mirror.IsUpToDate(ctx)
}

// checkComplete returns an error if a search of a store cannot see everything that the site has accepted.
func (s *Site) checkComplete(store string) error {
	switch store {
	case Events:
		return s.checkBacklog(event.ClassTraffic)
	case Logs:
		return cmp.Or(s.checkBacklog(event.ClassLog), s.checkMissing())
	}
	return nil
}

// checkBacklog returns an error if the answer lacks events that are still waiting in the journal.
func (s *Site) checkBacklog(c event.Class) error {
	if s.Backlog == nil {
		return nil
	}
	if n := s.Backlog(c); n > 0 {
		return fmt.Errorf("%w: up to %d events are waiting to be written and were not searched", query.ErrBehind, n)
	}
	return nil
}

// page keeps the first limit rows, in the order of query.NewestFirst, of the rows added to it. after is the last row of the
// previous page, or nil on the first page.
type page struct {
	after *wire.Row
	limit int
	rows  []*wire.Row
	last  *wire.Row // last row of a full page; later rows are not needed
}

// wants reports whether a row currently belongs on the page, so that its payload is built only if needed.
func (p *page) wants(r *wire.Row) bool {
	if p.limit <= 0 {
		return false
	}
	onEarlierPage := p.after != nil && query.NewestFirst(p.after, r) >= 0
	if onEarlierPage {
		return false
	}
	return p.last == nil || query.NewestFirst(r, p.last) < 0
}

// add adds a row. Surplus rows are trimmed only once there are twice as many as needed, so that sorting is rare.
func (p *page) add(r *wire.Row) {
	p.rows = append(p.rows, r)
	if len(p.rows) >= 2*p.limit {
		p.sortAndTrim()
	}
}

func (p *page) sortAndTrim() {
	slices.SortFunc(p.rows, query.NewestFirst)
	if len(p.rows) >= p.limit && p.limit > 0 {
		p.rows = p.rows[:p.limit]
		p.last = p.rows[p.limit-1]
	}
}

// ledgerSearch calls a function for each alert in the ledger that matches a query.
type ledgerSearch func(records.Query, func(*records.Found)) error

// searchAlerts builds rows and statistics from the matches of a ledger search.
func searchAlerts(
	q *wire.Query, emit func(*wire.Row) bool, payloadOf payloadFunc, search ledgerSearch,
) (*wire.Aggregates, error) {
	p := page{after: q.GetAfter(), limit: int(q.GetLimit())}
	// GetFigure returns the query's aggregation, or nil. An aggregation with a step, the time span of one bucket, is a
	// histogram. Otherwise it lists a field's most frequent values.
	aggregation := q.GetFigure()
	countByValue := map[string]uint64{}
	countByStep := map[int64]uint64{}
	recordQuery := records.Query{
		Expr:  q.GetExpr(),
		Since: timeutil.FromNanos(q.GetSince()),
		Until: timeutil.FromNanos(q.GetUntil()),
	}
	err := search(recordQuery, func(match *records.Found) {
		row := &wire.Row{Origin: match.Origin().String(), Id: match.ID[:], Type: rowTypeOf(q, match), At: match.At}
		if p.wants(row) {
			row.Id = bytes.Clone(row.Id)
			row.Payload = payloadOf(match)
			p.add(row)
		}
		switch {
		case aggregation.GetStep() > 0:
			countByStep[stepStart(match.At, aggregation)]++
		case aggregation != nil:
			if v := match.Get(aggregation.GetField()); v != "" && !isHidden(q, aggregation.GetField()) {
				countByValue[v]++
			}
		}
	})
	if errors.Is(err, records.ErrIncomplete) {
		err = errors.Join(query.ErrTruncated, err)
	}
	p.sortAndTrim()
	for _, r := range p.rows {
		if !emit(r) {
			break
		}
	}
	switch {
	case aggregation == nil:
		return nil, err
	case aggregation.GetStep() == 0:
		return query.AggregateCounts(aggregation, countByValue), err
	}
	stats := &wire.Aggregates{}
	for at, count := range countByStep {
		stats.Steps = append(stats.Steps, &wire.Step{At: at, Count: count})
	}
	return newestSteps(stats), err
}

// rowTypeOf returns the type of an alert's row. A search of all stores returns alerts as events.
func rowTypeOf(q *wire.Query, alert *records.Found) string {
	if q.GetStore() == All {
		return TypeEvent
	}
	return alert.Type
}

// newestSteps sorts histogram steps by time, and keeps the newest ones that fit in a message.
func newestSteps(stats *wire.Aggregates) *wire.Aggregates {
	slices.SortFunc(stats.Steps, func(a, b *wire.Step) int { return cmp.Compare(a.At, b.At) })
	stats.Steps = stats.Steps[max(0, len(stats.Steps)-wire.AggregateStepsMax):]
	return stats
}

// stepStart returns the start of the histogram step that contains at.
func stepStart(at int64, aggregation *wire.Figure) int64 {
	offsetInStep := (at - aggregation.GetOffset()) % aggregation.GetStep()
	if offsetInStep < 0 {
		offsetInStep += aggregation.GetStep()
	}
	return at - offsetInStep
}

var _ query.Searcher = (*Site)(nil)

// rowID returns the ID of an event's row: the inverted sequence number, followed by the node's name or its digest. Rows
// with equal timestamps are ordered by ID, so the inversion puts the newest first.
func rowID(node string, sequence uint64) []byte {
	id := make([]byte, wire.IDBytes)
	binary.BigEndian.PutUint64(id, ^sequence)
	_, name, _ := bytes.Cut([]byte(node), []byte("/"))
	// Names such as fengsui-1 and fengsui-2 begin alike, and the merge drops rows with equal IDs.
	if copy(id[8:], name) < len(name) {
		binary.BigEndian.PutUint64(id[8:], crc64.Checksum(name, crc64.MakeTable(crc64.ISO)))
	}
	return id
}
