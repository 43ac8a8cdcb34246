package integration

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/site/damagemod"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/lwwstore"
)

var damageWays = []string{"zeroed", "cut", "deleted", "zeroed in part"}

func damageMust(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// damageFile returns false if the file is as it was.
func (n *simNode) damageFile(name, way string) bool {
	file := filepath.Join(n.cfg.Data, name)
	was := sure(os.ReadFile(file))
	b := bytes.Clone(was)
	switch way {
	case "deleted":
		damageMust(n.s.t, os.Remove(file))
		return true
	case "cut":
		b = b[:len(b)/2]
	case "cut short": // into the data: the second half of a database may be unused
		b = b[:min(len(b)/2, 3*4096)]
	case "zeroed":
		clear(b)
	default:
		clear(b[len(b)/4 : len(b)*3/4])
	}
	damageMust(n.s.t, os.WriteFile(file, b, 0o600))
	return !bytes.Equal(b, was)
}

func (n *simNode) damageFiles() (names []string) {
	damageMust(n.s.t, fs.WalkDir(os.DirFS(n.cfg.Data), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && !datadir.IsScratch(name) {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func (n *simNode) damageNotes() *lwwstore.Collection[string] {
	return lwwstore.NewCollection[string](n.node.Observations, lwwstore.Options{Name: "notes"})
}

func (n *simNode) damageHasNotes() error {
	count := 0
	if err := n.damageNotes().Each("", "", func(lwwstore.Item[string]) bool {
		count++
		return true
	}); err != nil || count < 100 {
		return fmt.Errorf("%d observations: %w", count, err)
	}
	return nil
}

// damageFill gives a site every kind of file that a simulated node writes.
func (s *sim) damageFill(n *simNode) {
	t := s.t
	n.ready()
	n.detect(20)
	s.settled()
	for _, each := range s.nodes {
		each.off()
	}
	s.pass(31 * 24 * time.Hour) // the records go to the archive
	for _, each := range s.nodes {
		each.on()
	}
	n.ready()
	s.pass(15 * time.Second)
	notes := map[string]string{}
	for i := range 100 {
		notes[fmt.Sprint(i)] = fmt.Sprint(s.rng.Uint64())
	}
	damageMust(t, n.damageNotes().PutAll(notes),
		n.node.cases().Engine.Vault.Put(t.Context(), archive.Item{Name: "a", Content: []byte("a")}))
	sure(moduleOf[*threatintelmod.Module](n.node).Service.Import(t.Context(), threatintel.Import{
		Source:  "feed",
		File:    "feed.txt",
		Content: []byte("45.33.32.156\nbad.example.cn\n"),
	}))
	sure(n.node.tree.Blobs.Put(strings.NewReader(strings.Repeat("blob", 100))))
	s.pass(5 * time.Second)
}

func (n *simNode) damageHealth() api.HealthCheck {
	checks := sure(n.node.StatusSource().Health(n.s.t.Context())).Checks
	return checks[slices.IndexFunc(checks, func(c api.HealthCheck) bool { return c.Name == "damage" })]
}

func (n *simNode) damageNone(when string) {
	n.s.t.Helper()
	if list := n.node.Inventory.Losses(); len(list) > 0 {
		n.s.t.Errorf("a false alarm %s: %+v", when, list)
	}
}

// damageCase damages one file of a stopped node and starts it. The loss must be named, and refilled unless its kind is
// among lost.
func (n *simNode) damageCase(name, way string, lost ...string) {
	s, changed := n.s, n.damageFile(name, way)
	n.on()
	if h := n.damageHealth(); changed && !strings.Contains(h.Detail, name+" (") {
		s.t.Errorf("%s %s: health says %q; a new file needs a line in damagemod/kinds.go", name, way, h.Detail)
	}
	s.until(name+" "+way+" to be refilled", func() error {
		for _, l := range n.node.Inventory.Losses() {
			if l.Restored.IsZero() && !slices.Contains(lost, l.Kind) {
				return errors.Join(fmt.Errorf("%+v", l), n.node.Cluster.ReadOnly())
			}
		}
		if _, ok := n.node.Cluster.Leader(); !ok {
			return errors.Join(errors.New("no leader"), n.node.Cluster.ReadOnly())
		}
		return n.node.Cluster.Catchup(s.t.Context())
	})
	s.until("the alerts after "+name+" was "+way, func() error { return n.holds(n.cfg.Site) })
	if !slices.Contains(lost, "observations") || name != "shelves.db" {
		s.until("the observations after "+name+" was "+way, n.damageHasNotes)
	}
	select {
	case err := <-n.node.Lifecycle.Failed:
		s.t.Fatalf("%s %s ends the node: %v", name, way, err)
	default:
	}
	if list := sure(n.node.StatusSource().Status(n.s.t.Context())).Restarts; len(list) > 0 {
		s.t.Errorf("%s %s: %+v", name, way, list)
	}
	sure(n.node.Inventory.Acknowledge())
	n.off()
}

// damageSkips leaves a seeded sample of the cases under the race detector. Second copies are all alike: one way each is
// enough.
func (s *sim) damageSkips(name string) bool {
	return !moving && s.rng.IntN(10) > 0 || strings.HasPrefix(name, "spare/") && s.rng.IntN(3) > 0
}

func TestDamageToEachFileOfOneNode(t *testing.T) {
	bubble(t, func(s *sim) {
		s.dir = memoryDisk(s.t)
		n, _ := s.root("440100")
		n.cfg.Backup.Dir = filepath.Join(s.dir, "backups")
		s.damageFill(n)
		sure(n.node.backups().Backup(s.t.Context(), api.BackupRequest{To: n.cfg.Backup.Dir}))
		n.damageNone("in normal use")
		n.off()
		whole, names := filepath.Join(s.dir, "whole"), n.damageFiles()
		copyDisk(s.t, n.cfg.Data, whole)
		for _, folder := range []string{"archive", "intel", "blobs", "raft/log", "spare"} {
			if !slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, folder+"/") }) {
				s.t.Errorf("nothing lies in %s", folder)
			}
		}
		for _, name := range names {
			for _, way := range damageWays {
				if !s.damageSkips(name) {
					copyDisk(s.t, whole, n.cfg.Data)
					n.damageCase(name, way, "observations", "intelligence", "baseline", "journal", "manifest", "gaps")
				}
			}
		}
	})
}

func TestDamageToEachFileOfOneOfThreeNodes(t *testing.T) {
	bubble(t, func(s *sim) {
		s.dir = memoryDisk(s.t)
		n, n2, n3 := s.threeNodes() // the first one would found a new site if it forgot this one
		s.damageFill(n)
		n.off()
		for _, name := range n.damageFiles() {
			for _, way := range damageWays[:3] {
				now := n.damageFiles() // log and snapshots change their names
				i := slices.IndexFunc(now, func(o string) bool {
					return o == name ||
						strings.HasPrefix(name, "raft/") && strings.HasPrefix(o, name[:8]) &&
							path.Ext(o) == path.Ext(name)
				})
				if i >= 0 && !s.damageSkips(name) {
					n.damageCase(now[i], way, "baseline", "journal", "manifest", "gaps")
				}
			}
		}
		n.on()
		n.detect(5)
		s.settled()
		for _, each := range s.nodes {
			each.damageNone("at the end")
		}

		// Damage under a running node.
		n2.damageFile("shelves.db", "zeroed")
		s.until("the observations again", n2.damageHasNotes)
		if h := n2.damageHealth(); !strings.Contains(h.Detail, "shelves.db") {
			s.t.Errorf("health says %q", h.Detail)
		}

		// n2 and n3 have an alert that n has not. n3 forgets it, and must not elect n.
		n.off()
		n2.detect(5)
		s.settled()
		n2.off()
		n3.detect(5) // into its spool
		s.pass(10 * time.Second)
		n3.off()
		s.expect["440100"] = s.expect["440100"][:len(s.expect["440100"])-5]
		n3.damageFile("raft/log/wal-meta.db", "deleted")
		n3.damageFile("spool/"+sure(os.ReadDir(filepath.Join(n3.cfg.Data, "spool")))[0].Name(), "deleted")
		n.on()
		n3.on()
		s.pass(20 * time.Second)
		if leader, ok := n.leads(); ok || !cluster.LogLost(filepath.Join(n3.cfg.Data, "raft")) {
			s.t.Errorf("%s leads by a forgotten vote", leader)
		}
		n2.on()
		s.settled()
		if h := n3.damageHealth(); h.Status != "degraded" || !strings.Contains(h.Detail, "alerts that waited") {
			s.t.Errorf("health says %+v", h)
		}
	})
}

func TestDamageToTheLogOfOneOfTwoNodes(t *testing.T) {
	bubble(t, func(s *sim) {
		n1 := s.add("440100", "n1", "")
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n2.has(2) })
		n1.detect(5)
		s.settled()
		n2.off()
		damageMust(s.t, os.RemoveAll(filepath.Join(n2.cfg.Data, "raft")))
		n2.on()
		n2.detect(5)
		s.settled()
	})
}

