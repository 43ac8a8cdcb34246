package notices

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/notice"
	"fengsui/capture/event"
	"fengsui/cascade/acts"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/search"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	province identity.Site = "440000"
	countyA  identity.Site = "440103"
	countyB  identity.Site = "440106"
	countyC  identity.Site = "440111"

	gateway = "198.51.100.1"
)

var officer = cases.Caller{Person: cases.Person{Name: "officer"}, Staff: true}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type storedEvent struct {
	site   identity.Site
	at     time.Time
	fields map[string]string
}

// testSite is a province with a real engine of cases. Its tree answers queries from events in memory, with the real query
// language. An event is a log unless its field "store" says otherwise. Its jobs run only when a test tells it to.
type testSite struct {
	isolationEnd time.Time // of every host

	*Service
	t    *testing.T
	jobs []background.Job

	statuses map[identity.Site]string
	events   []storedEvent
	// editAnswer may change the answer to a query.
	editAnswer func(api.QueryRequest, *api.QueryResult)
	orderErr   error
	blocked    []string
	watched    map[string]bool
	mu         sync.Mutex
}

func (*testSite) Units(identity.Site, ...string) []cases.Unit { return nil }
func (*testSite) Asset(identity.Site, string) cases.Asset     { return cases.Asset{} }
func (*testSite) HasHolder(string) bool                       { return false }
func (*testSite) Append(context.Context, [][]byte) error      { return nil }

func (*testSite) Read(_ context.Context, from uint64, _ func(uint64, []byte) bool) (uint64, error) {
	return from, nil
}

func newTestSite(t *testing.T) *testSite {
	s := &testSite{t: t, watched: map[string]bool{}}
	s.statuses = map[identity.Site]string{province: "refused", countyA: "answered", countyB: "answered", countyC: "answered"}
	sealer := must(gmcrypto.NewSealer(make([]byte, 16)))
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	engine := cases.New(cases.Config{
		Log:   &acts.Log{Site: province, Ledger: table.Handle, Sealer: sealer, Logger: slog.New(slog.DiscardHandler), Lasting: true},
		Vault: archive.New(filepath.Join(t.TempDir(), "cases.db"), s, sealer),
		Plans: must(activeplan.Open("")), Directory: s, Lineage: &topology.Lineage{}, Jobs: &background.Runner{},
		WaitApplied: func(context.Context) {},
		ClockOffset: func() time.Duration { return 0 },
		Mask:        func(text string) string { return text },
		Tree:        func() (cases.Tree, error) { return cases.Tree{Sites: slices.Sorted(maps.Keys(s.statuses))}, nil },
	})
	t.Cleanup(func() { _ = engine.Vault.Close() })
	s.start(Config{
		Cases: engine, ListSites: s.listSites, Query: s.query, GiveOrder: s.giveOrder,
		LoadOptions: func() notice.Options { return notice.Options{} },
		LoadGuard: func() (Guard, error) {
			return Guard{
				IsProtected: func(p netip.Prefix) bool { return p.Contains(netip.MustParseAddr(gateway)) },
				IsHarmless:  func(*claim.Claim) bool { return false },
				IsWatched:   func(c *claim.Claim) bool { return s.watched[c.Value] },
			}, nil
		},
		FindOrder: func(string) (*orders.Status, error) { return nil, nil },
		LoadIsolations: func() (IsolationEndFunc, error) {
			return func(cases.CampaignHost) time.Time { return s.isolationEnd }, nil
		},
		AddIndicators: func(_ context.Context, _ string, claims []claim.Claim) (refusal, err error) {
			for _, c := range claims {
				s.watched[c.Value] = true
			}
			return nil, nil
		},
		FindAffected: func(numbers []string, _ int) ([]vulnmgmt.Affected, error) {
			return make([]vulnmgmt.Affected, len(numbers)), nil
		},
	})
	return s
}

// start begins a new term, which knows only what is stored.
func (s *testSite) start(cfg Config) {
	s.Service = New(cfg)
	s.jobs = s.ListJobs()
	for _, job := range s.jobs {
		job.Begin(s.t.Context())
	}
}

// runFor runs the jobs by the simulated clock of the test's bubble.
func (s *testSite) runFor(d time.Duration) {
	s.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); <-time.After(pollInterval) {
		for _, job := range s.jobs {
			if _, err := job.Pass(s.t.Context()); err != nil {
				s.t.Fatalf("%s: %v", job.Name, err)
			}
		}
	}
}

func (s *testSite) giveOrder(_ context.Context, _ blockstate.Person, r blocking.OrderRequest) (blocking.OrderResult, error) {
	if s.orderErr == nil && !r.DryRun {
		s.blocked = append(s.blocked, strings.Join(r.Targets, " "))
	}
	return blocking.OrderResult{Preview: &blocking.Preview{}}, s.orderErr
}

