package sensormod

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/evidence"
	"fengsui/node/infra/telemetry"
)

func TestTheDefaultSizeFitsTheVolume(t *testing.T) {
	for volume, want := range map[uint64]int64{
		5 << 30:  512 << 20,
		15 << 30: 1 << 30,
		40 << 30: 2 << 30,
		4 << 40:  4 << 30,
	} {
		if got := defaultEvidenceBytes(volume); got != want {
			t.Errorf("of %d bytes: %d, want %d", volume, got, want)
		}
	}
}

func TestALossDegradesHealthForAWhile(t *testing.T) {
	now := time.Now()
	for want, st := range map[string]evidence.Stats{
		"3 alerts were not kept":                     {Refused: 2, Lost: 1, LastNotKept: now},
		"7 alerts were not kept; close alert groups": {NoRoom: 7, LastNoRoom: now, LastNotKept: now},
		"5 files of open":                            {Removed: 9, Displaced: 5, LastDisplaced: now},
	} {
		if state, detail := evidenceHealth(st, now); state != telemetry.Degraded || !strings.Contains(detail, want) {
			t.Errorf("%v %q, want %q", state, detail, want)
		}
		if state, _ := evidenceHealth(st, now.Add(lossWarningDuration)); state != telemetry.OK {
			t.Errorf("%s: later it is %v", want, state)
		}
	}
	if state, _ := evidenceHealth(evidence.Stats{Removed: 9}, now); state != telemetry.OK {
		t.Errorf("unprotected files gave way: %v", state)
	}
}
