package victorialogs

import "testing"

func TestTheAlarmComesAndGoesOnce(t *testing.T) {
	var d diskUsage
	for i, step := range []struct {
		free           int64
		changed, alarm bool
	}{
		{50, false, false},
		{21, false, false},
		{20, true, true},
		{5, false, true},
		{24, false, true},
		{26, true, false},
		{21, false, false},
	} {
		if changed := d.update(100, step.free); changed != step.changed || d.alarm != step.alarm {
			t.Errorf("step %d, %d free of 100: changed %t, alarm %t", i, step.free, changed, d.alarm)
		}
	}
}

func TestTheQuotaCountsWhereItIsFullerThanTheVolume(t *testing.T) {
	q := quota{maxBytes: 100}
	if size, free := q.effectiveSpace(1000, 500); size != 1000 || free != 500 || q.isFull() {
		t.Errorf("an empty store: %d, %d", size, free)
	}
	q.usedBytes[0].Store(40)
	q.usedBytes[2].Store(50)
	var d diskUsage
	if changed := d.update(q.effectiveSpace(1000, 500)); !changed || !d.alarm || q.isFull() {
		t.Errorf("nine tenths are used: %+v", d)
	}
	q.usedBytes[1].Store(10)
	if !q.isFull() {
		t.Error("it is used up, and takes more")
	}
}
