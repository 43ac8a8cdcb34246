package records

import (
	"context"
	"slices"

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

// Copies describes which of this site's copies of other sites' alerts a query has to search.
type Copies struct {
	Sites []identity.Site // whose copies are searched
	// IsPartial is set if some of these sites have searched a part of their alerts themselves.
	IsPartial   bool
	searchAfter map[journal.Stream]uint64 // the last sequence number that a stream's own site has searched
}

// FindCopies returns the copies of the alerts that sites cannot search themselves. sites maps each site to its
// [Reader.Holdings]. If a site's holdings are nil, that is all of its alerts. Otherwise it is those that the site has
// lost.
func (r *Reader) FindCopies(sites map[identity.Site]*wire.Holdings) (Copies, error) {
	copies := Copies{searchAfter: map[journal.Stream]uint64{}}
	_, streams, err := r.alertStreams()
	for _, stream := range streams {
		held, wanted := sites[stream.Origin]
		isCurrentEpoch := held != nil && held.GetEpoch() == stream.Epoch // the site has all of that epoch
		if !wanted || isCurrentEpoch {
			continue
		}
		if through := heldThrough(held, stream.Lane); stream.Ends.Last() > through {
			copies.Sites = append(copies.Sites, stream.Origin)
			copies.IsPartial = copies.IsPartial || held != nil
			copies.searchAfter[stream.Lane] = through
		}
	}
	slices.Sort(copies.Sites)
	copies.Sites = slices.Compact(copies.Sites)
	return copies, err
}

// SearchCopies is like Search, but searches the given copies. It returns the number of matches for each of their sites.
func (r *Reader) SearchCopies(ctx context.Context, q Query, copies Copies, found func(*Found)) (map[identity.Site]uint64, error) {
	matched := map[identity.Site]uint64{}
	for _, site := range copies.Sites {
		matched[site] = 0
	}
	isOrigin := func(site identity.Site) bool {
		_, ok := matched[site]
		return ok
	}
	isCopy := func(e *journal.Entry) bool {
		through, ok := copies.searchAfter[e.Lane]
		return ok && e.First > through
	}
	_, err := r.search(ctx, q, isOrigin, isCopy, func(f *Found) {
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
