package stats

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
	"fengsui/node/infra/paging"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/triage"
)

// Counter computes statistics for a site and all sites below it. Counts are broken down by region (a site with its
// subtree) and by unit (an organisation that a site oversees).
//
// A scope selects the sites to count. It is a site code, and includes the sites below unless it ends in "!". The empty
// scope means this site and all below it.
type Counter struct {
	Site          identity.Site
	Tree          *topology.Lineage
	RetentionDays func() int             // retention of alerts
	Sites         func() ([]Site, error) // this site and all below it
	// Query runs a query across the tree of sites.
	Query func(context.Context, *wire.Query) (*query.Answer, error)
	// Cases calls the given function for each case that matches the filter, until that function returns false.
	Cases func(context.Context, cases.Caller, cases.Filter, func(*cases.Row) bool) error

	// Totals holds the counts of each day. If it is nil, all alerts are queried, reports say nothing about alert groups,
	// attackers, blocks and coverage, and Presence, IdentifyHosts, BlockOrders and Locate are not needed.
	Totals   *daily.Service
	Presence *daily.Presence
	// ListRestoreLosses returns the days whose alerts this site may have lost in restores. It may be nil.
	ListRestoreLosses func() ([]daily.Loss, error)
	WorkBytes         int // memory for counting the attackers of a report; 0: the default

	CountVulnerabilities func(scope string) (open, fixed int, err error)
	// EachOpenVulnerability yields each vulnerability's severity as a level from 1 (critical) to 4 (low).
	EachOpenVulnerability func(yield func(site identity.Site, unit string, level int)) error
	// Score returns the security posture score of a scope, or nil if the scope has no assets.
	Score func(ctx context.Context, scope string) (*int, error)
	// FindCompromised returns the compromised hosts of a period. If it is nil, reports say nothing about hosts.
	FindCompromised HostFinder
	// Groups returns the alert groups of a period that are not false positives. Those before partial may be missing.
	// It may be nil.
	Groups func(ctx context.Context, scope triage.Scope, from, to time.Time) (
		groups []*triage.Group, partial time.Time, err error)
	// IdentifyHosts returns the parties of a group as the list of hosts knows them.
	IdentifyHosts func(*triage.Group) (attacker, victim cases.Host, err error)
	// BlockOrders returns all known orders to block or isolate an address.
	BlockOrders func() ([]BlockOrder, error)
	// ReadBlocks returns the present account of blocks, which also knows networks and block lists. It may be nil.
	ReadBlocks func() (FindBlocks, error)
	// Locate returns the place of an address, or "".
	Locate func(address string) string
	// ReadAttackerTest returns a test that leaves out popular services and the hosts of other sites. It may be nil.
	ReadAttackerTest func() (func(triage.Contact) bool, error)

	attacksMu ctxsync.Mutex // lets one report at a time use WorkBytes
}

// HostFinder returns the compromised hosts of a period. Unless owns is nil, it considers only the hosts of this site
// whose address owns accepts.
type HostFinder func(ctx context.Context, from, to time.Time, owns func(netip.Addr) bool) (*CompromisedHosts, error)

// Site is one site of the tree.
type Site struct {
	Code, Parent identity.Site
	Name         string
}

const (
	// highFilter selects high and critical alerts. In queries, a higher severity is more severe, and 4 is critical.
	highFilter    = "event.severity:>=3"
	unitField     = "rule.metadata.fengsui_unit"
	highLevel     = 2 // of alerts and groups, where 1 is critical
	unitsMax      = 500
	categoriesMax = 8
	queryTimeout  = 8 * time.Second
)

// ErrUncounted means that this site could not run its queries.
var ErrUncounted = errors.New("the alerts cannot be counted now")

// ErrScope means that a scope is outside the tree.
var ErrScope = errors.New("no such site here or below")

// tally accumulates the statistics of a period in its Summary. topOnly is set if the scope excludes the sites below
// top. units holds the rows of the units, and is nil if none are wanted.
type tally struct {
	*Counter
	Summary
	top       identity.Site // top site of the scope
	topOnly   bool
	siteNames map[string]string // of sites, by code
	units     map[unitKey]*Row
	unit      *Unit // the only unit that is counted; nil for all

	incidents, openTickets *paging.Top[Item]

	view *daily.View // nil without daily totals
	dailySums
	isAttacker        func(triage.Contact) bool
	countsGroups      bool
	previousLacksDays bool
}

