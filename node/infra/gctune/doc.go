// Package gctune says how much garbage may gather before it is collected.
//
// Go counts in per cent of what lives. That is too often for a sensor that has just started: it holds little and allocates much, and each collection goes through all its rules. So
// an amount in bytes holds until the share is more. A node is quiet most of the time, so its pace also follows how fast it allocates.
//
// Concurrency: the pace belongs to the process. It is set once, and looked at again by the runtime's own goroutine for finalizers after each collection.
package gctune
