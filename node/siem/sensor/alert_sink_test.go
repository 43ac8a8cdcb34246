package sensor

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/api"
)

// These are the limits of a batch in package alerting.
const (
	batchAgeMax     = 200 * time.Millisecond
	liveBatchAgeMax = 50 * time.Millisecond
	batchRecordsMax = 1024
)

func TestAlertsOfAnUnpacedReplayAreGrouped(t *testing.T) {
	for _, c := range []struct {
		name          string
		speed         float64
		alerts, first int // committed before any time has passed
	}{
		{"full speed", 0, 10, 1},
		{"a full group", 0, batchRecordsMax + 10, batchRecordsMax + 1},
		{"paced", 1, 10, 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := start(t, 0, nil,
					map[string]func() *tape{"a": func() *tape { return &tape{n: c.alerts, hold: true} }})
				defer b.stop()
				startReplay(t, b, api.ReplayRequest{Path: file(t, "a"), Speed: c.speed})
				<-time.After(batchAgeMax - 1)
				synctest.Wait()
				if n := b.count(); n != c.first {
					t.Errorf("%d records at first, want %d", n, c.first)
				}
				<-time.After(batchAgeMax)
				synctest.Wait()
				if n := b.count(); n != c.alerts {
					t.Errorf("%d records while the file is still open, want %d", n, c.alerts)
				}
			})
		})
	}
}

func TestOnlyTheFirstLiveAlertOfABurstIsCommittedAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const alerts = 4
		b := start(t, 0, []Source{{Name: "i", Interface: "eth0"}},
			map[string]func() *tape{"eth0": func() *tape { return &tape{n: alerts, hold: true} }})
		defer b.stop()
		synctest.Wait()
		if n := b.count(); n != 1 {
			t.Errorf("%d records at once, want 1", n)
		}
		<-time.After(liveBatchAgeMax)
		synctest.Wait()
		if n := b.count(); n != alerts {
			t.Errorf("%d records after %s, want %d", n, liveBatchAgeMax, alerts)
		}
	})
}
