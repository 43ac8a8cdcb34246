package upload

import (
	"context"
	"runtime"
	"testing"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/deploy/budgets"
	"fengsui/internal/testenv"
)

// One hop is forming a batch, committing it at the child, sending, checking and committing it at the parent.
func TestAllocationsOfARecordOverOneHop(t *testing.T) {
	const batches, each, size = 20, 256, 300
	parent, child := newTier(t, city), newTier(t, county)
	child.under(parent).start()
	lane := child.produce(wire.ClassAlert, 0, each, size)
	parent.await(lane, each)
	records := make([]journal.Record, batches*each)
	for i := range records {
		records[i] = record(county, wire.ClassAlert, each+i, size)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range uint64(batches) {
		b, err := shared().codec.Form(records[i*each:][:each])
		if err != nil {
			t.Fatal(err)
		}
		f := journal.Formed{
			Origin:  county,
			Class:   wire.ClassAlert,
			Process: child.process,
			Number:  i + 2,
			Outline: b.Outline,
			Sealed:  b.Seal(child.sealer, wire.ClassAlert),
		}
		if _, err := child.ledger.Propose(context.Background(), commandOf(&f)); err != nil {
			t.Fatal(err)
		}
		parent.await(lane, (i+2)*each) // a commit for each batch, so that the count does not depend on timing
	}
	runtime.ReadMemStats(&after)
	allocations := float64(after.Mallocs-before.Mallocs) / float64(len(records))
	t.Logf("%.2f allocations and %d bytes a record", allocations,
		(after.TotalAlloc-before.TotalAlloc)/uint64(len(records)))
	parent.check(county, wire.ClassAlert, each+len(records))
	if testenv.RaceDetector {
		return // it makes pools drop their items at random
	}
	if err := budgets.Check("record-allocations-over-one-hop", allocations); err != nil {
		t.Error(err)
	}
}
