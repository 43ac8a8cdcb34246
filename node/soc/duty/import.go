package duty

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/document/table"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
)

// Imported is the result of importing a roster table. A roster lists the shifts of a day and, for each post (a duty
// role, such as leader), the persons who take it in rotation. A watch is one shift on one day.
//
// A table of dates may yield several rosters. Roster is only the first of them, so displays should use Watches. Watches
// lists every watch that the table sets; for a table of weekdays, it lists one week.
//
// If there are Faults (errors in the table, at most 200), Roster is nil and nothing is applied. Applied is also false
// after a dry run. Notes tells the user what the import assumed or left out.
type Imported struct {
	Roster  *Roster `json:"roster,omitempty" doc:"the first that the table gives; one with dates may give several, so show watches; none with faults"` //nolint:lll // a tag cannot be wrapped
	Watches []Watch `json:"watches" doc:"every shift that the table sets, with names; a week of a table of weekdays"`
	// Weekly is true if the table has weekdays instead of dates, and so repeats every week.
	Weekly  bool           `json:"weekly,omitempty" doc:"the table has weekdays and no dates, and repeats"`
	Applied bool           `json:"applied" doc:"false after a trial, and with faults"`
	Faults  []Fault        `json:"faults" doc:"the first 200"`
	Notes   []string       `json:"notes" doc:"what was assumed or left out"`
	Table   *table.Summary `json:"table,omitempty"`
}

// Import applies a roster table, or none of it if any row is invalid. A table of weekdays repeats from today on, like a
// roster given to SetRoster. A table of dates sets those days, and leaves all others as they were planned.
//
// The returned watches include the site's swaps, in which one person stands in for another.
func (svc *Service) Import(ctx context.Context, content []byte, mapping table.Mapping, dryRun bool) (Imported, error) {
	out := Imported{Watches: []Watch{}, Faults: []Fault{}, Notes: []string{}}
	if len(content) > TableBytesMax {
		return out, docstore.Invalidf("a roster table has at most %d MiB", TableBytesMax>>20)
	}
	people, errPeople := svc.loadDirectory()
	swaps, errSwaps := svc.swaps.All()
	existing, err := svc.rosters.All()
	if err = errors.Join(err, errPeople, errSwaps); err != nil {
		return out, err
	}
	t, columns, err := readTable(content, mapping)
	if t == nil {
		return out, docstore.Invalidf("%v", err)
	}
	out.Table = &t.Summary
	if err != nil { // no headings were found, so the columns are shown for the user to map
		out.Faults = append(out.Faults, Fault{Text: err.Error()})
		return out, nil
	}
	if ignored := t.Summary.Ignored(); ignored != nil {
		out.Notes = append(out.Notes, "columns that are not used: "+strings.Join(ignored, ", "))
	}
	tableSchedule, rosters, faults := planRosters(t, columns, people, existing)
	out.Faults = append(out.Faults, faults...)
	if len(faults) > 0 {
		return out, nil
	}
	updated := tableSchedule.merge(existing, rosters)
	out.Roster = rosters[0]
	out.Weekly = tableSchedule.weekly
	out.Watches = tableSchedule.watches(staff{people, svc.NewLeftCheck()}, updated, swaps)
	out.Notes = append(out.Notes, tableSchedule.notes...)
	if dryRun {
		return out, nil
	}
	err = svc.replace(ctx, existing, updated,
		fmt.Sprintf("roster %s to %s", formatDate(tableSchedule.days[0]),
			formatDate(tableSchedule.days[len(tableSchedule.days)-1])))
	out.Applied = err == nil
	return out, err
}

// ImportRoster is like SetRoster, but returns an import result that shows the first week.
func (svc *Service) ImportRoster(ctx context.Context, r Roster, dryRun bool) (Imported, error) {
	// Check the limits here, because the API's schema has not validated a roster inside a file.
	if len(r.Shifts) > shiftsMax || slices.ContainsFunc(r.Shifts, Shift.exceedsLimits) {
		return Imported{}, docstore.Invalidf("a roster has at most %d shifts, each with a name of 1 to 32 characters and at most %d persons for a post",
			shiftsMax, rotationMax)
	}
	people, errPeople := svc.loadDirectory()
	swaps, errSwaps := svc.swaps.All()
	existing, err := svc.rosters.All()
	if err = errors.Join(err, errPeople, errSwaps); err != nil {
		return Imported{}, err
	}
	// Only a site's first roster may begin in the past.
	isFirstRoster := len(existing) == 0
	if err = r.check(people, isFirstRoster); err == nil && !dryRun {
		err = svc.SetRoster(ctx, r)
	}
	if err != nil {
		return Imported{}, err
	}
	from := timeAt(r.From, r.Shifts[0].Start)
	week := watchesOf(staff{people, svc.NewLeftCheck()}, map[string]*Roster{r.From: &r}, swaps, from, from.Add(7*day))
	return Imported{Roster: &r, Watches: week, Applied: !dryRun, Faults: []Fault{}, Notes: []string{}}, nil
}

