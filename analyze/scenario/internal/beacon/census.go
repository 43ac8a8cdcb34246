package beacon

import (
	"cmp"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"fengsui/internal/chinatime"
)

// A census has one entry for each server and TLS client fingerprint, which lists the hosts that use it (its users). It
// also has an entry for each host that calls internal servers regularly.
const (
	// MaxCensusEntries limits the entries of all three kinds together.
	MaxCensusEntries = 1 << 16
	// A server is common if at least commonHosts hosts use it. An entry lists no more users than that.
	commonHosts = 10
	// hostTTLDays is how long a host stays among an entry's users after its last use. Without this expiry, one host
	// whose address keeps changing would make a server common.
	hostTTLDays    = 30
	entryTTLDays   = 90 // an entry that has been unused for longer is reset
	evictionSample = 16 // entries that are compared to choose one for eviction
)

// subject is the kind of thing that a census entry describes.
type subject uint8

// The values are saved: do not change them.
const (
	subjectServer      subject = iota // its users are hosts
	subjectFingerprint                // its users are hosts
	subjectPoller                     // a host; its "users" are the internal servers that it calls regularly
)

type censusKey struct {
	Subject subject `json:"subject,omitempty"`
	Name    string  `json:"name"`
}

type user struct {
	Hash    uint32 `json:"h"`
	LastDay int32  `json:"d"`
}

// dayCounter counts the days on which something happened.
type dayCounter struct {
	Days    int   `json:"days"`
	LastDay int32 `json:"last_day"`
}

func (d *dayCounter) addDay(day int32) {
	if day > d.LastDay || d.Days == 0 {
		d.Days++
		d.LastDay = day
	}
}

type censusEntry struct {
	censusKey
	dayCounter
	Users []user `json:"users"`
	// Repeated is false until the entry is used a second time.
	Repeated bool `json:"repeated,omitempty"`
}

// usage is a census entry's state at one moment.
type usage struct {
	users     int // at most commonHosts
	days      int // days on which it was used, including today
	siteDays  int // days on which the census saw any call, including today
	siteHosts int // hosts that have called any server; at most commonHosts
}

// Census records which hosts use each server and TLS client fingerprint, so that beacon detection can distinguish rare
// ones from common ones. The zero value is ready to use.
type Census struct {
	mu      sync.Mutex
	site    dayCounter
	hosts   []user // of any server; they are not saved, but restored from the entries
	entries map[censusKey]*censusEntry
	evicted uint64
	lost    uint64 // evicted entries that had been used more than once
	limit   int    // 0 means MaxCensusEntries
}

// SetLimit replaces MaxCensusEntries. A larger census shrinks when it gets its next entry.
func (c *Census) SetLimit(entries int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limit = max(entries, 0)
}

// Usage returns the number of entries, and how many were evicted although they had been used more than once.
func (c *Census) Usage() (entries int64, lost uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return int64(len(c.entries)), c.lost
}

// dayNumber counts days in Beijing time.
func dayNumber(at time.Time) int32 {
	const secondsPerDay = 24 * 60 * 60
	_, offset := at.In(chinatime.Zone()).Zone()
	return int32((at.Unix() + int64(offset)) / secondsPerDay)
}

// recordUse records that the user with the given hash used a server or fingerprint, and returns its usage.
func (c *Census) recordUse(key censusKey, userHash uint32, at time.Time) usage {
	today := dayNumber(at)
	c.mu.Lock()
	defer c.mu.Unlock()
	if today > c.site.LastDay {
		c.hosts = dropExpiredUsers(c.hosts, today)
	}
	c.site.addDay(today)
	if key.Subject == subjectServer {
		c.hosts = addUser(c.hosts, user{userHash, today})
	}
	entry := c.entries[key]
	switch {
	case entry == nil:
		entry = &censusEntry{censusKey: key}
		c.insertEntry(entry)
	case today-entry.LastDay > entryTTLDays:
		*entry = censusEntry{censusKey: key}
	default:
		entry.Repeated = true
	}
	if today > entry.LastDay {
		entry.Users = dropExpiredUsers(entry.Users, today)
	}
	entry.addDay(today)
	entry.Users = addUser(entry.Users, user{userHash, today})
	return usage{users: len(entry.Users), days: entry.Days, siteDays: c.site.Days, siteHosts: len(c.hosts)}
}

// minHistoryDays is the number of days after which the census is taken to know the site's usual domains.
const minHistoryDays = 7

