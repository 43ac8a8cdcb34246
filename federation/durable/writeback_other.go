//go:build !linux

package durable

import "os"

// WriteBack does nothing on this system. On Linux, it hints the kernel to start writing a range of a file to disk.
func WriteBack(*os.File, int64, int64) {}
