package vulnmgmt

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
	"unique"

	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/strutil"
	"fengsui/node/storage/lwwstore"
)

// Host is the in-memory form of a host record.
type Host struct {
	Site identity.Site
	// Host is the key of the record: the host's address, or its name if no address is known.
	Host        string
	Addr        netip.Addr // invalid if the host is known only by name
	Zone        string     // the network zone that the address is in
	LastScanned time.Time  // when the host was last scanned for vulnerabilities

	// hostname is the name that the record gives for the host, if any.
	hostname string
	websites []string // sorted; those that have a vulnerability, fixed or not
	items    []item
}

// IsBlank reports whether the host has no vulnerabilities and has never been scanned.
func (h *Host) IsBlank() bool { return len(h.items) == 0 && h.LastScanned.IsZero() }

// item is one vulnerability of a host, the in-memory form of a host record's entry. Its definition is interned, because
// many hosts share it. The embedded tracking holds its state on this host, such as its ticket and when it was fixed.
type item struct {
	definition unique.Handle[Definition]
	tracking
}

// State is the handling state of a vulnerability.
type State string

// The states of a vulnerability.
const (
	Open          State = "open"
	Ticketed      State = "ticketed"
	Accepted      State = "accepted" // the risk is accepted for a limited time
	FalsePositive State = "false"
	Fixed         State = "mended"
)

// NeedsFix reports whether the vulnerability is waiting to be fixed.
func (s State) NeedsFix() bool { return s == Open || s == Ticketed }

// Exists reports whether an attacker can still use the vulnerability, which includes an accepted one.
func (s State) Exists() bool { return s != FalsePositive && s != Fixed }

// state returns the state at the time now, in Unix milliseconds.
func (t *tracking) state(now int64) State {
	switch {
	case t.FalsePositive:
		return FalsePositive
	case t.FixedAt != 0:
		return Fixed
	case t.AcceptedUntil > now:
		return Accepted
	case t.Ticket != "":
		return Ticketed
	}
	return Open
}

func timeFromMillis(milliseconds int64) time.Time {
	if milliseconds == 0 {
		return time.Time{}
	}
	return time.UnixMilli(milliseconds).UTC()
}

// areValidTimes reports whether all timestamps are in the range that can be formatted.
func areValidTimes(milliseconds ...int64) bool {
	const limit = 1 << 47 // in the 65th century, so the year has four digits
	return slices.Min(milliseconds) >= 0 && slices.Max(milliseconds) < limit
}

// isValid reports whether the entry is within the bounds of those that this program writes.
func (e *entry) isValid() bool {
	textBytes := len(e.Number) + len(e.Title) + len(e.TitleZH) + len(e.Protocol) + len(e.Component) + len(e.FixedIn) +
		len(e.Tools) + len(e.Ticket)
	const maxTextBytes, maxWebsiteBytes = 1200, 260
	// An ID is a hash of the site, host and vulnerability, followed by the port. Both are encoded as letters.
	const idLength = idPrefixLetters + portLetters
	return len(e.ID) == idLength && textBytes <= maxTextBytes && slices.Contains(kinds, e.Kind) &&
		len(e.Website) <= maxWebsiteBytes &&
		areValidTimes(e.FirstSeen, e.LastSeen, e.FixedAt, e.AcceptedUntil, e.RecordedAt)
}

// index holds the host records of this site and of the sites below in memory.
type index struct {
	site identity.Site

	mu                   sync.RWMutex
	hosts                []*Host // sorted by site and host
	ownCount, belowCount int     // vulnerability counts of this site and of the sites below
	countBySite          map[identity.Site]int
}

func (i *index) search(site identity.Site, host string) (int, bool) {
	return slices.BinarySearchFunc(i.hosts, host, func(h *Host, host string) int {
		return cmp.Or(cmp.Compare(h.Site, site), strings.Compare(h.Host, host))
	})
}

