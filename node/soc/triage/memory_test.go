package triage

import (
	"fmt"
	"net/netip"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAGroup(t *testing.T) {
	recent := &recentGroups{maxGroups: groupsMax, groups: map[ID]*Group{}}
	limitstest.CheckItemBytes(t, limits.AlertGroups, func() int64 {
		for i := range limitstest.Items {
			recent.add(&Group{
				Origin: city,
				GroupKey: GroupKey{
					Detector: "web",
					Rule:     "traversal",
					Source:   netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}).String(),
					Target:   netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)}).String(),
				},
				Payload:  fmt.Sprint("/down?file=../../../../etc/passwd&n=", i),
				Variants: []Variant{{Alerts: 1}},
				Count:    1,
			})
		}
		return int64(len(recent.groups))
	})
}

func TestStoredGroupsAreCountedLikeRecentOnes(t *testing.T) {
	if got := limits.Settable()[limits.AlertGroups].ItemBytes; got != groupBytes {
		t.Errorf("the budget counts %d bytes for a group, want %d", got, groupBytes)
	}
}
