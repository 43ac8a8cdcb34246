package replica

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"fengsui/federation/cluster"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
)

// faulty is a table on a disk that fails when it is told to.
type faulty struct{ broken atomic.Bool }

// fault is what the runtime panics with when a mapped page cannot be read.
type fault struct{}

func (fault) Error() string { return "unexpected fault address 0x1000" }
func (fault) Addr() uintptr { return 0x1000 }

func (f *faulty) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if f.broken.Load() {
		panic(fault{})
	}
	return nil, tx.Bucket().Put(c.Body, []byte("here"))
}

// loopback is a raft.StreamLayer of a site of one.
type loopback struct{ net.Listener }

func (loopback) Dial(a raft.ServerAddress, d time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", string(a), d)
}

func TestAFailureIsAPause(t *testing.T) {
	table := &faulty{}
	state, err := fsm.Open(t.TempDir(), []fsm.Spec{{Name: "t", Kinds: []uint16{1}, Table: table}})
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	dir := t.TempDir()
	var refusing atomic.Bool
	r := New(Config{
		State:      state,
		Logger:     slog.New(slog.DiscardHandler),
		RetryFirst: 10 * time.Millisecond,
		RetryMost:  20 * time.Millisecond,
		Open: func() (*cluster.Cluster, error) {
			if refusing.Load() {
				return nil, errors.New("input/output error")
			}
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return nil, err
			}
			c, err := cluster.Open(cluster.Config{
				Node:      "n1",
				Dir:       dir,
				Advertise: "n1",
				Layer:     loopback{l},
				FSM:       state,
			})
			if err == nil {
				err = c.Bootstrap()
			}
			return c, err
		},
	})
	refusing.Store(true) // a node starts also when its log's disk does not
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- r.Run(ctx) }()
	h := ledger.New(state, r).Table("t")
	await(t, "the first failure", func() bool { return r.Failures() > 2 })
	var ro *ledger.ReadOnly
	if _, err := h.Propose(ctx,
		ledger.Command{
			Kind: 1,
			Body: []byte("a"),
		}); !errors.As(err, &ro) || !strings.Contains(ro.Error(), "input/output error") {
		t.Fatalf("proposed without a log: %v", err)
	}
	since := ro.Since
	if now := r.ReadOnly(); now == nil || !now.Since.Equal(since) {
		t.Errorf("read-only since %v, then %v", since, now)
	}
	if r.IsLeader() || r.Stats().Leader != "" {
		t.Error("a node without a log believes to lead")
	}
	refusing.Store(false)
	write := func(key string) {
		t.Helper()
		await(t, key+" to be committed", func() bool {
			_, err := h.Propose(ctx, ledger.Command{Kind: 1, Body: []byte(key)})
			return err == nil
		})
	}
	write("a")
	if ro := r.ReadOnly(); ro != nil {
		t.Errorf("still read-only: %v", ro)
	}

	failures := r.Failures()
	table.broken.Store(true)
	if _, err := h.Propose(ctx,
		ledger.Command{Kind: 1, Body: []byte("b")}); !errors.Is(err, cluster.ErrUnknownOutcome) {
		t.Fatalf("proposed on a disk that cannot be read: %v", err)
	}
	await(t, "the state to fail again and again", func() bool { return r.Failures() > failures+1 })
	has := func(key string) (found bool) {
		_ = h.View(func(b *bbolt.Bucket) error { found = b.Get([]byte(key)) != nil; return nil })
		return found
	}
	await(t, "the old state to be readable", func() bool { return has("a") })
	table.broken.Store(false)
	await(t, "what was in the log to be applied", func() bool { return has("b") })
	write("c")
	if len(r.Servers()) != 1 {
		t.Errorf("servers %v", r.Servers())
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	for range 2 {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

// await polls: what it waits for happens in raft's goroutines.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	over := time.After(30 * time.Second)
	for !holds() {
		select {
		case <-tick.C:
		case <-over:
			t.Fatalf("never came: %s", what)
		}
	}
}
