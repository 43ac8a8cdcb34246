package cases

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
)

func TestIncidentsAreFilteredByTypeSourceTargetAssetLevelAndState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := newSite(t, county, defaultPlans()), t.Context()
		classes := must(s.Vocabulary(ctx, officer, "")).Classes[0].Values
		open := func(o OpenRequest, entries ...Entry) {
			o.Kind = KindIncident
			number := must(s.Open(ctx, officer, o)).Number
			for _, e := range entries {
				must(s.Enter(ctx, officer, number, e))
			}
		}
		open(OpenRequest{Title: "shell", Class: classes[0].EN, Groups: []string{"g1"}}, Entry{
			What:  "verified",
			Attrs: map[string]string{"level": "III"},
		})
		open(OpenRequest{Title: "worm", Class: classes[1].EN, Address: "10.0.0.80"}, Entry{
			What:  "verified",
			Attrs: map[string]string{"level": "IV"},
		},
			Entry{What: HopAdded, Text: "SMB", Attrs: map[string]string{"source": "10.0.0.8", "target": "10.0.1.5"}})
		open(OpenRequest{Title: "rumour", Groups: []string{"g2"}}, Entry{
			What:  Dismissed,
			Attrs: map[string]string{"outcome": "false alarm", "reason": "a test"},
		})
		is(t, "[g1 g2]", slices.Sorted(slices.Values(must(s.IncidentGroups(ctx)))))
		for _, c := range []struct {
			Filter
			want string
		}{
			{Filter{Class: classes[1].EN}, "[worm]"},
			{Filter{Source: "198.51.100.88"}, "[rumour shell]"},
			{Filter{Source: "198.51.100.8"}, "[]"},
			{Filter{Source: "10.0.0.0/24"}, "[worm]"},
			{Filter{Source: "10.0.0.1-254"}, "[worm]"},
			{Filter{Target: "10.0.0.8"}, "[rumour shell]"},
			{Filter{Target: "10.0.0.80"}, "[worm]"},
			{Filter{Target: "10.0.1.0/24"}, "[worm]"},
			{Filter{Asset: "应用"}, "[rumour shell]"},
			{Filter{Asset: "10.0.0.80"}, "[worm]"},
			{Filter{Level: 3}, "[shell]"},
			{Filter{Level: 4}, "[worm]"},
			{Filter{State: "closed"}, "[rumour]"},
			{Filter{State: "open", Source: "198.51.100.0/24"}, "[shell]"},
		} {
			var titles []string
			for _, r := range must(s.List(ctx, officer, c.Filter)).Rows {
				titles = append(titles, r.Title)
			}
			if slices.Sort(titles); fmt.Sprint(titles) != c.want {
				t.Errorf("%+v: %v, want %s", c.Filter, titles, c.want)
			}
		}
		if _, err := s.List(ctx, officer, Filter{Target: "portal"}); !errors.Is(err, ErrInvalid) {
			t.Errorf("a target that is no address: %v", err)
		}

		if own := must(s.List(ctx, archives, Filter{})).Rows; len(own) != 2 || own[0].SourceIPs != nil {
			t.Errorf("a unit is shown %+v", own)
		}
		_, listed := s.List(ctx, archives, Filter{Source: "198.51.100.88"})
		if _, due := s.Due(ctx, archives, Filter{Source: "198.51.100.88"}); listed == nil || due == nil {
			t.Errorf("a unit searches the path that it is not shown: %v, %v", listed, due)
		}
	})
}
