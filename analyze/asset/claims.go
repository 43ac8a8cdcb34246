package asset

import (
	"bytes"
	"hash/maphash"
	"net/netip"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// ClaimsWaiting returns a channel that receives when there are claims to drain.
func (l *Listener) ClaimsWaiting() <-chan struct{} { return l.wakeClaims }

// DrainClaims returns and clears the queued claims, which tie the site's addresses to names and hardware addresses.
func (l *Listener) DrainClaims() []hostmap.Claim {
	l.mu.Lock()
	defer l.mu.Unlock()
	claims := l.claims
	l.claims = nil
	return claims
}

// addTrafficClaims records the names that a transaction shows. Failed logins are ignored, because anybody can attempt a
// login under any name.
func (l *Listener) addTrafficClaims(e *event.Event, summary *eventSummary) {
	switch e.Kind {
	case event.KindFlow:
		// A forged address gets no reply that its sender could acknowledge.
		if summary.hasClientMAC && summary.client.Is6() && l.inside(summary.client) && summary.completedExchange(e) {
			l.addNetworkCard(e, summary.client)
		}
	case "dhcp":
		l.addDHCPMessage(e)
	case "krb5":
		l.addMachineAccount(e, summary.client)
	case "smb":
		if string(e.FindRaw(event.SMBStatusCode)) == "0x0" {
			l.addName(e, hostmap.SourceNTLM, summary.client, e.FindRaw(event.SMBNtlmsspHost))
			l.addName(e, hostmap.SourceNTLM, summary.server, e.FindRaw(event.SMBNtlmsspServer))
		}
	case event.KindDNS:
		// Use only the answers of a DNS server inside the site's networks.
		if summary.serverInside {
			l.addDNSAnswer(e)
		}
	}
}

// addMachineAccount records the name of a client that has got a Kerberos ticket for a machine's account, such as PC1$.
func (l *Listener) addMachineAccount(e *event.Event, client netip.Addr) {
	account, _, _ := bytes.Cut(e.FindRaw(event.UserName), []byte("@"))
	if bytes.HasSuffix(account, []byte("$")) && string(e.FindRaw(event.EventOutcome)) == "success" {
		l.addName(e, hostmap.SourceKerberos, client, account)
	}
}

// addDNSAnswer records the name of an answer that consists of one address. Other answers describe aliases or services.
// Reverse lookups are not used, because scanners make them for whole networks.
func (l *Listener) addDNSAnswer(e *event.Event) {
	const minDots = 2 // a name with fewer is that of a domain
	var name, data []byte
	answers := 0
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; f.Name() {
		case event.DNSAnswersName:
			name = e.Raw(f)
		case event.DNSAnswersData:
			data = e.Raw(f)
			answers++
		}
	}
	recordType := string(e.FindRaw(event.DNSAnswersType))
	if answers != 1 || (recordType != "A" && recordType != "AAAA") || bytes.Count(name, []byte(".")) < minDots {
		return
	}
	if len(data) > 0 {
		l.addName(e, hostmap.SourceDNS, e.Address(e.Find(event.DNSAnswersData)), name)
	}
}

// addLogClaims records the names and addresses that a log shows for its own host, and those that a domain controller, a
// DHCP server or a VPN server logs for its clients.
func (l *Listener) addLogClaims(e *event.Event, summary *eventSummary) {
	switch string(e.FindRaw(event.EventAction)) {
	case "dhcpack", "dhcpreply":
		l.addLeaseClaim(e, e.FindAddress(event.DHCPAssignedIP))
	case "vpn_address_assigned":
		l.addVPNClaims(e, summary.client)
	}
	host := e.FindRaw(event.WinlogComputerName)
	if host == nil {
		host = e.FindRaw(event.HostName)
	}
	if bytes.IndexByte(host, '.') > 0 {
		l.addClaim(e, hostmap.SourceDomain, netip.Addr{}, maphash.Bytes(l.seed, host), func() hostmap.Claim {
			return hostmap.Claim{}.WithName(string(host))
		})
	}
	// An observer vendor marks the log of a device such as a firewall, which names hosts other than its sender.
	if e.Find(event.ObserverVendor) != nil {
		return
	}
	if rename, ok := hostmap.RenameOf(e); ok {
		l.addDistinctClaim(e, rename)
	}
	sender := e.FindAddress(event.Sender)
	l.addName(e, hostmap.SourceSender, sender, host)
	l.addName(e, hostmap.SourceLog, l.statedAddress(e, host, sender), host)

	const (
		sysmonConnection = 3
		ticketGranted    = 4768
		serviceTicket    = 4769
	)
	id := e.Find(event.WinlogEventID)
	if id == nil {
		return
	}
	switch id.Number() {
	case sysmonConnection:
		// Only for an outgoing TCP connection do all versions of Sysmon agree that the source is the local end.
		isTCP := summary.tcp || hasCustomValue(e, "winlog.event_data.Protocol", "tcp")
		if isTCP && hasCustomValue(e, "winlog.event_data.Initiated", "true") {
			l.addName(e, hostmap.SourceLog, summary.client, host)
		}
	case ticketGranted, serviceTicket:
		l.addMachineAccount(e, summary.client)
	}
}

