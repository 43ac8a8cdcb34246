package backlog

import (
	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// closedRuns returns the oldest closed run (completed group of journal batches) of a class that is still in the Raft
// state, and the approximate total size of all such runs.
func (l *Limiter) closedRuns(class wire.Class) (oldest *journal.Run, bytes uint64, err error) {
	err = l.journal.View(func(b *bbolt.Bucket) error {
		runs, err := journal.ClosedRuns(b, class, runsMax)
		for _, r := range runs {
			bytes += r.Bytes
		}
		if len(runs) > 0 {
			oldest = runs[0]
		}
		return err
	})
	return oldest, bytes, err
}

// runsMax limits how many runs closedRuns reads, which bounds the work per proposal when archiving has stalled.
const runsMax = 64
