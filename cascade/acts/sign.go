package acts

import (
	"context"
	"crypto/subtle"
	"time"

	"fengsui/cascade/attest"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// This file signs and verifies acts. An act is an action that a person takes on a case. Acts are replicated between
// sites, and each carries a proof: the signature of its origin, the site where it was made. An act's body is encrypted
// in storage, and must be decrypted before the act is signed or verified.

// attestKind returns the kind of item as which the acts of this log are signed.
func (l *Log) attestKind() attest.Kind {
	// A lasting log holds acts that never expire. They are signed as a separate kind of item.
	if l.Lasting {
		return attest.CaseEvents
	}
	return attest.Acts
}

// itemOf returns the item that stands for an act when it is signed or verified. The digest also covers the act's mark
// (see hasOwnMark).
func itemOf(a *wire.Act) attest.Item {
	return attest.Item{
		Origin: identity.Site(a.GetOrigin()),
		Digest: gmcrypto.SM3(digest(a), a.GetMark()),
		Proof:  a.GetProof(),
		Dated:  time.Unix(0, max(a.GetAt(), a.GetOrder())),
	}
}

// hasOwnMark reports whether a decrypted act carries this site's mark. The mark is a keyed digest that only this site
// can compute. It lets the site recognize its own acts when they are sent back after a restore.
func (l *Log) hasOwnMark(a *wire.Act) bool {
	return a.GetOrigin() == l.Site.String() && subtle.ConstantTimeCompare(a.GetMark(), l.computeMark(a)) == 1
}

// isOwn reports whether this site made a decrypted act. The act must name this site as its origin. It must also have
// been stored directly by this site (Via names the site that it came from), or carry this site's mark. The origin alone
// is not enough, because this site would then sign an act that its parent has forged in its name.
func (l *Log) isOwn(s *wire.StoredAct) bool {
	return s.GetAct().GetOrigin() == l.Site.String() && (s.GetVia() == l.Site.String() || l.hasOwnMark(s.GetAct()))
}

// toPublicAct converts a decrypted stored act to the form that callers see.
func (l *Log) toPublicAct(s *wire.StoredAct) Act {
	a := actOf(s.GetAct(), s.GetId())
	// Signatures is nil if this log neither signs nor verifies. This site's own acts are signed only when they are
	// sent, so they do not count as unsigned.
	a.Unsigned = l.Signatures != nil && len(s.GetAct().GetProof()) == 0 && !l.isOwn(s)
	if !l.Lasting {
		a.Expires = time.Unix(0, s.GetAct().GetExpires()).UTC()
	}
	return a
}

// sign attaches proofs to decrypted acts, and returns the certificate chains to send with them.
func (s *session) sign(ctx context.Context, list []*wire.StoredAct) ([][]byte, error) {
	items := make([]attest.Item, len(list))
	for i, a := range list {
		items[i] = itemOf(a.GetAct())
		items[i].Own = s.isOwn(a)
	}
	// Send updates the proofs in items. It signs this site's own acts, and keeps the proofs of forwarded ones if their
	// key is known.
	chains, err := s.Signatures.Send(ctx, s.attestKind(), items)
	for i, a := range list {
		a.Act.Proof = items[i].Proof
	}
	return chains, err
}

// verify checks the signatures of a list of received acts, and returns the acceptable acts, encrypted. Acts that are
// already stored are omitted without a check, because they may date from before acts were signed.
func (s *session) verify(
	ctx context.Context, chains [][]byte, list []*wire.Act,
) (accepted []*wire.StoredAct, err error) {
	list, err = s.filterMissing(list)
	if err != nil {
		return nil, err
	}
	// An act with this site's mark is known to be genuine, so its signature is not checked.
	var items []attest.Item
	for _, a := range list {
		if !s.hasOwnMark(a) {
			items = append(items, itemOf(a))
		}
	}
	// Receive records its results in items. It sets Refused, or else sets Proof to the proof to store, if any.
	if err := s.Signatures.Receive(ctx, s.attestKind(), s.peer, chains, items); err != nil {
		return nil, wire.Refuse(wire.CodeUnavailable, "the site cannot verify now: %w", err)
	}
	for _, a := range list {
		// items has one result for each act without this site's mark, in the order of list.
		var it attest.Item
		if !s.hasOwnMark(a) {
			it = items[0]
			items = items[1:]
		}
		if it.Refused {
			s.sessionErrors.CountRefused()
			continue
		}
		// seal encrypts the body. An act with this site's mark is stored without a proof, like any act of this site.
		stored := s.seal(a)
		stored.Act.Proof = it.Proof
		accepted = append(accepted, stored)
	}
	return accepted, nil
}
