package beacon

import (
	"cmp"
	"math"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/publicsuffix"

	"fengsui/analyze/dnswatch"
	"fengsui/capture/event"
	"fengsui/capture/proto/http"
)

// Call is one contact of a host with a server: a connection, or one request in a connection that is kept alive. The
// timing and sizes of a host's calls can reveal a command-and-control channel.
type Call struct {
	// Server is the domain that was called, or else the address and port.
	Server string

	sample
	host        netip.Addr // the client
	isOutside   bool       // the server is outside the site
	isBare      bool       // the server has no name, or is called on an unusual port
	isUnproven  bool       // the server goes by the name of a service, but DNS has not given its address for one
	isVouched   bool       // DNS has given the server's address, or an authority has issued its certificate
	isFollowUp  bool       // the call only adds the sizes to an earlier one with the same start
	server      usage      // how many hosts use the server, and on how many days
	fingerprint usage      // the same for the client's TLS fingerprint

	// A probe is a TCP connection that the server did not accept. Probes count as calls only once they repeat.
	// The first probe is therefore left out, and the call that first repeats it carries its start in firstProbeStart,
	// in Unix milliseconds. For all other calls, the field is 0.
	firstProbeStart int64
}

// sample is the part of a call that is kept in a Series, the recent calls of one host to one server.
type sample struct {
	start          int64 // in Unix milliseconds
	sent, received uint32
	pathHash       uint32
	signs          sign // bit set of oddities in the handshake or request
	hasSizes       bool
	isRecognised   bool // both sides spoke the protocol of a known application
	isFruitless    bool // the server was not reached, or neither side sent data
}

// maxOpenHandshakes is the number of hash slots for TLS handshakes that wait for the sizes of their flow. On a
// collision, the later handshake replaces the earlier one.
const maxOpenHandshakes = 1 << 14

type openHandshake struct {
	connection uint32 // hash of both endpoints
	call       *Call
}

// Reader turns events into calls, and records them in the census, which tracks the hosts that use each server and
// client fingerprint. A server is common if at least commonHosts hosts use it, or if Common lists its domain. Calls to
// common servers are ignored.
type Reader struct {
	Census  *Census
	Answers *Answers
	Model   *dnswatch.Model // recognises random names in certificates
	Common  map[string]bool // domains that a policy declares common

	mu         sync.Mutex
	handshakes []openHandshake
	probes     []probe
}

// Read fills in the call that an event describes. It returns false if there is none, or if its server is common.
// isOutside is true if the event's destination is outside the site.
func (r *Reader) Read(call *Call, e *event.Event, at time.Time, isOutside bool) bool {
	client := readEndpoint(e, event.SourceIP, event.SourcePort)
	server := readEndpoint(e, event.DestinationIP, event.DestinationPort)
	if !client.IsValid() || !server.Addr().IsGlobalUnicast() && !server.Addr().IsLoopback() {
		return false
	}
	*call = Call{host: client.Addr(), isOutside: isOutside}
	call.start = at.UnixMilli()
	connection := hashEndpoint(hashEndpoint(hashSeed, client), server)
	// Only the sensor's events have a flow ID. Firewalls often name an application by what the client claims.
	call.isRecognised = e.Find(event.NetworkApplication) != nil && e.Find(event.FlowID) != nil
	var name string
	isHandshake := false
	switch {
	case e.Find(event.SourcePackets) != nil: // a flow's event
		// The call of an encrypted flow was already read from its handshake, so the flow only adds the sizes.
		if slices.Contains([]string{"tls", "tlcp", "quic"}, string(e.FindRaw(event.NetworkProtocol))) {
			return r.closeHandshake(call, connection, e)
		}
		call.readFlow(e)
		// Ignore a probe unless it repeats an earlier one, because a port scan tries each port only once.
		if isProbe(e) && !r.recordProbe(call, server) {
			return false
		}
	case e.Find(event.HTTPRequestMethod) != nil:
		name = call.readRequest(e)
		// A name is called on the port that the request gives, whichever port the proxy listens on.
		target, isForProxy := http.ParseProxyTarget(e.FindRaw(event.HTTPRequestMethod), e.FindRaw(event.URLOriginal))
		if isForProxy && call.isOutside && !isOutside {
			server = netip.AddrPortFrom(server.Addr(), target.Port)
		}
	default:
		name = call.readHandshake(e, at, r.Model)
		isHandshake = true
	}
	hostHash := hashEndpoint(hashSeed, netip.AddrPortFrom(call.host, 0))
	// JA3 is only the fallback, because browsers shuffle the extensions that it depends on.
	fingerprint := cmp.Or(e.Text(event.TLSClientJA4), e.Text(event.TLSClientJA3))
	if fingerprint != "" && len(fingerprint) <= maxNameBytes {
		call.fingerprint = r.Census.recordUse(censusKey{subjectFingerprint, fingerprint}, hostHash, at)
	}
	if !r.identifyServer(call, name, server, isOutside, hostHash, at) {
		return false
	}
	if isHandshake {
		r.openHandshake(*call, connection)
	}
	return true
}

// usualPorts are those on which ordinary programs call a name: the web, proxies and mail.
var usualPorts = []uint16{80, 443, 8080, 8443, 3128, 25, 110, 143, 465, 587, 993, 995}

