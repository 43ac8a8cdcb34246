package correlate

import (
	"cmp"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
)

// Roles says which end of an alert is the attacker and which is the victim, and gives the outcome. The two ends, or
// sides, of an alert are its source and its destination.
//
// Each field may be unknown. For example, a host that looks up a malicious name is a victim, but its resolver is not an
// attacker.
type Roles struct {
	Attacker, Victim alert.Side
	Outcome          alert.Outcome
}

// Private reports whether a is a private, loopback or link-local address. Such addresses count as internal when the
// site's own networks are not known.
func Private(a netip.Addr) bool { return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() }

// roleContext holds the facts from which the roles of an alert's two ends are decided.
//
// The embedded ruleTraits describes the alert's rule. activity is the kind of activity that the rule detects, and
// victimRole indicates whether its victims are clients or servers. matchesOutput means that the rule matches data that a
// victim sends, and inbound that it matches data that a victim receives. onlyHint means that a match proves no
// compromise. success and failure mean that the rule names the outcome. refusal means that it matches a response that
// refuses the request.
type roleContext struct {
	*alert.Alert
	ruleTraits
	clientSide   alert.Side // the end that opened the connection
	internalSide alert.Side // the end with an internal address, if exactly one has
	homeSide     alert.Side // internalSide if that is known, or else the end that the rule treats as the home network
}

// RolesOf decides the roles of an alert. Roles set by the detector take precedence. Otherwise it considers the rule's
// kind of activity, which end opened the connection, and which end is internal. isOwnAddress reports whether an address
// is the site's own; nil means [Private].
func RolesOf(a *alert.Alert, isOwnAddress func(netip.Addr) bool) Roles {
	if isOwnAddress == nil {
		isOwnAddress = Private
	}
	c := roleContext{Alert: a, ruleTraits: traitsOf(a), clientSide: cmp.Or(a.Client, clientOf(a))}
	isInternal := func(end netip.AddrPort) bool { return end.IsValid() && isOwnAddress(end.Addr().Unmap()) }
	if isMailMatch(a) {
		return rolesOfMail(a, isInternal)
	}
	switch srcInternal, dstInternal := isInternal(a.Src), isInternal(a.Dst); {
	case srcInternal && !dstInternal:
		c.internalSide = alert.SideSource
	case dstInternal && !srcInternal:
		c.internalSide = alert.SideDestination
	}
	c.homeSide = cmp.Or(c.internalSide, a.Home)
	if c.homeSide == alert.SideUnknown && c.inbound {
		c.homeSide = alert.SideDestination
	}

	r := Roles{Victim: cmp.Or(a.Target, c.victim())}
	// The rule matches a server's reaction to an exploit, so the sender is the victim. This overrides even the alert's
	// Target, which for such a rule is often the target of the exploit and not of the matched packet.
	if c.matchesReaction {
		r.Victim = alert.SideSource
	}
	// A host's own log shows one of its programs calling out. The server of the site that it calls has done nothing.
	isOwnCall := a.Detector == alert.Sigma && a.Target == alert.SideSource && isInternal(a.Dst)
	if c.activity != harmless && !isOwnCall && !c.isOtherEndBystander(r.Victim) {
		r.Attacker = r.Victim.Other()
	}
	r.Outcome = cmp.Or(a.Outcome, alert.ParseOutcome(a.Metadata[alert.LabelOutcome]...), c.outcome(r))
	// An end without an address gets no role.
	if !a.End(r.Attacker).IsValid() {
		r.Attacker = alert.SideUnknown
	}
	if !a.End(r.Victim).IsValid() {
		r.Victim = alert.SideUnknown
	}
	return r
}

// Ports below servicePortLimit belong to services, and ports from firstEphemeralPort on to clients.
const servicePortLimit, firstEphemeralPort = 1024, 32768

// adminPorts are those of DCERPC, SMB, RDP and WinRM.
var adminPorts = []uint16{135, 139, 445, 3389, 5985, 5986}

// clientOf infers the client of an alert that does not name one. For an alert about an event, such as a log line, the
// source is the client. An alert about a packet may have the client at either end, so the ports decide.
func clientOf(a *alert.Alert) alert.Side {
	if a.Detector != alert.Signature && a.Detector != alert.Intel && a.Detector != alert.YARA {
		return alert.SideSource
	}
	return ClientByPorts(a)
}

