package integration

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/tail"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/storage/format"
)

// logcopyInput sends as many lines as it is told to, and reports their acknowledgement.
type logcopyInput struct {
	logs.Input
	lines chan int
	acked chan error
}

func (in logcopyInput) Run(ctx context.Context, intake logs.Intake) error {
	out, from := intake.Open(logs.Wait), intake.Sender("web1", netip.Addr{})
	select {
	case <-ctx.Done():
		return nil
	case n := <-in.lines:
		for i := range n {
			if err := out.Line(from, fmt.Appendf(nil, "order %d was paid by 13812345678", i)); err != nil {
				return err
			}
		}
		in.acked <- out.Commit(ctx)
	}
	<-ctx.Done()
	return nil
}

const logcopyLines = 300

// logcopySite starts three nodes, and returns when the third has acknowledged its logs.
func logcopySite(t *testing.T) (w *world, n1, n2, n3 *testNode) {
	t.Helper()
	w = newWorld(t)
	w.engine = []string{sure(os.Executable()), engineWord}
	n1 = w.add("440000", "n1", "").start()
	n2 = w.add("440000", "n2", n1.invite(api.InviteRequest{Purpose: "node", Name: "n2"})).start()
	n3 = w.add("440000", "n3", n1.invite(api.InviteRequest{Purpose: "node", Name: "n3"}))
	file := tail.New()
	file.Paths = []string{w.pcap}
	in := logcopyInput{file, make(chan int, 1), make(chan error, 1)}
	n3.cfg.Inputs, n3.cfg.Store.CopyWait = []config.Input{{Name: "shop", Type: "file", Run: in}}, time.Minute
	n3.start()
	w.until("three voters", func() error {
		s, err := n3.Status(t.Context())
		if nodes := s.Cluster.Nodes; err != nil || len(nodes) != 3 || !nodes[1].Voter || !nodes[2].Voter ||
			s.Events.Copies == nil {
			return fmt.Errorf("%+v, %w", s.Cluster, err)
		}
		return nil
	})
	in.lines <- logcopyLines
	if err := <-in.acked; err != nil {
		t.Fatal(err)
	}
	return w, n1, n2, n3
}

func TestANodeFillsItsLostStoreFromTheCopies(t *testing.T) {
	t.Parallel()
	w, _, n2, n3 := logcopySite(t)
	w.until("the journal lets go of the logs", func() error {
		s, err := n3.Status(t.Context())
		if err != nil ||
			!slices.ContainsFunc(s.Events.Classes, func(a api.EventAccount) bool {
				return a.Class == "logs" && a.Stored == logcopyLines
			}) {
			return fmt.Errorf("%+v, %w", s.Events, err)
		}
		return nil
	})
	n3.stop()
	if err := os.RemoveAll(filepath.Join(n3.cfg.Data, format.StoreDir)); err != nil {
		t.Fatal(err)
	}
	n3.start()
	w.until("every log once", func() error {
		if a, err := n2.Query(t.Context(), api.QueryRequest{
			Expr:  "paid",
			Store: "logs",
			Limit: 2 * logcopyLines,
		}); err != nil || !a.Complete || a.Matched != logcopyLines {
			return fmt.Errorf("%d matched, %+v, %w", a.Matched, a.Sites, err)
		}
		return nil
	})
}

// TestAReplacedNodeGetsItsLogsBack destroys a node's data directory right after it has acknowledged logs.
func TestAReplacedNodeGetsItsLogsBack(t *testing.T) {
	t.Parallel()
	const lines = logcopyLines
	w, n1, n2, n3 := logcopySite(t)
	n3.stop()
	if err := os.RemoveAll(n3.cfg.Data); err != nil {
		t.Fatal(err)
	}
	w.until("the removal", func() error {
		_, err := n1.RemoveNode(t.Context(), "n3", "disk broken")
		return err
	})
	search := func(what string, good func(api.QueryResult) bool) {
		t.Helper()
		w.until(what, func() error {
			if a, err := n2.Query(t.Context(), api.QueryRequest{
				Expr:  "paid",
				Store: "logs",
				Limit: 2 * lines,
			}); err != nil || !good(a) {
				return fmt.Errorf("%d matched, %+v, %w", a.Matched, a.Sites, err)
			}
			return nil
		})
	}
	search("a partial answer", func(a api.QueryResult) bool {
		return !a.Complete && strings.Contains(fmt.Sprint(a.Sites), "the logs of n3")
	})
	w.add("440000", "n3", n1.invite(api.InviteRequest{Purpose: "node", Name: "n3"})).start()
	search("every log once", func(a api.QueryResult) bool {
		different := map[string]bool{}
		for _, e := range a.Events {
			if different[e["event.sequence"]] = true; strings.Contains(fmt.Sprint(e), "13812345678") {
				t.Fatalf("a phone number is stored in clear: %v", e)
			}
		}
		return a.Complete && a.Matched == lines && len(different) == lines
	})
}
