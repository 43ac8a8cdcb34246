// Package gctune tunes how much garbage may accumulate before the garbage collector runs.
//
// Go sets this as a percentage of the live heap (GOGC). That collects too often in a sensor that has just started: its
// heap is small, it allocates heavily, and each collection scans all its rules. A minimum in bytes therefore applies
// until the percentage exceeds it. A node is idle most of the time, so its setting also follows its allocation rate.
//
// The setting is global to the process. It is installed once, and the runtime's finalizer goroutine recomputes it after
// each collection.
package gctune