// statedAddress returns the address that a log shipper states for the host in the field host.ip. If there are several,
// only the one that sent the log is accepted, because the others often belong to virtual networks that many hosts have.
func (l *Listener) statedAddress(e *event.Event, host []byte, sender netip.Addr) netip.Addr {
	if e.Find(event.HostIP) == nil {
		return netip.Addr{}
	}
	// If the shipper forwards the events of another host, host.ip holds the shipper's own addresses.
	shipper := e.FindRaw(event.HostHostname)
	if shipper != nil && !bytes.EqualFold(firstLabel(shipper), firstLabel(host)) {
		return netip.Addr{}
	}
	var stated netip.Addr
	count := 0
	fields := e.Fields()
	for i := range fields {
		if fields[i].Name() != event.HostIP {
			continue
		}
		address := e.Address(&fields[i]).Unmap()
		if address == sender {
			return address
		}
		if l.isHostAddress(address) {
			stated = address
			count++
		}
	}
	if count != 1 {
		return netip.Addr{}
	}
	return stated
}

// isHostAddress reports whether an address can identify a host of the site.
func (l *Listener) isHostAddress(a netip.Addr) bool { return a.IsGlobalUnicast() && l.inside(a) }

func (l *Listener) addName(e *event.Event, source hostmap.Source, a netip.Addr, name []byte) {
	if len(name) == 0 || !l.isHostAddress(a) {
		return
	}
	digest := maphash.Bytes(l.seed, name) + maphash.String(l.seed, string(source))
	l.addClaim(e, source, a, digest, func() hostmap.Claim {
		return hostmap.Claim{}.WithName(string(name))
	})
}

// addDistinctClaim queues a claim unless an equal one was made in the same second. A longer period would drop the lease
// by which a machine gets an address back soon after it has lost it.
func (l *Listener) addDistinctClaim(e *event.Event, claim hostmap.Claim) {
	claim.At = time.Time{}
	digest := maphash.Comparable(l.seed, claim) + uint64(e.When().Unix())
	l.addClaim(e, claim.Source, claim.Address, digest, func() hostmap.Claim { return claim })
}

// addClaim queues the claim that build returns, unless one with the same address and digest was recorded recently.
func (l *Listener) addClaim(
	e *event.Event, source hostmap.Source, a netip.Addr, digest uint64, build func() hostmap.Claim,
) {
	// The function below runs with l.mu held, and reports whether the queue had space for the claim.
	l.recordOnce(e, dedupKey{addr: a.As16(), digest: digest, isClaim: true}, func() bool {
		// Datagrams can be forged, so their claims may fill only half of the queue.
		limit := l.maxWaiting
		if source == hostmap.SourceDHCP || source == hostmap.SourceRequest || source == hostmap.SourceDNS {
			limit /= 2
		}
		if len(l.claims) >= limit {
			return false
		}
		claim := build()
		claim.Address = a
		claim.Source = source
		claim.At = e.When()
		l.claims = append(l.claims, claim)
		select {
		case l.wakeClaims <- struct{}{}:
		default:
		}
		return true
	})
}

func firstLabel(name []byte) []byte {
	label, _, _ := bytes.Cut(name, []byte("."))
	return label
}

// hasCustomValue reports whether the named field, which is not in the event dictionary, equals value, ignoring case.
func hasCustomValue(e *event.Event, name, value string) bool {
	fields := e.Fields()
	for i := range fields {
		if f := &fields[i]; !f.Name().Known() && e.NameOf(f) == name {
			var buffer [16]byte
			return bytes.EqualFold(e.AppendValue(buffer[:0], f), []byte(value))
		}
	}
	return false
}
