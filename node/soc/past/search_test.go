package past

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/intel/threat"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
)

const county, otherCounty = "440103", "440106"

var server = threat.Observable{Kind: threat.IP, Value: "203.0.113.7"}

// answerWithOldEvents answers for two counties that have events of 45 and 180 days ago, and no hit.
func answerWithOldEvents(r api.QueryRequest) api.QueryResult {
	result := api.QueryResult{Sites: []api.SiteAnswer{{Site: county, Status: "answered"}, {Site: otherCounty, Status: "answered"}}}
	for _, age := range []time.Duration{45 * day, 180 * day} {
		if r.Step > 0 {
			result.Steps = append(result.Steps, api.StepCount{At: time.Now().Add(-age).Truncate(r.Step), Count: 1})
		}
	}
	return result
}

// searchServer lets edit change each answer, one at a time.
func searchServer(ctx context.Context, edit func(api.QueryRequest, *api.QueryResult)) *Result {
	var mu sync.Mutex
	return Search(ctx, func(_ context.Context, r api.QueryRequest) (api.QueryResult, error) {
		mu.Lock()
		defer mu.Unlock()
		result := answerWithOldEvents(r)
		edit(r, &result)
		return result, nil
	}, Request{Values: []threat.Observable{server}, Scope: "subtree", Deadline: time.Minute})
}

func TestSitesCanMergeEveryQuery(t *testing.T) {
	var values []threat.Observable
	for _, text := range []string{
		"ip 203.0.113.7", "ip:port 203.0.113.7:443", "cidr 2001:db8::/32", "domain:port bad.example:80", "url https://bad.example:81/a?b",
		"md5 " + strings.Repeat("a1", 16), "sha1 " + strings.Repeat("a1", 20), "sha256 " + strings.Repeat("a1", 32),
		"sm3 " + strings.Repeat("b1", 32), "ja3 " + strings.Repeat("c1", 16), "hassh " + strings.Repeat("d1", 16),
	} {
		kind, value, _ := strings.Cut(text, " ")
		values = append(values, threat.Observable{Kind: kind, Value: value})
		if !CanSearch(values[len(values)-1]) {
			t.Errorf("CanSearch(%s) = false, want true", text)
		}
	}
	for _, purpose := range []Purpose{ForLeads, ForNotice, ForHunt} {
		Search(t.Context(), func(_ context.Context, r api.QueryRequest) (api.QueryResult, error) {
			if _, err := groups.ParsePlan(r.Expr); err != nil {
				t.Errorf("%s: got %v, want statistics that sites can merge", r.Expr, err)
			}
			return api.QueryResult{}, nil
		}, Request{Purpose: purpose, Values: values, Since: time.Now().Add(-day), InAnyCase: true})
	}
}

func TestWhatCannotBeSearchedIsNotCalledAbsent(t *testing.T) {
	for _, value := range []threat.Observable{{Kind: "email", Value: "a@bad.example"}, {Kind: "sha512", Value: strings.Repeat("a1", 64)}} {
		if CanSearch(value) {
			t.Errorf("CanSearch(%v) = true, want false", value)
		}
	}
	found := searchServer(t.Context(), func(api.QueryRequest, *api.QueryResult) {})
	if got := found.Cover(county, fact.Key{Kind: fact.Account, Value: "admin"}).Gap; got != NotSearched {
		t.Errorf("got the gap %q for an account, want %q", got, NotSearched)
	}
	if got := found.Cover(county, ListKeys(server)...).Gap; got != "" || found.Windows != 3 {
		t.Errorf("got the gap %q after %d windows, want none after 3", got, found.Windows)
	}
}

func TestASearchThatIsCancelledClearsNoSite(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	found := searchServer(ctx, func(r api.QueryRequest, _ *api.QueryResult) {
		if r.Step == 0 && time.Since(r.Since) > 45*day {
			cancel()
		}
	})
	if got := found.Cover(county, ListKeys(server)...).Gap; got != Pending {
		t.Errorf("got the gap %q, want %q", got, Pending)
	}
}

func TestASiteThatHangsHoldsUpOnlyTheFirstWindow(t *testing.T) {
	found := searchServer(t.Context(), func(r api.QueryRequest, result *api.QueryResult) {
		result.Sites[0].Status = "late"
		if r.Step == 0 && !r.Until.IsZero() && r.Deadline != minTimeout {
			t.Errorf("got the deadline %v for an older window, want %v", r.Deadline, minTimeout)
		}
	})
	keys := ListKeys(server)
	if late, other := found.Cover(county, keys...).Gap, found.Cover(otherCounty, keys...).Gap; late != Pending || other != "" {
		t.Errorf("got the gaps %q and %q, want only the first site pending", late, other)
	}
}

func TestEachLossIsNamedOnce(t *testing.T) {
	now := time.Now()
	losses := []api.StoreGap{
		{Store: logsql.Logs, From: now.Add(-120 * day), Until: now.Add(-119 * day), Events: 1}, // that month has no events
		{Store: logsql.Logs, From: now.Add(-50 * day), Until: now.Add(-day), Events: 2},
	}
	found := searchServer(t.Context(), func(r api.QueryRequest, result *api.QueryResult) {
		for _, loss := range losses {
			if r.Store == loss.Store && loss.Until.After(r.Since) && (r.Until.IsZero() || loss.From.Before(r.Until)) {
				result.Sites[0].Status = "partial"
				result.Sites[0].Gaps = append(result.Sites[0].Gaps, loss)
			}
		}
	})
	got := found.Cover(county, ListKeys(server)...)
	if want := []Omission{{StoreGap: losses[0]}, {StoreGap: losses[1]}}; got.Gap != Lost || fmt.Sprint(got.Omissions) != fmt.Sprint(want) {
		t.Errorf("got %q with %v, want %q with %v", got.Gap, got.Omissions, Lost, want)
	}
}