func (s *testSite) listSites() (sites []api.TopologySite, _ error) {
	for _, code := range slices.Sorted(maps.Keys(s.statuses)) {
		site := api.TopologySite{Site: code.String(), Name: "站点" + code.String(), Link: "online"}
		if s.statuses[code] == "offline" {
			site.Link = "offline"
		}
		sites = append(sites, site)
	}
	return sites, nil
}

func (s *testSite) addEvent(site identity.Site, age time.Duration, pairs ...string) {
	fields := map[string]string{"fengsui.node": site.String() + "/n1"}
	for pair := range slices.Chunk(pairs, 2) {
		fields[pair[0]] = pair[1]
	}
	s.events = append(s.events, storedEvent{site, time.Now().Add(-age - time.Second), fields})
}

func (s *testSite) connect(site identity.Site, age time.Duration, from, to string) {
	s.addEvent(site, age, "source.ip", from, "destination.ip", to)
}

func (e *storedEvent) matches(r *api.QueryRequest, filter *logsql.Filter) bool {
	if r.Store != cmp.Or(e.fields["store"], logsql.Logs) || e.at.Before(r.Since) || !r.Until.IsZero() && !e.at.Before(r.Until) {
		return false
	}
	var parsed event.Event
	parsed.Reset(cmp.Or(e.fields["kind"], "test"), e.at)
	for name, value := range e.fields {
		parsed.Str(parsed.Name(name), value)
	}
	var row logsql.Row
	row.Set(&parsed, e.site.String())
	return filter.Match(&row)
}

func (s *testSite) query(_ context.Context, r api.QueryRequest) (result api.QueryResult, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	encoded := must(logsql.Encode(r.Store, r.Expr, wire.QueryExprBytesMax))
	q := &wire.Query{Store: r.Store, Expr: encoded.Text, Since: timeutil.ToNanos(r.Since), Until: timeutil.ToNanos(r.Until)}
	if err := (search.Limits{Range: 31 * day}).Check(q, time.Now()); err != nil {
		s.t.Errorf("%s: got %v, want a query that a node allows", r.Expr, err)
	}
	plan := &logsql.Plan{Filter: encoded.Text}
	if r.Step == 0 {
		plan = must(groups.ParsePlan(encoded.Text))
	}
	filter := must(logsql.ParseFilter(plan.Filter, time.Now()))
	for _, site := range slices.Sorted(maps.Keys(s.statuses)) {
		if r.Scope != "subtree" && r.Scope != site.String()+"!" {
			continue
		}
		answer := api.SiteAnswer{Site: site.String(), Status: s.statuses[site]}
		for _, e := range s.events {
			if e.site != site || answer.Status == "offline" || !e.matches(&r, filter) {
				continue
			}
			group := api.Event{"earliest": e.at.Format(time.RFC3339Nano), "latest": e.at.Format(time.RFC3339Nano)}
			for _, key := range plan.Keys {
				group[key.Name] = e.fields[key.Name]
			}
			result.Events = append(result.Events, group)
			if r.Step > 0 {
				result.Steps = append(result.Steps, api.StepCount{At: e.at.Truncate(r.Step), Count: 1})
			}
			answer.Rows++
		}
		result.Sites = append(result.Sites, answer)
	}
	if s.editAnswer != nil {
		s.editAnswer(r, &result)
	}
	return result, nil
}

func (s *testSite) act(number string, in ActRequest) (View, error) {
	return s.Act(s.t.Context(), officer, blockstate.Person{Name: officer.Name}, number, in)
}

// handle saves a notice, acts on the values that the reader has ticked, and lets the first search run.
func (s *testSite) handle(text string, in ActRequest) (number string) {
	s.t.Helper()
	saved := must(s.Save(s.t.Context(), officer, Source{Text: text}))
	for _, v := range saved.Values {
		if v.IsTicked {
			in.Values = append(in.Values, v.Value)
		}
	}
	must(s.act(saved.Number, in))
	s.runFor(pollInterval)
	return saved.Number
}

func (s *testSite) view(number string) View { return must(s.View(s.t.Context(), officer, number)) }

// checkCounties compares the state, the number of hosts and the number of tickets of each county.
func (s *testSite) checkCounties(number, want string) {
	s.t.Helper()
	var got []string
	for _, site := range s.view(number).Sites[1:] {
		got = append(got, fmt.Sprintf("%s %d %d", site.State, site.Hosts, len(site.Tickets)))
	}
	if strings.Join(got, ", ") != want {
		s.t.Errorf("got the counties %q, want %q", strings.Join(got, ", "), want)
	}
}

// readReply returns the text of the draft, with a line for each row of a table.
func (s *testSite) readReply(number string) string {
	var lines []string
	for _, block := range must(s.draftReply(new(s.view(number)), "")).Blocks {
		lines = append(lines, block.Text)
		if block.Table != nil {
			for _, row := range block.Table.Rows {
				lines = append(lines, strings.Join(row, "|"))
			}
		}
	}
	return strings.Join(lines, "\n")
}

func checkEqual(t *testing.T, what string, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); text != want {
		t.Errorf("%s: got %s, want %s", what, text, want)
	}
}
