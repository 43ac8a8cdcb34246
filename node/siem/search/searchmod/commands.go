package searchmod

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/uservalue"
	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/infra/eventexport"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search"
)

// queryCommand returns the command `fengsui query`. Sites (installations) form a tree, and a query may span a subtree.
func queryCommand() command.Command {
	return command.Command{
		Name: "query",
		Args: "QUERY [--in alerts|events|logs|all] [--scope site|subtree|SITE] " +
			"[--count | --top FIELD | --rare FIELD | --each 1h] [--strict | --partial] [--format csv|jsonl|parquet | --json]",
		Summary: "search alerts, flows and logs of this site and those below it, and see who answered",
		Help: `QUERY is LogsQL: a word is searched for everywhere, 'source.ip:=10.0.0.7 destination.port:>1024' in fields (docs/fields.md lists them),
'*' matches all. docs/en/search.md explains it with examples. Comparisons such as 'severity=1 src_ip=10.0.0.0/8' may be mixed in.
--explain shows how the query was read, as an empty result does by itself.
--in chooses what is searched: alerts, events (flows, transactions, files), logs, or all three together. Without it, a table
shows all three if no alert matches. Other output has only alerts.

Rows go to standard output, the newest first. Which sites answered, were late or were offline goes to standard error (with --json both are in one
object; -o prints the rows). Instead of rows, --count gives their number, --top the most frequent values of a field,
--rare the least frequent ones, and --each the number per time interval. A query of one store of this site may continue after "|" with any
computation. The pipes stats, top and uniq also work across sites and stores; notes on standard error say what is approximate.
--format writes rows for other programs (with --all, every page), with personal data masked
by the site's rules for exports. Add --excel to a CSV that a spreadsheet will open: it gets a byte order mark,
Chinese headings and Beijing time.

Passwords, names, telephone numbers and the like are encrypted and shown as "<sealed_…>"; equal values look the same. --clear decrypts them, if you
have the permission and give --reason. --saved NAME runs a saved search (fengsui search save). --limit is the number of rows (100) or values (10), and
--zone the time zone to show (default: Beijing time).

For a site that is offline, late or restored, its alerts are taken from the copy that this site holds, and the list of sites says so. A partial
answer is printed, and the exit code is 1 unless the output goes to a terminal. --strict gives 1 there too, and --partial never.

With --defer 24h the query stays open that long for offline sites, and their answers are added (fengsui deferred show).

    fengsui query 'Failed password' --in logs --since 1h --top source.ip --scope subtree` + command.NodeFlagsHelp,
		Run: runQuery,
	}
}

// queryFlags holds the command-line flags of a query. deadline is how long to wait for the sites before showing a
// partial result. deferFor (--defer) keeps the query open for that long, so that offline sites can answer later. step
// (--each) counts the matches in each interval of that length. reason is recorded in the audit trail.
type queryFlags struct {
	*command.Flags
	since, until                        *time.Time
	storeName, scope, top, zone, format *string
	rare                                *string
	reason, saved                       *string
	deadline, step, deferFor            *time.Duration
	limit                               *int
	count, all, decrypt, excel          *bool
	strict, partial                     *bool
}

func newQueryFlags(e command.Env) *queryFlags {
	f := &queryFlags{Flags: command.NewFlags(e).ForNode()}
	f.storeName = f.String("in", "alerts", "alerts, events, logs or all")
	f.scope = f.String("scope", "site", "site, subtree, or the code of a site below")
	f.since = f.Time("since", uservalue.PastTime, "not older than this: a time, or an age such as 15m")
	f.until = f.Time("until", uservalue.PastTime, "older than this")
	f.deadline = f.Duration("deadline", 5*time.Second, "when to answer with what there is")
	f.deferFor = f.Duration("defer", 0, "for how long sites that are away may still answer")
	// The default limit is 100 rows, or 10 values with --top.
	f.limit = f.Int("limit", 0, "rows at most (100), or values (10)")
	f.count = f.Bool("count", false, "only how many match")
	f.strict = f.Bool("strict", false, "fail unless every site answers in full")
	f.partial = f.Bool("partial", false, "accept an answer that lacks sites or periods")
	f.top = f.String("top", "", "the most frequent values of this field")
	f.rare = f.String("rare", "", "the least frequent values of this field")
	f.step = f.Duration("each", 0, "how many match in each step of time")
	f.zone = f.String("zone", "", "time zone to show, such as Asia/Shanghai; default: Beijing time")
	f.format = f.String("format", "", "write rows as csv, jsonl or parquet")
	f.all = f.Bool("all", false, "with --format: all rows, not the newest only")
	f.excel = f.Bool("excel", false, "with --format csv: a byte order mark and Beijing time, for a spreadsheet")
	f.decrypt = f.Bool("clear", false, "decrypt encrypted values; needs --reason")
	f.reason = f.String("reason", "", "why you ask: stands in the audit")
	f.saved = f.String("saved", "", "run the saved search of this name")
	return f
}

