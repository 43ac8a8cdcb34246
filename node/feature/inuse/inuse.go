// Package inuse finds out which optional modules a site uses. The console leaves the others out of its menu.
package inuse

import (
	"context"
	"log/slog"
	"sync"
)

// Check reports whether a module is set up or has data, at this site or from the sites below.
type Check func(context.Context) (bool, error)

// Tracker runs the checks of the optional modules.
type Tracker struct {
	checks map[string]Check
	logger *slog.Logger

	mu    sync.Mutex
	found map[string]bool
}

// NewTracker returns a tracker of the modules that checks names.
func NewTracker(checks map[string]Check, logger *slog.Logger) *Tracker {
	return &Tracker{checks: checks, logger: logger, found: map[string]bool{}}
}

// List reports for each module whether it is in use.
//
// A module that was found in use stays so until the node restarts. Its page therefore does not vanish when its last
// item is deleted, and only empty modules are checked again, which is cheap. A module whose check fails is reported as
// in use, so that its page can show the error.
func (t *Tracker) List(ctx context.Context) map[string]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := make(map[string]bool, len(t.checks))
	for name, check := range t.checks {
		var err error
		if !t.found[name] {
			t.found[name], err = check(ctx)
		}
		if err != nil {
			t.logger.Debug("cannot tell whether a module is in use", "module", name, "error", err)
		}
		list[name] = t.found[name] || err != nil
	}
	return list
}
