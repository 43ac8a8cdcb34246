package notices

import (
	"slices"
	"time"
)

// DayRange is a run of days in Beijing time, both ends included.
type DayRange struct {
	From string `json:"from" example:"2027-01-04"`
	To   string `json:"to"`
}

// listDays returns the days in any of the ranges, in order.
func listDays(lists ...[]DayRange) (days []string) {
	for _, r := range slices.Concat(lists...) {
		from, err := time.Parse(time.DateOnly, r.From)
		for ; err == nil && from.Format(time.DateOnly) <= r.To; from = from.Add(day) {
			days = append(days, from.Format(time.DateOnly))
		}
	}
	slices.Sort(days)
	return slices.Compact(days)
}

// joinDays returns the fewest ranges that cover the same days.
func joinDays(lists ...[]DayRange) (ranges []DayRange) {
	next := ""
	for _, date := range listDays(lists...) {
		if date != next {
			ranges = append(ranges, DayRange{From: date})
		}
		ranges[len(ranges)-1].To = date
		parsed, _ := time.Parse(time.DateOnly, date) // listDays has formatted it
		next = parsed.Add(day).Format(time.DateOnly)
	}
	return ranges
}

// joinDates returns the ranges that cover some days.
func joinDates(dates []string) []DayRange {
	var ranges []DayRange
	for _, date := range dates {
		ranges = append(ranges, DayRange{From: date, To: date})
	}
	return joinDays(ranges)
}
