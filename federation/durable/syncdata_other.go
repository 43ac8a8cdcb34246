//go:build !linux

package durable

import "os"

// SyncData flushes a file.
func SyncData(f *os.File) error { return f.Sync() }
