package agentmod

import (
	"io/fs"

	"fengsui/node/infra/resources"
)

// uploadRate returns the bytes a second that an agent may send. If linkMbps (the flag --link) is not positive, it uses
// the speed of the slowest network interface in /sys/class/net.
func uploadRate(linkMbps int, sysClassNet fs.FS) int {
	if linkMbps <= 0 {
		linkMbps = resources.ReadLinkMbps(sysClassNet)
	}
	// Convert megabits to bytes, and take the agent's share.
	return linkMbps * 1_000_000 / 8 * resources.MaxBandwidthPercent / 100
}
