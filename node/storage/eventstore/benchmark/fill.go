package benchmark

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// Fill stores synthetic traffic of the last 20 hours, and waits for the merges.
func Fill(ctx context.Context, store *victorialogs.Store, rows int) error {
	m := &measurement{Config: Config{Rows: rows, Progress: func(string) {}}, store: store, newestEventTime: time.Now()}
	if err := m.forEachBatch(func(b *event.Batch) error { return store.Insert(ctx, event.ClassTraffic, b) }); err != nil {
		return err
	}
	return m.waitForMerges(ctx, event.ClassTraffic)
}
