package enforce

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/site/policy"
)

const (
	checkInterval = time.Second
	pauseFactor   = 4               // after a slow check, Run pauses this many times as long
	maxClockDrift = 2 * time.Second // with more drift, the kernel's timeouts are recomputed
	maxGaps       = 20              // gaps kept in memory
)

// Gap is a period in which the kernel did not enforce the blocks (the blocked addresses) that Apply had written.
type Gap struct {
	From   time.Time // when the blocks were last seen in force
	Until  time.Time // when they were restored; zero until then
	Reason string
}

// outage is damage to the enforcer's nftables table that has not been repaired yet.
type outage struct {
	Gap
	damage    error
	repairErr error // why the last attempt failed; nil before the first
	hadBlocks bool  // the table held blocks; if it was empty, the outage is not reported as a gap
}

func (o *outage) cause() error {
	if o.repairErr != nil {
		return notRestored(o.damage, o.repairErr)
	}
	return o.damage
}

// Run keeps the blocks in the kernel until ctx ends.
func (e *Enforcer) Run(ctx context.Context) error {
	pause := checkInterval
	for task.Tick(ctx, pause) {
		began := time.Now()
		e.check()
		pause = max(checkInterval, pauseFactor*time.Since(began))
	}
	return nil
}

// check repairs the table if necessary. It then calls OnGap and Reapply, after releasing the lock.
func (e *Enforcer) check() {
	e.mu.Lock()
	needsReapply := e.repairLocked()
	gaps := e.unreported
	e.unreported = nil
	e.mu.Unlock()
	for _, gap := range gaps {
		e.cfg.OnGap(gap)
	}
	if needsReapply {
		e.cfg.Reapply()
	}
}

// repairLocked rewrites the table if necessary. It reports whether the result that the last Apply returned is out of
// date, in which case check calls Config.Reapply.
//
// e.lastWrite is the last successful write to the kernel, or nil if there was none. e.retryList is a newer list of
// blocks that Apply failed to write, or nil.
func (e *Enforcer) repairLocked() (needsReapply bool) {
	if e.kernel == nil {
		return false
	}
	if w := e.lastWrite; e.outage == nil && w != nil && (e.isSuspectLocked() || w.isUnread && time.Since(w.readAt) > readBackInterval) {
		e.inspectLocked()
	}
	// Retry the newer list that Apply could not write.
	if e.retryList != nil {
		if err := e.writeLocked(*e.retryList); err == nil {
			e.retryList = nil
			e.lastApplyErr = nil
			e.stateSince = e.cfg.Now() // the status reports this as the time of the enforcer's last change of state
			return true
		}
	}
	if e.lastWrite == nil {
		return false
	}
	if e.outage != nil {
		failedBefore := e.outage.repairErr != nil
		err := e.writeLocked(e.lastWrite.blocks)
		e.noteFailedRepairLocked(err)
		// The result is out of date if repairs have just begun to fail, or have just succeeded after failing.
		failedNow := err != nil
		return failedNow != failedBefore
	}
	// The kernel's timeouts were computed from the wall clock, so they are wrong if that clock was adjusted since.
	drift := e.lastWrite.clockDrift(e.cfg.Now())
	if drift.Abs() <= maxClockDrift {
		return false
	}
	e.cfg.Logger.Info("the clock was changed, so block expiry times are recomputed", "by", drift.Round(time.Second))
	e.noteFailedRepairLocked(e.writeLocked(e.lastWrite.blocks))
	return true // block lists that had expired by the old clock may be valid again
}

// isSuspectLocked reports whether another program may have changed the table since it was last found intact. Its cost
// does not depend on the number of blocks.
func (e *Enforcer) isSuspectLocked() bool {
	now := e.cfg.Now()
	e.isSuspect = e.kernel.takeTouched() || e.isSuspect
	if !e.isSuspect {
		e.lastIntact = now
	}
	return e.isSuspect
}

// inspectLocked reads the table back, and begins an outage if it is not as it was written.
func (e *Enforcer) inspectLocked() tableState {
	table, err := e.verifyLocked()
	if err == nil || e.outage != nil {
		return table
	}
	damage := e.addNodeName(err)
	e.outage = &outage{
		Gap:       Gap{From: e.lastIntact, Reason: damage.Error()},
		damage:    damage,
		hadBlocks: e.lastWrite.hasBlocks(),
	}
	e.stateSince = e.cfg.Now()
	if e.outage.hadBlocks {
		e.cfg.Logger.Warn("the blocks in the kernel were changed from outside", "error", damage)
	}
	return table
}

