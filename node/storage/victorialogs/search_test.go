package victorialogs_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"os"
	"strconv"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// searchLine makes the i-th log line: half are Chinese, one in eight is a failed login, and one in 100 000 is rare.
func searchLine(e *event.Event, i int, at time.Time) {
	n := uint32(i) * 2654435761
	from := netip.AddrFrom4([4]byte{10, byte(n >> 24), byte(n >> 16), byte(n >> 8)})
	text := fmt.Sprintf([]string{
		"用户admin%d登录失败，来自%s，密码错误",
		"Accepted password for user%d from %s port 22 ssh2",
		"会话%d已建立，对端地址%s",
		"GET /index.php?id=%d from %s 200 Mozilla/5.0",
		"用户u%d登录成功，来自 %s", "connection %d closed by %s", "策略%d允许访问，源地址%s", "Error %d reading from %s: timeout",
	}[i%8], n%5000, from)
	if i%100_000 == 77 {
		text = "发现勒索病毒MimiKatz运行于172.20.3.4主机"
	}
	e.Reset("syslog", at)
	e.Str(event.Message, text)
	e.Addr(event.SourceIP, from)
	e.Uint(event.SourcePort, uint64(n%60000))
	e.Str(e.Name("host.name"), "host"+strconv.Itoa(i%50))
}

// searchStore runs a store in dir and fills it up to so many lines.
func searchStore(tb testing.TB, dir string, lines int) *victorialogs.Store {
	tb.Helper()
	must := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
	}
	self, err := os.Executable()
	must(err)
	must(os.MkdirAll(dir, 0o700))
	s, err := victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     dir,
		Command: []string{self, engineWord},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.DiscardHandler),
	})
	must(err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	tb.Cleanup(func() { cancel(); must(<-ended) })
	must(s.Ready(ctx))
	have, err := s.Count(ctx, event.ClassLog, victorialogs.Query{Query: "*"})
	must(err)
	var e event.Event
	start := began()
	for i := int(have); i < lines; {
		var b event.Batch
		first := i
		for ; i < min(first+10_000, lines); i++ {
			searchLine(&e, i, start.Add(time.Duration(i)*(time.Hour/time.Duration(lines))))
			b.Add(&e)
		}
		b.Number(uint64(first + 1))
		must(s.Insert(ctx, event.ClassLog, &b))
	}
	_, err = s.Has(ctx, event.ClassLog, uint64(lines), uint64(lines)+1) // makes the engine show its newest rows
	must(err)
	return s
}

// searchQuery is what a site asks its engine.
func searchQuery(tb testing.TB, typed string) victorialogs.Query {
	tb.Helper()
	if fast, ok := logsql.Indexed(logsql.Expand(typed).Text, time.Now(), nil); ok {
		return victorialogs.Query{Query: fast, Indexed: true}
	}
	return scanQuery(tb, typed)
}

func scanQuery(tb testing.TB, typed string) victorialogs.Query {
	tb.Helper()
	q, err := logsql.Parse(logsql.Expand(typed).Text, time.Now(), nil)
	if err != nil {
		tb.Fatalf("%s: %v", typed, err)
	}
	return victorialogs.Query{Query: q.Text}
}

