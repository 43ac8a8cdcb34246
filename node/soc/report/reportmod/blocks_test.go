package reportmod

import (
	"testing"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/sitehealth"
)

func TestWhichOrdersAreReportedAsNotInForce(t *testing.T) {
	unconfirmed := []blockstate.Effect{{State: blockstate.Unconfirmed}}
	for name, c := range map[string]struct {
		effects     []blockstate.Effect
		enforcement string
		want        bool
	}{
		"a block":                        {effects: []blockstate.Effect{{State: blockstate.InForce}}},
		"a block on its way":             {effects: []blockstate.Effect{{State: blockstate.Pending}}, want: true},
		"a block at a silent site":       {effects: unconfirmed},
		"a block without enforcement":    {enforcement: sitehealth.EnforcementOff, want: true},
		"a block at a failing site":      {effects: unconfirmed, enforcement: sitehealth.EnforcementFailing, want: true},
		"an ended block there":           {enforcement: sitehealth.EnforcementFailing},
		"an isolation that has failed":   {effects: []blockstate.Effect{{State: blockstate.Failed, Reach: blockstate.ReachNode}}, want: true},
		"an earlier isolation before it": {},
		"a failure beside an agent":      {effects: []blockstate.Effect{{State: blockstate.Failed, Reach: blockstate.ReachAll}}},
		"an agent without enforcement": {
			effects:     []blockstate.Effect{{State: blockstate.InForce, Reach: blockstate.ReachAll}},
			enforcement: sitehealth.EnforcementOff,
		},
	} {
		if got := isRefused(c.effects, c.enforcement); got != c.want {
			t.Errorf("%s: isRefused = %t, want %t", name, got, c.want)
		}
	}
}
