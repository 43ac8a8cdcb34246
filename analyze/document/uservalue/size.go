package uservalue

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

var sizePattern = lazyregexp.New(`^\+?(` + decimal + `) ?([kmgtp]i?|兆)?(?:b|bytes?|字节)?$`)

// ParseSize reads a size such as 4096, 256MiB, 1.5 GB or 512兆, and returns bytes. Every unit is a power of 1,024, as in
// the node's status, so that M, MB and MiB are the same.
func ParseSize(text string) (int64, error) {
	if len(text) <= maxValueBytes {
		if n, ok := parseFoldedSize(fold(text)); ok {
			return n, nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a size such as 256MiB or 1GiB", text)
}

func parseFoldedSize(text string) (int64, bool) {
	m := sizePattern.FindStringSubmatch(strings.ToLower(strings.ReplaceAll(text, "_", "")))
	if m == nil {
		return 0, false
	}
	number := m[1]
	prefix := strings.ReplaceAll(m[2], "兆", "m")
	if prefix == "" {
		n, ok := multiply(number, 1)
		return n, ok && !strings.Contains(number, ".")
	}
	power := strings.IndexByte("kmgtp", prefix[0]) + 1
	return multiply(number, 1<<(10*power))
}

// FormatSize returns a size exactly, in the largest unit that divides it. Every release reads this form.
func FormatSize(bytes int64) string {
	unit := "B"
	for _, larger := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if bytes == 0 || bytes%1024 != 0 {
			break
		}
		bytes /= 1024
		unit = larger
	}
	return strconv.FormatInt(bytes, 10) + unit
}
