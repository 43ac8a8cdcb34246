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

// view runs f on the journal's bucket and says what for when that fails.
func view(l *ledger.Handle, subject string, f func(b *bbolt.Bucket) error) error {
	if err := l.View(f); err != nil {
		return fmt.Errorf("reading %s: %w", subject, err)
	}
	return nil
}

func readClasses(l *ledger.Handle) (list []wire.Class, err error) {
	err = view(l, "the journals", func(b *bbolt.Bucket) (err error) {
		list, err = journal.Classes(b)
		return err
	})
	return list, err
}

func readClass(l *ledger.Handle, class wire.Class) (state *journal.ClassState, err error) {
	err = view(l, "a journal", func(b *bbolt.Bucket) (err error) {
		state, err = journal.ClassOf(b, class)
		return err
	})
	return state, err
}

func readStreams(l *ledger.Handle, class wire.Class) (list []journal.Lane, err error) {
	states, err := readStreamStates(l, class)
	for _, s := range states {
		list = append(list, s.Lane)
	}
	return list, err
}

func readPage(l *ledger.Handle, class wire.Class, from uint64, maxBytes int) (page *journal.Page, err error) {
	err = view(l, "a journal", func(b *bbolt.Bucket) (err error) {
		page, err = journal.Read(b, class, from, maxBytes)
		return err
	})
	return page, err
}

// readNewest finds the position of the newest records, when more bytes than most lie behind another; 0 when not.
func readNewest(l *ledger.Handle, class wire.Class, from, maxBytes uint64) (start uint64, err error) {
	err = view(l, "a journal", func(b *bbolt.Bucket) error {
		backlogBytes, err := journal.BytesFrom(b, class, from)
		if err != nil || backlogBytes <= maxBytes {
			return err
		}
		page, err := journal.ReadBack(b, class, 0, newestBytes)
		if err == nil && len(page.Entries) > 0 {
			start = page.Next
		}
		return err
	})
	return start, err
}

// readStreamStates returns every lane of a class with what is held of it.
func readStreamStates(l *ledger.Handle, class wire.Class) (list []*journal.LaneState, err error) {
	err = view(l, "the lanes", func(b *bbolt.Bucket) (err error) {
		list, err = journal.Streams(b, class)
		return err
	})
	return list, err
}

// readFollowing returns the entry that goes on from a place of a lane; nil when it is not in the state.
func readFollowing(l *ledger.Handle, k journal.Lane, p chainPoint) (e *journal.Entry, err error) {
	err = view(l, "lane "+k.String(), func(b *bbolt.Bucket) (err error) {
		e, err = journal.Following(b, k, p.seq, p.head)
		return err
	})
	return e, err
}

// streamInfo is what a site knows of a lane when it names it to the parent, or to a child that asks.
type streamInfo struct {
	*journal.LaneState
	epochs []journal.EpochInfo // of that epoch
}

func readStream(l *ledger.Handle, k journal.Lane) (out streamInfo, err error) {
	err = view(l, "lane "+k.String(), func(b *bbolt.Bucket) (err error) {
		if out.LaneState, err = journal.StreamOf(b, k); err != nil {
			return err
		}
		epochs, err := journal.Epochs(b, k.Origin)
		for _, epoch := range epochs {
			if epoch.Epoch == k.Epoch {
				out.epochs = append(out.epochs, epoch)
			}
		}
		return err
	})
	return out, err
}

// readChainPoints tells which places of a lane are held, with its ends at that moment. away is true when some can only be found in segments.
func readChainPoints(l *ledger.Handle, k journal.Lane, places []chainPoint) (held []bool, ends journal.Ends, archived bool, err error) {
	err = view(l, "lane "+k.String(), func(b *bbolt.Bucket) error {
		state, err := journal.StreamOf(b, k)
		if err != nil {
			return err
		}
		ends = state.Ends
		for _, p := range places {
			at, inArchive, err := journal.Place(b, k, p.seq, p.head)
			if err != nil {
				return err
			}
			archived = archived || inArchive
			held = append(held, at > 0 || hasEndAt(ends, p))
		}
		return nil
	})
	return held, ends, archived, err
}

// readDispute tells whether a signed head cannot be that of the lane's chain here, and what is known of the lane.
func readDispute(l *ledger.Handle, s *journal.Signed) (differs bool, state *journal.LaneState, err error) {
	err = view(l, "lane "+s.Lane.String(), func(b *bbolt.Bucket) (err error) {
		if state, err = journal.StreamOf(b, s.Lane); err != nil {
			return err
		}
		differs, err = journal.Differs(b, s.Lane, s.Seq, s.Head)
		return err
	})
	return differs, state, err
}

func readOwnEpoch(l *ledger.Handle) (origin identity.Site, epoch uint32, err error) {
	err = view(l, "the own site", func(b *bbolt.Bucket) (err error) {
		origin, epoch, _, err = journal.Own(b)
		return err
	})
	return origin, epoch, err
}

// checkGrant returns the kind of command that stores a grant, or why the life cannot be granted now. child says that it is a direct child's own.
func checkGrant(l *ledger.Handle, grant *journal.Signed, child bool) (kind uint16, refused error) {
	if err := view(l, "the lives on record", func(b *bbolt.Bucket) error {
		if child {
			kind, refused = journal.AdmitsChild(b, grant, time.Now())
		} else {
			kind, refused = journal.KindAttest, journal.Admits(b, grant, time.Now())
		}
		return nil
	}); err != nil {
		return 0, err
	}
	return kind, refused
}

// readHead returns the newest head of a lane that its origin signed; none when two lives share the lane, since the parent may have the other one.
func readHead(l *ledger.Handle, k journal.Lane) (newest *journal.Signed, err error) {
	err = view(l, "signed heads", func(b *bbolt.Bucket) error {
		list, err := journal.Statements(b, journal.Headed, k)
		if err != nil {
			return err
		}
		state, err := journal.StreamOf(b, k)
		if err == nil && len(list) > 0 && !state.Ends.Twice() {
			newest = list[len(list)-1]
		}
		return err
	})
	return newest, err
}