// Count returns the statistics of a period up to until, for one unit or, if unit is nil, for this site and all below
// it. A report stores this result.
func (c *Counter) Count(ctx context.Context, unit *Unit, p Period, until time.Time) (*Summary, error) {
	t, err := c.count(ctx, "", unit, p, until, true /* countsGroups */)
	if err != nil {
		return nil, err
	}
	if c.FindCompromised != nil {
		t.CompromisedHosts, err = t.findCompromised(ctx)
		if err != nil {
			return nil, err
		}
	}
	t.Risk, err = t.risk(ctx)
	if err != nil {
		return nil, err
	}
	// A unit may have got its row only for its vulnerabilities.
	t.sortRows()
	if t.view == nil {
		return &t.Summary, nil
	}
	t.Attacks, err = t.countAttacks(ctx)
	if err != nil {
		return nil, err
	}
	// Reading the attacks may have shown further gaps.
	err = t.findCoverage()
	t.Attacks.Partial = t.Coverage.lacksGroups()
	return &t.Summary, err
}

// CountTotals is like Count, but returns only the alerts and cases, by region and unit.
func (c *Counter) CountTotals(ctx context.Context, unit *Unit, p Period, until time.Time) (*Summary, error) {
	t, err := c.count(ctx, "", unit, p, until, false /* countsGroups */)
	if err != nil {
		return nil, err
	}
	return &t.Summary, nil
}

// newTally returns an empty tally with a region row for the top site of a scope. Unless the scope is that site alone,
// it also has a row for each of the site's children.
func (c *Counter) newTally(scope string, p Period, until time.Time) (*tally, error) {
	sites, err := c.Sites()
	if err != nil {
		return nil, err
	}
	if until.After(p.To) {
		until = p.To
	}
	code, topOnly := strings.CutSuffix(cmp.Or(scope, c.Site.String()), "!")
	t := &tally{
		Counter:     c,
		top:         identity.Site(code),
		topOnly:     topOnly,
		siteNames:   map[string]string{},
		units:       map[unitKey]*Row{},
		incidents:   newItemList(),
		openTickets: newItemList(),
	}
	// Until is truncated to milliseconds, because browsers query with at most this precision.
	t.Summary = Summary{Scope: scope, Period: p, Until: until.Truncate(time.Millisecond), Total: Counts{}}
	for _, s := range sites {
		siteCode := s.Code.String()
		t.siteNames[siteCode] = cmp.Or(s.Name, siteCode)
		if s.Code == t.top {
			name := t.siteNames[siteCode]
			if s.Code == c.Site || slices.ContainsFunc(sites, func(child Site) bool { return child.Parent == s.Code }) {
				// The suffix means "this tier only": the row excludes the sites below.
				name += "本级"
			}
			t.Regions = append(t.Regions, Row{Name: name, Scope: siteCode + "!", Counts: Counts{}})
		} else if s.Parent == t.top && !topOnly {
			t.Regions = append(t.Regions, Row{Name: t.siteNames[siteCode], Scope: siteCode, Counts: Counts{}})
		}
	}
	if scope != "" && t.siteNames[code] == "" {
		return nil, fmt.Errorf("%.20q: %w", code, ErrScope)
	}
	return t, nil
}

// count counts the alerts and cases of a scope. A unit belongs to this site, and replaces the scope.
func (c *Counter) count(ctx context.Context, scope string, unit *Unit, p Period, until time.Time, countsGroups bool) (*tally, error) {
	if unit != nil {
		scope = c.Site.String() + "!"
	}
	t, err := c.newTally(scope, p, until)
	if err != nil {
		return nil, err
	}
	if unit != nil {
		t.unit = unit
		t.Unit = unit.Unit
	}
	t.countsGroups = countsGroups
	t.view, err = c.openTotals(ctx, p)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUncounted, err)
	}
	if err := t.countTotals(ctx); err != nil {
		return nil, err
	}
	if err := t.countCategoriesAndPrevious(ctx); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUncounted, err)
	}
	t.sortRows()
	return t, t.findCoverage()
}

