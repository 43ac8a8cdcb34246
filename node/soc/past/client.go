package past

import (
	"net/netip"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// hostFields are those from which [hostmap.HostOf] tells the host of a log event. The list is read-only.
var hostFields = []string{
	"winlog.computer_name", "host.name", "event.dataset", "event.category", "observer.vendor", "observer.hostname", "fengsui.sender",
}

// FindClient returns the host that opened an event's connection, or else the host on which the event happened.
func FindClient(e *event.Event) (address netip.Addr, name string) {
	address, _ = netip.ParseAddr(e.Text(event.SourceIP)) // many logs have none
	address = address.Unmap().WithZone("")
	if !address.IsGlobalUnicast() {
		address = netip.Addr{}
	}
	// Other logs with a source may come from a proxy or a server, whose name is not the client's.
	isOwnConnection := e.Text(event.WinlogComputerName) != "" && e.Text(event.DNSQuestionName) == "" || e.Kind == "agent"
	if address.IsValid() && !isOwnConnection {
		return address, ""
	}
	name = hostmap.FullHostOf(e)
	if logged, err := netip.ParseAddr(name); err == nil {
		return logged, ""
	}
	return address, name
}
