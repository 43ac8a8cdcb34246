package sitehealth

import (
	"sync"
	"time"

	"fengsui/node/infra/telemetry"
)

// timeoutGracePeriod is how long a health check must go without an answer before the sites above hear of that.
const timeoutGracePeriod = time.Minute

// TimeoutFilter keeps a busy moment from being reported as the fault of a component. The zero value is ready to use. It
// is safe for concurrent use.
type TimeoutFilter struct {
	mu     sync.Mutex
	checks map[string]checkHistory
}

type checkHistory struct {
	lastAnswer   telemetry.Finding
	firstTimeout time.Time // since lastAnswer
}

// Filter replaces each finding that has timed out with the check's last answer, until the grace period is over.
func (f *TimeoutFilter) Filter(now time.Time, findings []telemetry.Finding) []telemetry.Finding {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.checks == nil {
		f.checks = map[string]checkHistory{}
	}
	filtered := make([]telemetry.Finding, len(findings))
	for i, finding := range findings {
		filtered[i] = finding
		if !finding.TimedOut {
			f.checks[finding.Name] = checkHistory{lastAnswer: finding}
			continue
		}
		history := f.checks[finding.Name]
		if history.firstTimeout.IsZero() {
			history.firstTimeout = now
			history.lastAnswer.Name = finding.Name // a check that has never answered counts as OK
			f.checks[finding.Name] = history
		}
		if now.Sub(history.firstTimeout) < timeoutGracePeriod {
			filtered[i] = history.lastAnswer
		}
	}
	return filtered
}
