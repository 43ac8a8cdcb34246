package printdoc

import (
	"testing"
	"time"
)

func TestDateIsTheDayInBeijing(t *testing.T) {
	midnight := time.Date(2026, 12, 31, 16, 0, 0, 0, time.UTC)
	for _, hours := range []int{-8, 0, 8, 12} {
		at := midnight.In(time.FixedZone("", hours*3600))
		before, after := Date(at.Add(-time.Second)), Date(at)
		if before != "2026 年 12 月 31 日" || after != "2027 年 1 月 1 日" {
			t.Errorf("on a machine at UTC%+d: %s, then %s", hours, before, after)
		}
	}
}
