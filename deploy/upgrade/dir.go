package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"fengsui/deploy/bundle"
	"fengsui/federation/durable"
)

const (
	stateFile  = "state.json"
	filePrefix = "fengsui-"
	spareBytes = 512 << 20 // disk space that staging must leave free for the ledger
)

// Dir is the directory that holds the programs that a node has received through upgrades. It is created on first use.
// The program that was originally installed stays outside it, and acts as a supervisor that runs the current release.
type Dir string

// In returns the Dir inside a node's data directory.
func In(data string) Dir { return Dir(filepath.Join(data, "releases")) }

// Release is a program that was unpacked from a bundle, the file in which an upgrade is distributed.
type Release struct {
	Version string `json:"version"`
	File    string `json:"file"`
}

// Trial is a release that is being tested before it becomes current.
type Trial struct {
	Release
	// RequestID is the ID of the upgrade request that began this trial.
	RequestID  int64         `json:"order"`
	HealthyFor time.Duration `json:"settle"` // time for which the release must stay healthy
	// HealthyDeadline is the time, counted from the release's start, within which it must complete HealthyFor.
	HealthyDeadline time.Duration  `json:"within"`
	HealthBefore    map[string]int `json:"before"` // severity of each health check under the previous program
	// Starts counts how often the release has been started. A release that is interrupted too often fails its trial.
	Starts int `json:"starts"`

	// Coverage describes the data sources and detection rules that the previous program ran. It is nil if unknown.
	Coverage *Coverage `json:"coverage,omitempty"`
	// PreviousLevel is the previous program's level of abilities. Releases up to 0.6.0 leave it out.
	PreviousLevel uint8 `json:"previous_level,omitempty"`
}

// State is the content of the state file. Its format must stay compatible, because the installed program reads it, and
// may be years older than the release that it runs.
type State struct {
	Installed     string   `json:"installed,omitempty"` // version of the installed program
	Current       *Release `json:"current,omitempty"`   // nil = the installed program
	Trial         *Trial   `json:"trial,omitempty"`
	LastRequestID int64    `json:"order,omitempty"`   // ID of the upgrade request whose trial ended last
	Failure       string   `json:"failure,omitempty"` // reason for the rollback; empty if there was none
}

// Running returns the release that should run, or nil for the installed program.
func (s State) Running() *Release {
	if s.Trial != nil {
		return &s.Trial.Release
	}
	return s.Current
}

// Path returns the path of a file in the directory.
func (d Dir) Path(name string) string { return filepath.Join(string(d), name) }

// State reads the state.
func (d Dir) State() (s State, err error) {
	b, err := os.ReadFile(d.Path(stateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	if err != nil {
		return State{}, fmt.Errorf("read which program is to run: %w; remove %s to run the installed one", err, d)
	}
	return s, nil
}

func (d Dir) updateState(edit func(*State)) error {
	s, err := d.State()
	if err != nil {
		return err
	}
	edit(&s)
	b, err := json.Marshal(s)
	if err != nil {
		return fmt.Errorf("note which program is to run: %w", err)
	}
	return durable.WriteFile(d.Path(stateFile), b, 0o600)
}

// Stage unpacks a bundle's programs into the directory. It first removes all programs except the current release.
func (d Dir) Stage(b *bundle.Bundle) (Release, error) {
	if b.Arch != runtime.GOARCH {
		return Release{}, fmt.Errorf("the bundle is for %s, this machine is %s", b.Arch, runtime.GOARCH)
	}
	if err := d.removeUnusedPrograms(); err != nil {
		return Release{}, err
	}
	if err := durable.CheckFreeSpace(string(d), uint64(b.ProgramBytes)+spareBytes); err != nil {
		return Release{}, err
	}
	program, err := b.Program()
	if err != nil {
		return Release{}, err
	}
	r := Release{Version: b.Version, File: filePrefix + b.Version}
	if err := durable.WriteFile(d.Path(r.File), program, 0o700); err != nil {
		return Release{}, err
	}
	return r, b.EachCheckProgram(func(name string, program []byte) error {
		if err := durable.CheckFreeSpace(string(d), uint64(len(program))+spareBytes); err != nil {
			return err
		}
		return durable.WriteFile(d.Path(r.File)+companionMark+name, program, 0o600)
	})
}

// companionMark joins the name of a release's program and that of a build of fengsui-check. No version contains it.
const companionMark = "_"

// FindCheckProgram returns the path of a build of fengsui-check that came with an executable, or "" if there is none.
func FindCheckProgram(executable, name string) string {
	folder := filepath.Dir(executable)
	for _, path := range []string{
		executable + companionMark + name,
		filepath.Join(folder, "check", name),                  // a build from source
		filepath.Join(folder, bundle.CheckFolder, name),       // a bundle that was unpacked by hand
		filepath.Join(folder, "..", bundle.CheckFolder, name), // a package
		filepath.Join("/usr", bundle.CheckFolder, name),
	} {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			return path
		}
	}
	return ""
}

// removeUnusedPrograms deletes all programs except the current one, including files left by an interrupted Stage.
func (d Dir) removeUnusedPrograms() error {
	if err := durable.EnsureDir(string(d), 0o700); err != nil {
		return err
	}
	s, err := d.State()
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(string(d))
	for _, e := range entries {
		// Contains also matches the temporary file of an interrupted write, whose name has a dot before filePrefix.
		program, _, _ := strings.Cut(e.Name(), companionMark)
		if strings.Contains(program, filePrefix) && (s.Current == nil || s.Current.File != program) {
			err = errors.Join(err, durable.Remove(d.Path(e.Name())))
		}
	}
	return err
}

// Begin puts a staged release on trial, effective at the node's next start.
func (d Dir) Begin(t Trial) error { return d.updateState(func(s *State) { s.Trial = &t }) }

// Confirm makes the release on trial the current one.
func (d Dir) Confirm() error {
	return d.updateState(func(s *State) {
		if t := s.Trial; t != nil {
			s.Current = &t.Release
			s.Trial = nil
			s.LastRequestID = t.RequestID
			s.Failure = ""
		}
	})
}

// Fail abandons the release on trial, if there is one.
func (d Dir) Fail(reason string) error {
	return d.updateState(func(s *State) {
		if t := s.Trial; t != nil {
			s.Trial = nil
			s.LastRequestID = t.RequestID
			s.Failure = t.Version + " " + reason
		}
	})
}
