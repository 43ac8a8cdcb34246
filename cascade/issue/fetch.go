package issue

import (
	"context"
	"errors"
	"time"

	"fengsui/cascade/blob"
	"fengsui/cascade/wire"
)

// Large bodies are fetched as blobs outside the session, so that a block list is not queued behind a large rule set.

const (
	maxPostponed    = 256 // documents waiting for their bodies
	fetchErrorDelay = 2 * time.Second
)

func bodyRef(d *wire.Document) blob.Ref {
	ref := blob.Ref{Size: int64(d.GetBodySize())}
	copy(ref.Digest[:], d.GetBodyDigest())
	return ref
}

// postpone queues a document for fetchPostponed if its body has to be fetched (the document is "detached"), or if its
// base version has not been committed yet. The base is the version that stays in force while this one has to wait.
func (s *session) postpone(ctx context.Context, d *wire.Document) (postponed bool, err error) {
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
	mustWait := d.GetDetached() || TermsOf(d).Base > info.Newest().GetVersion()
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
			if err := s.queueResult(d, s.fetchAndCommit(ctx, d)); err != nil {
				select { // wait, because the next session retries at once and a full disk would fail again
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
