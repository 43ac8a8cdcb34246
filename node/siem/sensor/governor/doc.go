// Package governor keeps a probe within the resources that its machine can spare. LD/T allows collection to use 5 % of
// a monitored host's memory and 10 % of its bandwidth (L-6.1-b3, L-5.1-g). The host's owner sets the CPU limit.
//
// The package measures this process's CPU time and resident memory against the machine or its cgroup, and derives a
// load level. It also sets the Go runtime's soft memory limit, and provides the token bucket for bytes sent upward. It
// sheds no load itself: packet inspection reads Level and sheds in the declared order.
//
// # Levels
//
// Level 0 is full inspection, and 6 the least. Package capture/pipeline defines each level: it first reduces the
// payload depth, then drops low-priority flows, and finally inspects only the beginning of every flow.
//
// The level rises by one when usage exceeds the limit for two seconds in a row. It falls by one after ten seconds below
// four fifths of the limit. This hysteresis keeps it from following every burst. Memory above its limit also raises the
// level, and makes the runtime release memory. All changes are counted.
//
// # Limits
//
// The bucket holds one second's worth of its rate, and at least 16 KiB, so that one batch can pass.
//
// Run must be called by only one goroutine. Everything else is safe for concurrent use.
package governor
