package learn

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/business"
	"fengsui/capture/event"
)

const (
	keysMax                = business.ListMax // entries per map
	daysMax                = 62
	rolesMax               = 40
	maxResourcesPerAccount = 200 // resources per account
)

// sourceFields are the fields that may identify the system of a log line, in order of preference.
var sourceFields = []string{
	"service.name", "app", "application", "system",
	"fengsui.db.name", "url.domain", "fengsui.collector", "process.name", "host.name",
}

// Learner collects statistics about a business system, from which a description of its normal use is proposed. It
// counts events and the acts in them: an act is one request, application action or database statement.
type Learner struct {
	Events, Acts int
	Crowded      int // times that a value was dropped because of a size limit

	system       *business.System
	actsBuffer   []business.Act
	days         map[string]bool
	sourceCounts map[[2]string]int // log lines by {source field, its value}; the zero key counts the rest
	servers      map[netip.AddrPort]*daySet
	servingHosts map[netip.Addr]bool
	networks     map[netip.Prefix]*daySet
	accounts     map[string]*account
	resources    map[resourceKey]*resource
	// guessedFields counts log lines by {field key, column heading}. The heading names the column of the log record
	// that was guessed to hold the field.
	guessedFields map[[2]string]int

	pollDetector pollDetector
	secondPass   bool   // the caller is feeding the same events again, to count them without the polls
	polls        []Poll // requests that clients repeat on a timer; found in the first pass, and ignored in the second
}

// daySet is the set of days on which something was seen.
type daySet map[string]bool

func (s *daySet) add(day string) {
	if *s == nil {
		*s = daySet{}
	}
	(*s)[day] = true
}

type account struct {
	name, role       string
	acts, statements int
	daysByHour       [24]daySet
	resourceUses     map[string]int
	peaksByDay       map[string]*peaks
}

// peaks holds the maximum amounts of one account on one day.
type peaks struct{ callsPerMinute, exportedRowsPerHour, exportedBytesPerHour, changedRowsPerAct, readRowsPerAct peak }

// peak tracks the highest sum reached in any one bucket. The caller numbers the buckets, for example by minute or hour.
type peak struct{ bucket, sum, highest int64 }

func (p *peak) add(bucket, amount int64) {
	if bucket != p.bucket {
		p.bucket = bucket
		p.sum = 0
	}
	p.sum += amount
	p.highest = max(p.highest, p.sum)
}

type resourceKey struct {
	name    string
	isTable bool
}

type resource struct {
	acts  int
	verbs map[business.Verb]int
}

// New returns an empty Learner.
func New() *Learner {
	return &Learner{
		system:        business.NewSystem(),
		days:          map[string]bool{},
		sourceCounts:  map[[2]string]int{},
		servers:       map[netip.AddrPort]*daySet{},
		servingHosts:  map[netip.Addr]bool{},
		networks:      map[netip.Prefix]*daySet{},
		accounts:      map[string]*account{},
		resources:     map[resourceKey]*resource{},
		guessedFields: map[[2]string]int{},
		pollDetector:  pollDetector{shapes: map[shapeKey]*shape{}},
	}
}

// System returns the description of the business system, by which the Learner extracts acts from events. Fields that
// are set on it before the first event become part of the proposal.
func (l *Learner) System() *business.System { return l.system }

// getOrAdd returns the value of key, adding it if needed. If the map is full, it counts a dropped value and returns a
// throwaway one, so that callers need no check.
func getOrAdd[K comparable, V any](l *Learner, table map[K]*V, key K) *V {
	v := table[key]
	if v == nil {
		v = new(V)
		if len(table) < keysMax {
			table[key] = v
		} else {
			l.Crowded++
		}
	}
	return v
}

