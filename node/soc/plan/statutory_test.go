package plan

import (
	"strings"
	"testing"
	"time"
)

func extendBuiltin(t *testing.T, text string) *Calendar {
	t.Helper()
	builtin, err := Holidays()
	if err != nil {
		t.Fatal(err)
	}
	issued, err := ReadCalendar("issued", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return builtin.Extend(issued)
}

func TestWorkdaysFallBackToStatutoryHolidays(t *testing.T) {
	for _, c := range []struct {
		name, issued, start string
		workdays            int
		want                string
		provisional         bool
	}{
		{"a covered year", "", "2026-12-28", 3, "2026-12-31", false},
		{"New Year", "", "2026-12-30", 3, "2027-01-05", true},
		{"Spring Festival over a weekend", "", "2027-02-04", 1, "2027-02-11", true},
		{"Qingming", "", "2028-04-03", 1, "2028-04-05", true},
		{"Labour Day", "", "2030-04-30", 1, "2030-05-03", true},
		{"Dragon Boat Festival", "", "2030-06-04", 1, "2030-06-06", true},
		{"Mid-Autumn on National Day", "", "2031-09-30", 1, "2031-10-07", true},
		{"beyond the table", "", "2099-09-30", 1, "2099-10-06", true},
		{"an issued year", "2027-01-04,,off", "2026-12-31", 1, "2027-01-01", false},
		{"the year before an issued one", "2027-01-01,,off", "2026-09-30", 1, "2026-10-08", false},
		{"a gap between calendars", "2027-12-31,,off\n2028-01-03,,off", "2027-12-29", 2, "2028-01-04", true},
	} {
		start, err := time.Parse(dateLayout, c.start)
		if err != nil {
			t.Fatal(err)
		}
		due := extendBuiltin(t, c.issued).After(start, Span{N: c.workdays, Unit: Workdays})
		if got := due.At.Format(dateLayout); got != c.want || due.Provisional != c.provisional {
			t.Errorf("%s: got %s, provisional %t; want %s, %t", c.name, got, due.Provisional, c.want, c.provisional)
		}
	}
}

func TestStatutoryHolidaysAgreeWithTheAnnouncedYear(t *testing.T) {
	announced := extendBuiltin(t, "")
	daysOff := listDaysOff(2026)
	if len(daysOff) != 13 {
		t.Errorf("got %d days off, want 13", len(daysOff))
	}
	for _, number := range daysOff {
		if day := time.Date(2026, 1, number, 0, 0, 0, 0, time.UTC); announced.IsWorkday(day) {
			t.Errorf("%v is worked in the announced calendar, want it off", day)
		}
	}
}

func TestEarlierExportsCountWithoutStatutoryHolidays(t *testing.T) {
	if !extendBuiltin(t, "").WithoutStatutoryHolidays().IsWorkday(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)) {
		t.Error("IsWorkday(2027-01-01) = false, want true")
	}
}