func TestDamageIsReportedUntilAcknowledgedAndNeverInvented(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		s.dir = memoryDisk(t)
		n, _ := s.root("440100")
		s.damageFill(n)
		killed := filepath.Join(s.dir, "killed")
		copyDisk(t, n.cfg.Data, killed)
		restart := func(change func()) {
			n.off()
			change()
			n.on()
			n.ready()
			s.pass(5 * time.Second)
		}
		restart(func() { copyDisk(t, killed, n.cfg.Data) })
		n.damageNone("after a crash")
		restart(func() { // an earlier release runs, lets files expire and writes others
			unlock := sure(durable.LockDir(n.cfg.Data))
			damageMust(t, os.RemoveAll(filepath.Join(n.cfg.Data, "blobs")),
				os.WriteFile(filepath.Join(n.cfg.Data, "backups.json"), []byte("[]"), 0o600), unlock())
		})
		n.damageNone("after an earlier release")
		restart(func() { sure(node.RecoverQuorum(n.cfg, s.log, true)) })
		n.damageNone("after a recovery")
		for _, name := range []string{"meta.json", "state.bin"} { // the log now begins behind a snapshot
			n.off()
			found := sure(fs.Glob(os.DirFS(n.cfg.Data), "raft/snapshots/*/"+name))
			n.damageCase(found[len(found)-1], "cut")
			n.on()
		}

		for _, name := range []string{
			"shelves.db", "raft/log/wal-meta.db", "state/state.db", "cases.db", "starts", "node.key",
		} {
			for _, way := range []string{"zeroed", "cut short", "deleted"} {
				// an index, which also goes in normal use
				if name == "cases.db" && way == "deleted" || s.damageSkips(name) {
					continue
				}
				restart(func() { copyDisk(t, killed, n.cfg.Data); n.damageFile(name, way) })
				if h := n.damageHealth(); !strings.Contains(h.Detail, name) &&
					!strings.Contains(h.Detail, path.Dir(name)+" (") {
					t.Errorf("%s %s after a crash: health says %q", name, way, h.Detail)
				}
				s.settled()
			}
		}

		restart(func() { copyDisk(t, killed, n.cfg.Data); n.damageFile("shelves.db", "deleted") })
		restart(func() {})
		if st := sure(n.node.StatusSource().Status(t.Context())); n.damageHealth().Status != "degraded" ||
			len(st.Damage) != 1 || st.Damage[0].Remedy.ZH == "" {
			t.Errorf("after a restart: %+v", st.Damage)
		}
		if found := sure(n.node.doctor.Service.Diagnose(t.Context())).Findings; !slices.ContainsFunc(found,
			func(f api.Finding) bool {
				return f.ID == "damage-observations" && strings.Contains(f.Evidence.ZH, "漏洞")
			}) {
			t.Errorf("the doctor says %+v", found)
		}
		route := "POST " + strings.TrimPrefix(damagemod.RouteAcknowledge, api.Prefix)
		n.operatorDesk().call(api.CodeNotFound, route, api.LossAcknowledgement{Files: []string{"other"}}, nil)
		n.operatorDesk().call("", route, api.LossAcknowledgement{Files: []string{"shelves.db"}}, nil)
		restart(func() {})
		n.damageNone("after the acknowledgement")

		restart(func() { n.damageFile("inventory", "deleted"); n.damageFile("spare/inventory", "deleted") })
		if h := n.damageHealth(); h.Status != "degraded" || !strings.Contains(h.Detail, "inventory") {
			t.Errorf("without its inventory: %+v", h)
		}
		n.off()
		n.damageFile("data.key", "cut")
		n.damageFile("spare/data.key", "deleted")
		for range 2 {
			failed, err := open(&n.cfg, node.Options{})
			oneLineWith(t, errors.Join(err, failed.Stop()), "data.key", "fengsui node restore")
		}
	})
}

