package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

const pipedAggregateText = "a query with pipes computes its own result: it has no top list, histogram or further page"

// finishTimeout limits the pipes that run on the merged groups.
const finishTimeout = 5 * time.Second

// PlanStatistics marks q as grouped if it has pipes whose results must be merged from several sources. hasOtherStores
// reports whether other nodes of the asking site store events. The error says why the query cannot be answered.
func PlanStatistics(q *wire.Query, hasOtherStores bool) error {
	if !strings.ContainsAny(q.GetExpr(), "|｜") {
		return nil
	}
	isOneStore := !q.GetSubtree() && q.GetScope() == q.GetAsker() && q.GetStore() != All
	isAlerts := q.GetStore() == "" || q.GetStore() == Alerts
	isOneEngine := isOneStore && (isAlerts || !hasOtherStores)
	err := planPipes(q, isOneStore, isOneEngine, isAlerts)
	if refusal, ok := errors.AsType[*logsql.NotMergeableError](err); ok {
		refusal.IsAcrossNodes = isOneStore
	}
	return err
}

func planPipes(q *wire.Query, isOneStore, isOneEngine, isAlerts bool) error {
	expanded := logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text
	switch hasPipes := HasPipes(q.GetStore(), q.GetExpr()); {
	case hasPipes && (q.GetFigure() != nil || q.GetAfter() != nil):
		return errors.New(pipedAggregateText)
	case isOneEngine && (!hasPipes || !isAlerts):
		return nil
	case !hasPipes:
		return logsql.CheckSubquery(expanded)
	}
	_, err := groups.ParsePlan(q.GetExpr())
	switch {
	case err == nil:
		q.Grouped = true
		q.Limit = 0
	case isOneEngine:
		return nil
	case isOneStore:
		if _, rowErr := logsql.PlanRows(expanded); rowErr == nil {
			return nil
		}
	}
	return err
}

// ApplyLimit cuts the answer to a query whose limit pipe each node has applied to its own rows.
func ApplyLimit(q *wire.Query, answer *query.Answer) {
	if !HasPipes(q.GetStore(), q.GetExpr()) {
		return
	}
	if limit, err := logsql.PlanRows(logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text); err == nil && limit > 0 {
		answer.Rows = answer.Rows[:min(len(answer.Rows), limit)]
		answer.Matched = min(answer.Matched, uint64(limit))
		for _, site := range answer.Sites {
			site.Matched = min(site.Matched, uint64(limit))
		}
	}
}

// FinishStatistics turns the merged state in the answer to a grouped query into at most limit rows. As with a query that
// one engine computes, Matched becomes the number of rows in the result.
func FinishStatistics(ctx context.Context, q *wire.Query, answer *query.Answer, limit int) ([]groups.Note, error) {
	start := time.Now()
	plan, err := groups.ParsePlan(q.GetExpr())
	if err != nil {
		return nil, err
	}
	table := groups.New(plan, identity.Site(q.GetAsker()))
	if err := table.Add(answer.Figures.GetState()); err != nil {
		return nil, err
	}
	answer.Figures = nil
	answer.Rows = nil
	answer.Matched = 0
	ctx, cancel := context.WithTimeout(ctx, finishTimeout)
	defer cancel()
	err = table.Finish(ctx, func(fields []logsql.NamedValue) {
		if len(fields) == 0 { // the engine omits such a row too
			return
		}
		if len(answer.Rows) < limit {
			answer.Rows = append(answer.Rows, &wire.Row{
				Origin:  q.GetAsker(),
				Id:      rowID("", ^answer.Matched),
				Type:    TypeGroup,
				Payload: encodeRow(toRow(fields)),
			})
		}
		answer.Matched++
	})
	answer.Took += time.Since(start)
	return table.Notes(), err
}

// groupSearch computes this node's part of a grouped query.
type groupSearch struct {
	site        *Site
	plan        *logsql.Plan
	inputFields []string // the stored fields that the pipes read
	table       *groups.Table
}

func (s *Site) newGroupSearch(q *wire.Query) (*groupSearch, error) {
	plan, err := groups.ParsePlan(q.GetExpr())
	if err != nil {
		return nil, err
	}
	inputFields, err := plan.InputFields()
	if err != nil {
		return nil, err
	}
	if err := s.checkAllowedGroups(q, plan, inputFields, s.maskingFor(q)); err != nil {
		return nil, err
	}
	return &groupSearch{site: s, plan: plan, inputFields: inputFields, table: groups.New(plan, s.Records.Site())}, nil
}

