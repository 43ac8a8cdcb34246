package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Holdings describes which of its own earlier alerts this site still has, or returns nil if that cannot be determined.
// For each stream (a Lane in the wire types) of an earlier epoch, it gives the last sequence number held. A site above
// uses this to search only the alerts that this site has lost.
func (r *Reader) Holdings() *wire.Holdings {
	epoch, streams, err := r.alertStreams()
	h := &wire.Holdings{Epoch: epoch}
	for _, stream := range streams {
		if stream.Origin == r.cfg.Site && stream.Epoch != epoch {
			h.Lanes = append(h.Lanes, &wire.HeldLane{
				Epoch:   stream.Epoch,
				Class:   uint32(stream.Class),
				Through: stream.Ends.Last(),
			})
		}
	}
	if err != nil || len(h.Lanes) > wire.HeldStreamsMax {
		return nil
	}
	return h
}

// SearchCopies is like Search, but searches the alerts that other sites have delivered. For a site with nil holdings it
// searches all of them, and otherwise only those beyond the site's holdings. The returned counts include only sites
// that have anything to search.
func (r *Reader) SearchCopies(
	ctx context.Context, q Query, sites map[identity.Site]*wire.Holdings, found func(*Found),
) (map[identity.Site]uint64, error) {
	matched := map[identity.Site]uint64{}
	searchAfter := map[journal.Stream]uint64{}
	_, streams, err := r.alertStreams()
	for _, stream := range streams {
		held, wanted := sites[stream.Origin]
		isCurrentEpoch := held != nil && held.GetEpoch() == stream.Epoch // the origin searches that one itself
		if !wanted || isCurrentEpoch {
			continue
		}
		if through := heldThrough(held, stream.Lane); stream.Ends.Last() > through {
			matched[stream.Origin] = 0
			searchAfter[stream.Lane] = through
		}
	}
	if err != nil || len(searchAfter) == 0 {
		return nil, err
	}
	_, err = r.search(ctx, q, func(e *journal.Entry) bool {
		through, wanted := searchAfter[e.Lane]
		return wanted && e.First > through
	}, func(f *Found) {
		matched[f.Origin()]++
		found(f)
	})
	return matched, err
}

// heldThrough returns the last sequence number of a stream that h includes, or 0.
func heldThrough(h *wire.Holdings, stream journal.Stream) uint64 {
	for _, l := range h.GetLanes() {
		if l.GetEpoch() == stream.Epoch && l.GetClass() == uint32(stream.Class) {
			return l.GetThrough()
		}
	}
	return 0
}

// Origin returns the site that raised the alert.
func (f *Found) Origin() identity.Site { return f.entry.Origin }
