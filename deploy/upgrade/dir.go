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
	spareBytes = 512 << 20 // that a program leaves to the ledger
)

// Dir is the directory of a node's programs. It is made when it is first needed.
type Dir string

// In returns the directory that belongs to a node's data.
func In(data string) Dir { return Dir(filepath.Join(data, "releases")) }

// Release is a program from a bundle.
type Release struct {
	Version string `json:"version"`
	File    string `json:"file"`
}

// Trial is a release that has yet to prove itself.
type Trial struct {
	Release
	Order  int64          `json:"order"`
	Settle time.Duration  `json:"settle"` // healthy for this long without a break
	Within time.Duration  `json:"within"` // of its start
	Before map[string]int `json:"before"` // how bad each health check was under the program before
	Starts int            `json:"starts"`

	Coverage *Coverage `json:"coverage,omitempty"` // of the program before; nil if that was a release which does not record it
}

// State is a file format between versions: the installed program may be years older than the one it runs.
type State struct {
	Installed string   `json:"installed,omitempty"` // version of the supervisor
	Current   *Release `json:"current,omitempty"`   // nil = the installed program
	Trial     *Trial   `json:"trial,omitempty"`
	Order     int64    `json:"order,omitempty"`   // whose trial ended last
	Failure   string   `json:"failure,omitempty"` // why it went back; "" = it did not
}

// Running is the release that is to run; nil = the installed program.
func (s State) Running() *Release {
	if s.Trial != nil {
		return &s.Trial.Release
	}
	return s.Current
}

// Path is where a file of the directory lies.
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

// Stage unpacks a bundle's program beside the one that runs, and removes all others.
func (d Dir) Stage(b *bundle.Bundle) (Release, error) {
	if b.Arch != runtime.GOARCH {
		return Release{}, fmt.Errorf("the bundle is for %s, this machine is %s", b.Arch, runtime.GOARCH)
	}
	if err := d.removeUnusedPrograms(); err != nil {
		return Release{}, err
	}
	if err := durable.Room(string(d), uint64(b.ProgramBytes)+spareBytes); err != nil {
		return Release{}, err
	}
	program, err := b.Program()
	if err != nil {
		return Release{}, err
	}
	r := Release{Version: b.Version, File: filePrefix + b.Version}
	return r, durable.WriteFile(d.Path(r.File), program, 0o700)
}

// removeUnusedPrograms also finds what an interrupted Stage has left.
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
		if strings.Contains(e.Name(), filePrefix) && (s.Current == nil || s.Current.File != e.Name()) {
			err = errors.Join(err, durable.Remove(d.Path(e.Name())))
		}
	}
	return err
}

// Begin puts a staged release on trial from the node's next start on.
func (d Dir) Begin(t Trial) error { return d.updateState(func(s *State) { s.Trial = &t }) }

// Confirm makes the release on trial the current one.
func (d Dir) Confirm() error {
	return d.updateState(func(s *State) {
		if t := s.Trial; t != nil {
			s.Current, s.Trial, s.Order, s.Failure = &t.Release, nil, t.Order, ""
		}
	})
}

// Fail gives up the release on trial, if there is one.
func (d Dir) Fail(reason string) error {
	return d.updateState(func(s *State) {
		if t := s.Trial; t != nil {
			s.Trial, s.Order, s.Failure = nil, t.Order, t.Version+" "+reason
		}
	})
}
