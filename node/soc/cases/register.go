package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// registerOf returns the emergency plan's definition of a register, or nil if there is none. A register is a list of
// records that a site must keep. Its records are stored as the events of a case.
func registerOf(p *plan.Plan, id string) *plan.RecordList {
	for i := range p.Registers {
		if p.Registers[i].ID == id {
			return &p.Registers[i]
		}
	}
	return nil
}

// mayAccess reports whether the caller may read and write a register. Staff, who work at the site's centre, always may.
// A user of a unit (a supervised organization) may under two conditions. The register must have fields that units can
// write, which register.Units lists. It must also not be tied to a period.
//
// A period is a case that represents a time of heightened protection or an exercise. register.During names the kind of
// period in which the register is kept, or is empty.
func mayAccess(who Caller, register *plan.RecordList) bool {
	if who.Staff {
		return true
	}
	return len(who.Units) > 0 && len(register.Units) > 0 && register.During == ""
}

// loadRegister returns the case that holds a site's register. If the register is tied to a period and such a period is
// in force, that is the period's case. Otherwise it is a dedicated case, which is first stored together with the
// register's first record.
func (e *Engine) loadRegister(ctx context.Context, who Caller, site identity.Site, id string) (*caseState, error) {
	edition := e.Plans.InForce()
	site = cmp.Or(site, e.Log.Site)
	r := registerOf(edition.Plan, id)
	_, siteErr := identity.ParseSite(site.String())
	switch {
	case !who.Staff && (r == nil || !mayAccess(who, r) || site != e.Log.Site):
		return nil, staffOnly()
	case siteErr != nil || !e.Lineage.Contains(e.Log.Site, site):
		return nil, invalidf("%q is not %s or a site below it", site, e.Log.Site)
	case r == nil:
		return nil, fmt.Errorf("%w: the plan has no register %q", ErrUnknown, id)
	}
	// This is the number of the register's dedicated case. It is replaced if a period of the right kind has begun at
	// the site.
	number := fmt.Sprintf("%s-register-%s", site, id)
	if r.During != "" {
		if err := e.Each(ctx, who, Filter{Kind: KindPeriod, State: "open"}, func(period *Row) bool {
			coversSite := period.Mode == r.During && e.Lineage.Contains(period.Site, site)
			if coversSite && !period.From.After(time.Now()) {
				number = period.Number
			}
			// Stop at the first matching period.
			return number != period.Number
		}); err != nil {
			return nil, err
		}
	}
	// Load the case with staff rights, whoever the caller is. The methods Register and Record restrict a unit's user
	// to the unit's own records.
	c, err := e.load(ctx, Caller{Staff: true}, number)
	if errors.Is(err, ErrUnknown) {
		// The register has no record yet, so build an empty case under the edition (version) of the plan that is in
		// force.
		return e.newCaseState(number, &caseHeader{
			Kind:     KindRegister,
			Site:     site,
			Plan:     edition.Digest,
			Opened:   time.Now(),
			Title:    r.What.ZH,
			Register: id,
		}, edition, nil), nil
	}
	return c, err
}

// Registers lists the registers of a site ("" for this one) without their records. A unit's user gets only those that
// are open to units.
func (e *Engine) Registers(ctx context.Context, who Caller, site identity.Site) ([]RecordList, error) {
	list := []RecordList{}
	for _, r := range e.Plans.InForce().Registers {
		if !mayAccess(who, &r) {
			continue
		}
		c, err := e.loadRegister(ctx, who, site, r.ID)
		if err != nil {
			return nil, err
		}
		list = append(list, c.showRegister(who, cmp.Or(site, c.localSite), r.ID))
	}
	return list, nil
}

var cycleNames = map[plan.Period]Word{
	plan.EachDay:   {"每日", "daily"},
	plan.EachMonth: {"每月", "monthly"},
	plan.EachYear:  {"每年", "yearly"},
}

