package shiftclock

import "errors"

const supported = true

// replaceClockGettime replaces the vDSO's clock_gettime, through which the Go runtime reads both clocks, with a
// function that adds the offsets. It returns false if the process has no vDSO.
func replaceClockGettime(shared *offsets) bool

func hookRuntime(shared *offsets) error {
	if !replaceClockGettime(shared) {
		return errors.New("the clock cannot be shifted without a vDSO")
	}
	return nil
}
