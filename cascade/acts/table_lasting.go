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

// Commands of the lasting table. The numbers are a file format.
const (
	KindAppendLasting uint16 = 600
	KindAcceptLasting uint16 = 601
	KindTaken         uint16 = 602 // a neighbour has committed this log up to a place
	KindRelease       uint16 = 603
)

// LastingKinds lists them.
func LastingKinds() []uint16 {
	return []uint16{KindAppendLasting, KindAcceptLasting, KindTaken, KindRelease}
}

// Bounds of a lasting log.
const (
	lastingActsMax  = 10_000    // of this site in one case
	lastingBytesMax = 128 << 20 // one share: what this site may have of acts that travel
	localShares     = 8         // of acts that stay
	peerShares      = 2         // of a neighbour's own acts, which this site may release later than it does
	relayedShares   = 16        // of all that came by way of one neighbour
)

// LastingTable keeps acts until they are released. Where Table sheds, it refuses: the act stays with its sender, who offers it again.
type LastingTable struct{ shareBytes uint64 }

// NewLastingTable returns the table.
func NewLastingTable() *LastingTable { return &LastingTable{lastingBytesMax} }

// Apply carries out one command. Each may be repeated.
func (t *LastingTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if !slices.Contains(LastingKinds(), c.Kind) || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to lasting acts: upgrade this node", c.Kind, c.Version)
	}
	var body wire.CommandActs
	if err := proto.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("acts: %w", err)
	}
	b, own := tx.Bucket(), c.Kind == KindAppendLasting
	var err error
	switch {
	case c.Kind == KindTaken:
		return nil, putPosition(b, prefixAcked+body.GetVia(), body.GetReached())
	case c.Kind == KindRelease:
		return nil, release(b, body.GetActs())
	case len(body.GetActs()) > 0 && t.isFull(b, &body, own):
		return nil, &ledger.Refusal{Code: codeQuotaExceeded, Text: ErrQuotaExceeded.Error()}
	case own:
		err = checkUnchanged(b, &body, lastingActsMax)
	default:
		err = putPosition(b, prefixHeld+body.GetVia(), body.GetReached())
	}
	for _, s := range body.GetActs() {
		if err == nil && b.Get(actKey(s)) == nil {
			s.Via = quotaOwner(&body, s)
			err = putAct(b, s)
		}
	}
	return nil, err
}

// quotaOwner gives what stays a share of its own, so that files leave room for reports.
func quotaOwner(c *wire.CommandActs, s *wire.StoredAct) string {
	if strings.HasPrefix(s.GetAct().GetTopic(), Local) {
		return Local
	}
	return c.GetVia()
}

// isFull counts what a neighbour only relays against the larger bound: a county that floods is held up at its city, and the city's line stays free.
func (t *LastingTable) isFull(b *bbolt.Bucket, c *wire.CommandActs, own bool) bool {
	over := func(share string, shares uint64) bool {
		var sum uint64
		for _, v := range scanPrefix(b, []byte(prefixShare+share)) {
			sum += decodeUint64(v)
		}
		return sum > shares*t.shareBytes
	}
	via := c.GetVia() + "\x00"
	if !own {
		return over(fmt.Sprintf("%s%.6s", via, via), peerShares) || over(via, relayedShares)
	}
	return slices.ContainsFunc(c.GetActs(), func(s *wire.StoredAct) bool {
		if quotaOwner(c, s) == Local {
			return over(Local, localShares)
		}
		return over(via, 1)
	})
}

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
