// Package stats counts a period's alerts, vulnerabilities, tickets, incidents and warnings, by region and by unit. A
// unit is an organisation that a site looks after. Tickets, incidents and warnings are collectively called cases.
//
// The alerts of whole days, and all alert groups, come from the totals of package daily. The alerts of a day in progress
// are queried from this site and the sites below it, as a user does in the search. Cases are counted by iterating over
// their list. The result names the days and sites without data in its [Coverage]. Drills (exercises) and dismissed
// cases do not count. Package report writes the text about the numbers.
//
// A Counter is safe for concurrent use.
package stats

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/paging"
	"fengsui/node/soc/cases"
)

// A measure is the name of a quantity that is counted. The names are stored and must never change.
const (
	Alerts          = "alerts"
	High            = "high"       // alerts that are high or critical
	Vulnerabilities = "weaknesses" // tickets that come from a vulnerability
	Unfixed         = "unfixed"    // vulnerability tickets that are still open
	Tickets         = "tickets"
	Closed          = "closed"
	Late            = "late" // tickets that missed a deadline
	Incidents       = "incidents"
	Major           = "major"  // incidents of the two most severe levels
	Misreported     = "faulty" // incidents with a report that was late, missing, false or withheld
	Warnings        = "warnings"
)

// Further measures, which [Summary.Compare] leaves out. Incidents also count as level1 (the most severe) to level4, or
// as Ungraded.
const (
	Ungraded       = "ungraded"
	Findings       = "findings"        // vulnerabilities that are open or ticketed now, whenever they were found
	Fixed          = "fixed"           // vulnerabilities that are fixed now
	Groups         = "groups"          // alert groups
	CriticalGroups = "critical_groups" // alert groups of the level critical
	HighGroups     = "high_groups"     // alert groups of the level high, without the critical ones
	Hits           = "hits"            // matches of all alert groups, folded repeats included
	FurtherSteps   = "further_steps"   // alert groups that are steps of an exploit that another group stands for
	Unassigned     = "unassigned"      // alert groups without an assignee
	Taken          = "taken"           // alert groups that a user has acted on
	TakeSeconds    = "take_seconds"    // total time that the Taken groups waited for a user to act
)

// The faults of Misreported. An incident counts towards each that it has.
const (
	ReportedLate    = "reported_late"
	ReportMissing   = "report_missing"
	ReportedFalsely = "reported_falsely"
	ReportWithheld  = "report_withheld"
)

func levelOf(r *cases.Row) string {
	if r.Level.Rank < 1 || r.Level.Rank > 4 {
		return Ungraded
	}
	return "level" + strconv.Itoa(r.Level.Rank)
}

// Measures lists the measures of alerts and cases that every row of a [Summary] has.
func Measures() []string {
	return []string{
		Alerts, High, Vulnerabilities, Unfixed, Tickets, Closed, Late, Incidents, Major, Misreported, Warnings,
	}
}

// measuresOf returns the measures that a case counts towards.
func measuresOf(r *cases.Row) (list []string) {
	// Drills do not count, and neither do dismissed cases, which are those with an Outcome.
	if r.Drill || r.Outcome != "" {
		return nil
	}
	ticket := r.Kind == cases.KindTicket
	incident := r.Kind == cases.KindIncident
	open := r.Closed.IsZero()
	count := func(measure string, applies bool) {
		if applies {
			list = append(list, measure)
		}
	}
	count(Tickets, ticket)
	count(Closed, ticket && !open)
	count(Late, ticket && r.Late > 0)
	count(Vulnerabilities, ticket && r.Source == "weakness")
	count(Unfixed, ticket && r.Source == "weakness" && open)
	count(Incidents, incident)
	count(levelOf(r), incident)
	count(Major, incident && (r.Level.Rank == 1 || r.Level.Rank == 2))
	// ReportingStats counts the reports about the incident that were late, missing, false or withheld.
	var faults cases.ReportingStats
	for _, c := range r.ReportingStats {
		faults.Late += c.Late
		faults.Missing += c.Missing
		faults.False += c.False
		faults.Withheld += c.Withheld
	}
	count(Misreported, incident && faults.Late+faults.Missing+faults.False+faults.Withheld > 0)
	// An overdue report is only late for as long as the incident is open, because it can still be made.
	count(ReportedLate, incident && (faults.Late > 0 || faults.Missing > 0 && open))
	count(ReportMissing, incident && faults.Missing > 0 && !open)
	count(ReportedFalsely, incident && faults.False > 0)
	count(ReportWithheld, incident && faults.Withheld > 0)
	// A warning counts only once it has been verified or graded, which sets Answered.
	count(Warnings, r.Kind == cases.KindWarning && !r.Answered.IsZero())
	return list
}

