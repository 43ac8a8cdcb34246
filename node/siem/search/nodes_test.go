package search

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/eventstore/groups"
)

// joinNodes returns the hub of the first of a site's nodes, which asks the others.
func joinNodes(t *testing.T, nodes ...*Site) *query.Hub {
	t.Helper()
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	hubs := map[string]*query.Hub{}
	var others []string
	for _, node := range nodes[1:] {
		others = append(others, node.Node)
	}
	forward := func(_ context.Context, name string) (net.Conn, error) {
		near, far := net.Pipe()
		peer := identity.Peer{Site: province, Node: "n1", Role: identity.RoleNode}
		wg.Go(func() { _ = hubs[name].Serve(t.Context(), far, peer) }) // a failure shows in the answer
		return near, nil
	}
	for _, node := range nodes {
		hub, err := query.NewHub(query.HubConfig{
			Site:           province,
			Searcher:       node,
			Known:          func() ([]query.Place, error) { return nil, nil },
			Others:         func() []string { return others },
			Forward:        forward,
			NewAccumulator: groups.NewAccumulator,
			Logger:         slog.New(slog.DiscardHandler),
		})
		must(t, err)
		hubs[node.Node] = hub
	}
	return hubs[nodes[0].Node]
}

// askSite answers a query as the search module does. The error is the refusal of a query that cannot be merged.
func askSite(t *testing.T, hub *query.Hub, q *wire.Query) (*query.Answer, error) {
	t.Helper()
	q = query.Clone(q)
	limit := int(q.Limit)
	if err := PlanStatistics(q, hub.HasOtherStores()); err != nil {
		return nil, err
	}
	answer, err := hub.Ask(t.Context(), q)
	if err != nil || !answer.Complete() {
		t.Fatalf("%s: got %v and %v, want a complete answer", q.Expr, answer, err)
	}
	switch {
	case q.Grouped:
		_, err = FinishStatistics(t.Context(), q, answer, limit)
		must(t, err)
	case hub.HasOtherStores():
		ApplyLimit(q, answer)
	}
	return answer, nil
}

// generatedSearch is a query with what it promises about its rows.
type generatedSearch struct {
	*wire.Query
	isOrdered bool // it fixes their order
	isSample  bool // it may return any of the matches
}

func generateSearch(r *rand.Rand) generatedSearch {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	filter := pick("*", "good", "!good", "数据", "!数据库", "10.0.1.0/24", "bad or size:>900", "host.name:*", "nothing") +
		pick("", "", " destination.port:>60", " !tty0", " source.ip:in(size:>990 | fields source.ip)")
	var s generatedSearch
	var figure *wire.Figure
	expr := filter
	switch r.IntN(8) {
	case 0, 1:
		expr, s.isOrdered = generateQuery(r)
	case 2:
		figure = &wire.Figure{Step: int64(time.Hour)}
		if field := pick("", "source.ip", "host.name", "size"); field != "" {
			figure = &wire.Figure{Field: field, Top: 5, Rare: r.IntN(2) == 0}
		}
	case 3:
	default:
		for range 1 + r.IntN(2) {
			expr += pick(" | filter size:>100", " | math destination.port*2 as double", " | extract 'on <tty> '",
				" | rename size as other", " | format '<host.name>-x' as label", " | delete message", " | len(host.name) n",
				" | fields _time, source.ip", " | fields host.name", " | unpack_words as words | unroll words")
		}
		last := pick("", "", "", "", " | limit 7", " | head", " | uniq by (source.ip)", " | stats by (tty) count() hits",
			" | sort by (destination.port) limit 3", " | offset 3", " | first 2 by (size)", " | limit 9 | stats count()")
		expr += last
		s.isSample = last == " | limit 7" || last == " | head"
		if s.isSample { // a sample may hold any number of rows without a value
			expr = strings.ReplaceAll(expr, "fields host.name", "fields destination.port, source.ip")
			expr = strings.ReplaceAll(expr, "fields _time,", "fields _time, destination.port,")
		}
	}
	s.Query = subtreeQuery(pick(Logs, Logs, Events, All), expr)
	s.Subtree = false
	if s.Store == All && strings.Contains(expr, "|") {
		// Pipes that take texts apart need the store's copy of the alerts, which these nodes lack.
		s.Expr = subtreeQuery(All, "!store:=alerts "+strings.Replace(expr, "bad or size:>900", "bad", 1)).Expr
	}
	s.Limit = []uint32{0, 20, wire.QueryRowsMax, wire.QueryRowsMax}[r.IntN(4)]
	if figure != nil {
		s.Figure, s.Limit = figure, 0
	}
	return s
}