// countTotals counts the alerts and cases of the period.
func (t *tally) countTotals(ctx context.Context) error {
	if err := t.countAlerts(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrUncounted, err)
	}
	if err := t.eachCase(ctx, t.Scope, t.Period.From, t.Until, t.addCase); err != nil {
		return fmt.Errorf("count the cases of %s: %w", t.Period.Name, err)
	}
	t.Incidents, _ = t.incidents.Sort()
	t.OpenTickets, _ = t.openTickets.Sort()
	return nil
}

// Selector identifies one case count in a Summary. It consists of a measure (the name of a count, such as "incidents")
// and a time range. It may be limited to the row of one region or unit.
type Selector struct {
	//nolint:lll // a tag cannot be wrapped
	Measure string    `query:"measure" required:"true" enum:"weaknesses,unfixed,tickets,closed,late,incidents,major,faulty,warnings,level1,level2,level3,level4,ungraded,reported_late,report_missing,reported_falsely,report_withheld"`
	From    time.Time `query:"from"`
	To      time.Time `query:"to"`
	Scope   string    `query:"scope" maxLength:"13" doc:"of a region's row"`
	Unit    string    `query:"unit" maxLength:"200" doc:"name of a unit's row"`
}

// CaseList holds the cases behind one count of a Summary.
type CaseList struct {
	Count int64  `json:"count"`
	Items []Item `json:"items,omitempty" doc:"at most 500"`
}

// CasesFor lists the cases behind the count that selector identifies.
func (c *Counter) CasesFor(ctx context.Context, selector Selector) (list CaseList, err error) {
	items := newItemList()
	err = c.eachCase(ctx, selector.Scope, selector.From, selector.To, func(r *cases.Row, measures []string) {
		if slices.Contains(measures, selector.Measure) && (selector.Unit == "" || selector.Unit == r.Unit.Name) {
			list.Count++
			items.Offer(itemOf(r))
		}
	})
	list.Items, _ = items.Sort()
	return list, err
}

// eachCase calls f for each case in the scope and time range, with the measures that the case counts towards.
func (c *Counter) eachCase(
	ctx context.Context, scope string, from, to time.Time, f func(r *cases.Row, measures []string),
) error {
	// Read as a member of the site's staff, so that the cases of all units are included.
	return c.Cases(ctx, cases.Caller{Staff: true}, cases.Filter{From: from, To: to}, func(r *cases.Row) bool {
		if scope != "" && !c.inScope(scope, r.Site) {
			return true
		}
		// Skip cases from higher sites, such as their warnings: they are not this site's.
		if measures := measuresOf(r); measures != nil && !c.Tree.Above(r.Site, c.Site) {
			f(r, measures)
		}
		return true
	})
}

func (c *Counter) inScope(scope string, site identity.Site) bool {
	code, siteOnly := strings.CutSuffix(scope, "!")
	if code == site.String() {
		return true
	}
	return !siteOnly && c.Tree.Contains(identity.Site(code), site)
}

// regionCounts returns the counts of the region that a site belongs to. A site that has left the tree gets a row of its
// own.
func (t *tally) regionCounts(site identity.Site) Counts {
	if i := slices.IndexFunc(t.Regions, func(r Row) bool { return t.inScope(r.Scope, site) }); i >= 0 {
		return t.Regions[i].Counts
	}
	t.Regions = append(t.Regions, Row{Name: site.String(), Scope: site.String() + "!", Counts: Counts{}})
	return t.Regions[len(t.Regions)-1].Counts
}

// addCase counts a case in the total, its region and its unit, and updates the case lists and the mean times.
func (t *tally) addCase(r *cases.Row, measures []string) {
	if t.unit != nil {
		if r.Unit.ID != t.unit.ID {
			return
		}
		own := *r
		own.Unit = t.unit.Unit
		own.Title = t.unit.HideOthers(r.Title)
		r = &own
	}
	for _, counts := range []Counts{t.Total, t.regionCounts(r.Site), t.unitRow(unitKey{r.Site, r.Unit.Name}).Counts} {
		for _, m := range measures {
			counts[m]++
		}
	}
	switch {
	case r.Kind == cases.KindWarning:
		return
	case r.Kind == cases.KindIncident:
		t.incidents.Offer(itemOf(r))
		// TimeToDetect, TimeToRespond and Close are the mean times to detect, to respond and to close.
		t.TimeToDetect.add(r.Occurred, r.Opened)
	case r.Closed.IsZero():
		t.openTickets.Offer(itemOf(r))
	}
	t.TimeToRespond.add(r.Opened, r.Answered)
	t.Close.add(r.Opened, r.Closed)
}

