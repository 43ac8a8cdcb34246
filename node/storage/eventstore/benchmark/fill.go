package benchmark

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// Fill stores synthetic traffic evenly over a span that ends now, and waits for the merges.
func Fill(ctx context.Context, store *victorialogs.Store, rows int, span time.Duration) error {
	g := newGenerator(rows, time.Now(), false /* communityID */)
	g.start, g.step = time.Now().Add(-span), span/time.Duration(rows)
	var b event.Batch
	for g.generated < rows {
		g.fill(&b, min(batchRows, rows-g.generated))
		if err := store.Insert(ctx, event.ClassTraffic, &b); err != nil {
			return err
		}
	}
	return (&measurement{store: store}).waitForMerges(ctx, event.ClassTraffic)
}