// showRegister returns a register without its records.
func (c *caseState) showRegister(who Caller, site identity.Site, id string) RecordList {
	r := cmp.Or(registerOf(c.plan, id), &plan.RecordList{})
	out := RecordList{
		ID:     id,
		What:   Word(r.What),
		Fields: r.Fields,
		Cycle:  cycleNames[r.Each],
		Clause: r.Clause,
		Count:  len(c.recordsFor(who, site, id)),
	}
	// A register is due either once in each calendar day, month or year (r.Each), or at an interval after its last
	// update (r.Every).
	if !r.Every.IsZero() {
		out.Cycle = localizeCycle(c.plan, r.Every)
	}
	// A clock tracks one deadline. List the open clocks of the register and of the records that the caller may read. A
	// case that spans several sites computes the clocks of only one of them, its acting site, so no clocks are listed
	// for any other site.
	for _, deadlineClock := range c.allDeadlines() {
		isRegisterDeadline := who.Staff && deadlineClock.ID == id
		isRecordDeadline := deadlineClock.record != nil && mayRead(who, deadlineClock.record)
		if deadlineClock.isOpen() && c.actingSite() == site && (isRegisterDeadline || isRecordDeadline) {
			out.Clocks = append(out.Clocks, c.showClock(who, deadlineClock))
		}
	}
	return out
}

// Register returns a register with its records.
func (e *Engine) Register(ctx context.Context, who Caller, site identity.Site, id string) (RecordList, error) {
	c, err := e.loadRegister(ctx, who, site, id)
	if err != nil {
		return RecordList{}, err
	}
	site = cmp.Or(site, c.localSite)
	r := cmp.Or(registerOf(c.plan, id), &plan.RecordList{ID: id})
	units := c.directory.Units(site)
	out := c.showRegister(who, site, id)
	out.Records = c.showRecords(r, site, who, units)
	out.Approval = r.Approval
	if r.Approval && who.Staff && site == c.localSite {
		hasApprover, err := c.hasOtherApprover(who, "")
		if err != nil {
			return RecordList{}, err
		}
		out.MayRecordApproval = !hasApprover
	}
	// Each of r.Sums defines a summary, which groups the records by one field and counts each group.
	if who.Staff {
		for _, s := range r.Sums {
			out.Sums = append(out.Sums, summarizeRecords(r, s, out.Records, units))
		}
	}
	if who.Staff {
		out.Case = c.number
		c.addFiles(who, out.Records)
		if err := e.addTickets(ctx, c, out.Records); err != nil {
			return RecordList{}, err
		}
	}
	if site != c.localSite {
		return out, nil
	}
	if who.Staff {
		if err := e.addObservations(r, out.Records); err != nil {
			return RecordList{}, err
		}
	}
	// In this register, each record files (officially submits) the emergency plan. The record's Header is a case header
	// that holds the digest of that plan. Corrections of earlier records are ignored. Unfiled means that the plan in
	// force is not the one filed last.
	if r.FilesPlan {
		newest := c.lastMatching(func(record *event) bool {
			return record.What == RegisterEntryAdded && record.Header != nil && record.Attrs["replaces"] == ""
		})
		out.Unfiled = newest == nil || newest.Header.Plan != c.edition.Digest
	}
	// Columns describes the fields that the caller may fill in, with the values to choose from.
	out.Columns, err = e.columnsOf(ctx, who, r, units)
	return out, err
}

func mayRead(who Caller, record *event) bool {
	return who.Staff || oneOf(record.Attrs["unit"], who.Units...)
}

func (c *caseState) recordsFor(who Caller, site identity.Site, id string) []*event {
	return slices.DeleteFunc(c.records(site), func(e *event) bool {
		return e.Attrs["register"] != id || !mayRead(who, e)
	})
}

// showRecords returns the records that the caller may read, the newest first.
func (c *caseState) showRecords(r *plan.RecordList, site identity.Site, who Caller, units []Unit) (list []Record) {
	for _, e := range slices.Backward(c.recordsFor(who, site, r.ID)) {
		list = append(list, c.showRecord(r, e, units))
	}
	return list
}

// records returns the current records that belong to a site. A record is corrected by a new one, whose attribute
// "replaces" names the old one.
func (c *caseState) records(site identity.Site) []*event {
	all := c.all(RegisterEntryAdded)
	replaced := map[string]bool{}
	for _, e := range all {
		replaced[e.Attrs["replaces"]] = true
	}
	return slices.DeleteFunc(all, func(e *event) bool {
		belongsToSite := e.act.Case.Home == site
		return !belongsToSite || replaced[e.id()]
	})
}