// identifyServer sets the call's server and its usage. It returns false if the server is common, or belongs to a known
// service. isDirect means that address is outside the site, and so is not that of the site's own proxy.
func (r *Reader) identifyServer(
	call *Call, name string, address netip.AddrPort, isDirect bool, hostHash uint32, at time.Time,
) bool {
	origin := originUnknown
	if isDirect {
		origin = r.Answers.findOrigin(address.Addr(), at)
	}
	call.isVouched = call.isVouched || origin != originUnknown
	// Any server can claim a well-known name. If its certificate is self-signed or for another name, distrust the
	// claim, and identify the server by its address instead.
	isForged := call.signs&(signSelfSigned|signWrongName) != 0
	switch {
	case name == "" && origin == originService && !isForged:
		return false
	// A server inside the site is identified by its address, because all of a site's servers share one domain.
	case name == "" || !call.isOutside:
		call.isBare = true
	default:
		domain := registeredDomain(name)
		call.Server = domain
		call.isBare = !slices.Contains(usualPorts, address.Port())
		call.server = r.Census.recordUse(censusKey{subjectServer, domain}, hostHash, at)
		isService := isServiceName(name, domain)
		isCommon := call.server.users >= commonHosts || r.Common[domain]
		switch {
		case isForged && (isCommon || isService):
			call.isBare = true
		case isService && (origin == originService || !isDirect): // a proxy resolves the name itself
			return false
		case isService && r.Answers.hasSeenService(domain, at):
			call.isUnproven = true
		default:
			return !isCommon
		}
	}
	call.Server = address.String()
	call.server = r.Census.recordUse(censusKey{subjectServer, call.Server}, hostHash, at)
	return call.server.users < commonHosts
}

func (c *Call) readFlow(e *event.Event) {
	// A flow's event is dated at its end.
	if start := readTime(e, event.EventStart); !start.IsZero() {
		c.start = start.UnixMilli()
	}
	c.readSizes(e, event.SourceBytes, event.DestinationBytes)
	if c.isOutside && isProbe(e) {
		c.signs |= signUnanswered
	}
	c.isFruitless = isFruitlessFlow(e)
}

func (c *Call) readSizes(e *event.Event, sent, received event.Name) {
	c.sent = uint32(min(readNumber(e, sent), math.MaxUint32))
	c.received = uint32(min(readNumber(e, received), math.MaxUint32))
	c.hasSizes = e.Find(sent) != nil || e.Find(received) != nil
}

// openHandshake remembers a call until its flow ends, because only the flow has the sizes.
func (r *Reader) openHandshake(call Call, connection uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.handshakes == nil {
		r.handshakes = make([]openHandshake, maxOpenHandshakes)
	}
	r.handshakes[connection%maxOpenHandshakes] = openHandshake{connection, &call}
}

// closeHandshake restores the call of a flow's handshake and adds the sizes. It returns false if none is open.
func (r *Reader) closeHandshake(call *Call, connection uint32, flow *event.Event) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.handshakes == nil {
		return false
	}
	slot := &r.handshakes[connection%maxOpenHandshakes]
	if slot.call == nil || slot.connection != connection {
		return false
	}
	*call = *slot.call
	*slot = openHandshake{}
	call.isFollowUp = true
	call.readSizes(flow, event.SourceBytes, event.DestinationBytes)
	return true
}

const maxNameBytes = 253

// IsDomain reports whether text is a name in lower case that could be registered on the internet.
func IsDomain(text string) bool {
	if len(text) > maxNameBytes || strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789-_.") != "" {
		return false
	}
	dot := strings.LastIndexByte(text, '.')
	return dot > 0 && strings.Trim(text[dot+1:], "0123456789") != ""
}

// readName returns the host name in a field, or "" if the field is missing or holds an address. Besides domains, it
// accepts names without a dot.
func readName(e *event.Event, field event.Name) string {
	name := normalizeName(e.Text(field))
	if !IsDomain(name) && (len(name) > maxNameBytes || strings.ContainsAny(name, ".:")) {
		return ""
	}
	return name
}

// sharedDomains give a name to each customer of a cloud service, and are not on the public suffix list as a whole.
var sharedDomains = []string{"aliyuncs.com", "fcapp.run", "myqcloud.com", "tencentcs.com", "tencentscf.com"}

// registeredDomain returns the part of a name that has one owner. Unlike [dnswatch.Split], it tells the customers of a
// hosting service apart, so that an attacker's server does not count as common because other customers are popular.
func registeredDomain(name string) string {
	domain, err := publicsuffix.EffectiveTLDPlusOne(name)
	if err != nil || slices.Contains(sharedDomains, domain) {
		return name
	}
	// Split knows the providers of dynamic DNS. For a name under one of them, its domain includes the customer's label.
	if dynamic := dnswatch.Split(name).Domain(); len(dynamic) > len(domain) {
		return dynamic
	}
	return domain
}

func readEndpoint(e *event.Event, address, port event.Name) netip.AddrPort {
	f := e.Find(address)
	if f == nil {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(e.Address(f).Unmap(), uint16(min(readNumber(e, port), math.MaxUint16)))
}

func readNumber(e *event.Event, name event.Name) uint64 {
	if f := e.Find(name); f != nil && (f.Type() == event.TypeUint || f.Type() == event.TypeInt) {
		return f.Number()
	}
	return 0
}

func readTime(e *event.Event, name event.Name) time.Time {
	if f := e.Find(name); f != nil && f.Type() == event.TypeTime {
		return time.UnixMicro(int64(f.Number()))
	}
	return time.Time{}
}

// The hash is FNV-1a, written out because hash/fnv allocates. Its values are saved with the census.
const hashSeed, hashPrime = 2166136261, 16777619

func hashBytes(hash uint32, data []byte) uint32 {
	for _, c := range data {
		hash = (hash ^ uint32(c)) * hashPrime
	}
	return hash
}

func hashEndpoint(hash uint32, endpoint netip.AddrPort) uint32 {
	address := endpoint.Addr().As16()
	port := endpoint.Port()
	return hashBytes(hashBytes(hash, address[:]), []byte{byte(port >> 8), byte(port)})
}
