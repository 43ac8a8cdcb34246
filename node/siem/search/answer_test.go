package search

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

const (
	engineWord = "be-an-engine"
	node       = "440106/n1"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == engineWord {
		if err := child.Serve(os.Args[2:], os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// runStore runs an empty store until the test ends.
func runStore(t *testing.T, node string) *victorialogs.Store {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	store, err := victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     t.TempDir(),
		Command: []string{self, engineWord},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- store.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	if err := store.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return store
}

// site has a store with 1 000 lines of logs, ten in each moment.
func site(t *testing.T) (*Site, *event.Batch) {
	t.Helper()
	store := runStore(t, node)
	var b event.Batch
	var e event.Event
	start := time.Now().Add(-time.Hour).Truncate(time.Minute)
	for i := range 1000 {
		e.Reset("sshd", start.Add(time.Duration(i/10)*time.Second))
		e.Severity = event.Severity(i % 5)
		e.Str(event.Message, fmt.Sprintf("line %d of \x1b[31m%s", i, []string{"root", "guest"}[i%2]))
		e.Str(event.UserName, []string{"root", "guest", "root"}[i%3])
		e.Strs(event.Tags, []string{"a", fmt.Sprint("t", i%7)})
		b.Add(&e)
	}
	b.Number(5000)
	if err := store.Insert(t.Context(), event.ClassLog, &b); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Has(t.Context(), event.ClassLog, 0, 1); err != nil { // so that all can be found
		t.Fatal(err)
	}
	reader, err := records.New(records.Config{
		Site:   "440106",
		Ledger: &ledger.Handle{},
		Codec:  &journal.Codec{},
		Sealer: noSealer{},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &Site{Records: reader, Store: store}, &b
}

type noSealer struct{ journal.Sealer }

func logsOf(expr string, limit uint32) *wire.Query {
	return &wire.Query{Expr: expr, Store: Logs, Limit: limit}
}

func TestEventsAreFoundPageByPage(t *testing.T) {
	s, _ := site(t)
	var lines []string
	q := logsOf("root", 7) // which cuts moments in two
	for pages := 0; ; pages++ {
		var last *wire.Row
		n, _, err := s.Search(t.Context(), q, func(r *wire.Row) bool {
			var e map[string]string
			if err := json.Unmarshal(r.Payload, &e); err != nil {
				t.Fatal(err)
			}
			last, lines = r, append(lines, e["event.sequence"])
			return true
		})
		if err != nil || last != nil && n != 667 {
			t.Fatalf("page %d: %d match, %v", pages, n, err)
		}
		if last == nil {
			break
		}
		q.After = last
	}
	if len(lines) != 667 || !slices.IsSortedFunc(lines, func(a, b string) int { return -compare(a, b) }) {
		t.Errorf("%d lines in pages, want all 667, the newest first", len(lines))
	}
}

// TestPagesGoOnBehindARowOfAnotherSite asks for what follows a row of the same moment that a site before or behind this
// one gave.
func TestPagesGoOnBehindARowOfAnotherSite(t *testing.T) {
	s, b := site(t)
	var e event.Event
	b.Event(500, &e) // the first of ten in its moment
	f := func(origin string, want int) {
		t.Helper()
		q, same := logsOf("*", 20), 0
		q.After = &wire.Row{Origin: origin, At: e.Time, Id: rowID("", 1)}
		if _, _, err := s.Search(t.Context(), q, func(r *wire.Row) bool {
			if r.At == e.Time {
				same++
			}
			return true
		}); err != nil || same != want {
			t.Errorf("behind a row of %s: %d of the same moment, want %d; %v", origin, same, want, err)
		}
	}
	f("440105", 10)
	f("440107", 0)
}

func compare(a, b string) int {
	if a < b {
		return -1
	}
	return 1 // equal ones would be a row twice
}

// TestStoreAndMemoryAgree asks the engine and judges the same events in memory.
func TestStoreAndMemoryAgree(t *testing.T) {
	s, b := site(t)
	inMemory := func(text string) (n uint64) {
		f, err := logsql.ParseFilter(text, time.Now())
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var e event.Event
		var row logsql.Row
		for i := range b.Len() {
			b.Event(i, &e)
			row.Set(&e, node)
			if f.Match(&row) {
				n++
			}
		}
		return n
	}
	for _, text := range []string{
		"",
		"root",
		"line 17",
		"guest or 5",
		"!root",
		"message:guest",
		"event.severity:>=高危",
		"event.severity:in(low, critical)",
		"user.name:=root tags:=t3",
		"tags:in(t1, t2)",
		"event.id:=440106/n1/5017",
		"event.sequence:range[5100, 5200)",
		"user.name:r*",
		"user.name:~\"^g.*t$\"",
		"absent:x",
		"user.name:*",
		"absent:\"\"",
		"{event.dataset=\"sshd\"} 31m",
		"_time:59m", "event.dataset:=sshd 440106", "i(ROOT)", "*oo*", "len_range(4, 4)", "user.name:i(GUEST) -tags:t1",
	} {
		// A relative time moves while the store is asked, so its count lies between those before and after. For other
		// filters these are equal.
		before := inMemory(text)
		n, _, err := s.Search(t.Context(), logsOf(text, 1), func(*wire.Row) bool { return true })
		if after := inMemory(text); err != nil || n < min(before, after) || n > max(before, after) {
			t.Errorf("%s: the store finds %d, memory %d before and %d after (%v)", text, n, before, after, err)
		}
	}
}

func TestFiguresOfEvents(t *testing.T) {
	s, _ := site(t)
	q := logsOf("*", 0)
	q.Figure = &wire.Figure{Field: "user.name", Top: 1}
	n, f, err := s.Search(t.Context(), q, nil)
	if err != nil || n != 1000 || len(f.Values) != 2 || f.Values[0].Value != "root" || f.Values[0].Count != 667 ||
		f.Rest != 0 {
		t.Errorf("top: %d, %v, %v", n, f, err)
	}
	q.Figure = &wire.Figure{Field: "user.name", Top: 1, Only: []string{"guest", "nobody"}}
	if _, f, err = s.Search(t.Context(), q,
		nil); err != nil || len(f.Values) != 2 || f.Values[0].Count != 333 || f.Values[1].Count != 0 {
		t.Errorf("exact counts: %v, %v", f, err)
	}
	q.Figure = &wire.Figure{Step: int64(10 * time.Second)}
	if n, f, err = s.Search(t.Context(), q,
		nil); err != nil || n != 1000 || len(f.Steps) != 10 || f.Steps[3].Count != 100 {
		t.Errorf("by time: %d, %v, %v", n, f, err)
	}
	var groups []string
	_, _, err = s.Search(t.Context(), logsOf("* | stats by (user.name) count() n | sort by (n desc)", 10),
		func(r *wire.Row) bool {
			groups = append(groups, string(r.Payload))
			return true
		})
	if err != nil ||
		!slices.Equal(groups, []string{`{"n":"667","user.name":"root"}`, `{"n":"333","user.name":"guest"}`}) {
		t.Errorf("a query that computes: %v, %v", groups, err)
	}
	for limit, want := range map[uint32]uint64{5: 1000, 0: 1000} {
		if n, _, err := s.Search(t.Context(), logsOf("* | fields user.name", limit), func(*wire.Row) bool {
			return true
		}); err != nil || n != want {
			t.Errorf("the first %d rows: %d, %v", limit, n, err)
		}
	}
	q = logsOf("* | stats count()", 1)
	q.Subtree = true
	if _, _, err := s.Search(t.Context(), q, nil); wire.CodeOf(err) != wire.CodeQuery {
		t.Errorf("the same over a subtree: %v", err)
	}
}

func TestAHistogramCountsOnlyItsTimeRange(t *testing.T) {
	s, batch := site(t)
	var first event.Event
	batch.Event(0, &first)
	q := logsOf("*", 0)
	q.Since = first.When().Add(15 * time.Second).UnixNano()
	q.Until = first.When().Add(70 * time.Second).UnixNano()
	q.Figure = &wire.Figure{Step: int64(time.Minute)}
	matched, stats, err := s.Search(t.Context(), q, nil)
	must(t, err)
	if steps := stats.GetSteps(); matched != 550 || len(steps) != 2 || steps[0].GetCount() != 450 || steps[0].GetAt() != first.Time {
		t.Errorf("got %d matches in %v, want 450 in the first minute and 100 in the second", matched, steps)
	}
}
