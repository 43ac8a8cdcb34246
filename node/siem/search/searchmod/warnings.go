package searchmod

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	fieldProbeTimeout = time.Second     // to find out whether the fields of a query exist
	labelProbeTimeout = 5 * time.Second // to find out whether a Chinese name is that of a sender's own field
	maxAbsentFields   = 5               // the most warnings about fields that the time range lacks
	everyRecord       = "*"
)

// encodeSearch checks a search, and returns the form in which it is sent to all sites.
func encodeSearch(store, expr string) (logsql.Encoded, error) {
	encoded, err := logsql.Encode(store, expr, wire.QueryExprBytesMax)
	if err != nil {
		return encoded, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	return encoded, nil
}

// resolveLabels decides which fields the Chinese names in a request mean. A name stands for a standard field, unless
// records in the time range have a field that is called so. It also resolves the names of hosts and sites, and quotes
// text that was copied from a page.
func (m *Module) resolveLabels(ctx context.Context, r *api.QueryRequest, timeout time.Duration) {
	inRange := api.QueryRequest{Store: r.Store, Scope: r.Scope, Since: r.Since, Until: r.Until}
	deadline := time.Now().Add(timeout)
	isOwnField := func(name string) bool {
		n, _ := m.countMatches(ctx, inRange, logsql.HasField(name), deadline)
		return n > 0
	}
	if phrase, ok := quotePastedText(r.Store, r.Expr); ok {
		if n, _ := m.countMatches(ctx, inRange, phrase, deadline); n > 0 {
			r.Expr = phrase
		}
	}
	r.Expr = logsql.QuoteLabels(r.Expr, isOwnField)
	r.Expr = logsql.ResolveHosts(r.Store, r.Expr, m.Hooks.LocateHosts)
	r.Expr = logsql.ResolveSites(r.Store, r.Expr, m.tree.FindSiteCodes)
	if field, isLabel := logsql.FieldOfName(r.Top); isLabel && !isOwnField(r.Top) {
		r.Top = field
	}
}

// warnings returns the reasons why a result may differ from the one intended.
func (m *Module) warnings(ctx context.Context, r *api.QueryRequest, result *api.QueryResult) []api.QueryWarning {
	until := time.Now()
	if !timedOut(result) {
		until = until.Add(fieldProbeTimeout)
	}
	// A field is lacking if no returned event has it, and a further query finds it nowhere in the scope.
	var unproven logsql.Expansion
	lacks := func(name string) bool {
		if showsField(r, result, name) {
			return false
		}
		n, ok := m.countMatches(ctx, api.QueryRequest{Store: r.Store, Scope: r.Scope}, logsql.HasField(name), until)
		if !ok && n == 0 {
			unproven.UnknownFields = append(unproven.UnknownFields, name)
		}
		return ok && n == 0
	}
	expanded := logsql.ExpandFor(r.Store, r.Expr)
	// r.Top names a field whose most frequent values were requested. If there are none, the field may not exist, so
	// check it like the fields in the query.
	if r.Top != "" && len(result.Top) == 0 && !slices.Contains(expanded.UnknownFields, r.Top) {
		expanded.UnknownFields = append(expanded.UnknownFields,
			logsql.ExpandFor(r.Store, logsql.HasField(r.Top)).UnknownFields...)
	}
	found := expanded.Warnings(lacks)
	switch {
	case expanded.Search == nil:
	case result.Matched == 0:
		// If the sites could not tell in time, the dictionary of fields decides.
		found = append(found, unproven.Warnings(nil)...)
		found = append(found, expanded.Search.ListDoubts(r.Store)...)
		if len(found) == 0 && r.After == "" {
			found = m.suggestLooserSpelling(ctx, r, expanded.Search, until)
		}
	case expanded.MayMatchWithoutFields:
		found = append(found, expanded.Search.ListLiteralStars(func(text string) bool { return showsText(result, text) })...)
	}
	var list []api.QueryWarning
	for _, w := range found {
		list = append(list, api.QueryWarning(w))
	}
	names := slices.DeleteFunc(listUnprovenFields(r, result, expanded), func(name string) bool {
		return slices.ContainsFunc(list, func(w api.QueryWarning) bool { return w.Term == name })
	})
	if len(names) == 0 {
		return list
	}
	inRange := api.QueryRequest{Store: r.Store, Scope: r.Scope}
	inRange.Since, inRange.Until = findTimeRange(r, expanded.Text)
	count := func(expr string) (uint64, bool) { return m.countMatches(ctx, inRange, expr, until) }
	return append(list, warnOfAbsentFields(names, count)...)
}

// suggestLooserSpelling returns a warning if a search that has found nothing finds something in a looser spelling.
func (m *Module) suggestLooserSpelling(
	ctx context.Context, r *api.QueryRequest, s *logsql.Search, deadline time.Time,
) []logsql.Warning {
	warning, ok := s.Loosen()
	if !ok {
		return nil
	}
	inRange := api.QueryRequest{Store: r.Store, Scope: r.Scope, Since: r.Since, Until: r.Until}
	if n, _ := m.countMatches(ctx, inRange, warning.Suggestion, deadline); n == 0 {
		return nil
	}
	return []logsql.Warning{warning}
}

// showsField reports whether the result itself shows that a field exists.
func showsField(r *api.QueryRequest, result *api.QueryResult, name string) bool {
	return r.Store == search.All && name == search.StoreField ||
		slices.ContainsFunc(result.Events, func(e api.Event) bool { return e[name] != "" })
}

// showsText reports whether a value of an event in the result contains a text.
func showsText(result *api.QueryResult, text string) bool {
	for _, event := range result.Events {
		for _, value := range event {
			if strings.Contains(value, text) {
				return true
			}
		}
	}
	return false
}

// listUnprovenFields returns the fields that a request names, unless its result shows them in its time range.
// Each costs a query, so later pages and pages of alerts, which are polled, are not checked.
func listUnprovenFields(r *api.QueryRequest, result *api.QueryResult, expanded logsql.Expansion) (names []string) {
	if r.After != "" || len(result.Rows) > 0 {
		return nil
	}
	if result.Matched == 0 || expanded.MayMatchWithoutFields {
		names = slices.Clone(expanded.Fields)
	}
	for _, name := range logsql.PipeFields(expanded.Text) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if r.Top != "" && len(result.Top) == 0 && !slices.Contains(names, r.Top) {
		names = append(names, logsql.ExpandFor(r.Store, logsql.HasField(r.Top)).Fields...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return showsField(r, result, name) })
}

// findTimeRange returns the time range of a request, narrowed by the _time filters of its expression.
func findTimeRange(r *api.QueryRequest, expr string) (since, until time.Time) {
	since, until = r.Since, r.Until
	parsed, err := logsql.Parse(expr, time.Now(), nil)
	if err != nil {
		return since, until
	}
	if from := time.Unix(0, parsed.From); parsed.From > 0 && from.After(since) {
		since = from
	}
	if to := time.Unix(0, parsed.To).Add(1); parsed.To < math.MaxInt64 && (until.IsZero() || to.Before(until)) {
		until = to
	}
	return since, until
}

// warnOfAbsentFields returns a warning for each of the fields that no record in a time range has. count counts the
// records in that range which match an expression, and reports whether it is sure.
func warnOfAbsentFields(names []string, count func(expr string) (uint64, bool)) (list []api.QueryWarning) {
	for _, name := range names {
		if n, ok := count(logsql.HasField(name)); ok && n == 0 {
			text := fmt.Sprintf("no record in this time range has the field %q", name)
			list = append(list, api.QueryWarning{Code: "unknown_field", Term: name, Text: text})
		}
		if len(list) == maxAbsentFields {
			break
		}
	}
	if len(list) == 0 {
		return nil
	}
	// An empty range lacks every field, which says nothing about the query.
	if n, _ := count(everyRecord); n == 0 {
		return nil
	}
	return list
}

// countMatches counts the records in the store, scope and time range of probe that match expr, or stops at one.
// It queries with the caller's rights, and reports whether every site has answered in full before the deadline.
func (m *Module) countMatches(
	ctx context.Context, probe api.QueryRequest, expr string, deadline time.Time,
) (n uint64, ok bool) {
	probe.Expr = limitProbe(&probe, expr)
	probe.Count = true
	probe.Deadline = time.Until(deadline)
	if probe.Deadline < time.Millisecond {
		return 0, false
	}
	found, err := m.runQuery(ctx, probe)
	return found.Matched, err == nil && found.HasSearchedAllHeld()
}

// limitProbe makes a search of only this site's events or logs stop at the first match. All records are simply counted:
// that is cheap, and [search.Limits] refuses a pipe without a filter over a long range.
func limitProbe(probe *api.QueryRequest, expr string) string {
	isLocal := probe.Scope == "" || probe.Scope == "site"
	if isLocal && (probe.Store == search.Events || probe.Store == search.Logs) && expr != everyRecord {
		return expr + " | limit 1"
	}
	return expr
}
