//go:build !linux

package resources

import "errors"

// Self returns a function that always fails, because resource usage is measured only on Linux.
func Self() func() (Reading, error) {
	return func() (Reading, error) {
		return Reading{}, errors.New("the process's resource usage is measured on Linux only")
	}
}
