package agentmod

import (
	"io/fs"
	"strconv"
	"strings"
)

// linkDefault is the bandwidth in Mbit/s of a host whose network cards do not tell theirs, as those of virtual machines.
const linkDefault = 100

// uploadRate returns the bytes a second that an agent may send. Without --link it goes by the slowest network card in cards, which is /sys/class/net.
func uploadRate(link int, cards fs.FS) int {
	if link <= 0 {
		link = 0
		devices, _ := fs.Glob(cards, "*/device") // bridges and tunnels have none
		for _, device := range devices {
			text, _ := fs.ReadFile(cards, strings.TrimSuffix(device, "device")+"speed") // fails for a card that is down
			if speed, _ := strconv.Atoi(strings.TrimSpace(string(text))); speed > 0 && (link == 0 || speed < link) {
				link = speed
			}
		}
	}
	if link == 0 {
		link = linkDefault
	}
	return link * 1_000_000 / 8 * agentLink / 100
}
