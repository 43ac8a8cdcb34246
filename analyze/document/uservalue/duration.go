package uservalue

import (
	"fmt"
	"math"
	"math/big"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// Day is 24 hours. China has no daylight saving time, so every day is that long.
const Day = 24 * time.Hour

// decimal matches a number with an optional fraction, and optional commas between its thousands.
const decimal = `(?:[1-9]\d{0,2}(?:,\d{3})+|\d+)(?:\.\d+)?`

// The groups of durationPart are the number, 半 for an added half, and the unit.
var durationPart = lazyregexp.New(`^(` + decimal + `|[二三四五六七八九]?十[一二三四五六七八九]?|[一二两三四五六七八九])? ?个?(半)?个?` +
	`([a-zA-Zµμ]+|毫秒|秒钟?|分钟?|小?时|钟头|天|日|周|星期|年)(?:,? |零)?`)

// ParseDuration reads a duration such as 90s, 1h30m, 7d, 1.5 days or 2小时30分钟. A year is 365 days. Months are refused,
// because their lengths differ, and so is a number other than 0 without a unit. The duration may be negative.
func ParseDuration(text string) (time.Duration, error) {
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	if len(text) <= maxValueBytes {
		if d, ok := parseFoldedDuration(fold(text)); ok {
			return d, nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a duration such as 30s, 15m, 12h or 7d", text)
}

func parseFoldedDuration(text string) (time.Duration, bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return d, true
	}
	rest, _ := cutAnyPrefix(text, "-", "+")
	if rest == "" {
		return 0, false
	}
	rest = strings.Replace(rest, "天半", "天12小时", 1)
	var total int64
	for rest != "" {
		m := durationPart.FindStringSubmatch(rest)
		if m == nil || m[1]+m[2] == "" {
			return 0, false
		}
		number := toArabicNumerals(strings.ReplaceAll(m[1], "两", "二"))
		if m[2] != "" {
			number += ".5"
		}
		part, ok := multiply(number, int64(lookUpDurationUnit(m[3])))
		if !ok || part > math.MaxInt64-total {
			return 0, false
		}
		total += part
		rest = rest[len(m[0]):]
	}
	if text[0] == '-' {
		total = -total
	}
	return time.Duration(total), true
}

// lookUpDurationUnit returns 0 for an unknown unit.
func lookUpDurationUnit(name string) time.Duration {
	if name == "M" { // many products read 1M as a month
		return 0
	}
	switch strings.ToLower(name) {
	case "ns":
		return time.Nanosecond
	case "us", "µs", "μs":
		return time.Microsecond
	case "ms", "毫秒":
		return time.Millisecond
	case "s", "sec", "secs", "second", "seconds", "秒", "秒钟":
		return time.Second
	case "m", "min", "mins", "minute", "minutes", "分", "分钟":
		return time.Minute
	case "h", "hr", "hrs", "hour", "hours", "小时", "时", "钟头":
		return time.Hour
	case "d", "day", "days", "天", "日":
		return Day
	case "w", "week", "weeks", "周", "星期":
		return 7 * Day
	case "y", "year", "years", "年":
		return 365 * Day
	}
	return 0
}

// multiply returns a decimal number times unit, rounded down. It fails if unit is 0 or the product overflows.
func multiply(number string, unit int64) (int64, bool) {
	product, ok := new(big.Rat).SetString(strings.ReplaceAll(number, ",", ""))
	if !ok || unit == 0 {
		return 0, false
	}
	product.Mul(product, big.NewRat(unit, 1))
	whole := new(big.Int).Quo(product.Num(), product.Denom())
	return whole.Int64(), whole.IsInt64()
}

// ParseDurationIn reads a duration for a setting that counts whole units, such as days. A bare number is that count.
func ParseDurationIn(text string, unit time.Duration) (int64, error) {
	if count, ok := parseCount(text); ok {
		return count, nil
	}
	d, err := ParseDuration(text)
	if err != nil {
		return 0, err
	}
	if d%unit != 0 {
		return 0, fmt.Errorf("%.40q is not a multiple of %s", text, FormatDuration(unit))
	}
	return int64(d / unit), nil
}

// FormatDuration returns the short form of a duration for people, such as 7d or 90m. Earlier releases read no days, so
// stored and sent durations use [time.Duration.String].
func FormatDuration(d time.Duration) string {
	for _, name := range []string{"d", "h", "m"} {
		if unit := lookUpDurationUnit(name); d != 0 && d%unit == 0 {
			return fmt.Sprintf("%d%s", d/unit, name)
		}
	}
	return d.String()
}