// describeAnswer prints all that a search promises. It leaves out the fields that tell where an event is stored.
func (s generatedSearch) describeAnswer(t *testing.T, answer *query.Answer) []string {
	t.Helper()
	lines := []string{fmt.Sprintf("%d of %d rows", len(answer.Rows), answer.Matched)}
	for _, step := range answer.Figures.GetSteps() {
		lines = append(lines, fmt.Sprint(step.At, step.Count))
	}
	for _, value := range answer.Figures.GetValues() {
		lines = append(lines, fmt.Sprint(value.Value, value.Count, value.More))
	}
	if s.isSample {
		return lines
	}
	rows := decodeRows(t, answer.Rows)
	for _, row := range rows {
		maps.DeleteFunc(row, func(name, _ string) bool {
			return slices.Contains([]string{"fengsui.node", "event.sequence", "event.ingested", "event.id"}, name)
		})
		// Events come newest first, and those of one time in any order.
		if row["source.ip"] != "" && row["@timestamp"] != "" {
			lines = append(lines, row["@timestamp"])
		}
	}
	if isCut := answer.Matched > uint64(len(rows)); isCut && !s.isOrdered {
		return lines
	}
	return append(lines, describeRows(rows, s.isOrdered)...)
}

func TestThreeNodesEqualOne(t *testing.T) {
	tree := &testTree{start: time.Now().Add(-6 * time.Hour).Truncate(time.Hour)}
	ledger := tree.newLedger(t, province)
	var nodes []*Site
	for i := range 4 {
		name := fmt.Sprint("440000/fengsui-node-", i)
		nodes = append(nodes, &Site{Records: ledger, Store: runStore(t, name), Node: name})
	}
	tree.whole = &Site{Records: ledger, Store: runStore(t, "440000/n1")}
	// The same events go to one node, and then to three.
	for _, places := range [][]int{{0, 0, 0, 0}, {1, 2, 3, 1}} {
		tree.sites = map[identity.Site]*Site{
			province: nodes[places[0]], city: nodes[places[1]], county: nodes[places[2]], county2: nodes[places[3]],
		}
		tree.insertRandom(t, rand.New(rand.NewPCG(4, 8)), 400)
	}
	one, three := joinNodes(t, nodes[0]), joinNodes(t, nodes[1:]...)
	r := rand.New(rand.NewPCG(1, 3))
	const searches = 400
	compared := 0
	for range searches {
		s := generateSearch(r)
		got, err := askSite(t, three, s.Query)
		if err != nil {
			if !strings.Contains(err.Error(), "cannot be merged") {
				t.Errorf("%s: got %v, want an answer, or a refusal to merge", s.Expr, err)
			}
			continue
		}
		want, err := askSite(t, one, s.Query)
		must(t, err)
		compared++
		gotLines, wantLines := s.describeAnswer(t, got), s.describeAnswer(t, want)
		for i := range max(len(gotLines), len(wantLines)) {
			if i >= len(gotLines) || i >= len(wantLines) || gotLines[i] != wantLines[i] {
				t.Errorf("%s in %s, limit %d, %v:\nthree nodes: %.300q\n   one node: %.300q", s.Expr, s.Store, s.Limit, s.Figure,
					gotLines[i:min(i+1, len(gotLines))], wantLines[i:min(i+1, len(wantLines))])
				break
			}
		}
	}
	if compared < searches/2 {
		t.Errorf("three nodes answered %d of %d searches, want at least half", compared, searches)
	}
}
