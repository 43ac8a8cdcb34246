package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
	"fengsui/node/storage/format"
)

// TestALogDiskThatFailsCostsTheLedgerAlone takes the log away under a running node, and gives it back.
func TestALogDiskThatFailsCostsTheLedgerAlone(t *testing.T) {
	t.Parallel()
	random := testenv.RandomBytes(t)
	w := newWorld(t)
	n := w.add("440106", "n1", "").start()
	ctx := t.Context()
	log := filepath.Join(n.cfg.Data, format.RaftDir, "log")
	w.until("a leader", func() error {
		_, err := n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()})
		return err
	})
	n.applied("ruleset", "base", 1, "applied", "440106/n1")
	// A file takes the folder's place: a log that is merely gone is rebuilt at once.
	if err := errors.Join(os.Rename(log, log+".away"), os.WriteFile(log, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	w.until("the log to fail at its next file", func() error {
		body := make([]byte, 3<<20)
		if _, err := random.Read(body); err != nil {
			return err
		}
		// a file that begins with binary data is refused before it is signed
		copy(body, strings.Repeat("#", 512))
		// refused at the latest when the log has failed
		_, refused := n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "large", Body: body, Force: true})
		st, err := n.Status(ctx)
		if err != nil || st.State != "read-only" || !strings.Contains(st.ReadOnly, "log") {
			return fmt.Errorf("%s %s, %w; the document: %w", st.State, st.ReadOnly, err, refused)
		}
		return nil
	})
	// The node itself is well: it reads packets, keeps what it finds, and answers.
	job, err := n.StartReplay(ctx, api.ReplayRequest{Path: w.pcap})
	if err != nil {
		t.Fatal(err)
	}
	w.until("alerts of a replay to wait", func() error {
		r, err := n.Replay(ctx, job.ID, false)
		if err != nil || r.Alerts == 0 {
			return fmt.Errorf("%+v, %w", r, err)
		}
		st, err := n.Status(ctx)
		if err != nil || st.Pipeline.Queued == 0 && st.Pipeline.Spooled == 0 {
			return fmt.Errorf("%+v, %w", st.Pipeline, err)
		}
		return nil
	})
	if h, err := n.Health(ctx); err != nil || !strings.Contains(fmt.Sprint(h), "alerts wait on this node") {
		t.Errorf("health %+v, %v", h, err)
	}
	if _, err := n.Invite(ctx,
		api.InviteRequest{
			Purpose: "node",
		}); api.CodeOf(err) != api.CodeNoQuorum || !strings.Contains(err.Error(), "read-only") {
		t.Errorf("invited without a log: %v", err)
	}
	w.until("the log to be back", func() error {
		if err := os.RemoveAll(log); err != nil {
			return err
		}
		return os.Rename(log+".away", log)
	})
	w.until("what waited to be in the ledger", func() error {
		st, err := n.Status(ctx)
		if err != nil || st.State != "running" || st.Pipeline.Queued != 0 || st.Pipeline.Spooled != 0 ||
			st.Pipeline.Committed == 0 {
			return fmt.Errorf("%s %s %+v, %w", st.State, st.ReadOnly, st.Pipeline, err)
		}
		return nil
	})
}
