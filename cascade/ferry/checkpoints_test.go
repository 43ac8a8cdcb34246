package ferry

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestALossIsWrittenAgainFromOneTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, false)
		for range 5 {
			p.write(1)
			p.play(1, true)
		}
		p.write(4)
		for range 5 { // all repetitions are lost too
			p.play(1, false)
			<-time.After(longWait * 10 * time.Second)
		}
		p.takeFiles()
		p.county.restart()
		p.play(1, true)
		link := must(p.city.Status()).Links[0]
		if p.missing().String() != "6-9" || !link.CanResendSince || link.CompleteAsOf.IsZero() {
			t.Fatalf("the link is %+v, want 6-9 missing and a time to ask for", link)
		}
		if got := p.county.run.links["440100"].Out.Feeds["lines"].writtenSince(link.CompleteAsOf).String(); got != "5-9" {
			t.Errorf("writtenSince() = %s, want 5-9", got)
		}
		check(t, p.county.ResendSince("440100", link.CompleteAsOf))
		p.play(1, true)
		if len(p.missing()) > 0 || len(p.city.log.received) != 9 {
			t.Errorf("missing %v and received %v, want all 9 lines", p.missing(), p.city.log.received)
		}
	})
}

func TestFewCheckpointsCoverEveryAge(t *testing.T) {
	const minutes = 60 * 24 * 60
	start := time.Unix(1_800_000_000, 0)
	var f sentFeed
	for f.End < minutes {
		f.End++
		f.addCheckpoint(start.Add(time.Duration(f.End) * time.Minute))
	}
	if len(f.Checkpoints) > checkpointsMax {
		t.Errorf("%d checkpoints, want at most %d", len(f.Checkpoints), checkpointsMax)
	}
	for age := uint64(1); age < minutes; age *= 2 {
		got := f.writtenSince(start.Add(time.Duration(minutes-age) * time.Minute)).Count()
		if got < age || got > 4*age+4 {
			t.Errorf("%d positions are written again for the last %d, want those and at most three times more", got, age)
		}
	}
}
