//go:build !linux || !amd64

package shiftclock

import "errors"

// supported is false because tests can shift the Go runtime's clocks only on linux/amd64.
const supported = false

func hookRuntime(*offsets) error { return errors.ErrUnsupported }
