package reconciler

import (
	"context"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
)

// Rates measured over less than these minimums are not meaningful.
const (
	minBaselineSpan = 10 * time.Minute
	minCPUSpan      = 30 * time.Second
	minPackets      = 1000
)

// Counters holds totals since the node started. They are read only when a policy changes and when the node's Vitals are
// queried, never on a timer.
type Counters struct {
	At                       time.Time
	Alerts, Packets, Dropped uint64
	Busy                     time.Duration // processor time, divided by the number of processors
}

// ratesSince returns the rates between an earlier reading and this one: alerts per second, and the percentages of
// dropped packets and of processor time. Despite its name, wire.Usual can hold any such rates, not only the baseline.
func (c Counters) ratesSince(from Counters) *wire.Usual {
	// A reopened source restarts its counters, so a decrease counts as zero.
	increase := func(now, then uint64) float64 { return float64(now - min(now, then)) }
	span := c.At.Sub(from.At)
	dropped := increase(c.Dropped, from.Dropped)
	rates := &wire.Usual{Alerts: increase(c.Alerts, from.Alerts) / max(span, time.Second).Seconds()}
	if all := increase(c.Packets, from.Packets) + dropped; all >= minPackets {
		rates.Drops = 100 * dropped / all
	}
	if span >= minCPUSpan {
		rates.Cpu = 100 * (c.Busy - from.Busy).Seconds() / span.Seconds()
	}
	return rates
}

// versionStart holds the counters at the time when a version of a policy came into force.
type versionStart struct {
	Counters
	version  uint64
	baseline *wire.Usual // the rates before the latest roll-out
}

// recordVersionChange records the counters if the policy's version in force has changed. o is the result of applying
// the policy on this node, and last is this node's previous report on the policy.
//
// If the version is part of a roll-out, a staged release to the sites, the result is the baseline: the rates from
// before the roll-out. Otherwise it is nil. The baseline is stored with the report, so it survives a restart.
func (mgr *Manager) recordVersionChange(ctx context.Context, o outcome, last issue.Report) *wire.Usual {
	terms := issue.TermsOf(o.Newest)
	isRollout := terms.Rollout != nil && o.State == wire.StateApplied
	mgr.mu.Lock()
	m, known := mgr.lastVersionChanges[o.Key]
	mgr.mu.Unlock()
	if !known {
		m = versionStart{Counters: mgr.countersAtStart, version: last.InForce, baseline: last.Usual}
	}
	if m.version != o.inForce {
		now := mgr.cfg.Counters()
		// The base version is the one that stays in force at the sites that the roll-out has not reached. Replace an
		// existing baseline only with rates that were measured under that version for long enough. Rates under an
		// abandoned version, or in the few minutes after it, would be a misleading baseline for the next version.
		ranBaseLongEnough := m.version == terms.Base && now.At.Sub(m.At) >= minBaselineSpan
		if isRollout && (m.baseline == nil || ranBaseLongEnough) {
			m.baseline = now.ratesSince(m.Counters)
			// Failing reports whether a service of the node is failing.
			m.baseline.Failing = mgr.cfg.Failing(ctx)
		}
		m.Counters = now
		m.version = o.inForce
	}
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	mgr.lastVersionChanges[o.Key] = m
	if !isRollout {
		return nil
	}
	return m.baseline
}

// Vitals holds a node's rates under a version (Now), and its baseline rates from before (Usual).
type Vitals struct {
	Version uint64        `json:"version"`
	For     time.Duration `json:"for_ns"` // time since the version came into force, or since the node started
	Now     *wire.Usual   `json:"now"`
	Usual   *wire.Usual   `json:"usual"`
}

func (mgr *Manager) vitals(ctx context.Context, key issue.Key) Vitals {
	mgr.mu.Lock()
	m := mgr.lastVersionChanges[key]
	mgr.mu.Unlock()
	now := mgr.cfg.Counters()
	v := Vitals{Version: m.version, For: now.At.Sub(m.At), Now: now.ratesSince(m.Counters), Usual: m.baseline}
	v.Now.Failing = mgr.cfg.Failing(ctx)
	return v
}
