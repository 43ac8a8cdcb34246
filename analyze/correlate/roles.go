package correlate

import (
	"cmp"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
)

// Roles says which end of an alert attacks, which suffers, and how it ended. Each may be unknown: a host that looks up a malicious name is a victim, and its
// resolver is no attacker.
type Roles struct {
	Attacker, Victim alert.Side
	Outcome          alert.Outcome
}

// Private is what stands in for the home network where that is not known.
func Private(a netip.Addr) bool { return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() }

// scene is what is known of an alert's ends.
type scene struct {
	*alert.Alert
	nature
	client alert.Side // opened the connection
	inside alert.Side // the only end whose address is the site's own
	own    alert.Side // that, or else the one that the rule takes for the site's own
}

// RolesOf decides the roles of an alert. What its detector says comes first; then what kind of activity the rule describes, who opened the connection, and
// which end is the site's own. inside tells the site's own addresses; nil stands for [Private].
func RolesOf(a *alert.Alert, inside func(netip.Addr) bool) Roles {
	if inside == nil {
		inside = Private
	}
	s := scene{Alert: a, nature: natureOf(a), client: cmp.Or(a.Client, clientOf(a))}
	own := func(end netip.AddrPort) bool { return end.IsValid() && inside(end.Addr().Unmap()) }
	switch src, dst := own(a.Src), own(a.Dst); {
	case src && !dst:
		s.inside = alert.SideSource
	case dst && !src:
		s.inside = alert.SideDestination
	}
	if s.own = cmp.Or(s.inside, a.Home); s.own == alert.SideUnknown && s.inbound {
		s.own = alert.SideDestination
	}

	r := Roles{Victim: cmp.Or(a.Target, s.victim())}
	if s.reaction {
		r.Victim = alert.SideSource
	}
	if !s.bystander(r.Victim) {
		r.Attacker = r.Victim.Other()
	}
	r.Outcome = cmp.Or(a.Outcome, alert.ParseOutcome(a.Metadata[alert.LabelOutcome]...), s.outcome(r))
	if !a.End(r.Attacker).IsValid() {
		r.Attacker = alert.SideUnknown
	}
	if !a.End(r.Victim).IsValid() {
		r.Victim = alert.SideUnknown
	}
	return r
}

// Ports below the first belong to services, ports from the second on to clients.
const servicePorts, clientPorts = 1024, 32768

// adminPorts are those of DCERPC, SMB, RDP and WinRM.
var adminPorts = []uint16{135, 139, 445, 3389, 5985, 5986}

// clientOf tells the client of an alert that does not say. The source of an event is its client; that of a packet may be either end.
func clientOf(a *alert.Alert) alert.Side {
	serves := func(port, other uint16) bool {
		return port != 0 && (port < servicePorts && other >= servicePorts || port < clientPorts && other >= clientPorts)
	}
	switch src, dst := a.Src.Port(), a.Dst.Port(); {
	case a.Detector != alert.Signature && a.Detector != alert.Intel && a.Detector != alert.YARA, serves(dst, src):
		return alert.SideSource
	case serves(src, dst):
		return alert.SideDestination
	}
	return alert.SideUnknown
}

// victim returns the side that suffers, also where the alert has no address for it.
func (s *scene) victim() alert.Side {
	const src, dst = alert.SideSource, alert.SideDestination
	if listed := s.listed(); listed != alert.SideUnknown {
		return listed.Other()
	}
	if !s.Src.IsValid() || !s.Dst.IsValid() {
		return s.victimOfOneEnd()
	}
	switch s.activity {
	case attacking:
		if s.client == dst { // a response: the server's reaction to an attack, or an attack on its client
			return cmp.Or(s.own, s.aim.of(s.client))
		}
		if s.client == alert.SideUnknown && s.own == src && s.output {
			return src
		}
		return dst
	case luring:
		return cmp.Or(s.own, s.client)
	case controlling:
		if s.Detector == alert.Intel && s.inside == dst && s.Dst.Port() == dnsPort { // an outside address asks the site's name server
			return alert.SideUnknown
		}
		if s.own == alert.SideUnknown && slices.Contains(adminPorts, s.Dst.Port()) { // an intruder's tool on its way to the next host
			return dst
		}
		return cmp.Or(s.own, s.aim.of(s.client), s.client)
	case intruding:
		if s.Detector != alert.Signature && s.inside == alert.SideUnknown {
			return dst
		}
		if s.own == alert.SideUnknown && s.output {
			return src
		}
		return cmp.Or(s.own, s.aim.of(s.client), s.responder())
	case delivering:
		if s.Detector == alert.YARA { // its alerts go the way of the file
			return cmp.Or(s.inside, dst)
		}
		return s.inside
	case unclear:
		if s.inside == dst && s.client == src {
			return dst
		}
	}
	return alert.SideUnknown
}