// Record adds a record to a register of this site.
func (e *Engine) Record(ctx context.Context, who Caller, id string, in Entry) (RecordList, error) {
	attrs := map[string]string{}
	maps.Copy(attrs, in.Attrs)
	// in.By normally names the role that acted, but may name a unit instead. The record then belongs to that unit.
	if unit, ok := findUnit(e.Directory.Units(e.Log.Site), in.By); ok {
		attrs["unit"] = unit.ID
		in.By = ""
	}
	in.What = RegisterEntryAdded
	in.Attrs = attrs
	attrs["register"] = id
	if err := e.write(ctx, RegisterEntryAdded, func() (*change, error) {
		c, err := e.loadRegister(ctx, who, "", id)
		if err != nil {
			return nil, err
		}
		ev, err := e.admitRecord(ctx, c, who, in)
		if err != nil {
			return nil, err
		}
		pending := &change{caseState: c}
		// The first record also opens the register's case.
		if len(c.allEvents) == 0 {
			pending.add(&event{What: opened})
		}
		pending.add(ev)
		return pending, nil
	}); err != nil {
		return RecordList{}, err
	}
	return e.Register(ctx, who, "", id)
}

// admitRecord validates a user's request to add a record, and returns the event to store.
func (e *Engine) admitRecord(ctx context.Context, c *caseState, who Caller, in Entry) (ev *event, err error) {
	r := cmp.Or(registerOf(c.plan, in.Attrs["register"]), &plan.RecordList{})
	if who.Staff {
		ev, err = c.admit(who, in)
	} else {
		ev, err = c.admitUnitRecord(r, who, in)
	}
	if err != nil {
		return nil, err
	}
	if err := e.checkRecord(ctx, c, ev); err != nil {
		return nil, err
	}
	// A correction keeps the tickets of the record, unless staff name others or none. An approval always keeps them.
	_, namesTickets := in.Attrs[AttrTickets]
	keepsTickets := !namesTickets || !who.Staff
	if old := c.byID[in.Attrs["replaces"]]; old != nil && keepsTickets && old.Attrs[AttrTickets] != "" {
		ev.setAttr(AttrTickets, old.Attrs[AttrTickets])
	}
	return ev, e.fillFromObservations(r, ev)
}

// checkRecord refuses a record that is empty, holds an impossible value, or refers to something that does not exist.
// It is not part of admit, which also tries the unfilled records that a view offers.
func (e *Engine) checkRecord(ctx context.Context, c *caseState, record *event) error {
	// An approval copies a record that was accepted before, perhaps by an earlier release.
	if record.Attrs[attrApproves] != "" {
		return nil
	}
	r := cmp.Or(registerOf(c.plan, record.Attrs["register"]), &plan.RecordList{})
	now := c.now.Add(clockSlack).In(c.plan.Zone)
	if err := r.CheckRecord(record.Fields, record.Text, now); err != nil {
		return invalidf("%v", err)
	}
	for _, kind := range []plan.Period{plan.EachDay, plan.EachMonth, plan.EachYear} {
		// The names of periods sort by time, and a longer period's name is a prefix of its first day's.
		if period := record.Attrs[string(kind)]; period > now.Format(time.DateOnly) {
			return invalidf("a record cannot be for %s, which has not begun", period)
		}
	}
	if err := e.checkTickets(ctx, record); err != nil {
		return err
	}
	if err := e.checkIncidentNumber(ctx, record); err != nil {
		return err
	}
	return e.checkReferences(ctx, r, record)
}

// fillRecord validates a record's fields against its register and stores them in e.
func (c *caseState) fillRecord(e *event, fields map[string]string) error {
	r := registerOf(c.plan, e.Attrs["register"])
	switch old := e.Attrs["replaces"]; {
	case r == nil:
		return invalidf("%s keeps no register %q", c.number, e.Attrs["register"])
	case r.During != "" && c.Kind != KindPeriod:
		return &Refusal{
			Message: Word{"现在不在这个时期", "no such period is in force"},
			Needs:   c.localize("mode", r.During),
			Clause:  r.Clause,
		}
	case e.hasForm():
		return invalidf("a record takes no form")
	case old != "" && (c.byID[old] == nil || c.byID[old].origin() != c.localSite):
		return invalidf("this site has made no record %q", old)
	}
	// r.Expires names the field that holds the record's expiry date. Convert that date, as the user typed it, to its
	// stored form.
	if typed := fields[r.Expires]; typed != "" {
		fields = maps.Clone(fields)
		fields[r.Expires] = storedDate(strings.TrimSpace(typed), c.plan.Zone)
	}
	if _, ok := parseDueTime(fields[r.Expires], c.plan.Zone); !ok && fields[r.Expires] != "" {
		return refusal(r.Expires+"要写成 2027-03-31 的样子，没有就空着", r.Expires+" takes a day such as 2027-03-31, or nothing")
	}
	// r.From lists the roles that must keep the register, and e.By is the role that made the record. A record without a
	// role would count for all of them, so attribute it to the first.
	if e.By == "" && c.Kind == KindRegister {
		e.By = cmp.Or(r.From...)
	}
	if err := checkFields(fields, r.Fields); err != nil {
		return err
	}
	e.Fields = fields
	// A record that files the plan carries a case header, which identifies the plan in force.
	if r.FilesPlan && c.Kind == KindRegister {
		e.Header = c.filingHead()
		if old := c.byID[e.Attrs["replaces"]]; old != nil { // a correction changes the text, not the filed plan
			e.Header = old.Header
		}
	}
	return c.applyRules(r, e)
}

