package integration

import (
	"testing"
	"time"

	"fengsui/internal/testenv"
)

// The province's restore replaces the keys under which a rule set was signed. A county that has missed it and one that
// joins later must still get it, because the later versions cannot run.
func TestAFallbackVersionOutlastsAKeyChange(t *testing.T) {
	for name, isRefusedFirst := range map[string]bool{"refused before the change": true, "refused after the change": false} {
		t.Run(name, func(t *testing.T) {
			testenv.RunInBubble(t, func(t *testing.T) {
				s := newSim(t, 1)
				defer s.end()
				s.firewallCapacity = treeFirewallCapacity
				province, recoveryKey := s.root("440000")
				city := province.child("440100")
				county := city.child("440111")
				o := newOfficers(s, &outcome{})
				county.off()
				s.pass(10 * time.Second)

				o.issueRules(city)
				s.pass(time.Second)
				if isRefusedFirst {
					o.issueRules(city)
				}
				province.backupRestore(province.backupNow(recoveryKey))
				s.pass(15 * time.Second)
				if !isRefusedFirst {
					o.issueRules(city)
				}
				if o.RefusedVersions != refusedInARow {
					t.Fatalf("got %d refused versions, want %d", o.RefusedVersions, refusedInARow)
				}

				county.on()
				city.child("440115")
				o.awaitAgreement()
			})
		})
	}
}
