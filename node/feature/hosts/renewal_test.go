package hosts

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/feature/agent/protocol"
)

func TestALongHoldIsRenewedAboutOnceADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		end := time.Now().AddDate(0, 0, 30)
		m := &Member{Hold: holdExclusive, Isolation: &Isolation{Until: time.Now().Add(protocol.IsolationMax)}}
		renewals := 0
		for ; time.Now().Before(end); <-time.After(5 * time.Minute) {
			if !m.Isolation.isActive() {
				t.Fatalf("the isolation has ended %v early", time.Until(end))
			}
			if until := timeutil.Earlier(end, time.Now().Add(protocol.IsolationMax)); m.needsRenewal(until) {
				m.Isolation.Until = until
				renewals++
			}
		}
		if renewals > 30 {
			t.Errorf("got %d renewals in 30 days, want at most one a day", renewals)
		}
	})
}
