package datasec

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"time"

	"fengsui/analyze/dataalert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
)

const (
	alertsShown = 200
	namesMax    = 1000 // distinct classes or vulnerability types that are counted
)

// Counts holds numbers of data assets, such as tables, files and API endpoints: in total, and by sensitivity grade,
// class of data and type of vulnerability.
type Counts struct {
	Assets     int `json:"assets"`
	Unreadable int `json:"unread"`
	// Grades is indexed by sensitivity grade, from 1 to 4. Index 0 counts the ungraded assets.
	Grades          [5]int         `json:"grades" doc:"from 0, ungraded, to 4"`
	Classes         map[string]int `json:"classes,omitempty"`
	Vulnerabilities map[string]int `json:"flaws,omitempty"`
}

// addClamped returns sum plus n. It first clamps n to the number of assets that a site can have, because counts from
// the sites below are untrusted.
func addClamped(sum, n int) int { return sum + min(max(n, 0), assetsMax) }

// countName adds n to the count of name. It ignores a new name that is too long or would exceed namesMax.
func countName(counts *map[string]int, name string, n int) {
	if *counts == nil {
		*counts = map[string]int{}
	}
	const maxNameBytes = 40
	current, known := (*counts)[name]
	mayAdd := len(*counts) < namesMax && len(name) <= maxNameBytes
	if known || mayAdd {
		(*counts)[name] = addClamped(current, n)
	}
}

func (c *Counts) count(a *Asset) {
	c.Assets++
	c.Grades[a.Grade]++
	if a.UnreadableReason != "" {
		c.Unreadable++
	}
	for _, class := range a.Classes {
		countName(&c.Classes, class, 1)
	}
	for _, vulnerability := range a.Vulnerabilities {
		countName(&c.Vulnerabilities, vulnerability.Type, 1)
	}
}

func (c *Counts) add(more Counts) {
	c.Assets, c.Unreadable = addClamped(c.Assets, more.Assets), addClamped(c.Unreadable, more.Unreadable)
	for grade, n := range more.Grades {
		c.Grades[grade] = addClamped(c.Grades[grade], n)
	}
	for class, n := range more.Classes {
		countName(&c.Classes, class, n)
	}
	for vulnType, n := range more.Vulnerabilities {
		countName(&c.Vulnerabilities, vulnType, n)
	}
}

// Summary describes one data source, such as a folder or an API: the status of its latest scan, and the counts of its
// assets. Summaries are replicated to the sites above. The scan's error text is removed before that, because it may
// name an account.
type Summary struct {
	Site identity.Site `json:"site"`
	Name string        `json:"name"`
	Kind string        `json:"kind"`
	ScanStatus
	Counts
}

// summarise returns the summaries of this site's sources, by name.
func (c *Catalog) summarise() (map[string]*Summary, error) {
	sources, err := c.sources.All()
	if err != nil {
		return nil, err
	}
	all := map[string]*Summary{}
	// Read the scan status before the assets, so that a scan that is reported as finished has all its assets counted.
	for name, s := range sources {
		// Observations is the replicated store that holds the summaries. Its Site is this site.
		all[name] = &Summary{Site: c.cfg.Observations.Site(), Name: name, Kind: s.Kind}
		all[name].ScanStatus, err = c.lastScan(s)
		if err != nil {
			return nil, err
		}
	}
	v, err := c.currentView()
	if err != nil {
		return nil, err
	}
	for _, a := range v.assets {
		if s := all[a.Source]; s != nil {
			s.count(a)
		}
	}
	return all, nil
}

// updateSummaries recomputes the summaries. As a side effect, that rebuilds the node's cached list of graded assets, so
// every node does it. Only the leader then stores the changed summaries for replication. It also deletes the scans,
// summaries and assets of sources that no longer exist.
func (c *Catalog) updateSummaries(ctx context.Context) error {
	began := time.Now()
	all, err := c.summarise()
	if err != nil || !c.cfg.Jobs.IsLeader() {
		return err
	}
	// Assume at first that every summary has changed. Then compare with this site's stored summaries, and remove those
	// that are equal. A stored summary without a source is deleted.
	changed := map[string]Summary{}
	for name, s := range all {
		s.Error = ""
		changed[name] = *s
	}
	var deleted []string
	err = c.summaries.Each(c.cfg.Observations.Site(), "", func(it lwwstore.Item[Summary]) bool {
		if current, ok := changed[it.Key]; !ok {
			deleted = append(deleted, it.Key)
		} else if reflect.DeepEqual(current, it.Value) {
			delete(changed, it.Key)
		}
		return true
	})
	if len(deleted) > 0 {
		err = errors.Join(err, c.scans.Delete(deleted...), c.summaries.Delete(deleted...))
	}
	if len(changed) > 0 {
		err = errors.Join(err, c.summaries.PutAll(changed))
	}
	sources, readErr := c.sources.All()
	if err != nil || readErr != nil {
		return errors.Join(err, readErr)
	}
	// Drop an asset if its source is gone, or no longer has that kind of asset. A source of kind API has only endpoints
	// as assets, and other sources have no endpoints. Also drop the endpoints that are excluded or have expired.
	return c.drop(ctx, func(a *Asset) bool {
		s := sources[a.Source]
		matchesSource := s != nil && (s.Kind == API) == (a.Kind == Endpoint)
		if !matchesSource {
			return a.Seen.Before(began) // a newer asset may belong to a source that was added after the list was read
		}
		return a.Kind == Endpoint && (s.excludes(a.path()) || began.Sub(a.Seen) > endpointTTL)
	})
}

