package reportmod

import (
	"testing"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/sitehealth"
)

func TestWhichOrdersAreReportedAsNotInForce(t *testing.T) {
	failedAtSwitch := &blockstate.Effect{State: blockstate.Failed, Reach: blockstate.ReachNode}
	for name, c := range map[string]struct {
		isolation       *blockstate.Effect
		enforcement     string
		isCurrent, want bool
	}{
		"a block":                        {isCurrent: true},
		"a block without enforcement":    {enforcement: sitehealth.EnforcementOff, want: true},
		"a block at a failing site":      {enforcement: sitehealth.EnforcementFailing, isCurrent: true, want: true},
		"an ended block there":           {enforcement: sitehealth.EnforcementFailing},
		"an isolation that has failed":   {isolation: failedAtSwitch, isCurrent: true, want: true},
		"an earlier isolation before it": {isolation: failedAtSwitch},
		"a failure beside an agent":      {isolation: &blockstate.Effect{State: blockstate.Failed, Reach: blockstate.ReachAll}, isCurrent: true},
		"an agent without enforcement": {
			isolation:   &blockstate.Effect{State: blockstate.InForce, Reach: blockstate.ReachAll},
			enforcement: sitehealth.EnforcementOff,
			isCurrent:   true,
		},
	} {
		if got := isRefused(c.isolation, c.enforcement, c.isCurrent); got != c.want {
			t.Errorf("%s: isRefused = %t, want %t", name, got, c.want)
		}
	}
}