// ClientByPorts returns the end of an alert whose port is that of a client, if the other end has that of a server.
func ClientByPorts(a *alert.Alert) alert.Side {
	isServerPort := func(port, other uint16) bool {
		onlyServicePort := port < servicePortLimit && other >= servicePortLimit
		onlyOtherEphemeral := port < firstEphemeralPort && other >= firstEphemeralPort
		return port != 0 && (onlyServicePort || onlyOtherEphemeral)
	}
	switch srcPort, dstPort := a.Src.Port(), a.Dst.Port(); {
	case isServerPort(dstPort, srcPort):
		return alert.SideSource
	case isServerPort(srcPort, dstPort):
		return alert.SideDestination
	}
	return alert.SideUnknown
}

// victim returns the victim's side, even if the alert has no address for it. The decision depends on the kind of
// activity that the rule detects. Each cmp.Or lists its evidence from strongest to weakest. victimRole.side returns the
// side at which the rule expects its victims, given the side of the client.
func (c *roleContext) victim() alert.Side {
	const src, dst = alert.SideSource, alert.SideDestination
	// If one end matches a threat indicator, the other end is the victim.
	if maliciousSide := c.indicatorSide(); maliciousSide != alert.SideUnknown {
		return maliciousSide.Other()
	}
	if !c.Src.IsValid() || !c.Dst.IsValid() {
		return c.victimOfOneEnd()
	}
	switch c.activity {
	case attacking: // scans and exploits
		// The matched data goes to the client, so it is a response. It is either the server's reaction to an attack, or
		// an attack on the client.
		if c.clientSide == dst {
			return cmp.Or(c.homeSide, c.victimRole.side(c.clientSide))
		}
		// The rule matches data that a victim sends, and the data comes from the home network.
		if c.clientSide == alert.SideUnknown && c.homeSide == src && c.matchesOutput {
			return src
		}
		return dst
	case luring: // phishing and exploit kits
		return cmp.Or(c.homeSide, c.clientSide)
	case controlling: // a compromised host talks to its controller
		// An outside address that queries the site's name server does not show a victim.
		if c.Detector == alert.Intel && c.internalSide == dst && c.Dst.Port() == dnsPort {
			return alert.SideUnknown
		}
		// A connection to an administration port is lateral movement by an intruder's tool.
		if c.homeSide == alert.SideUnknown && slices.Contains(adminPorts, c.Dst.Port()) {
			return dst
		}
		return cmp.Or(c.homeSide, c.victimRole.side(c.clientSide), c.clientSide)
	case intruding: // an intruder's commands and their output, or exfiltration
		// Without a signature match or an internal end to go by, the destination is taken as the victim.
		if c.Detector != alert.Signature && c.internalSide == alert.SideUnknown {
			return dst
		}
		if c.homeSide == alert.SideUnknown && c.matchesOutput {
			return src
		}
		return cmp.Or(c.homeSide, c.victimRole.side(c.clientSide), c.successfulResponder())
	case delivering: // a malicious file
		if c.Detector == alert.YARA { // the source of a YARA alert is the file's sender
			return cmp.Or(c.internalSide, dst)
		}
		return c.internalSide
	case unknownActivity: // suspicious, but of no known kind
		if c.internalSide == dst && c.clientSide == src {
			return dst
		}
	}
	return alert.SideUnknown
}

// victimOfOneEnd returns the victim of an alert that has only one address. Such an alert comes from a log line, and the
// address is either that of a client or that of the host that the line is about. The victim is the destination, unless
// one of the cases below returns another result.
func (c *roleContext) victimOfOneEnd() alert.Side {
	switch {
	case c.activity == harmless:
		return alert.SideUnknown
	case c.activity == unknownActivity:
		// Activity of no known kind has a victim only if it comes from an outside address.
		if !c.Src.IsValid() || c.internalSide == alert.SideSource {
			return alert.SideUnknown
		}
	case c.activity == controlling || c.activity == luring:
		// A threat indicator has matched an outside source address. That address is merely a client of the host that
		// wrote the log, so there is no victim.
		if c.Src.IsValid() && c.internalSide == alert.SideUnknown && c.Detector == alert.Intel {
			return alert.SideUnknown
		}
		// The victim is the host that opens the connection, which is the source. The exception is an alert whose only
		// address is an internal destination.
		if c.Src.IsValid() || c.internalSide == alert.SideUnknown {
			return alert.SideSource
		}
	}
	return alert.SideDestination
}

