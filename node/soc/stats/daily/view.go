package daily

import (
	"context"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
)

// maxClockLead is how long before its own time an alert is expected to arrive at most.
const maxClockLead = time.Hour

// View holds the stored totals together with newer alerts and decisions. It is not safe for concurrent use.
type View struct {
	// CacheBytes is the memory that EachAttack may use to spare later calls the reading.
	CacheBytes int

	cfg      *Config
	store    *store
	unsaved  *unsavedAlerts
	progress progress
	tallies  map[SiteDay]*tally // the days that differ from the stored ones
	attacks  map[dayPart][]byte
}

// Selection selects the days from that of From up to Until, at the sites that Covers accepts.
type Selection struct {
	From, Until time.Time
	Covers      func(identity.Site) bool
}

// dayPart is a site's day up to a time of that day.
type dayPart struct {
	SiteDay
	before time.Duration
}

// catchUp reads a portion of the new alerts, all new decisions and, if readsBack is set, a portion of the past.
func (v *View) catchUp(ctx context.Context, readsBack bool) error {
	p := &v.progress
	run, err := v.unsaved.readFrom(ctx, v.cfg.Ledger, p.Next.Alerts, v.cfg.AlertsPerPass)
	if err != nil {
		return err
	}
	// After a rewind, the alerts that have been deleted or damaged since they were counted are no loss.
	run.Gaps = slices.DeleteFunc(run.Gaps, func(gap records.Gap) bool {
		return (gap.Site == "" || gap.Cause == records.Deleted) && !gap.To.After(p.ReadUntil)
	})
	if err := v.addAlerts(&run); err != nil {
		return err
	}
	p.Next.Alerts = run.Next
	p.ReadUntil = timeutil.Later(p.ReadUntil, run.Received)
	p.HasBacklog = !run.IsLast
	if readsBack && !p.HasBacklog {
		if err := v.readBack(ctx); err != nil {
			return err
		}
	}
	if err := v.readDecisions(); err != nil {
		return err
	}
	for _, t := range v.tallies {
		if err := t.updateHandling(v.cfg.Decisions); err != nil {
			return err
		}
	}
	return nil
}

func (v *View) readBack(ctx context.Context) error {
	p := &v.progress
	past := alertRun{Portion: records.Portion{Next: p.Oldest}}
	if err := past.extend(ctx, v.cfg.Ledger, true /* backward */, v.cfg.AlertsPerPass); err != nil {
		return err
	}
	p.Oldest = past.Next
	p.CountedFrom = max(DayOf(past.Received.Add(maxClockLead))+1, 1)
	if past.IsLast {
		p.CountedFrom = 0
	}
	return v.addAlerts(&past)
}

// addAlerts counts alerts and their groups.
func (v *View) addAlerts(run *alertRun) error {
	v.progress.addLosses(run.Gaps)
	indexes := map[SiteDay]groupIndex{}
	for a := range run.eachAlert {
		key := SiteDay{Site: a.site, Day: a.groupDay}
		if indexes[key] == nil {
			indexes[key] = groupIndex{}
		}
		indexes[key][a.group.digest] = notStored
	}
	for key, index := range indexes {
		t, err := v.openTally(key, len(index))
		if err != nil {
			return err
		}
		t.locateGroups(index)
	}
	for a := range run.eachAlert {
		t, err := v.openTally(SiteDay{Site: a.site, Day: a.day}, 0)
		if err != nil {
			return err
		}
		isNew := t.admitAlert(a)
		if isNew {
			t.countAlert(a)
		}
		if a.groupDay != a.day {
			t = v.tallies[SiteDay{Site: a.site, Day: a.groupDay}]
			isNew = t.admitAlert(a)
		}
		if isNew {
			t.groupAlert(a, indexes[t.SiteDay])
		}
	}
	return nil
}

// openTally returns a day for changing it. If that has to be loaded, it gets space for spare further groups.
func (v *View) openTally(key SiteDay, spare int) (*tally, error) {
	if t := v.tallies[key]; t != nil {
		return t, nil
	}
	t, err := v.store.loadTally(key, spare)
	if err != nil {
		return nil, err
	}
	t.buildIndexes()
	v.tallies[key] = t
	v.progress.addSite(key.Site)
	return t, nil
}

