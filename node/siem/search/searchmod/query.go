package searchmod

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/module"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/search"
)

// localSearcher returns the searcher with which this node answers queries for its own site. The searcher's Seals field
// holds the encryption of values in the event store. Its Masking field supplies the rules that mask personal data in
// answers to other sites.
func (m *Module) localSearcher() *search.Site {
	s := &search.Site{
		Records: m.records.Reader,
		Store:   m.events.Store,
		Node:    m.Site.String() + "/" + m.Config.Node,
		Seals:   m.masking.Seals,
		Masking: m.masking.Answers,
	}
	// The pump moves events from the on-disk journal into the event store. Its StalledCount method counts the events
	// that the store has not accepted yet. MissingLogs explains why some logs cannot be searched.
	if m.events.Pump != nil {
		s.Backlog = m.events.Pump.StalledCount
		s.MissingLogsReason = m.events.MissingLogs
		s.ListGaps = m.events.ListGaps
	}
	// The alert index copies alerts from the ledger (the site's replicated database) into the event store. The searcher
	// asks the index, through its Mirror field, whether that copy is complete.
	if m.events.Index != nil {
		s.Mirror = m.events.Index
		s.Totals = m.Hooks.DailyTotals
	}
	return s
}

// limitsFor returns a caller's query limits, and the key under which its concurrent queries are counted.
func limitsFor(c *api.Caller) (search.Limits, string) {
	switch {
	case c == nil:
		return search.InteractiveLimits(), ""
	case c.Session == nil: // the node's operator on the local socket, identified by the Unix user ID
		return search.InteractiveLimits(), "uid " + strconv.Itoa(c.UID)
	case c.Session.TokenName != "":
		return search.ProgramLimits(), c.Session.Account.Name + " " + c.Session.TokenName
	}
	return search.InteractiveLimits(), c.Session.Account.Name
}

// Query runs a query on this site, or on the part of the tree of sites that the request's scope selects. A search of
// raw logs is recorded in the audit trail.
func (m *Module) Query(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	if searchesLogs(r.Store) {
		m.AuditSearch(ctx, "searched for", &r)
	}
	typed := r.Expr
	// The names may take half of the search's time, and what they take is lost to it.
	started := time.Now()
	m.resolveLabels(ctx, &r, min(labelProbeTimeout, cmp.Or(r.Deadline, api.DefaultQueryTimeout)/2))
	r.Deadline -= min(time.Since(started), r.Deadline/2)
	out, err := m.runQuery(ctx, r)
	if err != nil {
		// resolveLabels may have moved the position of a mistake.
		_, typedErr := encodeSearch(r.Store, typed)
		return out, cmp.Or(typedErr, err)
	}
	out.Warnings = m.warnings(ctx, &r, &out)
	return out, nil
}

func searchesLogs(store string) bool { return store == search.Logs || store == search.All }

// Ask sends a query to the sites in its scope. Sites upload their alerts to their ancestors, so if a site below cannot
// answer, Ask searches this site's copies of that site's alerts instead.
func (m *Module) Ask(ctx context.Context, q *wire.Query) (*query.Answer, error) {
	return m.tree.Hub.AskWithCopies(ctx, q, m.localSearcher())
}

// runQuery runs a query without auditing it. With r.Strict, a partial answer is an error.
func (m *Module) runQuery(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	out, err := m.runQueryWith(ctx, r, m.Ask)
	if err == nil && r.Strict {
		err = incompleteError(&out)
	}
	return out, err
}

const deadlineAdvice = "the search ran out of time: narrow the time range, or raise --deadline (deadline_ns in the API; up to 30s for users and 5s for API tokens)"

// timedOut reports whether the deadline cut any site's answer short.
func timedOut(r *api.QueryResult) bool {
	return slices.ContainsFunc(r.Sites, func(s api.SiteAnswer) bool { return s.TimedOut })
}

