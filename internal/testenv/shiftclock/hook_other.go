//go:build !linux || !amd64

package shiftclock

import "errors"

const supported = false

func hookRuntime(*offsets) error { return errors.ErrUnsupported }
