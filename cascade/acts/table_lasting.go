package acts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// Command kinds of [LastingTable]. An act is an action that a person takes on a case. KindAppendLasting adds acts that
// were made at this site, KindAcceptLasting adds acts from a neighbour (the parent or a child site), and KindRelease
// deletes acts. The numbers are stored on disk and must not change.
const (
	KindAppendLasting uint16 = 600
	KindAcceptLasting uint16 = 601
	KindAcknowledged  uint16 = 602 // a neighbour has committed this log up to a position
	KindRelease       uint16 = 603
)

// LastingKinds lists the lasting table's command kinds.
func LastingKinds() []uint16 {
	return []uint16{KindAppendLasting, KindAcceptLasting, KindAcknowledged, KindRelease}
}

// Limits of a lasting log, the log that a [LastingTable] stores. Quotas are counted in units of quotaUnitBytes. Each
// act has a topic, and a Local topic is one that begins with the prefix Local.
const (
	lastingActsMax  = 10_000    // acts of this site per case
	quotaUnitBytes  = 128 << 20 // this site's replicated acts have a quota of one unit
	localQuotaUnits = 8         // quota for acts of Local topics, which never leave this site
	// peerQuotaUnits is the quota for the acts that a neighbour made itself. The neighbour allows itself only one unit
	// for them. This quota is larger because this site may delete them later than the neighbour does.
	peerQuotaUnits    = 2
	relayedQuotaUnits = 16 // quota for all acts received through one neighbour
)

// LastingTable is the ledger table for acts that must never be lost. They never expire, and stay until they are
// released, that is, deleted explicitly. Unlike [Table], it refuses new acts when it is full instead of evicting old
// ones. A refused act stays with its sender, which offers it again.
type LastingTable struct{ unitBytes uint64 }

// NewLastingTable returns the table.
func NewLastingTable() *LastingTable { return NewLastingTableWithQuota(0) }

// NewLastingTableWithQuota is like [NewTableWithQuota]. The other quotas are multiples of this site's own.
func NewLastingTableWithQuota(quotaBytes uint64) *LastingTable {
	return &LastingTable{unitBytes: cmp.Or(quotaBytes, quotaUnitBytes)}
}

// Apply applies one command. All command kinds are idempotent.
func (t *LastingTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if !slices.Contains(LastingKinds(), c.Kind) || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to lasting acts: upgrade this node",
			c.Kind, c.Version)
	}
	var body wire.CommandActs
	if err := proto.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("acts: %w", err)
	}
	b := tx.Bucket()
	// The body's Via names the site that the command came from, which is this site for acts made here. Its Reached is a
	// log position: in this site's log for KindAcknowledged, and in the neighbour's log for KindAcceptLasting.
	madeHere := c.Kind == KindAppendLasting
	var err error
	switch {
	case c.Kind == KindAcknowledged:
		return nil, putPosition(b, prefixAcked+body.GetVia(), body.GetReached())
	case c.Kind == KindRelease:
		return nil, release(b, body.GetActs())
	case len(body.GetActs()) > 0 && t.isFull(b, &body, madeHere):
		return nil, &ledger.Refusal{Code: codeQuotaExceeded, Text: ErrQuotaExceeded.Error()}
	case madeHere:
		// Refuse the acts if their case has changed since it was read, or already has too many acts of this site.
		err = checkAppendable(b, &body, lastingActsMax)
	default:
		// Record how far this site has received the neighbour's log.
		err = putPosition(b, prefixPeerPosition+body.GetVia(), body.GetReached())
	}
	if err != nil {
		return nil, err
	}
	for _, s := range body.GetActs() {
		if alreadyStored := b.Get(actKey(s)) != nil; alreadyStored {
			continue
		}
		// putAct charges the act's bytes to the quota that its Via field names.
		s.Via = quotaOwner(&body, s)
		if err := putAct(b, s); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// quotaOwner returns the name of the quota that an act is charged to, which is normally the site that it came from.
// Acts of Local topics have a quota of their own. Files attached to cases are stored as such acts, and must not use up
// the space for the reports that are sent to other sites.
func quotaOwner(c *wire.CommandActs, s *wire.StoredAct) string {
	if strings.HasPrefix(s.GetAct().GetTopic(), Local) {
		return Local
	}
	return c.GetVia()
}

// isFull reports whether a quota that applies to the command is exceeded. A neighbour's own acts have a small quota,
// and the acts that it relays for other sites count only against a larger one.
//
// Sites form a tree of counties, cities and a province. A county that floods its city with acts reaches the small quota
// at the city. That happens long before the city, which relays those acts, reaches the larger quota at the province.
func (t *LastingTable) isFull(b *bbolt.Bucket, c *wire.CommandActs, madeHere bool) bool {
	// The bucket has byte counters under prefixQuotaUsage. exceeds reports whether the counters whose keys continue
	// with keyPrefix add up to more than the given number of quota units.
	exceeds := func(keyPrefix string, units uint64) bool {
		var sum uint64
		for _, v := range scanPrefix(b, []byte(prefixQuotaUsage+keyPrefix)) {
			sum += decodeUint64(v)
		}
		return sum > units*t.unitBytes
	}
	senderPrefix := c.GetVia() + "\x00"
	if !madeHere {
		// A counter's key is the sending site, a zero byte, and the first six digits of the site that made the act (see
		// quotaKeyOf). senderPrefix therefore selects all acts that the neighbour sent. Appending the neighbour's own
		// first six digits selects the acts that it made itself.
		peerOwnPrefix := fmt.Sprintf("%s%.6s", senderPrefix, senderPrefix)
		return exceeds(peerOwnPrefix, peerQuotaUnits) || exceeds(senderPrefix, relayedQuotaUnits)
	}
	return slices.ContainsFunc(c.GetActs(), func(s *wire.StoredAct) bool {
		if quotaOwner(c, s) == Local {
			return exceeds(Local, localQuotaUnits)
		}
		return exceeds(senderPrefix, 1)
	})
}

// release deletes those of the listed acts that are still stored, and adds them to the stored count of released acts.
func release(b *bbolt.Bucket, list []*wire.StoredAct) error {
	for _, s := range list {
		if seq := b.Get(actKey(s)); seq != nil {
			if err := errors.Join(deleteAct(b, decodeUint64(seq)), addToCounter(b, keyReleased, 1)); err != nil {
				return err
			}
		}
	}
	return nil
}