// Event adds one event of the system.
func (l *Learner) Event(e *event.Event) {
	l.Events++
	day := business.Beijing(e.When()).Format(time.DateOnly)
	server := business.ServerOf(e)
	// Once daysMax days are known, events of other days are ignored.
	if !l.days[day] && len(l.days) >= daysMax {
		l.Crowded++
		return
	}
	l.actsBuffer = l.system.Acts(l.actsBuffer[:0], e)
	// Count a server only if its TCP port was open, or a firewall allowed the connection.
	if server.IsValid() && business.PortAnswered(e) {
		getOrAdd(l, l.servers, server).add(day)
		l.days[day] = true
		// servingHosts holds the servers on which an act was seen. The nil check excludes a server that did not fit
		// into l.servers.
		if len(l.actsBuffer) > 0 && l.servers[server] != nil {
			l.servingHosts[server.Addr()] = true
		}
	}
	for i := range l.actsBuffer {
		a := &l.actsBuffer[i]
		// An act that the business system refused does not count as normal use.
		if a.Refused {
			continue
		}
		isPoll := slices.ContainsFunc(l.polls, func(p Poll) bool { return p.covers(a) })
		if !isPoll {
			l.days[day] = true
			l.addAct(a, day)
		}
	}
	if len(l.actsBuffer) > 0 && e.Class == event.ClassLog {
		var source [2]string
		i := slices.IndexFunc(sourceFields, func(field string) bool { return e.TextOf(field) != "" })
		if i >= 0 && len(l.sourceCounts) < keysMax {
			source = [2]string{sourceFields[i], e.TextOf(sourceFields[i])}
		}
		l.sourceCounts[source]++
		for key, heading := range l.system.GuessedFields(e) {
			if len(l.guessedFields) < keysMax {
				l.guessedFields[[2]string{key, heading}]++
			}
		}
	}
}

func (l *Learner) addAct(a *business.Act, day string) {
	l.Acts++
	// a.Database is true if the act is an SQL statement.
	r := getOrAdd(l, l.resources, resourceKey{name: a.Resource, isTable: a.Database})
	r.acts++
	if r.verbs == nil {
		r.verbs = map[business.Verb]int{}
	}
	r.verbs[a.Verb]++
	if !l.secondPass {
		l.pollDetector.add(a, day)
	}
	if a.Address.IsValid() {
		// Addresses are grouped by /24 for IPv4 and by /56 for IPv6.
		bits := 56
		if a.Address.Is4() {
			bits = 24
		}
		getOrAdd(l, l.networks, netip.PrefixFrom(a.Address, bits).Masked()).add(day)
	}
	if a.Account == "" {
		return
	}
	acct := getOrAdd(l, l.accounts, a.Account)
	acct.acts++
	if acct.resourceUses == nil {
		acct.name = a.Account
		acct.resourceUses = map[string]int{}
		acct.peaksByDay = map[string]*peaks{}
	}
	acct.role = cmp.Or(a.Role, acct.role)
	acct.daysByHour[business.Beijing(a.At).Hour()].add(day)
	if a.Verb != business.Login && a.Verb != business.Logout {
		withinLimit := len(acct.resourceUses) < maxResourcesPerAccount || acct.resourceUses[a.Resource] > 0
		if withinLimit {
			acct.resourceUses[a.Resource]++
		}
	}
	p := getOrAdd(l, acct.peaksByDay, day)
	hour := a.At.Unix() / 3600
	// The numbers of changed and read rows use a new bucket for each act, so their peaks are the largest single act.
	uniqueBucket := int64(l.Acts)
	if a.Database {
		acct.statements++
	} else {
		p.callsPerMinute.add(a.At.Unix()/60, 1)
	}
	switch a.Verb {
	case business.Export:
		p.exportedRowsPerHour.add(hour, a.RowsOrOne())
		p.exportedBytesPerHour.add(hour, a.Bytes)
	case business.Change:
		p.changedRowsPerAct.add(uniqueBucket, a.RowsOrOne())
	case business.View:
		p.readRowsPerAct.add(uniqueBucket, a.RowsOrOne())
	}
}

// isUsual reports whether something that was seen on the days in set counts as normal. It must have been seen on more
// than one day, but one day is enough if the sample covers fewer than three days.
func (l *Learner) isUsual(set daySet) bool { return len(set) > 1 || (len(set) == 1 && len(l.days) < 3) }

// role is a group of accounts that seem to do the same work.
type role struct {
	name      string
	fromLog   bool // the name comes from the log
	isProgram bool
	members   []*account
}

