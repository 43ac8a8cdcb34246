package plan

import (
	"fmt"
	"strconv"
	"time"

	"fengsui/internal/lazyregexp"
)

// Unit is the unit of a Span.
type Unit string

// Units.
const (
	Minutes  Unit = "minutes"
	Hours    Unit = "hours"
	Days     Unit = "days"
	Workdays Unit = "working days"
	Months   Unit = "months"
	Years    Unit = "years"
)

// Span is a time limit in an emergency plan. It is either N units, or a Word such as "promptly" if the plan gives no
// number. The zero Span means no limit is set.
type Span struct {
	N    int
	Unit Unit
	Word string // at once, promptly …
}

// IsZero reports whether the span is unset.
func (s Span) IsZero() bool { return s == Span{} }

func (s Span) String() string {
	if s.Word != "" {
		return s.Word
	}
	return fmt.Sprintf("%d %s", s.N, s.Unit)
}

// Dated reports whether the span ends at the end of a day rather than at an exact time.
func (s Span) Dated() bool {
	return s.Unit == Days || s.Unit == Workdays || s.Unit == Months || s.Unit == Years
}

// maxYears keeps due dates within the years that JSON can hold.
const maxYears = 999

var spanPattern = lazyregexp.New(`^(\d{1,4}) ?(分钟|小时|天|日|个工作日|工作日|个月|月|年)$`)

// readSpan parses a numeric span in Chinese, such as 20分钟 (20 minutes) or 7个工作日 (7 working days). It returns
// false for any other text.
func readSpan(text string) (Span, bool) {
	m := spanPattern.FindStringSubmatch(text)
	if m == nil {
		return Span{}, false
	}
	n, err := strconv.Atoi(m[1])
	units := map[string]Unit{
		"分钟":   Minutes,
		"小时":   Hours,
		"天":    Days,
		"日":    Days,
		"个工作日": Workdays,
		"工作日":  Workdays,
		"个月":   Months,
		"月":    Months,
		"年":    Years,
	}
	return Span{N: n, Unit: units[m[2]]}, err == nil && (units[m[2]] != Years || n <= maxYears)
}

// longerThan reports whether s is longer than other. AtOnce is the shortest span, and any other Word is longer than
// every numeric span. Five working days count as seven days.
func (s Span) longerThan(other Span) bool {
	length := func(s Span) time.Duration {
		day := 24 * time.Hour
		switch s.Unit {
		case Minutes:
			return time.Duration(s.N) * time.Minute
		case Hours:
			return time.Duration(s.N) * time.Hour
		case Days:
			return time.Duration(s.N) * day
		case Workdays:
			return time.Duration(s.N+2*(s.N/5)) * day
		case Months:
			return time.Duration(s.N) * 30 * day
		case Years:
			return time.Duration(s.N) * 365 * day
		}
		if s.Word == AtOnce {
			return 0
		}
		return 1 << 62
	}
	return length(s) > length(other)
}

// These are the stored names of 立即 and 及时, two time limits without a number.
const (
	AtOnce   = "at once"
	Promptly = "promptly"
)
