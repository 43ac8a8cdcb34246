package config

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/capture/logs/transports"
)

func TestLessThanSixMonthsOfRetentionIsRefused(t *testing.T) {
	for _, key := range []string{"history.days", "store.events", "store.logs", "store.alerts"} {
		parse := func(days int) error {
			_, err := Parse("f.yaml",
				"/dir", fmt.Appendf([]byte(minimal), "%s: %d\n", strings.Replace(key, ".", ":\n  ", 1), days), transports.All())
			return err
		}
		if err := parse(183); err == nil || !strings.Contains(err.Error(), key+": is 183") {
			t.Errorf("%s of 183 days: %v", key, err)
		}
		if err := parse(184); err != nil {
			t.Errorf("%s of 184 days: %v", key, err)
		}
	}
}
