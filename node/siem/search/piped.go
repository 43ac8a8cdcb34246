package search

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/logsql"
)

// maxPipedAlerts limits the alerts that the ledger selects for pipes in the event store.
const maxPipedAlerts = 20_000

// pipeLedgerMatches answers a query whose filter needs the ledger, and whose pipes need the event store.
func (s *Site) pipeLedgerMatches(ctx context.Context, q *wire.Query, emit func(*wire.Row) bool) (uint64, *wire.Aggregates, error) {
	if s.Mirror == nil || !s.Mirror.IsUpToDate(ctx) {
		return 0, nil, wire.Refuse(wire.CodeUnavailable, needsMirrorText)
	}
	filter, pipes := logsql.SplitPipes(logsql.ExpandFor(Alerts, q.GetExpr()).Text)
	var ids []string
	inLedger := records.Query{Expr: filter, Since: timeutil.FromNanos(q.GetSince()), Until: timeutil.FromNanos(q.GetUntil())}
	matched, err := s.Records.Search(ctx, inLedger, func(alert *records.Found) {
		if len(ids) < maxPipedAlerts {
			ids = append(ids, alert.ID.String())
		}
	})
	if matched > maxPipedAlerts || errors.Is(err, records.ErrIncomplete) {
		return 0, nil, wire.Refuse(wire.CodeQuery, "with this filter, these pipes take at most %d alerts: narrow the time range", maxPipedAlerts)
	}
	if err != nil {
		return 0, nil, err
	}
	piped := query.Clone(q)
	piped.Expr = logsql.JoinPipes("*", pipes)
	selected := fmt.Sprintf("%s:in(%s)", event.EventID, strings.Join(ids, ","))
	return s.searchEvents(ctx, event.ClassAlert, piped, emit, s.alertsFilter(s.Records.Site()), selected)
}
