package trace

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/capture/event"
)

// Names of the event stores.
const (
	logStore     = "logs"
	trafficStore = "events"
)

const (
	pageRows    = 5000
	rowsMax     = 50_000 // rows read for one trace
	sessionsMax = 20
	// maxAnonymousSeeds limits the number of seeds for which a missing user is inferred. A seed is an action that
	// matches the alert or query, and from which the trace starts.
	maxAnonymousSeeds = 5

	week                = 7 * 24 * time.Hour
	sessionSearchWindow = 12 * time.Hour // how long a session may extend before and after its seeds
	// requestStatementWindow is the longest time between a request and its database statement. A request is logged when
	// it ends, and a statement when it begins.
	requestStatementWindow = 30 * time.Second
	// simultaneousWindow is the largest difference between two times that count as simultaneous.
	simultaneousWindow = 2 * time.Second
)

// ErrNothingToTrace means that a query or alert gives no valid starting point.
var ErrNothingToTrace = errors.New("nothing to trace")

// Query gives the starting point of a trace: an alert, or the actions in a system that match all given values of
// account, address and clue.
type Query struct {
	Alert   string `json:"alert,omitempty" maxLength:"32"`
	System  string `json:"system,omitempty" maxLength:"48"`
	Account string `json:"account,omitempty" maxLength:"96"`
	Address string `json:"address,omitempty" format:"address" maxLength:"45"`
	// Clue is a value from a leaked record, such as an identity number. It selects the events that contain it.
	Clue string `json:"clue,omitempty" maxLength:"200" doc:"a value of a record that has leaked, such as an identity number"`
	// Since defaults to a week before Until.
	Since time.Time `json:"since,omitzero" doc:"a week before until, without it"`
	Until time.Time `json:"until,omitzero"`
}

// AlertOrigin holds the details of an alert from which a trace starts.
type AlertOrigin struct {
	System string // if "", the system that has a server at one of the Addresses
	Event  string // the event.id of the event that raised the alert, if any
	At     time.Time
	// Addresses holds the alert's source and destination.
	Addresses [2]netip.Addr
}

// Search is a request for the newest matching events of a store.
type Search struct {
	Store, Expr  string
	Since, Until time.Time
	Limit        int
}

// Tracer builds traces from the data sources that its fields provide. A trace shows the sessions behind an alert or a
// query: who did what in a business system, and from where. Person looks up the holder of an account, and Machine the
// asset at an address.
type Tracer struct {
	Systems []*business.System
	// Search returns decrypted events, and reports whether the result is complete. A Row is one event, as a map from
	// field names to values.
	Search  func(context.Context, Search) (rows []Row, all bool, err error)
	Person  func(system, account string) (name, unit string)
	Machine func(netip.Addr) (asset, place string)
}

// FromAlert traces the activity that caused an alert.
func (t *Tracer) FromAlert(ctx context.Context, origin AlertOrigin) (*Trace, error) {
	i := slices.IndexFunc(t.Systems, func(s *business.System) bool {
		if s.Name == origin.System {
			return true
		}
		return origin.System == "" && slices.ContainsFunc(origin.Addresses[:], s.Serves)
	})
	if i < 0 {
		return nil, fmt.Errorf("%w: the alert concerns no business system that is described here", ErrNothingToTrace)
	}
	builder := t.newBuilder(t.Systems[i])
	var seeds []action
	if origin.Event != "" {
		seeds = builder.find(ctx, fmt.Sprintf("event.id:=%q", origin.Event), time.Time{}, time.Time{})
	}
	// If the alert's event gives no seeds, use the actions of its client at that time. The client is an address of the
	// alert that is not one of the system's servers.
	for _, addr := range origin.Addresses {
		if len(seeds) == 0 && addr.IsValid() && !builder.system.Serves(addr) {
			seeds = builder.findMatching(ctx, "", addr, "", origin.At.Add(-simultaneousWindow),
				origin.At.Add(simultaneousWindow))
		}
	}
	return builder.follow(ctx, seeds)
}