// Counts holds numbers by measure. An absent measure is 0.
type Counts map[string]int64

// Summary holds the statistics of a period. Cases belong to the period in which they were opened, and count with their
// state at the time of counting.
//
// Scope is the requested selection of sites. Until is the end of the period, or the time of counting if the period had
// not ended yet.
type Summary struct {
	Scope  string    `json:"scope,omitempty" doc:"as asked; absent: this site and all below it"`
	Period Period    `json:"period"`
	Until  time.Time `json:"until" doc:"the end of the period, or of what had passed of it"`
	Total  Counts    `json:"total"`
	// PreviousAlerts counts the alerts in an equally long part of the previous period. It is 0 if they have expired.
	PreviousAlerts int64 `json:"before" doc:"alerts in as much of the period before; 0 where they have expired"`
	Regions        []Row `json:"regions"`
	// Units is sorted by the number of open vulnerability tickets, highest first. A last row without a name holds the
	// part of the total that belongs to no listed unit.
	Units       []Row   `json:"units,omitempty" doc:"the most open weaknesses first; a last one without a name has the rest"`
	Days        []Value `json:"days,omitempty" doc:"high and critical alerts"`
	Categories  []Value `json:"kinds,omitempty" doc:"the most frequent categories of alerts"`
	Incidents   []Item  `json:"incidents,omitempty" doc:"the gravest first; at most 500"`
	OpenTickets []Item  `json:"pending,omitempty" doc:"open tickets, late ones first; at most 500"`
	// TimeToDetect is the mean time from the occurrence of an incident to the opening of its case.
	TimeToDetect  Mean `json:"detect" doc:"from the occurrence of an incident to its case"`
	TimeToRespond Mean `json:"respond" doc:"from the opening of an incident or ticket to its first answer"`
	// Close is the mean time from opening an incident or ticket to closing it.
	Close Mean `json:"close" doc:"and to its closing"`
	// RetainedSince is the first day for which alerts are still retained. It is set only if the period begins earlier,
	// in which case the alert counts may be too low.
	RetainedSince string   `json:"kept,omitempty" doc:"a day before which alerts of the period may have expired"`
	Missing       []string `json:"missing,omitempty" doc:"sites that did not answer in full: their alerts are not all counted"`
	Risk          *Risk    `json:"risk,omitempty" doc:"only in reports, and not in those of earlier releases"`

	CompromisedHosts *CompromisedHosts `json:"compromised_hosts,omitempty" doc:"only in reports, and not in those of earlier releases"`
	Attacks          *Attacks          `json:"attacks,omitempty" doc:"likewise"`
	Coverage         *Coverage         `json:"coverage,omitempty" doc:"absent in the reports of earlier releases"`
	Unit             cases.Unit        `json:"unit,omitzero" doc:"the only unit that is counted; absent: all"`
}

// Row holds the counts of a region or a unit. A region has a Scope and a unit has a Filter; either selects the row's
// alerts in the search.
type Row struct {
	Name   string `json:"name"`
	Scope  string `json:"scope,omitempty" doc:"of a region, for the search"`
	Filter string `json:"filter,omitempty" doc:"of a unit: finds its alerts at its site"`
	Site   string `json:"site,omitempty" doc:"of a unit: whose directory has it"`
	Unit   string `json:"unit,omitempty" doc:"its own name; name adds the site if another site has a unit of that name"`
	Counts Counts `json:"counts"`
	NoData bool   `json:"no_data,omitempty" doc:"no site of the region has data of the period"`
}

// key identifies a row in the statistics of any time.
func (r *Row) key() string { return r.Scope + r.Site + cmp.Or(r.Unit, r.Name) }

// Value is a named count, such as the alerts of one day or one category.
type Value struct {
	Name  string `json:"name"`
	Count int64  `json:"count"`
}

// Mean is an average duration over a number of cases.
type Mean struct {
	Cases   int64   `json:"cases"`
	Minutes float64 `json:"minutes"`
}

func (m *Mean) add(from, to time.Time) {
	if !from.IsZero() && !to.Before(from) {
		m.Cases++
		m.Minutes += (to.Sub(from).Minutes() - m.Minutes) / float64(m.Cases)
	}
}

