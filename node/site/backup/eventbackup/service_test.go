package eventbackup

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/storage/eventstore/maintenance"
)

const mib = 1 << 20

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// county is a node that sends its backups to a city. Its store has files, but no engine.
type county struct {
	*Service
	t        *testing.T
	settings Settings
	city     *backup.Store
	quota    int64
}

func newCounty(t *testing.T) *county {
	sealer, err := gmcrypto.NewSealer(bytes.Repeat([]byte{7}, gmcrypto.DataKeySize))
	check(t, err)
	leaveFree(t, 50)
	c := &county{t: t, quota: 100 * mib}
	c.settings = Settings{Plan: backup.Plan{Every: time.Hour, Parent: "440100"}, Events: config.BackupAllEvents}
	c.city = &backup.Store{Dir: t.TempDir(), Quota: func() int64 { return c.quota }}
	c.city.Handlers = map[string]backup.Handler{backup.KindEvents: NewHandler(c.city), backup.KindEventsAndKept: NewHandler(c.city)}
	c.Service = &Service{
		Data:      t.TempDir(),
		Store:     config.Default().Store,
		Settings:  func() Settings { return c.settings },
		Retention: func() config.Store { return c.Store },
		Vault:     sealfile.Vault{Sealer: sealer},
		Age:       func(_, last time.Time) time.Duration { return time.Since(last) },
		Logger:    slog.New(slog.DiscardHandler),
		Open: func(ctx context.Context) (net.Conn, error) {
			near, far := net.Pipe()
			go func() { _ = c.city.Serve(ctx, far, identity.Peer{Site: "440106"}) }() // the county hears of an error
			return near, nil
		},
	}
	return c
}

// leaveFree makes every volume have 100 GiB, of which the given percentage is free.
func leaveFree(t *testing.T, percent uint64) {
	statVolume = func(_ string, volume *syscall.Statfs_t) error {
		*volume = syscall.Statfs_t{Bsize: 1 << 30, Blocks: 100, Bfree: percent, Bavail: percent}
		return nil
	}
	t.Cleanup(func() { statVolume = syscall.Statfs })
}

func nameDay(daysAgo int) string { return time.Now().UTC().AddDate(0, 0, -daysAgo).Format("20060102") }

func (c *county) dayDir(class string, daysAgo int) string {
	return filepath.Join(c.Data, "store", class, "data", "partitions", nameDay(daysAgo))
}

