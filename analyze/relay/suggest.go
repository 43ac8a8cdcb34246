package relay

import (
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
)

// Reason says why an address looks like a relay: a proxy, load balancer, CDN or DNS forwarder that passes on the
// traffic of other hosts. Reasons are stored: do not change them.
type Reason string

// The reasons for suggestions.
const (
	// AnswersProxyRequests means that a server has served CONNECT or absolute URIs of other servers.
	AnswersProxyRequests Reason = "answers_proxy_requests"
	// NamesClients means that a peer has named many different clients in forwarding headers or in the PROXY protocol.
	NamesClients Reason = "names_clients"
	// ForwardsQueries means that a name server inside the site has sent queries to outside servers.
	ForwardsQueries Reason = "forwards_queries"
)

const (
	maxCandidates     = 4096
	maxCountedClients = 32
	minNamedClients   = 5
	minDNSClients     = 3
)

// Suggestion is an address that behaves like a relay, but that no user has declared as one.
type Suggestion struct {
	Address string    `json:"address"`
	Kind    Kind      `json:"kind" enum:"proxy,load_balancer,cdn,dns_forwarder"`
	Reason  Reason    `json:"reason" enum:"answers_proxy_requests,names_clients,forwards_queries"`
	Clients int       `json:"clients" doc:"how many clients it has served, counted up to 32"`
	Seen    time.Time `json:"seen" doc:"when it last behaved so"`
}

// Suggester finds undeclared relays in events. It is safe for concurrent use.
type Suggester struct {
	// Evicted counts the candidates that were forgotten because the table was full.
	Evicted atomic.Uint64

	table    *Table // the declared relays
	isInside func(netip.Addr) bool

	mu         sync.Mutex
	candidates map[candidateKey]*candidate
}

type candidateKey struct {
	addr   netip.Addr
	reason Reason
}

type candidate struct {
	kind        Kind
	clients     []netip.Addr
	seen        time.Time
	asksOutside bool // it has sent a DNS query to an outside server
}

// NewSuggester returns a Suggester that ignores the addresses in table. isInside reports whether an address is the
// site's own.
func NewSuggester(table *Table, isInside func(netip.Addr) bool) *Suggester {
	return &Suggester{table: table, isInside: isInside, candidates: map[candidateKey]*candidate{}}
}

// Event examines one event.
func (s *Suggester) Event(e *event.Event) {
	// claimed is the client for which the sender claims to forward: the last address in X-Forwarded-For or the like.
	if claimed, _ := popHop(forwardedIn(e)); claimed.IsValid() {
		s.observeClaim(e, claimed)
	}
	switch e.Kind {
	case event.KindHTTP:
		s.observeHTTP(e)
	case event.KindDNS:
		s.observeDNS(e)
	}
}

// observeClaim records that the event's sender claims to forward for the client claimed. An outside sender is taken for
// a CDN. An inside sender is taken for a proxy if the server is outside, and otherwise for a load balancer.
func (s *Suggester) observeClaim(e *event.Event, claimed netip.Addr) {
	peer := e.FindAddress(event.SourceIP)
	server := e.FindAddress(event.DestinationIP)
	kind := LoadBalancer
	switch {
	case !peer.IsValid():
		return
	case !s.isInside(peer):
		kind = CDN
	case server.IsValid() && !s.isInside(server):
		kind = Proxy
	}
	s.addClient(candidateKey{peer, NamesClients}, kind, claimed)
}

func (s *Suggester) observeHTTP(e *event.Event) {
	target, ok := proxyTargetIn(e)
	if !ok {
		return
	}
	client := e.FindAddress(event.SourceIP)
	server := netip.AddrPortFrom(e.FindAddress(event.DestinationIP), uint16(numberIn(e, event.DestinationPort)))
	status := numberIn(e, event.HTTPResponseStatusCode)
	isServed := status >= 200 && status < 300
	// IsBeyond reports whether the requested target is evidently another server than the one that got the request.
	// Outside clients are ignored: they probe for open proxies, and many web servers answer them with their home page.
	if isServed && target.IsBeyond(server) && s.isInside(client) && s.isInside(server.Addr()) {
		s.addClient(candidateKey{server.Addr(), AnswersProxyRequests}, Proxy, client)
	}
}

// observeDNS examines an answered query from an inside client. An inside server becomes a candidate forwarder. If the
// server is outside and the client is such a candidate, the candidate is marked as asking outside servers.
func (s *Suggester) observeDNS(e *event.Event) {
	if numberIn(e, event.DestinationPort) != dnsPort || e.Find(event.DNSResponseCode) == nil {
		return
	}
	client := e.FindAddress(event.SourceIP)
	server := e.FindAddress(event.DestinationIP)
	if !s.isInside(client) {
		return
	}
	if s.isInside(server) {
		s.addClient(candidateKey{server, ForwardsQueries}, DNSForwarder, client)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.candidates[candidateKey{client, ForwardsQueries}]; c != nil {
		c.asksOutside = true
	}
}

func (s *Suggester) addClient(key candidateKey, kind Kind, client netip.Addr) {
	if s.table.KindOf(key.addr) != "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.candidates[key]
	if c == nil {
		s.evictIfFull()
		c = &candidate{kind: kind}
		s.candidates[key] = c
	}
	c.seen = time.Now()
	if len(c.clients) < maxCountedClients && !slices.Contains(c.clients, client) {
		c.clients = append(c.clients, client)
	}
}

// evictIfFull forgets a random candidate if the table is full. A real relay is busy, and soon comes back.
func (s *Suggester) evictIfFull() {
	if len(s.candidates) < maxCandidates {
		return
	}
	for key := range s.candidates {
		delete(s.candidates, key)
		s.Evicted.Add(1)
		return
	}
}

// Suggestions returns the addresses that have behaved like relays since the given time, in no order. An address may be
// listed for several reasons.
func (s *Suggester) Suggestions(since time.Time) (list []Suggestion) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, c := range s.candidates {
		if c.isConvincing(key.reason) && !c.seen.Before(since) {
			list = append(list, Suggestion{
				Address: key.addr.String(),
				Kind:    c.kind,
				Reason:  key.reason,
				Clients: len(c.clients),
				Seen:    c.seen,
			})
		}
	}
	return list
}

func (c *candidate) isConvincing(reason Reason) bool {
	switch reason {
	case NamesClients:
		return len(c.clients) >= minNamedClients
	case ForwardsQueries:
		return c.asksOutside && len(c.clients) >= minDNSClients
	}
	return true
}
