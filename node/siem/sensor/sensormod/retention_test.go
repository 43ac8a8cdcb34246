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
		got := telemetry.NewFinding("evidence", evidenceHealth(st, now)...)
		if got.State != telemetry.Degraded || !strings.Contains(got.Detail, want) {
			t.Errorf("%v %q, want %q", got.State, got.Detail, want)
		}
		if problems := evidenceHealth(st, now.Add(lossWarningDuration)); len(problems) > 0 {
			t.Errorf("%s: later it is %v", want, problems)
		}
	}
	if problems := evidenceHealth(evidence.Stats{Removed: 9}, now); len(problems) > 0 {
		t.Errorf("unprotected files gave way: %v", problems)
	}
}