// readDecisions marks the groups that have new acts. A group that is counted later reads its acts then.
func (v *View) readDecisions() (err error) {
	p := &v.progress
	changed := map[SiteDay]map[triage.Digest]bool{}
	p.Next.Decisions, err = v.cfg.Decisions.FollowHandling(p.Next.Decisions, func(id triage.ID, day time.Time) {
		key := SiteDay{Site: id.Site(), Day: DayOf(day)}
		_, isKnownSite := slices.BinarySearch(p.Sites, key.Site)
		_, hasGroups := p.GroupBytes[key.Day]
		if digest, isValid := id.ParseDigest(); isValid && isKnownSite && hasGroups {
			if changed[key] == nil {
				changed[key] = map[triage.Digest]bool{}
			}
			changed[key][digest] = true
		}
	})
	if err != nil {
		return err
	}
	for key, digests := range changed {
		t, err := v.openTally(key, 0)
		if err != nil {
			return err
		}
		for i := range t.groups {
			if digests[t.groups[i].digest] {
				t.groups[i].isOutdated = true
			}
		}
	}
	return nil
}

// FindFirstCountedDay returns the day from which all alerts have been read. A backlog may hold alerts of any day.
func (v *View) FindFirstCountedDay() Day {
	if v.progress.HasBacklog {
		return DayOf(time.Now()) + 1
	}
	return v.progress.CountedFrom
}

// ListLosses returns the days whose totals lack alerts for good, or have expired.
func (v *View) ListLosses() []Loss {
	return append([]Loss{{Last: DayOf(time.Now().Add(-Retention))}}, v.progress.Losses...)
}

// eachDay goes through one site after the other, which keeps the caller's table of a site's hosts in the CPU's cache.
func (v *View) eachDay(ctx context.Context, s Selection, visit func(dayPart) error) error {
	for _, site := range v.progress.Sites {
		if !s.Covers(site) {
			continue
		}
		for day := DayOf(s.From); day.Start().Before(s.Until) && ctx.Err() == nil; day++ {
			if err := visit(dayPart{SiteDay{Site: site, Day: day}, min(s.Until.Sub(day.Start()), wholeDay)}); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// findTally returns nil if the stored totals and attacks answer for the part.
func (v *View) findTally(part dayPart) (*tally, error) {
	if t := v.tallies[part.SiteDay]; t != nil || part.before == wholeDay {
		return t, nil
	}
	return v.store.loadTally(part.SiteDay, 0)
}

// EachTotals visits the days that have alerts. Until cuts the groups of the last day, but not its counts of alerts.
func (v *View) EachTotals(ctx context.Context, s Selection, visit func(SiteDay, *Totals)) error {
	return v.eachDay(ctx, s, func(part dayPart) error {
		t, err := v.findTally(part)
		if err != nil {
			return err
		}
		var totals *Totals
		if t == nil {
			totals, err = v.store.loadTotals(part.SiteDay)
		} else {
			totals = t.sumUp(part.before)
			totals.HasInexactGroups = totals.HasInexactGroups || part.before < wholeDay && t.hasDroppedGroups()
		}
		if totals != nil && len(totals.streams) > 0 {
			visit(part.SiteDay, totals)
		}
		return err
	})
}

// EachAttack visits the attacks that are still kept. A day has all if they are as many as Totals.CountAttacks says.
// The attacks of one site come together. The Attack is valid only until visit returns.
func (v *View) EachAttack(ctx context.Context, s Selection, visit func(SiteDay, *Attack)) error {
	// Reading takes about as long as counting, so it runs ahead in another goroutine.
	const maxDaysAhead = 4
	type encodedDay struct {
		key  SiteDay
		data []byte
	}
	days := make(chan encodedDay, maxDaysAhead)
	var readErr error
	var reader task.Group
	defer reader.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reader.Go(func() {
		defer close(days)
		readErr = v.eachDay(ctx, s, func(part dayPart) error {
			data, err := v.readAttacks(part)
			select {
			case days <- encodedDay{part.SiteDay, data}:
			case <-ctx.Done():
			}
			return err
		})
	})
	for day := range days {
		if err := decodeAttacks(day.data, func(a *Attack) { visit(day.key, a) }); err != nil {
			return err
		}
	}
	return readErr
}

func (v *View) readAttacks(part dayPart) ([]byte, error) {
	if data := v.attacks[part]; data != nil {
		return data, nil
	}
	t, err := v.findTally(part)
	if err != nil {
		return nil, err
	}
	var data []byte
	if t == nil {
		data, err = v.store.readValue(attacksValue, part.SiteDay)
	} else {
		data = t.encodeAttacks(part.before, part.Site == v.store.site)
	}
	if data != nil && cap(data) <= v.CacheBytes {
		v.CacheBytes -= cap(data)
		v.attacks[part] = data
	}
	return data, err
}
