package cases

import (
	"context"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// These quotas limit the events that the sites of one county (the lowest tier of government) may add to one case.
// Beyond a quota, the county's own site refuses further events, and other sites ignore them. Costly events are those
// whose processing time is quadratic in their number.
const (
	costlyEventsMax = 500 // per category of costly events
	// eventsMax limits all other events. The replicated log holds 10,000 events of a site per case and topic. A case
	// uses three topics: for events that stay at the site, that go up the tree, and that go down.
	eventsMax = 30_000
)

// These quotas limit one unit, which is an organisation that the site looks after. They leave capacity for the site's
// own staff and for other units. The first three apply per case, and the others to all of the unit's cases together.
const (
	unitCostlyEventsMax = 50 // all units together may use half of costlyEventsMax
	unitEventsMax       = 200
	unitFilesMax        = 20
	unitUnverifiedMax   = 10      // incidents that await verification; each has alerted the officer on duty
	unitEventBytesMax   = 8 << 20 // in the ledger, the site's replicated database
	unitFileBytesMax    = 128 << 20
)

// quotaKey identifies the events that count against one quota.
type quotaKey struct {
	county   identity.Site
	category string
}

// quotaOf returns the quota that an event counts against, and its limit. Events whose processing time is quadratic have
// smaller quotas of their own.
func (c *caseState) quotaOf(origin identity.Site, e *event) (key quotaKey, limit int) {
	// The first six digits of a site code identify its county.
	//
	// All events that the rules of the emergency plan evaluate share one category, whose key is "played". The exception
	// is entries in registers, the lists of records that the plan requires. Each other costly kind of event has a
	// category of its own. All remaining events share the empty category.
	switch county := origin[:6]; {
	case c.isEvaluated(e) && e.What != RegisterEntryAdded:
		return quotaKey{county: county, category: "played"}, costlyEventsMax
	case oneOf(e.What, DocumentApproved, PublicCleared, Corrected, TaskAdded, MemberJoined, MemberLeft, Reminded,
		VulnerabilityAdded, AttackersNamed, Waived):
		return quotaKey{county: county, category: e.What}, costlyEventsMax
	default:
		return quotaKey{county: county}, eventsMax
	}
}

// refuseExcess refuses an event that exceeds a quota. A confirmation, by which a person acknowledges an announcement,
// is exempt from the quotas of units, because there is only one per person and announcement.
func (c *caseState) refuseExcess(e *event) *Refusal {
	// An event's quota depends on the site that it originates from. That origin is set only when the event is stored,
	// so check a copy of e whose origin is this site.
	withOrigin := *e
	withOrigin.act.Origin = c.localSite
	if key, limit := c.quotaOf(c.localSite, &withOrigin); c.quotaUsed[key] >= limit {
		return refusal("本级在这件事里的记录已到上限", "this site has entered as many events as a case takes")
	}
	if e.Unit == "" || e.What == confirmed {
		return nil
	}
	byAnyUnit := func(stored *event) bool { return stored.Unit != "" && stored.origin() == c.localSite }
	byThisUnit := func(stored *event) bool { return byAnyUnit(stored) && stored.Unit == e.Unit }
	countEvaluated := func(match func(*event) bool) int {
		return c.count(func(stored *event) bool { return match(stored) && c.isEvaluated(stored) })
	}
	exceeded := c.count(byThisUnit) >= unitEventsMax
	if !exceeded && c.isEvaluated(&withOrigin) {
		exceeded = countEvaluated(byThisUnit) >= unitCostlyEventsMax || countEvaluated(byAnyUnit) >= costlyEventsMax/2
	}
	if exceeded {
		return refusal("单位在这件事里的记录已到上限，请电话联系运营中心",
			"the unit has entered as many events as a case takes: telephone the centre")
	}
	return nil
}

func (c *caseState) count(match func(*event) bool) (n int) {
	for _, e := range c.events {
		if match(e) {
			n++
		}
	}
	return n
}

// storageUsage is the number of bytes that a unit has in the ledger.
type storageUsage struct{ events, files int64 }

// addUsage adds an event to its unit's usage, or subtracts it if sign is -1.
func (i *index) addUsage(e *event, sign int64) {
	if e.usage != (storageUsage{}) {
		usage := i.unitUsage[e.Unit]
		usage.events += sign * e.usage.events
		usage.files += sign * e.usage.files
		i.unitUsage[e.Unit] = usage
	}
}

// checkStorageQuota refuses a change by a unit that has used up its quota in the ledger.
func (e *Engine) checkStorageQuota(ctx context.Context, ch *change) error {
	for _, ev := range ch.added {
		if ev.Unit == "" || ev.What == confirmed {
			continue
		}
		var usage storageUsage
		if err := e.withIndex(ctx, func(i *index) { usage = i.unitUsage[ev.Unit] }); err != nil {
			return err
		}
		storesFile := ev.File != nil && ev.File.StoredHere
		if usage.events >= unitEventBytesMax || (storesFile && usage.files >= unitFileBytesMax) {
			return refusal("单位的存储份额已用完，办结归档后恢复，请电话联系运营中心",
				"the unit has used its share until its cases are archived: telephone the centre")
		}
	}
	return nil
}

// checkUnverifiedQuota refuses a unit's new incident while too many of its incidents await verification by the staff.
func (e *Engine) checkUnverifiedQuota(ctx context.Context, who Caller) error {
	if who.Staff {
		return nil
	}
	waiting := 0
	err := e.Each(ctx, who, Filter{Kind: KindIncident, State: "open"}, func(r *Row) bool {
		// For an incident that a unit has reported, Answered is the time at which the staff verified it.
		if r.Source == "unit" && r.Answered.IsZero() {
			waiting++
		}
		return true
	})
	if waiting >= unitUnverifiedMax {
		return refusal("已有多起事件等待核实，请补充到其中，或电话联系运营中心",
			"many incidents of the unit wait to be verified: add to one of them, or telephone the centre")
	}
	return err
}

// A job is an automatic action for a case, such as recording a receipt or sending a notice. Jobs are limited because
// they use this site's ledger space and the attention of its staff. The cases of one county may cause one job per
// jobInterval, which is 300 an hour. Up to jobBurstWindow of that allowance, again 300 jobs, may be used at once.
const (
	jobInterval    = 12 * time.Second
	jobBurstWindow = time.Hour
)

// jobLimiter rate-limits the jobs of each county below this site. It maps a county to the time at which its allowance
// is full again. Each job moves that time jobInterval further into the future. Jobs are deferred while the time is more
// than jobBurstWindow ahead. Only Engine.Run uses the limiter, so it needs no lock.
type jobLimiter map[identity.Site]time.Time

// delay returns how long the jobs of a site's county must still wait. A zero or negative result means that they may run
// now.
func (l jobLimiter) delay(site identity.Site) time.Duration {
	county := site[:6]
	return time.Until(l[county].Add(-jobBurstWindow))
}

// charge deducts jobs from the allowance of a site's county.
func (l jobLimiter) charge(site identity.Site, jobs int) {
	county := site[:6]
	l[county] = timeutil.Later(l[county], time.Now()).Add(time.Duration(jobs) * jobInterval)
}