// request converts the flags into a query request.
func (f *queryFlags) request() (r api.QueryRequest, zone *time.Location, err error) {
	r = api.QueryRequest{
		Reason:   *f.reason,
		Expr:     strings.Join(f.Args, " "),
		Store:    *f.storeName,
		Scope:    *f.scope,
		Deadline: *f.deadline,
		Limit:    *f.limit,
		Count:    *f.count,
		Top:      cmp.Or(*f.top, *f.rare),
		Rare:     *f.rare != "",
		Step:     *f.step,
	}
	zone = chinatime.Zone()
	if *f.zone != "" {
		f.Env.MarkCustomZone() // keeps the output's times from being labelled as Beijing time
		zone, err = time.LoadLocation(*f.zone)
		if err != nil {
			return r, nil, command.Usagef("--zone: %v", err)
		}
	}
	if r.Limit == 0 {
		r.Limit = 100
		if r.Top != "" {
			r.Limit = 10
		}
	}
	r.Since = *f.since
	r.Until = *f.until
	_, utcOffset := time.Now().In(zone).Zone()
	// Offset shifts the time buckets of --each, so that days begin at midnight in zone.
	r.Offset = -time.Duration(utcOffset) * time.Second
	switch {
	case !slices.Contains([]string{"alerts", "events", "logs", "all"}, r.Store):
		return r, nil, command.Usagef("--in %s: want alerts, events, logs or all", r.Store)
	case r.Rare && (*f.top != "" || r.Step != 0):
		return r, nil, command.Usagef("--rare goes with neither --top nor --each")
	case *f.excel && *f.format != "csv":
		return r, nil, command.Usagef("--excel goes with --format csv")
	case r.Deadline <= 0 || r.Deadline > time.Minute:
		return r, nil, command.Usagef("--deadline %s: want more than 0 and at most 1m", r.Deadline)
	// A step of 0 means that --each was not given.
	case r.Step < 0 || r.Step > 0 && r.Step < time.Millisecond:
		return r, nil, command.Usagef("--each %s: want at least 1ms", r.Step)
	case *f.deferFor != 0 && (*f.format != "" || *f.decrypt):
		return r, nil, command.Usagef("--defer goes with neither --format nor --clear")
	case *f.deferFor != 0 && *f.strict:
		return r, nil, command.Usagef("--strict does not go with --defer")
	case *f.partial && *f.strict:
		return r, nil, command.Usagef("--strict does not go with --partial")
	case *f.all && *f.format == "":
		return r, nil, command.Usagef("--all goes with --format")
	case *f.decrypt && (*f.reason == "" || r.Store == "alerts"):
		return r, nil, command.Usagef("--clear goes with --reason and with events or logs")
	}
	return r, zone, nil
}

