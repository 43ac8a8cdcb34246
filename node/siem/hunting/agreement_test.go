package hunting

import (
	"context"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertfeed/feedtest"
	"fengsui/node/siem/records"
	"fengsui/node/siem/search"
	"fengsui/node/siem/searchrule"
)

func pickOne[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

var sampleAddresses = []string{"10.106.8.11", "10.106.8.1", "10.106.9.20", "198.51.100.7", "2001:db8::7"}

type completeMirror struct{}

func (completeMirror) IsUpToDate(context.Context) bool { return true }

// sampleSite has the same records in its ledger, in the event store's copy of the alerts, and in its logs.
type sampleSite struct {
	*search.Site
	runner *Runner
	events event.Batch
	window Window
}

func newSampleSite(t *testing.T, random *rand.Rand) *sampleSite {
	t.Helper()
	until := time.Now().Truncate(time.Hour)
	s := &sampleSite{window: Window{Since: until.Add(-12 * time.Hour), Until: until}}
	var alerts []journal.Record
	for i := range 80 {
		at := s.window.Since.Add(time.Duration(i) * 7 * time.Minute).UnixNano()
		address := func() []byte { return netip.MustParseAddr(pickOne(random, sampleAddresses...)).AsSlice() }
		id := journal.ID{0xaa, byte(i)}
		payload, err := alertcodec.EncodeAlert(&wire.Alert{
			Id: id[:], Timestamp: at, Detected: at, Detector: "signature", Node: "n1", Count: 1, Gid: 1,
			SignatureId: pickOne[uint64](random, 0, 2001, 2002), Severity: pickOne[uint32](random, 1, 2, 3),
			Signature: pickOne(random, "ET SCAN Nmap", "MSSQL brute force", "SQL注入尝试", "SQL 注入", "用户admin登录失败", "来自10.106.8.11的扫描"),
			Category:  pickOne(random, "", "Network Trojan", "扫描"), Proto: pickOne(random, "TCP", "UDP"),
			SrcIp: address(), DestIp: address(), SrcPort: pickOne[uint32](random, 443, 50000), DestPort: pickOne[uint32](random, 0, 443, 8080),
		})
		check(t, err)
		parts := []journal.Part{{Tag: journal.TagEvent, Data: payload}}
		alerts = append(alerts, journal.Record{ID: id, Type: alertcodec.TypeAlert, At: at, Parts: parts})
	}
	reader := newLedger(t, alerts)
	s.events = *feedtest.ReadEvents(t, reader)
	store := startStore(t, map[event.Class]*event.Batch{event.ClassAlert: &s.events, event.ClassLog: &s.events})
	s.Site = &search.Site{Records: reader, Store: store, Node: testSite + "/n1", Mirror: completeMirror{}}
	s.runner = newRunner(t, s.Site)
	return s
}

func newLedger(t *testing.T, alerts []journal.Record) *records.Reader {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	check(t, err)
	codec, err := journal.NewCodec()
	check(t, err)
	batch, err := codec.Form(alerts)
	check(t, err)
	formed := journal.Formed{Origin: testSite, Class: wire.ClassAlert, Process: journal.Process{1}, Number: 1}
	formed.Outline = batch.Outline
	formed.Sealed = batch.Seal(sealer, wire.ClassAlert)
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	_, err = table.Propose(t.Context(), ledger.Command{Kind: journal.KindAppend, Body: formed.Encode()})
	check(t, err)
	reader, err := records.New(records.Config{Site: testSite, Ledger: table.Handle, Codec: codec, Sealer: sealer})
	check(t, err)
	return reader
}

func (s *sampleSite) randomTerm(random *rand.Rand) string {
	pick := func(items ...string) string { return pickOne(random, items...) }
	word := pick("scan", "SQL", "rce", "admin", "扫描", "登录失败", "trojan", "tcp", "8080", "SQL注入")
	address := pick(sampleAddresses...)
	network := pick(address, "10.106.8.0/24", "10.106.8.5-10.106.9.30", "2001:db8::/32")
	order := pick("=", "!=", "<", ">=", " = ", "＞")
	at := s.window.Since.Add(time.Duration(random.IntN(600)) * time.Minute).In(chinatime.Zone())
	return pick(
		word, "“"+word+"”", "'"+word+"'", word+"*", "*"+word+"*", address, network, "10.106.8.11:443",
		pick("ip", "src_ip", "destination.ip", "源地址")+pick("=", "!=", "＝")+network, pick("ip:", "source.ip:", "目的地址：")+address,
		pick("port", "dest_port", "destination.port", "目的端口")+order+pick("443", "8080"), "端口：8080", "dest_port in (443，8080)",
		"destination.port:range[1, 443]", "severity"+order+"2", "级别"+order+"中危", "event.severity:>=高危", "sid"+order+"2001",
		pick("msg~", "msg!~", "message:", "消息：", "category=", "msg=*")+word, "msg=et*nmap", "proto=UDP", "rule.category:*",
		pick("time", "时间", "_time:")+pick(">=", "<")+at.Format(pick(time.DateTime, time.RFC3339, "2006年1月2日15:04")),
	)
}

func (s *sampleSite) randomSearch(random *rand.Rand, depth int) string {
	if depth == 0 {
		return s.randomTerm(random)
	}
	left, right := s.randomSearch(random, random.IntN(depth)), s.randomSearch(random, depth-1)
	return pickOne(random,
		left+pickOne(random, " ", " AND ", " && ", "　且　")+right,
		"("+left+pickOne(random, " or ", " || ", " 或 ")+right+")",
		pickOne(random, "not ", "!", "-", "非 ")+"("+left+")")
}

func (s *sampleSite) findInLedger(t *testing.T, expr string) (ids []string) {
	t.Helper()
	_, err := s.Records.Search(t.Context(), records.Query{Expr: expr}, func(alert *records.Found) {
		ids = append(ids, hex.EncodeToString(alert.ID[:]))
	})
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return slices.Sorted(slices.Values(ids))
}

func (s *sampleSite) findInStore(t *testing.T, store, expr string) (ids []string) {
	t.Helper()
	if store == search.Alerts {
		expr += " | fields event.id" // without a pipe, the ledger would answer
	}
	request := s.window.request(store, expr)
	request.Limit = 1000
	answer, err := querySite(t.Context(), s.Site, request)
	if err != nil {
		t.Fatalf("%s in %s: %v", expr, store, err)
	}
	for _, e := range answer.Events {
		ids = append(ids, e["event.id"])
	}
	return slices.Sorted(slices.Values(ids))
}

func (s *sampleSite) findInChart(t *testing.T, store, expr string, rare bool) (ids []string) {
	t.Helper()
	chart := Chart{Kind: KindTable, Store: store, Expr: expr, Field: "event.id", Limit: maxRows, Rare: rare}
	result, err := s.runner.RunChart(t.Context(), chart, s.window)
	if err != nil {
		t.Fatalf("%s in %s: %v", expr, store, err)
	}
	for _, row := range result.Rows {
		ids = append(ids, row.Values[0])
	}
	return slices.Sorted(slices.Values(ids))
}

func (s *sampleSite) findWithRule(t *testing.T, expr string) (ids []string) {
	t.Helper()
	draft, err := searchrule.Draft(searchrule.SigmaDraftRequest{Store: search.Logs, Expr: expr})
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	set, refused := sigma.Compile([]sigma.File{{Name: "rule.yml", Text: []byte(draft.Text)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatalf("%s: %v", expr, refused[0])
	}
	evaluator := set.NewEvaluator()
	var e event.Event
	for i := range s.events.Len() {
		s.events.Event(i, &e)
		e.Class = event.ClassLog
		evaluator.Evaluate(&e, func(*sigma.Rule) { ids = append(ids, strings.Clone(e.Text(event.EventID))) })
	}
	return slices.Sorted(slices.Values(ids))
}

func intersect(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(id string) bool { return !slices.Contains(b, id) })
}

func TestLedgerStoreChartAndRuleAgreeOnRandomSearches(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(8, 3))
	s := newSampleSite(t, random)
	const searches = 200
	var selective, rules int
	for i := range searches {
		a, b := s.randomSearch(random, random.IntN(3)), s.randomSearch(random, random.IntN(2))
		expr := a + " " + b
		compare := func(what string, got, want []string) {
			t.Helper()
			if !slices.Equal(got, want) {
				t.Errorf("%s: %s: got %d rows, want %d, of which %d are the same", expr, what, len(got), len(want), len(intersect(got, want)))
			}
		}
		alerts := s.findInLedger(t, expr)
		compare("both parts in the ledger", intersect(s.findInLedger(t, a), s.findInLedger(t, b)), alerts)
		compare("alerts in the store", s.findInStore(t, search.Alerts, expr), alerts)
		compare("chart of alerts", s.findInChart(t, search.Alerts, expr, i%2 == 0), alerts)
		logs := s.findInStore(t, search.Logs, expr)
		compare("both parts in the logs", intersect(s.findInStore(t, search.Logs, a), s.findInStore(t, search.Logs, b)), logs)
		compare("chart of logs", s.findInChart(t, search.Logs, expr, i%2 == 0), logs)
		compare("all stores", s.findInStore(t, search.All, expr), slices.Sorted(slices.Values(slices.Concat(alerts, logs))))
		if !strings.Contains(expr, "time") && !strings.Contains(expr, "时间") {
			compare("rule", s.findWithRule(t, expr), logs)
			rules++
		}
		if len(alerts) > 0 && len(alerts) < s.events.Len() {
			selective++
		}
	}
	if selective < searches/2 || rules < searches/2 {
		t.Errorf("got %d searches that select some alerts and %d rules, want at least %d of each", selective, rules, searches/2)
	}
}

func TestAChartReadsItsSearchAsAQueryDoes(t *testing.T) {
	t.Parallel()
	s := newSampleSite(t, rand.New(rand.NewPCG(1, 2)))
	for _, expr := range []string{
		"dest_port=443 | stats by (destination.ip) count() n",
		"* ｜ stats by (destination.ip) count() n",
		"* | stats by (destination.ip，destination.port) count() n",
		"severity=1 或 扫描 | stats count by src_ip",
		"| stats count by host.name",
	} {
		result, err := s.runner.RunChart(t.Context(), Chart{Kind: KindTable, Store: search.Alerts, Expr: expr}, s.window)
		if err != nil || len(result.Rows) == 0 {
			t.Fatalf("%s: got %d rows and %v, want some", expr, len(result.Rows), err)
		}
		for _, row := range result.Rows {
			if got, want := fmt.Sprint(len(s.findInLedger(t, row.Search.Expr))), row.Values[len(row.Values)-1]; got != want {
				t.Errorf("%s: the link %s finds %s alerts, want %s", expr, row.Search.Expr, got, want)
			}
		}
	}
	err := (&Chart{Kind: KindBar, Store: search.Alerts, Field: "a", Expr: "dest_port=x"}).Validate()
	if api.CodeOf(err) != api.CodeBadRequest || !strings.Contains(err.Error(), "column 11") {
		t.Errorf("got %v, want a bad request in column 11", err)
	}
}

func TestADashboardOfAnEarlierReleaseKeepsItsMeaning(t *testing.T) {
	for syntax, want := range []string{"'rce'", "rce"} {
		stored := storedDashboard{Syntax: syntax}
		stored.Panels = []Panel{{Chart: Chart{Store: search.Alerts, Expr: "rce"}}}
		if got := stored.viewFor(Operator).Panels[0].Chart.Expr; got != want {
			t.Errorf("syntax %d: got %s, want %s", syntax, got, want)
		}
	}
}
