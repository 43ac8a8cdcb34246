package retrohunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/api"
	offline "fengsui/node/siem/offline/sigma"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
)

// noon is 12:00 on 12 March in Beijing.
var noon = time.Date(2026, 3, 12, 4, 0, 0, 0, time.UTC)

// fakeTree answers queries for traffic from rows in memory, with the real query language. Its pages have no cursor, as
// if each had reached the size limit of an answer.
type fakeTree struct {
	rows     map[string][]api.Event // by site, the oldest first
	offline  string
	pageRows int
}

func (f *fakeTree) add(site string, at time.Time, pairs ...string) {
	row := api.Event{
		"@timestamp": at.Format(time.RFC3339Nano), "event.dataset": "http", "fengsui.node": site + "/n1",
		"event.sequence": strconv.Itoa(len(f.rows[site]) + 1),
	}
	for pair := range slices.Chunk(pairs, 2) {
		row[pair[0]] = pair[1]
	}
	f.rows[site] = append(f.rows[site], row)
}

func (f *fakeTree) Query(ctx context.Context, r api.QueryRequest) (result api.QueryResult, err error) {
	expr, pipes := logsql.SplitPipes(logsql.Expand(r.Expr).Text)
	filter, err := logsql.ParseFilter(expr, noon)
	if pipes != nil && err == nil {
		_, err = groups.ParsePlan(r.Expr)
	}
	if err != nil {
		return result, err
	}
	for site, rows := range f.rows {
		if r.Scope != "subtree" && r.Scope != site+"!" {
			continue
		}
		answer := api.SiteAnswer{Site: site, Status: "answered"}
		if site == f.offline {
			answer.Status, rows = "offline", nil
		}
		for _, row := range slices.Backward(rows) {
			var e event.Event
			var stored logsql.Row
			offline.FillEvent(&e, row)
			stored.Set(&e, site)
			if r.Store != "events" || e.When().Before(r.Since) || !e.When().Before(r.Until) || !filter.Match(&stored) {
				continue
			}
			answer.Rows++
			switch {
			case r.Step > 0:
				result.Steps = append(result.Steps, api.StepCount{At: e.When().Truncate(r.Step), Count: 1})
			case pipes != nil, !r.Count && len(result.Events) < min(r.Limit, f.pageRows):
				result.Events = append(result.Events, row)
			}
		}
		result.Sites = append(result.Sites, answer)
	}
	if pipes != nil {
		result.Events, err = runPipes(ctx, pipes, result.Events)
	}
	return result, err
}

func (f *fakeTree) QueryStatistics(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	return f.Query(ctx, r)
}

func runPipes(ctx context.Context, pipes []string, rows []api.Event) (results []api.Event, err error) {
	for _, row := range rows {
		input := logsql.Input{Columns: []string{"_time"}}
		values := []string{row["@timestamp"]}
		for field, value := range row {
			input.Columns = append(input.Columns, field)
			values = append(values, value)
		}
		input.Feed = func(add func([]string)) error {
			add(values)
			return nil
		}
		err = errors.Join(err, logsql.RunPipes(ctx, pipes, input, func(fields []logsql.NamedValue) {
			group := api.Event{}
			for _, field := range fields {
				group[field.Name] = field.Value
			}
			results = append(results, group)
		}))
	}
	return results, err
}

func newTree() *fakeTree { return &fakeTree{rows: map[string][]api.Event{}, pageRows: 3} }

