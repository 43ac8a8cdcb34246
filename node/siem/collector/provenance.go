package collector

import (
	"cmp"
	"maps"
	"net/netip"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// kindAgent is the transport of the input for host agents.
const kindAgent = "agent"

// LabelSender records in an alert who delivered the log e that raised it, and through which input. It does nothing for
// an event from captured traffic. relays holds the site's declared relays.
func (c *Collector) LabelSender(a *alert.Alert, e *event.Event, relays *relay.Table) {
	name := e.Text(event.Sender)
	inputName := e.Text(event.Collector)
	in := c.inputByName(inputName)
	// The sensor's events name their interface or replay in the place of an input.
	isCaptured := e.Class == event.ClassTraffic && in == nil
	if name == "" && (inputName == "" || isCaptured) {
		return
	}
	addr, err := netip.ParseAddr(name)
	isPushed := err == nil // the best guess if the input has just been removed
	switch {
	case in == nil:
	case in.Kind == kindAgent:
		// The agent itself fills in event.Sender, with the name of a file. The host's name is what it has proved.
		name = e.Text(event.HostName)
		addr = netip.Addr{}
		isPushed = true
	default:
		addr = cmp.Or(in.addressOf(name), addr)
		isPushed = logs.Listens(in.Run)
	}
	a.Metadata = maps.Clone(a.Metadata) // the alerts of one rule may share the map
	delete(a.Metadata, alert.LabelSenderTrust)
	a.SetLabel(alert.LabelSender, cmp.Or(name, inputName))
	a.SetLabel(alert.LabelInput, inputName)
	switch {
	case !isPushed:
		a.SetLabel(alert.LabelSenderTrust, alert.TrustFetched)
	case relays.KindOf(addr).IsRelay():
		a.SetLabel(alert.LabelSenderTrust, alert.TrustRelay)
	}
}

// addressOf returns the address from which a sender first connected, which matters if it is named after its token or
// certificate. The result is invalid if the sender is unknown or has no address.
func (in *input) addressOf(sender string) netip.Addr {
	in.mu.Lock()
	defer in.mu.Unlock()
	if s := in.senders[sender]; s != nil {
		return s.Addr
	}
	return netip.Addr{}
}
