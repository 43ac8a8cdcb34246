package recordsmod

import (
	"testing"
	"time"

	"fengsui/node/siem/alertfeed"
)

func TestHealthNamesOnlyTheFollowerThatLags(t *testing.T) {
	problems := describeLags([]alertfeed.Lag{
		{Follower: "the daily totals", Alerts: 9000, Waited: time.Second},
		{Follower: "the verdicts on hosts", Alerts: 280_000, Waited: maxFollowerWait},
	})
	const want = "alerts wait for the verdicts on hosts: 280000"
	if len(problems) != 1 || problems[0].Detail != want {
		t.Errorf("got %+v, want only %q", problems, want)
	}
}
