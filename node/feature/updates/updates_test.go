package updates

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/deploy/bundle"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore/docstoretest"
)

// site is a Service with a mirror on loopback, and what it has issued and raised.
type site struct {
	*Service
	t      *testing.T
	mirror *httptest.Server

	mu       sync.Mutex
	serve    http.HandlerFunc
	requests int

	issued   []api.PolicyRequest
	newest   api.Policy
	imported []threatintel.Import
	alerts   []*alert.Alert
}

func (s *site) Newest(context.Context, string, string) (api.Policy, error)        { return s.newest, nil }
func (s *site) CheckPlan(context.Context, string, string, *api.RolloutPlan) error { return nil }
func (s *site) HasSitesBelow(context.Context) (bool, error)                       { return true, nil }

func (s *site) SkipRefused(_ context.Context, _, _ string, body []byte) ([]byte, *api.SkippedRules, error) {
	return body, nil, nil
}

func (s *site) Issue(_ context.Context, r api.PolicyRequest) (api.Policy, error) {
	sum := gmcrypto.SM3(r.Body)
	s.issued, s.newest = append(s.issued, r), api.Policy{
		Version: s.newest.Version + 1,
		Digest:  hex.EncodeToString(sum[:]),
	}
	return s.newest, nil
}

func newSite(t *testing.T) *site {
	s := &site{t: t}
	s.mirror = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.requests++
		s.serve(w, r)
	}))
	t.Cleanup(s.mirror.Close)
	s.Service = New(Config{
		Docs:     docstoretest.New(t),
		Policies: s,
		Jobs:     &background.Runner{},
		Raise:    func(a *alert.Alert) { s.alerts = append(s.alerts, a) },
		Logger:   slog.New(slog.DiscardHandler),
		Import: func(_ context.Context, in threatintel.Import) (threatintel.Update, error) {
			s.imported = append(s.imported, in)
			return threatintel.Update{New: 1}, nil
		},
	})
	return s
}

func (s *site) answer(h http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serve = h
}

func (s *site) fetches() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests
}

func text(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) }
}