// Alert is a group of similar data security alerts, from any detector.
type Alert struct {
	Group   triage.ID     `json:"group"`
	Site    identity.Site `json:"site"`
	Type    string        `json:"type" minLength:"1"`
	Level   int           `json:"level" minimum:"1" maximum:"4" doc:"1 critical to 4 low"`
	Asset   string        `json:"asset" minLength:"1"`
	Title   string        `json:"title"`
	TitleZH string        `json:"title_zh,omitempty"`
	// Who is the alert's subject, or else its source address.
	Who   string    `json:"who,omitempty"`
	Count uint64    `json:"count"`
	Last  time.Time `json:"last"`
}

// Posture summarizes the data security of a set of sites: assets, vulnerabilities and threats.
type Posture struct {
	Counts
	Sources []Summary `json:"sources"`
	// Threats counts the alert groups that are not closed. Levels counts those groups by level, from critical to low.
	// Alerts lists the newest alertsShown of them.
	Threats int     `json:"threats" doc:"groups of alerts that nobody has closed"`
	Levels  [4]int  `json:"levels" doc:"those from critical to low"`
	Alerts  []Alert `json:"alerts" doc:"the newest 200 of them"`
	// Partial is set if older alerts are missing from these results.
	Partial bool `json:"partial,omitempty" doc:"older alerts are missing"`
	// Missed counts the API calls that this node could not evaluate in time, and the calls to endpoints that were not
	// recorded because the limit on endpoints was reached.
	Missed uint64 `json:"missed,omitempty" doc:"calls to APIs that this node had no time to judge, or no room to list, since it started"`
}

// ThreatFilter returns the filter that selects the alerts of a posture.
func ThreatFilter(scope triage.Scope, days int) triage.Filter {
	return triage.Filter{
		Scope: scope,
		From:  time.Now().AddDate(0, 0, -days),
		Kinds: []string{dataalert.Category},
		// These are the states of alert groups that are not closed: unassigned, taken by an analyst, or handed over.
		States: []string{"open", "taken", "handed"},
		Limit:  alertsShown,
	}
}

// Posture summarizes the sites of a scope, with the alerts that ThreatFilter selected.
func (c *Catalog) Posture(scope triage.Scope, threats triage.Listing) (Posture, error) {
	// threats.Partial is the time before which alert groups are missing from the listing, or zero if none are.
	p := Posture{
		Sources: []Summary{},
		Alerts:  []Alert{},
		Threats: threats.Total,
		Partial: !threats.Partial.IsZero(),
		Missed:  c.Missed.Load() + c.Unlisted.Load(),
	}
	// In a data security alert, Rule holds the alert type, and Indicator names the asset.
	for _, g := range threats.Groups {
		if g.Rule != "" && g.Indicator != "" { // other rules may use this category without setting these
			p.Alerts = append(p.Alerts, Alert{
				Group:   g.ID,
				Site:    g.Origin,
				Type:    g.Rule,
				Level:   g.Level,
				Asset:   g.Indicator,
				Title:   g.Msg,
				TitleZH: g.TitleZH,
				Who:     cmp.Or(g.Entity, g.Source),
				Count:   g.Count,
				Last:    g.Last,
			})
		}
	}
	for _, level := range threats.Facets["level"] {
		if i := slices.Index([]string{"1", "2", "3", "4"}, level.Value); i >= 0 {
			p.Levels[i] = level.Count
		}
	}
	// An empty scope covers all sites. Any other covers one site and, unless siteOnly is set, the sites below it.
	scopeSite, siteOnly := scope.Site()
	inScope := func(site identity.Site) bool {
		if scope == "" || site == scopeSite {
			return true
		}
		return !siteOnly && c.cfg.Tree.Contains(scopeSite, site)
	}
	addSource := func(s Summary) {
		if inScope(s.Site) {
			p.add(s.Counts)
			// The counts by class are returned only as totals, not for each source.
			s.Classes = nil
			p.Sources = append(p.Sources, s)
		}
	}
	ownSummaries, err := c.summarise()
	for _, name := range slices.Sorted(maps.Keys(ownSummaries)) {
		addSource(*ownSummaries[name])
	}
	// Add the replicated summaries of all other sites. The empty arguments select every site and key. A summary's site
	// and name are taken from its origin and key in the store.
	err = errors.Join(err, c.summaries.Each("", "", func(it lwwstore.Item[Summary]) bool {
		it.Value.Site = it.Origin
		it.Value.Name = it.Key
		if it.Origin != c.cfg.Observations.Site() {
			addSource(it.Value)
		}
		return true
	}))
	return p, err
}
