package timeutil

import (
	"strconv"
	"strings"
	"time"
)

// ParseAge parses a Go duration that is not negative, or whole days such as 7d.
func ParseAge(text string) (age time.Duration, ok bool) {
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		days, err := strconv.ParseUint(number, 10, 16)
		return time.Duration(days) * 24 * time.Hour, err == nil
	}
	age, err := time.ParseDuration(text)
	return age, err == nil && age >= 0
}
