// Package hostmap tracks which addresses and names belong to the same host at a site, as they change over time.
package hostmap

import (
	"net/netip"
	"time"

	"fengsui/analyze/evidence"
)

// Subject is a host as one alert names it: by an address, or else by a name.
type Subject struct {
	Address netip.Addr `json:"address,omitzero"`
	// Since is the time at which the host took the address over from another host. It is zero for the first known
	// holder of the address. It never changes afterwards, so a Subject can be stored. For a name, it is the time at
	// which a renamed host gave the name up.
	Since time.Time `json:"since,omitzero"`
	// Name is as returned by [FullName]. It is set only if Address is not.
	Name string `json:"name,omitempty"`
}

// Reference is what an alert knows about a host: an address, or else a name.
type Reference struct {
	Address netip.Addr
	VLAN    uint16 // in which the address was seen; 0 if unknown
	Name    string // as returned by [FullName]
	// Sender is the address from which the log with that name came.
	Sender netip.Addr
	At     time.Time
}

// Host is one machine, with the addresses and names that are known to be its own.
type Host struct {
	// Key is equal for all subjects of one host, and differs between hosts. It may change when more is learned.
	Key         string     `json:"-"`
	Address     netip.Addr `json:"address,omitzero" doc:"its latest address"`
	Name        string     `json:"name,omitempty" doc:"its name from the most trusted source"`
	FormerNames []string   `json:"former_names,omitempty"`
	VLAN        uint16     `json:"vlan,omitempty" doc:"in which it got its address"`
	User        string     `json:"user,omitempty" doc:"to whom a VPN server gave the address"`
	Ambiguity   Ambiguity  `json:"ambiguity,omitempty" enum:"shared_address,reassigned_address,shared_name"`
	Links       []HostLink `json:"links,omitempty" doc:"why its addresses and names belong together"`
}

// Ambiguity is a reason why a host's address or name does not single it out. The values are stored.
type Ambiguity string

// Ambiguities.
const (
	SharedAddress     Ambiguity = "shared_address"
	ReassignedAddress Ambiguity = "reassigned_address"
	SharedName        Ambiguity = "shared_name"
)

// Describe returns a warning in whole sentences, or nothing if there is no ambiguity.
func (a Ambiguity) Describe() evidence.Text {
	switch a {
	case SharedAddress:
		return evidence.Text{
			ZH: "该地址存在歧义：它出现在多个 VLAN 中，可能有多台主机在用。处置前请核对 VLAN 和 MAC 地址。",
			EN: "The address is ambiguous: it occurs in several VLANs, so several machines may use it. " +
				"Check the VLAN and the hardware address before you act.",
		}
	case ReassignedAddress:
		return evidence.Text{
			ZH: "该地址存在歧义：它此后已由另一台主机使用。请勿按地址处置。",
			EN: "The address is ambiguous: another machine has taken it since. Do not act on the address.",
		}
	case SharedName:
		return evidence.Text{
			ZH: "该名称存在歧义：可能有多台主机同名。处置前请核对日志来自哪一台。",
			EN: "The name is ambiguous: several machines may have it. Check which one wrote the logs before you act.",
		}
	}
	return evidence.Text{}
}

// HostLink records that a source has seen an address together with a name, a hardware address or a user.
type HostLink struct {
	Address netip.Addr `json:"address"`
	Name    string     `json:"name,omitempty"`
	Domain  string     `json:"domain,omitempty"`
	MAC     string     `json:"mac,omitempty"`
	VLAN    uint16     `json:"vlan,omitempty"`
	User    string     `json:"user,omitempty"`
	Source  string     `json:"source" enum:"directory,agent,log,dhcp,kerberos,ntlm,dns,netbios,vpn,ipv6"`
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

// Model is a Resolver that also tells hosts apart by their VLAN, their domain and the sender of their logs.
type Model interface {
	Resolver
	// SubjectOf returns the Subject for the host that a reference meant at its time.
	SubjectOf(Reference) Subject
}
