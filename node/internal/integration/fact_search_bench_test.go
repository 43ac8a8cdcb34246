package integration

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/internal/testenv"
	"fengsui/node/config"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/benchmark"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// storeCopies is how often the store holds the generated events. Copying their files is far cheaper than inserting them,
// and a search reads each copy like any other day.
const storeCopies = 10

// buildIntrusionFacts returns 50 facts of each kind that traffic shows, with an event for each.
func buildIntrusionFacts() (keys map[fact.Kind][]fact.Key, events *event.Batch) {
	keys = map[fact.Kind][]fact.Key{}
	events = &event.Batch{}
	var e event.Event
	for i := range 50 {
		address := fmt.Sprint("203.0.113.", 1+i)
		domain := fmt.Sprintf("c%d.control.example", i)
		digest := fmt.Sprintf("ab%062x", i)
		e.Reset(event.KindHTTP, time.Now().Add(-time.Duration(i)*20*time.Minute))
		e.Addr(event.SourceIP, netip.AddrFrom4([4]byte{10, 0, 9, byte(1 + i)}))
		e.Addr(event.DestinationIP, netip.MustParseAddr(address))
		e.Str(event.URLDomain, domain)
		e.Str(event.URLPath, "/stage")
		e.Str(event.FileHashSHA256, digest)
		events.Add(&e)
		values := map[fact.Kind]string{fact.Address: address, fact.Domain: domain, fact.Digest: digest, fact.URL: "http://" + domain + "/stage"}
		for kind, value := range values {
			keys[kind] = append(keys[kind], fact.Key{Kind: kind, Value: value})
		}
	}
	events.Number(1)
	return keys, events
}

// fillFactStore fills the store in dir, unless an earlier run has.
func (c *scannedCounty) fillFactStore(dir string, count int, planted *event.Batch) {
	ctx := c.w.t.Context()
	allDays := filepath.Join(dir, "events", "data", "partitions", "2*")
	if len(sure(filepath.Glob(allDays))) > 0 {
		return
	}
	c.startNode(c.w.engine)
	store := moduleOf[*eventsmod.Module](c.node).Store
	sure(0, store.Ready(ctx))
	sure(0, store.Insert(ctx, event.ClassTraffic, planted))
	sure(0, benchmark.Fill(ctx, store, count/storeCopies, 20*time.Hour))
	sure(0, c.node.Stop())
	const dayLayout = "20060102"
	days := sure(filepath.Glob(allDays))
	for _, day := range days {
		date := sure(time.Parse(dayLayout, filepath.Base(day)))
		for i := 1; i < storeCopies; i++ {
			earlier := date.AddDate(0, 0, -i*len(days)).Format(dayLayout)
			sure(0, os.CopyFS(filepath.Join(filepath.Dir(day), earlier), os.DirFS(day)))
		}
	}
}

// sendDatagrams sends 10,000 packets a second to a socket until the benchmark ends.
func sendDatagrams(b *testing.B, to net.Addr) {
	conn := sure(net.Dial("udp", to.String()))
	ctx := b.Context()
	var sender task.Group
	sender.Go(func() {
		defer conn.Close()
		payload := make([]byte, 600)
		began := time.Now()
		for sent := 0; task.Sleep(ctx, time.Millisecond); {
			for ; sent < int(time.Since(began)/(100*time.Microsecond)); sent++ {
				sure(conn.Write(payload))
			}
		}
	})
	b.Cleanup(sender.Wait)
}

// measureFactSearch returns the CPU seconds that the store's engines spend on a search, which must find every fact.
func (c *scannedCounty) measureFactSearch(keys []fact.Key, inAnyCase bool) float64 {
	ctx := c.w.t.Context()
	store := moduleOf[*eventsmod.Module](c.node).Store
	readCPU := func() float64 {
		const metric = "engine_cpu_seconds_total"
		return sure(store.Metric(ctx, event.ClassTraffic, metric)) + sure(store.Metric(ctx, event.ClassLog, metric))
	}
	before := readCPU()
	request := past.Request{
		Keys: keys, Scope: "subtree", Since: time.Now().AddDate(0, 0, -30), Deadline: 5 * time.Minute, InAnyCase: inAnyCase,
	}
	found := past.Search(ctx, moduleOf[*searchmod.Module](c.node).QueryIndicators, request)
	for _, key := range keys {
		if coverage := found.Cover(c.node.Site, key); coverage.Gap != "" || found.Hosts[key][c.node.Site] == nil {
			c.w.t.Fatalf("%v: got %+v, want a complete answer with hosts", key, coverage)
		}
	}
	return readCPU() - before
}

