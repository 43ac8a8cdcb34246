package business

import (
	"cmp"
	"time"
)

const (
	// usesMax bounds the Use entries of a day, of which there is one per account and resource. Further ones are counted
	// under the empty Link.
	usesMax = 3000
	// daysMax bounds the days of one system that are buffered until TakeDays is called.
	daysMax = 40
)

// Day holds the usage statistics of one business system on one day. It counts acts: single operations, such as requests
// and SQL statements, that a person or program performed in the system. Last is the time of the latest act.
type Day struct {
	System string    `json:"system"`
	Title  string    `json:"title"`
	Date   string    `json:"date"`
	Last   time.Time `json:"last"`
	Hours  [24]int64 `json:"hours"` // acts per hour
	Alerts int64     `json:"alerts"`
	Uses   []Use     `json:"uses"`

	indexByLink map[Link]int // index into Uses
}

// Link is a pair of an account, with its role, and a resource that the account used. Table is true if the resource is
// in a database. Account or Resource is empty if its name is unknown or was removed by Day.ByRole, and such uses are
// counted together. The zero Link also collects the uses beyond usesMax.
type Link struct {
	Account  string `json:"account"`
	Role     string `json:"role"`
	Resource string `json:"resource"`
	Table    bool   `json:"table,omitempty"`
}

// Use holds the usage counters of one Link.
type Use struct {
	Link
	// Described is true if the resource is listed in the system's description, the document that says how the system is
	// normally used.
	Described bool  `json:"described,omitempty"`
	Sensitive bool  `json:"sensitive,omitempty"`
	Reads     int64 `json:"reads"`
	// Rows is the number of rows read. A request whose log gives no number counts as one.
	Rows    int64 `json:"rows" doc:"read; one for each request whose log does not say"`
	Changes int64 `json:"changes"`
	Alerts  int64 `json:"alerts"`
}

// Add adds the counters of u to the day. Once the day has usesMax entries, a new Link is counted under the zero Link.
// That limit is 10% higher for a use with alerts.
func (d *Day) Add(u Use) {
	if d.indexByLink == nil {
		d.indexByLink = map[Link]int{}
		for i, existing := range d.Uses {
			d.indexByLink[existing.Link] = i
		}
	}
	i, known := d.indexByLink[u.Link]
	limit := usesMax
	if u.Alerts != 0 {
		limit += usesMax / 10
	}
	if !known && len(d.Uses) >= limit {
		u.Link = Link{}
		i, known = d.indexByLink[u.Link]
	}
	if !known {
		i = len(d.Uses)
		d.indexByLink[u.Link] = len(d.Uses)
		d.Uses = append(d.Uses, Use{Link: u.Link})
	}
	total := &d.Uses[i]
	total.Described = total.Described || u.Described
	total.Sensitive = total.Sensitive || u.Sensitive
	total.Reads = total.Reads + u.Reads
	total.Rows = total.Rows + u.Rows
	total.Changes = total.Changes + u.Changes
	total.Alerts = total.Alerts + u.Alerts
}

// Merge adds the counters of another Day of the same system.
func (d *Day) Merge(other *Day) {
	if !other.Last.Before(d.Last) {
		d.System = other.System
		d.Title = other.Title
		d.Date = other.Date
		d.Last = other.Last
	}
	d.Alerts += other.Alerts
	for hour, n := range other.Hours {
		d.Hours[hour] += n
	}
	for _, u := range other.Uses {
		d.Add(u)
	}
}

// ByRole returns a copy of the day that may leave the site. The copy is aggregated by role: it has no account names,
// and names only the resources that are database tables or are listed in the system's description.
func (d *Day) ByRole() Day {
	out := *d
	out.Uses = nil
	out.indexByLink = nil
	for _, u := range d.Uses {
		u.Account = ""
		if !u.Described && !u.Table {
			u.Resource = ""
		}
		out.Add(u)
	}
	return out
}

// count adds an act, and the number of alerts that it raised, to the day.
func (d *Day) count(a *Act, alerts int) {
	d.Hours[Beijing(a.At).Hour()]++
	if a.At.After(d.Last) {
		d.Last = a.At
	}
	u := Use{
		Link:      Link{Account: a.Account, Role: a.Role, Resource: a.Resource, Table: a.Database},
		Described: a.Described,
		Sensitive: a.Sensitive,
		Alerts:    int64(alerts),
	}
	// a.terms.Networks lists the networks from which use is permitted. If there is such a restriction, clients are
	// internal and an address identifies a workstation. An act without an account is then counted under its actor, such
	// as the client's address.
	if len(a.terms.Networks) > 0 {
		u.Account = cmp.Or(u.Account, a.Actor())
	}
	switch {
	case a.Reads():
		u.Reads = 1
		u.Rows = a.RowsOrOne()
	// Change modifies data, and Alter modifies the schema or privileges.
	case !a.Refused && (a.Verb == Change || a.Verb == Alter):
		u.Changes = 1
	// The act neither read nor changed data, and raised no alert, so it counts only in Hours.
	case alerts == 0:
		return
	}
	d.Add(u)
}

// TakeDays returns and clears the statistics collected since the last call.
func (m *Memory) TakeDays() (days []*Day) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, system := range m.systems {
		system.mu.Lock()
		for _, d := range system.days {
			days = append(days, d)
		}
		clear(system.days)
		system.mu.Unlock()
	}
	return days
}
