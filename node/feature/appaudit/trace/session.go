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

// splitSessions groups the actions of one actor into sessions. It uses the system's own session ID or, where an event
// has none, the address, logins and pauses.
func splitSessions(actions []action) (sessions [][]action) {
	byID := map[string]int{}
	byAddress := map[netip.Addr]int{}
	for _, d := range actions {
		i, known := byID[d.Session]
		if at, seen := byAddress[d.Address]; !known && seen {
			last := &sessions[at][len(sessions[at])-1]
			startsNew := d.Verb == business.Login && last.Verb != business.Login || last.Verb == business.Logout ||
				d.At.Sub(last.At) > sessionIdleTimeout
			i = at
			known = !startsNew && (d.Session == "" || last.Session == "")
			if known {
				d.Session = cmp.Or(d.Session, last.Session)
			}
		}
		if !known {
			i = len(sessions)
			sessions = append(sessions, nil)
		}
		sessions[i] = append(sessions[i], d)
		byAddress[d.Address] = i
		if d.Session != "" {
			byID[d.Session] = i
		}
	}
	return sessions
}

func rowsRead(actions []action) (rows int64) {
	for i := range actions {
		if actions[i].Reads() {
			rows += actions[i].Records()
		}
	}
	return rows
}

func sessionRank(actions []action) int64 {
	if actions[0].isProgram() || actions[0].Account == "" {
		return -1
	}
	return rowsRead(actions)
}

func (t *traceBuilder) buildSession(ctx context.Context, actions []action) *Session {
	first := actions[0]
	last := actions[len(actions)-1]
	s := &Session{
		ID:       shortID(last.Session),
		Account:  first.Account,
		Program:  first.isProgram(),
		From:     first.At,
		To:       last.At,
		Acts:     len(actions),
		Rows:     rowsRead(actions),
		Inferred: !slices.ContainsFunc(actions, func(d action) bool { return d.isSeed && !d.inferred }),
		Machines: []*Machine{},
	}
	if s.ID != last.Session {
		t.trace.sessionIDs[last.Session] = true
	}
	if s.Account != "" {
		s.Person, s.Unit = t.Person(t.system.Name, s.Account)
	}
	var export *action // the largest export
	for i, d := range actions {
		s.Role = cmp.Or(s.Role, d.Role)
		s.Person = cmp.Or(s.Person, d.row["user.full_name"])
		t.addStep(s, d, false)
		if d.Address.IsValid() &&
			!slices.ContainsFunc(s.Machines, func(m *Machine) bool { return m.Address == d.Address.String() }) {
			t.addGapIf(len(s.Machines) == machinesMax, Cut)
			if len(s.Machines) < machinesMax {
				s.Machines = append(s.Machines, t.identifyMachine(ctx, d))
			}
		}
		if d.Verb == business.Export && d.Reads() && !d.Database && (export == nil || d.Rows > export.Rows) {
			export = &actions[i]
		}
	}
	if export != nil {
		for _, d := range t.find(ctx, "fengsui.db.statement:*", export.At.Add(-requestStatementWindow),
			export.At.Add(simultaneousWindow)) {
			if d.Reads() && d.isProgram() &&
				(d.Rows > 1 && d.Rows == export.Rows || d.Whole && (!d.Counted || !export.Counted)) {
				t.addStep(s, d, true)
			}
		}
	}
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return a.At.Compare(b.At) })
	t.addGapIf(s.Person == "" && !s.Program, NoPerson)
	return s
}

// shortID truncates a session ID, so that it is enough to find the session in the system but not to hijack it.
func shortID(id string) string {
	if runes := []rune(id); len(runes) > 12 {
		return string(runes[:8]) + "…"
	}
	return id
}

func (t *traceBuilder) addStep(s *Session, d action, inferred bool) {
	t.trace.rows[idOf(d.row)] = d.row
	i := slices.IndexFunc(s.Steps, func(x Step) bool {
		return x.Verb == d.Verb && x.Resource == d.Resource && x.Table == d.Database && x.Refused == d.Refused
	})
	if i < 0 && len(s.Steps) >= stepsMax && (!d.isSeed || len(s.Steps) >= 2*stepsMax) {
		t.addGapIf(true, Cut)
		return
	}
	if i < 0 {
		i = len(s.Steps)
		s.Steps = append(s.Steps, Step{
			At:       d.At,
			Event:    idOf(d.row),
			Store:    d.store,
			Verb:     d.Verb,
			Resource: d.Resource,
			Table:    d.Database,
			Refused:  d.Refused,
		})
	}
	x := &s.Steps[i]
	x.Acts = x.Acts + 1
	x.Rows = x.Rows + d.Rows
	x.Asked = x.Asked || d.isSeed
	x.Inferred = inferred
}

// identifyMachine identifies the client from the last DHCP lease before the action, because the address may be
// reassigned later.
func (t *traceBuilder) identifyMachine(ctx context.Context, d action) *Machine {
	m := &Machine{
		Address: d.Address.String(),
		Host:    d.row["fengsui.db.client_host"],
		Agent:   cmp.Or(d.row["user_agent.original"], d.row["fengsui.db.client"]),
	}
	m.Asset, m.Place = t.Machine(d.Address)
	granted := fmt.Sprintf("fengsui.dhcp.assigned_ip:=%q (event.action:=dhcpack or fengsui.dhcp.dhcp_type:=ack)",
		d.Address)
	var lease Row
	for _, store := range []string{logStore, trafficStore} {
		if rows, _ := t.search(ctx, Search{
			store, granted, d.At.Add(-2 * week), d.At.Add(time.Second), 1,
		}); len(rows) > 0 && timeOf(rows[0]).After(m.Leased) {
			lease, m.Leased = rows[0], timeOf(rows[0])
		}
	}
	if lease != nil {
		m.Host = cmp.Or(lease["fengsui.dhcp.hostname"], m.Host)
		m.MAC = cmp.Or(lease["fengsui.dhcp.client_mac"], lease["source.mac"])
		t.trace.rows[idOf(lease)] = lease
	}
	t.addGapIf(m.Host+m.MAC+m.Asset == "" && !d.isProgram(), NoMachine)
	return m
}
