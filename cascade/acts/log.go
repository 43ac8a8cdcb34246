package acts

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/attest"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Append returns these errors without having written anything. ErrChanged means that the case has gained acts since the
// draft's author read it. ErrFull means that this site has reached the limit on its acts for one case.
var (
	ErrChanged = actlog.ErrChanged
	ErrFull    = errors.New("this site has acted on it as often as it may")
)

// Log holds a site's acts. An act is an action that a person takes on a case, such as an incident, and is replicated
// between sites. The acts are stored in a table of the ledger, the site's replicated database.
//
// All exported fields except Tree, Lasting, Signatures and QuotaBytes are required. A Log is safe for concurrent use.
type Log struct {
	Site   identity.Site
	Tree   *topology.Lineage // the tree of sites; nil derives it from the site codes alone
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Logger *slog.Logger

	Lasting    bool            // acts never expire; set this if Ledger is a LastingTable
	Signatures *attest.Service // signs and verifies acts; nil disables both
	QuotaBytes uint64          // the quota with which the table was made; 0 for the default

	// sessionErrors sends another site the final status of a failed replication session. It also counts refusals and
	// malformed frames.
	sessionErrors wire.Endings
	index         index // finds the acts for a child site without reading the whole log
}

// Append commits drafts atomically on behalf of this site and the actor of ctx, and returns their IDs. auditLabel names
// the action in the audit trail. If this site has used up its quota in a lasting log, Append returns ErrQuotaExceeded.
func (l *Log) Append(ctx context.Context, auditLabel string, drafts ...Draft) ([]string, error) {
	if err := l.checkReserve(drafts); err != nil {
		return nil, err
	}
	// Via is the site through which the acts enter the ledger, which here is this site itself.
	command := &wire.CommandActs{Via: l.Site.String(), What: auditLabel}
	now := time.Now().UnixNano()
	var ids []string
	for _, d := range drafts {
		if !l.Tree.Contains(l.Site, d.Case.Home) {
			return nil, wire.Refuse(wire.CodeOutOfScope, "%s is not %s or below it", d.Case.Home, l.Site)
		}
		a := l.buildAct(d, now)
		if err := a.Check(); err != nil {
			return nil, err
		}
		stored := l.seal(a)
		// For optimistic locking, the command carries the number of acts that the draft is based on. The ledger refuses
		// the command if the case now has a different number of acts.
		seen := uint32(len(d.Seen))
		if d.Unjudged {
			seen = seenUnchecked
		}
		command.Acts = append(command.Acts, stored)
		command.Seen = append(command.Seen, seen)
		ids = append(ids, actOf(a, stored.GetId()).ID)
	}
	switch err := l.propose(ctx, l.commandKind(KindAppend, KindAppendLasting), command); {
	case errors.Is(err, &ledger.Refusal{Code: codeChanged}):
		return nil, ErrChanged
	case errors.Is(err, &ledger.Refusal{Code: codeFull}):
		return nil, ErrFull
	case errors.Is(err, &ledger.Refusal{Code: codeQuotaExceeded}):
		return nil, ErrQuotaExceeded
	case err != nil:
		return nil, err
	}
	return ids, nil
}

// buildAct returns the act for a draft. now is its time in Unix nanoseconds, unless the draft has one.
func (l *Log) buildAct(d Draft, now int64) *wire.Act {
	if !d.At.IsZero() {
		now = d.At.UnixNano()
	}
	a := &wire.Act{
		Topic: d.Case.Topic,
		// Home is the site that the case belongs to, and Origin is the site that acts on it.
		Home:    d.Case.Home.String(),
		Key:     d.Case.Key,
		Origin:  l.Site.String(),
		At:      now,
		Order:   max(now, d.MinOrder),
		Expires: d.Expires.UnixNano(),
		Body:    d.Body,
	}
	// Order is the key by which all sites sort the acts of a case. The new act must sort after every act in Seen,
	// even if another site's clock is ahead. The min prevents overflow.
	for _, seen := range d.Seen {
		a.Order = max(a.Order, min(seen.Order, math.MaxInt64-1)+1)
	}
	if l.Lasting {
		a.Expires = math.MaxInt64
	}
	// Mark is a keyed digest by which this site later recognizes the act as its own.
	a.Mark = l.computeMark(a)
	return a
}

// Preview returns the act that Append would store for a draft whose At is set.
func (l *Log) Preview(d Draft) Act {
	a := l.buildAct(d, 0)
	return l.toPublicAct(&wire.StoredAct{Id: idOf(a), Act: a, Via: l.Site.String()})
}

// Refused returns the number of acts and sessions of other sites that were refused since startup.
func (l *Log) Refused() uint64 { return l.sessionErrors.Refused() + l.sessionErrors.Malformed() }

// commandKind picks one of two ledger command kinds, according to whether this log's acts expire.
func (l *Log) commandKind(expiring, lasting uint16) uint16 {
	if l.Lasting {
		return lasting
	}
	return expiring
}

// propose commits a command to the ledger. Refusals and invalid commands are returned unchanged; any other failure is
// reported as wire.CodeUnavailable.
func (l *Log) propose(ctx context.Context, kind uint16, c proto.Message) error {
	_, err := ledger.ProposeEncoded(ctx, l.Ledger, kind, proto.Marshal, c)
	_, refused := errors.AsType[*ledger.Refusal](err)
	invalid := errors.Is(err, ledger.ErrInvalid) || errors.Is(err, ledger.ErrEncoding)
	if err != nil && !refused && !invalid {
		return wire.Refuse(wire.CodeUnavailable, "the site cannot commit now: %w", err)
	}
	return err
}

// computeMark returns the value for the act's Mark field. Only this site has the key that is needed to compute it.
func (l *Log) computeMark(a *wire.Act) []byte { return l.Sealer.BlindIndex("act", digest(a)) }

// sealContext returns the associated data that binds an encrypted body to the ID of its act.
func sealContext(id []byte) []byte { return append([]byte("fengsui act v1"), id...) }

// seal returns the act with its body encrypted. It copies field by field, so that unknown fields added by a peer, which
// the digest does not cover, are not stored.
func (l *Log) seal(a *wire.Act) *wire.StoredAct {
	id := idOf(a)
	return &wire.StoredAct{Id: id, Act: &wire.Act{
		Topic:   a.Topic,
		Home:    a.Home,
		Key:     a.Key,
		Origin:  a.Origin,
		At:      a.At,
		Order:   a.Order,
		Expires: a.Expires,
		Mark:    a.Mark,
		Body:    l.Sealer.Seal(nil, a.Body, sealContext(id)),
	}}
}

// unseal decrypts the body in place.
func (l *Log) unseal(s *wire.StoredAct) (err error) {
	s.Act.Body, err = l.Sealer.Open(nil, s.Act.Body, sealContext(s.GetId()))
	if err != nil {
		return fmt.Errorf("decrypt action record %x: %w", s.GetId(), err)
	}
	return nil
}