func runQuery(ctx context.Context, e command.Env, args []string) error {
	f := newQueryFlags(e)
	explain := f.Bool("explain", false, "show how the query was read")
	const wantedArgs = "a query; '*' matches all"
	if err := f.ParseArgs(args, 0, -1, wantedArgs); err != nil { // any number of arguments
		return err
	}
	if len(f.Args) == 0 && *f.saved == "" {
		return command.Usagef("want %s", wantedArgs)
	}
	request, zone, err := f.request()
	if err != nil {
		return err
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	if *f.saved != "" {
		if err := f.applySavedSearch(ctx, c, &request); err != nil {
			return err
		}
	}
	if *explain && (*f.format != "" || *f.deferFor != 0) {
		return command.Usagef("--explain goes with neither --format nor --defer")
	}
	if *f.format != "" {
		return f.export(ctx, c, request)
	}
	if *f.deferFor != 0 {
		q, err := Defer.Call(ctx, c, api.BodyOf(DeferRequest{QueryRequest: request, Wait: *f.deferFor}))
		if err != nil {
			return err
		}
		return showDeferred(f.Flags, q, zone)
	}
	if member := rowsMember(&request); member != "" {
		// Declare which member of the JSON output holds the rows.
		f.Rows(member)
	}
	progress := e.Progress()
	progress.Show("asking %s, answer by %s …", request.Scope, request.Deadline)
	result, err := c.Query(ctx, request)
	if err == nil && result.Matched == 0 && f.mayWiden(&request) {
		result = searchAllStores(ctx, c, &request, result)
	}
	progress.Done()
	if err == nil && *f.decrypt {
		err = unmask(ctx, c, &request, &result)
	}
	if err != nil {
		return err
	}
	if *f.JSON {
		err = command.PrintJSON(e.Stdout, result)
	} else if err = showAnswer(e, &request, &result, zone); err == nil {
		err = showSites(e, &request, &result)
	}
	// The flag -o FORMAT converts the JSON output and keeps only its rows. Print the status of the sites separately in
	// that case.
	if err == nil && e.Format() != "" && !request.Count {
		err = showSites(e, &request, &result)
	}
	if f.mayWiden(&request) || result.Matched == 0 && f.hasDefaultStore(&request) {
		e.Notef("only alerts were read; --in all adds traffic events and logs\n")
	}
	isEmpty := result.Matched == 0 && !*f.JSON && request.Expr != everyRecord
	if result.Reading != "" && (*explain || isEmpty) {
		e.Notef("read as: %s\n", result.Reading)
	}
	if err == nil && !f.acceptsPartial() { // checked here rather than by the node, so that the results are still shown
		err = incompleteError(&result)
	}
	return err
}

// acceptsPartial reports whether a partial answer is a success. A person sees the list of sites, but a program does not.
func (f *queryFlags) acceptsPartial() bool {
	return *f.partial || !*f.strict && terminal.IsTerminal(f.Env.Stdout)
}

// mayWiden reports whether a person reads rows of alerts without having chosen that store. Programs get what they ask for.
func (f *queryFlags) mayWiden(r *api.QueryRequest) bool {
	isForProgram := *f.JSON || f.Env.Format() != "" || r.Count || r.Top != "" || r.Step > 0
	return f.hasDefaultStore(r) && !isForProgram
}

// hasDefaultStore reports whether r searches alerts although nobody has chosen them.
func (f *queryFlags) hasDefaultStore(r *api.QueryRequest) bool {
	hasChosen := false
	f.Visit(func(given *flag.Flag) { hasChosen = hasChosen || given.Name == "in" })
	return !hasChosen && *f.saved == "" && r.Store == search.Alerts
}

// searchAllStores repeats a search that has found no alert, and changes r to it. It returns inAlerts if the search fits no
// other store, or the caller may read none.
func searchAllStores(ctx context.Context, c *api.Client, r *api.QueryRequest, inAlerts api.QueryResult) api.QueryResult {
	wider := *r
	wider.Store = search.All
	result, err := c.Query(ctx, wider)
	if err != nil || result.Matched == 0 && incompleteError(&result) != nil {
		return inAlerts
	}
	*r = wider
	return result
}

// rowsMember returns the JSON member of api.QueryResult that holds the requested data, or "" for a count.
func rowsMember(r *api.QueryRequest) string {
	switch {
	case r.Count:
		return ""
	case r.Step > 0:
		return "steps"
	case r.Top != "":
		return "top"
	case r.Store == search.Events || searchesLogs(r.Store) || search.HasPipes(r.Store, r.Expr):
		return "events"
	}
	return "rows"
}

// findLoggedTime returns the own time of a log that was older than the retention period, and is stored under the time
// at which it was read. It returns the zero time for any other event.
func findLoggedTime(request *api.QueryRequest, e api.Event) time.Time {
	stored, errStored := time.Parse(time.RFC3339Nano, e["@timestamp"])
	logged, errLogged := time.Parse(time.RFC3339Nano, e["fengsui.time.claimed"])
	isLog := request.Store == "logs" || e[search.StoreField] == "logs"
	if !isLog || errStored != nil || errLogged != nil || !logged.Before(stored) {
		return time.Time{}
	}
	return logged
}

// sortOldLogs moves old logs after the other events, the newest first. Pipes decide the order themselves.
func sortOldLogs(request *api.QueryRequest, events []api.Event) []api.Event {
	if search.HasPipes(request.Store, request.Expr) {
		return events
	}
	var current, old []api.Event
	for _, e := range events {
		if findLoggedTime(request, e).IsZero() {
			current = append(current, e)
		} else {
			old = append(old, e)
		}
	}
	slices.SortStableFunc(old, func(a, b api.Event) int { return findLoggedTime(request, b).Compare(findLoggedTime(request, a)) })
	return append(current, old...)
}

// showAnswer prints the requested data as a table. In a table's headings, a trailing ">" aligns the column to the
// right, and "…" allows it to be truncated.
func showAnswer(env command.Env, request *api.QueryRequest, result *api.QueryResult, zone *time.Location) error {
	var t *terminal.Table
	switch {
	case request.Count:
		_, err := fmt.Fprintln(env.Stdout, result.Matched)
		return err
	case request.Step > 0:
		t = terminal.NewTable("from", "count>")
		for _, s := range result.Steps {
			t.Row(s.At.In(zone).Format(time.DateTime), s.Count)
		}
	case request.Top != "":
		t = terminal.NewTable(request.Top, "count>")
		for _, v := range result.Top {
			count := fmt.Sprint(v.Count)
			if v.More > 0 { // some sites could not report their count, and More is the most that they may add
				count = fmt.Sprintf("%d–%d", v.Count, v.Count+v.More)
			}
			t.Row(v.Value, count)
		}
	case len(result.Events) > 0:
		t = terminal.NewTable("time", "site", "kind", "event…")
		hasPipes := search.HasPipes(request.Store, request.Expr)
		for _, e := range sortOldLogs(request, result.Events) {
			at, err := time.Parse(time.RFC3339Nano, e["@timestamp"])
			at = cmp.Or(findLoggedTime(request, e), at)
			shown := "-"
			if err == nil {
				shown = at.In(zone).Format("2006-01-02 15:04:05.000")
			}
			kind := e["event.dataset"]
			if request.Store == search.All && e["fengsui.site"] != "" {
				kind = e[search.StoreField] + "/" + kind
			}
			summary := eventSummary(e, env.Lang())
			if isWholeEvent := e["@timestamp"] != "" && e["event.dataset"] != ""; hasPipes && !isWholeEvent {
				summary = formatFields(e) // the user has asked for each of them
			}
			t.Row(shown, e["fengsui.site"], kind, summary)
		}
	default:
		t = terminal.NewTable(command.AlertHeader...)
		for _, a := range result.Rows {
			t.Row(recordsmod.AlertRow(env, a)...)
		}
	}
	return t.Print(env.Stdout)
}

// eventSummary formats an event as one line: the title of an alert, its message, or else its fields.
func eventSummary(e api.Event, lang string) string {
	if e[search.StoreField] == search.Alerts && e["message"] != "" {
		author := joinListItems(e[alert.FieldAuthor])
		if lang == "zh" {
			return alert.CreditAuthorZH(cmp.Or(joinListItems(e["rule.metadata.title_zh"]), e["message"]), author)
		}
		return alert.CreditAuthor(e["message"], author)
	}
	if name := e["rule.name"]; name != "" && e["event.kind"] == "alert" {
		return name
	}
	if m := e["message"]; m != "" {
		return m
	}
	return formatFields(e, "event.sequence", "event.ingested", "fengsui.node", "fengsui.collector")
}

// joinListItems returns the items of a field that holds a list in JSON. Another value is returned as it is.
func joinListItems(value string) string {
	var items []string
	if json.Unmarshal([]byte(value), &items) != nil {
		return value
	}
	return strings.Join(items, ", ")
}

// formatFields formats a row as name=value pairs, without the omitted fields and those that have their own columns.
func formatFields(e api.Event, omitted ...string) string {
	omitted = append(omitted, "@timestamp", "event.dataset", "fengsui.site")
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(e)) {
		if !slices.Contains(omitted, name) {
			parts = append(parts, name+"="+e[name])
		}
	}
	return strings.Join(parts, " ")
}

