package archiver

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

// backgroundBlockDelay is the pause after each block that is read in the background.
const backgroundBlockDelay = 5 * time.Millisecond

// readUnhashedBlock reads the journal entries of block i of a segment (an archive file), without their hashes. Each
// batch of records in the block becomes one entry.
func (m *Manager) readUnhashedBlock(ctx context.Context, segment *archive.Segment, i int) ([]*journal.Entry, error) {
	return restoreBlock(ctx, segment, i, func(stream journal.Stream, b *archive.Batch) (*journal.Entry, error) {
		return m.cfg.Codec.RestoreUnhashed(stream, b.Position, b.Sequence, b.Ingest, b.Body)
	})
}

// readBlock is like readUnhashedBlock, but also restores each entry's place in the hash chain of its stream.
//
// That requires the chain's hash before the entry. A segment groups its batches into stretches, each of which holds
// consecutive records of one stream. The segment stores the hash only for a stretch's first batch in the block
// (HeadIn). The later hashes are computed from the preceding entries, so the hash chain verifies those entries.
func (m *Manager) readBlock(ctx context.Context, segment *archive.Segment, i int) ([]*journal.Entry, error) {
	nextHashByStretch := map[int]journal.Hash{}
	return restoreBlock(ctx, segment, i, func(stream journal.Stream, b *archive.Batch) (*journal.Entry, error) {
		hashBefore, ok := nextHashByStretch[b.Stretch]
		if !ok {
			hashBefore = journal.Hash(segment.HeadIn(b.Stretch, i))
		}
		e, err := m.cfg.Codec.Restore(stream, b.Position, b.Sequence, hashBefore, b.Ingest, b.Body)
		if err == nil {
			nextHashByStretch[b.Stretch] = e.After()
		}
		return e, err
	})
}

// restoreBlock turns each batch of block i into an entry.
func restoreBlock(
	ctx context.Context, segment *archive.Segment, i int, restore func(journal.Stream, *archive.Batch) (*journal.Entry, error),
) ([]*journal.Entry, error) {
	batches, err := segment.Block(ctx, i)
	if err != nil {
		return nil, err
	}
	list := make([]*journal.Entry, len(batches))
	for n := range batches {
		b := &batches[n]
		e, err := restore(journalStream(wire.Class(segment.Run.Class), b.Lane), b)
		if err != nil {
			return nil, fmt.Errorf("segment %s: %w", segment.Digest, err)
		}
		if uint32(e.Records) != b.Records {
			return nil, fmt.Errorf("segment %s: %w: position %d has %d records, not %d", segment.Digest,
				archive.ErrDamaged, b.Position, e.Records, b.Records)
		}
		list[n] = e
	}
	return list, nil
}

// journalStream converts the archive's ID of a stream to the journal's, which also includes the class of records.
func journalStream(class wire.Class, stream archive.Stream) journal.Stream {
	return journal.Stream{Origin: identity.Site(stream.Origin), Epoch: stream.Epoch, Class: class}
}

// unreadableError annotates err with the range of affected records, unless ctx has ended.
func unreadableError(ctx context.Context, first, end uint64, err error) error {
	if ctx.Err() != nil {
		return err
	}
	return &journal.UnreadableError{First: first, End: end, Err: err}
}

// Around returns, in order, the entries of the block that contains position. run is a contiguous range of the journal
// that has been archived as one segment.
func (m *Manager) Around(ctx context.Context, run *journal.Run, position uint64) ([]*journal.Entry, error) {
	s, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return nil, unreadableError(ctx, run.First, run.End(), err)
	}
	i, ok := s.BlockAt(position)
	if !ok {
		return nil, fmt.Errorf("%s has no position %d", runRef(run), position)
	}
	list, err := m.readBlock(ctx, s, i)
	if err != nil {
		return nil, unreadableError(ctx, s.Blocks[i].First, s.Blocks[i].First+uint64(s.Blocks[i].Records), err)
	}
	return list, nil
}

// Holds reports whether any archived segment contains the given point of a stream's hash chain. The point is a batch
// whose last record has the sequence number seq, and after which the chain's hash is hashAfter.
func (m *Manager) Holds(ctx context.Context, stream journal.Stream, seq uint64, hashAfter journal.Hash) (bool, error) {
	runs, err := m.readRuns(stream.Class)
	if err != nil {
		return false, err
	}
	var errs []error
	// Search the newest runs first. Callers look for the point at which two epochs (generations of one site's stream)
	// diverge, and that point is usually recent.
	for i := len(runs) - 1; i >= 0; i-- {
		// Search only the runs whose entries were dropped from the journal, and so exist only in their segment. Skip
		// expired runs, because their segment may have been deleted.
		if !runs[i].Dropped || runs[i].Expired {
			continue
		}
		s, err := m.cfg.Archive.Segment(ctx, runs[i].Segment)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		found, err := m.segmentHolds(ctx, s, stream, seq, hashAfter)
		if found {
			return true, nil
		}
		errs = append(errs, err)
	}
	return false, errors.Join(errs...)
}

func (m *Manager) segmentHolds(
	ctx context.Context, s *archive.Segment, stream journal.Stream, seq uint64, hashAfter journal.Hash,
) (bool, error) {
	for _, location := range s.Find(archive.Stream{Origin: string(stream.Origin), Epoch: stream.Epoch}, seq) {
		list, err := m.readBlock(ctx, s, location.Block)
		if err != nil {
			return false, err
		}
		for _, e := range list {
			// e.Lane is the entry's stream, and Link().Last is the sequence number of its last record.
			if e.Lane == stream && e.Link().Last == seq && e.After() == hashAfter {
				return true, nil
			}
		}
	}
	return false, nil
}
