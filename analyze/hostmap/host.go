// Package hostmap tracks which addresses and names belong to the same host at a site, as they change over time.
package hostmap

import (
	"net/netip"
	"time"
)

// Subject is a host as one alert names it: by an address, or else by a name.
type Subject struct {
	Address netip.Addr `json:"address,omitzero"`
	// Since is the time at which the host took the address over from another host. It is zero for the first known
	// holder of the address. It never changes afterwards, so a Subject can be stored.
	Since time.Time `json:"since,omitzero"`
	// Name is in lower case. It is set only if Address is not.
	Name string `json:"name,omitempty"`
}

// Host is one machine, with the addresses and names that are known to be its own.
type Host struct {
	// Key is equal for all subjects of one host, and differs between hosts. It may change when more is learned.
	Key     string     `json:"-"`
	Address netip.Addr `json:"address,omitzero" doc:"its latest address"`
	Name    string     `json:"name,omitempty" doc:"its name from the most trusted source"`
	Links   []HostLink `json:"links,omitempty" doc:"why its addresses and names belong together"`
}

// HostLink records that a source has seen an address together with a name or a hardware address.
type HostLink struct {
	Address netip.Addr `json:"address"`
	Name    string     `json:"name,omitempty"`
	MAC     string     `json:"mac,omitempty"`
	Source  string     `json:"source" enum:"directory,agent,log,dhcp,kerberos,ntlm,dns,netbios"`
	First   time.Time  `json:"first"`
	Last    time.Time  `json:"last"`
}

// Resolver finds the host that an address or a name refers to at one site. It is safe for concurrent use.
type Resolver interface {
	// SubjectAt returns the Subject for the host that had the address at the given time.
	SubjectAt(address netip.Addr, at time.Time) Subject
	// Identify returns the host of a subject. A subject about which nothing is known is a host of its own.
	Identify(Subject) Host
	// Version returns a number that changes whenever Identify may give another Key, Address or Name for some subject.
	Version() uint64
}
