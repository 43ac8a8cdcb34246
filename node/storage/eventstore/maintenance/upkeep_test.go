package maintenance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

const (
	engineWord = "be-an-engine"
	node       = "440106/n1"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == engineWord {
		if err := child.Serve(os.Args[2:], os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// open runs a store in dir until stop is called.
func open(t *testing.T, dir string) (s *victorialogs.Store, stop func()) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if s, err = victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     dir,
		Command: []string{self, engineWord},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.DiscardHandler),
	}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	done := false
	stop = func() {
		if !done {
			done = true
			cancel()
			<-ended
		}
	}
	t.Cleanup(stop)
	if err := s.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s, stop
}

func count(t *testing.T, s *victorialogs.Store) uint64 {
	t.Helper()
	n, err := s.Count(t.Context(), event.ClassLog, victorialogs.Query{Query: "*"})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

const lines = 3000

// filled is a store of three days with some lines each, the last of them today. No engine runs any more.
func filled(t *testing.T) (dir string, today time.Time) {
	t.Helper()
	dir, today = t.TempDir(), time.Now().UTC()
	s, stop := open(t, dir)
	var b event.Batch
	var e event.Event
	for day := range 3 {
		for i := range lines / 3 {
			e.Reset("sshd",
				today.Truncate(24*time.Hour).Add(-time.Duration(day)*24*time.Hour+time.Duration(i)*time.Millisecond))
			e.Str(event.Message, fmt.Sprintf("day %d line %d", day, i))
			b.Add(&e)
		}
	}
	b.Number(1000)
	if err := s.Insert(t.Context(), event.ClassLog, &b); err != nil {
		t.Fatal(err)
	}
	stop()
	return dir, today
}

// sign is a signature that only text gives.
func sign(text []byte) ([]byte, error) {
	sum := gmcrypto.SM3([]byte("key"), text)
	return sum[:], nil
}

func signed(text, signature []byte) error {
	if want, _ := sign(text); !bytes.Equal(want, signature) {
		return errors.New("another signature")
	}
	return nil
}

func TestDamageIsFoundNamedAndPutAside(t *testing.T) {
	root, today := filled(t)
	dir := filepath.Join(root, "logs")
	if err := SignDays(t.Context(), dir, today.Add(26*time.Hour), sign, signed); err != nil {
		t.Fatal(err)
	}
	found, err := Verify(t.Context(), dir, signed)
	if err != nil || found.Days != 3 || found.Parts < 6 || found.Unsigned != 0 ||
		len(found.Damaged)+len(found.BadManifests) != 0 {
		t.Fatalf("%+v, %v", found, err)
	}
	day := today.Add(-48 * time.Hour).Format(dayLayout) // yesterday is still open for an hour after midnight
	list, err := listParts(dayPath(dir, day))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dayPath(dir, day), list[0], "timestamps.bin")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text[len(text)/2] ^= 1
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	// it does not sign the damage
	if err := SignDays(t.Context(), dir, today.Add(26*time.Hour), sign, signed); err != nil {
		t.Fatal(err)
	}
	found, err = Verify(t.Context(), dir, signed)
	if err != nil || len(found.Damaged) != 1 || found.Damaged[0].Day != day || found.Damaged[0].Rows != lines/3 ||
		found.Damaged[0].From.Format(dayLayout) != day {
		t.Fatalf("%+v, %v", found, err)
	}
	s, stop := open(t, root)
	days, err := victorialogs.OpenDays(dir)
	if err != nil || days == nil {
		t.Fatalf("the engine runs: %v, %v", days, err)
	}
	if _, err := Quarantine(t.Context(), dir, days, found.Damaged[0]); err != nil {
		t.Fatal(err)
	}
	if n := count(t, s); n != lines*2/3 {
		t.Errorf("%d lines are left, want those of two days", n)
	}
	stop()
	if s, _ = open(t, root); count(t, s) != lines*2/3 {
		t.Error("after a restart there are others")
	}
	if _, err := os.Stat(filepath.Join(dir, "quarantine", day+"-"+filepath.Base(list[0]))); err != nil {
		t.Error(err)
	}
	manifest := filepath.Join(dir, "manifests", day)
	if err := os.WriteFile(manifest, []byte(day+"\nsignature AAAA\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if found, err = Verify(t.Context(), dir,
		signed); err != nil || len(found.BadManifests) != 1 || found.BadManifests[0] != day {
		t.Errorf("a forged manifest: %+v, %v", found, err)
	}
}

func TestABackupBringsBackWhatIsLost(t *testing.T) {
	root, _ := filled(t)
	to := t.TempDir()
	vault := newVault(t)
	_, stop := open(t, root)
	days, err := victorialogs.OpenDays(filepath.Join(root, "logs"))
	if err != nil || days == nil {
		t.Fatalf("the engine runs: %v, %v", days, err)
	}
	first, err := Backup(t.Context(), filepath.Join(root, "logs"), to, "logs", days, vault)
	if err != nil || first.Days != 3 || first.Parts < 6 || first.AlreadyPresent != 0 {
		t.Fatalf("%+v, %v", first, err)
	}
	again, err := Backup(t.Context(), filepath.Join(root, "logs"), to, "logs", days, vault)
	if err != nil || again.Parts != 0 || again.AlreadyPresent != first.Parts {
		t.Fatalf("a second one copies %+v, %v", again, err)
	}
	stop()
	if found := grep(t, to, "day 1 line"); found != "" {
		t.Errorf("%s can be read", found)
	}
	if left, err := filepath.Glob(filepath.Join(root, "logs", partitionsDir, "*", "snapshots",
		"*")); err != nil || len(left) > 0 {
		t.Errorf("frozen copies are left: %v, %v", left, err)
	}
	other := t.TempDir()
	s, _ := open(t, other)
	if days, err = victorialogs.OpenDays(filepath.Join(other, "logs")); err != nil || days == nil {
		t.Fatalf("the engine runs: %v, %v", days, err)
	}
	if back, _ := Restore(t.Context(), to, filepath.Join(other, "logs"), "alerts", days, nil,
		vault); back.Days > 0 || len(back.Damaged) != 3 {
		t.Error("logs were brought back as alerts")
	}
	back, err := Restore(t.Context(), to, filepath.Join(other, "logs"), "logs", days, nil, vault)
	if err != nil || back.Days != 3 || count(t, s) != lines {
		t.Errorf("%+v, %v: %d lines", back, err, count(t, s))
	}
	if back, err = Restore(t.Context(), to, filepath.Join(other, "logs"), "logs", days, nil,
		vault); err != nil || len(back.Skipped) != 3 {
		t.Errorf("once more: %+v, %v", back, err)
	}
}

func TestTheDayOfTheDisasterComesBackBesideWhatCameSince(t *testing.T) {
	root, today := filled(t)
	to, anew, vault := t.TempDir(), t.TempDir(), newVault(t)
	if _, err := Backup(t.Context(), filepath.Join(root, "logs"), to, "logs", nil, vault); err != nil {
		t.Fatal(err)
	}
	s, stop := open(t, anew)
	var b event.Batch
	var e event.Event
	e.Reset("nginx", today.Truncate(24*time.Hour).Add(time.Millisecond)) // late, and amid what the backup has
	b.Add(&e)
	if err := s.Insert(t.Context(), event.ClassLog, &b); err != nil {
		t.Fatal(err)
	}
	stop()
	if hasty, err := Backup(t.Context(), filepath.Join(anew, "logs"), to, "logs", nil,
		vault); err != nil || len(hasty.Archived) != 1 {
		t.Fatalf("a backup of the new machine, before anything is back: %+v, %v", hasty, err)
	}
	for _, days := range []int{3, 0} {
		if back, err := Restore(t.Context(), to, filepath.Join(anew, "logs"), "logs", nil, nil,
			vault); err != nil || back.Days != days || len(back.Skipped) > 0 {
			t.Fatalf("%+v, %v", back, err)
		}
	}
	s, _ = open(t, anew)
	if old, err := s.Count(t.Context(), event.ClassLog,
		victorialogs.Query{Query: `{event.dataset="sshd"}`}); err != nil || old != lines || count(t, s) != lines+1 {
		t.Errorf("%d lines, %d of them from the backup: %v", count(t, s), old, err)
	}
}

func TestDamageInABackupKeepsNothingElseBackAndIsMended(t *testing.T) {
	root, _ := filled(t)
	dir, to, vault := filepath.Join(root, "logs"), t.TempDir(), newVault(t)
	if _, err := Backup(t.Context(), dir, to, "logs", nil, vault); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(to, "*", "datadb-*"))
	if err := os.Truncate(files[0], 100); err != nil {
		t.Fatal(err)
	}
	if back, err := Restore(t.Context(), to, t.TempDir(), "logs", nil, nil,
		vault); err != nil || back.Days != 3 || len(back.Damaged) != 1 {
		t.Errorf("%+v, %v", back, err)
	}
	if again, err := Backup(t.Context(), dir, to, "logs", nil,
		vault); err != nil || again.Parts != 1 || len(again.Archived) > 0 {
		t.Errorf("the next backup: %+v, %v", again, err)
	}
}

