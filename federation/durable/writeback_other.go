//go:build !linux

package durable

import "os"

// WriteBack does nothing except on Linux.
func WriteBack(*os.File, int64, int64) {}
