package integration

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/cli/nodebench"
	"fengsui/node/infra/sampledata"
	"fengsui/node/site/tree"
	"fengsui/node/storage/schema"
)

// held lists the ids of all alerts that a node shows.
func held(t *testing.T, n *Node) (ids []string) {
	t.Helper()
	for after := ""; ; {
		page, err := n.records.Reader.AlertIDs(t.Context(), api.AlertFilter{After: after, Limit: 500})
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range page.IDs {
			ids = append(ids, a.ID)
		}
		if page.Next == "" || len(page.IDs) == 0 {
			slices.Sort(ids)
			return ids
		}
		after = page.Next
	}
}

// Alerts leave the state, can still be read, travel into a backup, and are there when the site begins anew.
func TestHistoryOutlivesTheMachine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alerts := sure(nodebench.NewAlertSource(t.Context(), nodebench.Ledger{
		Dir:      t.TempDir(),
		Capture:  w.pcap,
		Rules:    sampledata.Rules(),
		Progress: func(string) {},
	}))
	old, key := w.plan("440106", "n1"), ""
	if err := node.Init(t.Context(), old.cfg, node.InitOptions{Recovery: func(k string) { key = k }}); err != nil {
		t.Fatal(err)
	}
	n := sure(run(old.cfg))
	await := func(goal string, reached func() bool) {
		w.until(goal, func() error {
			if !reached() {
				return errors.New("not yet")
			}
			return nil
		})
	}
	await("a leader", n.Cluster.IsLeader)
	if err := alerts.Fill(n.Node, 3000, 1); err != nil {
		t.Fatal(err)
	}
	before := held(t, n)
	runs, err := n.mesh.Runs()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range runs {
		if _, err := n.Table(schema.TableJournal).Propose(t.Context(), ledger.Command{
			Kind: journal.KindClose,
			Body: journal.CloseBody(journal.RunRef{Class: r.Class, Number: r.Number}),
		}); err != nil {
			t.Fatal(err)
		}
	}
	await("the runs in the archive", func() bool { return n.ClosedRuns() == 0 })
	if after := held(t, n); len(before) != 3000 || !slices.Equal(after, before) {
		t.Fatalf("%d alerts before their run left the state, %d after", len(before), len(after))
	}
	to := filepath.Join(t.TempDir(), "copies")
	b, err := n.backups().Backup(t.Context(), api.BackupRequest{To: to})
	if err != nil || b.Segments != len(runs) {
		t.Fatalf("%+v, %v", b, err)
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	anew := w.plan("440106", "n9")
	r, err := node.Restore(t.Context(), anew.cfg, node.RestoreOptions{From: to, Key: key, Progress: func(string) {}})
	if err != nil || r.Segments != len(runs) || len(r.Damaged) != 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	n = sure(run(anew.cfg))
	await("a leader", n.Cluster.IsLeader)
	if after := held(t, n); !slices.Equal(after, before) {
		t.Errorf("%d alerts come back of %d", len(after), len(before))
	}
	if err := alerts.Fill(n.Node, 300, 2); err != nil { // in a life of its own
		t.Fatal(err)
	}
	if err := n.Stop(); err != nil {
		t.Error(err)
	}
}

func TestANodeDoesNotLeaveWithTheOnlyCopy(t *testing.T) {
	nodes := []string{"n1", "n2", "n3"}
	for name, c := range map[string]struct {
		run  journal.Run
		want int
	}{
		"nobody else has it":           {journal.Run{Dropped: true, Holders: []string{"n1"}}, 1},
		"only one that left before":    {journal.Run{Dropped: true, Holders: []string{"n1", "n9"}}, 1},
		"another has it":               {journal.Run{Dropped: true, Holders: []string{"n1", "n3"}}, 0},
		"the records are in the state": {journal.Run{Holders: []string{"n1"}}, 0},
		"it timed out":                 {journal.Run{Dropped: true, Expired: true}, 0},
	} {
		if got := tree.CountRunsHeldOnlyBy("n1", []*journal.Run{&c.run}, nodes); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
