package upload

import (
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// view runs f on the journal's bucket, and names the subject in any error. The subjects below, like the journal's
// types, call a stream a "lane" and an epoch a "life".
func view(handle *ledger.Handle, subject string, f func(b *bbolt.Bucket) error) error {
	if err := handle.View(f); err != nil {
		return fmt.Errorf("reading %s: %w", subject, err)
	}
	return nil
}

func readClasses(handle *ledger.Handle) (list []wire.Class, err error) {
	err = view(handle, "the journals", func(b *bbolt.Bucket) (err error) {
		list, err = journal.Classes(b)
		return err
	})
	return list, err
}

func readClass(handle *ledger.Handle, class wire.Class) (state *journal.ClassState, err error) {
	err = view(handle, "a journal", func(b *bbolt.Bucket) (err error) {
		state, err = journal.ClassOf(b, class)
		return err
	})
	return state, err
}

func readStreams(handle *ledger.Handle, class wire.Class) (list []journal.Stream, err error) {
	states, err := readStreamStates(handle, class)
	for _, s := range states {
		list = append(list, s.Lane)
	}
	return list, err
}

func readPage(handle *ledger.Handle, class wire.Class, from uint64, maxBytes int) (page *journal.Page, err error) {
	err = view(handle, "a journal", func(b *bbolt.Bucket) (err error) {
		page, err = journal.Read(b, class, from, maxBytes)
		return err
	})
	return page, err
}

// readNewestStart returns the position of the newest records if more than maxBytes follow position from. Otherwise it
// returns 0.
func readNewestStart(handle *ledger.Handle, class wire.Class, from, maxBytes uint64) (start uint64, err error) {
	err = view(handle, "a journal", func(b *bbolt.Bucket) error {
		backlogBytes, err := journal.BytesFrom(b, class, from)
		if err != nil || backlogBytes <= maxBytes {
			return err
		}
		const journalEnd = 0
		page, err := journal.ReadBack(b, class, journalEnd, newestBytes)
		if err == nil && len(page.Entries) > 0 {
			start = page.Next
		}
		return err
	})
	return start, err
}

// readStreamStates returns the state of every stream of a class.
func readStreamStates(handle *ledger.Handle, class wire.Class) (list []*journal.StreamState, err error) {
	err = view(handle, "the lanes", func(b *bbolt.Bucket) (err error) {
		list, err = journal.Streams(b, class)
		return err
	})
	return list, err
}

// readFollowing returns the entry that follows point p in a stream, or nil if that entry is not in the ledger.
func readFollowing(handle *ledger.Handle, stream journal.Stream, p chainPoint) (e *journal.Entry, err error) {
	err = view(handle, "lane "+stream.String(), func(b *bbolt.Bucket) (err error) {
		e, err = journal.Following(b, stream, p.seq, p.head)
		return err
	})
	return e, err
}

// streamInfo is the local state of a stream, as needed to send or answer a hello.
type streamInfo struct {
	*journal.LaneState                     // the stream's state
	epochs             []journal.EpochInfo // the recorded epochs that have the stream's epoch number
}

func readStream(handle *ledger.Handle, stream journal.Stream) (out streamInfo, err error) {
	err = view(handle, "lane "+stream.String(), func(b *bbolt.Bucket) (err error) {
		out.LaneState, err = journal.StreamOf(b, stream)
		if err != nil {
			return err
		}
		epochs, err := journal.Epochs(b, stream.Origin)
		for _, epoch := range epochs {
			if epoch.Epoch == stream.Epoch {
				out.epochs = append(out.epochs, epoch)
			}
		}
		return err
	})
	return out, err
}

// readChainPoints reports which of the given points of a stream's hash chain this site holds. From the same snapshot it
// returns the stream's ends, which are the ranges of the chain held here. archived is true if some points can only be
// looked up in archive segments.
func readChainPoints(
	handle *ledger.Handle, stream journal.Stream, points []chainPoint,
) (held []bool, ends journal.Ends, archived bool, err error) {
	err = view(handle, "lane "+stream.String(), func(b *bbolt.Bucket) error {
		state, err := journal.StreamOf(b, stream)
		if err != nil {
			return err
		}
		ends = state.Ends
		for _, p := range points {
			position, inArchive, err := journal.Place(b, stream, p.seq, p.head)
			if err != nil {
				return err
			}
			archived = archived || inArchive
			// position is the journal position of the batch that ends at the point, or 0 if it is not in the ledger.
			held = append(held, position > 0 || hasEndAt(ends, p))
		}
		return nil
	})
	return held, ends, archived, err
}

// readHeadConflict reports whether a signed head contradicts the stream's chain here, and returns the stream's state.
func readHeadConflict(handle *ledger.Handle, s *journal.Signed) (differs bool, state *journal.StreamState, err error) {
	err = view(handle, "lane "+s.Lane.String(), func(b *bbolt.Bucket) (err error) {
		state, err = journal.StreamOf(b, s.Lane)
		if err != nil {
			return err
		}
		differs, err = journal.HeadConflicts(b, s.Lane, s.Seq, s.Head)
		return err
	})
	return differs, state, err
}

// readOwnEpoch returns this site's code and its current epoch.
func readOwnEpoch(handle *ledger.Handle) (origin identity.Site, epoch uint32, err error) {
	err = view(handle, "the own site", func(b *bbolt.Bucket) (err error) {
		origin, epoch, _, err = journal.Own(b)
		return err
	})
	return origin, epoch, err
}

// checkGrant returns the kind of command that stores a grant (a parent's signed recognition of a site's epoch), or the
// reason why the grant cannot be stored now. isDirectChild is true if the epoch belongs to a direct child.
func checkGrant(handle *ledger.Handle, grant *journal.Signed, isDirectChild bool) (kind uint16, refused error) {
	if err := view(handle, "the lives on record", func(b *bbolt.Bucket) error {
		if isDirectChild {
			kind, refused = journal.CheckChildGrant(b, grant, time.Now())
		} else {
			kind, refused = journal.KindAttest, journal.CheckGrant(b, grant, time.Now())
		}
		return nil
	}); err != nil {
		return 0, err
	}
	return kind, refused
}

// readHead returns the newest head (chain hash) of a stream that its origin signed. It returns nil if the stream's
// branches overlap: two epochs then share the stream, and the parent may hold the other one.
func readHead(handle *ledger.Handle, stream journal.Stream) (newest *journal.Signed, err error) {
	err = view(handle, "signed heads", func(b *bbolt.Bucket) error {
		list, err := journal.Statements(b, journal.StatementHead, stream)
		if err != nil {
			return err
		}
		state, err := journal.StreamOf(b, stream)
		if err == nil && len(list) > 0 && !state.Ends.HasOverlap() {
			newest = list[len(list)-1]
		}
		return err
	})
	return newest, err
}