func runRule(t *testing.T, tree *fakeTree, text string) RetroHunt {
	t.Helper()
	set, err := CompileRules(text, rule.Options{})
	if err != nil {
		t.Fatal(err)
	}
	target, err := ForRules(set, set.Rules())
	if err != nil {
		t.Fatal(err)
	}
	result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

const shellRule = `
title: shell
name: shell
logsource: {category: webserver}
detection: {path: {cs-uri-stem|endswith: shell.jsp}, condition: path}
`

func TestRuleIsCountedBySiteAndDay(t *testing.T) {
	t.Parallel()
	tree := newTree()
	tree.offline = "440111"
	tree.add("440000", noon, "url.path", "/shell.jsp.txt")
	tree.add("440111", noon, "url.path", "/shell.jsp")
	tree.add("440106", noon.Add(-8*day), "url.path", "/shell.jsp")
	tree.add("440106", noon.Add(-13*time.Hour), "url.path", "/shell.jsp")
	tree.add("440106", noon.Add(-12*time.Hour), "url.path", "/shell.jsp?138****5678")
	for i := range 12 {
		tree.add("440106", noon.Add(time.Duration(i)*time.Second), "url.path", fmt.Sprintf("/%d/SHELL.jsp", i))
	}
	result := runRule(t, tree, shellRule)
	const want = "[{440000 answered  0 [] 0 0} {440106 answered  13 [{2026-03-11 1} {2026-03-12 12}] 0 1} " +
		"{440111 offline  0 [] 0 0}]"
	if got := fmt.Sprint(result.Sites); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if result.Hits != 13 || result.Complete || result.Noisy {
		t.Errorf("%+v", result)
	}
	if len(result.Samples) != maxSamples || result.Samples[0]["url.path"] != "/11/SHELL.jsp" {
		t.Errorf("the samples are %v", result.Samples)
	}
}

func TestCorrelationCountsEachSiteAlone(t *testing.T) {
	t.Parallel()
	tree := newTree()
	for i, site := range []string{"440106", "440111", "440106", "440111", "440106"} {
		tree.add(site, noon.Add(time.Duration(i)*time.Second), "url.path", "/shell.jsp")
	}
	result := runRule(t, tree, shellRule+
		"---\ntitle: many\ncorrelation: {type: event_count, rules: [shell], timespan: 1m, condition: {gte: 3}}\n")
	if result.Hits != 1 || result.Sites[0].Hits != 1 || !result.Complete {
		t.Errorf("%+v", result)
	}
}

func TestManyHitsAreNoisy(t *testing.T) {
	t.Parallel()
	tree := newTree()
	tree.pageRows = pageRows
	for i := range 7*noisyHitsPerDay + 1 {
		tree.add("440106", noon.Add(time.Duration(i)*time.Second), "url.path", "/shell.jsp")
	}
	if result := runRule(t, tree, shellRule); !result.Noisy || !result.Complete {
		t.Errorf("%d hits: noisy is %t, complete is %t", result.Hits, result.Noisy, result.Complete)
	}
}

func TestEventsThatCannotBeFetchedAreReported(t *testing.T) {
	t.Parallel()
	tree := newTree()
	for range 5 {
		tree.add("440106", noon, "url.path", "/shell.jsp")
	}
	if result := runRule(t, tree, shellRule); result.Hits != 3 || result.Sites[0].Unchecked != 2 || result.Complete {
		t.Errorf("%+v", result.Sites)
	}
}

func TestBusySiteLeavesRoomForOthers(t *testing.T) {
	t.Parallel()
	sites := []*siteRun{{counts: []uint64{1e6, 0}}, {counts: []uint64{100, 0}}, {counts: []uint64{0, 50_000}}}
	if got, want := shareLimit(sites), uint64(maxCandidates-100)/2; got != want {
		t.Errorf("the limit is %d, want %d", got, want)
	}
}

func TestIndicatorsMatchAsTheyDoLive(t *testing.T) {
	t.Parallel()
	const digest = "0cc175b9c0f1b6a831c399e269772661"
	tree := newTree()
	tree.pageRows = pageRows
	tree.add("440106", noon, "url.domain", "WWW.bad.example", "url.original", "/a.php", "destination.port", "80")
	tree.add("440106", noon, "url.domain", "www.bad.example", "url.original", "/b.php?id=1", "destination.port", "80")
	tree.add("440106", noon, "dns.question.name", "bad.example.cn")
	tree.add("440106", noon, "source.ip", "198.51.100.7", "destination.ip", "198.51.100.8", "destination.port", "443")
	tree.add("440106", noon, "file.hash.md5", digest, "network.protocol", "smtp")
	tree.add("440106", noon, "fengsui.tls.client.ja4", "t13d1516h2_8daaf6152771_b186095e22b6", "network.direction", "inbound")
	for value, want := range map[string]int{
		"bad.example": 2, "http://www.bad.example/a.php": 1, "198.51.100.7": 1, "198.51.100.70": 0, "198.51.100.0/24": 1,
		"http://www.bad.example:80/b.php?id=1": 1, "http://www.bad.example/b.php?id=2": 0, "http://www.bad.example:81/a.php": 0,
		"bad.example:80": 2, "bad.example:81": 0, "t13d1516h2_8daaf6152771_b186095e22b6": 1,
		"198.51.100.8:443": 1, "198.51.100.8:444": 0, strings.ToUpper(digest): 1,
	} {
		target, err := ForIndicator("", value)
		if err != nil {
			t.Fatal(err)
		}
		result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
		if err != nil || result.Hits != want || len(result.Samples) != want || !result.Complete {
			t.Errorf("%s: got %+v, %d samples and %v, want %d hits", value, result.Sites, len(result.Samples), err, want)
		}
	}
}

func TestAnIndicatorIsSearchedInAllThatCanShowIt(t *testing.T) {
	t.Parallel()
	sha1 := strings.Repeat("5e", 20)
	tree := newTree()
	tree.add("440106", noon.Add(-180*day), "event.dataset", "fileinfo", "file.hash.sha1", sha1)
	tree.add("440111", noon, "event.dataset", "fileinfo", "file.hash.md5", sha1[:32])
	target, err := ForIndicator("", sha1)
	if err != nil {
		t.Fatal(err)
	}
	result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
	const want = "the digest sha1 was not computed for files from 2026-03-12 12:00 to 2026-03-12 12:00"
	if err != nil || result.Hits != 1 || result.Complete || !result.Sites[0].IsComplete() || result.Sites[1].Reason != want {
		t.Errorf("got %+v and %v, want one hit, and for 440111: %s", result.Sites, err, want)
	}
}

func TestBadInputIsRefused(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "a: b", `alert http any any -> any any (sid:1;)`, shellRule + "level: worst"} {
		if _, err := CompileRules(text, rule.Options{}); api.CodeOf(err) != api.CodeBadRequest {
			t.Errorf("%q: %v", text, err)
		}
	}
	for _, value := range []string{"", "no value", "someone@bad.example"} {
		if _, err := ForIndicator("", value); api.CodeOf(err) != api.CodeBadRequest {
			t.Errorf("%q: %v", value, err)
		}
	}
	for _, since := range []time.Time{noon, noon.Add(-400 * day)} {
		_, err := Run(t.Context(), newTree(), Target{}, HuntRange{Since: since, Until: noon})
		if api.CodeOf(err) != api.CodeBadRequest {
			t.Errorf("since %v: %v", since, err)
		}
	}
}