// LookUpName reports whether the site's hosts use the domain of a name, and whether only a few have just begun to.
// Nothing is new to a site without a history.
func (c *Census) LookUpName(name string) (isUsed, isNew bool) {
	name = normalizeName(name)
	domain := registeredDomain(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.entries[censusKey{subjectServer, domain}]
	if entry == nil {
		return false, false
	}
	return true, entry.isRare() && c.site.Days > minHistoryDays && !isServiceName(name, domain)
}

// IsFamiliarName reports whether a name belongs to a known service, or the site has used it for days or on many hosts.
func (c *Census) IsFamiliarName(name string) bool {
	name = normalizeName(name)
	domain := registeredDomain(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.entries[censusKey{subjectServer, domain}]
	return isServiceName(name, domain) || entry != nil && !entry.isRare()
}

func (e *censusEntry) isRare() bool { return e.Days <= newDays && len(e.Users) < commonHosts }

// addUser renews a user, or adds it if the list has fewer than commonHosts.
func addUser(users []user, added user) []user {
	index := slices.IndexFunc(users, func(u user) bool { return u.Hash == added.Hash })
	switch {
	case index >= 0:
		users[index].LastDay = max(users[index].LastDay, added.LastDay)
	case len(users) < commonHosts:
		users = append(users, added)
	}
	return users
}

func dropExpiredUsers(users []user, today int32) []user {
	return slices.DeleteFunc(users, func(u user) bool { return today-u.LastDay > hostTTLDays })
}

// insertEntry adds an entry. A full census drops the least valuable of a random sample.
func (c *Census) insertEntry(entry *censusEntry) {
	if c.entries == nil {
		c.entries = map[censusKey]*censusEntry{}
	}
	for len(c.entries) >= cmp.Or(c.limit, MaxCensusEntries) {
		var weakest *censusEntry
		sampled := 0
		for _, candidate := range c.entries {
			if weakest == nil || candidate.isWeakerThan(weakest) {
				weakest = candidate
			}
			sampled++
			if sampled == evictionSample {
				break
			}
		}
		delete(c.entries, weakest.censusKey)
		c.evicted++
		if weakest.Repeated {
			c.lost++
		}
	}
	c.entries[entry.censusKey] = entry
}

// isWeakerThan reports whether e should be evicted before other. Entries that were used only once go first, so that a
// scan does not push out the known servers.
func (e *censusEntry) isWeakerThan(other *censusEntry) bool {
	if e.Repeated != other.Repeated {
		return other.Repeated
	}
	return e.LastDay < other.LastDay
}

// Evicted returns the number of entries that were dropped because the census was full.
func (c *Census) Evicted() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.evicted
}

// IsEmpty reports whether the census has seen nothing.
func (c *Census) IsEmpty() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.entries) == 0
}

// CommonDomains returns, in sorted order, the common domains that have been used on more than newDays days. A newer
// one could be the command-and-control server of many freshly infected hosts. Addresses are left out, because they mean
// different things at different sites.
func (c *Census) CommonDomains() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var domains []string
	for key, entry := range c.entries {
		isEstablished := entry.Days > newDays && c.site.LastDay-entry.LastDay <= hostTTLDays
		if key.Subject == subjectServer && isEstablished && len(entry.Users) >= commonHosts && IsDomain(key.Name) {
			domains = append(domains, key.Name)
		}
	}
	slices.Sort(domains)
	return domains
}

type savedCensus struct {
	Site    dayCounter    `json:"site"`
	Entries []censusEntry `json:"entries"`
}

// MarshalJSON implements json.Marshaler. It encodes a copy, so that events do not wait for the encoding.
func (c *Census) MarshalJSON() ([]byte, error) {
	c.mu.Lock()
	saved := savedCensus{Site: c.site, Entries: make([]censusEntry, 0, len(c.entries))}
	for _, entry := range c.entries {
		copied := *entry
		copied.Users = slices.Clone(entry.Users)
		saved.Entries = append(saved.Entries, copied)
	}
	c.mu.Unlock()
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *Census) UnmarshalJSON(text []byte) error {
	var saved savedCensus
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.site = saved.Site
	c.entries, c.hosts = nil, nil
	for _, entry := range saved.Entries {
		c.insertEntry(&entry)
		for _, u := range entry.Users {
			if entry.Subject == subjectServer && c.site.LastDay-u.LastDay <= hostTTLDays {
				c.hosts = addUser(c.hosts, u)
			}
		}
	}
	return nil
}
