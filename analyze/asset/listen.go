package asset

import (
	"bytes"
	"cmp"
	"hash/maphash"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
)

const (
	waitingMax = 20_000           // by default: sightings between two calls of Drain, and as many outsiders
	slots      = 1 << 17          // of what was heard lately
	again      = 20 * time.Minute // the same thing is worth a sighting once in this time
)

// Listener makes sightings of events. An event that says nothing new costs no lock and no memory.
type Listener struct {
	inside func(netip.Addr) bool
	seed   maphash.Seed
	heard  func() *[slots]atomic.Uint64
	wake   chan struct{}
	shed   atomic.Uint64

	mu        sync.Mutex
	most      int
	sightings []Sighting
	outsiders map[netip.Addr]time.Time
}

// NewListener returns a Listener. Besides what inside says, addresses in a zone are the site's.
func NewListener(inside func(netip.Addr) bool) *Listener {
	return &Listener{
		inside: inside, most: waitingMax, seed: maphash.MakeSeed(), wake: make(chan struct{}, 1), outsiders: map[netip.Addr]time.Time{},
		heard: sync.OnceValue(func() *[slots]atomic.Uint64 { return new([slots]atomic.Uint64) }),
	}
}

// Waiting receives when there is something to drain.
func (l *Listener) Waiting() <-chan struct{} { return l.wake }

// Shed counts what found no room. It is heard again when it happens again.
func (l *Listener) Shed() uint64 { return l.shed.Load() }

// Limit sets how many sightings, and how many outsiders, may wait for Drain; 0 is the default.
func (l *Listener) Limit(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.most = cmp.Or(n, waitingMax)
}

// Held tells how many sightings or outsiders wait, whichever are more, and what Shed does.
func (l *Listener) Held() (waiting int64, shed uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return int64(max(len(l.sightings), len(l.outsiders))), l.Shed()
}

// Drain hands out what has gathered: sightings, and when addresses outside had to do with the site.
func (l *Listener) Drain() (sightings []Sighting, outsiders map[netip.Addr]time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sightings, outsiders = l.sightings, l.outsiders
	l.sightings, l.outsiders = nil, map[netip.Addr]time.Time{}
	return sightings, outsiders
}

// glance is what one pass over an event's fields gives.
type glance struct {
	client, server         netip.Addr
	clientIn, serverIn     bool
	clientSays, serverSays uint64 // digests
	port                   uint16
	protocol               []byte
	tcp, accepted, replied bool
}

func (l *Listener) glance(e *event.Event) (g glance) {
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; f.Name() {
		case event.SourceIP:
			g.client = e.Address(f).Unmap()
		case event.DestinationIP:
			g.server = e.Address(f).Unmap()
		case event.ObserverIngressZone, event.ObserverEgressZone:
			ours := e.Class == event.ClassTraffic // a firewall's log has zones of its own, and "untrust" among them
			g.clientIn = g.clientIn || ours && f.Name() == event.ObserverIngressZone
			g.serverIn = g.serverIn || ours && f.Name() == event.ObserverEgressZone
		case event.DestinationPort:
			g.port = uint16(f.Number())
		case event.NetworkTransport:
			g.tcp = string(e.Raw(f)) == "tcp"
		case event.NetworkProtocol:
			g.protocol = e.Raw(f)
		case event.FlowTCPFlagsServer:
			g.accepted = bytes.IndexByte(e.Raw(f), 'S') >= 0
		case event.DestinationPackets:
			g.replied = f.Number() > 0
		case event.UserAgentOriginal, event.TLSClientJA3, event.SSHClientHASSHHash, event.SMBNtlmsspHost, event.SMBRequestNativeOS, event.RDPClientClientName:
			g.clientSays += maphash.Bytes(l.seed, e.Raw(f))
		case event.HTTPResponseServer, event.SSHServerSoftwareVersion, event.SSHServerHASSHHash, event.DBServerVersion, event.SMBResponseNativeOS, event.TLSServerHashSHA1:
			g.serverSays += maphash.Bytes(l.seed, e.Raw(f))
		}
	}
	g.clientIn = unicast(g.client) && (g.clientIn || l.inside(g.client))
	g.serverIn = unicast(g.server) && (g.serverIn || l.inside(g.server))
	return g
}