// inferRoles groups accounts by the role that the log names, and the others by the resources that they use. An account
// that software uses instead of a person (see isProgram) gets a role of its own.
func (l *Learner) inferRoles() (list []*role) {
	busiest := slices.SortedFunc(maps.Values(l.accounts), func(a, b *account) int {
		return cmp.Or(b.acts-a.acts, cmp.Compare(a.name, b.name))
	})
	for _, acct := range busiest {
		isProgram := l.isProgram(acct)
		i := slices.IndexFunc(list, func(r *role) bool {
			// Roles from the log are matched by name, and programs are never grouped. Other accounts join a group if
			// they share 60% of their resource use with its busiest member.
			if isProgram || r.isProgram {
				return false
			}
			if acct.role != "" || r.fromLog {
				return r.fromLog && r.name == acct.role
			}
			return overlap(acct, r.members[0]) >= 0.6
		})
		if i < 0 && len(list) < rolesMax {
			r := &role{name: fmt.Sprintf("group-%d", len(list)+1), isProgram: isProgram}
			if isProgram {
				r.name = fmt.Sprintf("program-%d", len(list)+1)
			} else if acct.role != "" {
				r.name = acct.role
				r.fromLog = true
			}
			i = len(list)
			list = append(list, r)
		}
		if i >= 0 {
			list[i].members = append(list[i].members, acct)
		}
	}
	return list
}

// isProgram reports whether an account is active at least 18 hours a day, or mostly sends database statements.
func (l *Learner) isProgram(acct *account) bool {
	activeHours := 0
	for _, days := range acct.daysByHour {
		activeHours += len(days)
	}
	return activeHours >= 18*len(acct.peaksByDay) || acct.statements*2 > acct.acts
}

// overlap returns the share of resource use that two accounts have in common, from 0 to 1.
func overlap(a, b *account) (share float64) {
	total := func(acct *account) (sum float64) {
		for _, n := range acct.resourceUses {
			sum += float64(n)
		}
		return max(sum, 1)
	}
	ofA, ofB := total(a), total(b)
	for name, n := range a.resourceUses {
		share += min(float64(n)/ofA, float64(b.resourceUses[name])/ofB)
	}
	return share
}

// proposeHours returns the working hours to propose for a role: the whole day except the role's longest idle period.
// The hour before and the hour after each active hour also count as active. So do the hours in defaultHours, because a
// sample of one week does not show all overtime.
func (l *Learner) proposeHours(r *role, defaultHours business.Hours) business.Hours {
	var allowed [24]bool
	for hour := range allowed {
		days := daySet{}
		for _, acct := range r.members {
			maps.Copy(days, acct.daysByHour[hour])
		}
		if l.isUsual(days) {
			previous, next := (hour+23)%24, (hour+1)%24
			allowed[previous], allowed[hour], allowed[next] = true, true, true
		}
		if minute := hour * 60; defaultHours.From <= minute && minute < defaultHours.To {
			allowed[hour] = true
		}
	}
	var best business.Hours
	// Go around the clock twice, to find an idle period that spans midnight.
	idleHours, longest := 0, 0 // lengths of the current and the longest idle period, in hours
	for hour := range 48 {
		idleHours++
		if allowed[hour%24] {
			idleHours = 0
		}
		if idleHours > longest {
			longest = idleHours
			// Work begins when the idle period ends, and ends when it begins.
			idleStart, idleEnd := (hour+1-idleHours)%24, (hour+1)%24
			best = business.Hours{From: idleEnd * 60, To: idleStart * 60}
		}
	}
	return best
}

// proposeLimit returns three times the median of a role's daily peaks, rounded up to a multiple of ten. It returns 0 if
// there are fewer than three peaks.
func (r *role) proposeLimit(peakOf func(*peaks) int64) int64 {
	var all []int64
	for _, acct := range r.members {
		for _, p := range acct.peaksByDay {
			if n := peakOf(p); n > 0 {
				all = append(all, n)
			}
		}
	}
	if len(all) < 3 {
		return 0
	}
	limit := 3 * business.Median(all)
	roundedUp := (limit + 9) / 10 * 10
	return min(roundedUp, business.AmountMax)
}
