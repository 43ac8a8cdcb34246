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

// entries gives a run as the state still has it, a page at a time.
func (k *Manager) entries(run *journal.Run, each func(*journal.Entry) error) error {
	for from := run.First; from < run.End(); {
		page, err := k.page(run.Class, from)
		if err != nil {
			return err
		}
		if len(page.Entries) == 0 {
			return fmt.Errorf("its records have left the state at position %d", from)
		}
		for _, e := range page.Entries {
			if e.Position >= run.End() {
				break
			}
			k.recount()
			if err := each(e); err != nil {
				return err
			}
		}
		from = page.Next
	}
	return nil
}

// seal writes the segment of a run, and proposes it once it is durable.
func (k *Manager) seal(ctx context.Context, run *journal.Run) error {
	build, err := k.create(run)
	if err != nil {
		return err
	}
	if err := k.entries(run, func(e *journal.Entry) error { return k.add(ctx, build, e) }); err != nil {
		return errors.Join(err, build.Discard())
	}
	built, err := build.Finish()
	if err != nil {
		return errors.Join(err, build.Discard())
	}
	k.mu.Lock()
	k.stats.Built++
	k.mu.Unlock()
	if err := k.propose(ctx, journal.KindSealed, journal.SealedBody(ref(run), built.Digest, uint64(built.Bytes), len(k.cfg.Voters()))); err != nil {
		return err // another leader may have been first; what nobody names is swept
	}
	return k.propose(ctx, journal.KindHeld, journal.HeldBody(k.cfg.Node, true, ref(run)))
}

// outline is what the footer tells of an entry.
func outline(e *journal.Entry) archive.Outline {
	o := archive.Outline{Before: e.Before, After: e.After(), Event: archive.Span{First: e.From, Last: e.To}, Level: e.Level}
	if e.Gap != nil {
		o.Event, o.Gap = archive.Span{First: e.Ingest, Last: e.Ingest}, true
	}
	if e.Process != (journal.Process{}) {
		o.IDs = archive.IDs{First: archive.ID(e.Process.ID(e.Low)), Last: archive.ID(e.Process.ID(e.High))}
	}
	return o
}

var errDiffers = errors.New("the segment is not what the state holds")

// compare reads the whole segment and holds each entry, with its head computed from the records, against the state's.
func (k *Manager) compare(ctx context.Context, run *journal.Run) error {
	segment, err := k.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	if segment.Run.Class != uint8(run.Class) || segment.Run.Number != run.Number || segment.Run.First != run.First || segment.Records() != run.Records {
		return fmt.Errorf("%w: it is run %d of class %d, positions %d to %d", errDiffers, segment.Run.Number, segment.Run.Class, segment.Run.First, segment.Run.First+segment.Records()-1)
	}
	block, list := 0, []*journal.Entry(nil)
	return k.entries(run, func(e *journal.Entry) error {
		for len(list) == 0 {
			if block == len(segment.Blocks) {
				return fmt.Errorf("%w: position %d is missing", errDiffers, e.Position)
			}
			if list, err = k.block(ctx, segment, block); err != nil {
				return err
			}
			block++
			if k.Stats().Waiting <= calmRuns && !task.Sleep(ctx, blockRest) {
				return context.Cause(ctx)
			}
		}
		got := list[0]
		list = list[1:]
		if got.Link() != e.Link() || got.Lane != e.Lane || got.Position != e.Position || got.Ingest != e.Ingest || got.Received != e.Received || !reflect.DeepEqual(got.Gap, e.Gap) {
			return fmt.Errorf("%w: position %d", errDiffers, e.Position)
		}
		return nil
	})
}
