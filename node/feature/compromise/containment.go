package compromise

import (
	"cmp"
	"maps"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
)

// readIsolations updates the isolations, and has the verdicts computed again if that can change one.
func (ix *index) readIsolations() error {
	if ix.listIsolations == nil {
		return nil
	}
	current, err := ix.listIsolations()
	if err != nil {
		return err
	}
	isSame := func(a, b *blockstate.Effect) bool {
		return a.State == b.State && a.Reach == b.Reach && a.Since.Equal(b.Since)
	}
	if !maps.EqualFunc(current, ix.isolations, isSame) {
		for _, h := range ix.hosts {
			ix.stale[h] = true
		}
	}
	ix.isolations = current
	return nil
}

// findIsolation returns the isolation of a host, or nil. That of an address or a name which may mean another machine
// says nothing about the host.
func (ix *index) findIsolation(h *host) *blockstate.Effect {
	name := h.loggedName()
	for _, e := range h.entries {
		switch r := e.record(); {
		case r.BehindRelay, r.Ambiguity == hostmap.SharedAddress, r.Ambiguity == hostmap.ReassignedAddress:
			return nil
		case r.Ambiguity == hostmap.SharedName:
			name = ""
		}
	}
	if len(ix.isolations) == 0 {
		return nil
	}
	return cmp.Or(ix.isolations[blockstate.Key{Site: h.site, Target: h.address().String()}],
		ix.isolations[blockstate.Key{Site: h.site, Target: name}])
}

// findContainment returns since when a host is contained, or the zero time. It is contained by an isolation that cuts
// it off from all other hosts, or else by a person's statement. A place that fails after the statement overrides it.
func (ix *index) findContainment(h *host, grounds []ground) (since time.Time, statement *HostDecision) {
	for _, g := range grounds {
		d := ix.decisionsOn(g.entry.id)
		since, statement = timeutil.Later(since, d.containedAt), d.statement
		if statement == nil {
			since = time.Time{}
			break
		}
	}
	switch isolation := ix.findIsolation(h); {
	case isolation.Contains() && len(grounds) > 0:
		return timeutil.Earlier(since, isolation.Since), nil
	case statement != nil && isolation != nil && isolation.State == blockstate.Failed && isolation.Since.After(statement.At):
		return time.Time{}, nil
	}
	return since, statement
}