func TestAPartCutShortIsFoundBeforeItIsSigned(t *testing.T) {
	root, today := filled(t)
	dir := filepath.Join(root, "logs")
	files, _ := filepath.Glob(filepath.Join(dayPath(dir, today.Format(dayLayout)), "datadb", "*", "timestamps.bin"))
	if err := errors.Join(os.Truncate(files[0], 1),
		SignDays(t.Context(), dir, today.Add(26*time.Hour), sign, signed)); err != nil {
		t.Fatal(err)
	}
	if found, err := Verify(t.Context(), dir, signed); err != nil || len(found.Damaged) != 1 {
		t.Errorf("%+v, %v", found, err)
	}
}

func newVault(t *testing.T) sealfile.Vault {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(bytes.Repeat([]byte{7}, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	return sealfile.Vault{Sealer: sealer}
}

// grep names a file below dir that holds a text.
func grep(t *testing.T, dir, what string) (found string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if strings.Contains(string(text), what) {
			found = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestEventsMoveOnceHoweverOftenThatIsInterrupted(t *testing.T) {
	root, _ := filled(t)
	from, _ := open(t, root)
	to, _ := open(t, t.TempDir())
	classes := map[event.Class]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
	days := func(class string) ([]string, error) { return Days(filepath.Join(root, class)) }
	m := &Move{Dir: t.TempDir(), Node: node, From: from, To: to}
	for stops := 0; ; stops++ {
		ctx, cancel := context.WithCancel(t.Context())
		m.OnDayDone = func(class string, _ time.Time, rows uint64) {
			if class == "logs" && rows > 0 && stops < 2 { // after each of the first two days
				cancel()
			}
		}
		_, err := m.Run(ctx, classes, days)
		cancel()
		if err == nil {
			break
		}
		if !errors.Is(err, context.Canceled) || stops > 2 {
			t.Fatal(err)
		}
		if stops == 1 { // as if the note of the second day had not reached the disk
			plan := fmt.Sprintf(`{"done":{"events":%q,"logs":%q}}`, time.Now().Format(time.RFC3339),
				time.Now().UTC().Truncate(24*time.Hour).Add(-24*time.Hour).Format(time.RFC3339))
			if err := os.WriteFile(filepath.Join(m.Dir, checkpointFile), []byte(plan), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := to.Flush(t.Context(), event.ClassLog); err != nil {
		t.Fatal(err)
	}
	all := func(s *victorialogs.Store) map[string]string {
		out := map[string]string{}
		if err := s.Query(t.Context(), event.ClassLog, victorialogs.Query{Query: "* | delete _stream, _stream_id"},
			func(r victorialogs.Row) error {
				if out[r.Get("event.sequence")] != "" {
					t.Errorf("event %s is there twice", r.Get("event.sequence"))
				}
				out[r.Get("event.sequence")] = fmt.Sprint(r.Get("_time"), r.Get("_msg"), len(r))
				return nil
			}); err != nil {
			t.Fatal(err)
		}
		return out
	}
	want, got := all(from), all(to)
	if len(want) != lines || len(got) != lines {
		t.Fatalf("%d of %d lines have moved", len(got), len(want))
	}
	for n, text := range want {
		if got[n] != text {
			t.Errorf("event %s: %s, was %s", n, got[n], text)
		}
	}
}

func TestEventsMoveOnceIfTheFirstChunkIsInterrupted(t *testing.T) {
	root, _ := filled(t)
	from, _ := open(t, root)
	to, _ := open(t, t.TempDir())
	classes := map[event.Class]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
	m := &Move{Dir: t.TempDir(), Node: node, From: from, To: to}
	path := filepath.Join(m.Dir, checkpointFile)
	errKilled := errors.New("killed")

	// The first run moves one day, which is one chunk. The checkpoint is then put back to what it was before that
	// chunk, as if the process had been killed before it could save another.
	beforeFirstChunk := []byte(`{"done":{}}`)
	_, err := m.Run(t.Context(), classes, func(class string) ([]string, error) {
		switch class {
		case "events":
			return nil, nil
		case "alerts":
			return nil, errKilled
		}
		if saved, err := os.ReadFile(path); err == nil {
			beforeFirstChunk = saved
		}
		days, err := Days(filepath.Join(root, class))
		return days[:min(len(days), 1)], err
	})
	if !errors.Is(err, errKilled) {
		t.Fatalf("got %v, want the interruption", err)
	}
	if err := os.WriteFile(path, beforeFirstChunk, 0o600); err != nil {
		t.Fatal(err)
	}

	rows, err := m.Run(t.Context(), classes, func(class string) ([]string, error) {
		return Days(filepath.Join(root, class))
	})
	if err := errors.Join(err, to.Flush(t.Context(), event.ClassLog)); err != nil {
		t.Fatal(err)
	}
	if got := count(t, to); got != lines || rows >= lines {
		t.Errorf("got %d lines, %d of them from the second run, want %d from both runs", got, rows, lines)
	}
}
