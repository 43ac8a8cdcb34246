package search

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	province = identity.Site("440000")
	city     = identity.Site("440100")
	county   = identity.Site("440106")
	county2  = identity.Site("440111")
	// absent is known to the city, but has no link unless a test gives it one.
	absent = identity.Site("440112")

	alertsPerSite = 6
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testTree has three tiers. Each site has real engines and a ledger with a few alerts.
type testTree struct {
	sites map[identity.Site]*Site
	hubs  map[identity.Site]*query.Hub
	// whole has all events of the tree in Logs, and the tree's logs alone in Events.
	whole    *Site
	start    time.Time
	sequence uint64
}

func newTestTree(t *testing.T) *testTree {
	t.Helper()
	tree := &testTree{
		sites: map[identity.Site]*Site{},
		hubs:  map[identity.Site]*query.Hub{},
		start: time.Now().Add(-6 * time.Hour).Truncate(time.Hour),
	}
	below := map[identity.Site][]query.Place{
		province: {{Site: city, Via: city}, {Site: county, Via: city}, {Site: county2, Via: city}, {Site: absent, Via: city}},
		city:     {{Site: county, Via: county}, {Site: county2, Via: county2}, {Site: absent, Via: absent}},
	}
	for _, code := range []identity.Site{province, city, county, county2} {
		tree.sites[code] = &Site{Records: tree.newLedger(t, code), Store: runStore(t, code.String()+"/n1")}
		hub, err := query.NewHub(query.HubConfig{
			Site:           code,
			Searcher:       tree.sites[code],
			Known:          func() ([]query.Place, error) { return below[code], nil },
			NewAccumulator: groups.NewAccumulator,
			Logger:         slog.New(slog.DiscardHandler),
		})
		must(t, err)
		tree.hubs[code] = hub
	}
	tree.whole = &Site{Records: tree.sites[province].Records, Store: runStore(t, "440000/n1")}
	for child, parent := range map[identity.Site]identity.Site{city: province, county: city, county2: city} {
		tree.link(t, parent, child, func(ctx context.Context, conn net.Conn) {
			client, err := query.NewClient(query.ClientConfig{
				Site:   child,
				Hub:    tree.hubs[child],
				Open:   func(context.Context) (net.Conn, error) { return conn, nil },
				Logger: slog.New(slog.DiscardHandler),
			})
			if err == nil {
				err = client.Run(ctx)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	return tree
}

// link gives a parent a session with a child, whose side is played by run, until the test ends.
func (tree *testTree) link(t *testing.T, parent, child identity.Site, run func(context.Context, net.Conn)) {
	hub := tree.hubs[parent]
	sessions := len(hub.Attached())
	up, down := net.Pipe()
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() {
		_ = hub.Serve(t.Context(), down, identity.Peer{Site: child, Node: "n1", Role: identity.RoleNode})
	})
	wg.Go(func() { run(t.Context(), up) })
	for len(hub.Attached()) == sessions {
		runtime.Gosched()
	}
}

// newLedger returns a ledger with the site's alerts. The n-th has the rule n%2+1 and the source 10.9.0.n.
func (tree *testTree) newLedger(t *testing.T, code identity.Site) *records.Reader {
	t.Helper()
	var alerts []*wire.Alert
	for n := range alertsPerSite {
		at := tree.start.Add(time.Duration(n) * time.Minute).UnixNano()
		alerts = append(alerts, &wire.Alert{
			Id: fmt.Appendf(nil, "%s%010d", code, n), Timestamp: at, Detected: at, Detector: "signature",
			SignatureId: uint64(n%2 + 1), Signature: "probe", Severity: 1, Proto: "TCP", SrcIp: []byte{10, 9, 0, byte(n)},
			DestIp: []byte{192, 168, 0, 1}, DestPort: 80, Node: "n1", Count: 1,
		})
	}
	return newLedgerWith(t, code, alerts)
}

// newLedgerWith returns a ledger with a site's alerts, in batches of 100.
func newLedgerWith(t *testing.T, code identity.Site, alerts []*wire.Alert) *records.Reader {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	must(t, err)
	codec, err := journal.NewCodec()
	must(t, err)
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	formed := journal.Formed{Origin: code, Class: wire.ClassAlert, Process: journal.Process{1}}
	for chunk := range slices.Chunk(alerts, 100) {
		var list []journal.Record
		for _, a := range chunk {
			payload, err := alertcodec.EncodeAlert(a)
			must(t, err)
			parts := []journal.Part{{Tag: journal.TagEvent, Data: payload}}
			list = append(list, journal.Record{ID: journal.ID(a.GetId()), Type: alertcodec.TypeAlert, At: a.GetTimestamp(), Parts: parts})
		}
		batch, err := codec.Form(list)
		must(t, err)
		formed.Number++
		formed.Outline = batch.Outline
		formed.Sealed = batch.Seal(sealer, wire.ClassAlert)
		_, err = table.Propose(t.Context(), ledger.Command{Kind: journal.KindAppend, Body: formed.Encode()})
		must(t, err)
	}
	reader, err := records.New(records.Config{Site: code, Ledger: table.Handle, Codec: codec, Sealer: sealer})
	must(t, err)
	return reader
}

// insert stores n events. fill makes the i-th, and chooses its site and store.
func (tree *testTree) insert(t *testing.T, n int, fill func(e *event.Event, i int) (identity.Site, string)) {
	t.Helper()
	type place struct {
		site  *Site
		store string
	}
	batches := map[place]*event.Batch{}
	var e event.Event
	for i := range n {
		code, store := fill(&e, i)
		places := []place{{tree.sites[code], store}, {tree.whole, Logs}}
		if store == Logs {
			places = append(places, place{tree.whole, Events})
		}
		for _, p := range places {
			if batches[p] == nil {
				batches[p] = &event.Batch{}
			}
			batches[p].Add(&e)
		}
	}
	for p, batch := range batches {
		batch.Number(tree.sequence + 1)
		must(t, p.site.Store.Insert(t.Context(), classOf(p.store), batch))
		_, err := p.site.Store.Has(t.Context(), classOf(p.store), 0, 1) // so that all can be found
		must(t, err)
	}
	tree.sequence += uint64(n)
}

// insertRandom stores events of the kind "sshd", with skewed values, missing fields, and shared timestamps.
func (tree *testTree) insertRandom(t *testing.T, r *rand.Rand, n int) {
	t.Helper()
	codes := []identity.Site{province, city, county, county, county, county2, county2}
	skewed := func(limit int) int { return r.IntN(1 + r.IntN(limit)) }
	tree.insert(t, n, func(e *event.Event, _ int) (identity.Site, string) {
		e.Reset("sshd", tree.start.Add(time.Duration(r.IntN(300))*time.Minute))
		e.Str(event.Message, fmt.Sprintf("%s login on tty%d done", []string{"good", "bad"}[r.IntN(2)], skewed(9)))
		e.Addr(event.SourceIP, netip.AddrFrom4([4]byte{10, 0, byte(skewed(4)), byte(skewed(30))}))
		e.Uint(event.DestinationPort, uint64(1+skewed(300)))
		if r.IntN(4) > 0 {
			e.Str(e.Name("host.name"), fmt.Sprint([]string{"web", "数据库", `a "b"`}[r.IntN(3)], skewed(12)))
		}
		if r.IntN(3) > 0 {
			e.Str(e.Name("size"), fmt.Sprint(float64(r.IntN(4000)-500)/4))
		}
		return codes[r.IntN(len(codes))], []string{Events, Logs}[r.IntN(2)]
	})
}

func subtreeQuery(store, expr string) *wire.Query {
	return &wire.Query{
		Id: []byte("0123456789abcdef"), Asker: province.String(), Scope: province.String(), Subtree: true, Store: store,
		Expr: logsql.ExpandFor(store, expr).Text, RemainingMs: 60_000, Limit: wire.QueryRowsMax, BudgetBytes: wire.QueryBytesMax,
	}
}

type fieldMap = map[string]string

func decodeRows(t *testing.T, rows []*wire.Row) []fieldMap {
	t.Helper()
	list := make([]fieldMap, len(rows))
	for i, r := range rows {
		must(t, json.Unmarshal(r.Payload, &list[i]))
	}
	return list
}

// askStatistics asks the province for statistics over the tree.
func (tree *testTree) askStatistics(t *testing.T, store, expr string) ([]fieldMap, []groups.Note, *query.Answer) {
	t.Helper()
	q := subtreeQuery(store, expr)
	if err := PlanStatistics(q, false); err != nil || !q.Grouped {
		t.Fatalf("%s is not grouped: %v", expr, err)
	}
	answer, err := tree.hubs[province].Ask(t.Context(), q)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	notes, err := FinishStatistics(t.Context(), q, answer, wire.QueryRowsMax)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return decodeRows(t, answer.Rows), notes, answer
}

// askEngine gives a query to one engine that has all the events of a store of the tree, or of both.
func (tree *testTree) askEngine(t *testing.T, store, expr string) []fieldMap {
	t.Helper()
	q := subtreeQuery(map[string]string{All: Logs, Logs: Events}[store], expr)
	q.Subtree = false
	var rows []*wire.Row
	if _, _, err := tree.whole.Search(t.Context(), q, func(r *wire.Row) bool {
		rows = append(rows, r)
		return true
	}); err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return decodeRows(t, rows)
}

func statusOf(answer *query.Answer, code identity.Site) *wire.SiteAnswer {
	for _, s := range answer.Sites {
		if s.Site == code.String() {
			return s
		}
	}
	return nil
}
