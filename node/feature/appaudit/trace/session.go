package trace

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/business"
)

const (
	sessionIdleTimeout = 30 * time.Minute // ends a session that has no ID
	machinesMax        = 8
	stepsMax           = 50
)

// splitSessions groups the actions of one user or program into sessions. An action is one logged operation in a
// business system, such as a login, a query or an export. Actions are grouped by the session ID that the business
// system logged. An action without an ID is assigned by its address, by logins and logouts, and by pauses.
func splitSessions(actions []action) (sessions [][]action) {
	byID := map[string]int{}
	byAddress := map[netip.Addr]int{}
	for _, act := range actions {
		sessionIndex, hasSession := byID[act.Session]
		// Without a known session ID, continue the latest session from the same address. A login, a logout, a long
		// pause or a different ID starts a new one.
		if lastIndex, seen := byAddress[act.Address]; !hasSession && seen {
			last := &sessions[lastIndex][len(sessions[lastIndex])-1]
			newLogin := act.Verb == business.Login && last.Verb != business.Login
			timedOut := act.At.Sub(last.At) > sessionIdleTimeout
			startsNew := newLogin || last.Verb == business.Logout || timedOut
			sessionIndex = lastIndex
			// If both actions have an ID here, the IDs differ, because this action's ID has not been seen before.
			differentID := act.Session != "" && last.Session != ""
			hasSession = !startsNew && !differentID
			if hasSession {
				act.Session = cmp.Or(act.Session, last.Session)
			}
		}
		if !hasSession {
			sessionIndex = len(sessions)
			sessions = append(sessions, nil)
		}
		sessions[sessionIndex] = append(sessions[sessionIndex], act)
		byAddress[act.Address] = sessionIndex
		if act.Session != "" {
			byID[act.Session] = sessionIndex
		}
	}
	return sessions
}

// rowsRead sums the rows that the actions read. A read with an unknown row count counts as one row.
func rowsRead(actions []action) (rows int64) {
	for i := range actions {
		if actions[i].Reads() {
			rows += actions[i].RowsOrOne()
		}
	}
	return rows
}

// sessionRank ranks a session by the rows that it read. Anonymous sessions rank last, and so do those of accounts that
// belong to a program rather than a person.
func sessionRank(actions []action) int64 {
	if actions[0].isProgram() || actions[0].Account == "" {
		return -1
	}
	return rowsRead(actions)
}

// buildSession summarizes the actions of one session for the trace, which is the report on who did what. A seed is an
// action that the trace started from. A seed is either found directly, or inferred by correlating times and row counts.
// The session is marked as inferred unless it contains a seed that was found directly.
func (t *traceBuilder) buildSession(ctx context.Context, actions []action) *Session {
	first := actions[0]
	last := actions[len(actions)-1]
	hasDirectSeed := slices.ContainsFunc(actions, func(act action) bool { return act.isSeed && !act.inferred })
	s := &Session{
		ID:          shortID(last.Session),
		Account:     first.Account,
		IsProgram:   first.isProgram(),
		From:        first.At,
		To:          last.At,
		ActionCount: len(actions),
		Rows:        rowsRead(actions),
		Inferred:    !hasDirectSeed,
		Machines:    []*Machine{},
	}
	// Remember each full ID that was shortened, so that it can also be shortened in exported events.
	if s.ID != last.Session {
		t.trace.sessionIDs[last.Session] = true
	}
	if s.Account != "" {
		s.Person, s.Unit = t.Person(t.system.Name, s.Account)
	}
	var export *action // the largest export
	for i, act := range actions {
		s.Role = cmp.Or(s.Role, act.Role)
		// act.row holds the fields of the action's stored event. It is unrelated to act.Rows, the count of data rows.
		s.Person = cmp.Or(s.Person, act.row["user.full_name"])
		// The session's own actions are not inferred.
		t.addStep(s, act, false)
		if act.Address.IsValid() &&
			!slices.ContainsFunc(s.Machines, func(m *Machine) bool { return m.Address == act.Address.String() }) {
			// A gap is a note in the trace about missing information. The gap Cut says that the trace is incomplete,
			// which it is if the list of machines is full.
			t.addGapIf(len(s.Machines) == machinesMax, Cut)
			if len(s.Machines) < machinesMax {
				s.Machines = append(s.Machines, t.identifyMachine(ctx, act))
			}
		}
		// act.Database means that the action is an SQL statement, and not a request to the application.
		isExport := act.Verb == business.Export && act.Reads() && !act.Database
		if isExport && (export == nil || act.Rows > export.Rows) {
			export = &actions[i]
		}
	}
	// Add the database statements that probably served the export. Such a statement is a read by a program at the time
	// of the export, and it returned as many rows as the export. If either row count is unknown (not Counted), a read
	// of a whole table matches too.
	//
	// The search reaches further back than forward, because a request is logged when it ends, and a statement when it
	// begins.
	if export != nil {
		since, until := export.At.Add(-requestStatementWindow), export.At.Add(simultaneousWindow)
		for _, act := range t.find(ctx, "fengsui.db.statement:*", since, until) {
			sameRowCount := act.Rows > 1 && act.Rows == export.Rows
			rowCountUnknown := !act.Counted || !export.Counted
			matchesExport := sameRowCount || (act.Whole && rowCountUnknown)
			if act.Reads() && act.isProgram() && matchesExport {
				const inferred = true
				t.addStep(s, act, inferred)
			}
		}
	}
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return a.At.Compare(b.At) })
	t.addGapIf(s.Person == "" && !s.IsProgram, NoPerson)
	return s
}

