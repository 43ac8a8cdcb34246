// Package dailytest provides daily totals whose ledger and decisions are in memory.
package dailytest

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/records"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
)

// Site holds the daily totals of one site, with a real store of observations.
type Site struct {
	*daily.Service
	Presence *daily.Presence
	Config   daily.Config

	Alerts  []daily.Alert // the ledger
	Expired int           // how many of the first Alerts cannot be read any more
	Epoch   uint32        // of the alerts that are raised from now on

	t        testing.TB
	decided  []*triage.Group
	handling map[triage.ID]triage.Handling
}

// New returns a site without alerts. The options change its configuration.
func New(t testing.TB, code identity.Site, options ...func(*daily.Config)) *Site {
	s := &Site{t: t, handling: map[triage.ID]triage.Handling{}}
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	s.check(err)
	store, err := lwwstore.Open(lwwstore.Config{Site: code, Path: filepath.Join(t.TempDir(), "observations"), Sealer: sealer})
	s.check(err)
	t.Cleanup(func() { s.check(store.Close()) })
	s.Config = daily.Config{Ledger: s, Decisions: s, Observations: store, MaxBytes: 4 << 30}
	for _, option := range options {
		option(&s.Config)
	}
	s.Service = daily.New(s.Config)
	s.Presence = daily.NewPresence(store)
	return s
}

func (s *Site) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// NewAttack returns the group of one alert from an outside address.
func NewAttack(site identity.Site, at time.Time, level int, attacker string) *triage.Group {
	const victim = "10.0.0.1"
	return &triage.Group{
		Origin: site, Level: level, Count: 1, First: at, Last: at,
		GroupKey: triage.GroupKey{Source: attacker, Target: victim},
		Roles:    triage.Roles{Attacker: attacker, Victim: victim, VictimInside: true},
	}
}

// Raise appends an alert about a unit, which may be "", to the ledger.
func (s *Site) Raise(g *triage.Group, unit string) {
	sequence := uint64(len(s.Alerts) + 1)
	s.Alerts = append(s.Alerts, daily.Alert{Stream: daily.Stream{Epoch: s.Epoch}, Sequence: sequence, At: g.Last, Unit: unit, Group: g})
}

// Decide sets the handling of a group.
func (s *Site) Decide(g *triage.Group, handling triage.Handling) {
	s.decided = append(s.decided, g)
	s.handling[g.ComputeID()] = handling
}

// RecordRunning notes that sites ran on the days from that of first to that of last.
func (s *Site) RecordRunning(first, last time.Time, sites ...identity.Site) {
	var days []daily.Day
	for day := daily.DayOf(first); day <= daily.DayOf(last); day++ {
		days = append(days, day)
	}
	for _, site := range sites {
		if site == s.Config.Observations.Site() {
			s.check(s.Presence.RecordOwn("n1", days...))
		} else {
			s.check(s.Presence.RecordSeen(site, days...))
		}
	}
}

// StoreAll does the work of a new leader until none is left.
func (s *Site) StoreAll() {
	s.t.Helper()
	s.Begin(s.t.Context())
	for {
		hasMore, err := s.Update(s.t.Context())
		s.check(err)
		if !hasMore {
			return
		}
	}
}

// EndPosition implements daily.Ledger.
func (s *Site) EndPosition() (records.Position, error) {
	return records.Position{uint64(len(s.Alerts) + 1), 1}, nil
}

// ReadPortion implements daily.Ledger. An alert counts as received at its own time.
func (s *Site) ReadPortion(
	_ context.Context, from records.Position, backward bool, limit int, yield func(daily.Alert),
) (records.Portion, error) {
	portion := records.Portion{Next: from}
	for range limit {
		index, next := int(portion.Next[0])-1, portion.Next[0]+1
		if backward {
			index, next = index-1, next-2
		}
		if index < 0 || index >= len(s.Alerts) {
			portion.IsLast = true
			break
		}
		a := s.Alerts[index]
		portion.Next[0] = next
		portion.Received = a.At
		if index < s.Expired {
			portion.Gaps = append(portion.Gaps, records.Gap{From: a.At, To: a.At})
		} else {
			yield(a)
		}
	}
	return portion, nil
}

// ReadHandling implements daily.Decisions.
func (s *Site) ReadHandling(groups []triage.Version) ([]triage.Handling, error) {
	list := make([]triage.Handling, len(groups))
	for i, g := range groups {
		list[i] = triage.Handling{State: triage.StateOpen}
		if handling, found := s.handling[g.ID]; found {
			list[i] = handling
		}
	}
	return list, nil
}

// FollowHandling implements daily.Decisions.
func (s *Site) FollowHandling(after uint64, visit func(triage.ID, time.Time)) (uint64, error) {
	for _, g := range s.decided[after:] {
		visit(g.ComputeID(), g.Last)
	}
	return s.FindHandlingEnd()
}

// FindHandlingEnd implements daily.Decisions.
func (s *Site) FindHandlingEnd() (uint64, error) { return uint64(len(s.decided)), nil }
