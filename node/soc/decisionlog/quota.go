package decisionlog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/cascade/acts"
	"fengsui/node/infra/limits"
)

// maxShareBytes limits the copies of one origin's acts to half of a site's lasting quota, which incidents need too.
const maxShareBytes = 64 << 20

func (l *Log) shareLimit() uint64 { return cmp.Or(l.Lasting.QuotaBytes/2, maxShareBytes) }

// checkQuota returns ErrQuotaExceeded if a share is full, or the quota of the lasting log to which it belongs.
func (l *Log) checkQuota(share string) error {
	quotas, err := l.Lasting.Quotas()
	if err != nil {
		return err
	}
	err = l.readIndex(func(ix *copyIndex) {
		quotas = append(quotas, acts.Quota{Owner: share, UsedBytes: ix.usedBytes[share], MaxBytes: l.shareLimit()})
	})
	for _, q := range quotas {
		applies := q.Owner == share || q.Owner == acts.Local && strings.HasPrefix(share, acts.Local)
		if applies && q.UsedBytes >= q.MaxBytes {
			return fmt.Errorf("%w: the limit is %d MiB; close finished cases, and suppress a noisy rule instead of marking its alerts",
				ErrQuotaExceeded, q.MaxBytes>>20)
		}
	}
	return err
}

func isNearlyFull(q acts.Quota) bool { return limits.NearlyFull(int64(q.UsedBytes), int64(q.MaxBytes)) }

// CheckQuotas describes each quota that is nearly full, and the loss of history. needsAttention is false if that loss
// is in the past.
func (l *Log) CheckQuotas() (problems []string, needsAttention bool) {
	lasting, lastingErr := l.Lasting.Quotas()
	history, historyErr := l.History.Expiring.Quotas()
	var shares []acts.Quota
	indexErr := l.readIndex(func(ix *copyIndex) {
		for _, share := range slices.Sorted(maps.Keys(ix.usedBytes)) {
			site := strings.TrimPrefix(share, acts.Local)
			shares = append(shares, acts.Quota{Owner: site, UsedBytes: ix.usedBytes[share], MaxBytes: l.shareLimit()})
		}
	})
	if errors.Join(lastingErr, historyErr, indexErr) != nil {
		return nil, false // an unreadable ledger is reported elsewhere
	}
	describe := func(format string, quotas []acts.Quota) {
		for _, q := range quotas {
			if q.Owner == acts.Local {
				q.Owner = l.Lasting.Site.String()
			}
			if isNearlyFull(q) {
				problems = append(problems, fmt.Sprintf(format, q.Owner, 100*q.UsedBytes/q.MaxBytes, q.MaxBytes>>20))
			}
		}
	}
	describe("cases and standing decisions from %s use %d%% of %d MiB, beyond which new ones are refused", lasting)
	describe("decisions on hosts from %s use %d%% of %d MiB, beyond which new ones are refused", shares)
	describe("the triage history from %s uses %d%% of %d MiB, beyond which the oldest is evicted", history)
	needsAttention = len(problems) > 0
	if dropped := l.History.Expiring.Dropped(); dropped > 0 {
		problems = append(problems, fmt.Sprintf("%d records of the triage history were evicted from the ledger", dropped))
	}
	return problems, needsAttention
}
