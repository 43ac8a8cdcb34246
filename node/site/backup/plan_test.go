package backup

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/fsm"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// county is a site that hands its backups to a backup store.
func county(t *testing.T, quota int64) (k *Manager, a *archive.Archive, kept string, key *gmcrypto.PrivateKey) {
	t.Helper()
	site, _, key := running(t)
	state, err := fsm.Open(t.TempDir(), nil)
	check(t, err)
	t.Cleanup(func() { check(t, state.Close()) })
	k = &Manager{Data: t.TempDir(), ArchiveDir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}
	a, err = archive.Open(archive.Config{Dir: k.ArchiveDir, Sealer: site.Credentials.Sealer})
	check(t, err)
	site.State, site.Tables, site.SegmentSource = state.Copy, func() []fsm.Spec { return nil }, a
	site.ListSegments = func() (list []archive.Digest, err error) {
		err = a.Files(func(f archive.File) error { list = append(list, f.Digest); return nil })
		return list, err
	}
	depot := &Store{Dir: t.TempDir(), Name: "city", Quota: func() int64 { return quota }}
	k.Site, k.EnsureSegment, k.Plan = site, a.Ensure, func() Plan { return Plan{Every: time.Minute, Parent: "city"} }
	k.Open = func(ctx context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		go func() { _ = depot.Serve(ctx, far, identity.Peer{Site: "440000"}) }() // the child hears of it
		return near, nil
	}
	return k, a, filepath.Join(depot.Dir, "440000"), key
}

func runFor(t *testing.T, k *Manager, d time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d+time.Second)
	defer cancel()
	check(t, k.Run(ctx))
	synctest.Wait()
}

func TestPlannedBackupsGoToTheParent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, a, kept, key := county(t, 1<<30)
		segment(t, a, 1)
		runFor(t, k, time.Minute)
		check(t, a.Files(func(f archive.File) error { return a.Remove(f.Digest) })) // it has expired
		segment(t, a, 2)
		runFor(t, k, 3*time.Minute)
		made := History(k.Data)
		if names, _ := listManifests(kept); len(made) != 4 || made[2].Copied != 1 || made[0].Copied != 0 ||
			len(names) != maxBackupsPerChild {
			t.Fatalf("made %+v, kept %v", made, names)
		}
		used, err := pruneBackups(kept)
		check(t, err)
		if got := (&Store{Dir: filepath.Dir(kept)}).Used(); used == 0 || len(got) != 1 || got["440000"] != used {
			t.Errorf("%d bytes count toward the quota, and after a restart %v", used, got)
		}
		c, err := Open(kept)
		check(t, err)
		sealer, err := c.Verify(key)
		check(t, err)
		if n, damaged, err := c.CopySegments(t.Context(), t.TempDir(),
			sealer); n != 1 || len(damaged) > 0 || err != nil {
			t.Errorf("%d segments came back, %d damaged: %v", n, len(damaged), err)
		}
	})
}

func TestABackupThatFailsIsTold(t *testing.T) {
	for _, why := range []string{"backup.quota of city is too small", "its trial restore failed"} {
		synctest.Test(t, func(t *testing.T) {
			k, _, _, _ := county(t, 0)
			if strings.Contains(why, "trial") {
				k.Site.State = func(w io.Writer) (uint64, error) {
					_, err := io.WriteString(w, "no state")
					return 0, err
				}
			}
			runFor(t, k, time.Minute)
			got := telemetry.NewFinding("backup", k.Check(t.Context())...)
			if got.State != telemetry.Degraded || !strings.Contains(got.Detail, why) ||
				len(History(k.Data)) > 0 {
				t.Errorf("got %+v, want a failure with %q and no backup", got, why)
			}
		})
	}
}

func TestABadBackupPushesOutNoGoodOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, _, dir, _ := county(t, 0)
		k.Plan = func() Plan { return Plan{Every: time.Minute, Dir: dir} }
		runFor(t, k, time.Minute)
		k.Site.State = func(io.Writer) (uint64, error) { return 0, nil }
		runFor(t, k, time.Hour)
		if names, _ := listManifests(dir); len(names) != 1 ||
			names[0] != filepath.Base(History(k.Data)[0].ManifestPath) {
			t.Errorf("kept: %v", names)
		}
	})
}

func TestANewKeyMakesABackupDue(t *testing.T) {
	made := []api.Backup{{At: time.Now(), Key: "new"}, {At: time.Now(), Key: "old", Scheduled: true}}
	if isDue(24*time.Hour, made, "old", "old", time.Hour) || !isDue(24*time.Hour, made, "new", "new", 0) ||
		!isDue(24*time.Hour, nil, "old", "new", 0) {
		t.Error("only the key decides here")
	}
}

func TestACutFileGoesOnWhereItWas(t *testing.T) {
	sum := gmcrypto.SM3([]byte("segment"))
	for rest, whole := range map[string]bool{"ment": true, "MENT": false} {
		path := filepath.Join(t.TempDir(), "file")
		for _, sent := range []string{"seg", rest + string(sum[:])} {
			// the file tells
			_ = session{bufio.NewReader(strings.NewReader(sent)), io.Discard}.receive(path, 7, time.Now())
		}
		if got, err := os.ReadFile(path); (err == nil) != whole || whole && string(got) != "segment" {
			t.Errorf("with %s: %q, %v", rest, got, err)
		}
	}
}

func FuzzDepot(f *testing.F) {
	sum := gmcrypto.SM3([]byte("x"))
	for _, name := range []string{"20261225T050943Z.state", "../20261225T050943Z.backup", strings.Repeat("a", 64)} {
		f.Add([]byte(`{"name":"` + name + `","bytes":1}` + "\nx" + string(sum[:])))
	}
	f.Fuzz(func(t *testing.T, sent []byte) {
		d := &Store{Dir: t.TempDir(), Quota: func() int64 { return 1 << 20 }}
		_ = d.receiveBackup(session{bufio.NewReader(bytes.NewReader(sent)), io.Discard}, filepath.Join(d.Dir, "child"))
		if entries, _ := os.ReadDir(d.Dir); len(entries) != 1 {
			t.Errorf("a child has written outside its directory: %v", entries)
		}
	})
}

func TestEventsNeverDisplaceABackup(t *testing.T) {
	k, _, kept, _ := county(t, 1<<20)
	events := filepath.Join(kept, EventsDir, "day.sealed")
	check(t, os.MkdirAll(filepath.Dir(events), 0o700))
	check(t, os.WriteFile(events, make([]byte, 1<<20), 0o600))
	_, err := k.Take(t.Context(), "")
	check(t, err)
	if _, err := os.Stat(events); err != nil {
		t.Errorf("got %v, want the events to stay", err)
	}
}