// Item is a case in a list.
type Item struct {
	Number string        `json:"number"`
	Kind   cases.Kind    `json:"kind"`
	Title  string        `json:"title"`
	Site   identity.Site `json:"site"`
	Unit   string        `json:"unit,omitempty"`
	Level  cases.Level   `json:"level,omitzero"`
	Stage  cases.Word    `json:"stage"`
	Opened time.Time     `json:"opened"`
	// Late is the number of missed deadlines.
	Late int `json:"late,omitempty" doc:"times that were not kept"`
}

// itemsMax limits the length of a list. The counts are not limited.
const itemsMax = 500

// newItemList returns an empty list that keeps the most severe cases, then those with the most deadlines missed, then
// the oldest.
func newItemList() *paging.Top[Item] {
	return &paging.Top[Item]{Compare: compareItems, Limit: itemsMax}
}

func compareItems(a, b *Item) int {
	// Rank 1 is the most severe. A case without a level has rank 0, and is sorted last.
	const ungraded = 99
	rankA := cmp.Or(a.Level.Rank, ungraded)
	rankB := cmp.Or(b.Level.Rank, ungraded)
	return cmp.Or(rankA-rankB, b.Late-a.Late, a.Opened.Compare(b.Opened), cmp.Compare(a.Number, b.Number))
}

func itemOf(r *cases.Row) Item {
	return Item{
		Number: r.Number,
		Kind:   r.Kind,
		Title:  r.Title,
		Site:   r.Site,
		Unit:   r.Unit.Name,
		Level:  r.Level,
		Stage:  r.Stage,
		Opened: r.Opened,
		Late:   r.Late,
	}
}

// Check is the result of comparing stored statistics with a new count. Compared is how many counts were compared.
type Check struct {
	Compared    int          `json:"numbers" doc:"that were compared"`
	Differences []Difference `json:"differ,omitempty"`
	TotalsAgree bool         `json:"ties" doc:"regions and units each add up to the total"`
	Missing     []string     `json:"missing,omitempty" doc:"sites that did not answer this time"`
	Gaps        []Gap        `json:"gaps,omitempty" doc:"days and sites without data, which the check cannot confirm"`
}

// Difference is a number that has changed.
type Difference struct {
	Row     string `json:"row,omitempty" doc:"absent: the total"`
	Measure string `json:"measure"`
	Was     int64  `json:"was"`
	Is      int64  `json:"is"`
}

// Compare compares every count with that of newer statistics.
func (s *Summary) Compare(newer *Summary) Check {
	c := Check{TotalsAgree: s.addsUp(s.Regions) && s.addsUp(s.Units), Missing: newer.Missing}
	if newer.Coverage != nil {
		c.Gaps = newer.Coverage.Gaps
	}
	compare := func(row string, was, is Counts) {
		for _, m := range Measures() {
			c.Compared++
			if was[m] != is[m] {
				c.Differences = append(c.Differences, Difference{row, m, was[m], is[m]})
			}
		}
	}
	compare("", s.Total, newer.Total)
	newerCounts := map[string]Counts{}
	for _, r := range slices.Concat(newer.Regions, newer.Units) {
		newerCounts[r.key()] = r.Counts
	}
	// The reports of release 0.7.0 and earlier have one row for all units of a name.
	for _, r := range newer.Units {
		if r.Site == "" {
			continue
		}
		sum := Counts{}
		maps.Copy(sum, newerCounts[r.Unit])
		for measure, n := range r.Counts {
			sum[measure] += n
		}
		newerCounts[r.Unit] = sum
	}
	for _, r := range slices.Concat(s.Regions, s.Units) {
		// The row without a name is only the remainder of the total, and is not compared.
		if r.Name != "" {
			compare(r.Name, r.Counts, newerCounts[r.key()])
		}
	}
	return c
}

func (s *Summary) addsUp(rows []Row) bool {
	rest := s.remainder(rows)
	return !slices.ContainsFunc(Measures(), func(m string) bool { return rest[m] != 0 })
}

// remainder returns the difference between the total and the sum of the rows.
func (s *Summary) remainder(rows []Row) Counts {
	rest := Counts{}
	for m, n := range s.Total {
		for _, r := range rows {
			n -= r.Counts[m]
		}
		if n != 0 {
			rest[m] = n
		}
	}
	return rest
}
