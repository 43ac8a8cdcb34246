package sitehealth

import (
	"slices"
	"sync"
	"time"

	"fengsui/node/infra/telemetry"
)

const (
	maxBacklogAge  = 5 * time.Minute // on a link that is up
	floodWindow    = time.Hour
	minFloodAlerts = 10_000 // within floodWindow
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

// FloodWatch notices that a site raises more alerts than people can read. The zero value is ready to use. It is safe for
// concurrent use.
type FloodWatch struct {
	mu     sync.Mutex
	totals []datedCount // at most one for each minute of floodWindow
}

// Check takes the number of alerts that the site has ever raised.
func (w *FloodWatch) Check(now time.Time, total uint64) []telemetry.Problem {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.totals = slices.DeleteFunc(w.totals, func(c datedCount) bool { return now.Sub(c.at) > floodWindow || c.count > total })
	if len(w.totals) == 0 || now.Sub(w.totals[len(w.totals)-1].at) >= time.Minute {
		w.totals = append(w.totals, datedCount{at: now, count: total})
	}
	if recent := total - w.totals[0].count; recent >= minFloodAlerts {
		return alertFlood.Warning(recent)
	}
	return nil
}