// FromQuery traces an account, an address or a clue.
func (t *Tracer) FromQuery(ctx context.Context, q Query, now time.Time) (*Trace, error) {
	s := business.Named(t.Systems, q.System)
	address, err := netip.ParseAddr(q.Address)
	switch {
	case s == nil:
		return nil, fmt.Errorf("%w: no business system %q is described here", ErrNothingToTrace, q.System)
	case q.Address != "" && err != nil:
		return nil, fmt.Errorf("%w: %q is not an address", ErrNothingToTrace, q.Address)
	case q.Account+q.Address+strings.TrimSpace(q.Clue) == "":
		return nil, fmt.Errorf("%w: name an alert, an account, an address or a clue", ErrNothingToTrace)
	}
	builder := t.newBuilder(s)
	defaultSince := cmp.Or(q.Until, now).Add(-week)
	since := cmp.Or(q.Since, defaultSince)
	seeds := builder.findMatching(ctx, strings.ToLower(q.Account), address, q.Clue, since, q.Until)
	return builder.follow(ctx, seeds)
}

// traceBuilder builds one trace. It keeps its first error, after which searches return nothing.
type traceBuilder struct {
	*Tracer
	system   *business.System
	trace    *Trace
	rowsRead int
	err      error
}

// action is a business.Act (one request or database statement) together with row, its stored event. inferred marks an
// action that did not match the query itself, but that inferRequests linked to a seed.
type action struct {
	business.Act
	row              Row
	store            string
	isSeed, inferred bool
}

// idOf identifies a stored event by the node that stored it and its sequence number.
func idOf(r Row) string { return r["fengsui.node"] + "/" + r["event.sequence"] }

func timeOf(r Row) time.Time {
	at, _ := time.Parse(time.RFC3339Nano, r["@timestamp"]) // the store wrote this timestamp, so it is valid
	return at
}

// isProgram reports whether the account belongs to a program and not to a person. Database accounts count as programs
// unless the system's description gives them a role.
func (a *action) isProgram() bool { return a.Program || (a.Database && a.Role == "") }

func (t *Tracer) newBuilder(s *business.System) *traceBuilder {
	empty := &Trace{
		System:     s.Name,
		Title:      s.Title,
		Sessions:   []*Session{},
		Gaps:       []Gap{},
		eventsByID: map[string]Row{},
		sessionIDs: map[string]bool{},
	}
	return &traceBuilder{Tracer: t, system: s, trace: empty}
}

// addGapIf records g in the trace if cond is true. A Gap names information that the trace lacks. The gap Cut means that
// a limit was reached or a node did not answer. The gap NoEvents means that no session was found.
func (t *traceBuilder) addGapIf(cond bool, g Gap) {
	if cond && !slices.Contains(t.trace.Gaps, g) {
		t.trace.Gaps = append(t.trace.Gaps, g)
	}
}

// search runs s. After an error, or once rowsMax rows have been read, it returns no rows and an incomplete result.
func (t *traceBuilder) search(ctx context.Context, s Search) (rows []Row, complete bool) {
	if t.err == nil && t.rowsRead < rowsMax {
		rows, complete, t.err = t.Search(ctx, s)
		t.rowsRead += len(rows)
	}
	return rows, complete
}

// find returns the system's actions in the events that match expr. expr is a LogsQL filter, in which a space means
// "and" and field:=value is an exact match.
func (t *traceBuilder) find(ctx context.Context, expr string, since, until time.Time) (found []action) {
	var e event.Event
	for _, store := range []string{logStore, trafficStore} {
		filter := systemFilter(t.system, store)
		if filter == "" {
			continue
		}
		rows, complete := t.search(ctx, Search{
			Store: store,
			Expr:  "(" + filter + ") " + expr,
			Since: since,
			Until: until,
			Limit: pageRows,
		})
		t.addGapIf(!complete, Cut)
		for _, row := range rows {
			// An event usually gives one action, but SQL gives one for each table of each statement. Acts appends
			// them to its first argument.
			for _, a := range t.system.Acts(nil, eventOf(&e, row)) {
				found = append(found, action{Act: a, row: row, store: store})
			}
		}
	}
	return found
}

