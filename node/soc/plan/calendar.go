package plan

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
)

// Calendar defines the working days: Monday to Friday, except for the dates that it lists. In a year that it does not
// cover, the statutory holidays are days off too. For IsWorkday, Covers and After, a nil Calendar lists no dates.
type Calendar struct {
	days map[string]bool // by date; true for a working day
	last string          // last date whose holidays are known

	years          map[int]bool // the years whose holidays are known
	skipsStatutory bool
}

const dateLayout = "2006-01-02"

// ReadCalendar parses a CSV file whose columns are the date, the weekday (such as Mon; may be empty), "off" or "work",
// and an occasion that is ignored. The first line may be a header. file is the name used in error messages.
func ReadCalendar(file string, r io.Reader) (*Calendar, error) {
	c := &Calendar{days: map[string]bool{}, years: map[int]bool{}}
	lines := bufio.NewScanner(r)
	for n := 1; lines.Scan(); n++ {
		text := strings.TrimSpace(strings.TrimPrefix(lines.Text(), "\ufeff"))
		cells := strings.Split(text, ",")
		isHeader := n == 1 && cells[0] == "date"
		if text == "" || strings.HasPrefix(text, "#") || isHeader {
			continue
		}
		if len(cells) < 3 {
			return nil, fmt.Errorf("%s:%d: %q is not a valid calendar line; write date,weekday,off or work,occasion",
				file, n, text)
		}
		day, err := time.Parse(dateLayout, cells[0])
		if err != nil {
			return nil, fmt.Errorf("%s:%d:1: %q is not a date; write 2026-05-09", file, n, cells[0])
		}
		if cells[2] != "off" && cells[2] != "work" {
			return nil, fmt.Errorf("%s:%d: a day is off or work, not %q", file, n, cells[2])
		}
		if w := day.Format("Mon"); cells[1] != "" && cells[1] != w {
			return nil, fmt.Errorf("%s:%d: %s is a %s, not %q", file, n, cells[0], w, cells[1])
		}
		c.days[cells[0]] = cells[2] == "work"
		year := cells[0][:4]
		c.last = max(c.last, year+"-12-31")
		// Listing one day makes its year known, but the last days of December come from the next year's notice.
		if day.AddDate(0, 0, 7).Year() == day.Year() {
			c.years[day.Year()] = true
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("read the calendar %s: %w", file, err)
	}
	return c, nil
}

// Extend returns a calendar that has the dates of newer, and those of c in the years that newer does not cover.
func (c *Calendar) Extend(newer *Calendar) *Calendar {
	merged := &Calendar{days: maps.Clone(c.days), years: maps.Clone(c.years), last: max(c.last, newer.last)}
	maps.DeleteFunc(merged.days, func(date string, _ bool) bool {
		day, err := time.Parse(dateLayout, date)
		return err == nil && newer.years[day.Year()]
	})
	maps.Copy(merged.days, newer.days)
	maps.Copy(merged.years, newer.years)
	return merged
}

// WithoutStatutoryHolidays returns a copy that counts as releases up to 0.5.0 did, for checking what they exported.
func (c *Calendar) WithoutStatutoryHolidays() *Calendar {
	plain := *c
	plain.skipsStatutory = true
	return &plain
}

// Text returns the calendar in the format that ReadCalendar parses.
func (c *Calendar) Text() string {
	var b strings.Builder
	for _, day := range slices.Sorted(maps.Keys(c.days)) {
		kind := "off"
		if c.days[day] {
			kind = "work"
		}
		fmt.Fprintf(&b, "%s,,%s\n", day, kind)
	}
	return b.String()
}

// Last returns the last date whose holidays are known.
func (c *Calendar) Last() string { return c.last }

// IsWorkday reports whether day is a working day.
func (c *Calendar) IsWorkday(day time.Time) bool {
	if c != nil {
		if worked, ok := c.days[day.Format(dateLayout)]; ok {
			return worked
		}
	}
	if isWeekend(day) {
		return false
	}
	return c.Covers(day) || (c != nil && c.skipsStatutory) || !isStatutoryDayOff(day)
}

// Covers reports whether the working days of day's year are settled. If not, they are provisional.
func (c *Calendar) Covers(day time.Time) bool {
	return c != nil && (c.years[day.Year()] || day.Year() < firstStatutoryYear)
}

// Due is a deadline.
type Due struct {
	At       time.Time // the exact time, or the start of the day
	WholeDay bool      // due at the end of that day
	Word     string    // instead of At, a term such as "at once", if the emergency plan gives no number

	Provisional bool // it counts working days of a year that the calendar does not cover
}

// LastInstant returns the last instant before the deadline is missed, or zero if there is no fixed time.
func (d Due) LastInstant() time.Time {
	if d.Word != "" || d.At.IsZero() {
		return time.Time{}
	}
	if d.WholeDay {
		return d.At.AddDate(0, 0, 1).Add(-time.Nanosecond)
	}
	return d.At
}

// Midnight returns the start of t's day.
func Midnight(t time.Time) time.Time {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, t.Location())
}

// After returns the deadline that is the span s later than start. Minutes and hours include nights and holidays. For a
// span of days or longer, the day of start does not count, and the deadline is the end of the last day.
func (c *Calendar) After(start time.Time, s Span) Due {
	day := Midnight(start)
	switch s.Unit {
	case Minutes:
		return Due{At: start.Add(time.Duration(s.N) * time.Minute)}
	case Hours:
		return Due{At: start.Add(time.Duration(s.N) * time.Hour)}
	case Days:
		return Due{At: day.AddDate(0, 0, s.N), WholeDay: true}
	case Workdays:
		provisional := false
		for left := s.N; left > 0; {
			day = day.AddDate(0, 0, 1)
			provisional = provisional || !c.Covers(day)
			if c.IsWorkday(day) {
				left--
			}
		}
		return Due{At: day, WholeDay: true, Provisional: provisional}
	case Months:
		return Due{At: addMonths(day, s.N), WholeDay: true}
	case Years:
		return Due{At: addMonths(day, 12*s.N), WholeDay: true}
	}
	return Due{Word: s.Word}
}

// addMonths adds n months to day, clamping to the end of the month: 31 January plus a month is 28 February.
func addMonths(day time.Time, n int) time.Time {
	// first is the first day of the target month, and last is the number of that month's last day.
	first := time.Date(day.Year(), day.Month(), 1, 0, 0, 0, 0, day.Location()).AddDate(0, n, 0)
	last := first.AddDate(0, 1, -1).Day()
	return first.AddDate(0, 0, min(day.Day(), last)-1)
}
