package ferry

import (
	"math"
	"slices"
	"time"
)

// checkpointsMax limits the checkpoints of one feed.
const checkpointsMax = 24

// checkpoint says that the positions up to End had been written by a time. On a one-way link it lets a person ask for
// lost data by one time, instead of typing its ranges.
type checkpoint struct {
	At  int64  `json:"at"` // Unix nanoseconds
	End uint64 `json:"end"`
}

// addCheckpoint records how far the feed has been written. Older checkpoints are kept further apart, so that little
// more is written again than was asked for.
func (f *sentFeed) addCheckpoint(now time.Time) {
	next := checkpoint{At: now.UnixNano(), End: f.End}
	if n := len(f.Checkpoints); n > 0 {
		if f.Checkpoints[n-1].End == f.End {
			return
		}
		next.At = max(next.At, f.Checkpoints[n-1].At) // the clock may have been set back
	}
	f.Checkpoints = append(f.Checkpoints, next)
	if len(f.Checkpoints) <= checkpointsMax {
		return
	}
	leastUseful, smallestGap := 1, math.Inf(1)
	for i := 1; i < len(f.Checkpoints)-1; i++ {
		before, after := f.Checkpoints[i-1].At, f.Checkpoints[i+1].At
		gapForItsAge := float64(after-before) / float64(next.At-before+1)
		if gapForItsAge < smallestGap {
			leastUseful, smallestGap = i, gapForItsAge
		}
	}
	f.Checkpoints = slices.Delete(f.Checkpoints, leastUseful, leastUseful+1)
}

// writtenSince returns at least the positions that were first written after t.
func (f *sentFeed) writtenSince(t time.Time) Ranges {
	after := f.Floor
	for _, c := range f.Checkpoints {
		if time.Unix(0, c.At).Before(t) {
			after = max(after, c.End)
		}
	}
	return between(after, f.End)
}

// recordIfComplete remembers the time of the neighbour's newest file, unless something is missing.
func (in *inbound) recordIfComplete() {
	for _, f := range in.Feeds {
		if len(f.missing()) > 0 {
			return
		}
	}
	in.Complete = in.Written
}
