package sensor

import (
	"testing"
	"time"

	"fengsui/capture/pipeline"
)

func TestARepairedMirrorIsForgotten(t *testing.T) {
	var l sourceHealth
	now := time.Unix(0, 0)
	for step := range uint64(2*healthSamples + 1) {
		now = now.Add(healthStep)
		faulty := min(step+1, healthSamples)
		l.update(now, step+1, faulty, []pipeline.Fault{{Count: faulty, Of: step + 1}}, true)
		if step == healthSamples-1 && l.Recent[0].Count != healthSamples {
			t.Errorf("while it lasts: %+v", l.Recent)
		}
	}
	if l.Recent[0].Count != 0 || l.Recent[0].Of != healthSamples || l.Total[0].Count != healthSamples ||
		!l.LastPacket.Equal(now) || !l.LastTCP.Before(now) {
		t.Errorf("afterwards: %+v", l.Health)
	}
}

func TestLossIsOfTheLastMinutes(t *testing.T) {
	var l sourceHealth
	var total Loss
	steps := func(n int, dropped, gaveWay uint64) {
		for range n {
			total.Read, total.Dropped, total.Evictions = total.Read+100, total.Dropped+dropped, total.Evictions+gaveWay
			l.updateLoss(total, false)
			l.updateLoss(total, true)
		}
	}
	expect := func(when string, minute, ten Loss) {
		t.Helper()
		if l.LastMinute != minute || l.LastTenMinutes != ten {
			t.Errorf("%s: %+v and %+v", when, l.LastMinute, l.LastTenMinutes)
		}
	}
	steps(3, 50, 1)
	expect("from the start", Loss{300, 150, 3, 3}, Loss{300, 150, 3, 3})
	steps(minuteSamples, 0, 0)
	expect("a minute later", Loss{Read: 600}, Loss{900, 150, 3, 3})
	steps(healthSamples-minuteSamples, 0, 0)
	expect("ten minutes later", Loss{Read: 600}, Loss{Read: 6000})
	total = Loss{}
	steps(1, 7, 0)
	expect("opened anew", Loss{100, 7, 1, 0}, Loss{100, 7, 1, 0})
}
