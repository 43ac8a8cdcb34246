package cases

import (
	"context"
	"time"

	"fengsui/gmcrypto/identity"
)

// What one county may have in one case. Its own site refuses more, and no other counts more.
const (
	costlyEventsMax = 500    // of each costly sort
	eventsMax       = 30_000 // of all others: as many as the log takes under three topics
)

// What one unit may have, so that it leaves room for the staff and for other units.
const (
	unitCostlyEventsMax = 50 // in one case; all units together have half of costlyEventsMax
	unitEventsMax       = 200
	unitFilesMax        = 20
	unitUnverifiedMax   = 10      // incidents, each of which has called the officer on duty
	unitEventBytesMax   = 8 << 20 // in the ledger
	unitFileBytesMax    = 128 << 20
)

// quotaKey names events that are counted together.
type quotaKey struct {
	county   identity.Site
	category string
}

// quotaOf sets apart the events that take time by their square.
func (c *caseState) quotaOf(origin identity.Site, e *event) (s quotaKey, limit int) {
	switch county := origin[:6]; {
	case c.isEvaluated(e) && e.What != Recorded:
		return quotaKey{county, "played"}, costlyEventsMax
	case oneOf(e.What, DocumentApproved, PublicCleared, Corrected, TaskAdded, MemberJoined, MemberLeft, Reminded, VulnerabilityAdded, AttackersNamed):
		return quotaKey{county, e.What}, costlyEventsMax
	default:
		return quotaKey{county: county}, eventsMax
	}
}

// refuseExcess never refuses a confirmation of a unit, of which there is one for each person and announcement.
func (c *caseState) refuseExcess(e *event) *Refusal {
	placed := *e
	placed.act.Origin = c.here
	if s, limit := c.quotaOf(c.here, &placed); c.shares[s] >= limit {
		return refusal("本级在这件事里的记录已到上限", "this site has entered as many events as a case takes")
	}
	if e.Unit == "" || e.What == confirmed {
		return nil
	}
	ofUnits := func(o *event) bool { return o.Unit != "" && o.origin() == c.here }
	own := func(o *event) bool { return ofUnits(o) && o.Unit == e.Unit }
	countEvaluated := func(whose func(*event) bool) int {
		return c.count(func(o *event) bool { return whose(o) && c.isEvaluated(o) })
	}
	if c.count(own) >= unitEventsMax || c.isEvaluated(&placed) && (countEvaluated(own) >= unitCostlyEventsMax || countEvaluated(ofUnits) >= costlyEventsMax/2) {
		return refusal("单位在这件事里的记录已到上限，请电话联系运营中心", "the unit has entered as many events as a case takes: telephone the centre")
	}
	return nil
}

func (c *caseState) count(fits func(*event) bool) (n int) {
	for _, e := range c.events {
		if fits(e) {
			n++
		}
	}
	return n
}

// storageUsage is what a unit has in the ledger, in bytes.
type storageUsage struct{ events, files int64 }

// addUsage adds an event to its unit's weight, or with -1 takes it away.
func (i *index) addUsage(e *event, sign int64) {
	if e.usage != (storageUsage{}) {
		w := i.unitUsage[e.Unit]
		i.unitUsage[e.Unit] = storageUsage{w.events + sign*e.usage.events, w.files + sign*e.usage.files}
	}
}

// checkStorageQuota refuses a change by a unit that has had its share of the ledger.
func (e *Engine) checkStorageQuota(ctx context.Context, ch *change) error {
	for _, ev := range ch.added {
		if ev.Unit == "" || ev.What == confirmed {
			continue
		}
		var w storageUsage
		if err := e.withIndex(ctx, func(x *index) { w = x.unitUsage[ev.Unit] }); err != nil {
			return err
		}
		if w.events >= unitEventBytesMax || ev.File != nil && ev.File.Here && w.files >= unitFileBytesMax {
			return refusal("单位的存储份额已用完，办结归档后恢复，请电话联系运营中心", "the unit has used its share until its cases are archived: telephone the centre")
		}
	}
	return nil
}

// checkUnverified refuses one more incident of a unit while many of its own wait for the staff.
func (e *Engine) checkUnverified(ctx context.Context, who Caller) error {
	if who.Staff {
		return nil
	}
	waiting := 0
	err := e.Each(ctx, who, Filter{Kind: KindIncident, State: "open"}, func(r *Row) bool {
		if r.Source == "unit" && r.Answered.IsZero() {
			waiting++
		}
		return true
	})
	if waiting >= unitUnverifiedMax {
		return refusal("已有多起事件等待核实，请补充到其中，或电话联系运营中心", "many incidents of the unit wait to be verified: add to one of them, or telephone the centre")
	}
	return err
}

// A county's cases get 300 receipts and notices at once, and then as many an hour: they take this site's room in the ledger, and its people's attention.
const (
	jobInterval    = 12 * time.Second
	jobBurstWindow = time.Hour
)

// jobLimiter holds for each county below until when its chores are paid for. Only Run uses it.
type jobLimiter map[identity.Site]time.Time

// wait is positive while a site's chores are put off.
func (l jobLimiter) wait(site identity.Site) time.Duration {
	return time.Until(l[site[:6]].Add(-jobBurstWindow))
}

func (l jobLimiter) charge(site identity.Site, jobs int) {
	l[site[:6]] = latest(l[site[:6]], time.Now()).Add(time.Duration(jobs) * jobInterval)
}
