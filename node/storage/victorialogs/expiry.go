package victorialogs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/federation/task"
)

const (
	// engineRetention is the longest retention that the engine, the VictoriaLogs child process, accepts. It effectively
	// turns off the engine's own expiry, which trusts the system clock and deletes days that seem too old or lie in the
	// future. This package handles expiry instead.
	engineRetention = "36500d"

	expiryInterval = 5 * time.Second
	// emergencyInterval is the minimum time between two emergency deletions (see deleteExpiredDays). Deleting one day
	// per interval frees more space than new events use.
	emergencyInterval = 6 * time.Hour
	// emergencyQuotaPercent is the quota usage at which a store is considered about to refuse events.
	emergencyQuotaPercent = 98

	dayNameLayout = "20060102"
	// expiredDir is the directory to which a day is moved before its files are removed. After a crash, the engine
	// therefore never opens a partly deleted day.
	expiredDir = "expired"
)

// storedDay is one of the engine's partitions.
type storedDay struct {
	name       string
	start, end time.Time
}

// runExpiry deletes expired days until ctx ends. It does nothing if the store has no clock, as in commands that only
// open a store.
func (p *process) runExpiry(ctx context.Context) {
	if p.cfg.Clock == nil {
		return
	}
	var lastEmergency time.Time
	var lastError string
	for p.waitReady(ctx) == nil {
		err := p.deleteExpiredDays(ctx, &lastEmergency)
		if err != nil && ctx.Err() == nil && err.Error() != lastError {
			lastError = err.Error()
			p.log.Error("an expired day of the event store could not be deleted", "error", err)
		}
		if !task.Tick(ctx, expiryInterval) {
			return
		}
	}
}

// deleteExpiredDays deletes the days that are older than the retention period.
//
// A jump of the system clock can make a day look expired. Until the jump is confirmed to be correct, such a day is
// kept. The exception is an emergency deletion: if the store is nearly full, one such day is deleted per
// emergencyInterval. lastEmergency holds the time of the latest emergency deletion.
func (p *process) deleteExpiredDays(ctx context.Context, lastEmergency *time.Time) error {
	if err := os.RemoveAll(filepath.Join(p.dir, expiredDir)); err != nil {
		return err
	}
	stored, err := listStoredDays(p.dir)
	if err != nil {
		return err
	}
	for _, day := range stored {
		// UnconfirmedSpanAge takes the system clock at face value.
		looksExpired := p.cfg.Clock.UnconfirmedSpanAge(day.start, day.end) >= p.class.currentRetention()
		if !looksExpired {
			continue
		}
		// SpanAge discounts the jumps of the clock that are not yet confirmed.
		certainlyExpired := p.cfg.Clock.SpanAge(day.start, day.end) >= p.class.currentRetention()
		if !certainlyExpired {
			emergencyDue := p.isAboutToRefuse() && time.Since(*lastEmergency) >= emergencyInterval
			if !emergencyDue {
				return nil
			}
			*lastEmergency = time.Now()
			p.log.Warn("the event store is full, so its oldest day is deleted although the clock is not confirmed",
				"day", day.name)
		}
		if err := recordExpiry(p.dir, day.end); err != nil {
			p.log.Warn("the expiry of a day could not be recorded, so it may be reported as lost", "day", day.name,
				"error", err)
		}
		if err := p.deleteDay(ctx, day.name); err != nil {
			return fmt.Errorf("%s: %w", day.name, err)
		}
		p.log.Info("an expired day of the event store was deleted", "day", day.name)
	}
	return nil
}

// isAboutToRefuse reports whether the store is so full that it will soon accept no more events.
func (p *process) isAboutToRefuse() bool {
	if p.quota != nil && p.quota.maxBytes > 0 && p.quota.totalUsed() >= p.quota.maxBytes/100*emergencyQuotaPercent {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	// volumeFree is 0 until it is first measured. The engine refuses events below MinFree.
	return p.volumeFree > 0 && p.volumeFree < 2*p.cfg.MinFree
}

func (p *process) deleteDay(ctx context.Context, name string) error {
	// OpenDays connects to the running VictoriaLogs engine. It returns nil if the engine is not running.
	engine, err := OpenDays(p.dir)
	if err != nil {
		return err
	}
	if engine == nil {
		return errors.New("the engine has ended")
	}
	defer func() { _ = engine.Close() }() // nothing was written through it

	// Detach makes the engine release the day. The day is already detached if an earlier attempt failed after this
	// step. The engine has no error code for that case, so match the error's text.
	if err := engine.Detach(ctx, name); err != nil && !strings.Contains(err.Error(), "isn't attached") {
		return err
	}
	expired := filepath.Join(p.dir, expiredDir)
	if err := os.Rename(filepath.Join(partitionsPath(p.dir), name), expired); err != nil {
		return err
	}
	return os.RemoveAll(expired)
}

func partitionsPath(dir string) string {
	return filepath.Join(dir, "data", "partitions")
}

// listStoredDays returns the days of the storage in dir, oldest first.
func listStoredDays(dir string) ([]storedDay, error) {
	entries, err := os.ReadDir(partitionsPath(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var stored []storedDay
	for _, entry := range entries {
		start, err := time.Parse(dayNameLayout, entry.Name())
		if err == nil {
			stored = append(stored, storedDay{name: entry.Name(), start: start, end: start.Add(24 * time.Hour)})
		}
	}
	return stored, nil
}