// dateField is the field that says on which day the subject of a record, such as a meeting, took place.
const dateField = "日期"

// recordTime returns the time from which a register's interval counts: the date in the newest version of a record, or
// else the time at which the record was entered.
func (c *caseState) recordTime(r *plan.RecordList, first *event) time.Time {
	if r.Every.IsZero() || !slices.Contains(r.Past, dateField) {
		return first.At
	}
	newest := first
	for _, e := range c.events {
		if e.What == RegisterEntryAdded && e.Attrs["replaces"] == newest.id() {
			newest = e
		}
	}
	date, ok := parseDueTime(storedDate(newest.Fields[dateField], c.plan.Zone), c.plan.Zone)
	if !ok || !isPlausibleTime(date.At) {
		return first.At
	}
	return timeutil.Earlier(date.At, first.At)
}

// maxExpiryNotice limits how early people are reminded that a record expires. A reminder normally comes when half of
// the time is left, which for a certificate would be years too early.
const maxExpiryNotice = 30 * 24 * time.Hour

// recordName returns a name for a record: the value of its first field, cut to 40 characters.
func recordName(r *plan.RecordList, e *event) string {
	firstField := cmp.Or(r.Fields...)
	return fmt.Sprintf("%.40s", e.Fields[firstField])
}

// expiry returns when a record expires, or zero if it does not. Without an expiry date, a record is valid for r.Lasts
// after its last change.
func (c *caseState) expiry(r *plan.RecordList, e *event) plan.Due {
	if due, ok := parseDueTime(e.Fields[r.Expires], c.plan.Zone); ok {
		return due
	}
	return c.calendar.After(e.At.In(c.plan.Zone), r.Lasts)
}

// deadline returns the start and due time of one of a record's deadlines. The deadline counts from the time in the
// field that d.After names. If that field holds no time, it counts from the record's first version, so that correcting
// the record does not extend the deadline. A record of a failed test renews nothing.
func (c *caseState) deadline(r *plan.RecordList, d plan.Deadline, e *event) (start time.Time, due plan.Due) {
	if from, ok := parseDueTime(e.Fields[d.After], c.plan.Zone); ok {
		start = from.At
	} else {
		start = c.firstVersion(e).At.In(c.plan.Zone)
	}
	if d.Fill == "" && hasFailed(r, e) {
		return start, plan.Due{At: start}
	}
	return start, c.calendar.After(start, d.Within)
}

func hasFailed(r *plan.RecordList, record *event) bool {
	return slices.ContainsFunc(r.Columns, func(column plan.Column) bool {
		return column.Kind == plan.ColumnChoice && record.Fields[column.Field] == "失败"
	})
}

func (c *caseState) firstVersion(e *event) *event {
	for old := c.previous(e); old != nil; old = c.previous(e) {
		e = old
	}
	return e
}

// missedDeadline reports whether a record was completed after one of its deadlines. Each deadline's Fill names the
// field that holds the time of completion.
func (c *caseState) missedDeadline(r *plan.RecordList, e *event) bool {
	for _, d := range r.Deadlines {
		if done, ok := parseDueTime(e.Fields[d.Fill], c.plan.Zone); ok {
			if _, due := c.deadline(r, d, e); done.At.After(due.LastInstant()) {
				return true
			}
		}
	}
	return false
}

