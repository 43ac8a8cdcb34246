package acts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.etcd.io/bbolt"
)

// reserveDivisor sets the part of this site's lasting quotas that only drafts with UsesReserve may fill.
const reserveDivisor = 16

// Quota is the use of one of a log's quotas.
type Quota struct {
	Owner     string // this site, the neighbour through which the acts came, or Local
	UsedBytes uint64
	MaxBytes  uint64 // without the reserve
}

// Quotas returns the quotas that are in use, sorted by owner. A neighbour has two quotas in a lasting log, of which
// the fuller one is returned.
func (l *Log) Quotas() ([]Quota, error) {
	total := map[string]uint64{}
	madeByOwner := map[string]uint64{}
	err := l.Ledger.View(func(b *bbolt.Bucket) error {
		for k, v := range scanPrefix(b, []byte(prefixQuotaUsage)) {
			owner, county, _ := strings.Cut(string(k[len(prefixQuotaUsage):]), "\x00")
			total[owner] += decodeUint64(v)
			if county == fmt.Sprintf("%.6s", owner) {
				madeByOwner[owner] += decodeUint64(v)
			}
		}
		return nil
	})
	unit := cmp.Or(l.QuotaBytes, quotaUnitBytes)
	var quotas []Quota
	for _, owner := range slices.Sorted(maps.Keys(total)) {
		q := Quota{Owner: owner, UsedBytes: total[owner]}
		switch {
		case !l.Lasting:
			q.MaxBytes = cmp.Or(l.QuotaBytes, quotaBytesMax)
		case owner == Local:
			q.MaxBytes = localQuotaUnits * (unit - unit/reserveDivisor)
		case owner == l.Site.String():
			q.MaxBytes = unit - unit/reserveDivisor
		case madeByOwner[owner]*relayedQuotaUnits > total[owner]*peerQuotaUnits:
			q.UsedBytes = madeByOwner[owner]
			q.MaxBytes = peerQuotaUnits * unit
		default:
			q.MaxBytes = relayedQuotaUnits * unit
		}
		quotas = append(quotas, q)
	}
	return quotas, err
}

// checkReserve refuses ordinary drafts once only the reserve of their quota is left. The proposer checks this, because
// the tables of all releases must apply a command alike.
func (l *Log) checkReserve(drafts []Draft) error {
	if !l.Lasting {
		return nil
	}
	quotas, err := l.Quotas()
	if err != nil {
		return err
	}
	for _, d := range drafts {
		owner := l.Site.String()
		if strings.HasPrefix(d.Case.Topic, Local) {
			owner = Local
		}
		isFull := func(q Quota) bool { return q.Owner == owner && q.UsedBytes >= q.MaxBytes }
		if !d.UsesReserve && slices.ContainsFunc(quotas, isFull) {
			return ErrQuotaExceeded
		}
	}
	return nil
}
