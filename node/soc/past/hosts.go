package past

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// Host has an address or a name or both. It is zero for events that name no host of the site.
type Host struct{ Address, Name string }

// NewHost accepts an invalid address.
func NewHost(address netip.Addr, name string) Host {
	if !address.IsValid() {
		return Host{Name: name}
	}
	return Host{Address: address.String(), Name: name}
}

// Tally sums up some events.
type Tally struct {
	First, Last time.Time
	// Only a hunt counts the events, and keeps the ends of one of their connections.
	Events         uint64
	Client, Server netip.AddrPort
}

// Add returns the sum of two tallies, either of which may be zero.
func (t Tally) Add(other Tally) Tally {
	return Tally{
		First: timeutil.Earlier(t.First, other.First), Last: timeutil.Later(t.Last, other.Last), Events: t.Events + other.Events,
		Client: cmp.Or(t.Client, other.Client), Server: cmp.Or(t.Server, other.Server),
	}
}

// readTally returns zero for a row without times.
func readTally(row api.Event) Tally {
	first, firstErr := time.Parse(time.RFC3339Nano, row["earliest"])
	last, lastErr := time.Parse(time.RFC3339Nano, row["latest"])
	if firstErr != nil || lastErr != nil {
		return Tally{}
	}
	events, _ := strconv.ParseUint(row["events"], 10, 64) // not every search asks for it
	return Tally{First: first.UTC(), Last: last.UTC(), Events: events}
}

// Contact is one way in which a host has met a key.
type Contact struct {
	Host Host
	Port uint16
	// Name and Via say how the host has reached an address.
	Name string
	Via  Via

	value  string // see findOwnValue
	target string // url.original, if a hunt needs it
	day    string
	kind   fact.Kind // of the key
}

// describeContact returns how the host of a row has met a key, which one of the row's fields shows.
func describeContact(key fact.Key, field string, row api.Event) Contact {
	c := Contact{kind: key.Kind, value: findOwnValue(key, field, row[field])}
	if slices.Contains(AnswerFields, field) {
		c.Name, c.Via = NormalizeName(row[questionField]), ViaLookup
	} else if field != questionField && field != "source.ip" {
		c.Port = ParsePort(row["destination.port"])
		c.Name, c.Via = ChooseName(row["url.domain"], row["tls.client.server_name"])
		c.target = row[targetField]
	}
	return c
}

// HostSet collects the hosts in the rows or the live hits of one site.
type HostSet struct {
	Contacts map[Contact]Tally
	// Servers were asked for the key. If they ask for it in turn, they are resolvers or proxies.
	Servers      map[string]bool
	IsLowerBound bool

	// resolvers have named the address in an answer. Their own lookups are those of their clients.
	resolvers map[string]bool
	event     event.Event
}

// NewHostSet returns an empty set.
func NewHostSet() *HostSet {
	return &HostSet{Contacts: map[Contact]Tally{}, Servers: map[string]bool{}, resolvers: map[string]bool{}}
}

func (s *HostSet) isCutAndEmpty() bool { return s != nil && s.IsLowerBound && len(s.Contacts) == 0 }

// AddRow adds the host of a row of [GroupByHost].
func (s *HostSet) AddRow(store string, row api.Event) { s.add(store, row, Contact{}, readTally(row)) }

// add adds the host of a row, which has met the key as c says.
func (s *HostSet) add(store string, row api.Event, c Contact, tally Tally) {
	e := &s.event
	e.Reset(row["event.dataset"], tally.Last)
	e.Class = event.ClassTraffic
	if store == logsql.Logs {
		e.Class = event.ClassLog
	}
	switch server := row["destination.ip"]; {
	case row[fileDirection] == "to_server": // the receiver has the file
		row = api.Event{"source.ip": server}
	case row[fileDirection] != "", server == "", server == row["source.ip"]:
	case c.Via == ViaLookup:
		s.resolvers[server] = true
	default:
		s.Servers[server] = true
	}
	for field, value := range row {
		e.Str(e.Name(field), value)
	}
	address, name := FindClient(e)
	c.Host = NewHost(address, name)
	if address.IsValid() && row["source.ip"] != "" && tally.Events > 0 {
		tally.Client = netip.AddrPortFrom(address, ParsePort(row["client_port"]))
		tally.Server = netip.AddrPortFrom(e.FindAddress(event.DestinationIP), ParsePort(row["destination.port"]))
	}
	s.Contacts[c] = s.Contacts[c].Add(tally)
}

// GroupContacts joins the addresses and names that some row shows together, and returns the contacts of each host.
func (s *HostSet) GroupContacts() map[Host][]Contact {
	nameOf, addressOf := map[string]string{}, map[string]string{}
	for c := range s.Contacts {
		if h := c.Host; h.Address != "" && h.Name != "" {
			nameOf[h.Address] = max(nameOf[h.Address], h.Name)
			addressOf[h.Name] = max(addressOf[h.Name], h.Address)
		}
	}
	joined := map[Host][]Contact{}
	for c := range s.Contacts {
		h := c.Host
		h.Name = cmp.Or(h.Name, nameOf[h.Address])
		h.Address = cmp.Or(addressOf[h.Name], h.Address)
		isRelay := s.Servers[h.Address] || c.Via == ViaLookup && s.resolvers[h.Address]
		if h != (Host{}) && !isRelay {
			joined[h] = append(joined[h], c)
		}
	}
	return joined
}

// describeHost sums up some contacts of a host.
func (s *HostSet) describeHost(site identity.Site, h Host, contacts []Contact) fact.HostMatch {
	var seen Tally
	var value string
	for _, c := range contacts {
		seen = seen.Add(s.Contacts[c])
		value = max(value, c.value)
	}
	return fact.HostMatch{Site: site, Address: h.Address, Name: h.Name, Value: value, First: seen.First, Last: seen.Last}
}

// ListHosts returns the hosts of whose contacts filter keeps any, the earliest first.
func (s *HostSet) ListHosts(site identity.Site, filter func([]Contact) []Contact) (hosts []fact.HostMatch) {
	for h, contacts := range s.GroupContacts() {
		if match := s.describeHost(site, h, filter(contacts)); !match.First.IsZero() {
			hosts = append(hosts, match)
		}
	}
	slices.SortFunc(hosts, CompareMatches)
	return hosts
}

// KeepAll is a filter for [HostSet.ListHosts].
func KeepAll(contacts []Contact) []Contact { return contacts }

// CompareMatches puts the earliest host first.
func CompareMatches(a, b fact.HostMatch) int {
	return cmp.Or(a.First.Compare(b.First), cmp.Compare(a.Site, b.Site), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Address, b.Address))
}
