package victorialogs_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/storage/victorialogs"
)

const node = "440106/n1"

// embedded runs a store with its three processes until the test ends.
func embedded(t *testing.T, dir string) *victorialogs.Store {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return run(t, victorialogs.Config{
		Node:    node,
		Dir:     dir,
		Command: []string{self, engineWord},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
}

func run(t *testing.T, cfg victorialogs.Config) *victorialogs.Store {
	t.Helper()
	s, err := victorialogs.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("run: %v", err)
		}
	})
	if err := s.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// buildVictoriaLogs builds the makers' program from its module.
func buildVictoriaLogs(t *testing.T) (binary string) {
	t.Helper()
	binary = filepath.Join(t.TempDir(), "victoria-logs")
	testenv.DependOn(t, ".") // go.mod holds the version
	if out, err := testenv.Go(t, "build", "-ldflags", "-s -w", "-o", binary,
		"github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs").CombinedOutput(); err != nil {
		t.Fatalf("build VictoriaLogs: %v: %s", err, out)
	}
	return binary
}

// cluster starts two storages and a front.
func cluster(t *testing.T) *victorialogs.Store {
	t.Helper()
	if testing.Short() {
		t.Skip("builds and starts a VictoriaLogs cluster")
	}
	dir := t.TempDir()
	binary := buildVictoriaLogs(t)
	start := func(name string, args ...string) string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		addr := l.Addr().String()
		l.Close()
		cmd := exec.Command(binary, append(args, "-httpListenAddr="+addr, "-storageDataPath="+filepath.Join(dir, name),
			"-search.maxQueryLen=1MB")...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		})
		for range 2400 {
			conn, err := net.Dial("tcp", addr)
			if err == nil {
				conn.Close()
				return addr
			}
			<-time.After(50 * time.Millisecond)
		}
		t.Fatalf("%s does not listen", name)
		return ""
	}
	a, b := start("a", "-retentionPeriod=400d"), start("b", "-retentionPeriod=400d")
	front := start("front", "-storageNode="+a+","+b)
	s := run(t, victorialogs.Config{
		Node:   node,
		URL:    "http://" + front,
		Logger: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err := s.CheckCluster(t.Context()); err != nil {
		t.Errorf("a cluster that keeps events for 400 days: %v", err)
	}
	short := run(t, victorialogs.Config{
		Node:   node,
		URL:    "http://" + start("short", "-retentionPeriod=8w"),
		Logger: slog.New(slog.DiscardHandler),
	})
	if err := short.CheckCluster(t.Context()); err == nil || !strings.Contains(err.Error(), "56 days") {
		t.Errorf("a cluster that keeps events for 8 weeks: %v", err)
	}
	return s
}

func TestEmbeddedEngineConforms(t *testing.T) { conform(t, embedded(t, t.TempDir())) }
func TestClusterConforms(t *testing.T)        { conform(t, cluster(t)) }

// began is when the events of the suite happened, one a second.
func began() time.Time { return time.Now().Add(-2 * time.Hour).Truncate(time.Hour) }

// traffic is 600 flows: ports 1 to 3 in the proportion 3:2:1, one address a hundred.
func traffic(start time.Time) *event.Batch {
	var b event.Batch
	var e event.Event
	for i := range 600 {
		e.Reset(event.KindFlow, start.Add(time.Duration(i)*time.Second))
		e.Addr(event.SourceIP, netip.AddrFrom4([4]byte{10, 0, 0, byte(i / 100)}))
		e.Uint(event.DestinationPort, []uint64{1, 1, 1, 2, 2, 3}[i%6])
		e.Strs(event.Tags, []string{"a", fmt.Sprint("t", i%2)})
		b.Add(&e)
	}
	b.Number(1000)
	return &b
}

// conform is what every engine has to do, wherever it runs.
func conform(t *testing.T, s *victorialogs.Store) {
	ctx, start := t.Context(), began()
	if err := s.Insert(ctx, event.ClassTraffic, traffic(start)); err != nil {
		t.Fatal(err)
	}
	held, err := s.Has(ctx, event.ClassTraffic, 1598, 1700)
	if err != nil || !slices.Equal(held, []uint64{1598, 1599}) {
		t.Fatalf("has %v, %v; want the last two", held, err)
	}
	count := func(c event.Class, q string, want uint64) {
		t.Helper()
		if n, err := s.Count(ctx, c, victorialogs.Query{Query: q}); err != nil || n != want {
			t.Errorf("count %s: %d, %v; want %d", q, n, err, want)
		}
	}
	count(event.ClassTraffic, "*", 600)
	count(event.ClassTraffic, "source.ip:=10.0.0.3 # a remark", 100)
	count(event.ClassTraffic, `{event.dataset="flow"} destination.port:=3`, 100)
	count(event.ClassTraffic, `tags:json_array_contains_any("t1")`, 300)
	count(event.ClassTraffic, `missing`, 0) // what rows without a message say must not be found
	count(event.ClassLog, "*", 0)           // the classes are apart

	top, rest, err := s.Top(ctx, event.ClassTraffic, victorialogs.Query{Query: "*"}, "destination.port", 2)
	if err != nil ||
		!slices.Equal(top, []victorialogs.ValueCount{{Value: "1", Count: 300}, {Value: "2", Count: 200}}) ||
		rest != 100 {
		t.Errorf("top: %v, rest %d, %v", top, rest, err)
	}
	sampled, err := s.ListSampledValues(ctx, event.ClassTraffic, victorialogs.Query{Query: "*"}, "destination.port", 2, false)
	if err != nil || !slices.Equal(sampled.Values, top) || sampled.NextCount != 600 {
		t.Errorf("top of a sample: %+v, %v", sampled, err)
	}
	q := victorialogs.Query{Query: "*", Start: start, End: start.Add(time.Hour)}
	steps, err := s.Histogram(ctx, event.ClassTraffic, q, 5*time.Minute, time.Minute)
	if err != nil || len(steps) != 3 || steps[0].Count != 60 || steps[1].Count != 300 || steps[2].Count != 240 ||
		!steps[1].At.Equal(start.Add(time.Minute)) {
		t.Errorf("steps of 5 minutes that begin at the first: %v, %v", steps, err)
	}

	var newest []string
	q = victorialogs.Query{
		Query:        "destination.port:=3",
		Limit:        2,
		End:          start.Add(599 * time.Second),
		ExtraFilters: []string{"source.ip:=10.0.0.5"},
		HiddenFields: []string{"tags"},
	}
	err = s.Query(ctx, event.ClassTraffic, q, func(r victorialogs.Row) error {
		newest = append(newest, r.Get("event.sequence")+r.Get("tags"))
		return nil
	})
	slices.Sort(newest)
	if err != nil || !slices.Equal(newest, []string{"1587", "1593"}) {
		t.Errorf("the newest two before the last, one field hidden: %v, %v", newest, err)
	}

	var refusal *victorialogs.QueryError
	if _, err := s.Count(ctx, event.ClassTraffic, victorialogs.Query{Query: "a:b ("}); !errors.As(err, &refusal) {
		t.Errorf("a question with an open bracket: %v", err)
	}
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := s.Count(cancelled, event.ClassTraffic,
		victorialogs.Query{Query: "*"}); !errors.Is(err, context.Canceled) {
		t.Errorf("a question that was called off: %v", err)
	}
	hostile(t, s)
}

// hostile inserts what a sender may invent. Nothing of it may cost a row.
func hostile(t *testing.T, s *victorialogs.Store) {
	var b event.Batch
	var e event.Event
	add := func(fill func()) {
		e.Reset("hostile", time.Now())
		fill()
		b.Add(&e)
	}
	long := strings.Repeat("x", 65000)
	add(func() {
		e.Str(e.Name("_stream"), "mine")
		e.Str(e.Name("_time"), "never")
		e.Str(e.Name(""), "nameless")
	})
	add(func() { e.Str(e.Name(strings.Repeat("n", 250)), "long name") })
	add(func() { e.Bytes(event.Message, []byte("caf\xe9 \x1b[31m")) })
	add(func() {
		for i := range 2000 {
			e.Int(e.Name(fmt.Sprint("f", i)), int64(i))
		}
	})
	add(func() {
		for i := range 100 {
			e.Str(e.Name(fmt.Sprint("f", i)), long)
		}
	})
	add(func() { e.Str(event.Node, "a liar"); e.Str(event.Message, "one"); e.Str(event.Message, "two") })
	add(func() { e.Time = time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano() })
	add(func() { e.Time = time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano() })
	b.Number(1)
	if err := s.Insert(t.Context(), event.ClassLog, &b); err != nil {
		t.Fatal(err)
	}
	held, err := s.Has(t.Context(), event.ClassLog, 0, 100)
	if err != nil || len(held) != b.Len() {
		t.Errorf("of %d hostile events %v are there, %v", b.Len(), held, err)
	}
	for q, want := range map[string]uint64{
		`event._:=nameless`:                    1,
		`_msg:="caf\\xe9 \u001b[31m"`:          1,
		`fengsui.time.claimed:~"^(1999|2200)"`: 2,
		`event.truncated:=true`:                2,
		`_msg:=two or fengsui.node:="a liar"`:  0,
	} {
		if n, err := s.Count(t.Context(), event.ClassLog, victorialogs.Query{Query: q}); err != nil || n != want {
			t.Errorf("count %s: %d, %v; want %d", q, n, err, want)
		}
	}
}

func TestHostileRowsAreKeptAsOurs(t *testing.T) {
	s := embedded(t, t.TempDir())
	var b event.Batch
	var e event.Event
	e.Reset("http", began())
	e.Str(e.Name("event.sequence"), "7")
	e.Str(e.Name("event.dataset"), "alert")
	e.Str(e.Name("event.severity"), "4")
	for _, name := range []string{"a", "b", "c"} {
		// six times as long in the store
		e.Strs(e.Name(name), slices.Repeat([]string{strings.Repeat("\x01", 63000)}, 12))
	}
	e.Str(event.EventOriginal, "last")
	b.Add(&e)
	b.Number(1000)
	if err := s.Insert(t.Context(), event.ClassLog, &b); err != nil {
		t.Fatal(err)
	}
	if held, err := s.Has(t.Context(), event.ClassLog, 1, 2000); err != nil || !slices.Equal(held, []uint64{1000}) {
		t.Fatalf("has %v, %v", held, err)
	}
	q := victorialogs.Query{
		Query: `event.dataset:=http event.severity:"" event.truncated:=true event.original:=last a:*`,
	}
	if n, err := s.Count(t.Context(), event.ClassLog, q); err != nil || n != 1 {
		t.Errorf("%d rows, %v", n, err)
	}
}
