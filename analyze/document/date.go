package document

import (
	"time"

	"fengsui/analyze/document/uservalue"
)

// Date is a date with an optional time of day.
type Date struct {
	time.Time
	HasClock bool // if false, Time is midnight at the start of the day
}

// ParseDate reads a date as people and spreadsheets write it, such as 2026/1/5, 2026.1.5, 2026年1月5日, 20260105, 5-Jan-26
// or the serial number 46027, with or without a time. zone applies unless the text has an offset. 01/02/2026 is
// refused, because its month could be either number.
func ParseDate(s string, zone *time.Location) (Date, error) {
	date, err := uservalue.ParseDate(s, zone)
	return Date(date), err
}
