package victorialogs_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/storage/victorialogs"
)

// pids finds the engines that serve sockets below dir.
func pids(t *testing.T, dir string) (list []int) {
	t.Helper()
	lines, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range lines {
		text, _ := os.ReadFile(name) // a process may have ended meanwhile
		if args := strings.Split(string(text),
			"\x00"); len(args) > 2 && args[1] == engineWord && strings.HasPrefix(args[2], dir) {
			var pid int
			for _, c := range strings.Split(name, "/")[2] {
				pid = 10*pid + int(c-'0')
			}
			list = append(list, pid)
		}
	}
	return list
}

func TestKilledEngineComesBackWithWhatWasOnDisk(t *testing.T) {
	dir := filepath.Join(t.TempDir(), strings.Repeat("a-long-way-", 12)) // no socket can be named by it
	s := embedded(t, dir)
	if err := s.Insert(t.Context(), event.ClassTraffic, traffic(began())); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Has(t.Context(), event.ClassTraffic, 0, 1); err != nil {
		t.Fatal(err)
	}
	before := s.Generation(event.ClassTraffic)
	killed := pids(t, dir)
	if len(killed) != 3 {
		t.Fatalf("%d engines run, want 3", len(killed))
	}
	began := time.Now()
	for _, pid := range killed {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
	}
	for s.Generation(event.ClassTraffic) == before {
		_, err := s.Count(t.Context(), event.ClassTraffic, victorialogs.Query{Query: "*"})
		if err != nil && !errors.Is(err, victorialogs.ErrDown) {
			t.Fatalf("while the engine is down a search says: %v", err)
		}
	}
	if err := s.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Logf("back after %s", time.Since(began))
	if s.Generation(event.ClassTraffic) <= before {
		t.Error("the new process has the old number")
	}
	if st := s.States()[0]; !st.Up || st.Starts != 2 || !strings.Contains(st.LastExitReason, "killed") {
		t.Errorf("state %+v", st)
	}
}

func TestRetentionBelowTheFloorIsRefused(t *testing.T) {
	cfg := victorialogs.Config{
		Node:    node,
		Dir:     t.TempDir(),
		Command: []string{"x"},
		Logger:  slog.New(slog.DiscardHandler),
	}
	cfg.Retention[event.ClassLog] = 150 * 24 * time.Hour
	if _, err := victorialogs.New(cfg); err == nil || !strings.Contains(err.Error(), "keep logs for 150 days") ||
		!strings.Contains(err.Error(), "article 21") {
		t.Errorf("five months: %v", err)
	}
	cfg.Retention[event.ClassLog] = victorialogs.RetentionMin
	if _, err := victorialogs.New(cfg); err != nil {
		t.Errorf("six months: %v", err)
	}
}

func TestEnginesStepBackAndComeForward(t *testing.T) {
	testenv.Root(t) // to raise a priority again
	dir := t.TempDir()
	s := embedded(t, dir)
	nice := func() (all []int) {
		for _, pid := range pids(t, dir) {
			tasks, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
			if err != nil {
				t.Fatal(err)
			}
			for _, task := range tasks {
				stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%s/stat", pid, task.Name()))
				if err != nil {
					continue // the thread has ended
				}
				fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+2:]))
				n, _ := strconv.Atoi(fields[16])
				if !slices.Contains(all, n) {
					all = append(all, n)
				}
			}
		}
		return all
	}
	before := nice()
	if err := s.SetLowPriority(true); err != nil {
		if got := nice(); !slices.Equal(got, before) {
			t.Errorf("%v changed niceness from %v to %v", err, before, got)
		}
		t.Skip(err)
	}
	if got := nice(); !slices.Equal(got, []int{19}) {
		t.Errorf("behind others: %v", got)
	}
	if err := s.SetLowPriority(false); err != nil || !slices.Equal(nice(), before) {
		t.Errorf("again: %v, %v", nice(), err)
	}
}

func TestEnginesStopAtTheirNormalPriority(t *testing.T) {
	testenv.Root(t) // to raise a priority again
	dir := t.TempDir()
	record := filepath.Join(dir, "niceness")
	// This engine writes its niceness when it starts, and again when it is asked to exit.
	const engine = `first=$(nice); echo ready; cat >/dev/null; echo "$first $(nice)" >>"$0"`
	s, err := victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     dir,
		Command: []string{"/bin/sh", "-c", engine, record},
		Logger:  slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan error, 1)
	go func() { stopped <- s.Run(ctx) }()
	startErr := s.Ready(ctx)
	priorityErr := s.SetLowPriority(true)
	stop()
	if err := errors.Join(startErr, <-stopped); err != nil {
		t.Fatal(err)
	}
	if priorityErr != nil {
		t.Skip(priorityErr)
	}
	text, err := os.ReadFile(record)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if atStart, atExit, _ := strings.Cut(strings.TrimSpace(line), " "); atExit != atStart {
			t.Errorf("an engine stops with niceness %s, want %s", atExit, atStart)
		}
	}
}
