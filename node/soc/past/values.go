package past

import (
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/trace"
)

// These kinds of key stand for values, and are no facts of a host. A fingerprint has the kind of its value.
const (
	DomainWithSubdomains fact.Kind = "domain_with_subdomains"
	Network              fact.Kind = "network"
)

const (
	// These limits keep the query for any one key within maxQueryBytes.
	maxValueBytes = 1024
	maxNameBytes  = 255

	maxNamedPorts     = 4
	maxNamedAddresses = 3
)

var (
	digestPattern = lazyregexp.New(`^(?:[0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64})$`)
	domainPattern = lazyregexp.New(`^[a-z0-9_-]+(?:\.[a-z0-9_-]+)*$`)
	// taskName matches a scheduled task of Windows, and a cron file whose name the intruder has chosen. Other autostart
	// entries are found by the files and servers in their commands.
	taskName       = lazyregexp.New(`^(?:[^/:*@%]+|/etc/cron\.\w+/[^/]+)$`)
	otherAutostart = lazyregexp.New(`(?i)^(?:hk\w+\\|\\|wmi )`)
)

// IsSearchable reports whether a key is of a searched kind, and has a value of that kind.
func IsSearchable(key fact.Key) bool {
	value := key.Value
	if len(value) > maxValueBytes || !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl) {
		return false
	}
	switch key.Kind {
	case fact.Address:
		address, err := netip.ParseAddr(value)
		return err == nil && address.Zone() == ""
	case Network:
		_, err := netip.ParsePrefix(value)
		return err == nil
	case fact.Digest:
		return digestPattern.MatchString(value)
	case fact.Domain, DomainWithSubdomains:
		return len(value) <= maxNameBytes && domainPattern.MatchString(value)
	case fact.URL:
		host, _ := SplitURL(value)
		return host != ""
	case fact.Task:
		if !taskName.MatchString(value) || otherAutostart.MatchString(value) {
			return false
		}
	}
	// A name without a word would match nearly every event.
	name := fact.BaseName(value)
	hasWord := strings.ContainsFunc(name, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
	return hasWord && len(name) <= maxNameBytes && slices.ContainsFunc(lookups, func(l lookup) bool { return l.accepts(key) })
}

// ListKeys returns the key of a hostile value, and then that of its server if traffic may show only that. It returns
// nil if stored events cannot show the value: mail addresses are stored encrypted, no searched field has SHA-512, and a
// pattern needs whole events in their order.
func ListKeys(value threat.Observable) (keys []fact.Key) {
	host := value.Host()
	switch value.Kind {
	case threat.Network:
		keys = []fact.Key{{Kind: Network, Value: value.Value}}
	case threat.IP, threat.IPPort:
		keys = []fact.Key{{Kind: fact.Address, Value: host}}
	case threat.Domain, threat.DomainPort:
		keys = []fact.Key{{Kind: DomainWithSubdomains, Value: host}}
	case "md5", "sha1", "sha256", "sm3":
		keys = []fact.Key{{Kind: fact.Digest, Value: value.Value}}
	case "ja3", "ja4", "hassh":
		keys = []fact.Key{{Kind: fact.Kind(value.Kind), Value: value.Value}}
	case threat.URL:
		keys = []fact.Key{{Kind: fact.URL, Value: value.Value}}
		if len(value.Value) > maxValueBytes { // no query names what follows the path
			keys[0].Value, _, _ = strings.Cut(value.Value, "?")
		}
		// A name may serve harmless pages too, but nobody visits a bare address for those.
		if _, err := netip.ParseAddr(host); err == nil {
			keys = append(keys, fact.Key{Kind: fact.Address, Value: host})
		} else if standsForServer(value.Value) && !trace.IsPublicService(host) {
			keys = append(keys, fact.Key{Kind: fact.Domain, Value: host})
		}
	}
	return slices.DeleteFunc(keys, func(key fact.Key) bool { return !IsSearchable(key) })
}

// CanSearch reports whether stored events can show a value.
func CanSearch(value threat.Observable) bool { return len(ListKeys(value)) > 0 }

// standsForServer reports whether a URL is also searched by the name of its server. Traffic shows only the name for an
// encrypted page, and for a protocol such as a mining pool's.
func standsForServer(link string) bool {
	scheme, rest, _ := strings.Cut(link, "://")
	_, page, _ := strings.Cut(rest, "/")
	return scheme != "http" || page == ""
}

// splitValue returns the port and the query that a value names, if any.
func splitValue(value threat.Observable) (port, query string) {
	switch value.Kind {
	case threat.IPPort, threat.DomainPort:
		_, port, _ = net.SplitHostPort(value.Value) // an observable is valid
	case threat.URL:
		if link, err := url.Parse(value.Value); err == nil {
			return link.Port(), link.RawQuery
		}
	}
	return port, ""
}

func hasPortOrQuery(value threat.Observable) bool {
	port, query := splitValue(value)
	return value.Kind != threat.IPPort && port+query != ""
}

