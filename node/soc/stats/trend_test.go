package stats

import (
	"context"
	"fmt"
	"testing"
	"time"

	"fengsui/node/soc/cases"
)

func TestTrendHasIncidentsAndMeanTimesOfTwelveMonths(t *testing.T) {
	now := time.Date(2027, 2, 10, 12, 0, 0, 0, Beijing())
	incident := func(opened time.Time, detect, respond time.Duration) cases.Row {
		return cases.Row{
			Kind:     cases.KindIncident,
			Site:     "440106",
			Occurred: opened.Add(-detect),
			Opened:   opened,
			Answered: opened.Add(respond),
		}
	}
	newYear := time.Date(2026, 12, 31, 16, 0, 0, 0, time.UTC) // January in Beijing
	drill, ticket := incident(now, time.Hour, time.Hour), incident(now, time.Hour, 9*time.Minute)
	drill.Drill, ticket.Kind = true, cases.KindTicket
	rows := []cases.Row{
		incident(now.AddDate(-1, 0, 0), time.Hour, time.Hour), incident(now.AddDate(0, -11, 0), 2*time.Hour, time.Hour),
		incident(newYear, time.Hour, 30*time.Minute), incident(newYear, 20*time.Minute, 10*time.Minute), drill, ticket,
	}
	c := tree(now)
	c.Cases = func(_ context.Context, _ cases.Caller, _ cases.Filter, each func(*cases.Row) bool) error {
		for i := range rows {
			each(&rows[i])
		}
		return nil
	}
	for scope, want := range map[string]string{
		"":       "12 {2026-03 1 {1 120} {1 60}} [{2026-12 0 {0 0} {0 0}} {2027-01 2 {2 40} {2 20}} {2027-02 0 {0 0} {1 9}}]",
		"440300": "12 {2026-03 0 {0 0} {0 0}} [{2026-12 0 {0 0} {0 0}} {2027-01 0 {0 0} {0 0}} {2027-02 0 {0 0} {0 0}}]",
	} {
		months, err := c.Trend(t.Context(), scope, periodAt(Year, now), now)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(len(months), months[0], months[9:]); got != want {
			t.Errorf("%q: %s", scope, got)
		}
	}
}
