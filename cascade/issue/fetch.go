package issue

import (
	"context"
	"errors"
	"time"

	"fengsui/cascade/blob"
	"fengsui/cascade/wire"
)

// The large bodies of policy documents are fetched as blobs, outside the session with the parent. A block list is
// therefore not queued behind a large rule set.

const (
	maxPostponed    = 256 // documents waiting for their bodies
	fetchErrorDelay = 2 * time.Second
)

func bodyRef(d *wire.Document) blob.Ref {
	ref := blob.Ref{Size: int64(d.GetBodySize())}
	copy(ref.Digest[:], d.GetBodyDigest())
	return ref
}

// postpone queues a document for fetchPostponed if the document cannot be committed yet. There are two reasons for
// that. A "detached" document arrived without its body, which has to be fetched. Or the document names a base version
// that has not been committed yet. The base is the earlier version that stays in force until the new one takes effect.
func (s *session) postpone(ctx context.Context, d *wire.Document) (postponed bool, err error) {
	// Without a blob store, every body arrives inside the session.
	if s.cfg.Blobs == nil {
		return false, nil
	}
	store := Store{Ledger: s.cfg.Ledger, Sealer: s.cfg.Sealer}
	if d.GetDetached() {
		d.Body = store.FindBody(bodyRef(d)) // may already be stored, for example after a rollback
		d.Detached = d.Body == nil
	}
	info, err := store.DocumentInfo(KeyOf(d))
	if err != nil {
		return false, err
	}
	// A scheduled version must not overtake those that are in force until it starts.
	isScheduled := TermsOf(d).NotBefore > time.Now().UnixNano() && d.GetVersion() > info.Newest().GetVersion()+1
	mustWait := d.GetDetached() || isScheduled || TermsOf(d).Base > info.Newest().GetVersion()
	if !mustWait {
		return false, nil
	}
	select {
	case s.postponed <- d:
		return true, nil
	case <-ctx.Done():
		return true, ctx.Err()
	}
}

// fetchPostponed fetches and commits postponed documents in arrival order.
func (s *session) fetchPostponed(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case d := <-s.postponed:
			// queueResult queues the outcome for the parent. If the document itself did not cause the error,
			// queueResult returns that error instead.
			if err := s.queueResult(d, s.fetchAndCommit(ctx, d)); err != nil {
				// The error ends the session, and the next session retries at once. Wait first, because a cause such as
				// a full disk would recur.
				select {
				case <-ctx.Done():
				case <-time.After(fetchErrorDelay):
				}
				return err
			}
		}
	}
}

func (s *session) fetchAndCommit(ctx context.Context, d *wire.Document) error {
	if !d.GetDetached() {
		return s.verifyAndCommit(ctx, d, d.GetBody())
	}
	if err := verifyHeader(d, s.cfg.Site, s.cfg.Tree, s.cfg.Trust, time.Now()); err != nil {
		return err
	}
	body, err := s.cfg.Blobs.Bytes(ctx, bodyRef(d))
	// A digest mismatch keeps its own code. Any other failure is reported as an unavailable body.
	if code := wire.CodeOf(err); code == wire.CodeDigest {
		return err
	} else if err != nil {
		return wire.Refuse(wire.CodeUnavailable, "the body of %s: %w", KeyOf(d), err)
	}
	if err = s.verifyAndCommit(ctx, d, body); err == nil || errors.Is(err, errNotNewer) {
		_ = s.cfg.Blobs.Remove(bodyRef(d)) // the ledger has the body; a leftover blob is eventually evicted
	}
	return err
}