func unicast(a netip.Addr) bool { return a.IsGlobalUnicast() || a.IsLoopback() }

// serves tells whether the server has shown a service. To be asked is not enough, or every scanner would fill the network with machines.
func (g *glance) serves(e *event.Event) bool {
	const ephemeral = 32768
	switch string(g.protocol) {
	case "ftp-data", "ftp_data":
		return false
	case "", "dcerpc":
		if g.port >= ephemeral {
			return false
		}
	}
	if e.Kind != event.KindFlow {
		return g.tcp && e.Kind == string(g.protocol) // a transaction is read from a session that was accepted
	}
	return g.accepted || !g.tcp && g.replied && g.protocol != nil && g.port < ephemeral
}

// fact is what is the same in events that say the same.
type fact struct {
	of, with [16]byte
	says     uint64
	port     uint64
	period   int64
	tcp      bool
}

// once calls keep, with the lock held, unless the fact was heard lately. keep says whether there was room.
func (l *Listener) once(e *event.Event, f fact, keep func() bool) {
	f.period = e.Time / int64(again)
	sum := maphash.Comparable(l.seed, f)
	slot := &l.heard()[sum%slots]
	if slot.Load() == sum {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !keep() {
		l.shed.Add(1)
		return
	}
	slot.Store(sum)
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

func (l *Listener) sight(e *event.Event, a netip.Addr, f fact, read func() Sighting) {
	f.of = a.As16()
	l.once(e, f, func() bool {
		if len(l.sightings) >= l.most || !f.tcp && len(l.sightings) >= l.most/2 { // forged datagrams leave room
			return false
		}
		s := read()
		s.Addr, s.At, s.Source, s.UDPOnly = a, e.When(), Traffic, !f.tcp
		l.sightings = append(l.sightings, s)
		return true
	})
}

func (l *Listener) outsider(e *event.Event, a netip.Addr) {
	l.once(e, fact{with: a.As16()}, func() bool {
		first, known := l.outsiders[a]
		room := known || len(l.outsiders) < l.most
		if room && (!known || e.When().Before(first)) {
			l.outsiders[a] = e.When()
		}
		return room
	})
}

// Event looks at an event and keeps nothing of its memory. Logs tell of outsiders only: what they say of a machine is hearsay.
func (l *Listener) Event(e *event.Event) {
	g := l.glance(e)
	switch {
	case !g.clientIn && unicast(g.client) && (g.serverIn || !g.server.IsValid()):
		l.outsider(e, g.client)
	case g.clientIn && !g.serverIn && unicast(g.server):
		l.outsider(e, g.server)
	}
	if e.Class != event.ClassTraffic {
		return
	}
	switch e.Kind {
	case "dhcp":
		l.lease(e)
	case "mdns":
		if name := announced(e, g.client); name != "" && g.clientIn {
			l.sight(e, g.client, fact{says: maphash.String(l.seed, name)}, func() Sighting { return Sighting{Names: []string{name}} })
		}
	}
	if g.clientIn && (g.protocol != nil || g.replied && (!g.tcp || acknowledged(e))) {
		l.sight(e, g.client, fact{says: g.clientSays, tcp: g.tcp}, func() Sighting { return asClient(e) })
	}
	if g.serverIn && g.port != 0 && g.serves(e) {
		f := fact{port: uint64(g.port), says: g.serverSays + maphash.Bytes(l.seed, g.protocol), tcp: g.tcp}
		if !g.fromInternet() {
			f.with = g.client.As16()
		}
		l.sight(e, g.server, f, func() Sighting { return asServer(e, &g) })
	}
}

// acknowledged tells that a client has gone on after its SYN, which one with a forged address cannot.
func acknowledged(e *event.Event) bool {
	f := e.Find(event.FlowTCPFlagsClient)
	return f == nil || bytes.IndexByte(e.Raw(f), 'A') >= 0
}

func (g *glance) fromInternet() bool {
	shared := g.client.Is4() && g.client.As4()[0] == 100 && g.client.As4()[1]>>6 == 1 // RFC 6598: clouds check health from there
	return !g.clientIn && g.client.IsGlobalUnicast() && !g.client.IsPrivate() && !shared
}

func labelled(kind, value string) string {
	if value == "" {
		return ""
	}
	return tidy(kind + ":" + value)
}

func hostName(text string) string { return strings.ToLower(strings.TrimSuffix(tidy(text), ".local")) }

func asClient(e *event.Event) Sighting {
	return Sighting{
		Zone:   e.Text(event.ObserverIngressZone),
		Names:  []string{hostName(cmp.Or(e.Text(event.SMBNtlmsspHost), e.Text(event.RDPClientClientName)))},
		OS:     SystemOf(tidy(cmp.Or(e.Text(event.SMBRequestNativeOS), e.Text(event.UserAgentOriginal), e.Text(event.SSHClientComments)))),
		Prints: []string{cmp.Or(labelled("ja3", e.Text(event.TLSClientJA3)), labelled("hassh", e.Text(event.SSHClientHASSHHash)))},
	}
}

func asServer(e *event.Event, g *glance) Sighting {
	says := cmp.Or(e.Text(event.SSHServerSoftwareVersion), e.Text(event.DBServerVersion), e.Text(event.SMBResponseNativeLm))
	switch {
	case strings.HasPrefix(e.Text(event.URLOriginal), "/"): // a proxy passes on what others call themselves
		says = e.Text(event.HTTPResponseServer)
	case strings.HasPrefix(e.Text(event.FTPCompletionCode), "220"):
		says = e.Text(event.FTPReply)
	}
	service := Recognise(tidy(string(g.protocol)), says)
	service.Port, service.Transport, service.Print = g.port, "udp", labelled("hassh", e.Text(event.SSHServerHASSHHash))
	if g.tcp {
		service.Transport = "tcp"
	}
	if g.fromInternet() {
		service.Exposed = e.When()
	} else {
		service.Clients = []netip.Addr{g.client}
	}
	s := Sighting{Zone: e.Text(event.ObserverEgressZone), OS: cmp.Or(tidy(e.Text(event.SMBResponseNativeOS)), SystemOf(tidy(says+e.Text(event.SSHServerComments))))}
	switch asked := hostName(e.Text(event.TLSClientServerName)); {
	case asked == "": // the certificate that a scan gets too
		service.Print = cmp.Or(service.Print, labelled("cert", strings.ReplaceAll(e.Text(event.TLSServerHashSHA1), ":", "")))
	case g.clientIn && e.Text(event.TLSEstablished) == "true": // strangers ask for any name
		s.Names = []string{asked}
	}
	s.Services = []OpenPort{service}
	return s
}

// lease reads DHCP. The request has the machine's name; it counts once it has chosen a server's offer or renews its own address, for else it may be refused.
func (l *Listener) lease(e *event.Event) {
	field := event.DHCPClientIP
	switch kind := e.Text(event.DHCPDHCPType); {
	case kind == "ack":
		field = event.DHCPAssignedIP
	case kind != "request":
		return
	case e.Find(event.DHCPServerID) != nil:
		field = event.DHCPRequestedIP
	}
	a, err := netip.ParseAddr(e.Text(field))
	mark := labelled("mac", e.Text(event.DHCPClientMAC))
	if err != nil || mark == "" || !unicast(a) || !l.inside(a) {
		return
	}
	l.sight(e, a, fact{says: maphash.String(l.seed, mark+e.Text(event.DHCPID)) + uint64(field)}, func() Sighting {
		return Sighting{
			Mark: mark, Leased: true, Names: []string{hostName(e.Text(event.DHCPHostname))},
			OS: SystemOf(e.Text(event.DHCPVendorClassIdentifier)), Prints: []string{labelled("dhcp", e.Text(event.DHCPParams))},
		}
	})
}

// announced returns the name that a machine gives its own address by mDNS.
func announced(e *event.Event, own netip.Addr) string {
	var names, data []string
	for _, f := range e.Fields() {
		switch f.Name() {
		case event.DNSAnswersName:
			names = append(names, string(e.Raw(&f)))
		case event.DNSAnswersData:
			data = append(data, string(e.Raw(&f)))
		}
	}
	if i := slices.Index(data, own.String()); i >= 0 && i < len(names) {
		return hostName(names[i])
	}
	return ""
}