func TestEngineAndMemoryAgreeOnTypedQueries(t *testing.T) {
	const lines = 200
	s := searchStore(t, t.TempDir(), lines)
	rows := make([]logsql.Row, lines)
	for i := range rows {
		e := new(event.Event)
		searchLine(e, i, began())
		rows[i].Set(e, node)
	}
	count := func(typed string) (n uint64) {
		t.Helper()
		f, err := logsql.ParseFilter(logsql.Expand(typed).Text, time.Now())
		if err != nil {
			t.Fatalf("%s: %v", typed, err)
		}
		for i := range rows {
			if f.Match(&rows[i]) {
				n++
			}
		}
		if got, err := s.Count(t.Context(), event.ClassLog, searchQuery(t, typed)); err != nil || got != n {
			t.Errorf("%s: the engine finds %d (%v), memory %d", typed, got, err, n)
		}
		return n
	}
	for typed, want := range map[string]uint64{
		"登录失败":                 25,
		"登录":                   50,
		"mimikatz":             1,
		"172.20.3.4":           1,
		"172.16.0.0/12":        1,
		"ERROR":                25,
		"source.ip=10.0.0.0/8": lines,
	} {
		if got := count(typed); got != want {
			t.Errorf("%s finds %d, want %d", typed, got, want)
		}
	}
	r := rand.New(rand.NewPCG(7, 8))
	terms := []string{
		"失败", "message：地址", "ADMIN*", "病毒mimi", `"accepted PASSWORD"`,
		"10.128.0.0/9", "message:10.0.0.0/10", "source.ip!=10.0.0.0/9", "host.name=host7", "HOST7", "source.port>30000",
		"“登录成功”", "fe80::/10", "【告警】", "message:MimiKatz", "Mozilla/5.0", "ssh2",
	}
	term := func() string { return []string{"", "", "!"}[r.IntN(3)] + terms[r.IntN(len(terms))] }
	for range 60 {
		count(term() + []string{" ", " or "}[r.IntN(2)] + term())
	}
}

// benchmarkValueLists times the ten most and least frequent values of fields with 50, 60,000 and nearly all distinct
// values. It asks as the API does, through the site's hub.
func benchmarkValueLists(b *testing.B, s *victorialogs.Store) {
	const site = "440106"
	hub, err := query.NewHub(query.HubConfig{
		Site:     site,
		Searcher: search.Partial{Site: &search.Site{Store: s}},
		Known:    func() ([]query.Place, error) { return nil, nil },
		Logger:   slog.New(slog.DiscardHandler),
	})
	if err != nil {
		b.Fatal(err)
	}
	for _, field := range []string{"host.name", "source.port", "source.ip"} {
		for _, list := range []string{"top", "rare"} {
			q := &wire.Query{
				Id: make([]byte, wire.IDBytes), Asker: site, Scope: site, Store: search.Logs, Expr: "*",
				RemainingMs: 120_000, BudgetBytes: wire.QueryBytesMax,
				Figure: &wire.Figure{Field: field, Top: 10, Rare: list == "rare"},
			}
			b.Run(field+"/"+list, func(b *testing.B) {
				for b.Loop() {
					answer, err := hub.Ask(b.Context(), q)
					if err != nil || !answer.Complete() || len(answer.Figures.GetValues()) < 10 {
						b.Fatalf("%v, %v", answer, err)
					}
					// Only source.ip has so many values that they are chosen from a sample.
					if field != "source.ip" && !query.IsCertain(q.Figure, answer.Figures) {
						b.Fatal("the list is approximate")
					}
				}
			})
		}
	}
}

// BenchmarkSearch times what a search does: the count, the newest 100 rows, and lists of values. See make bench NAME=search.
func BenchmarkSearch(b *testing.B) {
	lines, err := strconv.Atoi(cmp.Or(os.Getenv("FENGSUI_SEARCH_LINES"), "100000"))
	if err != nil {
		b.Fatal(err)
	}
	s := searchStore(b, cmp.Or(os.Getenv("FENGSUI_SEARCH_DIR"), b.TempDir()), lines)
	benchmarkValueLists(b, s)
	for _, typed := range []string{
		"勒索病毒", "登录失败", "mimikatz", "mimi*", "contains_any(mimikatz)", "i(mimikatz)",
		"password", "contains_any(password)", "message:MimiKatz", "172.20.3.4", "source.ip=10.0.0.0", "172.16.0.0/12",
	} {
		q := searchQuery(b, typed)
		b.Run(typed+"/count", func(b *testing.B) {
			var n uint64
			for b.Loop() {
				if n, err = s.Count(b.Context(), event.ClassLog, q); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(n), "found")
		})
		q.Limit = 100
		b.Run(typed+"/newest", func(b *testing.B) {
			for b.Loop() {
				if err := s.Newest(b.Context(), event.ClassLog, q, func(victorialogs.Row) error {
					return nil
				}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
