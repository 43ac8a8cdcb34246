package feed

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/victorialogs"
)

// maxAlertsPerCount keeps the hashes of one query's groups within the memory that the smallest engine allows for them.
const maxAlertsPerCount = 400_000

// CountStored returns how many groups of a scope have alerts in a period, without reading the groups. A zero time
// leaves the period without an end.
func (f *Feed) CountStored(ctx context.Context, scope triage.Scope, from, to time.Time) (int, error) {
	return f.countInShares(ctx, scope, from, to, maxAlertsPerCount)
}

// countInShares counts one day at a time. It divides a day with more than maxAlerts by a hash of the group key, so that
// each group is in exactly one share.
func (f *Feed) countInShares(
	ctx context.Context, scope triage.Scope, from, to time.Time, maxAlerts uint64,
) (int, error) {
	if f.Store == nil {
		return 0, triage.ErrNoStore
	}
	const day = 24 * time.Hour
	alerts := victorialogs.Query{Query: f.formatScope(scope), Start: from, End: to}
	days, err := f.Store.Histogram(ctx, event.ClassAlert, alerts, day, -triage.DayOffset)
	if err != nil {
		return 0, err
	}
	total := 0
	addCount := func(row victorialogs.Row) error {
		count, err := strconv.Atoi(row.Get("groups"))
		total += count
		return err
	}
	for _, d := range days {
		q := alerts
		if d.At.After(from) {
			q.Start = d.At
		}
		if end := d.At.Add(day); to.IsZero() || end.Before(to) {
			q.End = end
		}
		shares := (d.Count + maxAlerts - 1) / maxAlerts
		for share := range shares {
			q.Query = alerts.Query + formatShare(share, shares) + "| stats count_uniq_hash(" + keyFields + ") groups"
			if err := f.Store.Query(ctx, event.ClassAlert, q, addCount); err != nil {
				return 0, err
			}
		}
	}
	return total, nil
}

// formatShare returns the pipes that keep the alerts of one share of the groups.
func formatShare(share, shares uint64) string {
	if shares == 1 {
		return ""
	}
	const pipes = "| pack_logfmt fields (%s) as key | hash(key) as hash | math hash %% %d as share | filter share:=%d "
	return fmt.Sprintf(pipes, keyFields, shares, share)
}
