package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Holdings describes which of its own earlier alerts this site still has, or returns nil if that cannot be determined.
// A site that was restored from a backup may have lost alerts that the sites above still hold. A site above uses the
// result to search its copies of only those alerts.
//
// A restore begins a new epoch. A stream (a Lane in the wire and journal types) holds a site's records of one class in
// one epoch. For each stream of an earlier epoch, the result gives the last sequence number that this site holds.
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

// SearchCopies is like Search, but searches this site's copies of the alerts that other sites have delivered. sites
// maps each site to be searched to its [Reader.Holdings]. If a site's holdings are nil, all of its alerts are searched.
// Otherwise only the alerts that the site no longer has are searched.
//
// It returns the number of matches for each site. A site with no alerts to search is absent from the result.
func (r *Reader) SearchCopies(
	ctx context.Context, q Query, sites map[identity.Site]*wire.Holdings, found func(*Found),
) (map[identity.Site]uint64, error) {
	matched := map[identity.Site]uint64{}
	searchAfter := map[journal.Stream]uint64{}
	_, streams, err := r.alertStreams()
	for _, stream := range streams {
		held, wanted := sites[stream.Origin]
		isCurrentEpoch := held != nil && held.GetEpoch() == stream.Epoch // the site has all of that epoch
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

// heldThrough returns the last sequence number that h lists for a stream, or 0 if h does not list the stream.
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
