package archiver

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"fengsui/cascade/journal"
	"fengsui/federation/archive"
	"fengsui/federation/task"
)

// forEachEntry calls each for every entry of a run, reading one page at a time. A run is a range of journal entries
// that is archived as one segment file. Its entries must still be in the state store, the database that Raft
// replicates.
func (m *Manager) forEachEntry(run *journal.Run, each func(*journal.Entry) error) error {
	for from := run.First; from < run.End(); {
		page, err := m.readPage(run.Class, from)
		if err != nil {
			return err
		}
		if len(page.Entries) == 0 {
			return fmt.Errorf("its records were removed from the state store at position %d", from)
		}
		for _, e := range page.Entries {
			if e.Position >= run.End() {
				break
			}
			// Keep the count of waiting runs current during this long job, because rate limiting depends on it.
			m.refreshWaiting()
			if err := each(e); err != nil {
				return err
			}
		}
		from = page.Next
	}
	return nil
}

// seal writes a run to its segment file. Once the file is durable, seal records the segment in the ledger, the site's
// replicated state. It then records that this node holds a copy of the segment.
func (m *Manager) seal(ctx context.Context, run *journal.Run) error {
	build, err := m.createSegment(run)
	if err != nil {
		return err
	}
	if err := m.forEachEntry(run, func(e *journal.Entry) error { return m.addEntry(ctx, build, e) }); err != nil {
		return errors.Join(err, build.Discard())
	}
	built, err := build.Finish()
	if err != nil {
		return errors.Join(err, build.Discard())
	}
	m.mu.Lock()
	m.stats.Built++
	m.mu.Unlock()
	// The command includes the number of voting nodes, because the segment may be replaced only while no majority of
	// them holds it.
	if err := m.propose(ctx, journal.KindSealed,
		journal.SealedBody(runRef(run), built.Digest, uint64(built.Bytes), len(m.cfg.Voters()))); err != nil {
		return err // another leader may have sealed the run first; an unreferenced file is deleted later
	}
	return m.propose(ctx, journal.KindHeld, journal.HeldBody(m.cfg.Node, true /* has the segment */, runRef(run)))
}

// footerMetadata returns the metadata of an entry for the segment's footer.
func footerMetadata(e *journal.Entry) archive.Outline {
	// The entries of a stream (a sequence of records from one site) are linked by a hash chain. Before and After are
	// the chain's hashes before and after this entry. Event spans the times of the entry's events.
	o := archive.Outline{
		Before: e.Before,
		After:  e.After(),
		Event:  archive.Span{First: e.From, Last: e.To},
		Level:  e.Level, // the highest severity among the entry's records
	}
	// A gap is an entry that stands for dropped records. It has no event times, so the time at which the originating
	// site accepted it is used.
	if e.Gap != nil {
		o.Event = archive.Span{First: e.Ingest, Last: e.Ingest}
		o.Gap = true
	}
	// A record ID consists of a process ID and a counter. e.Process is set only if one process generated all the
	// records of the entry. Only then is the entry's range of IDs known: from counter Low to High.
	if e.Process != (journal.Process{}) {
		o.IDs = archive.IDs{First: archive.ID(e.Process.ID(e.Low)), Last: archive.ID(e.Process.ID(e.High))}
	}
	return o
}

var errSegmentMismatch = errors.New("the segment does not match the state store")

// verifySegment reads the whole segment, and compares each of its entries with the same entry in the state store. The
// chain hashes on the segment's side are computed from its records, so the comparison covers their content too.
func (m *Manager) verifySegment(ctx context.Context, run *journal.Run) error {
	segment, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	if segment.Run.Class != uint8(run.Class) || segment.Run.Number != run.Number || segment.Run.First != run.First ||
		segment.Records() != run.Records {
		return fmt.Errorf("%w: it is run %d of class %d, positions %d to %d", errSegmentMismatch, segment.Run.Number,
			segment.Run.Class, segment.Run.First, segment.Run.First+segment.Records()-1)
	}
	var uncompared []*journal.Entry // entries that have been read from the segment but not compared yet
	block := 0                      // index of the next block to read
	return m.forEachEntry(run, func(e *journal.Entry) error {
		for len(uncompared) == 0 {
			if block == len(segment.Blocks) {
				return fmt.Errorf("%w: position %d is missing", errSegmentMismatch, e.Position)
			}
			uncompared, err = m.readBlock(ctx, segment, block)
			if err != nil {
				return err
			}
			block++
			// Limit the rate of reading, unless more than backlogRuns runs are waiting to be archived.
			if m.Stats().Waiting <= backlogRuns && !task.Sleep(ctx, backgroundBlockDelay) {
				return context.Cause(ctx)
			}
		}
		got := uncompared[0]
		uncompared = uncompared[1:]
		// Link returns an entry's range in the hash chain, with the hashes at both ends. The field Lane identifies the
		// entry's stream. Ingest is when the originating site accepted the entry, and Received is when this site did.
		if got.Link() != e.Link() || got.Lane != e.Lane || got.Position != e.Position || got.Ingest != e.Ingest ||
			got.Received != e.Received || !reflect.DeepEqual(got.Gap, e.Gap) {
			return fmt.Errorf("%w: position %d", errSegmentMismatch, e.Position)
		}
		return nil
	})
}
