package rollout

import (
	"reflect"
	"testing"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

func TestANewVersionInheritsWhatItDoesNotName(t *testing.T) {
	end, other := time.Unix(0, time.Now().Add(48*time.Hour).UnixNano()), time.Now().Add(time.Hour)
	county, label := []string{"440106"}, []string{"east"}
	timed := &wire.Terms{NotAfter: end.UnixNano(), Labels: label}
	type request = api.PolicyRequest
	type terms = api.PolicyTerms
	for name, c := range map[string]struct {
		previous    *wire.Terms
		request     request
		wantTargets []string
		wantLabels  []string
		wantUntil   time.Time
		isRefused   bool
	}{
		"nothing named":  {previous: timed, wantTargets: county, wantLabels: label, wantUntil: end},
		"a tier":         {previous: timed, request: request{Terms: terms{Tiers: []string{"city"}}}, wantUntil: end},
		"all sites":      {previous: timed, request: request{AllSites: true}, wantUntil: end},
		"no end":         {previous: timed, request: request{NoEnd: true}, wantTargets: county, wantLabels: label},
		"another end":    {previous: timed, request: request{AllSites: true, Terms: terms{Until: other}}, wantUntil: other},
		"withdrawn":      {previous: &wire.Terms{Withdrawn: true}},
		"ended":          {previous: &wire.Terms{NotAfter: 1}, isRefused: true},
		"ended, renewed": {previous: &wire.Terms{NotAfter: 1}, request: request{NoEnd: true}, wantTargets: county},
		"all and some":   {request: request{AllSites: true, Targets: county}, isRefused: true},
		"none and one":   {request: request{NoEnd: true, Terms: terms{Until: other}}, isRefused: true},
	} {
		previous, err := issue.Draft{Targets: []identity.Site{"440106"}, Terms: c.previous}.Header("440000")
		if err != nil {
			t.Fatal(err)
		}
		got, err := inheritScope(c.request, previous)
		isAsWanted := reflect.DeepEqual(got.Targets, c.wantTargets) && reflect.DeepEqual(got.Terms.Labels, c.wantLabels) &&
			got.Terms.Until.Equal(c.wantUntil)
		if (err != nil) != c.isRefused || err == nil && !isAsWanted {
			t.Errorf("%s: got %v, %+v, %v, want %+v", name, got.Targets, got.Terms, err, c)
		}
	}
}
