package ferry

import (
	"errors"
	"testing"
	"testing/synctest"

	"fengsui/gmcrypto/identity"
)

func TestTheFilesOfAnOldReleaseWaitForItsUpgrade(t *testing.T) {
	for _, twoWay := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t, twoWay)
			refusal := errors.New("440106 is too old")
			p.city.run.CheckRelease = func(identity.Site) error { return refusal }
			p.write(5)
			p.play(20, true)
			if taken, waiting := len(p.city.log.received), p.city.run.tally.WaitingFiles; taken > 0 || waiting == 0 {
				t.Fatalf("%d lines are taken and %d files wait, want none taken", taken, waiting)
			}
			if p.county.log.confirmed > 0 {
				t.Errorf("%d lines are confirmed, want the county to keep all", p.county.log.confirmed)
			}
			refusal = nil
			p.play(2*mediumWait, true)
			if lacking := p.lacking(5); len(lacking) > 0 {
				t.Errorf("after the upgrade, the city lacks %v", lacking)
			}
		})
	}
}
