package clockguard

import "time"

// source reads the system clock together with a monotonic one.
type source struct {
	read func() reading
	// bootID is equal for two sources whose uptimes can be compared. It is empty if the uptime begins with the process.
	bootID string
}

func newProcessSource() source {
	started := time.Now()
	return source{read: func() reading {
		now := time.Now()
		// Round(0) removes Go's own monotonic reading, which would hide a jump from Sub and Before.
		return reading{Time: now.Round(0), Uptime: now.Sub(started)}
	}}
}
