package issue

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"testing"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// greedyCollector wants every version. It sends each document, and nil when a child is done.
type greedyCollector chan *wire.Document

func (greedyCollector) Wants(context.Context, *wire.DocumentVersion) (bool, error) { return true, nil }

func (c greedyCollector) Collect(_ context.Context, _ identity.Site, d *wire.Document) error {
	c <- d
	return nil
}

func (c greedyCollector) Done(identity.Site) { c <- nil }

func (tr *tree) newCollectingServer() (*Server, greedyCollector) {
	collector := make(greedyCollector, 16)
	p := tr.places[province]
	server, err := NewServer(ServerConfig{
		Site: province, Ledger: p.ledger.Handle, Sealer: p.sealer, Logger: slog.New(slog.DiscardHandler), Collector: collector,
	})
	if err != nil {
		tr.Fatal(err)
	}
	return server, collector
}

func TestAChildHandsBackALargeVersionAfterItsBase(t *testing.T) {
	tr := newTree(t)
	bodies := [][]byte{[]byte("base"), bytes.Repeat([]byte("large"), wire.DocumentChunkBytes/2)}
	for i, body := range bodies {
		draft := Draft{Kind: "ruleset", Name: "rules", Body: body, Terms: &wire.Terms{Base: uint64(i)}}
		d, err := tr.places[province].publisher.Issue(t.Context(), draft)
		if err != nil {
			t.Fatal(err)
		}
		tr.arrives(city, KeyOf(d), d.GetVersion(), body)
	}
	server, collected := tr.newCollectingServer()
	tr.places[city].link.SetServe(func(ctx context.Context, c net.Conn) error {
		return server.Serve(ctx, c, identity.Peer{Site: city})
	})
	tr.places[city].link.Drop()
	for i, want := range bodies {
		if got := <-collected; !bytes.Equal(got.GetBody(), want) {
			t.Fatalf("document %d has %d bytes, want the %d that were issued", i, len(got.GetBody()), len(want))
		}
	}
}

func TestAChildOfAnOlderReleaseIsNotAskedForDocuments(t *testing.T) {
	server, collected := newTree(t).newCollectingServer()
	session, out := server.newPartSession(city, nil)
	key := Key{Issuer: province, Kind: "ruleset", Name: "rules"}
	err := session.collectLost(t.Context(), map[Key]*wire.DocumentVersion{key: {Version: 2}})
	if err != nil || len(out.Written()) != 0 || <-collected != nil {
		t.Errorf("collectLost() = %v after writing %d bytes, want no error and no request", err, len(out.Written()))
	}
}
