package enforce

import (
	"fmt"
	"slices"
	"time"

	"fengsui/node/site/policy"
)

const (
	// timeoutSlack covers the kernel's rounding of timeouts.
	timeoutSlack = time.Second
	// readAttempts is above one because the kernel lists a long set in several messages, and may skip an element if
	// another times out in between.
	readAttempts = 3
	// maxReadBackRanges is the length up to which a list is read back after every whole write.
	maxReadBackRanges = 1000
)

// tableWrite records the last write to the kernel's nftables table. The table enforces the blocks as address ranges,
// each with a timeout after which the kernel removes it.
type tableWrite struct {
	blocks       []policy.Block
	ranges       []addrRange
	clock        time.Time // the wall-clock time from which the timeouts were computed
	began, ended time.Time // monotonic times around the write; the kernel started its timeouts between them
	isSorted     bool      // the blocks are, so that an update can search them

	recent   []addrRange   // those of ranges that are in the short sets
	lag      time.Duration // the longest time that an update has taken, by which its timeouts may be late
	isUnread bool          // the sets have been updated since they were read back
	readAt   time.Time
}

func newTableWrite(blocks []policy.Block, now time.Time, timeouts bool) *tableWrite {
	w := &tableWrite{blocks: blocks, clock: now.Round(0), began: time.Now(), isSorted: isSorted(blocks)}
	w.ranges = rangesAt(blocks, w.clock, timeouts)
	return w
}

// clockDrift returns by how much the wall clock has been adjusted since the write. Round(0) strips the monotonic
// reading, so that wall-clock times are compared.
func (w *tableWrite) clockDrift(now time.Time) time.Duration {
	return now.Round(0).Sub(w.clock.Add(time.Since(w.began)))
}

// hasBlocks reports whether any range has not timed out yet.
func (w *tableWrite) hasBlocks() bool {
	age := time.Since(w.began)
	return slices.ContainsFunc(w.ranges, func(r addrRange) bool { return r.timeout > age })
}

// matches reports whether got, the ranges read from the kernel, equals the written ranges. Both lists are in the same
// order. The timeout of each range must have decreased by between minAge and maxAge, and a range that may have timed
// out may be missing.
func (w *tableWrite) matches(got []addrRange, minAge, maxAge time.Duration) bool {
	for _, want := range w.ranges {
		if len(got) == 0 || got[0].from != want.from || got[0].to != want.to {
			if want.timeout > maxAge {
				return false
			}
			continue // it has timed out
		}
		left := got[0].timeout
		got = got[1:]
		if want.timeout == forever && left == forever {
			continue
		}
		age := want.timeout - left
		if want.timeout == forever || left == forever || age < minAge || age > maxAge {
			return false
		}
	}
	return len(got) == 0
}

// checkWriteLocked checks the table after a whole write. The time to read a set grows faster than the set, so the
// kernel's acknowledgement counts for the members of long ones, unless another program has been at the table.
func (e *Enforcer) checkWriteLocked() error {
	if len(e.lastWrite.ranges) > maxReadBackRanges && e.outage == nil && !e.isSuspectLocked() {
		if table, err := e.kernel.readRules(); err == nil && e.compareRules(table) == nil {
			e.lastWrite.readAt = time.Now()
			return nil
		}
	}
	_, err := e.verifyLocked()
	return err
}

// verifyLocked reads the table back and compares it with the last write.
func (e *Enforcer) verifyLocked() (got tableState, err error) {
	for range readAttempts {
		now := e.cfg.Now()
		// Earlier changes are taken first, so that the next check sees one that is made during the comparison.
		e.kernel.takeTouched()
		got, err = e.compareLocked()
		e.isSuspect = err != nil
		if err == nil {
			e.lastIntact = now
			e.lastWrite.isUnread, e.lastWrite.readAt = false, time.Now()
			return got, nil
		}
	}
	return got, err
}

func (e *Enforcer) compareLocked() (tableState, error) {
	minAge := time.Since(e.lastWrite.ended) - e.lastWrite.lag - timeoutSlack
	got, err := e.kernel.read()
	if err != nil {
		return got, err
	}
	maxAge := time.Since(e.lastWrite.began) + timeoutSlack
	e.addCountersLocked(got)
	if err := e.compareRules(got); err != nil {
		return got, err
	}
	if !e.lastWrite.matches(got.ranges, minAge, maxAge) {
		return got, fmt.Errorf("table inet %s has different addresses or expiry times than the list (%d ranges instead of %d): something else changed it",
			TableName, len(got.ranges), len(e.lastWrite.ranges))
	}
	if b := got.bridge; b != nil && !(b.isIntact && e.lastWrite.matches(b.ranges, minAge, maxAge)) {
		return got, fmt.Errorf("table bridge %s differs from the list: something else changed it", TableName)
	}
	return got, nil
}

// compareRules checks the whole table except for the members of its sets.
func (e *Enforcer) compareRules(got tableState) error {
	if got.dormant {
		return fmt.Errorf("table inet %s is dormant: something else switched it off", TableName)
	}
	if got.fingerprint != e.layout.fingerprint() {
		return fmt.Errorf("table inet %s holds other chains or rules: something else changed it", TableName)
	}
	return nil
}

// addCountersLocked adds the packets and bytes that the table has dropped since it was last read. The table's counters
// can decrease when rules are removed; a decrease adds nothing.
func (e *Enforcer) addCountersLocked(got tableState) {
	e.packets += got.packets - min(got.packets, e.lastReadPackets)
	e.bytes += got.bytes - min(got.bytes, e.lastReadBytes)
	e.lastReadPackets = got.packets
	e.lastReadBytes = got.bytes
}