// findMatching returns the actions that match all of the given account, address and clue. An argument with the zero
// value matches every action.
func (t *traceBuilder) findMatching(
	ctx context.Context, account string, address netip.Addr, clue string, since, until time.Time,
) []action {
	var expr string
	if account != "" {
		var alternatives []string
		for _, field := range t.system.AccountFields() {
			// Match the account ignoring case, or exactly: an encrypted value is found only by an exact match.
			alternatives = append(alternatives, fmt.Sprintf("%q:i(%q) or %[1]q:=%[2]q", field, account))
		}
		expr = "(" + strings.Join(alternatives, " or ") + ")"
	}
	if address.IsValid() {
		expr += fmt.Sprintf(" %q", address)
	}
	if clue != "" {
		expr += fmt.Sprintf(" %q", clue)
	}
	// The search may also match other actions, so check the account and the address of each.
	return slices.DeleteFunc(t.find(ctx, expr, since, until), func(act action) bool {
		otherAccount := account != "" && act.Account != account
		otherAddress := address.IsValid() && act.Address != address
		return otherAccount || otherAddress
	})
}

// systemFilter returns the LogsQL filter that selects the events of a system.
func systemFilter(s *business.System, store string) string {
	var alternatives []string
	for _, server := range s.Servers {
		alternatives = append(alternatives,
			fmt.Sprintf("(destination.ip:=%q destination.port:=%d)", server.Addr(), server.Port()))
	}
	for _, selector := range s.Logs {
		var conditions []string
		for _, c := range selector {
			var values []string
			for _, v := range c.Values {
				values = append(values, fmt.Sprintf("%q:=%q", c.Field, v))
			}
			conditions = append(conditions, "("+strings.Join(values, " or ")+")")
		}
		// Log selectors apply only to the log store. Traffic is selected by the servers alone.
		if store == logStore {
			alternatives = append(alternatives, "("+strings.Join(conditions, " ")+")")
		}
	}
	return strings.Join(alternatives, " or ")
}

// eventOf fills e from a stored row, in which lists are JSON arrays, and returns e.
func eventOf(e *event.Event, row Row) *event.Event {
	e.Reset(row["event.dataset"], timeOf(row))
	e.Class = event.ClassLog
	for name, text := range row {
		if list := []string{}; strings.HasPrefix(text, "[") && json.Unmarshal([]byte(text), &list) == nil {
			e.Strs(e.Name(name), list)
		} else {
			e.Str(e.Name(name), text)
		}
	}
	return e
}

// inferRequests returns the user requests that may have caused a seed that has no user. These are normally the requests
// from the same address at the same time.
//
// For a database statement, three criteria are tried in order. The first one that any request meets is used.
func (t *traceBuilder) inferRequests(ctx context.Context, seed action) []action {
	// Requests are the nearby events that have an account and no database statement. In LogsQL, field:"" matches the
	// events that lack the field.
	since, until := seed.At.Add(-requestStatementWindow), seed.At.Add(requestStatementWindow)
	requests := t.find(ctx, `fengsui.db.statement:""`, since, until)
	requests = slices.DeleteFunc(requests, func(act action) bool { return act.Account == "" })
	isSimultaneous := func(act action) bool { return act.At.Sub(seed.At).Abs() <= simultaneousWindow }
	sameAddressAndTime := func(act action) bool { return act.Address == seed.Address && isSimultaneous(act) }
	criteria := []func(action) bool{sameAddressAndTime}
	if seed.Database {
		sameRowCount := func(act action) bool { return seed.Rows > 1 && act.Rows == seed.Rows }
		// A statement that reads a whole table may have been caused by an export.
		exportOfWholeTable := func(act action) bool {
			return seed.Reads() && seed.Whole && act.Reads() && act.Verb == business.Export
		}
		// Either both return data or neither does. A statement that changes the schema or privileges (Alter) fits any
		// request.
		sameTimeAndKind := func(act action) bool {
			return isSimultaneous(act) && (act.Reads() == seed.Reads() || seed.Verb == business.Alter)
		}
		criteria = []func(action) bool{sameRowCount, exportOfWholeTable, sameTimeAndKind}
	}
	var found []action
	for i := 0; i < len(criteria) && found == nil; i++ {
		for _, act := range requests {
			act.inferred = true
			if criteria[i](act) {
				found = append(found, act)
			}
		}
	}
	return found
}

