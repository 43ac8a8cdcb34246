package daily_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/records"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/stats/daily/dailytest"
	"fengsui/node/soc/triage"
)

const city, county = "440100", "440106"

var today = daily.DayOf(time.Now())

func findNoon(daysAgo int) time.Time { return (today - daily.Day(daysAgo)).Start().Add(12 * time.Hour) }

func useSmallPortions(cfg *daily.Config) { cfg.AlertsPerPass = 7 }

// raiseScans raises two alerts from each of some attackers.
func raiseScans(s *dailytest.Site, daysAgo, attackers int) {
	for i := range 2 * attackers {
		n := i % attackers
		s.Raise(dailytest.NewAttack(county, findNoon(daysAgo), 3, fmt.Sprintf("58.%d.%d.%d", n>>16, n>>8&255, n&255)), "")
	}
}

type sums struct {
	alerts, groups, attacks, succeeded, actedOn, waitSeconds int64
	inexactDays, losses                                      int
}

func checkSums(t *testing.T, when string, s *dailytest.Site, want sums) {
	t.Helper()
	all := daily.Selection{From: findNoon(100), Until: today.Start(), Covers: func(identity.Site) bool { return true }}
	view, err := s.OpenView(t.Context(), all.From)
	if err != nil {
		t.Fatal(err)
	}
	got := sums{losses: len(view.ListLosses()) - 1} // the first is the time before the retention
	errTotals := view.EachTotals(t.Context(), all, func(_ daily.SiteDay, totals *daily.Totals) {
		for _, c := range totals.ByCategory {
			got.alerts += c.Count
		}
		got.groups += totals.CountGroups()
		got.actedOn += totals.ActedOn
		got.waitSeconds += totals.WaitSeconds
		if totals.HasInexactGroups {
			got.inexactDays++
		}
	})
	errAttacks := view.EachAttack(t.Context(), all, func(_ daily.SiteDay, a *daily.Attack) {
		got.attacks++
		if a.Flags.Has(daily.Succeeded) {
			got.succeeded++
		}
	})
	if err := errors.Join(errTotals, errAttacks); err != nil || got != want {
		t.Errorf("%s: got %+v, %v; want %+v", when, got, err, want)
	}
}

func TestTotalsOutliveTheirAlertsAndTakeLateOnes(t *testing.T) {
	s := dailytest.New(t, city, useSmallPortions)
	s.StoreAll()
	raiseScans(s, 50, 2)
	checkSums(t, "before they are stored", s, sums{alerts: 4, groups: 2, attacks: 2})
	raiseScans(s, 49, 10)
	s.StoreAll()
	s.StoreAll()
	checkSums(t, "after a second leader has read them again", s, sums{alerts: 24, groups: 12, attacks: 12})
	s.Expired = len(s.Alerts)
	raiseScans(s, 50, 3)
	s.StoreAll()
	checkSums(t, "after expiry and late alerts", s, sums{alerts: 30, groups: 13, attacks: 13})
}

// countAttacks opens a view, and counts the attacks of one day in it.
func countAttacks(t *testing.T, s *dailytest.Site, day time.Time) (count int) {
	t.Helper()
	view, err := s.OpenView(t.Context(), day)
	if err == nil {
		selection := daily.Selection{From: day, Until: (daily.DayOf(day) + 1).Start(), Covers: func(identity.Site) bool { return true }}
		err = view.EachAttack(t.Context(), selection, func(daily.SiteDay, *daily.Attack) { count++ })
	}
	if err != nil {
		t.Error(err)
	}
	return count
}

func TestADayKeepsItsAttacksWhileItIsStored(t *testing.T) {
	for range 50 {
		s := dailytest.New(t, city)
		s.StoreAll()
		raiseScans(s, 1, 1)
		s.Begin(t.Context())
		stored := make(chan error, 1)
		go func() {
			_, err := s.Update(t.Context())
			stored <- err
		}()
		got := 1
		for got == 1 && len(stored) == 0 {
			got = countAttacks(t, s, findNoon(1))
		}
		if err := <-stored; err != nil || got != 1 {
			t.Fatalf("got %d attacks and the error %v, want 1 attack", got, err)
		}
	}
}

func TestThePastIsFilledFromTheNewestDay(t *testing.T) {
	s := dailytest.New(t, city, useSmallPortions)
	for daysAgo := 10; daysAgo >= 1; daysAgo-- {
		raiseScans(s, daysAgo, 2)
	}
	s.Expired = 8
	if hasMore, err := s.Update(t.Context()); !hasMore || err != nil {
		t.Fatalf("Update() = %t, %v; want more to do", hasMore, err)
	}
	view, err := s.OpenView(t.Context(), findNoon(10))
	if err != nil {
		t.Fatal(err)
	}
	if first := view.FindFirstCountedDay(); first != today-1 {
		t.Errorf("after one portion the days are counted from %s, want %s", first, today-1)
	}
	raiseScans(s, 5, 3) // for a day that reading back has not reached
	s.StoreAll()
	checkSums(t, "at the end", s, sums{alerts: 38, groups: 17, attacks: 17, losses: 1})
}