func (s Shift) exceedsLimits() bool {
	return s.Name == "" || utf8.RuneCountInString(s.Name) > 32 ||
		slices.ContainsFunc(s.Assignments, func(assignment Assignment) bool {
			return len(assignment.Persons) > rotationMax
		})
}

// planRosters converts a table to rosters. It returns at least one roster, or at least one fault. The returned schedule
// holds the table's entries by day and shift. existing holds the site's rosters, keyed by the date on which each
// begins.
func planRosters(
	t *table.Table, columns map[string]personColumn, people *directory.View, existing map[string]*Roster,
) (*schedule, []*Roster, []Fault) {
	// A date without a year gets the year that puts it closest to referenceDate. That is the current time at first, and
	// then the last date read.
	r := rowReader{
		people:        newPersonFinder(people),
		columns:       columns,
		skipped:       t.Summary.Skipped,
		referenceDate: time.Now(),
	}
	for _, row := range t.Rows {
		r.readRow(row)
		if len(r.faults) == faultsMax {
			return nil, nil, r.faults
		}
		// Limit the work that one table can cause. totalDays adds up, for each cell that names persons, the number of
		// days that the cell applies to.
		if r.totalDays > cellDaysMax {
			return nil, nil, []Fault{
				{
					Sheet: row.Sheet,
					Row:   row.Number,
					Text:  "the rows up to here name the same days far more often than they have shifts and posts",
				},
			}
		}
	}
	// Keep only the posts for which the table names somebody. An empty column is not a post that must be filled.
	posts := slices.DeleteFunc(Posts(), func(post string) bool {
		return !slices.ContainsFunc(r.entries, func(e entry) bool { return e.post == post && e.persons != nil })
	})
	if len(posts) == 0 && len(r.faults) == 0 {
		return nil, nil, []Fault{
			{Text: "the table names nobody: it needs a column such as 值班员 or 带班领导, with persons in it"},
		}
	}
	today := formatDate(time.Now())
	s := &schedule{fail: r.addFault}
	current := cmp.Or(inForce(existing, today), &Roster{})
	// Give a start time to the shifts that have only a name, and then arrange the entries by day and shift.
	s.fillHours(r.entries, current)
	s.addEntries(r.entries, current)
	if len(r.faults) > 0 {
		return nil, nil, r.faults
	}
	// s.days is sorted, so the index of the first day that is not in the past equals the number of past days. It is -1
	// if all days are in the past. Only a site's first roster may set past days.
	pastDays := slices.IndexFunc(s.days, func(d time.Time) bool { return formatDate(d) >= today })
	if pastDays < 0 {
		return nil, nil, []Fault{
			{
				Text: "the table ended on " + formatDate(s.days[len(s.days)-1]) +
					": who was on duty before today is not changed",
			},
		}
	}
	if pastDays > 0 && len(existing) > 0 {
		s.days = s.days[pastDays:]
		s.addNote("days before today are left as they were: %d", pastDays)
	}
	rosters := s.rosters(posts)
	return s, rosters, r.faults
}

