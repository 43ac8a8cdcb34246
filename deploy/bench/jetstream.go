package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"fengsui/deploy/workload"
)

const stream = "records"

// runJetStream connects servers as leaf → hub (→ hub). Each has a domain and a file-backed stream whose source is the
// stream below, which is how a hub collects from many leaves. Nothing is encrypted. The servers stop when the process
// exits.
//
// variant selects the configuration. The synced variant syncs every write to disk. The tuned variant uses mirrors,
// which need one stream per leaf, and acknowledges before it writes, so a killed server loses records.
func runJetStream(ctx context.Context, config workload.RunConfig, variant string) (workload.Results, error) {
	var chain workload.Chain
	tiers := make([]jetstream.JetStream, config.Hops+1)
	hub := ""
	// Tier 0 is the sender's server. Start from the top tier, because each server needs the address of its hub.
	for i := config.Hops; i >= 0; i-- {
		var err error
		// To measure an outage, route the first link through a relay that can be cut.
		if i == 0 && config.Cut {
			l := &line{target: hub}
			if hub, err = l.listen(); err != nil {
				return nil, err
			}
			chain.Cut, chain.Restore = func() { l.set(true) }, func() { l.set(false) }
		}
		if tiers[i], hub, err = serve(ctx, domain(i), hub, variant == synced); err != nil {
			return nil, err
		}
	}
	for i, js := range tiers {
		cfg := jetstream.StreamConfig{
			Name:     stream + domain(i),
			Storage:  jetstream.FileStorage,
			Subjects: []string{stream},
		}
		if i > 0 {
			cfg.Subjects, cfg.Sources = nil, []*jetstream.StreamSource{
				{Name: stream + domain(i-1), Domain: domain(i - 1)},
			}
		}
		if variant == tuned {
			cfg.PersistMode = jetstream.AsyncPersistMode
			if i > 0 {
				cfg.Mirror, cfg.Sources = cfg.Sources[0], nil
			}
		}
		if _, err := js.CreateStream(ctx, cfg); err != nil {
			return nil, err
		}
	}
	var watch workload.Stopwatch
	receiver, err := tiers[config.Hops].OrderedConsumer(ctx, stream+domain(config.Hops),
		jetstream.OrderedConsumerConfig{})
	if err == nil {
		_, err = receiver.Consume(func(m jetstream.Msg) { watch.Arrive(m.Data()) },
			jetstream.PullMaxMessages(workload.Window))
	}
	if err != nil {
		return nil, err
	}
	chain.Send = func(record []byte, _ bool) error { // JetStream has no priorities
		_, err := tiers[0].PublishAsync(stream, record, jetstream.WithStallWait(time.Minute))
		return err
	}
	return watch.Run(ctx, config, chain)
}

func domain(tier int) string { return fmt.Sprint("tier", tier) }

// serve starts a server, as a leaf of hub unless hub is empty. It returns a client and the address for the server's own
// leaves.
func serve(ctx context.Context, name, hub string, syncAlways bool) (js jetstream.JetStream, leaves string, err error) {
	o := &server.Options{
		ServerName: name, Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true,
		JetStream: true, JetStreamDomain: name, StoreDir: filepath.Join(os.TempDir(), name), SyncAlways: syncAlways,
		// Without NoAdvertise, a leaf would learn the hub's own address and bypass the relay while it is cut.
		LeafNode: server.LeafNodeOpts{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoAdvertise: true},
	}
	if hub != "" {
		o.LeafNode.Remotes = []*server.RemoteLeafOpts{{URLs: []*url.URL{{Scheme: "nats-leaf", Host: hub}}}}
	}
	s, err := server.NewServer(o)
	if err != nil {
		return nil, "", err
	}
	s.Start()
	for !s.ReadyForConnections(time.Second) || hub != "" && s.NumLeafNodes() == 0 {
		select {
		case <-ctx.Done():
			return nil, "", errors.New("the server " + name + " is not ready")
		case <-time.After(50 * time.Millisecond):
		}
	}
	conn, err := nats.Connect(s.ClientURL())
	if err != nil {
		return nil, "", err
	}
	js, err = jetstream.New(conn, jetstream.WithPublishAsyncMaxPending(workload.Window))
	return js, fmt.Sprintf("127.0.0.1:%d", o.LeafNode.Port), err
}

// line is a TCP relay that can be cut, to simulate a link outage.
type line struct {
	target string

	mu    sync.Mutex
	cut   bool
	conns []net.Conn
}

func (l *line) listen() (string, error) {
	front, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	go func() {
		for c, err := front.Accept(); err == nil; c, err = front.Accept() {
			if !l.join(c) {
				_ = c.Close()
			}
		}
	}()
	return front.Addr().String(), nil
}

func (l *line) join(leaf net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		return false
	}
	hub, err := net.Dial("tcp", l.target)
	if err != nil {
		return false
	}
	l.conns = append(l.conns, leaf, hub)
	go func() { _, _ = io.Copy(hub, leaf) }()
	go func() { _, _ = io.Copy(leaf, hub) }()
	return true
}

func (l *line) set(cut bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		_ = c.Close()
	}
	l.cut, l.conns = cut, nil
}
