package stats

import (
	"context"
	"fmt"
	"testing"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/node/soc/cases"
)

func TestUnitsOfOneNameHaveARowForEachSite(t *testing.T) {
	const top, first, second = "440100", "440106", "440111"
	alerts := map[string]uint64{top: 30, first: 10, second: 20}
	c := &Counter{
		Site: top, Tree: &topology.Lineage{}, RetentionDays: func() int { return 184 },
		Sites: func() ([]Site, error) {
			return []Site{{Code: top}, {Code: first, Parent: top, Name: "天河区"}, {Code: second, Parent: top, Name: "白云区"}}, nil
		},
		Query: func(_ context.Context, q *wire.Query) (*query.Answer, error) {
			a := &query.Answer{Matched: alerts[q.Scope], Figures: &wire.Figures{}}
			for _, site := range []string{first, second} {
				if q.Subtree || q.Scope == site {
					a.Sites = append(a.Sites, &wire.SiteAnswer{Site: site, Matched: alerts[site], Completeness: wire.Answered})
				}
			}
			if q.GetFigure().GetField() == unitField {
				a.Figures.Values = []*wire.Value{{Value: `["教育局"]`, Count: a.Matched}}
			}
			return a, q.Check()
		},
		Cases: func(_ context.Context, _ cases.Caller, _ cases.Filter, each func(*cases.Row) bool) error {
			each(&cases.Row{Kind: cases.KindTicket, Site: first, Unit: cases.Unit{Name: "教育局"}, Sent: time.Now()})
			each(&cases.Row{Kind: cases.KindTicket, Site: first, Unit: cases.Unit{Name: "档案馆"}, Sent: time.Now()})
			return nil
		},
	}
	now := time.Date(2026, 3, 4, 10, 0, 0, 0, Beijing())
	summary, err := c.CountTotals(t.Context(), nil, periodNamed("2026-03-04", now), now)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range summary.Units {
		got = append(got, fmt.Sprint(row.Name, " ", row.Site, " ", row.Counts[Alerts], row.Counts[Tickets]))
	}
	if want := "[教育局（天河区） 440106 10 1 档案馆 440106 0 1 教育局（白云区） 440111 20 0]"; fmt.Sprint(got) != want {
		t.Errorf("got the rows %v, want %s", got, want)
	}

	stored := *summary
	stored.Units = []Row{{Name: "教育局", Counts: Counts{Alerts: 30, High: 30, Tickets: 1}}}
	for _, old := range []*Summary{summary, &stored} {
		if check := old.Compare(summary); len(check.Differences) > 0 {
			t.Errorf("got the differences %+v from the rows %+v, want none", check.Differences, old.Units)
		}
	}
}
