package resources

import (
	"cmp"
	"io/fs"
	"strconv"
	"strings"
)

// These are the shares of a monitored host that an agent or a probe may use, by section 6.1 of LD/T 04-2022.
const (
	MaxMemoryPercent    = 5
	MaxBandwidthPercent = 10
)

// defaultLinkMbps applies to virtual network cards, which report no speed.
const defaultLinkMbps = 100

// ReadLinkMbps returns the speed of the slowest network card in /sys/class/net.
func ReadLinkMbps(sysClassNet fs.FS) int {
	slowest := 0
	devices, _ := fs.Glob(sysClassNet, "*/device") // Bridges and tunnels have no device entry, so they are skipped.
	for _, device := range devices {
		// The read fails for an interface that is down, which is then skipped.
		text, _ := fs.ReadFile(sysClassNet, strings.TrimSuffix(device, "device")+"speed")
		speed, _ := strconv.Atoi(strings.TrimSpace(string(text)))
		if speed > 0 && (slowest == 0 || speed < slowest) {
			slowest = speed
		}
	}
	return cmp.Or(slowest, defaultLinkMbps)
}
