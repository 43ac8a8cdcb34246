package shiftclock

import "errors"

const supported = true

// replaceClockGettime replaces the vDSO's clock_gettime, through which the Go runtime reads the wall clock and the
// monotonic clock. The replacement shifts each clock by its offset in shared, which is in seconds. replaceClockGettime
// is written in assembly, and returns false if the process has no vDSO.
func replaceClockGettime(shared *offsets) bool

func hookRuntime(shared *offsets) error {
	if !replaceClockGettime(shared) {
		return errors.New("the clock cannot be shifted without a vDSO")
	}
	return nil
}
