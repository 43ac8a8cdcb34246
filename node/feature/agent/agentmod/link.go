package agentmod

import (
	"io/fs"
	"strconv"
	"strings"
)

// defaultLinkMbps is the bandwidth assumed for a host whose network interfaces report no speed, as in virtual machines.
const defaultLinkMbps = 100

// uploadRate returns the bytes a second that an agent may send, which is maxBandwidthPercent of the link's speed. If
// linkMbps (the flag --link) is not positive, it uses the speed of the slowest network interface in /sys/class/net.
func uploadRate(linkMbps int, sysClassNet fs.FS) int {
	if linkMbps <= 0 {
		linkMbps = 0
		devices, _ := fs.Glob(sysClassNet, "*/device") // Bridges and tunnels have no device entry, so they are skipped.
		for _, device := range devices {
			// The read fails for an interface that is down, which is then skipped.
			text, _ := fs.ReadFile(sysClassNet, strings.TrimSuffix(device, "device")+"speed")
			// Keep the lowest valid speed. linkMbps is 0 until one has been found.
			if speed, _ := strconv.Atoi(strings.TrimSpace(string(text))); speed > 0 &&
				(linkMbps == 0 || speed < linkMbps) {
				linkMbps = speed
			}
		}
	}
	if linkMbps == 0 {
		linkMbps = defaultLinkMbps
	}
	// Convert megabits to bytes, and take the agent's share.
	return linkMbps * 1_000_000 / 8 * maxBandwidthPercent / 100
}