// storeDay makes a day consist of one part, which has as many rows as bytes. Parts of different sizes share no time.
func (c *county) storeDay(class string, daysAgo, size int) {
	dir := filepath.Join(c.dayDir(class, daysAgo), "datadb")
	part := fmt.Sprintf("%016X", size)
	check(c.t, os.RemoveAll(dir))
	check(c.t, os.MkdirAll(filepath.Join(dir, part), 0o700))
	for name, content := range map[string]string{
		"parts.json":            `["` + part + `"]`,
		part + "/metadata.json": fmt.Sprintf(`{"RowsCount":%d,"MinTimestamp":%[1]d,"MaxTimestamp":%[1]d}`, size),
		part + "/values.bin":    strings.Repeat("x", size),
	} {
		check(c.t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
}

func (c *county) backupDir() string {
	if c.settings.Dir != "" {
		return c.settings.Dir
	}
	return filepath.Join(c.city.Dir, "440106")
}

func (c *county) copyExpecting(want telemetry.State, wantDetail string) {
	c.t.Helper()
	c.Copy(c.t.Context())
	got, detail := c.Check()
	if got != want || !strings.Contains(detail, wantDetail) || wantDetail == "" && detail != "" {
		c.t.Fatalf("got health %s %q, want %s %q", got, detail, want, wantDetail)
	}
}

// checkRestored restores the backup, and compares the days of a class. It returns the new data directory.
func (c *county) checkRestored(class string, daysAgo ...int) string {
	c.t.Helper()
	data := c.t.TempDir()
	_, problems := Restore(c.t.Context(), ListStores(c.backupDir()), data, nil, c.Vault)
	got, err := maintenance.Days(filepath.Join(data, "store", class))
	check(c.t, err)
	var want []string
	for _, n := range daysAgo {
		want = append(want, nameDay(n))
	}
	if !slices.Equal(got, want) || len(problems) > 0 {
		c.t.Fatalf("got the days %v of %s and the problems %v, want %v and none", got, class, problems, want)
	}
	return data
}

func TestOnlyWhatIsNewIsCopiedAlsoAfterARestore(t *testing.T) {
	for _, toDirectory := range []bool{false, true} {
		c := newCounty(t)
		if toDirectory {
			c.settings.Dir, c.settings.SharedDisk = t.TempDir(), true
		}
		c.storeDay(classLogs, 2, 100)
		c.storeDay(classLogs, 1, 100)
		c.storeDay(classTraffic, 1, 100)
		c.copyExpecting(telemetry.OK, "")
		pattern := filepath.Join(c.backupDir(), "store", "single", classLogs, "*", "datadb-*")
		first, _ := filepath.Glob(pattern)
		before, err := os.Stat(first[0])
		check(t, err)

		c.checkRestored(classTraffic, 1)
		c.Data = c.checkRestored(classLogs, 2, 1)
		c.storeDay(classLogs, 1, 200)
		c.copyExpecting(telemetry.OK, "")
		after, err := os.Stat(first[0])
		check(t, err)
		second, _ := filepath.Glob(pattern)
		if !os.SameFile(before, after) || len(second) != 2 || second[1] == first[1] {
			t.Errorf("got %v after %v, want the first file untouched and the second replaced", second, first)
		}
	}
}

func TestOnlyExpiredDaysLeaveTheBackup(t *testing.T) {
	c := newCounty(t)
	c.settings.Node = "former"
	for _, daysAgo := range []int{190, 100, 3} {
		c.storeDay(classLogs, daysAgo, 100)
	}
	c.copyExpecting(telemetry.OK, "")
	c.settings.Node = ""
	c.Data = t.TempDir()
	c.storeDay(classLogs, 1, 500)
	c.copyExpecting(telemetry.OK, "")
	c.storeDay(classLogs, 1, 100) // the store has lost events
	c.copyExpecting(telemetry.OK, "")
	c.checkRestored(classLogs, 100, 3, 1)
	kept, _ := filepath.Glob(filepath.Join(c.backupDir(), "store", "single", classLogs, nameDay(1)+".*"))
	if len(kept) != 1 {
		t.Errorf("got the earlier copies %v of the day that has shrunk, want one", kept)
	}
}

func TestTrafficGivesWayToLogsWithinTheQuota(t *testing.T) {
	c := newCounty(t)
	c.quota = 3 * mib
	for daysAgo := 1; daysAgo <= 3; daysAgo++ {
		c.storeDay(classTraffic, daysAgo, mib)
	}
	c.copyExpecting(telemetry.Degraded, "raise backup.quota")
	c.checkRestored(classTraffic, 2, 1)
	c.storeDay(classLogs, 1, mib)
	c.copyExpecting(telemetry.Degraded, "raise backup.quota")
	c.checkRestored(classLogs, 1)
	c.checkRestored(classTraffic, 1)
	if used := c.city.Used()["440106"]; used < 2*mib || used > c.quota {
		t.Errorf("got a usage of %d, want between 2 MiB and the quota", used)
	}
	c.settings.Events = config.BackupLogsOnly
	c.copyExpecting(telemetry.OK, "only logs")
}

func TestEventsLeaveAQuarterOfASharedVolumeFree(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		c := newCounty(t)
		c.settings.Dir, c.settings.SharedDisk = dir, true
		c.storeDay(classLogs, 1, 100)
		leaveFree(t, 25)
		c.copyExpecting(telemetry.Degraded, "there is no room")
		c.checkRestored(classLogs)
		leaveFree(t, 26)
		c.copyExpecting(telemetry.OK, "")
		c.checkRestored(classLogs, 1)
	}
}

func TestHealthSaysWhyEventsAreNotBackedUp(t *testing.T) {
	for want, change := range map[string]func(*county){
		"set backup.shared_disk":  func(c *county) { c.settings.Dir = t.TempDir() },
		"release does not take":   func(c *county) { c.city.Handlers = nil },
		"backup.events is none":   func(c *county) { c.settings.Events = config.BackupNoEvents },
		"are on storage nodes or": func(c *county) { c.Store.Nodes = []string{"storage:7410"} },
	} {
		c := newCounty(t)
		c.storeDay(classLogs, 1, 100)
		change(c)
		c.copyExpecting(telemetry.OK, want)
		c.checkRestored(classLogs)
	}
}

func TestEventsFollowEachScheduledBackupAndAFailureIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCounty(t)
		c.storeDay(classLogs, 1, 100)
		open := c.Open
		attempts := 0
		c.Open = func(ctx context.Context) (net.Conn, error) {
			attempts++
			if attempts == 1 {
				return nil, io.ErrClosedPipe
			}
			return open(ctx)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		for i, after := range []time.Duration{12 * time.Minute, 40 * time.Minute} {
			time.AfterFunc(after, func() {
				made := api.Backup{ManifestPath: fmt.Sprint("manifest", i), Scheduled: true}
				if err := backup.AddToHistory(c.Data, made); err != nil {
					t.Error(err)
				}
			})
		}
		c.Run(ctx)
		if at, missing := c.Status(); attempts != 3 || at.IsZero() || missing != "" {
			t.Errorf("got %d attempts, a copy at %v and %q, want 3, a time and nothing", attempts, at, missing)
		}
		c.checkRestored(classLogs, 1)
	})
}