func TestARestoredLedgerMayBeOlderThanTheTotals(t *testing.T) {
	s := dailytest.New(t, city)
	s.StoreAll()
	raiseScans(s, 2, 5)
	s.StoreAll()
	s.Alerts = s.Alerts[:4]
	s.Epoch++
	raiseScans(s, 2, 6)
	s.StoreAll()
	checkSums(t, "after the restore", s, sums{alerts: 22, groups: 6, attacks: 6})
}

func TestDecisionsChangeAStoredDay(t *testing.T) {
	s := dailytest.New(t, city)
	attempt := dailytest.NewAttack(county, findNoon(3), 2, "58.0.0.1")
	attempt.Outcome = alert.OutcomeAttempt
	callback := dailytest.NewAttack(county, findNoon(3).Add(time.Minute), 1, "58.0.0.1")
	callback.Stage = correlate.Control
	callback.Source, callback.Target = callback.Target, callback.Source
	s.Raise(attempt, "")
	s.Raise(callback, "")
	s.StoreAll()
	undecided := sums{alerts: 2, groups: 2, attacks: 2, succeeded: 1}
	checkSums(t, "undecided", s, undecided)
	s.Decide(callback, triage.Handling{State: triage.StateFalsePositive, RespondedAt: callback.First.Add(time.Minute)})
	s.StoreAll()
	checkSums(t, "with a false positive", s, sums{alerts: 2, groups: 2, attacks: 1, actedOn: 1, waitSeconds: 60})
	s.Decide(callback, triage.Handling{State: triage.StateOpen})
	checkSums(t, "after an undo that is not stored yet", s, undecided)
}

func TestTheOldestDaysLoseTheirListsButNotTheirTotals(t *testing.T) {
	s := dailytest.New(t, city, func(cfg *daily.Config) { cfg.MaxBytes = 16_000 })
	for daysAgo := 9; daysAgo >= 5; daysAgo-- {
		raiseScans(s, daysAgo, 100)
	}
	s.StoreAll()
	s.StoreAll()
	checkSums(t, "beyond the limit", s, sums{alerts: 1000, groups: 500, attacks: 200})
	if got := s.ListLimits()[0]; got.Lost != 3 || got.Used == 0 || got.Used > got.Max {
		t.Errorf("got the limit %+v, want 3 days lost, and the others within it", got)
	}
	raiseScans(s, 5, 1)
	checkSums(t, "with late alerts", s, sums{alerts: 1002, groups: 501, attacks: 201, inexactDays: 1})
}

func TestADayMayBeLargerThanAnObservation(t *testing.T) {
	const attackers = 70_000
	s := dailytest.New(t, city)
	s.StoreAll()
	raiseScans(s, 1, attackers)
	s.StoreAll()
	checkSums(t, "in two portions", s, sums{alerts: 2 * attackers, groups: attackers, attacks: attackers})
}

func TestASitesDaysAreThoseOfAllItsNodesAndOfItsPast(t *testing.T) {
	p := dailytest.New(t, city).Presence
	errRecord := errors.Join(
		p.RecordPast([]daily.Day{255}),
		p.RecordOwn("n1", 256),
		p.RecordOwn("n2", 258),
		p.RecordPast([]daily.Day{255, 256, 257}), // after a restart; the site ran without input on the last
	)
	got, err := p.ListDays(city, 254, 259)
	if want := []bool{false, true, true, false, true}; errRecord != nil || err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, %v; want %v", got, errRecord, err, want)
	}
}

// countingLedger counts the alerts that are read from a site's ledger.
type countingLedger struct {
	daily.Ledger
	read int
}

func (l *countingLedger) ReadPortion(
	ctx context.Context, from records.Position, backward bool, limit int, yield func(daily.Alert),
) (records.Portion, error) {
	return l.Ledger.ReadPortion(ctx, from, backward, limit, func(a daily.Alert) {
		l.read++
		yield(a)
	})
}

func TestTheJobAndAllViewsReadEachAlertOnce(t *testing.T) {
	var ledger countingLedger
	s := dailytest.New(t, "440106", func(c *daily.Config) {
		ledger.Ledger = c.Ledger
		c.Ledger = &ledger
		c.IsLeader = func() bool { return true }
	})
	s.StoreAll()
	now := time.Now()
	for round := 1; round <= 4; round++ {
		for range 3000 {
			s.Raise(dailytest.NewAttack("440106", now, 3, "192.0.2.1"), "")
		}
		for range 2 { // the second call finds that the flood has ended, and saves it
			if _, err := s.Update(t.Context()); err != nil {
				t.Fatal(err)
			}
			view, err := s.OpenView(t.Context(), now)
			if err != nil {
				t.Fatal(err)
			}
			var hits int64
			today := daily.Selection{From: now, Until: now.Add(48 * time.Hour), Covers: func(identity.Site) bool { return true }}
			err = view.EachTotals(t.Context(), today, func(_ daily.SiteDay, totals *daily.Totals) { hits += totals.Hits })
			if want := round * 3000; err != nil || hits != int64(want) || ledger.read != want {
				t.Fatalf("counted %d alerts and read %d, %v; want %d of each", hits, ledger.read, err, want)
			}
		}
	}
}
