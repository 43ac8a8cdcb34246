package uservalue

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/chinatime"
)

// Kind is the type of a flag, a route's parameter or a configuration key. It converts any spelling to the one that every
// release reads, so that stored values and other sites never see the rest.
type Kind string

// The kinds of times.
const (
	PastTime   Kind = "past-time"   // a bare duration counts back from now
	FutureTime Kind = "future-time" // a bare duration counts forward
	Expiry     Kind = "expiry"      // like FutureTime, but a date alone includes its whole day
	DateOnly   Kind = "date-only"   // 2006-01-02
	Clock      Kind = "clock"       // 15:04
	ClockRange Kind = "clock-range" // 22:00-06:00
	Period     Kind = "period"      // the name of a report's period; unknown names stay as they are
)

// The kinds of durations and sizes. Those named for a unit count it, and also take a bare number.
const (
	Duration Kind = "duration"
	Seconds  Kind = "seconds"
	Minutes  Kind = "minutes"
	Hours    Kind = "hours"
	Days     Kind = "days"
	Size     Kind = "size"
	Bytes    Kind = "bytes"
)

// The kinds of addresses and networks.
const (
	Address      Kind = "address"       // one address
	AddressRange Kind = "address-range" // one address, network or range, for a reader that calls [ParseNetwork]
	Host         Kind = "host"          // like AddressRange, but other text is a name and stays as it is
	Networks     Kind = "networks"      // a list, in which each range becomes CIDR networks
	Hosts        Kind = "hosts"         // like Networks, but other items are names and stay as they are
	ScanTargets  Kind = "scan-targets"  // like Networks, for a scanner that skips the first and last address of each
	RuleNetworks Kind = "rule-networks" // a list of the rule language, whose own parser judges the result
)

var countedUnits = map[Kind]time.Duration{Seconds: time.Second, Minutes: time.Minute, Hours: time.Hour, Days: Day}

// Kinds returns all kinds.
func Kinds() []Kind {
	return []Kind{
		PastTime, FutureTime, Expiry, DateOnly, Clock, ClockRange, Period, Duration, Seconds, Minutes, Hours, Days, Size, Bytes,
		Address, AddressRange, Host, Networks, Hosts, ScanTargets, RuleNetworks,
	}
}

// IsInstant reports whether k is normalized to RFC 3339.
func (k Kind) IsInstant() bool { return k == PastTime || k == FutureTime || k == Expiry }

func (k Kind) isList() bool { return k == Networks || k == Hosts || k == ScanTargets }

// Normalize returns text in the spelling that every release reads, and a list with commas between its items. It does
// not change an empty text, nor any text of the empty Kind.
func (k Kind) Normalize(text string, now time.Time) (string, error) {
	if text == "" {
		return "", nil
	}
	switch k {
	case PastTime, FutureTime, Expiry, DateOnly:
		return k.normalizeTime(text, now)
	case Clock:
		return normalizeClock(text)
	case ClockRange:
		return normalizeClockRange(text)
	case Period:
		return normalizePeriod(text), nil
	case Duration:
		return normalizeDuration(text)
	case Seconds, Minutes, Hours, Days:
		return normalizeCount(text, countedUnits[k])
	case Size:
		size, err := ParseSize(text)
		return FormatSize(size), err
	case Bytes:
		size, err := ParseSize(text)
		return strconv.FormatInt(size, 10), err
	case Address, AddressRange, Host:
		return k.normalizeNetwork(text)
	case Networks, Hosts, ScanTargets:
		items, err := k.NormalizeList([]string{text}, now)
		return strings.Join(items, ","), err
	case RuleNetworks:
		return normalizeRuleNetworks(text), nil
	}
	return text, nil
}

// NormalizeList is like [Kind.Normalize] for each item. An item of a list of networks may become several, but never none,
// because an empty list often means that everybody is allowed.
func (k Kind) NormalizeList(items []string, now time.Time) ([]string, error) {
	if k.isList() {
		return k.normalizeNetworkList(items)
	}
	list := slices.Clone(items)
	for i, item := range items {
		var err error
		list[i], err = k.Normalize(item, now)
		if err != nil {
			return nil, addPosition(err, i, len(items))
		}
	}
	return list, nil
}

// addPosition says which entry of a list an error is about, unless the list has only one.
func addPosition(err error, index, length int) error {
	if length == 1 {
		return err
	}
	return fmt.Errorf("entry %d: %w", index+1, err)
}

func (k Kind) normalizeTime(text string, now time.Time) (string, error) {
	if _, err := time.Parse(time.RFC3339, text); err == nil && k.IsInstant() {
		return text, nil
	}
	direction := Future
	if k == PastTime {
		direction = Past
	}
	date, err := ParseTime(text, now, direction)
	switch {
	case err != nil:
		return "", err
	case k == DateOnly:
		return date.In(chinatime.Zone()).Format(time.DateOnly), nil
	case k == Expiry:
		return date.End().Format(time.RFC3339Nano), nil
	}
	return date.Format(time.RFC3339Nano), nil
}

// CheckRangeEnd refuses a filter that ends with the date on which it starts. A date is the start of its day, so that
// filter would find nothing, although the user means the whole day.
func CheckRangeEnd(startText, endText string, now time.Time) error {
	start, startErr := ParseTime(startText, now, Past)
	end, endErr := ParseTime(endText, now, Past)
	if startErr == nil && endErr == nil && !end.HasClock && start.Equal(end.Time) {
		return fmt.Errorf("the time range is empty, because a date is the start of its day: end it with %s", end.End().Format(time.DateOnly))
	}
	return nil
}

func normalizeDuration(text string) (string, error) {
	if _, err := time.ParseDuration(text); err == nil {
		return text, nil
	}
	d, err := ParseDuration(text)
	return d.String(), err
}

func normalizeCount(text string, unit time.Duration) (string, error) {
	if _, err := strconv.ParseInt(text, 0, 64); err == nil { // the reader knows whether 010 is octal
		return text, nil
	}
	count, err := ParseDurationIn(text, unit)
	return strconv.FormatInt(count, 10), err
}