// shortID truncates a session ID, so that it is enough to find the session in the system but not to hijack it.
func shortID(id string) string {
	if runes := []rune(id); len(runes) > 12 {
		return string(runes[:8]) + "…"
	}
	return id
}

// addStep counts an action in a step of the session. A step summarizes all actions with the same verb, resource and
// outcome, and is created by the first of them. inferred means that the action was linked to the session only by time
// and row count.
func (t *traceBuilder) addStep(s *Session, act action, inferred bool) {
	// Keep the stored event that the action comes from, as evidence for the trace.
	t.trace.eventsByID[idOf(act.row)] = act.row
	i := slices.IndexFunc(s.Steps, func(step Step) bool {
		// Both step.Table and act.Database are flags, which mean that the resource is a database table.
		return step.Verb == act.Verb && step.Resource == act.Resource && step.Table == act.Database &&
			step.Refused == act.Refused
	})
	// A session has at most stepsMax steps. A seed may still add a step until there are twice as many.
	limit := stepsMax
	if act.isSeed {
		limit = 2 * stepsMax
	}
	if i < 0 && len(s.Steps) >= limit {
		t.addGapIf(true, Cut)
		return
	}
	if i < 0 {
		i = len(s.Steps)
		s.Steps = append(s.Steps, Step{
			At:       act.At,
			Event:    idOf(act.row),
			Store:    act.store,
			Verb:     act.Verb,
			Resource: act.Resource,
			Table:    act.Database,
			Refused:  act.Refused,
		})
	}
	matched := &s.Steps[i]
	matched.ActionCount++
	matched.Rows += act.Rows
	matched.IsSeed = matched.IsSeed || act.isSeed
	matched.Inferred = inferred
}

// identifyMachine identifies the client from the last DHCP lease before the action, because the address may be
// reassigned later.
func (t *traceBuilder) identifyMachine(ctx context.Context, act action) *Machine {
	m := &Machine{
		Address:   act.Address.String(),
		Host:      act.row["fengsui.db.client_host"],
		UserAgent: cmp.Or(act.row["user_agent.original"], act.row["fengsui.db.client"]),
	}
	// Look up the name and the location of the registered asset that has this address.
	m.Asset, m.Place = t.Machine(act.Address)
	leaseFilter := fmt.Sprintf("fengsui.dhcp.assigned_ip:=%q (event.action:=dhcpack or fengsui.dhcp.dhcp_type:=ack)",
		act.Address)
	var lease Row
	// Take the newest lease of the two weeks before the action, reading one row from each store.
	for _, store := range []string{logStore, trafficStore} {
		rows, _ := t.search(ctx, Search{
			Store: store,
			Expr:  leaseFilter,
			Since: act.At.Add(-2 * week),
			Until: act.At.Add(time.Second),
			Limit: 1,
		})
		if len(rows) > 0 && timeOf(rows[0]).After(m.Leased) {
			lease, m.Leased = rows[0], timeOf(rows[0])
		}
	}
	if lease != nil {
		m.Host = cmp.Or(lease["fengsui.dhcp.hostname"], m.Host)
		m.MAC = cmp.Or(lease["fengsui.dhcp.client_mac"], lease["source.mac"])
		t.trace.eventsByID[idOf(lease)] = lease
	}
	unidentified := m.Host == "" && m.MAC == "" && m.Asset == ""
	t.addGapIf(unidentified && !act.isProgram(), NoMachine)
	return m
}