// showSites prints how many rows matched, and each site's answer status.
func showSites(e command.Env, request *api.QueryRequest, result *api.QueryResult) error {
	for _, warning := range result.Warnings {
		e.Notef("warning: %s\n", e.Message(warning.Text))
	}
	for _, note := range result.Notes {
		text := e.Message(note.Text)
		if note.Site != "" {
			text = note.Site + ": " + text
		}
		e.Notef("approximate: %s\n", text)
	}
	e.Notef("%d matched in %s", result.Matched, result.Elapsed.Round(time.Millisecond))
	switch shown := len(result.Rows) + len(result.Events); {
	case !result.Truncated || shown == 0:
	case search.HasPipes(request.Store, request.Expr):
		e.Notef(", the first %d shown", shown)
	default:
		e.Notef(", the newest %d shown", shown)
	}
	e.Notef("\n")
	t := terminal.NewTable("site", "answer", "rows>", "after", "reason…")
	for _, s := range result.Sites {
		t.Row(s.Site, command.Word(s.Status), s.Rows, s.Elapsed.Round(time.Millisecond), e.Message(s.Reason))
	}
	err := t.Print(e.Stderr)
	if timedOut(result) {
		e.Notef("%s\n", e.T(deadlineAdvice))
	}
	return err
}

// export writes rows for other programs. It then names the sites that did not answer in full.
func (f *queryFlags) export(ctx context.Context, c *api.Client, request api.QueryRequest) error {
	if !slices.Contains(eventexport.Formats(), *f.format) {
		return command.Usagef("--format %s: want %s", *f.format, strings.Join(eventexport.Formats(), ", "))
	}
	warn := func(text string) { f.Notef("warning: %s\n", f.Env.Message(text)) }
	err := ExportEvents(ctx, c, ExportEventsRequest{
		QueryRequest: request,
		Format:       *f.format,
		All:          *f.all,
		Unmasked:     *f.decrypt,
		Excel:        *f.excel,
		Warn:         warn,
	}, f.Env.Stdout)
	if partial, isPartial := errors.AsType[api.PartialError](err); isPartial && f.acceptsPartial() {
		warn(partial.Error())
		return nil
	}
	return err
}

