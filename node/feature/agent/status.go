package agent

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/node/feature/agent/protocol"
)

const (
	statusFile = "status.json"
	// statusSaveInterval spares the host's disk a flush at every check-in. A change is saved at once.
	statusSaveInterval = 30 * time.Second
	// stalledAfter is also the time after which the site reports the agent as silent.
	stalledAfter = 15 * time.Minute
)

// The states of an agent.
const (
	StateConnected   = "connected"    // its last check-in succeeded
	StateStarting    = "starting"     // it has not tried to check in yet
	StateUnreachable = "unreachable"  // its last check-in failed
	StateStalled     = "stalled"      // it runs, but has not tried to check in for a long time
	StateStopped     = "stopped"      // it is enrolled, and does not run
	StateNotEnrolled = "not-enrolled" // the data directory belongs to no site
)

// Status describes the agent of a data directory. What it says of a stopped agent is from its last run.
type Status struct {
	State         string    `json:"state"`
	PID           int       `json:"pid,omitempty"`
	Host          string    `json:"host,omitempty"`
	Site          string    `json:"site,omitempty"`
	Nodes         []string  `json:"nodes,omitempty"`
	LastCheckIn   time.Time `json:"last_check_in,omitzero"`
	Error         string    `json:"error,omitempty"` // of the last check-in
	Version       string    `json:"version,omitempty"`
	Allows        []string  `json:"allows,omitempty"`
	Activity      string    `json:"activity,omitempty"` // the source of processes and connections
	WatchedFiles  int       `json:"watched_files"`
	WaitingBytes  int64     `json:"waiting_bytes"` // of events that no node has taken yet
	DroppedEvents uint64    `json:"dropped_events"`
	Isolated      bool      `json:"isolated"`
	IsolatedUntil time.Time `json:"isolated_until,omitzero"`
	Faults        []string  `json:"faults,omitempty"`
}

// statusRecord is what a running agent keeps in statusFile.
type statusRecord struct {
	PID         int                `json:"pid"`
	LastAttempt time.Time          `json:"last_attempt,omitzero"` // zero until this process has tried to check in
	LastCheckIn time.Time          `json:"last_check_in,omitzero"`
	Error       string             `json:"error,omitempty"`
	Condition   protocol.Condition `json:"condition"`
}

// beginStatus saves the record of a new run, which keeps only the time of the last check-in.
func (e *enrolledAgent) beginStatus() *statusRecord {
	var previous statusRecord
	_ = loadJSON(e.path(statusFile), &previous) // a missing or damaged record is replaced
	record := &statusRecord{PID: os.Getpid(), LastCheckIn: previous.LastCheckIn, Condition: e.selfStatus()}
	e.recordTaskResult("save its status", saveJSON(e.path(statusFile), record))
	return record
}

// saveStatus records the outcome of a check-in.
func (e *enrolledAgent) saveStatus(ctx context.Context, record *statusRecord, checkInErr error) {
	if ctx.Err() != nil {
		return
	}
	now := time.Now()
	condition := e.selfStatus()
	errorText := ""
	if checkInErr == nil {
		record.LastCheckIn = now
	} else {
		errorText = checkInErr.Error()
	}
	unchanged := errorText == record.Error && slices.Equal(condition.Faults, record.Condition.Faults)
	if unchanged && now.Sub(record.LastAttempt) < statusSaveInterval {
		return
	}
	record.LastAttempt = now
	record.Error = errorText
	record.Condition = condition
	e.recordTaskResult("save its status", saveJSON(e.path(statusFile), record))
}

// ReadStatus describes the agent of a data directory, whether or not it runs. It changes nothing and calls no node.
func ReadStatus(dataDir string, firewall Firewall, now time.Time) (Status, error) {
	var enrolment state
	err := loadJSON(filepath.Join(dataDir, stateFile), &enrolment)
	if errors.Is(err, fs.ErrNotExist) {
		return Status{State: StateNotEnrolled}, nil
	}
	if err != nil {
		return Status{}, err
	}
	pid, err := findLockHolder(dataDir)
	if err != nil {
		return Status{}, err
	}
	var record statusRecord
	recordErr := loadJSON(filepath.Join(dataDir, statusFile), &record)
	var given []string
	_ = loadJSON(filepath.Join(dataDir, addressFile), &given) // the agent reports a damaged file as a fault
	nodes := slices.Concat(given, enrolment.Nodes, enrolment.AnnouncedNodes)
	slices.Sort(nodes)
	status := Status{
		State:         record.state(pid, now),
		PID:           pid,
		Host:          enrolment.Name,
		Site:          enrolment.Site.String(),
		Nodes:         slices.Compact(nodes),
		LastCheckIn:   record.LastCheckIn,
		Error:         record.Error,
		Version:       record.Condition.Version,
		Allows:        record.Condition.Allows,
		Activity:      record.Condition.ActivitySource,
		WatchedFiles:  record.Condition.Watched,
		WaitingBytes:  sumFileSizes(filepath.Join(dataDir, "spool")),
		DroppedEvents: record.Condition.Dropped,
		Isolated:      firewall.Isolated(),
		Faults:        record.Condition.Faults,
	}
	if recordErr != nil && !errors.Is(recordErr, fs.ErrNotExist) {
		status.Faults = append(status.Faults, recordErr.Error())
	}
	var saved isolation
	if remaining := firewall.Remaining(); status.Isolated && remaining > 0 {
		status.IsolatedUntil = now.Add(remaining)
	} else if pid != 0 && loadJSON(filepath.Join(dataDir, isolationFile), &saved) == nil && saved.Until.After(now) {
		// A running agent keeps the file and the kernel alike, and the caller may not see the agent's firewall.
		status.Isolated, status.IsolatedUntil = true, saved.Until
	}
	return status, nil
}

// state returns the state of an enrolled agent. pid is its process, or 0.
func (r *statusRecord) state(pid int, now time.Time) string {
	switch {
	case pid == 0:
		return StateStopped
	case r.PID != pid || r.LastAttempt.IsZero():
		return StateStarting
	case now.Sub(r.LastAttempt) > stalledAfter:
		return StateStalled
	case r.Error != "":
		return StateUnreachable
	}
	return StateConnected
}

// findLockHolder returns the process that has locked a data directory, or 0.
func findLockHolder(dataDir string) (int, error) {
	path := filepath.Join(dataDir, "lock")
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text))) // a clean stop leaves the file empty
	if pid <= 0 {
		return 0, nil
	}
	// After a crash the number is still there, so only the lock itself tells.
	file, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	wasFree, err := durable.TryLock(file)
	if wasFree {
		pid = 0
	}
	return pid, errors.Join(err, file.Close())
}

// sumFileSizes skips the files that a running agent removes meanwhile.
func sumFileSizes(dir string) (bytes int64) {
	entries, _ := os.ReadDir(dir) // there is none before the first run
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}
