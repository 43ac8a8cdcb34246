// Package alert defines the output of detectors: the Alert, its severity, its EVE JSON encoding, and the aggregation
// (folding) of repeats.
//
// It does not know how an alert was produced or where it is sent. An Alert is a plain value that is immutable once
// emitted, so it may be shared. A Fold is not safe for concurrent use. It is driven by packet time, and has no clock or
// goroutine of its own.
package alert
