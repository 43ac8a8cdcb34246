package records

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/storage/archiver"
)

// pageBytes is the amount read from a journal at once.
const pageBytes = 256 << 10

// readPage reads one page of entries from a journal, which is the log of all records of one class, such as alerts. An
// entry is a batch of records, and a position is the index of a record in the journal, counted from 1.
//
// readPage reads forward from position or, if backward is set, backward from the entry before position. next is the
// position to continue from, and end reports whether there are no more entries in that direction.
func (r *Reader) readPage(
	ctx context.Context, class wire.Class, position uint64, backward bool,
) (list []*journal.Entry, next uint64, end bool, err error) {
	return r.readSelectedPage(ctx, class, position, backward, nil, nil)
}

// readSelectedPage is like readPage. With a selection, it reads the archive as archiver.Manager.Select does.
// It calls noteRun, which may be nil, for each run that it finds moved to the archive, or expired.
func (r *Reader) readSelectedPage(
	ctx context.Context, class wire.Class, position uint64, backward bool, selection *archiver.Selection,
	noteRun func(*journal.Run),
) (list []*journal.Entry, next uint64, end bool, err error) {
	read := journal.Read
	if backward {
		read = journal.ReadBack
	}
	// The loop repeats only to skip a run that has expired or holds nothing of the selection.
	for ctx.Err() == nil {
		var page *journal.Page
		err := r.cfg.Ledger.View(func(b *bbolt.Bucket) (err error) {
			page, err = read(b, class, position, pageBytes)
			return err
		})
		if err != nil {
			return nil, 0, false, err
		}
		// If page.Away is set, the entries at page.Next have been moved from the ledger to the archive. They belong to
		// a run, a contiguous range of the journal that is archived as one segment file.
		run := page.Away
		if run == nil {
			return page.Entries, page.Next, page.End, nil
		}
		if noteRun != nil {
			noteRun(run)
		}
		if !run.Expired {
			list, err = r.readArchived(ctx, run, page.Next, backward, selection)
		}
		switch {
		case err != nil:
			return nil, 0, false, fmt.Errorf("reading run %d of %s: %w", run.Number, class.Word(), err)
		case len(list) > 0 && backward:
			next = list[len(list)-1].Position
			return list, next, next <= 1, nil
		case len(list) > 0:
			last := list[len(list)-1]
			return list, last.Position + uint64(last.Records), false, nil
		case backward && run.First <= 1: // positions start at 1
			return nil, 1, true, nil
		case backward:
			position = run.First
		default:
			position = run.End()
		}
	}
	return nil, 0, false, ctx.Err()
}

// readArchived reads the entries of one block of a run, from position on. If backward is set, it reads those before
// position, and the newest comes first.
func (r *Reader) readArchived(
	ctx context.Context, run *journal.Run, position uint64, backward bool, selection *archiver.Selection,
) (list []*journal.Entry, err error) {
	if r.cfg.Archive == nil {
		return nil, errors.New("it is archived in a segment, and segments cannot be read here")
	}
	start := position
	if backward {
		start--
	}
	var block []*journal.Entry
	if selection == nil {
		block, err = r.cfg.Archive.Around(ctx, run, start)
	} else {
		block, err = r.cfg.Archive.Select(ctx, run, start, backward, selection)
	}
	if err != nil || selection != nil && block == nil {
		return nil, err
	}
	for _, e := range block {
		if backward && e.Position < position || !backward && e.Position+uint64(e.Records) > position {
			list = append(list, e)
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("its segment does not hold position %d", start)
	}
	if backward {
		slices.Reverse(list)
	}
	return list, nil
}

// EndPosition returns the position after the newest alerts.
func (r *Reader) EndPosition() (c Position, err error) {
	err = r.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		for i, class := range alertClasses {
			state, err := journal.ClassOf(b, class)
			if err != nil {
				return err
			}
			c[i] = state.Next
		}
		return nil
	})
	return c, err
}

// isDelivered reports whether the parent site is known to hold the batch of records in e. e.Lane identifies the batch's
// stream (see Reader.streams), and e.Link is the batch's range in that stream. stream.Above lists the ranges that the
// parent holds.
func (r *Reader) isDelivered(e *journal.Entry) (delivered bool) {
	_ = r.cfg.Ledger.View(func(b *bbolt.Bucket) error { // on a read error, delivery is not known
		stream, err := journal.StreamOf(b, e.Lane)
		delivered = stream != nil && stream.Above.Spans(e.Link())
		return err
	})
	return delivered
}

