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

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

const (
	defaultMaxWaiting = 20_000           // sightings between two calls of Drain, and as many external addresses
	dedupSlots        = 1 << 17          // size of the table of recently seen keys
	dedupPeriod       = 20 * time.Minute // identical observations give one sighting in this period
)

// Listener turns events into sightings, which are observations of a machine at an address. An event with no new
// information takes no lock and allocates nothing.
//
// It also collects claims, which are observations that an address belongs to a host name or a machine identifier.
type Listener struct {
	inside     func(netip.Addr) bool
	seed       maphash.Seed
	dedupTable func() *[dedupSlots]atomic.Uint64
	wake       chan struct{}
	wakeClaims chan struct{}
	dropped    atomic.Uint64

	mu         sync.Mutex
	maxWaiting int
	sightings  []Sighting
	external   map[netip.Addr]time.Time
	claims     []hostmap.Claim
}

// NewListener returns a Listener. An address belongs to the site if inside returns true for it, or if a traffic event
// assigns it to one of the site's network zones.
func NewListener(inside func(netip.Addr) bool) *Listener {
	return &Listener{
		inside:     inside,
		maxWaiting: defaultMaxWaiting,
		seed:       maphash.MakeSeed(),
		wake:       make(chan struct{}, 1),
		wakeClaims: make(chan struct{}, 1),
		external:   map[netip.Addr]time.Time{},
		dedupTable: sync.OnceValue(func() *[dedupSlots]atomic.Uint64 { return new([dedupSlots]atomic.Uint64) }),
	}
}

// Waiting returns a channel that receives when there is something to drain.
func (l *Listener) Waiting() <-chan struct{} { return l.wake }

// Shed returns the number of observations dropped because the queue was full. A dropped one is recorded when it recurs.
func (l *Listener) Shed() uint64 { return l.dropped.Load() }

// Limit sets how many sightings, and how many external addresses, may wait for Drain; 0 selects the default.
func (l *Listener) Limit(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.maxWaiting = cmp.Or(n, defaultMaxWaiting)
}

// QueueStats returns the number of waiting sightings or external addresses, whichever is larger, and the value of Shed.
func (l *Listener) QueueStats() (waiting int64, shed uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return int64(max(len(l.sightings), len(l.external))), l.Shed()
}

// Drain returns and clears the queued sightings, and the external addresses that communicated with the site, each with
// the time when it was first seen.
func (l *Listener) Drain() (sightings []Sighting, external map[netip.Addr]time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sightings = l.sightings
	external = l.external
	l.sightings = nil
	l.external = map[netip.Addr]time.Time{}
	return sightings, external
}

// eventSummary holds the values collected in one pass over an event's fields.
type eventSummary struct {
	client, server             netip.Addr
	clientInside, serverInside bool
	clientDigest, serverDigest uint64 // hashes of the identifying fields
	port                       uint16
	protocol                   []byte
	// accepted means that the server sent a SYN. replied means that the server sent any packet.
	tcp, accepted, replied bool
	hasClientMAC           bool
}

func (l *Listener) summarize(e *event.Event) (summary eventSummary) {
	fields := e.Fields()
	for i := range fields {
		switch f := &fields[i]; f.Name() {
		case event.SourceIP:
			summary.client = e.Address(f).Unmap()
		case event.DestinationIP:
			summary.server = e.Address(f).Unmap()
		case event.ObserverIngressZone, event.ObserverEgressZone:
			// In a traffic event, a zone shows that the address is inside the site. A firewall's log has its own zones,
			// such as "untrust", which show nothing of the kind.
			if e.Class != event.ClassTraffic {
				continue
			}
			if f.Name() == event.ObserverIngressZone {
				summary.clientInside = true
			} else {
				summary.serverInside = true
			}
		case event.DestinationPort:
			summary.port = uint16(f.Number())
		case event.NetworkTransport:
			summary.tcp = string(e.Raw(f)) == "tcp"
		case event.NetworkProtocol:
			summary.protocol = e.Raw(f)
		case event.FlowTCPFlagsServer:
			summary.accepted = bytes.IndexByte(e.Raw(f), 'S') >= 0
		case event.SourceMAC:
			summary.hasClientMAC = true
		case event.DestinationPackets:
			summary.replied = f.Number() > 0
		case event.UserAgentOriginal, event.TLSClientJA3, event.SSHClientHASSHHash, event.SMBNtlmsspHost,
			event.SMBRequestNativeOS, event.RDPClientClientName:
			summary.clientDigest += maphash.Bytes(l.seed, e.Raw(f))
		case event.HTTPResponseServer, event.SSHServerSoftwareVersion, event.SSHServerHASSHHash, event.DBServerVersion,
			event.SMBResponseNativeOS, event.TLSServerHashSHA1:
			summary.serverDigest += maphash.Bytes(l.seed, e.Raw(f))
		}
	}
	summary.clientInside = isUnicast(summary.client) && (summary.clientInside || l.inside(summary.client))
	summary.serverInside = isUnicast(summary.server) && (summary.serverInside || l.inside(summary.server))
	return summary
}