// incompleteError returns an error that names the first sites that did not answer in full, or nil if all did.
func incompleteError(r *api.QueryResult) error {
	const namedMax = 5
	var missing []string
	for _, s := range r.Sites {
		if s.Status != "answered" {
			missing = append(missing, s.Site+" "+s.Status)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	hint := "ask again later, or defer the query"
	if timedOut(r) {
		hint = deadlineAdvice
	}
	if r.HasSearchedAllHeld() {
		first := r.Sites[slices.IndexFunc(r.Sites, func(s api.SiteAnswer) bool { return len(s.Gaps) > 0 })]
		hint = fmt.Sprintf("asking again finds no more, because at %s %v", first.Site, first.Reason)
	}
	return api.Problemf(api.CodeIncomplete, hint, "the answer is partial: %d of %d sites did not answer in full (%s)",
		len(missing), len(r.Sites), strings.Join(missing[:min(len(missing), namedMax)], ", "))
}

// runQueryWith applies the caller's limits to a request, converts it to a wire query, and runs that with ask.
func (m *Module) runQueryWith(
	ctx context.Context,
	r api.QueryRequest,
	ask func(context.Context, *wire.Query) (*query.Answer, error),
) (api.QueryResult, error) {
	limits, callerKey := limitsFor(api.CallerOf(ctx))
	return m.runLimitedQuery(ctx, r, limits, callerKey, ask)
}

func (m *Module) runLimitedQuery(
	ctx context.Context, r api.QueryRequest, limits search.Limits, callerKey string,
	ask func(context.Context, *wire.Query) (*query.Answer, error),
) (api.QueryResult, error) {
	encoded, err := encodeSearch(r.Store, r.Expr)
	if err != nil {
		return api.QueryResult{}, err
	}
	release, ok := m.concurrency.Acquire(callerKey, limits.Concurrent)
	if !ok {
		return api.QueryResult{}, api.Problemf(api.CodeBusy, "wait for those queries to finish",
			"%d queries are already running", limits.Concurrent)
	}
	defer release()
	r.Deadline = min(r.Deadline, limits.Deadline)
	r.Limit = min(r.Limit, limits.Rows)
	q := &wire.Query{
		Asker:       m.Site.String(),
		Expr:        encoded.Text,
		Scope:       m.Site.String(),
		Limit:       uint32(r.Limit),
		BudgetBytes: wire.QueryBytesMax,
		User:        m.ActorName(ctx),
		RemainingMs: uint32(r.Deadline.Milliseconds()),
		Store:       r.Store,
		Since:       timeutil.ToNanos(r.Since),
		Until:       timeutil.ToNanos(r.Until),
		Figure:      aggregateOf(r),
		Hidden:      hiddenFields(api.CallerOf(ctx)), // fields that the caller may neither read nor query
	}
	// An aggregation (which the wire format calls a Figure) or a count needs no rows.
	if q.Figure != nil || r.Count {
		q.Limit = 0
	}
	// The default scope, "" or "site", is this site alone, which q already selects.
	switch r.Scope {
	case "", "site":
	case "subtree":
		q.Subtree = true
	default:
		// A site code selects that site and all below it, or with a trailing "!" that site alone.
		code, siteOnly := strings.CutSuffix(r.Scope, "!")
		site, err := identity.ParseSite(code)
		if err != nil {
			return api.QueryResult{}, api.Problemf(api.CodeBadRequest, "write site, subtree, or the code of a site",
				"scope: %v", err)
		}
		q.Scope = site.String()
		q.Subtree = !siteOnly
	}
	if r.After != "" {
		after, err := parseRowCursor(r.After)
		if err != nil {
			return api.QueryResult{}, api.Problemf(api.CodeBadRequest, "use the \"next\" of the page before",
				"after: %v", err)
		}
		q.After = after
	}
	if err := limits.Check(q, time.Now()); err != nil {
		return api.QueryResult{}, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	rowLimit := int(q.Limit)
	hasOtherStores := m.tree.Hub.HasOtherStores()
	if err := search.PlanStatistics(q, hasOtherStores); err != nil {
		return api.QueryResult{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	id, err := module.NewID()
	if err != nil {
		return api.QueryResult{}, err
	}
	q.Id = id[:]
	answer, err := ask(ctx, q)
	// A CodeUnavailable refusal means that the event store is down. It must not be reported as a ledger problem,
	// because a query does not depend on the ledger's quorum.
	if refusal := new(wire.Error); errors.As(err, &refusal) && refusal.Code == wire.CodeUnavailable {
		return api.QueryResult{}, api.Problemf(api.CodeUnavailable,
			"look at: fengsui node status, fengsui store verify", "%s", refusal.Text)
	}
	if err != nil {
		return api.QueryResult{}, api.LedgerProblem(err)
	}
	if !q.Grouped {
		if hasOtherStores {
			search.ApplyLimit(q, answer)
		}
		out := resultOf(answer, q)
		out.Reading = encoded.Reading
		return out, nil
	}
	notes, err := search.FinishStatistics(ctx, q, answer, rowLimit)
	if err != nil {
		return api.QueryResult{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	out := resultOf(answer, q)
	out.Reading = encoded.Reading
	addNotes(&out, statisticsNotes(notes)...)
	return out, nil
}

// aggregateOf returns the aggregation that a request asks for, or nil if it asks for rows. Step asks for counts per
// interval of time, and Top for the most frequent values of a field. Offset shifts the intervals from midnight UTC.
func aggregateOf(r api.QueryRequest) *wire.Figure {
	switch {
	case r.Step > 0:
		return &wire.Figure{Step: int64(r.Step), Offset: int64(r.Offset)}
	case r.Top != "":
		// To produce the top N values, each site reports ten times N candidates. N is capped so that those candidates
		// do not exceed AggregateValuesMax.
		return &wire.Figure{Field: r.Top, Top: uint32(min(r.Limit, wire.AggregateValuesMax/10)), Rare: r.Rare}
	}
	return nil
}

// rowCursor encodes a row's position as the API's paging cursor. parseRowCursor decodes it.
func rowCursor(r *wire.Row) string {
	return fmt.Sprintf("%d.%s.%x", r.GetAt(), r.GetOrigin(), r.GetId())
}

func parseRowCursor(s string) (*wire.Row, error) {
	at, rest, _ := strings.Cut(s, ".")
	origin, id, _ := strings.Cut(rest, ".")
	r := &wire.Row{Origin: origin, Type: search.TypeEvent}
	var err error
	r.At, err = strconv.ParseInt(at, 10, 64)
	if err == nil {
		r.Id, err = hex.DecodeString(id)
	}
	if err == nil {
		err = r.Check()
	}
	if err != nil {
		return nil, fmt.Errorf("%q is not a valid page cursor: %w", s, err)
	}
	return r, nil
}

// resultOf converts the answer to query q into its API form. In the answer, Rows holds alerts, events or groups, and
// Figures holds the results of an aggregation. In the API form, events and groups go to Events, and only alerts go to
// Rows. A group is a row that the query has computed, rather than a stored event.
func resultOf(answer *query.Answer, q *wire.Query) api.QueryResult {
	statusNames := map[wire.Completeness]string{
		wire.Answered: "answered",
		wire.Partial:  "partial", // the site answered, but did not search all its records
		wire.Late:     "late",    // the site did not answer before the deadline
		wire.Offline:  "offline",
		wire.Refused:  "refused",
	}
	out := api.QueryResult{
		ID:        hex.EncodeToString(answer.ID[:]),
		Rows:      []api.Alert{},
		Matched:   answer.Matched,
		Complete:  answer.Complete(),
		Sites:     []api.SiteAnswer{},
		Elapsed:   answer.Took,
		Truncated: answer.Matched > uint64(len(answer.Rows)),
	}
	for _, r := range answer.Rows {
		if r.GetType() == search.TypeEvent || r.GetType() == search.TypeGroup {
			var e api.Event
			// Skip a payload that is not an event, which a site with a newer release may send.
			if json.Unmarshal(r.GetPayload(), &e) == nil && e != nil {
				if r.GetType() == search.TypeEvent {
					e["fengsui.site"] = r.GetOrigin()
				}
				out.Events = append(out.Events, e)
			}
		} else if row, ok := alertcodec.QueryRow(r); ok {
			out.Rows = append(out.Rows, row)
		}
	}
	// A query for the alerts of a subtree has no next page, because its row limit is divided among the sites. Queries
	// for a single site can be paged, and so can all queries for events or logs.
	pageable := !q.GetSubtree() || q.GetStore() == search.Events || searchesLogs(q.GetStore())
	n := len(answer.Rows)
	isFullPage := n > 0 && n >= int(q.GetLimit())
	if pageable && isFullPage && answer.Rows[n-1].GetType() != search.TypeGroup {
		out.Next = rowCursor(answer.Rows[n-1])
	}
	// Each site reports only its own most frequent values, so a value's true count lies between Count and Count+More.
	for _, v := range answer.Figures.GetValues() {
		out.Top = append(out.Top, api.ValueCount{Value: v.GetValue(), Count: v.GetCount(), More: v.GetMore()})
	}
	for _, s := range answer.Figures.GetSteps() {
		out.Steps = append(out.Steps, api.StepCount{At: time.Unix(0, s.GetAt()).UTC(), Count: s.GetCount()})
	}
	for _, s := range answer.Sites {
		copied, fromCopy := answer.Copied[identity.Site(s.GetSite())]
		out.Sites = append(out.Sites, api.SiteAnswer{
			Site:     s.GetSite(),
			Status:   statusNames[s.GetCompleteness()],
			Rows:     s.GetMatched(),
			Elapsed:  time.Duration(s.GetTookMs()) * time.Millisecond,
			Reason:   s.GetText(),
			FromCopy: fromCopy,
			CopyRows: copied,
			TimedOut: s.GetCode() == wire.CodeDeadline, // the status may be "partial" or "late"
			Gaps:     listGaps(s),
		})
	}
	addNotes(&out, answerNotes(answer, q)...)
	return out
}

func listGaps(s *wire.SiteAnswer) (gaps []api.StoreGap) {
	for _, g := range query.ListGaps(s) {
		gaps = append(gaps, api.StoreGap(g))
	}
	return gaps
}

// accountOf returns the caller's account number, or 0 for the command line.
func accountOf(ctx context.Context) uint32 {
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		return c.Session.Account.Number
	}
	return 0
}