// set always names the mirror, so that no test can reach a publisher.
func (s *site) set(name string, on bool) {
	s.t.Helper()
	if err := s.Set(s.t.Context(), name, UpdateSettings{
		Enabled:  &on,
		Endpoint: client.Endpoint{URL: s.mirror.URL + "/secret-path", Local: true},
	}, true); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) pulled(name string, shrink bool) UpdateResult {
	s.t.Helper()
	r, err := s.Pull(s.t.Context(), name, shrink)
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// schedule lets the time of a source's next fetch come, if due, and runs the schedule once.
func (s *site) schedule(name string, due bool) *UpdateResult {
	s.t.Helper()
	c, err := s.loadSource(name)
	if err == nil && due {
		c.LastFetched = c.LastFetched.Add(-25 * time.Hour)
		err = s.cfg.Docs.Commit(s.t.Context(), "", "", s.sources.Put(&c))
	}
	if err == nil {
		err = s.pullIfDue(s.t.Context(), name)
	}
	if err == nil {
		c, err = s.loadSource(name)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return c.LastResult
}

func rules(n int) (all string) {
	for sid := range n {
		all += fmt.Sprintf("alert tcp any any -> any any (msg:\"x\"; sid:%d;)\n", sid+1)
	}
	return all
}

func TestOnlyTheLeaderFetchesAndOnlyWhatIsTurnedOn(t *testing.T) {
	s := newSite(t)
	s.answer(text(rules(8)))
	s.set("et-open", false)
	if _, err := s.Pull(t.Context(),
		"et-open", false); api.CodeOf(err) != api.CodeRefused || s.schedule("et-open", true) != nil {
		t.Errorf("turned off: %v", err)
	}
	s.set("et-open", true)
	s.runOnFollower()
	if s.fetches() != 0 {
		t.Fatalf("a follower fetched %d times, want 0", s.fetches())
	}
	if r := s.schedule("et-open", false); r == nil || r.State != stateUpdated || r.Entries != 8 || !r.Staged ||
		s.issued[0].Rollout == nil {
		t.Fatalf("the first fetch: %+v", r)
	}
	if s.schedule("et-open", false); s.fetches() != 1 {
		t.Error("fetched again before its time")
	}
	if r := s.schedule("et-open", true); r.State != stateUnchanged || s.fetches() != 2 || len(s.issued) != 1 {
		t.Errorf("the same file again: %+v", r)
	}
	if all, err := s.List(); err != nil || strings.Contains(fmt.Sprintf("%+v", all), "secret-path") ||
		!all.Sources[0].OwnURL {
		t.Errorf("%+v, %v", all.Sources[0], err)
	}
}

func TestABadUpdateChangesNothingAndRaisesOneAlert(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write([]byte(rules(9))); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	for what, c := range map[string]struct {
		serve   http.HandlerFunc
		failure string
	}{
		"not found": {http.NotFound, failUnreachable},
		"a broken connection": {func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", "100000")
			text(rules(9))(w, r)
		}, failUnreachable},
		"no byte":          {text(""), failEmpty},
		"only comments":    {text("# moved\n"), failEmpty},
		"no rule":          {text("rate limit exceeded\n"), failEmpty},
		"a login page":     {text("<!DOCTYPE html><title>login</title>"), failDamaged},
		"half of the gzip": {text(packed.String()[:packed.Len()-9]), failDamaged},
		"half of a line":   {text(rules(9) + "alert tcp any"), failDamaged},
		"much smaller":     {text(rules(5)), failShrunk},
	} {
		s := newSite(t)
		s.answer(text(rules(8)))
		s.set("et-open", true)
		s.pulled("et-open", false)
		s.answer(c.serve)
		s.pulled("et-open", false)
		if r := s.schedule("et-open", true); r.State != stateFailed || r.Failure != c.failure || len(s.issued) != 1 ||
			len(s.alerts) != 1 {
			t.Errorf("%s: %+v, %d issued, %d alerts", what, r, len(s.issued), len(s.alerts))
		} else if title := s.alerts[0].Metadata["title_zh"][0]; !strings.Contains(title, "et-open 更新失败") {
			t.Errorf("%s: %q", what, title)
		}
		if r := s.pulled("et-open", true); (r.State == stateUpdated) != (c.failure == failShrunk) {
			t.Errorf("%s with shrink: %+v", what, r)
		}
	}
}

func TestTheScheduleRespectsRollouts(t *testing.T) {
	s := newSite(t)
	s.answer(text(rules(8)))
	s.set("et-open", true)
	s.pulled("et-open", false)
	s.answer(text(rules(9)))
	for state, want := range map[string]string{"running": stateWaiting, "paused": stateFailed} {
		if s.newest.Rollout = (&api.Rollout{
			Version: 1,
			State:   state,
		}); s.schedule("et-open", true).State != want || len(s.issued) != 1 {
			t.Errorf("while it is %s: %d issued", state, len(s.issued))
		}
	}
	s.newest.Rollout.State = "finished"
	s.schedule("et-open", true)
	s.newest = api.Policy{Version: 3, Digest: "that of version 1", Targets: []string{"440100"}}
	if r := s.schedule("et-open", true); r.State != stateUnchanged || len(s.issued) != 2 {
		t.Errorf("what was rolled back came again: %+v", r)
	}
	if r := s.pulled("et-open", false); r.Version != 4 || len(s.issued[2].Targets) != 1 {
		t.Errorf("by hand: %+v", r)
	}
}

func TestASecretStaysWithItsAddress(t *testing.T) {
	s := newSite(t)
	to := UpdateSettings{Kind: "ruleset", Endpoint: client.Endpoint{URL: s.mirror.URL, Secret: "s", Local: true}}
	if err := s.Set(t.Context(), "cert", to, false); err == nil {
		t.Error("a user has pointed a source at the node's own machine")
	}
	for i, step := range []UpdateSettings{
		to, {IntervalHours: 2}, {Endpoint: client.Endpoint{URL: s.mirror.URL + "/other"}},
	} {
		err := s.Set(t.Context(), "cert", step, i == 0)
		if c, _ := s.loadSource("cert"); err != nil || (c.Endpoint.Secret == "s") != (i < 2) ||
			c.Endpoint.Local != (i < 2) {
			t.Errorf("step %d: %+v, %v", i, c.Endpoint, err)
		}
	}
}

func TestOfflinePackages(t *testing.T) {
	s, ctx := newSite(t), t.Context()
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	s.answer(func(w http.ResponseWriter, r *http.Request) {
		text(map[string]string{
			"/rules": rules(8),
			"/ips":   "# list\n198.51.100.7\n",
			"/epss":  "cve,epss,percentile\nCVE-2021-44228,0.97,0.99\n",
		}[r.URL.Path])(w, r)
	})
	pack := func(sources ...string) ([]byte, error) {
		for i := range sources {
			sources[i] = strings.Replace(sources[i], "=", "="+s.mirror.URL, 1)
		}
		return Pack(ctx, sources, client.Endpoint{Local: true}, key, func(Packed) {})
	}
	if _, err := pack("et-open=/rules",
		"feodo=/nothing"); err == nil || !strings.Contains(err.Error(), "feodo: the file is empty") {
		t.Errorf("a package with an empty source: %v", err)
	}
	good, err := pack("et-open=/rules", "indicators:cert=/ips", "epss=/epss")
	if err != nil {
		t.Fatal(err)
	}
	refusedFor := func(data []byte, want string) {
		t.Helper()
		before := len(s.issued)
		if _, err := s.Import(ctx,
			UpdatePackage{
				Content: data,
			}); err == nil || !strings.Contains(err.Error(), want) || len(s.issued) != before {
			t.Errorf("%v, want %q", err, want)
		}
	}
	refusedFor(good, "not trusted")
	if err := s.Trust(ctx, UpdateKey{Fingerprint: key.Public().Fingerprint().String()}, true); err != nil {
		t.Fatal(err)
	}
	refusedFor(bytes.Replace(good, []byte(`"created":"2`), []byte(`"created":"1`), 1), "changed after it was signed")
	results, err := s.Import(ctx, UpdatePackage{Content: good})
	if err != nil || len(results) != 3 || len(s.issued) != 2 || len(s.imported) != 1 || !s.imported[0].Replace ||
		len(s.alerts) != 0 {
		t.Fatalf("%+v, %v", results, err)
	}
	if all, err := s.List(); err != nil || all.Sources[0].Enabled || all.Sources[0].Entries != 8 ||
		all.Package.IsZero() {
		t.Errorf("%+v, %v", all, err)
	}
	for want, age := range map[string]time.Duration{
		"older than the one applied": time.Hour,
		"in the future":              -48 * time.Hour,
	} {
		data, err := bundle.MakeUpdate([]bundle.UpdateFile{{Name: "ruleset/et-open", Content: []byte(rules(9))}},
			time.Now().Add(-age), key)
		if err != nil {
			t.Fatal(err)
		}
		refusedFor(data, want)
	}
	s.set("et-open", true)
	s.answer(text(rules(9)))
	s.pulled("et-open", false)
	if results, err = s.Import(ctx, UpdatePackage{Content: good}); err != nil || results[0].Failure != failOlder {
		t.Errorf("a package from before the last fetch: %+v, %v", results, err)
	}
}

func TestAnotherWatchPeriodKeepsTheDefaultWaves(t *testing.T) {
	for name, c := range map[string]struct {
		plan api.RolloutPlan
		want []int
	}{
		"only a period": {api.RolloutPlan{ObservationPeriod: 5 * time.Second}, []int{25}},
		"a canary":      {api.RolloutPlan{Canaries: []string{"440106"}}, nil},
		"shares":        {api.RolloutPlan{Shares: []int{50}}, []int{50}},
	} {
		got := withDefaultWaves(&c.plan)
		if !slices.Equal(got.Shares, c.want) || got.ObservationPeriod != c.plan.ObservationPeriod {
			t.Errorf("%s: the plan is %+v, want the shares %v and the same period", name, got, c.want)
		}
	}
}

// follower is the cluster as a node sees it that does not lead. asked is called when the node has learnt that.
type follower struct{ asked func() }

func (f follower) IsLeader() bool {
	f.asked()
	return false
}
func (follower) Leader() (string, bool)       { return "n2", true }
func (follower) LeaderWatch() <-chan struct{} { return nil }

// runOnFollower runs the service until it has found that another node leads.
func (s *site) runOnFollower() {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	s.cfg.Jobs.Cluster = follower{asked: cancel}
	if err := s.Run(ctx); err != nil {
		s.t.Fatal(err)
	}
	s.cfg.Jobs.Cluster = nil
}
