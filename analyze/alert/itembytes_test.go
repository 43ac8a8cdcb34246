package alert

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

// addDistinctAlerts adds alerts that are no repeats of each other, with labels like those of a web attack.
func addDistinctAlerts(fold *Fold) {
	for i := range limitstest.Items {
		fold.Add(&Alert{
			Time:     time.Unix(1e9, 0),
			Src:      netip.AddrPortFrom(netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}), 40000),
			Severity: 2,
			Metadata: map[string][]string{
				"evidence": {fmt.Sprint("file", i)},
				"why":      {fmt.Sprint(PayloadPrefix, "/down?file=../../../../etc/passwd&n=", i)},
			},
		})
	}
}

func newSilentFold() *Fold {
	fold := NewFold(time.Minute, func() [16]byte { return [16]byte{} }, func(*Alert) {})
	fold.KeepOnlyLabel("evidence")
	return fold
}

func TestTheMemoryBudgetCoversAWindowWithRepeats(t *testing.T) {
	fold := newSilentFold()
	limitstest.CheckItemBytes(t, limits.FoldedAlerts, func() int64 {
		addDistinctAlerts(fold)
		addDistinctAlerts(fold)
		return int64(fold.Len())
	})
}

func TestAWindowKeepsOnlyWhatItsRepeatsNeed(t *testing.T) {
	fold := newSilentFold()
	const maxWindowBytes = 250
	if got := limitstest.MeasureGrowth(func() { addDistinctAlerts(fold) }) / limitstest.Items; got > maxWindowBytes {
		t.Errorf("a window without repeats takes %d bytes, want at most %d", got, maxWindowBytes)
	}
	repeat := &Alert{Time: time.Unix(1e9, 0), Src: netip.MustParseAddrPort("198.18.0.7:1")}
	previous := fold.Previous(repeat)
	wantLevel := (&Alert{Severity: 2}).Level()
	if previous == nil || previous.Level() != wantLevel || previous.Metadata["evidence"][0] != "file7" {
		t.Fatalf("Previous() = %+v, want the level and the evidence of the first alert", previous)
	}
	fold.Add(repeat)
	if got := fold.Previous(repeat); got != repeat {
		t.Errorf("Previous() = %+v, want the repeat", got)
	}
}