// streams reads the state of every stream. A stream is the hash chain of the records of one class that one site, the
// origin, produced in one epoch. A site begins a new epoch when it cannot continue its chains, for example because
// another copy of the site has written to them.
//
// Each stream comes with two kinds of signed statement. In a head, the origin signs the hash of the chain up to some
// record. In a receipt, the parent confirms that it holds the stream up to some record.
func (r *Reader) streams() (list []streamInfo, err error) {
	err = r.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		states, err := journal.Streams(b, 0 /* all classes */)
		for _, s := range states {
			// Package journal also calls a stream a Lane, so LaneState is the stream's state and s.Lane identifies it.
			stream := streamInfo{LaneState: s}
			for _, kind := range []byte{journal.StatementHead, journal.StatementReceipt} {
				signed, err := journal.Statements(b, kind, s.Lane)
				if err != nil {
					return err
				}
				stream.signed = append(stream.signed, signed...)
			}
			epochs, err := journal.Epochs(b, s.Origin)
			if err != nil {
				return err
			}
			for _, epoch := range epochs {
				if epoch.Epoch == s.Epoch {
					stream.epochs = append(stream.epochs, epoch)
				}
			}
			list = append(list, stream)
		}
		return err
	})
	return list, err
}

// Balance returns the reconciliation counts of every stream: the records that its origin has signed, those held here,
// and those that the parent has.
func (r *Reader) Balance(isTopSite bool) (api.Balances, error) {
	out := api.Balances{Site: r.cfg.Site.String(), Root: isTopSite, Streams: []api.Balance{}}
	out.OneWay = r.cfg.IsLinkOneWay && !isTopSite
	streams, err := r.streams()
	for _, stream := range streams {
		balance := api.Balance{
			Origin:    stream.Origin.String(),
			Epoch:     stream.Epoch,
			Class:     stream.Class.Word(),
			Produced:  stream.Produced(),
			Delivered: stream.Delivered(),
			// Shed counts the records that were discarded.
			Shed:    stream.Shed,
			Pending: stream.Pending(),
			// Ends has one element for each branch, which is an unbroken range of the stream that is held here.
			Branches: len(stream.Ends),
			// Disputed is the sequence number for which the origin signed two conflicting heads, or 0. A disputed
			// stream is halted, and accepts no entries until an operator resumes it.
			Disputed: stream.Disputed,
			Halted:   stream.Halted(),
		}
		if isTopSite { // the top site has no parent to deliver to
			balance.Delivered = stream.Produced() - stream.Shed
			balance.Pending = 0
		}
		if out.OneWay {
			balance.Written = balance.Delivered
			balance.Delivered = 0
		}
		for _, s := range stream.signed {
			// A head covers all records up to its sequence number, so the highest one is the number of signed records.
			if s.Kind == journal.StatementHead {
				balance.Signed = max(balance.Signed, s.Seq)
			}
		}
		if stream.Origin == r.cfg.Site {
			// This site can sign its own stream at any time, so all of its records count as signed.
			balance.Signed = stream.Ends.Last()
		}
		out.Streams = append(out.Streams, balance)
		out.Alerts.Add(balance)
	}
	return out, err
}

// alertStreams returns this site's current epoch, and the alert streams of all origins.
func (r *Reader) alertStreams() (epoch uint32, all []*journal.StreamState, err error) {
	err = r.cfg.Ledger.View(func(b *bbolt.Bucket) (err error) {
		_, epoch, _, err = journal.Own(b)
		if err != nil {
			return err
		}
		for _, class := range alertClasses {
			streams, err := journal.Streams(b, class)
			if err != nil {
				return err
			}
			all = append(all, streams...)
		}
		return nil
	})
	return epoch, all, err
}

// findRetainedEnd returns the position of the newest expired run that follows a run that has not expired, or 0.
func (r *Reader) findRetainedEnd(class wire.Class) (position uint64, err error) {
	err = r.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		runs, err := journal.Runs(b, class, 0)
		followsRetained := false
		for _, run := range runs {
			if run.Expired && followsRetained {
				position = run.First
			}
			followsRetained = followsRetained || !run.Expired
		}
		return err
	})
	return position, err
}

func (r *Reader) listRuns(class wire.Class) (runs []*journal.Run, err error) {
	err = r.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		runs, err = journal.Runs(b, class, 0)
		return err
	})
	return runs, err
}
