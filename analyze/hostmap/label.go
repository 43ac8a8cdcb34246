package hostmap

import (
	"cmp"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
)

// kindAgent is the kind of the events in which the agent reports on its own host.
const kindAgent = "agent"

// LabelAlert adds the host, the VLAN and the account of an event to an alert that the event has caused.
func LabelAlert(a *alert.Alert, e *event.Event) {
	LabelHost(a, FullHostOf(e))
	a.SetLabel(alert.LabelAccount, AccountOf(e))
	if vlan := VLANOf(e); vlan != 0 {
		a.SetLabel(alert.LabelVLAN, strconv.Itoa(int(vlan)))
	}
	if IsOutgoingConnection(e) {
		a.SetLabel(alert.LabelHostSide, alert.SideSource.String())
	}
}

// LabelHost adds the name or the address of a host to an alert. The domain has a label of its own, because earlier
// releases and the rules of users expect the short name.
func LabelHost(a *alert.Alert, host string) {
	short, domain := splitName(FullName(host))
	a.SetLabel(alert.LabelHost, cmp.Or(short, hostAddress(host)))
	a.SetLabel(alert.LabelHostDomain, domain)
}

// IsOutgoingConnection reports whether Sysmon has logged a connection that its own host has opened.
func IsOutgoingConnection(e *event.Event) bool {
	return e.Text(event.WinlogEventID) == "3" && strings.EqualFold(e.TextOf("winlog.event_data.Initiated"), "true")
}

// VLANOf returns the innermost VLAN of a traffic event, or 0.
func VLANOf(e *event.Event) uint16 {
	if e.Class != event.ClassTraffic {
		return 0
	}
	if f := cmp.Or(e.Find(event.NetworkInnerVLANID), e.Find(event.NetworkVLANID)); f != nil {
		return uint16(f.Number())
	}
	return 0
}

// FullHostOf is like [HostOf], but a name keeps its domain.
func FullHostOf(e *event.Event) string {
	host := HostOf(e)
	if logged := loggedName(e); host != "" && strings.Contains(logged, ".") {
		return cmp.Or(FullName(logged), host)
	}
	return host
}

func loggedName(e *event.Event) string {
	return cmp.Or(e.Text(event.WinlogComputerName), e.Text(event.HostName), e.Text(event.HostHostname))
}

// HostOf returns the name of the host on which a logged event happened. If the log gives no name, it returns the host's
// address, or else "".
func HostOf(e *event.Event) string {
	// In a forwarded Windows event, host.name may be the collector. HostName reduces a name to its first label in lower
	// case, and returns "" for an address or "localhost".
	if computer := e.Text(event.WinlogComputerName); computer != "" {
		if name := HostName(computer); name != "" {
			return name
		}
		return hostAddress(computer)
	}
	name := HostName(cmp.Or(e.Text(event.HostName), e.Text(event.HostHostname)))
	if name == "" {
		return addressOfNamelessHost(e)
	}
	if isWrittenByObserver(e, name) {
		return ""
	}
	return name
}

// addressOfNamelessHost returns the address of a host whose log gives no usable name: "localhost", an address, or none
// at all. It returns "" if the event comes from a device that observes other hosts.
func addressOfNamelessHost(e *event.Event) string {
	isFromDevice := e.Find(event.ObserverVendor) != nil || e.Find(event.ObserverHostname) != nil
	if isFromDevice || isWrittenByObserver(e, "") {
		return ""
	}
	for _, field := range []event.Name{event.HostIP, event.HostName, event.HostHostname, event.Sender} {
		if address := hostAddress(e.Text(field)); address != "" {
			return address
		}
	}
	return ""
}

// hostAddress returns text in canonical form if it is an address that can identify a host, and otherwise "".
func hostAddress(text string) string {
	address, ok := parseAddress(strings.TrimPrefix(strings.TrimSpace(text), `\\`))
	if !ok || !address.Unmap().IsGlobalUnicast() {
		return ""
	}
	return address.Unmap().WithZone("").String()
}

// isWrittenByObserver reports whether the host called name has only observed the event, as a sensor, firewall, proxy or
// DNS server does, so that the event happened elsewhere.
func isWrittenByObserver(e *event.Event, name string) bool {
	switch {
	case e.Class == event.ClassTraffic:
		return true
	case e.Kind == kindAgent:
		return false
	case e.Kind == "squid" || e.Kind == "haproxy" || name != "" && name == HostName(e.Text(event.ObserverHostname)):
		return true
	// A security product that names another host, such as an antivirus console, says where the event happened.
	case e.Find(event.ObserverVendor) != nil:
		return false
	}
	hasOtherTarget := e.Find(event.DestinationIP) != nil || e.Find(event.DNSQuestionName) != nil
	return hasOtherTarget && strings.Contains(e.Text(event.EventCategory), "network")
}

// AccountOf returns the account that acted or was used in an event, or "" if the event does not say.
func AccountOf(e *event.Event) string {
	// Prefer the Windows fields, which give a process's account together with its domain. For a process that runs as
	// SYSTEM, user.name holds the machine's account instead.
	name := cmp.Or(e.TextOf("winlog.event_data.User"), e.TextOf("winlog.event_data.SourceUser"), e.Text(event.UserName))
	name = cmp.Or(name, nameOfLinuxUser(e))
	if name == "" {
		return ""
	}
	host := cmp.Or(HostOf(e), e.Text(event.ObserverHostname))
	// host owns the account if that is built in or has no domain. For a login seen in traffic, this is the server.
	if e.Class == event.ClassTraffic {
		host = cmp.Or(e.Text(event.SMBNtlmsspServer), e.Text(event.DestinationIP))
	}
	return Account(name, e.Text(event.UserDomain), host)
}

// nameOfLinuxUser returns a name for the account of a process that an audit log gives only by its number.
func nameOfLinuxUser(e *event.Event) string {
	if e.Find(event.ProcessExecutable) == nil || e.Kind != "auditd" && e.Kind != kindAgent {
		return ""
	}
	switch id := e.Text(event.UserID); id {
	case "":
		return ""
	case "0":
		return "root"
	default:
		return "uid " + id
	}
}