// follow builds the trace from the sessions that contain the seeds.
func (t *traceBuilder) follow(ctx context.Context, seeds []action) (*Trace, error) {
	// A seed is anonymous if it has no account, or only a program's database account.
	anonymous := slices.DeleteFunc(slices.Clone(seeds), func(act action) bool {
		isAnonymous := act.Account == "" || (act.Database && act.isProgram())
		return !isAnonymous
	})
	for _, seed := range anonymous[:min(len(anonymous), maxAnonymousSeeds)] {
		seeds = append(seeds, t.inferRequests(ctx, seed)...)
	}
	// Group the seeds by actor, which is the account, or the address if there is no account. Then split each actor's
	// surrounding actions into sessions.
	var actors []string
	byActor := map[string][]action{}
	for _, act := range seeds {
		act.isSeed = true
		if byActor[act.Actor()] == nil {
			actors = append(actors, act.Actor())
		}
		byActor[act.Actor()] = append(byActor[act.Actor()], act)
	}
	var sessions [][]action
	for _, actor := range actors[:min(len(actors), sessionsMax)] {
		sessions = append(sessions, splitSessions(t.addSurrounding(ctx, byActor[actor]))...)
	}
	// Keep only the sessions that contain a seed. Those that read the most rows come first, and those of programs and
	// anonymous users last.
	sessions = slices.DeleteFunc(sessions, func(s []action) bool {
		return !slices.ContainsFunc(s, func(act action) bool { return act.isSeed })
	})
	slices.SortStableFunc(sessions, func(a, b []action) int { return cmp.Compare(sessionRank(b), sessionRank(a)) })
	t.addGapIf(len(sessions) == 0, NoEvents)
	overLimit := len(sessions) > sessionsMax || len(actors) > sessionsMax || len(anonymous) > maxAnonymousSeeds
	t.addGapIf(overLimit, Cut)
	for _, actions := range sessions[:min(len(sessions), sessionsMax)] {
		t.trace.Sessions = append(t.trace.Sessions, t.buildSession(ctx, actions))
	}
	t.trace.Events = len(t.trace.eventsByID)
	return t.trace, t.err
}

// addSurrounding takes the seeds of one actor, adds that actor's other actions around them, and sorts the result by
// time. A program's other actions are left out, because they are made for other users.
func (t *traceBuilder) addSurrounding(ctx context.Context, seeds []action) []action {
	compareActions := func(a, b action) int {
		if !a.At.Equal(b.At) {
			return a.At.Compare(b.At)
		}
		return cmp.Or(cmp.Compare(idOf(a.row), idOf(b.row)), cmp.Compare(a.Resource, b.Resource),
			cmp.Compare(a.Verb, b.Verb))
	}
	first := slices.MinFunc(seeds, compareActions)
	last := slices.MaxFunc(seeds, compareActions)
	// Search by account if there is one, and otherwise by address. first is a copy, so clearing its address only
	// removes the address from the search.
	if first.Account != "" {
		first.Address = netip.Addr{}
	}
	if !first.isProgram() && first.Actor() != "" {
		more := t.findMatching(ctx, first.Account, first.Address, "", first.At.Add(-sessionSearchWindow),
			last.At.Add(sessionSearchWindow))
		// A search by address also finds the actions of logged-in users at that address. Drop them, because they have
		// another actor.
		seeds = append(seeds, slices.DeleteFunc(more, func(act action) bool { return act.Account != first.Account })...)
	}
	// The search finds the seeds again. The stable sort keeps each seed before its duplicate, so the seed survives.
	slices.SortStableFunc(seeds, compareActions)
	return slices.CompactFunc(seeds, func(a, b action) bool { return compareActions(a, b) == 0 })
}
