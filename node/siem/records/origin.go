package records

import (
	"context"
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// StreamsOf returns the streams of one origin that this site holds, and their chain heads signed by the origin.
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

// BatchesOf calls each for the batches and gaps of one class that an origin has committed since a time, in reverse
// order of arrival.
func (r *Reader) BatchesOf(
	ctx context.Context,
	origin identity.Site,
	class wire.Class,
	since time.Time,
	each func(*journal.Entry) error,
) error {
	for position, done := uint64(0), false; !done; {
		list, next, isLastPage, err := r.readPage(ctx, class, position, true)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for _, e := range list {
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
