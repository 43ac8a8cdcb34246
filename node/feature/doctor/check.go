package doctor

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
)

const day = 24 * time.Hour

// check evaluates one requirement against the facts that have been collected about this installation.
type check func(*facts) finding

// finding builds an api.Finding: call newFinding, then metIf, notMet or unknown, and then withAdvice.
type finding api.Finding

// runChecks runs the checks in order. A finding that has no time of its own gets the time f.now.
func (f *facts) runChecks(checks ...check) (list []api.Finding) {
	for _, c := range checks {
		found := api.Finding(c(f))
		if found.At.IsZero() {
			found.At = f.now
		}
		list = append(list, found)
	}
	return list
}

func wordingf(zh, en string, args ...any) api.Wording { return api.Wordingf(zh, en, args...) }

func newFinding(id, zh, en string) finding {
	return finding{ID: id, Title: api.Wording{ZH: zh, EN: en}}
}

// metIf sets the state to met or missing, and sets the evidence. zh and en are Chinese and English format strings,
// which share args.
func (f finding) metIf(met bool, zh, en string, args ...any) finding {
	f.State = api.Missing
	f.Evidence = wordingf(zh, en, args...)
	if met {
		f.State = api.Met
	}
	return f
}

func (f finding) notMet(zh, en string, args ...any) finding { return f.metIf(false, zh, en, args...) }

// unknown sets the state to unknown, which means that a person must check, and sets the evidence.
func (f finding) unknown(zh, en string, args ...any) finding {
	f.State = api.Unknown
	f.Evidence = wordingf(zh, en, args...)
	return f
}

// withAdvice adds advice, unless the state is met.
func (f finding) withAdvice(zh, en string, args ...any) finding {
	if f.State != api.Met {
		f.Advice = wordingf(zh, en, args...)
	}
	return f
}

func count[T any](list []T, match func(T) bool) (n int) {
	for _, v := range list {
		if match(v) {
			n++
		}
	}
	return n
}

// formatMinute formats t to the minute in Beijing time, as the console does.
func formatMinute(t time.Time) string { return beijing.Format(t, "2006-01-02 15:04") }