// recordClocks returns a clock for each record that expires, and for each of a record's open deadlines.
func (c *caseState) recordClocks() (list []clock) {
	if c.Kind != KindRegister {
		return nil
	}
	for _, e := range c.records(c.Site) {
		r := registerOf(c.plan, e.Attrs["register"])
		// r.Settled names the field that marks a record as finished. A finished record has no deadlines.
		if r == nil || e.Fields[r.Settled] != "" {
			continue
		}
		// add appends a clock for this record. suffix distinguishes the IDs of the record's clocks.
		add := func(suffix, name string, start time.Time, due plan.Due) {
			noticePeriod := min(maxExpiryNotice, due.At.Sub(start)/2)
			deadlineClock := c.newClock(eval.Clock{
				ID:         "record." + e.id() + suffix,
				Obligation: plan.Word{ZH: r.What.ZH + "（" + name + "）", EN: r.What.EN + " (" + name + ")"},
				Period:     name,
				Clause:     r.Clause,
				Start:      start,
				Due:        due,
				Remind:     plan.Due{At: due.At.Add(-noticePeriod)},
				// Open lists the receivers to whom a report is still due, and a clock is open while there are any. A
				// record's deadline has no receiver, so an empty name keeps its clock open.
				Open: []string{""},
			})
			deadlineClock.record = e
			list = append(list, deadlineClock)
		}
		if due := c.expiry(r, e); !due.At.IsZero() {
			add("", recordName(r, e), e.At, due)
		}
		for i, d := range r.Deadlines {
			// A deadline is open until the field that d.Fill names has been filled in.
			if e.Fields[d.Fill] == "" {
				start, due := c.deadline(r, d, e)
				add("."+strconv.Itoa(i), recordName(r, e)+" "+cmp.Or(d.Fill, d.After), start, due)
			}
		}
	}
	return list
}

// recordJobs returns the jobs (automatic actions) for a register of this site. They announce the records that await
// approval or came from a unit, and escalate overdue records. A job's key identifies it, so that it is done only once.
func (c *caseState) recordJobs(clocks []clock) (list []job) {
	r := registerOf(c.plan, c.Register)
	if c.Kind != KindRegister || c.Site != c.localSite || r == nil {
		return nil
	}
	for _, e := range c.records(c.localSite) {
		name := "（" + recordName(r, e) + "）"
		// An approval is a new version of the record that has the attribute attrApproves. Only complete records are
		// announced for approval. e.Unit is set if a unit's user made the record.
		awaitsApproval := r.Approval && e.Attrs[attrApproves] == "" && len(missingFields(r, e.Fields)) == 0
		if awaitsApproval {
			list = append(list, job{
				key: "approve/" + e.id(),
				notice: &Notice{
					Title:         Word{r.What.ZH + name + "：等待审批", r.What.EN + ": a record waits for approval"},
					ToDutyOfficer: true,
					Leader:        true, // also notify the person who is the leader on duty
				},
			})
		} else if e.Unit != "" {
			list = append(list, job{
				key: "news/" + e.id(),
				notice: &Notice{
					Title:         Word{r.What.ZH + name + "：单位已提交", r.What.EN + ": a unit has sent a record"},
					ToDutyOfficer: true,
				},
			})
		}
	}
	for _, deadlineClock := range clocks {
		if deadlineClock.record != nil && deadlineClock.isOpen() {
			list = append(list, c.escalationJobs(r, deadlineClock)...)
		}
	}
	return list
}

// escalationJobs returns the jobs that escalate an overdue record. Each of the plan's escalation chains notifies its
// first role when the deadline passes, and the next role after each further interval. The officer on duty is always
// notified too, in order to call the people that the program cannot reach.
func (c *caseState) escalationJobs(r *plan.RecordList, deadlineClock clock) (list []job) {
	for i, chain := range r.Escalate {
		// The first step is taken at the first instant after the deadline.
		at := deadlineClock.Due.Add(time.Nanosecond)
		for step, to := range chain.To {
			n := &Notice{
				Title: Word{
					deadlineClock.What.ZH + "：" + chain.Name + "至" + to,
					deadlineClock.What.EN + ": escalated to " + to,
				},
				ToDutyOfficer: true,
				IsDeadline:    true,
			}
			if role, ok := c.plan.FindContactRole(to); ok {
				n.Roles = []string{role.EN}
			}
			list = append(list, job{
				key: fmt.Sprintf("escalate/%s/%d/%d/%d", c.firstVersion(deadlineClock.record).id(),
					deadlineClock.Due.Unix(), i, step),
				at:     at,
				notice: n,
			})
			// Count the next interval from just before at. A deadline at midnight would otherwise be counted from the
			// following day.
			at = c.after(at.Add(-time.Second), chain.Every).Add(time.Second)
		}
	}
	return list
}
