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

// backgroundBlockDelay follows each block that is read without anybody waiting for it.
const backgroundBlockDelay = 5 * time.Millisecond

// readBlock reads the entries of one block. The head before each is computed from the records before it in the same lane, so that
// the chain proves them.
func (m *Manager) readBlock(ctx context.Context, s *archive.Segment, i int) ([]*journal.Entry, error) {
	batches, err := s.Block(ctx, i)
	if err != nil {
		return nil, err
	}
	heads := map[int]journal.Hash{}
	list := make([]*journal.Entry, len(batches))
	for n, b := range batches {
		head, ok := heads[b.Stretch]
		if !ok {
			head = journal.Hash(s.HeadIn(b.Stretch, i))
		}
		e, err := m.cfg.Codec.Restore(journalStream(wire.Class(s.Run.Class), b.Lane), b.Position, b.Sequence, head, b.Ingest, b.Body)
		if err != nil {
			return nil, fmt.Errorf("segment %s: %w", s.Digest, err)
		}
		if uint32(e.Records) != b.Records {
			return nil, fmt.Errorf("segment %s: %w: position %d has %d records, not %d", s.Digest, archive.ErrDamaged, b.Position, e.Records, b.Records)
		}
		heads[b.Stretch], list[n] = e.After(), e
	}
	return list, nil
}

func journalStream(class wire.Class, l archive.Lane) journal.Lane {
	return journal.Lane{Origin: identity.Site(l.Origin), Epoch: l.Epoch, Class: class}
}

// unreadableError says which records an error is about, unless it only means that nobody waits any more.
func unreadableError(ctx context.Context, first, end uint64, err error) error {
	if ctx.Err() != nil {
		return err
	}
	return &journal.Unread{First: first, End: end, Err: err}
}

// Around returns the entries of a run that has left the state which lie in one block with a position, in order.
func (m *Manager) Around(ctx context.Context, run *journal.Run, position uint64) ([]*journal.Entry, error) {
	s, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return nil, unreadableError(ctx, run.First, run.End(), err)
	}
	i, ok := s.At(position)
	if !ok {
		return nil, fmt.Errorf("%s has no position %d", runRef(run), position)
	}
	list, err := m.readBlock(ctx, s, i)
	if err != nil {
		return nil, unreadableError(ctx, s.Blocks[i].First, s.Blocks[i].First+uint64(s.Blocks[i].Records), err)
	}
	return list, nil
}

// Holds tells whether a segment has this place of a lane's chain: a batch that ends with the sequence, and the head behind it.
func (m *Manager) Holds(ctx context.Context, l journal.Lane, seq uint64, head journal.Hash) (bool, error) {
	runs, err := m.readRuns(l.Class)
	if err != nil {
		return false, err
	}
	var errs []error
	for i := len(runs) - 1; i >= 0; i-- { // the newest first: that is where two lives part
		if !runs[i].Dropped || runs[i].Expired {
			continue
		}
		s, err := m.cfg.Archive.Segment(ctx, runs[i].Segment)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		found, err := m.segmentHolds(ctx, s, l, seq, head)
		if found {
			return true, nil
		}
		errs = append(errs, err)
	}
	return false, errors.Join(errs...)
}

func (m *Manager) segmentHolds(ctx context.Context, s *archive.Segment, l journal.Lane, seq uint64, head journal.Hash) (bool, error) {
	for _, place := range s.Find(archive.Lane{Origin: string(l.Origin), Epoch: l.Epoch}, seq) {
		list, err := m.readBlock(ctx, s, place.Block)
		if err != nil {
			return false, err
		}
		for _, e := range list {
			if e.Lane == l && e.Link().Last == seq && e.After() == head {
				return true, nil
			}
		}
	}
	return false, nil
}
