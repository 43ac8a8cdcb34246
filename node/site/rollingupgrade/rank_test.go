package rollingupgrade

import (
	"runtime"
	"testing"
	"time"

	"fengsui/cascade/blob"
	"fengsui/deploy/upgrade"
)

func TestADateDoesNotOutrankTheProvince(t *testing.T) {
	now := time.Now().UnixNano()
	ahead := now + int64(time.Hour)
	for name, c := range map[string]struct {
		id, received int64
		after        map[string]int64
		want         string
	}{
		"dated ahead":                     {ahead, now - 9, map[string]int64{}, "440000"},
		"claims to know a later order":    {ahead, now - 9, map[string]int64{"440000": ahead}, "440000"},
		"given knowing the province's":    {now + 9, now + 9, map[string]int64{"440000": now}, "440100"},
		"an earlier release, dated ahead": {ahead, now - 9, nil, "440000"},
		"an earlier release, given later": {now + 9, now + 9, nil, "440100"},
	} {
		province := &StoredOrder{
			Issuer: "440000",
			Order: Order{
				Terms{HealthyFor: time.Second, Within: time.Minute},
				now,
				"3.0.0",
				map[string]blob.Ref{runtime.GOARCH: {}},
			},
		}
		got := selectOrder([]*StoredOrder{
			{Issuer: "440100", Order: Order{ID: c.id}, received: c.received, knownHigherOrders: c.after}, province,
		})
		if got.Issuer != c.want {
			t.Errorf("%s: the order of %s counts", name, got.Issuer)
		}
		if stage, detail := (&Follower{Version: "2.0.0"}).finalStage(got,
			upgrade.State{LastRequestID: c.id}); got == province && stage != "" {
			t.Errorf("%s: after the city's was carried out: %s", name, detail)
		}
	}
}
