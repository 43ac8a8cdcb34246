package sensor

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/vuln/traffic"
	"fengsui/capture/event"
	"fengsui/deploy/budgets"
	"fengsui/gmcrypto"
	"fengsui/internal/testenv"
	"fengsui/node/config"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/enrich"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
)

// ordinaryEvent is a flow, a DNS answer, a TLS handshake or an HTTP request of one of 50 clients.
func ordinaryEvent(e *event.Event, i int, name string, at time.Time) {
	kind := []string{event.KindFlow, event.KindDNS, event.KindTLS, event.KindHTTP}[i%4]
	e.Reset(kind, at)
	e.Addr(event.SourceIP, netip.AddrFrom4([4]byte{10, 0, 0, byte(1 + i%50)}))
	e.Addr(event.DestinationIP, netip.AddrFrom4([4]byte{198, 18, 0, byte(1 + i%20)}))
	e.Uint(event.SourcePort, uint64(40000+i))
	e.Uint(event.DestinationPort, []uint64{443, 53, 443, 80}[i%4])
	e.Str(event.NetworkTransport, "tcp")
	e.Str(event.NetworkProtocol, []string{"tls", "dns", "tls", "http"}[i%4])
	switch kind {
	case event.KindFlow:
		e.Str(event.NetworkCommunityID, "1:vYEoKbT/EMHF25XzldMbsqqIqAU=")
		e.Uint(event.SourceBytes, 900)
		e.Uint(event.DestinationBytes, 40_000)
		e.At(event.EventStart, at.Add(-time.Second))
	case event.KindDNS:
		e.Str(event.DNSQuestionName, name)
		e.Strs(event.DNSAnswersData, []string{"198.18.0.1", "198.18.0.2"})
	case event.KindTLS:
		e.Str(event.TLSClientServerName, name)
	default:
		e.Str(event.URLDomain, name)
		e.Str(event.URLOriginal, "/news?page=2&tel=13812345678")
		e.Str(event.UserAgentOriginal, "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36")
		e.Uint(event.HTTPResponseStatusCode, 200)
	}
}

// made panics on an error.
func made[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestAllocationsOfAnEvent(t *testing.T) {
	builtin := scenario.NewDetector(scenario.Enabled(catalog.Select(nil).Scenarios),
		scenario.Site{Inside: netip.Addr.IsPrivate}, made(dnswatch.Shipped()), &scenario.Memory{})
	for _, c := range []struct {
		name      string
		detectors []engine.Detector
	}{{"event-allocations", nil}, {"event-allocations-with-scenarios", []engine.Detector{builtin}}} {
		got := eventAllocations(t, c.detectors)
		t.Logf("%s: %.3f", c.name, got)
		if testenv.RaceDetector {
			continue // it makes pools drop their items at random
		}
		if err := budgets.Check(c.name, got); err != nil {
			t.Error(err)
		}
	}
}

// eventAllocations takes events the way a node does: enrichment, the journal, the taps of assets and vulnerabilities,
// further detectors, and back out of the journal through privacy into the store's rows. It returns the average.
func eventAllocations(t *testing.T, detectors []engine.Detector) float64 {
	cfg, log := config.Default(), slog.New(slog.DiscardHandler)
	cfg.Data = t.TempDir()
	addresses := made(enrich.Open(cfg, log))
	sealer := made(gmcrypto.NewSealer(make([]byte, 16)))
	journal := made(wal.Open(wal.Config{Dir: t.TempDir(), Sealer: sealer, FreeMin: 1}))
	defer journal.Close()
	reader := made(journal.Reader(wal.ReaderConfig{Name: "store"}))
	defer reader.Close()
	var kinds []privacy.Kind
	for _, name := range cfg.Store.Seal {
		kind, _ := privacy.ParseKind(name)
		kinds = append(kinds, kind)
	}
	store := made(victorialogs.New(victorialogs.Config{
		Node: "440106/n1", Dir: t.TempDir(), Command: []string{"never started"}, Logger: log,
		NewEncryptor: func() victorialogs.ValueEncryptor { return privacy.NewSeals(sealer, kinds).Sealing() },
	}))
	judge := engine.New(&engine.Ruleset{Detectors: append(detectors,
		engine.Tap(asset.NewListener(addresses.BelongsToSite).Event),
		engine.Tap(traffic.New(addresses.BelongsToSite, func() {}).Event),
	)}).NewEvaluator(func(*alert.Alert) {})

	const events = 4000
	var e event.Event
	var read event.Batch
	names := make([]string, 20)
	for i := range names {
		names[i] = fmt.Sprintf("www.site%d.example.com", i)
	}
	all := testing.AllocsPerRun(3, func() { // the run before these meets every address and name for the first time
		o := newObserver(journal, judge, "eth0", true)
		o.enrich = addresses.TagTraffic
		for i := range events {
			ordinaryEvent(&e, i, names[i%len(names)], time.Now())
			o.Event(&e)
		}
		o.close()
		for stored := 0; stored < events; stored += read.Len() {
			made(reader.Next(t.Context(), &read))
			if rows := store.EncodeInsert(event.ClassTraffic,
				&read); read.Len() >= 4 && !bytes.Contains(rows, []byte("tel=<sealed_")) {
				t.Fatal("the rows have not passed privacy")
			}
		}
	})
	return all / events
}