// isExact reports whether a contact would match a value live. Other contacts have reached only its server, or have looked it up.
func (c Contact) isExact(value threat.Observable) bool {
	port, query := splitValue(value)
	path, asked, _ := strings.Cut(c.target, "?")
	// A request to a proxy names the port of its target.
	hasPort := port == "" || port == strconv.Itoa(int(c.Port)) || strings.Contains(path+"/", ":"+port+"/")
	return c.Via != ViaLookup && hasPort && (query == "" || query == asked) && (value.Kind != threat.URL || c.kind == fact.URL)
}

// Hit says that a host has met a value. It has no host and no times if the events name no host. For a link or a value
// with a port, its Value is that, or the server with the ports that the host has used. For a network it has the addresses.
type Hit struct {
	fact.HostMatch
	IsInbound bool  // the connection came from the value
	Exact     Tally // the events that would match live
}

// Finding is what a search has found of one value at one site.
type Finding struct {
	Hits         []Hit // the earliest first, for each direction
	IsLowerBound bool
	// Exact has all events that would match live, also those of resolvers and outsiders. Days counts them for [ForHunt].
	Exact Tally
	Days  map[string]uint64
}

// Find returns the hits of a value at a site. [Result.Cover] says how far the site was searched for its keys.
func (r *Result) Find(site identity.Site, value threat.Observable) Finding {
	f := Finding{Days: map[string]uint64{}}
	outbound, inbound := NewHostSet(), NewHostSet()
	for _, key := range ListKeys(value) {
		outbound.merge(r.Hosts[key][site])
		inbound.merge(r.inbound[key][site])
	}
	f.addHosts(site, value, outbound, false /* isInbound */)
	f.addHosts(site, value, inbound, true /* isInbound */)
	return f
}

// merge adds the set of a key of another kind, which may be nil.
func (s *HostSet) merge(other *HostSet) {
	if other != nil {
		maps.Copy(s.Contacts, other.Contacts)
		maps.Copy(s.Servers, other.Servers)
		maps.Copy(s.resolvers, other.resolvers)
		s.IsLowerBound = s.IsLowerBound || other.IsLowerBound
	}
}

func (f *Finding) addHosts(site identity.Site, value threat.Observable, set *HostSet, isInbound bool) {
	f.IsLowerBound = f.IsLowerBound || set.IsLowerBound
	for c, tally := range set.Contacts {
		if c.isExact(value) && tally.Events > 0 {
			f.Exact = f.Exact.Add(tally)
			f.Days[c.day] += tally.Events
		}
	}
	var hits []Hit
	for host, contacts := range set.GroupContacts() {
		hit := Hit{HostMatch: set.describeHost(site, host, contacts), IsInbound: isInbound}
		hit.Value = describeMet(value, contacts)
		for _, c := range contacts {
			if c.isExact(value) {
				hit.Exact = hit.Exact.Add(set.Contacts[c])
			}
		}
		hits = append(hits, hit)
	}
	if len(hits) == 0 && len(set.Contacts) > 0 {
		hits = []Hit{{IsInbound: isInbound}}
		hits[0].Value = describeMet(value, slices.Collect(maps.Keys(set.Contacts)))
	}
	slices.SortFunc(hits, func(a, b Hit) int { return CompareMatches(a.HostMatch, b.HostMatch) })
	f.Hits = append(f.Hits, hits...)
}

// describeMet returns what a host has really met, if a value is a network or says more than its server.
func describeMet(value threat.Observable, contacts []Contact) string {
	if value.Kind == threat.Network {
		return listMetAddresses(contacts)
	}
	if value.Kind != threat.URL && value.Kind != threat.IPPort && value.Kind != threat.DomainPort {
		return ""
	}
	var ports []uint16
	for _, c := range contacts {
		if c.kind == fact.URL || c.isExact(value) {
			return value.Value
		}
		if c.Port != 0 && c.kind != fact.Domain {
			ports = append(ports, c.Port)
		}
	}
	var names []string
	for _, port := range slices.Compact(slices.Sorted(slices.Values(ports))) {
		names = append(names, strconv.Itoa(int(port)))
	}
	if names == nil {
		return value.Host()
	}
	return net.JoinHostPort(value.Host(), strings.Join(names[:min(len(names), maxNamedPorts)], ","))
}

func listMetAddresses(contacts []Contact) string {
	var addresses []string
	for _, c := range contacts {
		addresses = append(addresses, c.value)
	}
	addresses = slices.Compact(slices.Sorted(slices.Values(addresses)))
	if len(addresses) > maxNamedAddresses {
		addresses = append(addresses[:maxNamedAddresses], "…")
	}
	return strings.Join(addresses, " ")
}

// BuildFilter returns a search for every event that may show a value, or "" if there is none. store may be empty for both.
func BuildFilter(store string, value threat.Observable) string {
	var filters []string
	for _, key := range ListKeys(value) {
		for _, l := range lookups {
			if l.accepts(key) && (store == "" || store == l.store) {
				filters = append(filters, l.listFilters([]fact.Key{key}, true /* inAnyCase */)...)
			}
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(filters))), " or ")
}

// MatchEvent reports whether a whole stored event would match a value live.
func MatchEvent(store string, row api.Event, value threat.Observable) bool {
	for _, key := range ListKeys(value) {
		for _, l := range lookups {
			if !l.accepts(key) || l.store != store {
				continue
			}
			if field := l.findField(key, row); field != "" && describeContact(key, field, row).isExact(value) {
				return true
			}
		}
	}
	return false
}
