package orders

import (
	"strings"

	"fengsui/node/siem/blocking/blockstate"
)

// agentPrefix is not valid in a device's name. Release 0.7.0 takes such an order for one to a device that it lacks, and
// so leaves the nodes' firewalls and the other devices alone.
const agentPrefix = "agent:"

// IsolateByAgent returns the terms of an isolation that only the agent of an enrolled host carries out.
func IsolateByAgent(host, target string) Terms {
	return Terms{Action: blockstate.Isolate, Target: target, Confirmed: true, Device: agentPrefix + host}
}

// Agent returns the host that was passed to [IsolateByAgent], or "" for any other order.
func (t *Terms) Agent() string {
	host, hasPrefix := strings.CutPrefix(t.Device, agentPrefix)
	if !hasPrefix {
		return ""
	}
	return host
}
