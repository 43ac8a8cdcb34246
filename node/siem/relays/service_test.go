package relays

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/relay"
	"fengsui/capture/event"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const testSite = "440106"

func newService(t *testing.T, docs *docstore.Store, observations *lwwstore.Store) *Service {
	table := relay.NewTable()
	return New(Config{
		Site:         testSite,
		Docs:         docs,
		Observations: observations,
		Table:        table,
		Suggester:    relay.NewSuggester(table, netip.Addr.IsPrivate),
		Scanners:     newScanners(testSite, openLog(t), observations),
		Jobs:         &background.Runner{},
	})
}

func TestDeclarationReachesOtherNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		docs := docstoretest.New(t)
		first := newService(t, docs, lwwstoretest.New(t, testSite))
		second := newService(t, docs, lwwstoretest.New(t, testSite))
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- second.Run(ctx) }()
		check := func(err error, want relay.Kind) {
			t.Helper()
			synctest.Wait()
			if got := second.cfg.Table.KindOf(netip.MustParseAddr("203.0.113.9")); err != nil || got != want {
				t.Errorf("got %q and %v, want %q", got, err, want)
			}
		}
		for _, kind := range []relay.Kind{relay.NAT, relay.CDN} {
			_, err := first.Set(ctx, Declaration{Address: " 203.0.113.0/24", Kind: kind})
			check(err, kind)
		}
		check(first.Remove(ctx, IDOf("203.0.113.0/24")), "")
		cancel()
		check(<-done, "")
	})
}

func TestBadDeclarationsAreRefused(t *testing.T) {
	svc := newService(t, docstoretest.New(t), lwwstoretest.New(t, testSite))
	for _, d := range []Declaration{
		{Address: "proxy.example", Kind: relay.Proxy},
		{Address: "0.0.0.0/0", Kind: relay.CDN},
		{Address: "2000::/3", Kind: relay.CDN},
		{Address: "10.0.0.8/24", Kind: relay.Proxy},
		{Address: "10.0.0.8", Kind: "router"},
	} {
		if _, err := svc.Set(t.Context(), d); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("%+v: %v", d, err)
		}
	}
}

func TestSuggestionIsStoredUntilDeclared(t *testing.T) {
	svc := newService(t, docstoretest.New(t), lwwstoretest.New(t, testSite))
	e := &event.Event{}
	e.Reset(event.KindHTTP, time.Now())
	e.Addr(event.SourceIP, netip.MustParseAddr("10.0.9.1"))
	e.Addr(event.DestinationIP, netip.MustParseAddr("10.0.0.8"))
	e.Str(event.URLOriginal, "http://192.0.2.9/")
	e.Uint(event.HTTPResponseStatusCode, 200)
	svc.cfg.Suggester.Event(e)
	if err := svc.shareSuggestions(time.Time{}); err != nil {
		t.Fatal(err)
	}
	svc.cfg.Suggester = relay.NewSuggester(svc.cfg.Table, netip.Addr.IsPrivate) // as on another node
	list, err := svc.List()
	if err != nil || len(list.Suggested) != 1 || list.Suggested[0].Address != "10.0.0.8" {
		t.Fatalf("before the declaration: %+v, %v", list, err)
	}
	if _, err := svc.Set(t.Context(), Declaration{Address: "10.0.0.8/32", Kind: relay.Proxy}); err != nil {
		t.Fatal(err)
	}
	list, err = svc.List()
	if err != nil || len(list.Suggested) != 0 || len(list.Declared) != 1 || list.Declared[0].Address != "10.0.0.8" {
		t.Errorf("after the declaration: %+v, %v", list, err)
	}
}

func TestARangeIsDeclaredExactly(t *testing.T) {
	svc := newService(t, docstoretest.New(t), lwwstoretest.New(t, testSite))
	if _, err := svc.Set(t.Context(), Declaration{Address: "１０.0.0.1～6", Kind: relay.Proxy}); err != nil {
		t.Fatal(err)
	}
	for last := range byte(8) {
		address := netip.AddrFrom4([4]byte{10, 0, 0, last})
		if got, want := svc.cfg.Table.KindOf(address) == relay.Proxy, last >= 1 && last <= 6; got != want {
			t.Errorf("%v is a proxy: got %v, want %v", address, got, want)
		}
	}
}