// victimOfOneEnd judges a log line: it names a client, or the host that it is about.
func (s *scene) victimOfOneEnd() alert.Side {
	switch {
	case s.activity == harmless, s.activity == unclear && (!s.Src.IsValid() || s.inside == alert.SideSource):
		return alert.SideUnknown
	case s.activity == controlling || s.activity == luring:
		if s.Src.IsValid() && s.inside == alert.SideUnknown && s.Detector == alert.Intel { // a visitor of the host that wrote the log
			return alert.SideUnknown
		}
		if s.Src.IsValid() || s.inside == alert.SideUnknown { // the caller, or whom a host without address has called
			return alert.SideSource
		}
	}
	return alert.SideDestination
}

// responder is the source when that is a server whose answer shows a success.
func (s *scene) responder() alert.Side {
	if s.client == alert.SideDestination && s.success {
		return alert.SideSource
	}
	return alert.SideUnknown
}

// listed returns the end that an indicator names.
func (s *scene) listed() alert.Side {
	if s.Detector != alert.Intel {
		return alert.SideUnknown
	}
	for _, side := range [...]alert.Side{alert.SideSource, alert.SideDestination} {
		if end := s.End(side); end.IsValid() && names(s.Indicator, end.Addr().Unmap()) {
			return side
		}
	}
	return alert.SideUnknown
}

// bystander tells that the end opposite the victim is no attacker: a resolver, a broadcast, or the receiver of a file that the victim sends.
func (s *scene) bystander(victim alert.Side) bool {
	other := s.End(victim.Other())
	switch at := other.Addr().Unmap(); {
	case s.listed() != alert.SideUnknown:
		return false
	case at.IsMulticast(), at.IsUnspecified(), at == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
		return true
	case s.Detector == alert.YARA && victim == alert.SideSource:
		return true
	}
	notDNS := s.Proto == "TCP" && s.Detector == alert.Signature && s.AppProto != "dns" // shells use port 53 because firewalls let it out
	return other.Port() == dnsPort && !notDNS || s.AppProto == "dns" && s.client == victim
}

func (s *scene) outcome(r Roles) alert.Outcome {
	sent := r.Victim == alert.SideSource // what matched came from the victim
	switch {
	case r.Victim == alert.SideUnknown || s.activity == harmless:
		return ""
	case s.Detector == detectorDecoy:
		return alert.OutcomeAttempt
	case s.failure, s.refusal && sent:
		return alert.OutcomeFailed
	case s.Detector != alert.Signature: // an event or an indicator shows a contact, not how it went
		if s.activity == attacking || s.activity == controlling && s.client == r.Attacker {
			return alert.OutcomeAttempt
		}
		return ""
	case s.activity == attacking && s.Refused() && !s.blind && r.Victim != s.client:
		return alert.OutcomeFailed
	case sent && s.vague, r.Attacker == alert.SideUnknown: // anybody may look a name up
		return ""
	case sent && (s.success || s.activity == controlling || s.activity == intruding || s.output):
		return alert.OutcomeSucceeded
	}
	return alert.OutcomeAttempt
}

// AwaitsResponse tells whether the status of a response that is still to come may change the outcome of an alert.
func AwaitsResponse(a *alert.Alert) bool {
	if a.Detector != alert.Signature || a.AppProto != "http" || a.Client != alert.SideSource || a.Status != 0 || a.Outcome != "" || a.Target == alert.SideSource {
		return false
	}
	n := natureOf(a)
	return n.activity == attacking && !n.blind
}
