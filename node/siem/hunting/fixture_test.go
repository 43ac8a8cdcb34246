package hunting

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/node/api"
	"fengsui/node/siem/records"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

const (
	engineArgument = "be-an-engine"
	testSite       = "440106"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == engineArgument {
		if err := child.Serve(os.Args[2:], os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func loadCatalog(t testing.TB) *Catalog {
	t.Helper()
	catalog, err := LoadCatalog()
	check(t, err)
	return catalog
}

type unusedSealer struct{ journal.Sealer }

// startStore runs the real engine with the given records.
func startStore(t *testing.T, batches map[event.Class]*event.Batch) *victorialogs.Store {
	t.Helper()
	self, err := os.Executable()
	check(t, err)
	store, err := victorialogs.New(victorialogs.Config{
		Node:    testSite + "/n1",
		Dir:     t.TempDir(),
		Command: []string{self, engineArgument},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.DiscardHandler),
	})
	check(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- store.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	check(t, store.Ready(t.Context()))
	for class, batch := range batches {
		batch.Number(1)
		check(t, store.Insert(t.Context(), class, batch))
		_, err := store.Has(t.Context(), class, 0, 1) // makes the rows searchable
		check(t, err)
	}
	return store
}

// startRunner returns a runner over the real engine, which holds the given traffic and logs.
func startRunner(t *testing.T, traffic, logs *event.Batch) *Runner {
	t.Helper()
	store := startStore(t, map[event.Class]*event.Batch{event.ClassTraffic: traffic, event.ClassLog: logs})
	reader, err := records.New(records.Config{
		Site: testSite, Ledger: &ledger.Handle{}, Codec: &journal.Codec{}, Sealer: unusedSealer{},
	})
	check(t, err)
	return newRunner(t, &search.Site{Records: reader, Store: store})
}

func newRunner(t *testing.T, site *search.Site) *Runner {
	t.Helper()
	return &Runner{
		Catalog: loadCatalog(t),
		Query: func(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
			return querySite(ctx, site, r)
		},
	}
}

// querySite answers a request from one site, as the search module does.
func querySite(ctx context.Context, site *search.Site, r api.QueryRequest) (api.QueryResult, error) {
	encoded, err := logsql.Encode(r.Store, r.Expr, wire.QueryExprBytesMax)
	if err != nil {
		return api.QueryResult{}, err
	}
	q := &wire.Query{Expr: encoded.Text, Store: r.Store, Since: r.Since.UnixNano(), Until: r.Until.UnixNano()}
	switch {
	case r.Step > 0:
		q.Figure = &wire.Figure{Step: int64(r.Step)}
	case r.Top != "":
		q.Figure = &wire.Figure{Field: r.Top, Top: uint32(r.Limit)}
	case !r.Count:
		q.Limit = uint32(r.Limit)
	}
	var out api.QueryResult
	var decodeErr error
	matched, aggregates, err := site.Search(ctx, q, func(row *wire.Row) bool {
		var e api.Event
		decodeErr = json.Unmarshal(row.GetPayload(), &e)
		out.Events = append(out.Events, e)
		return decodeErr == nil
	})
	if err != nil {
		return out, err
	}
	for _, v := range aggregates.GetValues() {
		out.Top = append(out.Top, api.ValueCount{Value: v.GetValue(), Count: v.GetCount()})
	}
	for _, s := range aggregates.GetSteps() {
		out.Steps = append(out.Steps, api.StepCount{At: time.Unix(0, s.GetAt()), Count: s.GetCount()})
	}
	out.Matched = matched
	out.Sites = []api.SiteAnswer{{Site: testSite, Status: "answered", Rows: matched}}
	return out, decodeErr
}
