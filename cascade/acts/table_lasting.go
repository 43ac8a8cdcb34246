package acts

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// Command kinds of the lasting table. The numbers are stored on disk and must not change.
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

// Limits of a lasting log. Quotas are given in shares, units of lastingBytesMax bytes.
const (
	lastingActsMax  = 10_000    // acts of this site per case
	lastingBytesMax = 128 << 20 // one share: the quota for this site's replicated acts
	localShares     = 8         // shares for acts of Local topics
	// shares for a neighbour's own acts, which this site may release later than the neighbour
	peerShares    = 2
	relayedShares = 16 // shares for all acts received through one neighbour
)

// LastingTable is the ledger table of a lasting log: its acts (the actions that people take on cases) never expire, and
// stay until they are released, that is, removed explicitly. Unlike [Table], it refuses new acts when it is full
// instead of evicting old ones. A refused act stays with its sender, which offers it again.
type LastingTable struct{ shareBytes uint64 }

// NewLastingTable returns the table.
func NewLastingTable() *LastingTable { return &LastingTable{lastingBytesMax} }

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
	// isLocalAppend means that this site made the acts, whatever their topic. Otherwise a neighbour sent them.
	isLocalAppend := c.Kind == KindAppendLasting
	var err error
	switch {
	case c.Kind == KindAcknowledged:
		return nil, putPosition(b, prefixAcked+body.GetVia(), body.GetReached())
	case c.Kind == KindRelease:
		return nil, release(b, body.GetActs())
	case len(body.GetActs()) > 0 && t.isFull(b, &body, isLocalAppend):
		return nil, &ledger.Refusal{Code: codeQuotaExceeded, Text: ErrQuotaExceeded.Error()}
	case isLocalAppend:
		err = checkUnchanged(b, &body, lastingActsMax)
	default:
		err = putPosition(b, prefixPeerPosition+body.GetVia(), body.GetReached())
	}
	for _, s := range body.GetActs() {
		// Store the acts that are new, unless an earlier step has failed.
		if err == nil && b.Get(actKey(s)) == nil {
			s.Via = quotaOwner(&body, s)
			err = putAct(b, s)
		}
	}
	return nil, err
}

// quotaOwner returns the name of the quota that an act is charged to, which is normally the site that it came from.
// Acts of Local topics, which never leave this site, have a quota of their own, so that files cannot use up the space
// for reports.
func quotaOwner(c *wire.CommandActs, s *wire.StoredAct) string {
	if strings.HasPrefix(s.GetAct().GetTopic(), Local) {
		return Local
	}
	return c.GetVia()
}

// isFull reports whether a quota that applies to the command is exceeded. Acts that a neighbour only relays count
// against the larger limit, so a flooding county is blocked at its city, and the city's link stays usable.
func (t *LastingTable) isFull(b *bbolt.Bucket, c *wire.CommandActs, isLocalAppend bool) bool {
	// exceeds reports whether the byte counters whose keys begin with sharePrefix add up to more than that many shares.
	exceeds := func(sharePrefix string, shares uint64) bool {
		var sum uint64
		for _, v := range scanPrefix(b, []byte(prefixShare+sharePrefix)) {
			sum += decodeUint64(v)
		}
		return sum > shares*t.shareBytes
	}
	via := c.GetVia() + "\x00"
	if !isLocalAppend {
		// A counter's key is the sending site followed by the first six digits of the origin (see shareOf). The first
		// test therefore covers the neighbour's own acts, and the second all acts that it sent.
		peerOwnActs := fmt.Sprintf("%s%.6s", via, via)
		return exceeds(peerOwnActs, peerShares) || exceeds(via, relayedShares)
	}
	return slices.ContainsFunc(c.GetActs(), func(s *wire.StoredAct) bool {
		if quotaOwner(c, s) == Local {
			return exceeds(Local, localShares)
		}
		return exceeds(via, 1)
	})
}

// release deletes those of the listed acts that are still stored, and counts them.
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
