package victorialogs

import (
	"testing"

	"fengsui/capture/event"
)

func TestCachesFitTheMachine(t *testing.T) {
	traffic := defaultClasses()[event.ClassTraffic]
	for machineMiB, wantMiB := range map[uint64]int64{0: 512, 256: 64, 1024: 128, 4096: 512, 65536: 512} {
		if got := traffic.cacheBytes(machineMiB<<20) >> 20; got != wantMiB {
			t.Errorf("a machine of %d MiB: %d MiB of caches, want %d", machineMiB, got, wantMiB)
		}
	}
	alerts := defaultClasses()[event.ClassAlert]
	for machineMiB, wantMiB := range map[uint64]int64{0: 64, 1024: 64, 8192: 64, 16000: 512} {
		if got := alerts.cacheBytes(machineMiB<<20) >> 20; got != wantMiB {
			t.Errorf("a machine of %d MiB: %d MiB of caches for alerts, want %d", machineMiB, got, wantMiB)
		}
	}
}
