package feed

import (
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/storage/victorialogs"
)

const (
	firstPortion = 24 * time.Hour
	minPortion   = time.Millisecond
	maxPortion   = 366 * 24 * time.Hour
	// fewGroups is less than half of what the smallest engine can sort.
	fewGroups = 2000
)

// readInPortions reads a period, the newest part first, until it has limit groups. The portions grow while they hold
// few groups, so that a quiet site needs few queries, and shrink if the engine lacks the memory for one. A group that
// spans two portions is read as two partial groups.
func readInPortions(from, to time.Time, limit int, read func(start, end time.Time, limit int) (count int, err error)) error {
	span := firstPortion
	for limit > 0 && to.After(from) {
		start := timeutil.Later(from, to.Add(-span))
		count, err := read(start, to, limit)
		if victorialogs.IsOutOfMemory(err) && count == 0 && span > minPortion {
			span = to.Sub(start) / 2
			continue
		}
		if err != nil {
			return err
		}
		limit -= count
		to = start
		if count < fewGroups {
			span = min(max(2*span, minPortion), maxPortion)
		}
	}
	return nil
}
