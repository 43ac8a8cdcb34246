package duty

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// slot is one shift on one day of an imported duty table. A post is a role in a shift: leader, officer, analyst or
// backup. The embedded shiftHours has the shift's name, and its start and end in minutes of the day. A start or end
// that the table does not give has the value noTime.
type slot struct {
	shiftHours
	posts map[string][]string // person IDs by post; a post with a column but no person is vacant
	// location identifies the table's cell, for reporting an error (a Fault) in it.
	location Fault
}

// add adds persons to a post, skipping duplicates.
func (s *slot) add(post string, persons []string) {
	list := s.posts[post]
	for _, id := range persons {
		// A shift has one person for each of the Posts. The list stops growing at one more than that, which is enough
		// for assignPosts to report that there are too many.
		if !slices.Contains(list, id) && len(list) <= len(Posts()) {
			list = append(list, id)
		}
	}
	s.posts[post] = list
}

// schedule holds a duty table's shifts for each day. It is built from entries. An entry is one cell of the table: the
// persons who take a post during a shift on some days.
type schedule struct {
	weekly bool
	days   []time.Time // in order; for a weekly table, seven from today
	// slots is indexed by the day's Unix time, and then by the shift's start in minutes of the day. Entries that name
	// no shift are stored under the constant noTime, and apply to the whole day.
	slots      map[int64]map[int]*slot
	shiftNames map[int]string     // shift names, by start minute
	starts     []int              // start minutes of the shifts, in ascending order
	notes      []string           // tell the user how the table was interpreted
	fail       func(Fault, error) // reports an error in a cell of the table
}

func (s *schedule) addNote(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.notes, text) {
		s.notes = append(s.notes, text)
	}
}

const (
	allDay       = "全天"
	defaultStart = 8 * 60
)

// defaultStarts maps the usual names of day and night shifts to their start, in minutes of the day.
var defaultStarts = map[string]int{
	"白班": defaultStart, "日班": defaultStart, "白天": defaultStart, "day": defaultStart, "day shift": defaultStart,
	"夜班": 20 * 60, "晚班": 20 * 60, "夜间": 20 * 60, "晚上": 20 * 60, "night": 20 * 60, "night shift": 20 * 60,
}

// fillHours gives a start time to shifts that have only a name. It takes the time from another row, the current roster,
// or the defaults.
func (s *schedule) fillHours(entries []entry, current *Roster) {
	known := map[string]shiftHours{}
	for _, e := range entries {
		if _, seen := known[e.hours.name]; !seen && e.hours.start != noTime {
			known[e.hours.name] = e.hours
		}
	}
	for i := range entries {
		h := &entries[i].hours
		if h.name == "" || h.start != noTime {
			continue
		}
		if other, hasStart := known[h.name]; hasStart {
			// Take the missing values from the other row.
			*h = h.withDefaults(other)
			continue
		}
		// An all-day shift becomes an entry without hours, which applies to the whole day.
		if strings.HasPrefix(h.name, allDay) {
			*h = noHours
			continue
		}
		start, ok := defaultStarts[h.name]
		if j := slices.IndexFunc(current.Shifts, func(old Shift) bool { return old.Name == h.name }); j >= 0 {
			start = minuteOf(current.Shifts[j].Start)
			ok = true
		}
		h.start = start
		if ok {
			s.addNote("the table gives no hours for %s: it begins at %s", h.name, formatClock(start))
		} else {
			s.fail(entries[i].location, fmt.Errorf("give the hours of the shift %.32q, like 08:00-20:00", h.name))
		}
	}
}

// minuteOf converts a time of the form HH:MM to minutes of the day.
func minuteOf(start string) int { return atoiOrZero(start[:2])*60 + atoiOrZero(start[3:]) }