// successfulResponder returns SideSource if the matched data is a server's response that shows a successful attack, and
// SideUnknown otherwise.
func (c *roleContext) successfulResponder() alert.Side {
	if c.clientSide == alert.SideDestination && c.success {
		return alert.SideSource
	}
	return alert.SideUnknown
}

// indicatorSide returns the end whose address matches the alert's threat indicator.
func (c *roleContext) indicatorSide() alert.Side {
	if c.Detector != alert.Intel {
		return alert.SideUnknown
	}
	for _, side := range [...]alert.Side{alert.SideSource, alert.SideDestination} {
		if end := c.End(side); end.IsValid() && indicatorMatches(c.Indicator, end.Addr().Unmap()) {
			return side
		}
	}
	return alert.SideUnknown
}

// isOtherEndBystander reports whether the end opposite the victim is not an attacker: a resolver, a forward proxy, a
// broadcast address, or the receiver of a file that the victim sends.
func (c *roleContext) isOtherEndBystander(victim alert.Side) bool {
	other := c.End(victim.Other())
	switch otherAddr := other.Addr().Unmap(); {
	// An address that matches a threat indicator is malicious, and never a bystander.
	case c.indicatorSide() != alert.SideUnknown:
		return false
	case otherAddr.IsMulticast(), otherAddr.IsUnspecified(), otherAddr == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
		return true
	case c.Detector == alert.YARA && victim == alert.SideSource:
		return true
	case c.Via.ServerIsProxy && victim == cmp.Or(c.Client, alert.SideSource):
		return true
	}
	// TCP traffic to port 53 need not be DNS: remote shells use that port because firewalls let it out.
	notDNS := c.Proto == "TCP" && c.Detector == alert.Signature && c.AppProto != "dns"
	otherHasResolverPort := other.Port() == dnsPort && !notDNS
	victimIsDNSClient := c.AppProto == "dns" && c.clientSide == victim
	return otherHasResolverPort || victimIsDNSClient
}

// outcome infers whether the attack was only attempted, failed or succeeded. It returns "" if the alert does not show
// this.
func (c *roleContext) outcome(r Roles) alert.Outcome {
	fromVictim := r.Victim == alert.SideSource // the matched data came from the victim
	switch {
	case r.Victim == alert.SideUnknown || c.activity == harmless:
		return ""
	case c.Detector == detectorHoneypot:
		return alert.OutcomeAttempt
	case c.failure, c.refusal && fromVictim:
		return alert.OutcomeFailed
	case c.Detector != alert.Signature: // an event or an indicator shows a contact, not its outcome
		controllerConnects := c.activity == controlling && c.clientSide == r.Attacker
		if c.activity == attacking || controllerConnects {
			return alert.OutcomeAttempt
		}
		return ""
	// The server refused the request, and the exploit is not a blind one, which may work regardless of the response.
	case c.activity == attacking && c.Refused() && !c.blindExploit && r.Victim != c.clientSide,
		c.Refused() && DrivesWebShell(c.Alert):
		return alert.OutcomeFailed
	case fromVictim && c.onlyHint, r.Attacker == alert.SideUnknown:
		// a hint proves nothing, and neither does traffic without an attacker, such as a DNS lookup
		return ""
	case fromVictim && (c.success || c.activity == controlling || c.activity == intruding || c.matchesOutput):
		return alert.OutcomeSucceeded
	}
	return alert.OutcomeAttempt
}

const statusOK = 200

// AwaitsResponse reports whether a pending HTTP response may change the outcome of an alert. That is so
// for a signature alert about an attack in a request, if the attack fails when the server refuses the request.
func AwaitsResponse(a *alert.Alert) bool {
	if a.Detector != alert.Signature || a.AppProto != "http" || a.Client != alert.SideSource ||
		a.Outcome != "" || a.Target == alert.SideSource {
		return false
	}
	// The status is often known when the request is inspected. Only the body shows whether a web shell has answered.
	if a.Status != 0 {
		return a.Status == statusOK && DrivesWebShell(a)
	}
	traits := traitsOf(a)
	return traits.activity == attacking && !traits.blindExploit || DrivesWebShell(a)
}

// DrivesWebShell reports whether an alert is about a command that a client sends to a web shell. The rule's labels show
// this: the web shell technique, at the attack stage Foothold (persistence). Only the response shows whether the web
// shell exists.
func DrivesWebShell(a *alert.Alert) bool {
	return a.Client == alert.SideSource && slices.Contains(a.Metadata[LabelStage], string(Foothold)) &&
		slices.Contains(a.Metadata[LabelTechnique], techniqueWebShell)
}
