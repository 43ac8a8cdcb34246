package search

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// StoreField names the store that a row came from, in a search of All.
const StoreField = logsql.StoreField

// forEachStore calls search for each store of this node that q covers, with the query for that store. It goes on after
// a store that answers only in part, and then returns that error.
func (s *Site) forEachStore(q *wire.Query, search func(store string, q *wire.Query) error) error {
	if q.GetStore() != All {
		return search(cmp.Or(q.GetStore(), Alerts), q)
	}
	var stores []string
	if !q.GetNodeLocal() {
		stores = append(stores, Alerts)
	}
	if s.Store != nil {
		stores = append(stores, Events, Logs)
	}
	var partial error
	for _, store := range stores {
		storeQuery := query.Clone(q)
		storeQuery.Expr = logsql.ExpandPart(store, q.GetExpr())
		switch err := search(store, storeQuery); {
		case errors.Is(err, victorialogs.ErrDown):
			partial = cmp.Or(partial, error(missingError(victorialogs.ErrDown.Error())))
		case isPartial(err):
			partial = cmp.Or(partial, err)
		case err != nil:
			return err
		}
	}
	return partial
}

// isPartial reports whether a search that ended with err may still have found something.
func isPartial(err error) bool {
	return errors.Is(err, query.ErrBehind) || errors.Is(err, query.ErrTruncated) ||
		errors.Is(err, context.DeadlineExceeded)
}

// searchAll searches the three stores, and merges their rows and aggregates. Alerts are returned as events, so that
// all rows form one list.
func (s *Site) searchAll(
	ctx context.Context, q *wire.Query, emit func(*wire.Row) bool,
) (matched uint64, stats *wire.Aggregates, err error) {
	const storeCount = 3
	newest := page{limit: int(q.GetLimit())}
	var parts []*wire.Aggregates
	listsStores := q.GetFigure().GetField() == StoreField
	err = s.forEachStore(q, func(store string, storeQuery *wire.Query) error {
		switch minCount := q.GetFigure().GetLeast(); {
		case listsStores:
			storeQuery.Figure = nil
		case minCount > 0:
			storeQuery.Figure.Least = max(1, minCount/storeCount) // a value's rows may be spread over the stores
		}
		n, part, err := s.searchStore(ctx, store, storeQuery, func(r *wire.Row) bool {
			newest.add(r)
			return true
		})
		if listsStores && n > 0 {
			part = query.AggregateCounts(q.Figure, map[string]uint64{store: n})
		}
		matched += n
		parts = append(parts, part)
		return err
	})
	if err != nil && !isPartial(err) {
		return 0, nil, err
	}
	newest.sortAndTrim()
	for _, r := range newest.rows {
		if !emit(r) {
			break
		}
	}
	if q.GetFigure() != nil {
		stats = query.MergeAggregates(q.Figure, parts)
	}
	return matched, stats, err
}

// withStoreField puts StoreField first in a row, in place of a field of that name that the event may have.
func withStoreField(r victorialogs.Row, store string) victorialogs.Row {
	r = slices.DeleteFunc(r, func(v victorialogs.Value) bool { return v.Name == StoreField })
	return slices.Insert(r, 0, victorialogs.Value{Name: StoreField, Text: store})
}

// encodeAlertAsEvent returns an alert as the payload of a TypeEvent row, masked like one.
func (s *Site) encodeAlertAsEvent(q *wire.Query, match *records.Found) []byte {
	row := toRow(match.Fields())
	search := eventSearch{site: s, q: q, masking: s.maskingFor(q)}
	row = slices.DeleteFunc(search.maskRow(row), func(v victorialogs.Value) bool {
		return v.Text == "" || isHidden(q, v.Name)
	})
	return encodeRow(withStoreField(row, Alerts))
}

func toRow(fields []logsql.NamedValue) victorialogs.Row {
	row := make(victorialogs.Row, len(fields))
	for i, f := range fields {
		row[i] = victorialogs.Value{Name: f.Name, Text: f.Value}
	}
	return row
}
