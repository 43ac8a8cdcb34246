package upgrade

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"fengsui/deploy/bundle"
	"fengsui/gmcrypto"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func packed(t *testing.T, version, arch, program string) *bundle.Bundle {
	t.Helper()
	key, err := gmcrypto.GenerateKey()
	check(t, err)
	data, err := bundle.Make(bundle.Content{Version: version, Arch: arch, Program: []byte(program)}, key)
	check(t, err)
	b, err := bundle.Open(bytes.NewReader(data), int64(len(data)), []string{key.Public().Fingerprint().String()})
	check(t, err)
	return b
}

const speaks = "#!/bin/sh\necho $" + EnvRelease + "\n"

func try(t *testing.T, d Dir, version, program string, within time.Duration) {
	t.Helper()
	r, err := d.Stage(packed(t, version, runtime.GOARCH, program))
	check(t, err)
	check(t, d.Begin(Trial{Release: r, RequestID: 1, HealthyDeadline: within}))
}

// upgraded is a node with 1.0.0 installed, on which 2.0.0 has proved itself.
func upgraded(t *testing.T) Dir {
	t.Helper()
	d := In(t.TempDir())
	try(t, d, "2.0.0", speaks, time.Hour)
	_, err := d.selectRelease("1.0.0")
	check(t, errors.Join(err, d.Confirm()))
	return d
}

// ran starts the node and tells which programs spoke.
func ran(t *testing.T, d Dir, installed string) string {
	t.Helper()
	var out strings.Builder
	err := d.Supervise(t.Context(), Supervisor{Version: installed, Stdout: &out, Logger: slog.New(slog.DiscardHandler)})
	if errors.Is(err, ErrSwitch) {
		return "installed"
	}
	check(t, err)
	return strings.TrimSpace(out.String())
}

func TestAProgramThatFailsGivesWay(t *testing.T) {
	for _, c := range []struct {
		program, why string
		within       time.Duration
	}{
		{"#!/bin/sh\nexit 3", "exit status 3", time.Hour},
		{"#!/bin/sh\nexit 0", "exited on its own", time.Hour},
		{"#!/bin/sh\nkill -KILL $$", "killed", time.Hour},
		{"#!/bin/sh\nexit 75", "interrupted 3 times", time.Hour},
		{"no program", "exec format error", time.Hour},
		{"#!/bin/sh\nexec /bin/sleep 1000", "no word from it", time.Millisecond},
	} {
		for want, d := range map[string]Dir{"2.0.0": upgraded(t), "installed": In(t.TempDir())} {
			try(t, d, "3.0.0", c.program, c.within)
			got := ran(t, d, "1.0.0")
			if s, err := d.State(); got != want || !strings.Contains(s.Failure, c.why) {
				t.Errorf("after %q ran %q, want %s: %+v, %v", c.program, got, want, s, err)
			}
		}
	}
}

// interrupter ends a context as soon as the program says anything.
type interrupter context.CancelFunc

func (i interrupter) Write(p []byte) (int, error) { i(); return len(p), nil }

func TestAnUpgradeIsInterruptedAtEachStep(t *testing.T) {
	d := upgraded(t)
	stays := func(when string) {
		t.Helper()
		if got := ran(t, d, "1.0.0"); got != "2.0.0" {
			t.Fatalf("%s: %q ran", when, got)
		}
	}
	check(t, os.WriteFile(d.Path(".fengsui-3.0.0.1.tmp"), []byte("half"), 0o600))
	stays("while unpacking")
	r, err := d.Stage(packed(t, "3.0.0", runtime.GOARCH, speaks+"exec /bin/sleep 1000"))
	check(t, err)
	stays("before its turn")
	if files, _ := filepath.Glob(d.Path("*" + filePrefix + "*")); len(files) != 2 {
		t.Errorf("programs: %v", files)
	}
	check(t, d.Begin(Trial{Release: r, HealthyDeadline: time.Hour}))
	for i := range maxTrialStarts {
		ctx, cancel := context.WithCancel(t.Context())
		_ = d.Supervise(ctx, Supervisor{Version: "1.0.0", Stdout: interrupter(cancel)}) // sleep does not stop in order
		if s, err := d.State(); s.Trial == nil || s.Trial.Starts != i+1 {
			t.Fatalf("on trial: %+v, %v", s, err)
		}
	}
	stays("too often")
}

func TestAPackageThatHasCaughtUpRuns(t *testing.T) {
	for installed, want := range map[string]string{
		"1.5.0":      "2.0.0",
		"2.0.0-rc.1": "2.0.0",
		"2.0.0":      "installed",
		"v10.0.0":    "installed",
		"1":          "installed",
		"251b8763":   "2.0.0",
	} {
		if got := ran(t, upgraded(t), installed); got != want {
			t.Errorf("with %s installed ran %q, want %s", installed, got, want)
		}
	}
}

func TestABundleForAnotherProcessorIsRefused(t *testing.T) {
	if _, err := In(t.TempDir()).Stage(packed(t, "2.0.0",
		"vax", speaks)); err == nil || !strings.Contains(err.Error(), "is for vax") {
		t.Error(err)
	}
}

func TestTheCheckProgramsOfABundleStayWithItsRelease(t *testing.T) {
	const name = "fengsui-check-test.exe"
	key, err := gmcrypto.GenerateKey()
	check(t, err)
	d := In(t.TempDir())
	stage := func(version string) string {
		extra := fstest.MapFS{bundle.CheckFolder + "/" + name: {Data: []byte(version)}, "share/doc/README": {}}
		data, err := bundle.Make(bundle.Content{Version: version, Arch: runtime.GOARCH, Program: []byte(speaks), ExtraFiles: extra}, key)
		check(t, err)
		b, err := bundle.Open(bytes.NewReader(data), int64(len(data)), []string{key.Public().Fingerprint().String()})
		check(t, err)
		r, err := d.Stage(b)
		check(t, err)
		check(t, d.Begin(Trial{Release: r}))
		return d.Path(r.File)
	}
	current := stage("2.0")
	check(t, d.Confirm())
	abandoned := stage("2.0.1")
	next := stage("2.1")
	for program, want := range map[string]string{current: "2.0", abandoned: "", next: "2.1"} {
		if got, _ := os.ReadFile(FindCheckProgram(program, name)); string(got) != want {
			t.Errorf("%s has the check program of %q, want %q", program, got, want)
		}
	}
}
