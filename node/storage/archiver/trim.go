package archiver

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

// trimResult describes a trimmed segment, which this node, as leader, rewrote without the records of one child site. A
// segment is the archive file of a run, and a run is a range of the journal's records. stretches lists the ranges of
// records that were replaced with gaps. A gap is a placeholder that keeps the journal's hash chain unbroken.
//
// Segments are trimmed when the archive is full.
type trimResult struct {
	segment   journal.Hash
	stretches []journal.Stretch
}

// createSegment starts writing the segment of a run.
func (m *Manager) createSegment(run *journal.Run) (*archive.Build, error) {
	return m.cfg.Archive.Create(archive.Run{
		Class: uint8(run.Class), Number: run.Number, First: run.First,
		// Plain disables compression. An attacker who tries to log in controls part of these records, so the compressed
		// length could leak the other parts.
		Plain: run.Class == wire.ClassAuthentication,
	})
}

// addEntry adds a journal entry, which is a batch of records, to the segment being built. The field Lane identifies the
// entry's stream: the hash chain of one site's records. Position is the index of the entry's first record in the whole
// journal, and First is that record's number in the stream. Ingest is when the originating site accepted the entry.
func (m *Manager) addEntry(ctx context.Context, build *archive.Build, e *journal.Entry) error {
	batch := archive.Batch{
		Lane:     archive.Stream{Origin: string(e.Origin), Epoch: e.Epoch},
		Position: e.Position,
		Sequence: e.First,
		Records:  uint32(e.Records),
		Ingest:   e.Ingest,
	}
	var err error
	// A large batch is copied in its compressed form (a frame), if the segment accepts it that way.
	if e.Size >= archive.FrameBytesMin {
		var packed []byte
		batch.Body, packed, err = e.PackedBody(m.cfg.Sealer)
		if err != nil {
			return err
		}
		if build.AcceptsFrame(packed, e.Size) {
			return build.AddFrame(ctx, batch, footerMetadata(e), packed, e.Size)
		}
	}
	batch.Body, err = m.cfg.Codec.Body(e, m.cfg.Sealer)
	if err != nil {
		return err
	}
	return build.Add(ctx, batch, footerMetadata(e))
}

// trim rewrites a run's segment with gaps in place of one child's records, and commits the new segment as the run's
// pending replacement. The old segment is kept until a majority of the nodes hold the new one.
func (m *Manager) trim(ctx context.Context, run *journal.Run, child identity.Site, reason string) error {
	segment, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	build, err := m.createSegment(run)
	if err != nil {
		return err
	}
	var result trimResult
	now := time.Now().UnixNano()
	evicted := map[identity.Site]bool{}
	// Shares has a key for each site whose records are in the segment. Evict the records of the child and of the sites
	// below it. cfg.Child maps a site to the direct child whose subtree contains it.
	for origin := range segment.Shares() {
		evicted[identity.Site(origin)] = m.cfg.Child(identity.Site(origin)) == child
	}
	for i := range segment.Blocks {
		// After a read error there are no entries, and the error is handled below the inner loop.
		entries, err := m.readBlock(ctx, segment, i)
		for _, e := range entries {
			if e.Gap == nil && evicted[e.Origin] {
				result.addGap(e)
				e = &journal.Entry{
					Lane:     e.Lane,
					Position: e.Position,
					First:    e.First,
					Before:   e.Before,
					Ingest:   e.Ingest,
					Received: e.Received,
					Outline:  journal.Outline{Records: e.Records},
					Gap:      &journal.Gap{After: e.After(), By: m.cfg.Site, Reason: reason, At: now},
				}
			}
			if err = m.addEntry(ctx, build, e); err != nil {
				break
			}
		}
		if err != nil {
			return errors.Join(err, build.Discard())
		}
	}
	built, err := build.Finish()
	if err != nil {
		return errors.Join(err, build.Discard())
	}
	if err := m.propose(ctx, journal.KindTrim,
		journal.TrimBody(runRef(run), built.Digest, uint64(built.Bytes))); err != nil {
		return err
	}
	// Remember the gaps until the trim is completed, and announce that this node holds the new segment.
	result.segment = journal.Hash(built.Digest)
	m.trims[runRef(run)] = result
	return m.propose(ctx, journal.KindHeld, journal.HeldNextBody(m.cfg.Node, runRef(run)))
}

// addGap adds an entry to the stretches that become gaps. It extends the last stretch of the entry's stream if the
// entry directly follows it.
func (r *trimResult) addGap(e *journal.Entry) {
	// A link is the entry's range of sequence numbers, with the chain's hashes before and after it.
	link := e.Link()
	for i := len(r.stretches) - 1; i >= 0; i-- {
		if s := &r.stretches[i]; s.Lane == e.Lane {
			if s.Last+1 == link.First && s.After == link.Before {
				s.Last, s.After = link.Last, link.After
				return
			}
			break
		}
	}
	r.stretches = append(r.stretches, journal.Stretch{Lane: e.Lane, Link: link})
}

// replaceTrimmed advances the pending trims of the runs that the survey s lists. A run has a pending trim if its Next
// segment exists. Each node fetches that segment, which replaces the old one once a majority holds it.
func (m *Manager) replaceTrimmed(ctx context.Context, s *survey) error {
	var errs []error
	for _, runs := range s.runs {
		for _, run := range runs {
			if run.Next.Exists() {
				errs = append(errs, m.replaceTrimmedRun(ctx, run))
			}
		}
	}
	return errors.Join(errs...)
}

// replaceTrimmedRun takes the next step of a run's pending trim. run.Next is the trimmed segment.
func (m *Manager) replaceTrimmedRun(ctx context.Context, run *journal.Run) error {
	result, known := m.trims[runRef(run)]
	switch {
	case m.cfg.Jobs.IsLeader() && (!known || result.segment != run.Next.Segment):
		// Only the previous leader knew the gaps of this trim, so it cannot be completed. An empty digest cancels it.
		return m.propose(ctx, journal.KindTrim, journal.TrimBody(runRef(run), journal.Hash{}, 0))
	case !slices.Contains(run.Next.Holders, m.cfg.Node):
		// Fetch the trimmed segment, and record that this node holds it.
		if err := m.cfg.Archive.Ensure(ctx, archive.Digest(run.Next.Segment)); err != nil {
			return err
		}
		return m.propose(ctx, journal.KindHeld, journal.HeldNextBody(m.cfg.Node, runRef(run)))
	case m.cfg.Jobs.IsLeader() && m.hasMajority(run.Next.Holders):
		// Complete the trim, which makes the trimmed segment replace the old one.
		voters := len(m.cfg.Voters())
		if err := m.propose(ctx, journal.KindTrimmed,
			journal.TrimmedBody(runRef(run), run.Next.Segment, voters, result.stretches)); err != nil {
			return err
		}
		delete(m.trims, runRef(run))
	}
	return nil
}

// hasMajority reports whether more than half of the voters are among the holders.
func (m *Manager) hasMajority(holders []string) bool {
	voters, holdingVoters := m.cfg.Voters(), 0
	for _, v := range voters {
		if slices.Contains(holders, v) {
			holdingVoters++
		}
	}
	return holdingVoters > len(voters)/2
}