// runQuery counts the alerts that match filter in the parts of the period that the daily totals do not answer for, and
// applies the aggregation, if any. A wire.Figure describes an aggregation, and the answer's Figures hold its results.
// The answer may list a site or a value once for each part. runQuery adds the sites that did not answer in full to
// t.Missing.
func (t *tally) runQuery(ctx context.Context, filter string, aggregate *wire.Figure) (*query.Answer, error) {
	all := &query.Answer{Figures: &wire.Figures{}}
	for _, part := range t.queried {
		a, err := t.askSites(ctx, t.top, !t.topOnly, filter, part, aggregate)
		if err != nil {
			return nil, err
		}
		all.Matched += a.Matched
		all.Sites = append(all.Sites, a.Sites...)
		all.Figures.Values = append(all.Figures.Values, a.Figures.GetValues()...)
		all.Figures.Steps = append(all.Figures.Steps, a.Figures.GetSteps()...)
	}
	for _, s := range all.Sites {
		if s.GetCompleteness() != wire.Answered {
			t.addMissing(identity.Site(s.GetSite()))
		}
	}
	return all, nil
}

func (t *tally) addMissing(site identity.Site) {
	if name := t.siteName(site); !slices.Contains(t.Missing, name) {
		t.Missing = append(t.Missing, name)
	}
}

func (t *tally) askSites(
	ctx context.Context, top identity.Site, withSubtree bool, filter string, part span, aggregate *wire.Figure,
) (*query.Answer, error) {
	// Every query passes here, so none can forget the unit.
	if t.unit != nil {
		filter = t.unit.restrictFilter(filter)
	}
	return t.Query(ctx, &wire.Query{
		Id:          []byte(rand.Text()[:wire.IDBytes]),
		Asker:       t.Site.String(),
		Scope:       top.String(),
		Subtree:     withSubtree,
		Expr:        filter,
		Since:       part.from.UnixNano(),
		Until:       part.to.UnixNano(),
		Figure:      aggregate,
		BudgetBytes: wire.QueryBytesMax,
		RemainingMs: uint32(queryTimeout.Milliseconds()),
	})
}

// countAlerts counts all alerts and the high ones, in total, by region and by unit, and then the high ones by day.
func (t *tally) countAlerts(ctx context.Context) error {
	if err := t.addDailyTotals(ctx); err != nil {
		return err
	}
	if err := t.findUndelivered(ctx); err != nil {
		return err
	}
	for measure, filter := range map[string]string{Alerts: "*", High: highFilter} {
		a, err := t.runQuery(ctx, filter, &wire.Figure{Field: unitField, Top: unitsMax})
		if err != nil {
			return err
		}
		t.Total[measure] += int64(a.Matched)
		for _, row := range t.Regions {
			row.Counts[measure] += 0 // scripts find the measure also in a region without alerts
		}
		for _, s := range a.Sites {
			t.regionCounts(identity.Site(s.GetSite()))[measure] += int64(s.GetMatched())
		}
		if err := t.addQueriedUnits(ctx, measure, filter, a); err != nil {
			return err
		}
	}
	if t.queriesExpiredAlerts() {
		t.RetainedSince = t.RetentionStart().Format(time.DateOnly)
	}
	return t.countDays(ctx)
}

// RetentionStart returns the time before which alerts may have expired.
func (c *Counter) RetentionStart() time.Time {
	return time.Now().In(Beijing()).AddDate(0, 0, -c.RetentionDays())
}

func (t *tally) queriesExpiredAlerts() bool {
	return len(t.queried) > 0 && t.queried[0].from.Before(t.RetentionStart())
}

