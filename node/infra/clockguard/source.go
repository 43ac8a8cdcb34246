package clockguard

import "time"

// source reads the system clock together with a monotonic clock, whose value is called the uptime.
type source struct {
	read func() reading
	// bootID identifies the machine's current boot. Uptimes from different processes can be compared only if their boot
	// IDs are equal. bootID is empty if the uptime counts from the start of this process.
	bootID string
}

// newProcessSource returns a source whose uptime counts from this call.
func newProcessSource() source {
	started := time.Now()
	return source{read: func() reading {
		now := time.Now()
		// Round(0) removes Go's own monotonic reading, which would hide a jump from Sub and Before.
		return reading{Time: now.Round(0), Uptime: now.Sub(started)}
	}}
}