// unmaskBatchSize is how many events are requested at once.
const unmaskBatchSize = 100

// unmask replaces the events in the result that have encrypted values with their decrypted form. The node decrypts only
// the events of its own site, and refuses a request that names any other.
func unmask(ctx context.Context, c *api.Client, request *api.QueryRequest, result *api.QueryResult) error {
	if request.Store != search.All {
		return unmaskStore(ctx, c, request, request.Store, result)
	}
	if err := unmaskStore(ctx, c, request, search.Events, result); err != nil {
		return err
	}
	return unmaskStore(ctx, c, request, search.Logs, result)
}

// unmaskStore is like unmask, for the events that came from one store.
func unmaskStore(
	ctx context.Context, c *api.Client, request *api.QueryRequest, store string, result *api.QueryResult,
) error {
	spansStores := request.Store == search.All
	idOf := func(e api.Event) string { return e["fengsui.node"] + "/" + e["event.sequence"] }
	indexByID := map[string]int{}
	var ids []string
	for i, e := range result.Events {
		// Skip an event that was not received by one of its site's own nodes. A node's name is SITE/NODE.
		if !strings.HasPrefix(e["fengsui.node"], e["fengsui.site"]+"/") || (spansStores && e[search.StoreField] != store) {
			continue
		}
		isEncrypted := func(value string) bool { return strings.Contains(value, "<sealed_") }
		if slices.ContainsFunc(slices.Collect(maps.Values(e)), isEncrypted) {
			ids = append(ids, idOf(e))
			indexByID[idOf(e)] = i
		}
	}
	for batch := range slices.Chunk(ids, unmaskBatchSize) {
		unmasked, err := Unmask.Call(ctx, c,
			api.BodyOf(UnmaskRequest{Store: store, Events: batch, Reason: request.Reason}))
		if err != nil {
			return err
		}
		for _, e := range unmasked.Events {
			if i, ok := indexByID[idOf(e)]; ok {
				if spansStores {
					e[search.StoreField] = store
				}
				result.Events[i] = e
			}
		}
	}
	return nil
}