// addEntries sorts entries into days and shifts. If no entry has a date, the table is weekly. current is the roster in
// force, which supplies a start time if the table gives none.
func (s *schedule) addEntries(entries []entry, current *Roster) {
	s.slots = map[int64]map[int]*slot{}
	s.shiftNames = map[int]string{}
	s.weekly = !slices.ContainsFunc(entries, func(e entry) bool { return e.days != nil })
	var week []time.Time
	for i := range 7 {
		week = append(week, timeAt(formatDate(time.Now()), "00:00").AddDate(0, 0, i))
	}
	for _, e := range entries {
		switch {
		case s.weekly:
			e.days = slices.DeleteFunc(slices.Clone(week), func(d time.Time) bool { return !e.weekdays.has(d) })
		case e.days == nil && e.persons != nil:
			s.fail(e.location, errors.New("it has no date, although other rows have"))
		}
		// Name the shift that starts at this time, unless it already has a name other than "all day" (全天).
		if e.hours.start != noTime && (s.shiftNames[e.hours.start] == "" || s.shiftNames[e.hours.start] == allDay) {
			s.shiftNames[e.hours.start] = e.hours.name
			if len(s.shiftNames) > shiftsMax {
				s.fail(e.location, fmt.Errorf("the shifts begin at more than %d different times", shiftsMax))
				return
			}
		}
		for _, d := range e.days {
			s.addEntry(d, e)
		}
	}
	if len(s.shiftNames) == 0 {
		start := defaultStart
		if len(current.Shifts) > 0 {
			start = minuteOf(current.Shifts[0].Start)
		}
		s.shiftNames[start] = allDay
		s.addNote("the table gives no hours: a day of duty begins at %s", formatClock(start))
	}
	s.starts = slices.Sorted(maps.Keys(s.shiftNames))
	if s.weekly {
		s.days = week
	}
	slices.SortFunc(s.days, time.Time.Compare)
}

// addEntry adds the persons of e to their shift on day d.
func (s *schedule) addEntry(d time.Time, e entry) {
	if s.slots[d.Unix()] == nil {
		s.slots[d.Unix()] = map[int]*slot{}
		s.days = append(s.days, d)
	}
	sl := s.slots[d.Unix()][e.hours.start]
	if sl == nil {
		sl = &slot{shiftHours: e.hours, posts: map[string][]string{}, location: e.location}
		s.slots[d.Unix()][e.hours.start] = sl
	}
	// Two differently named shifts cannot start at the same time. An unnamed or all-day shift conflicts with none.
	isSpecific := func(name string) bool { return name != "" && name != allDay }
	if sl.name != e.hours.name && isSpecific(sl.name) && isSpecific(e.hours.name) {
		s.fail(e.location, fmt.Errorf("%.32s and %.32s both begin at %s: give their hours", sl.name, e.hours.name,
			formatClock(sl.start)))
	}
	sl.add(e.post, e.persons)
	// Point any fault about too many persons at the cell that added them.
	if len(sl.posts[e.post]) > 1 && e.persons != nil {
		sl.location = e.location
	}
}

// covers reports whether the shift is still running at the given minute after the start of its day.
func (s *slot) covers(minute int) bool {
	switch {
	case s == nil:
		return false
	case s.end != noTime:
		return minute-s.start <= lastMinuteBefore(s.start, s.end)
	}
	return strings.HasPrefix(s.name, allDay) && minute-s.start < minutesPerDay
}

// lastMinuteBefore returns the last minute before end, counted from start. Both are minutes of the day, and end may
// fall on the next day. An end equal to the start means 24 hours.
func lastMinuteBefore(start, end int) int { return (end - start + minutesPerDay - 1) % minutesPerDay }

// shiftsOn returns the shifts of day d, each post with one person or an empty ID.
func (s *schedule) shiftsOn(d time.Time, posts []string) (list []Shift) {
	slots := maps.Clone(s.slots[d.Unix()])
	allDaySlot := slots[noTime]
	delete(slots, noTime)
	if allDaySlot != nil && len(slots) == 0 {
		// The day has only entries without a shift, so give it one all-day shift.
		slots[s.starts[0]] = &slot{
			shiftHours: shiftHours{name: allDay, start: s.starts[0], end: noTime},
			location:   allDaySlot.location,
		}
	}
	yesterday := d.Add(-day)
	if s.weekly && d.Equal(s.days[0]) {
		yesterday = s.days[6] // the week repeats, so its last day precedes its first
	}
	// running is the latest shift that has begun, which at first is yesterday's last shift. running.covers counts
	// minutes from the midnight before that shift began. dayOffset converts a minute of today to that scale: it is a
	// whole day while running is yesterday's shift, and 0 afterwards.
	var running *slot
	dayOffset := minutesPerDay
	for _, start := range s.starts {
		running = cmp.Or(s.slots[yesterday.Unix()][start], running)
	}
	for i, start := range s.starts {
		sl, name := slots[start], s.shiftNames[start]
		switch {
		case sl != nil:
			running, dayOffset = sl, 0
			// Only a dated table may name the shift differently on each day. A weekly roster has one set of shifts.
			if !s.weekly {
				name = cmp.Or(sl.name, name)
			}
			s.noteEarlyEnd(sl, s.starts[(i+1)%len(s.starts)])
		case !running.covers(start + dayOffset):
			// No shift starts now and the previous shift has ended, so list a shift with vacant posts.
			sl = &slot{}
		case s.weekly:
			// The previous shift continues. List it again, because all days of a weekly roster need the same shifts.
			sl = running
		default:
			// The previous shift continues, so no shift is listed for this start time.
			continue
		}
		list = append(list, Shift{
			Name:        fmt.Sprintf("%.32s", cmp.Or(name, formatClock(start))),
			Start:       formatClock(start),
			Assignments: s.assignPosts(sl, allDaySlot, posts),
		})
	}
	return list
}

