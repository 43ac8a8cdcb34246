// Package track holds rule state that spans packets: how often a rule has matched (thresholds), and the bits set on
// hosts and host pairs.
//
// All times are packet times, never the wall clock, so that a capture gives the same result at any speed. Tables are
// bounded. When one is full, the least recently written half is evicted (table.go), and Lost counts the entries that
// had not expired. If a threshold's count began well after the current time, the clock has been set back, so the count
// starts over.
//
// Tables are shared by the workers of one engine, because a source that a threshold counts may have flows on every
// worker. Each table has one mutex, held for one map operation. The matching path accesses them only after a rule has
// matched.
package track
