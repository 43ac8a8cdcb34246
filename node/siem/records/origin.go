package records

import (
	"context"
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// StreamsOf returns the journal streams that this site holds from one origin, which is the site that produced their
// records. It also returns the heads that the origin has signed. A head is the hash of a stream's chain up to some
// sequence number.
func (r *Reader) StreamsOf(origin identity.Site) (streams []*journal.StreamState, heads []*journal.Signed, err error) {
	all, err := r.streams()
	for _, stream := range all {
		if stream.Origin != origin {
			continue
		}
		streams = append(streams, stream.LaneState)
		for _, s := range stream.signed {
			if s.Kind == journal.StatementHead {
				heads = append(heads, s)
			}
		}
	}
	return streams, heads, err
}

// BatchesOf calls each for the journal entries of one class that an origin has committed since the given time, in
// reverse order of arrival. An entry is either a batch of records, or a gap that stands for discarded records.
func (r *Reader) BatchesOf(
	ctx context.Context,
	origin identity.Site,
	class wire.Class,
	since time.Time,
	each func(*journal.Entry) error,
) error {
	for position, done := uint64(0), false; !done; {
		// The argument true makes readPage read backwards.
		list, next, isLastPage, err := r.readPage(ctx, class, position, true)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for _, e := range list {
			// All remaining entries arrived earlier than this one. Stop once they are too old even if the origin's
			// clock is ahead.
			if e.ReceivedTime().Add(maxClockSkew).Before(since) {
				return nil
			}
			if e.Origin != origin || e.IngestTime().Before(since) {
				continue
			}
			if err := each(e); err != nil {
				return err
			}
		}
		position, done = next, isLastPage
	}
	return nil
}
