// Package limitstest compares the tables of the memory budget with the heap that they really take.
package limitstest

import (
	"runtime"
	"testing"

	"fengsui/node/infra/limits"
)

// Items is enough items for a measurement in which the table's fixed costs are small.
const Items = 10_000

// The heap of a map depends on when it last grew, and that of a pointer on the processor.
const (
	maxShareOfDeclared = 1.15
	minShareOfDeclared = 0.4
)

// CheckItemBytes fails unless the heap grows by about the size that a limit declares for the items that fill adds. fill
// returns the table's usage, in the unit of the limit. It must refer to the table, which keeps that alive.
//
// The calling test must not be parallel. A test of package limits looks for a call for each table.
func CheckItemBytes(t *testing.T, id limits.ID, fill func() (used int64)) {
	t.Helper()
	limit := limits.Settable()[id]
	var used int64
	grown := MeasureGrowth(func() { used = fill() })
	if used <= 0 {
		t.Fatalf("%s: the table is empty, want it filled", limit.Key)
	}
	measured := float64(grown) / float64(used)
	t.Logf("%s: %d items of %.2f bytes", limit.Key, used, measured)
	share := measured / float64(limit.ItemBytes)
	if share > maxShareOfDeclared || share < minShareOfDeclared {
		t.Errorf("%s: an item takes %.2f bytes, but the budget counts %d", limit.Key, measured, limit.ItemBytes)
	}
}

// MeasureGrowth returns the bytes by which work grows the live heap, including all that work refers to.
func MeasureGrowth(work func()) int64 {
	before := measureLiveHeap()
	work()
	after := measureLiveHeap()
	runtime.KeepAlive(work)
	return after - before
}

func measureLiveHeap() int64 {
	runtime.GC()
	runtime.GC() // the buffers in a sync.Pool survive one collection
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
