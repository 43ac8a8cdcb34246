package search

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/records"
	"fengsui/node/storage/victorialogs"
)

const (
	// scannedAlertsMax is the number of alerts in a time range up to which a search reads them all from the ledger.
	scannedAlertsMax = 10_000
	// tiedAlertsMax limits the alerts that findPage sorts besides those of the page, because they have the same time.
	tiedAlertsMax = 10_000
)

// errNeedsScan means that the event store cannot select the rows of a query, so the ledger has to be scanned.
var errNeedsScan = errors.New("the ledger has to be scanned")

// payloadFunc returns the payload of an alert's row.
type payloadFunc func(*records.Found) []byte

// searchIndexed answers a query for rows over a time range with many alerts. The event store counts the matches and
// selects the newest, and only those are read from the ledger. After an error, no row has been emitted.
func (s *Site) searchIndexed(
	ctx context.Context, q *wire.Query, sites []identity.Site, payloadOf payloadFunc, emit func(*wire.Row) bool,
) (matched map[identity.Site]uint64, stats *wire.Aggregates, err error) {
	if q.GetLimit() == 0 || q.GetSince() == 0 || s.Mirror == nil || !s.isWorthIndex(ctx, q) || !s.mirrorCanAnswer(ctx, q) {
		return nil, nil, errNeedsScan
	}
	search, err := s.newAlertSearch(ctx, q, sites)
	if err != nil {
		return nil, nil, err
	}
	// In the store, this field names the node that stored an alert, and not the one that raised it.
	if search.parsed.Piped || slices.Contains(search.parsed.FieldNames, event.Node.String()) {
		return nil, nil, errNeedsScan
	}
	rows, numbers, err := search.findPage()
	if err != nil {
		return nil, nil, err
	}
	if err := search.readPayloads(rows, numbers, payloadOf); err != nil {
		return nil, nil, err
	}
	matched, stats, err = search.countAlerts(sites)
	if err != nil {
		return nil, nil, err
	}
	for _, row := range rows {
		if !emit(row) {
			break
		}
	}
	return matched, stats, nil
}

// isWorthIndex reports whether the query's time range has too many alerts to scan, and the store has all of that range.
func (s *Site) isWorthIndex(ctx context.Context, q *wire.Query) bool {
	since := timeutil.FromNanos(q.GetSince())
	inRange := victorialogs.Query{Query: s.nodeFilter(), Start: since, End: timeutil.FromNanos(q.GetUntil())}
	count, err := s.Store.Count(ctx, event.ClassAlert, inRange)
	if err != nil || count <= scannedAlertsMax {
		return false
	}
	// The store may keep fewer days than the ledger. It drops the oldest first.
	count, err = s.Store.Count(ctx, event.ClassAlert, victorialogs.Query{Query: s.nodeFilter() + " | limit 1", End: since})
	return err == nil && count > 0
}

// findPage returns the rows of the requested page without their payloads, and the ledger's number for each row.
func (s *eventSearch) findPage() ([]*wire.Row, map[*wire.Row]uint64, error) {
	limit := int(s.q.GetLimit())
	storeQuery := s.storeQuery
	start, err := s.findPageStart()
	if err != nil {
		return nil, nil, err
	}
	storeQuery.Start = start
	if after := s.q.GetAfter(); after != nil {
		storeQuery.End = timeutil.Earlier(storeQuery.End, time.Unix(0, after.GetAt()+1))
	}
	storeQuery.Query += fmt.Sprintf("\n| fields _time, event.sequence, %s, %s | limit %d", event.EventID, event.Site,
		limit+tiedAlertsMax)
	p := page{after: s.q.GetAfter(), limit: limit}
	numbers := map[*wire.Row]uint64{}
	err = s.site.Store.Query(s.ctx, s.class, storeQuery, func(r victorialogs.Row) error {
		at, timeErr := time.Parse(time.RFC3339Nano, r.Get("_time"))
		id, idErr := journal.ParseID(r.Get(event.EventID.String()))
		number, numberErr := strconv.ParseUint(r.Get("event.sequence"), 10, 64)
		row := &wire.Row{Origin: r.Get(event.Site.String()), Id: id[:], At: at.UnixNano()}
		numbers[row] = number
		if p.wants(row) {
			p.add(row)
		}
		return errors.Join(timeErr, idErr, numberErr)
	})
	if err == nil && len(numbers) == limit+tiedAlertsMax {
		err = errNeedsScan
	}
	p.sortAndTrim()
	return p.rows, numbers, err
}

// findPageStart returns a time that no row of the requested page is older than.
func (s *eventSearch) findPageStart() (start time.Time, err error) {
	storeQuery := s.storeQuery
	storeQuery.Query += "\n| fields _time"
	storeQuery.Limit = int(s.q.GetLimit())
	if after := s.q.GetAfter(); after != nil {
		storeQuery.End = timeutil.Earlier(storeQuery.End, time.Unix(0, after.GetAt()))
	}
	count := 0
	err = s.site.Store.Newest(s.ctx, s.class, storeQuery, func(r victorialogs.Row) error {
		at, err := time.Parse(time.RFC3339Nano, r.Get("_time"))
		start = timeutil.Earlier(start, at)
		count++
		return err
	})
	if count < storeQuery.Limit {
		return storeQuery.Start, err
	}
	return start, err
}

// readPayloads completes rows from the ledger.
func (s *eventSearch) readPayloads(rows []*wire.Row, numbers map[*wire.Row]uint64, payloadOf payloadFunc) error {
	unread := map[uint64]*wire.Row{}
	for _, row := range rows {
		unread[numbers[row]] = row
	}
	read := 0
	err := s.site.Records.EachNumbered(s.ctx, slices.Collect(maps.Keys(unread)), func(number uint64, alert *records.Found) {
		if row := unread[number]; bytes.Equal(row.Id, alert.ID[:]) {
			row.Type = rowTypeOf(s.q, alert)
			row.Payload = payloadOf(alert)
			read++
		}
	})
	// An alert may have expired from the ledger, or have another number since a restore.
	if err == nil && read < len(rows) {
		return errNeedsScan
	}
	return err
}