func TestIndicatorNamesItsHosts(t *testing.T) {
	t.Parallel()
	tree := newTree()
	tree.pageRows = pageRows
	tree.add("440106", noon, "source.ip", "10.1.0.7", "destination.ip", "198.51.100.8")
	tree.add("440106", noon.Add(time.Minute), "source.ip", "10.1.0.7", "destination.ip", "198.51.100.8")
	tree.add("440111", noon, "source.ip", "198.51.100.8", "destination.ip", "10.2.0.80")
	target, err := ForIndicator("", "198.51.100.8")
	if err != nil {
		t.Fatal(err)
	}
	result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
	want := []fact.HostMatch{{Site: "440106", Address: "10.1.0.7", First: noon, Last: noon.Add(time.Minute)}}
	if err != nil || !slices.Equal(result.Hosts, want) {
		t.Errorf("got %v, %v, want %v", result.Hosts, err, want)
	}
}

func TestIndicatorIsCountedByDayInAllThatIsKept(t *testing.T) {
	t.Parallel()
	tree := newTree()
	tree.pageRows = pageRows
	sites := []string{"440103", "440106", "440111", "440112"}
	for _, site := range sites {
		for _, age := range []time.Duration{400 * day, 12*time.Hour + time.Second, 12 * time.Hour, 0} {
			tree.add(site, noon.Add(-age), "source.ip", "10.1.0.7", "destination.ip", "198.51.100.8", "destination.port", "443")
		}
		tree.add(site, noon, "source.ip", "10.1.0.8", "destination.ip", "198.51.100.8", "destination.port", "22")
	}
	target, err := ForIndicator("", "198.51.100.8:443")
	if err != nil {
		t.Fatal(err)
	}
	result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
	if err != nil || len(result.Sites) != len(sites) || len(result.Samples) != maxSamples || len(result.Hosts) != 2*len(sites) {
		t.Fatalf("got %+v and %v, want four sites with two hosts each, and %d samples", result, err, maxSamples)
	}
	const want = "[{2025-02-05 1} {2026-03-11 1} {2026-03-12 2}]"
	for _, site := range result.Sites {
		if got := fmt.Sprint(site.Days); got != want || !site.IsComplete() {
			t.Errorf("got %+v, want the days %s", site, want)
		}
	}
	if got := result.Hosts[0].Value + "," + result.Hosts[1].Value; got != ",198.51.100.8:22" {
		t.Errorf("got the values %q, want only that of the host with another port", got)
	}
}