func isUnicast(a netip.Addr) bool { return a.IsGlobalUnicast() || a.IsLoopback() }

// showsService reports whether the event proves that the server offers a service. A request alone is not enough, or
// every scanner would fill the index with machines.
func (s *eventSummary) showsService(e *event.Event) bool {
	const ephemeral = 32768
	switch string(s.protocol) {
	// FTP data connections use temporary ports, and so do RPC and unidentified protocols in the ephemeral range.
	case "ftp-data", "ftp_data":
		return false
	case "", "dcerpc":
		if s.port >= ephemeral {
			return false
		}
	}
	if e.Kind != event.KindFlow {
		return s.tcp && e.Kind == string(s.protocol) // the event is a transaction, so the session was accepted
	}
	// A TCP flow must have been accepted. A UDP flow needs a reply, a known protocol and a port below the ephemeral
	// range.
	if s.accepted {
		return true
	}
	return !s.tcp && s.replied && s.protocol != nil && s.port < ephemeral
}

// dedupKey is equal for events that carry the same information. addr is the machine that was seen. peer is its client,
// or an external address. digest is a hash of the identifying fields, and period numbers the dedupPeriod of the event.
// tcp is false for observations that rest on datagrams.
type dedupKey struct {
	addr, peer [16]byte
	digest     uint64
	port       uint64
	period     int64
	tcp        bool
	isClaim    bool // the key belongs to a claim rather than a sighting
}