// noteEarlyEnd adds a note if a shift ends before next, the start of the following shift.
func (s *schedule) noteEarlyEnd(sl *slot, next int) {
	if sl.end != noTime && !sl.covers(sl.start+lastMinuteBefore(sl.start, next)) {
		s.addNote("the shift from %s ends at %s in the table, but lasts until the next one begins at %s",
			formatClock(sl.start), formatClock(sl.end), formatClock(next))
	}
}

// assignPosts assigns the persons of a shift to its posts. A post that the shift leaves empty is filled from
// allDaySlot, if there is one. A post has one holder, so further persons in the same cell take the posts of backup and
// analyst, if those are free.
func (s *schedule) assignPosts(sl, allDaySlot *slot, posts []string) (assignments []Assignment) {
	holder := map[string]string{}
	var extra []string
	location := sl.location
	for _, post := range posts {
		from := sl
		if len(sl.posts[post]) == 0 && allDaySlot != nil {
			from = allDaySlot
		}
		holder[post] = ""
		if len(from.posts[post]) > 0 {
			holder[post] = from.posts[post][0]
		}
		if len(from.posts[post]) > 1 {
			extra = append(extra, from.posts[post][1:]...)
			location = from.location
		}
	}
	for _, post := range []string{Backup, Analyst} {
		if len(extra) > 0 && holder[post] == "" {
			holder[post] = extra[0]
			extra = extra[1:]
			s.addNote("where a shift has several persons for one post, the first holds it and the next is its %s", post)
		}
	}
	if len(extra) > 0 {
		s.fail(location,
			errors.New("too many persons for one shift: it has one leader, one officer, one analyst and one backup"))
	}
	for _, post := range Posts() {
		if id, ok := holder[post]; ok {
			assignments = append(assignments, Assignment{Post: post, Persons: []string{id}})
		}
	}
	return assignments
}

func sameShiftsAndPosts(a, b []Shift) bool {
	return slices.EqualFunc(a, b, func(a, b Shift) bool {
		return a.Name == b.Name && a.Start == b.Start &&
			slices.EqualFunc(a.Assignments, b.Assignments, func(a, b Assignment) bool { return a.Post == b.Post })
	})
}

// rosters returns one roster for each run of consecutive days with the same shifts and posts. In a roster, each post
// has a rotation, which lists one person for each day of the run.
func (s *schedule) rosters(posts []string) (list []*Roster) {
	if s.weekly {
		posts = s.postsOfWeek(posts)
	}
	for i, d := range s.days {
		shifts := s.shiftsOn(d, posts)
		// Start a new roster on the first day, after a gap in the days, when the rotation is full, or when the shifts
		// or posts change.
		if i == 0 || d.Sub(s.days[i-1]) != day || list[len(list)-1].dayCount() == rotationMax ||
			!sameShiftsAndPosts(list[len(list)-1].Shifts, shifts) {
			list = append(list, &Roster{From: formatDate(d), Shifts: shifts})
			continue
		}
		// Extend each rotation of the last roster with this day's person.
		for j, shift := range list[len(list)-1].Shifts {
			for k := range shift.Assignments {
				shift.Assignments[k].Persons = append(shift.Assignments[k].Persons, shifts[j].Assignments[k].Persons...)
			}
		}
	}
	return list
}

// postsOfWeek returns posts, extended by the posts that assignPosts gives to extra persons on any day of the week.
func (s *schedule) postsOfWeek(posts []string) []string {
	all := slices.Clone(posts)
	for _, d := range s.days {
		for _, shift := range s.shiftsOn(d, posts) {
			for _, assignment := range shift.Assignments {
				if !slices.Contains(all, assignment.Post) {
					all = append(all, assignment.Post)
				}
			}
		}
	}
	return all
}

// dayCount returns the number of days of a roster that was made from a table. All its rotations have one person per
// day.
func (r *Roster) dayCount() int { return len(r.Shifts[0].Assignments[0].Persons) }