func TestDamageToTheConfigurationAndToARelease(t *testing.T) {
	dir, text := t.TempDir(), "site: \"440100\"\nnode: n1\n"
	file := filepath.Join(dir, "fengsui.yaml")
	damageMust(t, os.Mkdir(filepath.Join(dir, "spare"), 0o700),
		os.WriteFile(filepath.Join(dir, "spare", "fengsui.yaml"), []byte(text), 0o600))
	for content, edited := range map[string]bool{
		"":                               false,
		text[:9]:                         false,
		text[:4] + "\x00\x00" + text[6:]: false,
		text[:15]:                        true,
		text[:14]:                        true,
		"node: n2\n":                     true,
	} {
		damageMust(t, os.WriteFile(file, []byte(content), 0o600), damagemod.RestoreConfig(file))
		if got := string(sure(os.ReadFile(file))); edited && got != content || !edited && got != text {
			t.Errorf("%q became %q", content, got)
		}
	}
	state := filepath.Join(dir, "releases", "state.json")
	for _, content := range []string{"\x00", `{"current":{"version":"2.0.0","file":"fengsui-2.0.0"}}`} {
		damageMust(t, os.MkdirAll(filepath.Dir(state), 0o700), os.WriteFile(state, []byte(content), 0o600),
			damagemod.CheckRelease(dir))
		if _, err := os.Stat(state); err == nil {
			t.Errorf("%q still decides which program runs", content)
		}
	}
}