// put updates the index from a host record that has changed in the observation store, where the records are persisted.
// It returns the number of the record's vulnerabilities that were dropped because they are invalid or exceed a limit.
func (i *index) put(it lwwstore.Item[hostRecord]) (dropped int) {
	i.mu.Lock()
	defer i.mu.Unlock()
	// vulnerabilitiesMax applies once to this site, and once to all sites below together.
	groupCount := &i.belowCount
	if it.Origin == i.site {
		groupCount = &i.ownCount
	}
	at, exists := i.search(it.Origin, it.Key)
	if exists {
		*groupCount -= len(i.hosts[at].items)
		i.countBySite[it.Origin] -= len(i.hosts[at].items)
	}
	record := it.Value
	if it.Deleted || !isValidName(it.Key) || !areValidTimes(record.LastScanned) {
		if exists {
			i.hosts = slices.Delete(i.hosts, at, at+1)
		}
		return len(record.Entries)
	}
	limit := min(len(record.Entries), perHostMax, vulnerabilitiesMax-*groupCount)
	if it.Origin != i.site {
		// The sites below share one limit. So that one site cannot use it up, a site may hold no more than the space
		// that remains free afterwards. Each added item raises the site's count and lowers the free space by one,
		// hence the division by 2.
		limit = max(0, min(limit, (vulnerabilitiesMax-i.belowCount-i.countBySite[it.Origin])/2))
	}
	h := &Host{
		Site:        it.Origin,
		Host:        it.Key,
		Zone:        strutil.Shorten(record.Zone, 200),
		LastScanned: timeFromMillis(record.LastScanned),
		hostname:    strutil.Shorten(record.Name, 255),
		items:       make([]item, 0, limit),
	}
	h.Addr, _ = netip.ParseAddr(it.Key) // fails for a host name, leaving Addr invalid
	for _, e := range record.Entries[:limit] {
		if e.isValid() {
			h.items = append(h.items, item{definition: unique.Make(e.Definition), tracking: e.tracking})
			if e.Website != "" {
				h.websites = append(h.websites, e.Website)
			}
		}
	}
	slices.Sort(h.websites)
	h.websites = slices.Clone(slices.Compact(h.websites))
	i.countBySite[it.Origin] += len(h.items)
	*groupCount += len(h.items)
	if exists {
		i.hosts[at] = h
	} else {
		i.hosts = slices.Insert(i.hosts, at, h)
	}
	return len(record.Entries) - len(h.items)
}

func (i *index) isFull() bool {
	i.mu.RLock()
	defer i.mu.RUnlock()
	return i.ownCount >= vulnerabilitiesMax
}

// get returns a host, or nil if it has no host record.
func (i *index) get(site identity.Site, host string) *Host {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if at, ok := i.search(site, host); ok {
		return i.hosts[at]
	}
	return nil
}

// hostsOf lists the hosts of the wanted sites.
func (i *index) hostsOf(wanted func(identity.Site) bool) (hosts []*Host) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	for from := 0; from < len(i.hosts); {
		site := i.hosts[from].Site
		// site+"\x00" sorts directly after site, so this search finds the first host of the next site.
		to, _ := i.search(site+"\x00", "")
		if wanted(site) {
			hosts = append(hosts, i.hosts[from:to]...)
		}
		from = to
	}
	return hosts
}

func (i *index) localHosts() []*Host {
	return i.hostsOf(func(s identity.Site) bool { return s == i.site })
}

// nameResolver finds the local hosts by their names and those of their websites. It is a snapshot from its first use.
type nameResolver struct {
	index       *index
	hostsByName map[string][]string
}

// hostsNamed returns the keys of the host records that have a name or a website.
func (n *nameResolver) hostsNamed(name string) []string {
	if n.hostsByName == nil {
		n.hostsByName = map[string][]string{}
		for _, h := range n.index.localHosts() {
			for _, website := range h.websites {
				n.hostsByName[website] = append(n.hostsByName[website], h.Host)
			}
			if h.hostname != "" && !slices.Contains(h.websites, h.hostname) {
				n.hostsByName[h.hostname] = append(n.hostsByName[h.hostname], h.Host)
			}
		}
	}
	return n.hostsByName[name]
}

// resolve maps a host to the key of its host record. If a name has no record of its own and exactly one local host has
// that name, the key is that host's address. Otherwise the key is the host itself.
func (n *nameResolver) resolve(host string) string {
	_, err := netip.ParseAddr(host)
	if isAddress := err == nil; isAddress || n.index.get(n.index.site, host) != nil {
		return host
	}
	if matches := n.hostsNamed(host); len(matches) == 1 {
		return matches[0]
	}
	return host
}

// Level converts a severity to the scale of alerts and tickets, from 1 (critical) to 4 (low). Severities rise in the
// opposite direction, and those below Low count as Low.
func Level(s vuln.Severity) int { return 1 + int(vuln.Critical-max(s, vuln.Low)) }

// CountAndWorstLevel returns the number of vulnerabilities that need a fix at an address, and the level of the most
// severe, or 0 if there is none.
func (svc *Service) CountAndWorstLevel(site identity.Site, addr netip.Addr) (count, level int) {
	h := svc.index.get(site, addr.Unmap().String())
	now := time.Now().UnixMilli()
	if h == nil {
		return 0, 0
	}
	for i := range h.items {
		if it := &h.items[i]; it.state(now).NeedsFix() {
			count++
			if l := Level(it.definition.Value().Severity); level == 0 || l < level {
				level = l
			}
		}
	}
	return count, level
}
