package hostmap

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Source is the kind of evidence that ties an address to a host name or to a mark. A mark is an identifier that is
// unique to one machine, such as a hardware address. The values are stored: do not change them.
type Source string

// Sources, the most trusted first.
const (
	SourceDirectory Source = "directory"
	SourceAgent     Source = "agent"
	SourceLog       Source = "log"    // a log states the address of its own host
	SourceSender    Source = "sender" // a log came from the address, which may be that of a relay; shown as "log"
	SourceDHCP      Source = "dhcp"
	SourceKerberos  Source = "kerberos"
	SourceNTLM      Source = "ntlm"
	SourceDNS       Source = "dns"
)

// These sources name no host, so they have no rank.
const (
	SourceVPN  Source = "vpn"  // a VPN server gave the address to a user
	SourceIPv6 Source = "ipv6" // a network card sent from the address, with no router in between
)

// These sources give no address.
const (
	SourceDomain Source = "domain" // a log calls its host by a name in a domain
	SourceRename Source = "rename" // a log says that its host has been renamed
	// SourceRequest is a DHCP request. It is not stored, but lends its name to the lease that answers it.
	SourceRequest Source = "request"
)

var sourcesByTrust = []Source{
	SourceDirectory, SourceAgent, SourceLog, SourceSender, SourceDHCP, SourceKerberos, SourceNTLM, SourceDNS,
}

// trust is higher for a more trusted source. It is 0 for no source, or for one that a later release has added.
func (s Source) trust() int {
	i := slices.Index(sourcesByTrust, s)
	if i < 0 {
		return 0
	}
	return len(sourcesByTrust) - i
}

// MACPrefix begins a mark that is a hardware address.
const MACPrefix = "mac:"

// Claim is one observation that an address belongs to a name, a mark, or both.
type Claim struct {
	Address netip.Addr
	Name    string // as returned by HostName
	// Mark has the form "mac:…" or "agent:…", as in package asset. A shared mark can join two addresses into one host,
	// but a shared name cannot.
	Mark   string
	Source Source
	At     time.Time

	Domain string // of Name, if the source gives it
	Former string // the name before a renaming, as returned by HostName
	User   string // the user of a VPN
	// VLAN is set only if the machine itself is known to be in that VLAN. Routed packets are seen in others too.
	VLAN uint16
}

// WithName returns the claim with the Name and Domain that text gives.
func (c Claim) WithName(text string) Claim {
	c.Name, c.Domain = splitName(FullName(text))
	return c
}

// Link is the stored form of a claim and its repeats, which were observed from First to Last. It concerns one holder of
// the address, that is, the machine that had the address during one period. A link without an address concerns a name.
// Fields may only be added.
type Link struct {
	Address netip.Addr `json:"address"`
	Since   time.Time  `json:"since,omitzero"` // when the holder took over the address; zero for the first holder
	Name    string     `json:"name,omitempty"`
	Mark    string     `json:"mark,omitempty"`
	Source  Source     `json:"source"`
	First   time.Time  `json:"first"`
	Last    time.Time  `json:"last"`

	Domain string `json:"domain,omitempty"`
	Former string `json:"former,omitempty"`
	User   string `json:"user,omitempty"`
	VLAN   uint16 `json:"vlan,omitempty"`
}

// Key identifies a link regardless of when it was seen. It begins with the address and a space.
func (l *Link) Key() string {
	since := l.Since.UTC().Format(time.RFC3339Nano)
	key := strings.Join([]string{l.Address.String(), since, string(l.Source), l.Name, l.Mark}, " ")
	// The links of earlier releases have none of these, and keep their keys.
	if l.Domain == "" && l.Former == "" && l.VLAN == 0 {
		return key
	}
	return strings.Join([]string{key, l.Domain, l.Former, strconv.Itoa(int(l.VLAN))}, " ")
}

// AddressOfKey returns the address of the link with a key. It is invalid if the link has none.
func AddressOfKey(key string) netip.Addr {
	text, _, _ := strings.Cut(key, " ")
	address, _ := netip.ParseAddr(text)
	return address
}

func (l *Link) hasKeyOf(other *Link) bool {
	return l.Since.Equal(other.Since) && l.Source == other.Source && l.Name == other.Name && l.Mark == other.Mark &&
		l.Domain == other.Domain && l.Former == other.Former && l.VLAN == other.VLAN
}

// isLease reports whether a server hands out the addresses that the source reports.
func (s Source) isLease() bool { return s == SourceDHCP || s == SourceVPN }

// hardwareAddress returns "" if the link's mark is not a hardware address.
func (l *Link) hardwareAddress() string {
	if mac, ok := strings.CutPrefix(l.Mark, MACPrefix); ok {
		return mac
	}
	return ""
}

func (l *Link) toHostLink() HostLink {
	source := l.Source
	if source == SourceSender {
		source = SourceLog
	}
	return HostLink{
		Address: l.Address,
		Name:    l.Name,
		Domain:  l.Domain,
		MAC:     l.hardwareAddress(),
		VLAN:    l.VLAN,
		User:    l.User,
		Source:  string(source),
		First:   l.First,
		Last:    l.Last,
	}
}

// Decision holds the information that users have entered about an address.
type Decision struct {
	// Name is the name of the address's entry in the asset directory, and Registered is when the entry last changed.
	// The name belongs to the address's holder at that time. It may be a description rather than a host name.
	Name       string
	Registered time.Time
	// Separated lists the names and hardware addresses that do not belong to the address.
	Separated []string
}

func (d Decision) equal(other Decision) bool {
	return d.Name == other.Name && d.Registered.Equal(other.Registered) && slices.Equal(d.Separated, other.Separated)
}

// apply removes a name in d.Separated from link, and reports whether to keep the link. A link is dropped if its
// hardware address is in d.Separated, or if it loses its name and has no hardware address.
func (d Decision) apply(link Link) (Link, bool) {
	if slices.Contains(d.Separated, link.hardwareAddress()) {
		return link, false
	}
	if link.Name != "" && slices.Contains(d.Separated, link.Name) {
		link.Name = ""
		link.Domain = ""
		return link, link.hardwareAddress() != ""
	}
	return link, true
}
