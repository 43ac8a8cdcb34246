package evidence

// quota limits the use of one resource. There is a quota for the evidence files that are still collecting packets, one
// for the files that end with the alert's packet, and one for the write queue.
//
// Up to its limit, a quota admits every request. Above the limit is a reserve that a flood cannot use, because it is
// only for rules and sources with low usage. The reserve is an eighth of the limit for alerts of level Low, and grows
// by another eighth for each more severe level.
type quota struct {
	limit, used  int64
	usedByHolder map[holder]int64
}

func newQuota(limit int64) quota { return quota{limit: limit, usedByHolder: map[holder]int64{}} }

// admits reports whether the quota allows a request of the given cost. o describes the alert: its level, rule and
// source.
func (q *quota) admits(o origin, cost int64) bool {
	if q.used+cost <= q.limit {
		return true
	}
	// The reserve is only for a known level, and for a rule and a source that each use less than 1/32 of the limit.
	smallUsage := max(q.limit/32, 1)
	if o.level == 0 || q.usedByHolder[o.ruleHolder()] >= smallUsage || q.usedByHolder[o.sourceHolder()] >= smallUsage {
		return false
	}
	eighths := int64(Low + 1 - o.level.effective()) // from 1 for Low to 4 for Critical
	reserve := eighths * max(q.limit/8, 1)
	return q.used < q.limit+reserve
}

// add charges cost to the quota, and to the alert's two holders: its rule and its source. A holder with a zero hash is
// unknown, and is not charged. A negative cost releases usage.
func (q *quota) add(o origin, cost int64) {
	q.used += cost
	for _, h := range [...]holder{o.ruleHolder(), o.sourceHolder()} {
		if h.hash == 0 {
			continue
		}
		q.usedByHolder[h] += cost
		if q.usedByHolder[h] <= 0 {
			delete(q.usedByHolder, h)
		}
	}
}
