package eventbackup

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/file"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/keptcopy"
)

// openFiles opens a store of extracted files that have no retention period.
func openFiles(t *testing.T, dir string, vault sealfile.Vault) (*file.Store, []Kept) {
	store, err := file.OpenStore(file.StoreConfig{Dir: dir, Vault: vault})
	check(t, err)
	return store, []Kept{{Source: keptcopy.NewFileSource(store, dir), Period: func() time.Duration { return 0 }}}
}

func extract(t *testing.T, into *file.Store, filler byte, size int) {
	_, err := into.Import(bytes.Repeat([]byte{filler}, size), []byte("{}"), time.Now(), time.Now())
	check(t, err)
}

func (c *county) keepFiles() *file.Store {
	var store *file.Store
	store, c.Kept = openFiles(c.t, c.t.TempDir(), c.Vault)
	return store
}

func (c *county) checkRestoredFiles(want int) {
	c.t.Helper()
	if got, problems := RestoreKept(c.t.Context(), c.backupDir(), config.ClassFiles, c.t.TempDir(), c.Vault); got != want || problems != nil {
		c.t.Errorf("got %d files and the problems %v, want %d and none", got, problems, want)
	}
}

func TestFilesAreBackedUpAlsoByANodeWithoutAStore(t *testing.T) {
	c := newCounty(t)
	c.Store.Off = true
	extract(t, c.keepFiles(), 'a', 100)
	c.settings.Events = config.BackupLogsOnly
	c.copyExpecting(telemetry.OK, "")
	c.checkRestoredFiles(0)
	c.settings.Events = config.BackupAllEvents
	c.quota = 0
	c.copyExpecting(telemetry.Degraded, "files, of which 1 have no copy")
	c.quota = 100 * mib
	c.copyExpecting(telemetry.OK, "")
	c.checkRestoredFiles(1)
	if got := ListStores(c.backupDir()); got != nil {
		t.Errorf("got the event stores %q, want none", got)
	}
}

func TestAnOlderParentStillGetsTheLogs(t *testing.T) {
	c := newCounty(t)
	extract(t, c.keepFiles(), 'a', 100)
	delete(c.city.Handlers, backup.KindEventsAndKept)
	c.storeDay(classLogs, 1, 100)
	c.copyExpecting(telemetry.OK, "packets and files are not backed up: upgrade the parent")
	c.checkRestored(classLogs, 1)
}

func TestTrafficGivesWayToFilesAndThoseToLogs(t *testing.T) {
	c := newCounty(t)
	files := c.keepFiles()
	c.quota = 5 * mib
	c.storeDay(classTraffic, 1, 3*mib)
	c.copyExpecting(telemetry.OK, "")
	extract(t, files, 'a', 3*mib)
	c.copyExpecting(telemetry.Degraded, "events: copy the events of")
	c.checkRestoredFiles(1)
	c.storeDay(classLogs, 1, 3*mib)
	c.copyExpecting(telemetry.Degraded, "files, of which 1 have no copy")
	c.checkRestored(classLogs, 1)
}

// site is a group of nodes that mirror their extracted files.
type site struct {
	t     *testing.T
	vault sealfile.Vault
	nodes map[string]*Mirror
	down  map[string]bool
}

func newSite(t *testing.T) *site {
	return &site{t: t, vault: newCounty(t).Vault, nodes: map[string]*Mirror{}, down: map[string]bool{}}
}

// start starts a node with the data directory dir.
func (s *site) start(name, dir string) *file.Store {
	store, kept := openFiles(s.t, filepath.Join(dir, "files"), s.vault)
	s.nodes[name] = &Mirror{
		Dir: filepath.Join(dir, "copies"), Node: name, Vault: s.vault, Kept: kept, Logger: slog.New(slog.DiscardHandler),
		Peers: func() []string {
			return slices.DeleteFunc(slices.Sorted(maps.Keys(s.nodes)), func(other string) bool { return other == name })
		},
		Dial: func(_ context.Context, peer string) (net.Conn, error) {
			if s.down[peer] {
				return nil, errors.New("it is down")
			}
			near, far := net.Pipe()
			go s.nodes[peer].Serve(s.t.Context(), name, far)
			return near, nil
		},
	}
	return store
}

func (s *site) update(name string) {
	s.t.Helper()
	check(s.t, s.nodes[name].Update(s.t.Context()))
}

func (s *site) checkHolders(owner string, want ...string) {
	s.t.Helper()
	got := slices.DeleteFunc(slices.Sorted(maps.Keys(s.nodes)), func(name string) bool {
		packs, _ := filepath.Glob(filepath.Join(s.nodes[name].Dir, nodePrefix+owner, "files", "*.pack"))
		return len(packs) == 0
	})
	if !slices.Equal(got, want) {
		s.t.Errorf("the copies of %s are on %q, want %q", owner, got, want)
	}
}

func checkFileCount(t *testing.T, store *file.Store, want int) {
	t.Helper()
	if got := len(store.List()); got != want {
		t.Errorf("got %d files, want %d", got, want)
	}
}

func TestANewOrRolledBackDiskGetsItsFilesBack(t *testing.T) {
	s := newSite(t)
	dir, snapshot := t.TempDir(), t.TempDir()
	files := s.start("n1", dir)
	s.start("n2", t.TempDir())
	extract(t, files, 'a', 100)
	s.update("n1")
	check(t, os.CopyFS(snapshot, os.DirFS(dir)))
	extract(t, files, 'b', 2*pieceBytesMax+1)
	s.update("n1")

	files.Review(file.Retention{IsExpired: func(time.Time) bool { return true }})
	for dir, want := range map[string]int{dir: 0, snapshot: 2, t.TempDir(): 2} {
		files = s.start("n1", dir)
		s.update("n1")
		checkFileCount(t, files, want)
	}
}

func TestTheCopyMovesWhenItsHolderStaysDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		extract(t, s.start("n1", t.TempDir()), 'a', 100)
		s.start("n2", t.TempDir())
		s.start("n3", t.TempDir())
		s.update("n1")
		s.down["n2"] = true
		if err := s.nodes["n1"].Update(t.Context()); err == nil || s.nodes["n1"].Check() != nil {
			t.Errorf("got %v and the problems %v, want an error that health does not show yet", err, s.nodes["n1"].Check())
		}
		s.checkHolders("n1", "n2")
		<-time.After(holderTimeout)
		if got := s.nodes["n1"].Check(); len(got) != 1 || !strings.Contains(got[0].Detail, "n2: it is down") {
			t.Errorf("got the problems %v, want one that names n2", got)
		}
		s.update("n1")
		s.down["n2"] = false
		s.update("n1")
		s.checkHolders("n1", "n3")
	})
}

func TestOnlyTheFilesOfARemovedNodeCanBeTakenOver(t *testing.T) {
	s := newSite(t)
	extract(t, s.start("n1", t.TempDir()), 'a', 100)
	s.start("n2", t.TempDir())
	files := s.start("n3", t.TempDir())
	s.update("n1")
	for _, req := range []request{{Op: "list", Path: "node-n1/files"}, {Op: "list"}, {Op: "list", Path: "node-n3/logs"}} {
		if s.nodes["n2"].mayRequest("n3", req) {
			t.Errorf("n3 may request %+v", req)
		}
	}
	delete(s.nodes, "n1")
	s.nodes["n3"].Adopt = []string{"n1"}
	s.update("n3")
	checkFileCount(t, files, 1)
	s.checkHolders("n1")
	s.checkHolders("n3", "n2")
}