// countCategoriesAndPrevious finds the most frequent alert categories and counts the alerts of the previous period.
func (t *tally) countCategoriesAndPrevious(ctx context.Context) error {
	// A category that is rare in the queried part may be frequent in the whole period.
	const queriedCategoriesMax = 200
	a, err := t.runQuery(ctx, "*", &wire.Figure{Field: "rule.category", Top: queriedCategoriesMax})
	if err != nil {
		return err
	}
	for _, v := range a.Figures.GetValues() {
		t.categories[v.GetValue()] += int64(v.GetCount())
	}
	t.Categories = listMostFrequent(t.categories)
	return t.countPrevious(ctx)
}

// newPreviousTally returns an empty tally for as much of the previous period as has passed of this one.
func (t *tally) newPreviousTally() (*tally, error) {
	from, to := t.Period.previousRange(t.Until)
	period := periodAt(t.Period.Kind, from)
	if t.Period.Kind == DayRange {
		// A range of days is named FIRST_LAST. The previous range ends on the day before this one begins.
		period = periodNamed(from.Format(time.DateOnly)+"_"+t.Period.From.Add(-day).Format(time.DateOnly), t.Until)
	}
	previous, err := t.newTally(t.Scope, period, to)
	if err != nil {
		return nil, err
	}
	previous.view = t.view
	previous.unit = t.unit
	previous.units = nil
	return previous, nil
}

func (t *tally) countPrevious(ctx context.Context) error {
	previous, err := t.newPreviousTally()
	if err != nil {
		return err
	}
	if err := previous.addDailyTotals(ctx); err != nil {
		return err
	}
	// Expired alerts would look like an increase.
	if previous.queriesExpiredAlerts() {
		t.previousLacksDays = true
		return nil
	}
	a, err := previous.runQuery(ctx, "*", nil)
	if err != nil {
		return err
	}
	t.PreviousAlerts = previous.Total[Alerts] + int64(a.Matched)
	err = previous.findCoverage()
	t.previousLacksDays = previous.Coverage != nil && previous.Coverage.Incomparable
	return err
}

// countDays counts the high and critical alerts of each day.
func (t *tally) countDays(ctx context.Context) error {
	// Shift the one-day buckets so that they start at midnight in the period's time zone.
	_, utcOffset := t.Period.From.Zone()
	a, err := t.runQuery(ctx, highFilter, &wire.Figure{
		Step:   int64(day),
		Offset: -int64(utcOffset) * int64(time.Second),
	})
	if err != nil {
		return err
	}
	counts := map[int64]int64{}
	for _, s := range a.Figures.GetSteps() {
		counts[s.GetAt()] += int64(s.GetCount())
	}
	for at := t.Period.From; at.Before(t.Until); at = at.Add(day) {
		levels := t.alertsByDay[daily.DayOf(at)]
		t.Days = append(t.Days, Value{Name: at.Format("01-02"), Count: counts[at.UnixNano()] + levels[0] + levels[1]})
	}
	return nil
}

// sortRows sorts the rows, and appends a row for the counts that belong to no listed unit.
func (t *tally) sortRows() {
	descendingBy := func(measures ...string) func(a, b Row) int {
		return func(a, b Row) int {
			for _, m := range measures {
				if a.Counts[m] != b.Counts[m] {
					return cmp.Compare(b.Counts[m], a.Counts[m])
				}
			}
			return cmp.Compare(a.Scope+a.Name, b.Scope+b.Name)
		}
	}
	t.Units = nil
	names := t.nameUnits()
	for key, u := range t.units {
		u.Name = names[key]
		t.Units = append(t.Units, *u)
	}
	slices.Sort(t.Missing)
	slices.SortFunc(t.Regions, descendingBy(Alerts))
	slices.SortFunc(t.Units, descendingBy(Unfixed, Findings, Incidents, Late, Tickets, Alerts))
	t.Units = t.Units[:min(len(t.Units), unitsMax)]
	rest := t.remainder(t.Units)
	// Alert groups carry no unit, so their total is not the rest of any.
	for _, measure := range []string{Groups, CriticalGroups, HighGroups, FurtherSteps, Hits, Unassigned, Taken, TakeSeconds} {
		delete(rest, measure)
	}
	if len(rest) > 0 {
		t.Units = append(t.Units, Row{Counts: rest})
	}
}