// recordOnce calls record, with the lock held, unless the key was seen recently. record reports whether the queue had
// space.
func (l *Listener) recordOnce(e *event.Event, key dedupKey, record func() bool) {
	key.period = e.Time / int64(dedupPeriod)
	hash := maphash.Comparable(l.seed, key)
	slot := &l.dedupTable()[hash%dedupSlots]
	if slot.Load() == hash {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !record() {
		l.dropped.Add(1)
		return
	}
	slot.Store(hash)
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// sightingTime returns the time of a traffic event or, for a replayed capture, that of the replay. Replayed events and
// their alerts are stored under that time too.
func sightingTime(e *event.Event) time.Time {
	if e.Ingest != 0 && e.Find(event.TimeClaimed) != nil {
		return time.Unix(0, e.Ingest).UTC()
	}
	return e.When()
}

func (l *Listener) addSighting(e *event.Event, a netip.Addr, key dedupKey, build func() Sighting) {
	key.addr = a.As16()
	l.recordOnce(e, key, func() bool {
		// Datagrams can be forged, so sightings that are based on them may fill only half of the queue.
		if len(l.sightings) >= l.maxWaiting || (!key.tcp && len(l.sightings) >= l.maxWaiting/2) {
			return false
		}
		s := build()
		s.Addr = a
		s.At = sightingTime(e)
		s.Source = Traffic
		s.UDPOnly = !key.tcp
		l.sightings = append(l.sightings, s)
		return true
	})
}

func (l *Listener) addExternal(e *event.Event, a netip.Addr) {
	l.recordOnce(e, dedupKey{peer: a.As16()}, func() bool {
		first, known := l.external[a]
		hasCapacity := known || len(l.external) < l.maxWaiting
		if hasCapacity && (!known || e.When().Before(first)) {
			l.external[a] = e.When()
		}
		return hasCapacity
	})
}

// Event processes an event, and retains none of its memory. Logs contribute only external addresses and claims,
// because their information about a machine is second-hand.
func (l *Listener) Event(e *event.Event) {
	summary := l.summarize(e)
	switch {
	// Record an external client that contacts the site, or whose server the event does not name. Likewise, record an
	// external server that a client of the site contacts.
	case !summary.clientInside && isUnicast(summary.client) && (summary.serverInside || !summary.server.IsValid()):
		l.addExternal(e, summary.client)
	case summary.clientInside && !summary.serverInside && isUnicast(summary.server):
		l.addExternal(e, summary.server)
	}
	if e.Class != event.ClassTraffic {
		l.addLogClaims(e, &summary)
		return
	}
	l.addTrafficClaims(e, &summary)
	switch e.Kind {
	case "dhcp":
		l.addLease(e)
	case "mdns":
		if name := mdnsName(e, summary.client); name != "" && summary.clientInside {
			l.addSighting(e, summary.client, dedupKey{digest: maphash.String(l.seed, name)}, func() Sighting {
				return Sighting{Names: []string{name}}
			})
			l.addName(e, hostmap.SourceDNS, summary.client, []byte(name))
		}
	}
	// A client counts only if it spoke a known protocol, or got a reply and, over TCP, acknowledged it.
	if summary.clientInside && (summary.protocol != nil || summary.completedExchange(e)) {
		l.addSighting(e, summary.client, dedupKey{digest: summary.clientDigest, tcp: summary.tcp}, func() Sighting {
			return clientSighting(e)
		})
	}
	if summary.serverInside && summary.port != 0 && summary.showsService(e) {
		// Repeated sightings of the same service are recorded only once.
		key := dedupKey{
			port:   uint64(summary.port),
			digest: summary.serverDigest + maphash.Bytes(l.seed, summary.protocol),
			tcp:    summary.tcp,
		}
		// Each local client gives a sighting of its own, whereas all clients on the Internet share one.
		if !summary.fromInternet() {
			key.peer = summary.client.As16()
		}
		l.addSighting(e, summary.server, key, func() Sighting { return serverSighting(e, &summary) })
	}
}

// acknowledged reports whether a client sent an ACK after its SYN, which one with a forged address cannot do.
func acknowledged(e *event.Event) bool {
	f := e.Find(event.FlowTCPFlagsClient)
	return f == nil || bytes.IndexByte(e.Raw(f), 'A') >= 0
}

// completedExchange reports whether the client got a reply and, over TCP, acknowledged it.
func (s *eventSummary) completedExchange(e *event.Event) bool {
	return s.replied && (!s.tcp || acknowledged(e))
}

// fromInternet reports whether the client has a public address outside the site.
func (s *eventSummary) fromInternet() bool {
	// Cloud health checks come from the shared address space of RFC 6598, 100.64.0.0/10, which is not the Internet.
	shared := s.client.Is4() && s.client.As4()[0] == 100 && s.client.As4()[1]>>6 == 1
	return !s.clientInside && s.client.IsGlobalUnicast() && !s.client.IsPrivate() && !shared
}

// withKindPrefix returns "kind:value", or "" if value is empty.
func withKindPrefix(kind, value string) string {
	if value == "" {
		return ""
	}
	return sanitize(kind + ":" + value)
}

func hostName(text string) string {
	return strings.ToLower(strings.TrimSuffix(sanitize(text), ".local"))
}

func clientSighting(e *event.Event) Sighting {
	return Sighting{
		Zone:  e.Text(event.ObserverIngressZone),
		Names: []string{hostName(cmp.Or(e.Text(event.SMBNtlmsspHost), e.Text(event.RDPClientClientName)))},
		// OS is guessed from the client's description of itself. Prints holds the client's fingerprints.
		OS: SystemOf(sanitize(cmp.Or(e.Text(event.SMBRequestNativeOS), e.Text(event.UserAgentOriginal),
			e.Text(event.SSHClientComments)))),
		Prints: []string{
			cmp.Or(withKindPrefix("ja3", e.Text(event.TLSClientJA3)),
				withKindPrefix("hassh", e.Text(event.SSHClientHASSHHash))),
		},
	}
}

func serverSighting(e *event.Event, summary *eventSummary) Sighting {
	banner := cmp.Or(e.Text(event.SSHServerSoftwareVersion), e.Text(event.DBServerVersion),
		e.Text(event.SMBResponseNativeLm))
	switch {
	case strings.HasPrefix(e.Text(event.URLOriginal), "/"):
		// Use the Server header only if the URL begins with "/". Otherwise this may be a proxy request, and the header
		// would describe another host.
		banner = e.Text(event.HTTPResponseServer)
	case strings.HasPrefix(e.Text(event.FTPCompletionCode), "220"):
		banner = e.Text(event.FTPReply)
	}
	service := Recognise(sanitize(string(summary.protocol)), banner)
	// Print is the service's fingerprint.
	service.Print = withKindPrefix("hassh", e.Text(event.SSHServerHASSHHash))
	service.Port = summary.port
	service.Transport = "udp"
	if summary.tcp {
		service.Transport = "tcp"
	}
	if summary.fromInternet() {
		// Exposed is the time at which the service was seen to be reachable from the Internet.
		service.Exposed = e.When()
	} else {
		service.Clients = []netip.Addr{summary.client}
	}
	s := Sighting{
		Zone: e.Text(event.ObserverEgressZone),
		OS: cmp.Or(sanitize(e.Text(event.SMBResponseNativeOS)),
			SystemOf(sanitize(banner+e.Text(event.SSHServerComments)))),
	}
	switch serverName := hostName(e.Text(event.TLSClientServerName)); {
	case serverName == "":
		// Without a server name, the server presents its default certificate, the same one that a scan sees.
		service.Print = cmp.Or(service.Print,
			withKindPrefix("cert", strings.ReplaceAll(e.Text(event.TLSServerHashSHA1), ":", "")))
	case summary.clientInside && e.Text(event.TLSEstablished) == "true": // external clients may ask for any name
		s.Names = []string{serverName}
	}
	s.Services = []OpenPort{service}
	return s
}

// addLease records a DHCP lease from an acknowledgement or a request. Requests are used because they carry the
// machine's name. A request counts only if it selects a server's offer or renews the client's address, because any
// other request may be refused.
func (l *Listener) addLease(e *event.Event) {
	var addressField event.Name
	switch kind := e.Text(event.DHCPDHCPType); {
	case kind == "ack":
		addressField = event.DHCPAssignedIP
	case kind != "request":
		return
	case e.Find(event.DHCPServerID) != nil: // the request selects a server's offer
		addressField = event.DHCPRequestedIP
	default: // of the other requests, only a renewal has a client address
		addressField = event.DHCPClientIP
	}
	a, err := netip.ParseAddr(e.Text(addressField))
	machineID := withKindPrefix("mac", e.Text(event.DHCPClientMAC))
	if err != nil || machineID == "" || !isUnicast(a) || !l.inside(a) {
		return
	}
	l.addLeaseClaim(e, a)
	// The key includes the field, so that a request and its acknowledgement are not taken for duplicates.
	l.addSighting(e, a, dedupKey{digest: maphash.String(l.seed, machineID+e.Text(event.DHCPID)) + uint64(addressField)},
		func() Sighting {
			return Sighting{
				// Mark is an identifier that is unique to the machine.
				Mark:   machineID,
				Leased: true,
				Names:  []string{hostName(leaseNameOf(e))},
				OS:     SystemOf(e.Text(event.DHCPVendorClassIdentifier)),
				Prints: []string{withKindPrefix("dhcp", e.Text(event.DHCPParams))},
			}
		})
}

// mdnsName returns the name that a machine announces for its own address by mDNS.
func mdnsName(e *event.Event, own netip.Addr) string {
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
