package clockguard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/task"
)

// FileName is the name of the file, in a data directory, in which a Guard saves its state. A Guard detects a wrong
// system clock by comparing it with the expected time, which it derives from the machine's uptime.
const FileName = "clock.json"

const (
	checkInterval = time.Minute
	saveInterval  = time.Hour
)

// state is the content of the guard's file.
type state struct {
	// Anchor is the last trusted time, with the machine's uptime at that time. Adding the uptime that has passed since
	// gives the expected time. The uptime is valid only during the boot that BootID identifies.
	Anchor reading `json:"anchor"`
	BootID string  `json:"boot_id,omitempty"`
	// DowntimeUnknown means that the machine has rebooted, so the guard cannot know how long it was off. It stays set
	// until the clock is trusted again.
	DowntimeUnknown bool `json:"downtime_unknown,omitempty"`
	// Jump is a sudden change of the system clock that has been neither undone nor confirmed by an operator.
	Jump *jump `json:"jump,omitempty"`
	// Backdated lists the ranges of timestamps that were written while the clock was behind.
	Backdated []backdatedPeriod `json:"backdated,omitempty"`
	// AcceptedParentLead is how far the clock was ahead of the parent site's clock when an operator confirmed it.
	AcceptedParentLead time.Duration `json:"accepted_parent_lead,omitempty"`
}

// Config configures a Guard.
type Config struct {
	Dir string
	// DataFiles are glob patterns below Dir. If the guard's file is missing, as after an upgrade, the newest of these
	// files gives the last known time.
	DataFiles []string
	// Embedded is for a node inside another program, whose clock may be simulated. The guard then ignores the kernel's
	// uptime and the dates of files.
	Embedded bool
	Logger   *slog.Logger
}

// Open loads the guard of a data directory and compares the system clock with it. It writes nothing.
func Open(cfg Config) *Guard {
	if cfg.Embedded {
		cfg.DataFiles = nil
		return open(cfg, newProcessSource())
	}
	return open(cfg, newKernelSource())
}

func open(cfg Config, clocks source) *Guard {
	g := &Guard{file: filepath.Join(cfg.Dir, FileName), log: cfg.Logger, source: clocks, unsaved: true}
	saved, err := readState(g.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		g.log.Warn("the last known time cannot be read, and is taken from the dates of the data files", "error", err)
	}
	if saved.Anchor.Time.IsZero() {
		saved = state{Anchor: reading{Time: findLastWrite(cfg.Dir, cfg.DataFiles)}}
	}

	now := clocks.read()
	// If no earlier time is known, trust the current time.
	//
	// After a reboot, the saved uptime is meaningless. Pair the saved time with the current uptime, so that the
	// expected time continues from the saved time as if there had been no downtime.
	sameBoot := saved.BootID != "" && saved.BootID == clocks.bootID && saved.Anchor.Uptime <= now.Uptime
	if saved.Anchor.Time.IsZero() {
		saved.Anchor = now
	} else if !sameBoot {
		saved.Anchor.Uptime = now.Uptime
		saved.DowntimeUnknown = true
	}
	saved.BootID = clocks.bootID
	g.state = saved
	g.observe()
	return g
}

// SetLastKnownTime writes the guard's file into a data directory that was restored from a backup. last is the time of
// the backup. The guard starts from that time, because the clock of the new machine has not been checked.
func SetLastKnownTime(dir string, last time.Time) error {
	return writeState(filepath.Join(dir, FileName), state{Anchor: reading{Time: last}})
}

// Run saves the state hourly and after every change, until ctx ends. Every checkInterval it calls observe, which
// compares the system clock with the expected time and records any jump.
func (g *Guard) Run(ctx context.Context) error {
	var lastSave time.Time
	for {
		g.mu.Lock()
		g.observe()
		due := g.unsaved || time.Since(lastSave) >= saveInterval
		g.mu.Unlock()
		if due {
			g.saveOrWarn()
			lastSave = time.Now()
		}
		if !task.Sleep(ctx, checkInterval) {
			g.saveOrWarn()
			return nil
		}
	}
}

// saveOrWarn saves the state and only logs a failure. A full disk must not stop the node, and an older state only makes
// the guard more conservative.
func (g *Guard) saveOrWarn() {
	if err := g.Save(); err != nil {
		g.log.Warn("the last known time cannot be saved", "error", err)
	}
}

// Save writes the state to its file. The saved anchor is the current time. During an unresolved jump it is the expected
// time instead, so that a restart does not make a wrong clock trusted.
func (g *Guard) Save() error {
	g.saveMu.Lock()
	defer g.saveMu.Unlock()

	g.mu.Lock()
	now := g.observe()
	saved := g.state
	saved.Backdated = append([]backdatedPeriod(nil), saved.Backdated...)
	g.unsaved = false
	g.mu.Unlock()

	if saved.Jump == nil {
		saved.Anchor = now
	} else {
		saved.Anchor = reading{Time: saved.Anchor.advanceTo(now.Uptime), Uptime: now.Uptime}
	}
	return writeState(g.file, saved)
}

func readState(file string) (state, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return state{}, err
	}
	var s state
	if err := json.Unmarshal(content, &s); err != nil {
		return state{}, fmt.Errorf("read %s: %w", file, err)
	}
	return s, nil
}

func writeState(file string, s state) error {
	content, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return durable.WriteFile(file, content, 0o600)
}

// findLastWrite returns the newest modification time of the files, or zero if there are none.
func findLastWrite(dir string, patterns []string) time.Time {
	var last time.Time
	root := os.DirFS(dir)
	for _, pattern := range patterns {
		names, _ := fs.Glob(root, pattern) // it fails only for a malformed pattern
		for _, name := range names {
			info, err := fs.Stat(root, name)
			if err == nil && info.ModTime().After(last) {
				last = info.ModTime()
			}
		}
	}
	return last
}
