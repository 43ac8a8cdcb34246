package retrohunt

import (
	"context"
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

func (f *fakeTree) Query(_ context.Context, r api.QueryRequest) (result api.QueryResult, err error) {
	expr, _, isGrouped := strings.Cut(r.Expr, " | stats ")
	filter, err := logsql.ParseFilter(logsql.Expand(expr).Text, noon)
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
			if isGrouped {
				row = api.Event{"fengsui.node": row["fengsui.node"], "earliest": row["@timestamp"], "latest": row["@timestamp"]}
			}
			if !r.Count && len(result.Events) < min(r.Limit, f.pageRows) {
				result.Events = append(result.Events, row)
			}
		}
		result.Sites = append(result.Sites, answer)
	}
	return result, nil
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
	tree.add("440106", noon, "url.domain", "www.bad.example", "url.original", "/b.php", "destination.port", "80")
	tree.add("440106", noon, "dns.question.name", "bad.example.cn")
	tree.add("440106", noon, "source.ip", "198.51.100.7", "destination.ip", "198.51.100.8", "destination.port", "443")
	tree.add("440106", noon, "file.hash.md5", digest)
	for value, want := range map[string]int{
		"bad.example": 2, "http://www.bad.example/a.php": 1, "198.51.100.7": 1, "198.51.100.70": 0, "198.51.100.0/24": 1,
		"198.51.100.8:443": 1, "198.51.100.8:444": 0, strings.ToUpper(digest): 1,
	} {
		target, err := ForIndicator("", value)
		if err != nil {
			t.Fatal(err)
		}
		result, err := Run(t.Context(), tree, target, HuntRange{Until: noon.Add(time.Hour)})
		if err != nil || result.Hits != want {
			t.Errorf("%s has %d hits, want %d: %v", value, result.Hits, want, err)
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
	const want = "the digest sha1 was not computed for files in traffic from 2026-03-12 12:00 to 2026-03-12 12:00"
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
