package reportmod

import (
	"slices"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/soc/stats/daily"
)

func TestOnlyADayWithInputIsMonitored(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	silentSince := now.AddDate(0, 0, -3)
	got := listDaysWithInput([]api.Feed{
		{Last: now},
		{Last: now, Total: api.FeedSample{Lost: 5}},
		{Last: silentSince, Total: api.FeedSample{Read: 5}},
	})
	if want := []daily.Day{daily.DayOf(silentSince)}; !slices.Equal(got, want) {
		t.Errorf("listDaysWithInput() = %v, want %v", got, want)
	}
}

func TestASiteWithoutSourcesMonitorsOnlyThroughItsChildren(t *testing.T) {
	newSite := func(link, state string, inputs int, children ...api.TopologySite) api.TopologySite {
		return api.TopologySite{Link: link, Health: api.SiteHealth{Reported: true, State: state, Inputs: inputs}, Children: children}
	}
	for name, tc := range map[string]struct {
		site api.TopologySite
		want bool
	}{
		"with an input":            {newSite("online", "ok", 1), true},
		"without sources":          {newSite("online", "ok", 0), false},
		"blind":                    {newSite("online", api.SiteBlind, 1), false},
		"above a monitoring child": {newSite("online", "ok", 0, newSite("online", "ok", 1)), true},
		"above an offline child":   {newSite("online", "ok", 0, newSite("offline", "ok", 1)), false},
	} {
		if got := appearsToMonitor(tc.site); got != tc.want {
			t.Errorf("appearsToMonitor(%s) = %t, want %t", name, got, tc.want)
		}
	}
}
