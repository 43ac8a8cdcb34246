package feed

import "testing"

func TestOnlyWhoFloodsIsCutShort(t *testing.T) {
	waiting := map[quotaKey]int{{county: "440106"}: 900, {county: "440111"}: 10, {county: "440112"}: 500}
	if share := fairShare(waiting, 100); share != 45 {
		t.Errorf("of 100, each may have %d", share)
	}
	if share := fairShare(waiting, 2000); share < 900 {
		t.Errorf("where all fit, each may have %d", share)
	}
}
