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

// cut is a trimmed segment that this node has written as leader, and what became gaps in it.
type cut struct {
	segment   journal.Hash
	stretches []journal.Stretch
}

// create begins the segment of a run.
func (k *Manager) create(run *journal.Run) (*archive.Build, error) {
	return k.cfg.Archive.Create(archive.Run{
		Class: uint8(run.Class), Number: run.Number, First: run.First,
		Plain: run.Class == wire.ClassAuthentication, // who tries to log in chooses what is written about it
	})
}

func (k *Manager) add(ctx context.Context, build *archive.Build, e *journal.Entry) error {
	batch := archive.Batch{Lane: archive.Lane{Origin: string(e.Origin), Epoch: e.Epoch}, Position: e.Position, Sequence: e.First, Records: uint32(e.Records), Ingest: e.Ingest}
	var err error
	if e.Size >= archive.FrameBytesMin {
		var packed []byte
		if batch.Body, packed, err = e.PackedBody(k.cfg.Sealer); err != nil {
			return err
		}
		if build.Takes(packed, e.Size) {
			return build.AddFrame(ctx, batch, outline(e), packed, e.Size)
		}
	}
	if batch.Body, err = k.cfg.Codec.Body(e, k.cfg.Sealer); err != nil {
		return err
	}
	return build.Add(ctx, batch, outline(e))
}

// trim writes a run's segment anew, with gaps in the place of what one child brought, and proposes it. The old one stays until a majority holds the new.
func (k *Manager) trim(ctx context.Context, run *journal.Run, of identity.Site, reason string) error {
	segment, err := k.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return err
	}
	build, err := k.create(run)
	if err != nil {
		return err
	}
	var given cut
	now, goes := time.Now().UnixNano(), map[identity.Site]bool{}
	for origin := range segment.Shares() {
		goes[identity.Site(origin)] = k.cfg.Child(identity.Site(origin)) == of
	}
	for i := range segment.Blocks {
		list, err := k.block(ctx, segment, i)
		for _, e := range list {
			if e.Gap == nil && goes[e.Origin] {
				given.note(e)
				e = &journal.Entry{
					Lane: e.Lane, Position: e.Position, First: e.First, Before: e.Before, Ingest: e.Ingest, Received: e.Received,
					Outline: journal.Outline{Records: e.Records}, Gap: &journal.Gap{After: e.After(), By: k.cfg.Site, Reason: reason, At: now},
				}
			}
			if err = k.add(ctx, build, e); err != nil {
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
	if err := k.propose(ctx, journal.KindTrim, journal.TrimBody(ref(run), built.Digest, uint64(built.Bytes))); err != nil {
		return err
	}
	given.segment = journal.Hash(built.Digest)
	k.cuts[ref(run)] = given
	return k.propose(ctx, journal.KindHeld, journal.HeldNextBody(k.cfg.Node, ref(run)))
}

// note adds an entry to the stretches that become gaps.
func (c *cut) note(e *journal.Entry) {
	link := e.Link()
	for i := len(c.stretches) - 1; i >= 0; i-- {
		if s := &c.stretches[i]; s.Lane == e.Lane {
			if s.Last+1 == link.First && s.After == link.Before {
				s.Last, s.After = link.Last, link.After
				return
			}
			break
		}
	}
	c.stretches = append(c.stretches, journal.Stretch{Lane: e.Lane, Link: link})
}

// replace goes on with trimmed segments: each node fetches them, and with a majority they take the place of the others.
func (k *Manager) replace(ctx context.Context, s *survey) error {
	var faults []error
	for _, runs := range s.runs {
		for _, r := range runs {
			if r.Next.Any() {
				faults = append(faults, k.replaceOne(ctx, r))
			}
		}
	}
	return errors.Join(faults...)
}

func (k *Manager) replaceOne(ctx context.Context, r *journal.Run) error {
	made, known := k.cuts[ref(r)]
	switch {
	case k.cfg.Leads() && (!known || made.segment != r.Next.Segment):
		return k.propose(ctx, journal.KindTrim, journal.TrimBody(ref(r), journal.Hash{}, 0)) // whoever led before knew what is missing in it
	case !slices.Contains(r.Next.Holders, k.cfg.Node):
		if err := k.cfg.Archive.Ensure(ctx, archive.Digest(r.Next.Segment)); err != nil {
			return err
		}
		return k.propose(ctx, journal.KindHeld, journal.HeldNextBody(k.cfg.Node, ref(r)))
	case k.cfg.Leads() && k.majority(r.Next.Holders):
		voters := len(k.cfg.Voters())
		if err := k.propose(ctx, journal.KindTrimmed, journal.TrimmedBody(ref(r), r.Next.Segment, voters, made.stretches)); err != nil {
			return err
		}
		delete(k.cuts, ref(r))
	}
	return nil
}

// majority tells whether more than half of the voters are among the holders.
func (k *Manager) majority(holders []string) bool {
	voters, n := k.cfg.Voters(), 0
	for _, v := range voters {
		if slices.Contains(holders, v) {
			n++
		}
	}
	return n > len(voters)/2
}
