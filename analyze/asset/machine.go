package asset

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Sources of sightings. A sighting is one observation of an address.
const (
	Traffic = "traffic"
	Scan    = "scan"
	Cloud   = "cloud"
	Agent   = "agent"
)

// Machine is the record of a discovered machine.
type Machine struct {
	Addresses []netip.Addr `json:"addresses" doc:"the first is the one it is listed under"`
	// Leased is the address that the machine has from DHCP.
	Leased netip.Addr `json:"leased,omitzero" doc:"the one it has from DHCP"`
	// Marks are identifiers that are unique to the machine, such as its MAC address, cloud instance ID or agent ID.
	Marks []string `json:"marks,omitempty" doc:"what tells it from all others: mac:…, instance:…, agent:…"`
	Names []string `json:"names,omitempty"`
	OS    string   `json:"os,omitempty"`
	// Prints holds the fingerprints of the machine's client software.
	Prints   []string   `json:"prints,omitempty" doc:"fingerprints of it as a client: ja3:…, hassh:…, dhcp:…"`
	Services []OpenPort `json:"services,omitempty" doc:"by port"`
	Zone     string     `json:"zone,omitempty"` // the network zone in which the machine was observed
	Sources  []string   `json:"sources" enum:"traffic,scan,cloud,agent"`
	First    time.Time  `json:"first"`
	Last     time.Time  `json:"last"`
	Scanned  time.Time  `json:"scanned,omitzero"`
	Probed   Ports      `json:"probed,omitempty" doc:"TCP ports that scans have tried"`
	Offline  bool       `json:"offline,omitempty" doc:"it did not answer the last scan, and was not seen since"`
	UDPOnly  bool       `json:"udp_only,omitempty" doc:"known only from DHCP and other UDP, whose senders can be forged"`
	History  []Change   `json:"history,omitempty" doc:"the latest changes, oldest first"`
}

// Addr returns the machine's first address, under which it is listed.
func (m *Machine) Addr() netip.Addr { return m.Addresses[0] }

// Exposed reports whether the machine has served clients on the Internet.
func (m *Machine) Exposed() bool {
	for i := range m.Services {
		if !m.Services[i].Exposed.IsZero() {
			return true
		}
	}
	return false
}

// Valid reports whether the record has at least one address, no zero address, and no list that exceeds its limit. It is
// used to check records that are received from elsewhere.
func (m *Machine) Valid() bool {
	return len(m.Addresses) > 0 && !slices.Contains(m.Addresses, netip.Addr{}) && len(m.Services) <= ServicesMax &&
		len(m.History) <= historyMax &&
		max(len(m.Addresses), len(m.Marks), len(m.Names), len(m.Prints), len(m.Sources)) <= listMax
}

// Anonymous returns a copy without the names and marks, which may identify a person: desktops are often named after
// their users.
func (m *Machine) Anonymous() *Machine {
	c := *m
	c.Names = nil
	c.Marks = nil
	return &c
}

// OpenPort is a service of a machine.
type OpenPort struct {
	Port      uint16 `json:"port"`
	Transport string `json:"transport" enum:"tcp,udp"`
	// Protocol is identified from the server's responses, never from the port number.
	Protocol string `json:"protocol,omitempty" doc:"by what it said, never by its number: http, ssh, tls …"`
	Product  string `json:"product,omitempty"`
	Version  string `json:"version,omitempty"`
	CPE      string `json:"cpe,omitempty" doc:"cpe:2.3:…, where the product is known"`
	// Print is the fingerprint of the service.
	Print string `json:"print,omitempty" doc:"its fingerprint: hassh:…, cert:…"`
	// Source is the source of the sighting that identified Product.
	Source  string       `json:"source,omitempty" doc:"who has named the product"`
	Reached bool         `json:"reached,omitempty" doc:"a scan has reached it"`
	Clients []netip.Addr `json:"clients,omitempty" doc:"the first 16 machines of the site that it has served"`
	// Exposed is the time at which the service last served a client on the Internet, or zero if it never has.
	Exposed time.Time `json:"exposed,omitzero" doc:"when it last served the Internet"`
	First   time.Time `json:"first"`
	Last    time.Time `json:"last"`
}

// Name returns the port and transport, such as 443/tcp.
func (p *OpenPort) Name() string { return strconv.Itoa(int(p.Port)) + "/" + p.Transport }

// Software is the product with its version, or else the protocol.
func (p *OpenPort) Software() string {
	if p.Product == "" {
		return p.Protocol
	}
	return strings.TrimSpace(p.Product + " " + p.Version)
}

// Kinds of change, the values of Change.What.
const (
	Found              = "found"
	Moved              = "moved"    // to another address
	Replaced           = "replaced" // another machine had its address before
	WentOffline        = "offline"
	CameOnline         = "online"
	PortOpened         = "port_opened"
	PortClosed         = "port_closed"
	ServiceChanged     = "service_changed"
	FingerprintChanged = "print_changed"
	BecameExposed      = "exposed"
)

// Change is one change in the history of a machine.
type Change struct {
	At   time.Time `json:"at"`
	What string    `json:"what" enum:"found,moved,replaced,offline,online,port_opened,port_closed,service_changed,print_changed,exposed"`
	Port string    `json:"port,omitempty"`
	From string    `json:"from,omitempty"`
	To   string    `json:"to,omitempty"`
}

// Sighting is one source's observation of one address.
type Sighting struct {
	Addr   netip.Addr
	At     time.Time
	Source string
	// Mark is an identifier that is unique to the machine, such as "mac:…". It may be empty.
	Mark     string
	Leased   bool // the address was leased to the machine with Mark, replacing its former one
	Names    []string
	OS       string
	Prints   []string
	Zone     string
	Services []OpenPort // their time fields are unset, except Exposed
	Probed   Ports      // TCP ports that were tried: those that are not among the services are closed
	UDPOnly  bool       // based on datagrams, whose sender can be forged
	Silent   bool       // it was probed, and nothing answered
}
