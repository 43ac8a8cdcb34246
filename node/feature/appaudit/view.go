package appaudit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/business"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/lwwstore"
)

// ErrUnknown means that this site has no description (monitoring configuration) of a business system, and that no site
// below has reported the system.
var ErrUnknown = errors.New("no such business system")

// System summarises one business system of one site over a number of days. Acts counts the user actions. Last is the
// time of the latest action, or zero if no event of these days matched the system's configuration. Rows counts the data
// rows that were read, and Sensitive counts the sensitive rows among them.
type System struct {
	Site      identity.Site `json:"site"`
	Name      string        `json:"name"`
	Title     string        `json:"title"`
	Last      time.Time     `json:"last,omitzero" doc:"its last act; none: no event of these days fits the description"`
	Acts      int64         `json:"acts"`
	Rows      int64         `json:"rows" doc:"read"`
	Sensitive int64         `json:"sensitive" doc:"of those rows"`
	Alerts    int64         `json:"alerts"`
}

func (s *System) add(d *business.Day) {
	s.Title = cmp.Or(s.Title, d.Title)
	s.Alerts = s.Alerts + d.Alerts
	s.Last = timeutil.Later(s.Last, d.Last)
	for _, n := range d.Hours {
		s.Acts += n
	}
	for _, u := range d.Uses {
		s.Rows += u.Rows
		if u.Sensitive {
			s.Sensitive += u.Rows
		}
	}
}

// Graph shows which accounts or roles read which resources in one system. Hours counts the user actions by hour of the
// day, in Beijing time. Uses holds the counters for each pair of an account or role and a resource, sorted by the
// number of rows read, largest first.
type Graph struct {
	System
	// NamesAccounts reports whether Uses names accounts. For a site below, it names only roles.
	NamesAccounts bool           `json:"named" doc:"uses name accounts; those of a site below name roles only"`
	Hours         []int64        `json:"hours" doc:"acts by the hour of the day, in Beijing"`
	Uses          []business.Use `json:"uses" doc:"most rows first"`
}

// List returns the systems of this site and the sites below, over the given number of days including today. Those with
// the most alerts come first.
func (svc *Service) List(now time.Time, days int) ([]*System, error) {
	list := []*System{}
	known := map[[2]string]*System{}
	findOrAdd := func(site identity.Site, name string) *System {
		key := [2]string{site.String(), name}
		if known[key] == nil {
			known[key] = &System{Site: site, Name: name}
			list = append(list, known[key])
		}
		return known[key]
	}
	for _, s := range svc.Systems() {
		findOrAdd(svc.cfg.Observations.Site(), s.Name).Title = s.Title
	}
	// The daily statistics are kept both by account and by role. Only those by role are available for the sites below.
	const allSites, allSystems = "", ""
	err := svc.eachDay(svc.byRole, allSites, allSystems, now, days, func(site identity.Site, d *business.Day) {
		findOrAdd(site, d.System).add(d)
	})
	slices.SortFunc(list, func(x, y *System) int {
		return cmp.Or(cmp.Compare(y.Alerts, x.Alerts), cmp.Compare(y.Acts, x.Acts), cmp.Compare(x.Site, y.Site),
			cmp.Compare(x.Name, y.Name))
	})
	return list, err
}

// Graph returns the usage of one system over the given number of days.
func (svc *Service) Graph(site identity.Site, name string, now time.Time, days int) (Graph, error) {
	g := Graph{System: System{Site: site, Name: name}, NamesAccounts: site == svc.cfg.Observations.Site()}
	collection := svc.byRole
	if g.NamesAccounts {
		collection = svc.byAccount
		if configured := business.Named(svc.Systems(), name); configured != nil {
			g.Title = configured.Title
		}
	}
	all := business.Day{Uses: []business.Use{}}
	if err := svc.eachDay(collection, site, name+"/", now, days, func(_ identity.Site, d *business.Day) {
		all.Merge(d)
	}); err != nil {
		return g, err
	}
	g.add(&all)
	// The title comes from the description or from the statistics, so without one the system is unknown.
	if g.Title == "" {
		return g, fmt.Errorf("%w: %q at %s", ErrUnknown, name, site)
	}
	g.Hours = all.Hours[:]
	g.Uses = all.Uses
	slices.SortStableFunc(g.Uses, func(x, y business.Use) int { return cmp.Compare(y.Rows, x.Rows) })
	return g, nil
}

// eachDay calls do for each record of daily statistics in collection, over the given number of days including today. It
// first flushes this node's current counts.
//
// site selects the records of one site, or of all sites if it is empty. A record's key is its date and a slash,
// followed by the name of its system. prefix selects the keys whose part after the date begins with prefix.
func (svc *Service) eachDay(
	collection *lwwstore.Collection[business.Day],
	site identity.Site,
	prefix string,
	now time.Time,
	days int,
	do func(identity.Site, *business.Day),
) error {
	err := svc.flushUsage(now)
	// The store's health check reports that it is full, and what it holds can still be shown.
	if errors.Is(err, lwwstore.ErrFull) {
		err = nil
	}
	for ago := 0; ago < days && err == nil; ago++ {
		err = collection.Each(site, dateDaysAgo(now, ago)+"/"+prefix, func(item lwwstore.Item[business.Day]) bool {
			do(item.Origin, &item.Value)
			return true
		})
	}
	return err
}