// searchGroups answers a grouped query. matched is the number of rows that reach the pipe that aggregates.
func (s *Site) searchGroups(ctx context.Context, q *wire.Query) (matched uint64, _ *wire.Aggregates, err error) {
	search, err := s.newGroupSearch(q)
	if err != nil {
		return 0, nil, err
	}
	err = s.forEachStore(q, func(store string, q *wire.Query) error {
		n, err := search.collectStore(ctx, store, q)
		matched += n
		return cmp.Or(err, s.checkComplete(store))
	})
	if err != nil && !isPartial(err) {
		return 0, nil, err
	}
	return matched, &wire.Aggregates{State: search.table.State()}, err
}

// groupCopies answers a grouped query from the copies of other sites' alerts.
func (s *Site) groupCopies(ctx context.Context, q *wire.Query, ledger ledgerSearch) (*wire.Aggregates, error) {
	search, err := s.newGroupSearch(q)
	if err != nil {
		return nil, err
	}
	_, err = search.collectLedger(ctx, q, ledger)
	return &wire.Aggregates{State: search.table.State()}, err
}

func (g *groupSearch) collectStore(ctx context.Context, store string, q *wire.Query) (uint64, error) {
	var extraFilters []string
	switch store {
	case Events, Logs:
	case Alerts:
		if !g.site.mirrorCanAnswer(ctx, q) {
			return g.collectLedger(ctx, q, func(recordQuery records.Query, each func(*records.Found)) error {
				_, err := g.site.Records.Search(ctx, recordQuery, each)
				return err
			})
		}
		extraFilters = []string{g.site.alertsFilter(g.site.Records.Site())}
	default:
		return 0, unknownStoreError(store)
	}
	// The filter is checked and rewritten like that of any search. The pipes have been checked by themselves.
	search, err := g.site.newEventSearch(ctx, classOf(store), withoutPipes(q), extraFilters)
	if err != nil {
		return 0, err
	}
	run := func(pipes []string, yield func(groups.Row) error) error {
		storeQuery := search.storeQuery
		storeQuery.Query = logsql.JoinPipes(storeQuery.Query, g.withStorePipe(q, store, pipes))
		return g.site.Store.Query(ctx, search.class, storeQuery, func(r victorialogs.Row) error { return yield(r) })
	}
	return g.table.Collect(groups.Source{Run: run, Mask: g.site.groupMasker(q)})
}

// withoutPipes returns a copy of q that has only the filter of its expression.
func withoutPipes(q *wire.Query) *wire.Query {
	filterQuery := query.Clone(q)
	filterQuery.Expr, _ = logsql.SplitPipes(logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text)
	return filterQuery
}

// withStorePipe puts a pipe that sets StoreField before the others, if they need it.
func (g *groupSearch) withStorePipe(q *wire.Query, store string, pipes []string) []string {
	if q.GetStore() != All || !slices.Contains(g.inputFields, StoreField) {
		return pipes
	}
	return append([]string{fmt.Sprintf("format %q as %s", store, StoreField)}, pipes...)
}

// collectLedger computes statistics over alerts in the ledger. It reads them once, and runs the pipes in memory. Pipes
// that build texts are refused if any alert matches, because they could exhaust the node's memory.
func (g *groupSearch) collectLedger(ctx context.Context, q *wire.Query, ledger ledgerSearch) (uint64, error) {
	columns := slices.DeleteFunc(slices.Clone(g.inputFields), func(name string) bool { return isHidden(q, name) })
	recordQuery := records.Query{
		Expr:  withoutPipes(q).Expr,
		Since: timeutil.FromNanos(q.GetSince()),
		Until: timeutil.FromNanos(q.GetUntil()),
	}
	var rows [][]string
	searchErr := ledger(recordQuery, func(match *records.Found) {
		rows = append(rows, match.Values(columns))
	})
	if errors.Is(searchErr, records.ErrIncomplete) {
		searchErr = errors.Join(query.ErrTruncated, searchErr)
	} else if searchErr != nil {
		return 0, searchErr
	}
	readsAnyField := slices.ContainsFunc(g.inputFields, func(name string) bool { return strings.HasSuffix(name, "*") })
	if len(rows) > 0 && (readsAnyField || g.plan.TextPipe() != "") {
		return 0, wire.Refuse(wire.CodeUnavailable, needsMirrorText)
	}
	input := logsql.Input{Columns: columns, Feed: func(add func([]string)) error {
		for _, values := range rows {
			add(values)
		}
		return nil
	}}
	// The alerts read before the deadline still count.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
	defer cancel()
	run := func(pipes []string, yield func(groups.Row) error) error {
		var yieldErr error
		err := logsql.RunPipes(ctx, g.withStorePipe(q, Alerts, pipes), input, func(fields []logsql.NamedValue) {
			if yieldErr == nil {
				yieldErr = yield(toRow(fields))
			}
		})
		return cmp.Or(err, yieldErr)
	}
	n, err := g.table.Collect(groups.Source{Run: run, Mask: g.site.groupMasker(q)})
	return n, cmp.Or(err, searchErr)
}