// BenchmarkFactSearch compares the searches for one fact and for 50 on a node that captures. Run it with make bench NAME=facts.
func BenchmarkFactSearch(b *testing.B) {
	testenv.Root(b)
	count := sure(strconv.Atoi(cmp.Or(os.Getenv("FENGSUI_FACT_EVENTS"), "2000000")))
	dir := cmp.Or(os.Getenv("FENGSUI_FACT_DIR"), b.TempDir())
	w := newWorld(b)
	w.engine = []string{sure(os.Executable()), engineWord}
	c := &scannedCounty{testNode: w.add("440106", "n1", "")}
	sure(0, os.MkdirAll(dir, 0o700))
	sure(0, os.Symlink(dir, filepath.Join(c.cfg.Data, format.StoreDir)))
	facts, planted := buildIntrusionFacts()
	rare := slices.Concat(facts[fact.Address][:20], facts[fact.Domain][20:35], facts[fact.Digest][35:45], facts[fact.URL][45:])
	c.fillFactStore(dir, count, planted)

	socket := sure(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	b.Cleanup(func() { _ = socket.Close() })
	port := netip.MustParseAddrPort(socket.LocalAddr().String()).Port()
	c.cfg.Capture = []config.Capture{{Name: "lo", Interface: "lo", Filter: fmt.Sprint("udp dst port ", port)}}
	c.startNode(w.engine)
	b.Cleanup(func() { sure(0, c.node.Stop()) })
	store := moduleOf[*eventsmod.Module](c.node).Store
	sure(0, store.Ready(b.Context()))
	stored := sure(store.Count(b.Context(), event.ClassTraffic, victorialogs.Query{Query: "_time:30d"}))
	if stored < uint64(count) {
		b.Fatalf("got %d events of the last 30 days, want %d: delete %s", stored, count, dir)
	}
	sendDatagrams(b, socket.LocalAddr())

	// The generator's busiest website and server are in nearly every block of the store.
	popular := slices.Concat([]fact.Key{{Kind: fact.Domain, Value: "host0.example1.cn"}, {Kind: fact.Address, Value: "100.0.0.1"}}, rare[2:])
	var everyFifth []fact.Key
	for five := range slices.Chunk(rare, 5) {
		everyFifth = append(everyFifth, five[0])
	}
	cases := []struct {
		name      string
		singles   []fact.Key // each is searched alone, and their mean is the cost of one fact
		fifty     []fact.Key
		inAnyCase bool
	}{
		{"addresses", facts[fact.Address][:1], facts[fact.Address], false},
		{"names", facts[fact.Domain][:10], facts[fact.Domain], false},
		{"digests", facts[fact.Digest][:10], facts[fact.Digest], false},
		{"URLs", facts[fact.URL][:10], facts[fact.URL], false},
		{"mixed", everyFifth, rare, false},
		{"popular-name", popular[:1], popular, false},
		{"any-case", rare[20:21], rare, true},
	}
	c.measureFactSearch(rare, false) // warms the caches
	one, fifty := map[string]float64{}, map[string]float64{}
	for b.Loop() {
		for _, each := range cases {
			for _, key := range each.singles {
				one[each.name] += c.measureFactSearch([]fact.Key{key}, each.inAnyCase) / float64(len(each.singles))
			}
			fifty[each.name] += c.measureFactSearch(each.fifty, each.inAnyCase)
		}
	}
	for _, each := range cases {
		ratio := fifty[each.name] / one[each.name]
		b.Logf("%s: one fact takes %.2f s of CPU, and 50 take %.2f s", each.name, one[each.name]/float64(b.N), fifty[each.name]/float64(b.N))
		b.ReportMetric(ratio, each.name+"-ratio")
		if ratio > 3 {
			b.Errorf("%s: 50 facts cost %.1f times as much as one, want at most 3", each.name, ratio)
		}
	}
	capture := sure(c.Status(b.Context())).Capture[0]
	b.ReportMetric(float64(capture.Packets), "packets")
	if capture.Packets == 0 || capture.Dropped > 0 {
		b.Errorf("got the capture %+v, want packets and none dropped", capture)
	}
}