// merge returns the site's rosters combined with those from a table.
func (s *schedule) merge(existing map[string]*Roster, rosters []*Roster) map[string]*Roster {
	merged := maps.Clone(existing)
	inTable := map[string]bool{}
	if merged == nil {
		merged = map[string]*Roster{}
	}
	for _, d := range s.days {
		inTable[formatDate(d)] = true
	}
	// Keep the roster that was in force at the start of the retention period, and all later ones.
	oldestRetained := cmp.Or(inForce(existing, formatDate(time.Now().Add(-retention))), &Roster{}).From
	maps.DeleteFunc(merged, func(from string, _ *Roster) bool {
		// Drop the rosters that the table replaces and those past retention. A weekly table also replaces all later
		// ones.
		replacedByWeekly := s.weekly && from > rosters[0].From
		return inTable[from] || from < oldestRetained || replacedByWeekly
	})
	for _, r := range rosters {
		merged[r.From] = r
		// A roster stays in force until the next one begins, so a roster from a table of dates needs a successor. If
		// none begins on the day after it ends, resume the earlier roster on that day, or leave the posts vacant if
		// there is none.
		dayAfter := formatDate(timeAt(r.From, "00:00").AddDate(0, 0, r.dayCount()))
		if s.weekly || inTable[dayAfter] || existing[dayAfter] != nil {
			continue
		}
		if old := inForce(existing, dayAfter); old != nil {
			merged[dayAfter] = old.resumedFrom(dayAfter)
		} else {
			merged[dayAfter] = r.vacatedFrom(dayAfter)
		}
	}
	if s.weekly {
		return merged
	}
	first := s.days[0]
	last := s.days[len(s.days)-1]
	if unnamedDays := int(last.Sub(first)/day) + 1 - len(s.days); unnamedDays > 0 {
		s.addNote("days between %s and %s that the table does not name stay as they were planned: %d",
			formatDate(first),
			formatDate(last), unnamedDays)
	}
	if dayAfter := formatDate(last.Add(day)); merged[dayAfter].isStaffed() {
		s.addNote("from %s on, the earlier roster holds again", dayAfter)
	} else {
		s.addNote("from %s on, nobody is on duty: import the next table before then", dayAfter)
	}
	return merged
}

// resumedFrom returns a roster that continues from a later day as r would have.
func (r *Roster) resumedFrom(from string) *Roster {
	daysPassed := int(timeAt(from, "00:00").Sub(timeAt(r.From, "00:00")) / day)
	return r.withPersons(from, func(persons []string) []string {
		// Rotate the list so that it begins with the person whose turn it is on that day.
		i := daysPassed % max(len(persons), 1)
		return append(append([]string{}, persons[i:]...), persons[:i]...)
	})
}

// vacatedFrom returns a roster that begins on the day from and has the posts of r, all vacant. It follows the end of a
// table. Vacant posts are reported as gaps, whereas a repetition of the table would put the wrong persons on duty.
func (r *Roster) vacatedFrom(from string) *Roster {
	// An empty person ID stands for a vacant post.
	return r.withPersons(from, func([]string) []string { return []string{""} })
}

// withPersons returns a copy of r that begins on the day from. Each rotation, the list of persons who take a post in
// turn, is replaced by the result of newRotation.
func (r *Roster) withPersons(from string, newRotation func([]string) []string) *Roster {
	copied := &Roster{From: from, Shifts: slices.Clone(r.Shifts)}
	for i, s := range r.Shifts {
		copied.Shifts[i].Assignments = slices.Clone(s.Assignments)
		for j, assignment := range s.Assignments {
			copied.Shifts[i].Assignments[j].Persons = newRotation(assignment.Persons)
		}
	}
	return copied
}

func (r *Roster) isStaffed() bool {
	for _, s := range r.Shifts {
		for _, assignment := range s.Assignments {
			if slices.ContainsFunc(assignment.Persons, func(id string) bool { return id != "" }) {
				return true
			}
		}
	}
	return false
}

// watches returns the shifts of the table's days as they will be after the import.
func (s *schedule) watches(people staff, rosters map[string]*Roster, swaps map[string]*storedSwap) []Watch {
	list := slices.DeleteFunc(watchesOf(people, rosters, swaps, s.days[0], s.days[len(s.days)-1].Add(day)),
		func(w Watch) bool {
			_, inTable := slices.BinarySearchFunc(s.days, timeAt(formatDate(w.Start), "00:00"), time.Time.Compare)
			return !inTable
		})
	vacant, substituted := 0, 0
	for _, w := range list {
		for _, holder := range w.Holders {
			if holder.Person == "" {
				vacant++
			} else if holder.Substitute {
				substituted++
			}
		}
	}
	if vacant > 0 {
		s.addNote("posts that nobody holds: %d", vacant)
	}
	if substituted > 0 {
		s.addNote("posts that go to somebody else, by an earlier swap or as a deputy: %d", substituted)
	}
	return list
}

// replace stores the difference between two sets of rosters in one command.
func (svc *Service) replace(ctx context.Context, existing, updated map[string]*Roster, auditObject string) error {
	var changes []docstore.Change
	for from, old := range existing {
		if updated[from] == nil {
			changes = append(changes, svc.rosters.Remove(old))
		}
	}
	for from, r := range updated {
		if r != existing[from] {
			// A write must name the version that it replaces, which is 0 for a new roster.
			r.Head = docstore.Head{ID: from, Version: cmp.Or(existing[from], &Roster{}).Version}
			changes = append(changes, svc.rosters.Put(r))
		}
	}
	return svc.store.Commit(ctx, auditObject, "imported", changes...)
}