// encodeSession returns what a child sends that asks for its room, and then makes a request with size bytes of content.
func encodeSession(req request, size int) []byte {
	var sent bytes.Buffer
	// Writing to a buffer does not fail.
	_ = writeMessage(&sent, request{Op: "room"})
	_ = writeMessage(&sent, req)
	_ = writeFrame(&sent, make([]byte, size))
	_ = writeFrame(&sent, nil)
	return sent.Bytes()
}

func serveBytes(root string, sent []byte) error {
	stream := struct {
		io.Reader
		io.Writer
	}{bytes.NewReader(sent), io.Discard}
	room := func() (int64, error) { return backup.FileBytesMin, nil }
	return serve(stream, maintenance.Directory{Root: filepath.Join(root, "store"), MeasureSpace: room})
}

const validFile = "single/logs/20261217/day.sealed"

func TestTheParentRefusesOtherPathsAndTooMuchData(t *testing.T) {
	const refusal = "is not a request of a backup"
	for _, test := range []struct {
		req  request
		size int
		want string
	}{
		{request{Op: "write", Path: validFile}, backup.FileBytesMin + 1, "there is no room"},
		{request{Op: "write", Path: "../" + validFile}, 1, refusal},
		{request{Op: "read", Path: "../20261217T083000Z.state"}, 1, refusal},
		{request{Op: "remove", Path: ""}, 1, refusal},
		{request{Op: "list", Path: "single/.."}, 1, refusal},
		{request{Op: "move", Path: "single/logs/20261217", To: "../segments"}, 1, refusal},
		{request{Op: "link", Path: validFile}, 1, refusal},
	} {
		root := t.TempDir()
		err := serveBytes(root, encodeSession(test.req, test.size))
		left, _ := filepath.Glob(filepath.Join(root, "*", "*"))
		if err == nil || !strings.Contains(err.Error(), test.want) || len(left) > 0 {
			t.Errorf("%+v: got %v and the files %v, want %q and none", test.req, err, left, test.want)
		}
	}
}

func FuzzServe(f *testing.F) {
	f.Add(encodeSession(request{Op: "write", Path: validFile}, 10))
	f.Add(encodeSession(request{Op: "write", Path: "../" + validFile}, 10))
	f.Fuzz(func(t *testing.T, sent []byte) {
		root := t.TempDir()
		_ = serveBytes(root, sent) // most input is refused
		entries, err := os.ReadDir(root)
		check(t, err)
		for _, e := range entries {
			if e.Name() != "store" {
				t.Errorf("got %s, want nothing outside the directory of events", e.Name())
			}
		}
	})
}
