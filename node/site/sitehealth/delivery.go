package sitehealth

import (
	"sync"
	"time"

	"fengsui/node/infra/telemetry"
)

// FloodWindow is the time over which the alerts of a flood are counted.
const FloodWindow = time.Hour

const (
	maxBacklogAge  = 5 * time.Minute // on a link that is up
	minFloodAlerts = 10_000          // within FloodWindow
)

// JournalProgress says how far the journal of one class of records has been delivered.
type JournalProgress struct {
	// The parent has every record before the position Delivered, and the next record gets the position End.
	Delivered, End uint64
	Pending        uint64 // records that wait
}

// BacklogWatch notices records that wait too long for the parent. It follows each journal by itself, because urgent
// records may flow while others are held up. The zero value is ready to use. It is safe for concurrent use.
type BacklogWatch struct {
	mu sync.Mutex
	// awaited holds, for each journal with a backlog, a position that the parent has not reached yet.
	awaited map[string]datedCount
}

type datedCount struct {
	at    time.Time
	count uint64
}

// Check takes the journals that should be flowing, by name. Any other journal is forgotten.
func (w *BacklogWatch) Check(now time.Time, journals map[string]JournalProgress) []telemetry.Problem {
	w.mu.Lock()
	defer w.mu.Unlock()
	awaited := map[string]datedCount{}
	var pending uint64
	var longestWait time.Duration
	for name, j := range journals {
		if j.Pending == 0 {
			continue
		}
		target := w.awaited[name]
		if j.Delivered >= target.count {
			target = datedCount{at: now, count: j.End}
		}
		awaited[name] = target
		pending += j.Pending
		longestWait = max(longestWait, now.Sub(target.at))
	}
	w.awaited = awaited
	if longestWait < maxBacklogAge {
		return nil
	}
	return backlogStalled.Degraded(pending, int(longestWait.Minutes()))
}

// CheckFlood reports a site that raises more alerts than people can read. It takes those of the last FloodWindow.
func CheckFlood(recentAlerts uint64) []telemetry.Problem {
	if recentAlerts < minFloodAlerts {
		return nil
	}
	return alertFlood.Warning(recentAlerts)
}
