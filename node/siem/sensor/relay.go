package sensor

import (
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
	"fengsui/capture/flow"
)

// clientWait is how long, in packet time, an alert waits for its real client to become known. A relay, such as a proxy,
// repeats its client's request, so the client can be found from the original request. Another worker may not have read
// that request yet, but the kernel hands packets to each worker at least every 50 ms.
const clientWait = 200 * time.Millisecond

// unattributedAlert is an alert about a relay's request, whose client is not known yet.
type unattributedAlert struct {
	alert   *alert.Alert
	request relay.Request
	flow    *flow.Flow
}

// attribute receives an alert from the detector. If the alert names a relay that a user has declared, attribute
// replaces the relay with its client. It then passes the alert on to admit. The replacement comes first, because
// suppressions, zones and aggregation must all use the client's address.
func (an *annotator) attribute(a *alert.Alert) {
	f := an.flow
	// If the alert is not about the current flow, the detector has delayed it. The detector has then already recorded
	// the traffic's forwarding information in a.Via.
	if f == nil || f.ID != a.FlowID {
		an.relays.Attribute(a, relay.Request{})
		an.admit(a)
		return
	}
	// If the detector did not say which end is the client, derive it from the flow.
	if a.Client == alert.SideUnknown {
		a.Client = alert.SideSource
		if a.Src == f.Server && a.Dst == f.Client {
			a.Client = alert.SideDestination
		}
	}
	request := relay.Describe(a, an.packet, f)
	if an.labelWebsite != nil && !request.IsDNS {
		an.labelWebsite(a, string(request.Name), f.Server.Port(), string(request.URI))
	}
	if an.labelURL != nil && a.Detector == alert.Signature {
		an.labelURL(a, relay.FindRawTarget(a, f))
	}
	// retry is true if the client's original request has not been seen, but may still arrive.
	retry := an.relays.Attribute(a, request)
	if retry && len(an.unattributed) < waitingMax {
		an.unattributed = append(an.unattributed, unattributedAlert{a, request, f})
		return
	}
	an.admit(a)
}

// retryAttribution looks once more for the clients of the waiting alerts for which isDue returns true, and passes those
// alerts on.
func (an *annotator) retryAttribution(isDue func(*alert.Alert) bool) {
	current := an.flow
	an.unattributed = slices.DeleteFunc(an.unattributed, func(u unattributedAlert) bool {
		if !isDue(u.alert) {
			return false
		}
		an.relays.Attribute(u.alert, u.request)
		an.flow = u.flow // for its VLAN, which may decide the zones
		an.admit(u.alert)
		return true
	})
	an.flow = current
}
