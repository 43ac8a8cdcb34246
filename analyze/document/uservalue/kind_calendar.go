package uservalue

import (
	"fmt"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

var (
	weekNamePattern = lazyregexp.New(`^(\d{4})年第?(\d{1,2})周$`)
	yearNamePattern = lazyregexp.New(`^(\d{4})年度?(上半年|下半年)?$`)
	dayRangePattern = lazyregexp.New(`^(.+?)(?:_|~|至|到|--| - | to )(.+)$`)
)

func normalizeClock(text string) (string, error) {
	if len(text) <= maxValueBytes {
		folded := chineseNumeralsPattern.ReplaceAllStringFunc(fold(text), toArabicNumerals)
		sinceMidnight, zone, ok := parseClock(folded, nil)
		if ok && zone == nil && sinceMidnight%time.Minute == 0 {
			return fmt.Sprintf("%02d:%02d", sinceMidnight/time.Hour, sinceMidnight%time.Hour/time.Minute), nil
		}
	}
	return "", fmt.Errorf("%.40q is not a time of day such as 08:00", text)
}

func normalizeClockRange(text string) (string, error) {
	startText, endText, _ := strings.Cut(rangeSignPattern.ReplaceAllString(fold(text), "-"), "-")
	start, startErr := normalizeClock(startText)
	end, endErr := normalizeClock(strings.TrimPrefix(endText, "次日"))
	if startErr != nil || endErr != nil {
		return "", fmt.Errorf("hours %.20q: write such as 22:00-06:00", text)
	}
	return start + "-" + end, nil
}

// normalizePeriod converts a day, a range of days, a week, a month, half a year or a year to the name of that period.
func normalizePeriod(text string) string {
	if len(text) > maxValueBytes {
		return text
	}
	text = fold(text)
	compact := strings.ReplaceAll(text, " ", "")
	if m := yearMonthPattern.FindStringSubmatch(compact); m != nil {
		return fmt.Sprintf("%s-%02d", m[1], atoiOrZero(m[2]+m[3]))
	}
	if month, err := time.Parse("January 2006", text); err == nil {
		return month.Format("2006-01")
	}
	if m := weekNamePattern.FindStringSubmatch(compact); m != nil {
		return fmt.Sprintf("%s-W%02d", m[1], atoiOrZero(m[2]))
	}
	if m := yearNamePattern.FindStringSubmatch(compact); m != nil {
		return m[1] + map[string]string{"上半年": "-H1", "下半年": "-H2"}[m[2]]
	}
	days := []string{text}
	if m := dayRangePattern.FindStringSubmatch(text); m != nil {
		days = m[1:]
	}
	for i, day := range days {
		day = strings.TrimSpace(day)
		if i > 0 && yearlessPattern.MatchString(day) {
			day = days[0][:len("2006-")] + day
		}
		date, err := ParseDate(day, chinatime.Zone())
		if err != nil || date.HasClock || serialPattern.MatchString(day) {
			return text
		}
		days[i] = date.Format(time.DateOnly)
	}
	return strings.Join(days, "_")
}