// noteFailedRepairLocked records why a repair failed. Only the first failure of an outage is reported.
func (e *Enforcer) noteFailedRepairLocked(err error) {
	if err == nil || e.outage == nil {
		return
	}
	isFirstFailure := e.outage.repairErr == nil
	e.outage.repairErr = err
	if isFirstFailure && e.outage.hadBlocks {
		gap := Gap{From: e.outage.From, Reason: e.outage.cause().Error()}
		e.cfg.Logger.Error("blocks are not in force and cannot be restored; the node keeps trying", "since", gap.From,
			"error", gap.Reason)
		e.unreported = appendGap(e.unreported, gap)
	}
}

// endOutageLocked records the gap after the table has been written and read back.
func (e *Enforcer) endOutageLocked() {
	if e.outage == nil {
		return
	}
	gap := e.outage.Gap
	hadBlocks := e.outage.hadBlocks
	gap.Until = e.cfg.Now()
	e.outage = nil
	e.stateSince = gap.Until
	if !hadBlocks {
		return
	}
	e.cfg.Logger.Warn("blocks were restored after a gap", "from", gap.From, "until", gap.Until, "reason", gap.Reason)
	e.gaps = appendGap(e.gaps, gap)
	e.unreported = appendGap(e.unreported, gap)
}

// gapsLocked lists the recorded gaps, followed by the current one if there is an outage.
func (e *Enforcer) gapsLocked() []Gap {
	gaps := slices.Clone(e.gaps)
	if e.outage != nil && e.outage.hadBlocks {
		gaps = appendGap(gaps, e.outage.Gap)
	}
	return gaps
}

func appendGap(gaps []Gap, gap Gap) []Gap {
	gaps = append(gaps, gap)
	return gaps[max(0, len(gaps)-maxGaps):]
}

// writeLocked puts blocks into the kernel and checks the table.
func (e *Enforcer) writeLocked(blocks []policy.Block) error {
	table, err := e.kernel.readRules()
	if err == nil {
		// Add the table's counters of dropped packets to the totals, because a rebuild resets them.
		e.addCountersLocked(table)
	}
	// Recreate the whole table if it cannot be read or its rules were changed. Otherwise only its address sets are
	// replaced.
	rebuild := err != nil || e.compareRules(table) != nil
	err = e.replaceLocked(blocks, rebuild)
	if err != nil && !rebuild {
		// Retry with a rebuild of the table, because the sets may have been replaced by sets of another type.
		err = e.replaceLocked(blocks, true /* rebuild */)
	}
	// The kernel may lack timeouts in sets, so try without them.
	if errors.Is(err, ErrUnsupported) && e.layout.timeouts {
		err = e.replaceWithoutTimeoutsLocked(blocks)
	}
	if err != nil {
		return e.addNodeName(err)
	}
	if err := e.checkWriteLocked(); err != nil {
		return e.addNodeName(err)
	}
	e.endOutageLocked()
	return nil
}

// replaceWithoutTimeoutsLocked is for kernels before 4.18, which have no timeouts in sets of ranges.
func (e *Enforcer) replaceWithoutTimeoutsLocked(blocks []policy.Block) error {
	e.layout.timeouts = false
	if err := e.replaceLocked(blocks, true /* rebuild */); err != nil {
		e.layout.timeouts = true
		return err
	}
	e.cfg.Logger.Warn("this kernel cannot expire timed blocks, so they expire only while the node runs; Linux 4.18 or later can")
	return nil
}

// replaceLocked writes blocks to the kernel and records the write. If rebuild is set, the whole table is recreated.
func (e *Enforcer) replaceLocked(blocks []policy.Block, rebuild bool) error {
	w := newTableWrite(blocks, e.cfg.Now(), e.layout.timeouts)
	if err := e.kernel.replace(w.ranges, e.layout, rebuild); err != nil {
		return err
	}
	// This is a monotonic time, from which a later check computes how far the kernel's timeouts must have run down.
	w.ended = time.Now()
	e.lastWrite, e.lastIntact = w, e.cfg.Now()
	if rebuild {
		// The new table's counters of dropped traffic start at zero, so forget the last readings of the old ones.
		e.lastReadPackets = 0
		e.lastReadBytes = 0
	}
	return nil
}