// shortIDDigits is how many digits of a deferred query's id are shown. They are enough to identify it.
const shortIDDigits = 8

// showDeferred prints the results that a deferred query has so far, and its state. The output calls it a "question".
func showDeferred(f *command.Flags, q DeferredQuery, zone *time.Location) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, q)
	}
	err := errors.Join(showAnswer(f.Env, &q.Request, &q.Result, zone), showSites(f.Env, &q.Request, &q.Result))
	f.Notef("question %s is %s", fmt.Sprintf("%.*s", shortIDDigits, q.Result.ID), command.Word(q.State))
	if q.State == "open" {
		f.Notef(" until %s for %s", q.Until.In(zone).Format(time.DateTime), strings.Join(q.Missing, " "))
	}
	fmt.Fprintln(f.Env.Stderr)
	return err
}

func deferredListCommand() command.Command {
	return command.Command{
		Name: "deferred list", Args: "[--json]", Summary: "list deferred queries (those run with --defer)",
		Help: `Lists the open ones, and the others for a week after they expire.

    fengsui deferred list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := ListDeferred.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			return command.PrintAll(f, list, []string{"id", "asked", "state", "matched>", "missing>", "query…"},
				func(q DeferredQuery) []any {
					return []any{
						fmt.Sprintf("%.*s", shortIDDigits, q.Result.ID),
						command.FormatTime(q.Asked),
						command.Word(q.State),
						q.Result.Matched,
						len(q.Missing),
						q.Request.Expr,
					}
				})
		},
	}
}

func deferredShowCommand() command.Command {
	return command.Command{
		Name:    "deferred show",
		Args:    "ID [--wait] [--json]",
		Summary: "print the results that a deferred query has so far",
		Help: `--wait waits until all sites have answered or the query expires.

    fengsui deferred show 3fa85f64` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			wait := f.Bool("wait", false, "until it is no longer open")
			c, err := f.ParseAndDial(args, 1, 1, "the id of a deferred query")
			if err != nil {
				return err
			}
			var q DeferredQuery
			// Poll calls the function once or, with --wait, until it returns no progress text.
			if err := command.Poll(ctx, e, *wait, func() (awaited string, err error) {
				q, err = GetDeferred.Call(ctx, c, IDInput{ID: f.Args[0]})
				if q.State == "open" {
					awaited = e.Sprintf("%d matched, %d sites missing", q.Result.Matched, len(q.Missing))
				}
				return awaited, err
			}); err != nil {
				return err
			}
			return showDeferred(f, q, chinatime.Zone())
		},
	}
}

func deferredCancelCommand() command.Command {
	return command.Command{
		Name: "deferred cancel", Args: "ID [--yes]", Summary: "cancel a deferred query and delete its results",
		Help: `Sites that are still offline will not be queried.

    fengsui deferred cancel 3fa85f64` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the id of a deferred query")
			if err != nil {
				return err
			}
			if err := f.Confirm(
				"The deferred query %s will be cancelled, and the results that it has so far will be deleted.",
				f.Args[0]); err != nil {
				return err
			}
			return CancelDeferred.Do(ctx, c, IDInput{ID: f.Args[0]})
		},
	}
}
