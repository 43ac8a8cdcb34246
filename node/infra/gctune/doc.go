// Package gctune tunes how much garbage may accumulate before the garbage collector runs.
//
// Go sets this as a percentage of the live heap (GOGC). That collects too often in a sensor that has just started: its
// heap is small, it allocates heavily, and each collection scans all its detection rules. This package therefore allows
// a minimum number of bytes of garbage, until the percentage allows more. A node (the long-running server) is idle most
// of the time, so its allowance also grows and shrinks with its allocation rate.
//
// The setting is global to the process. Only one may be installed at a time, and the runtime's finalizer goroutine
// recomputes it after each collection.
package gctune
