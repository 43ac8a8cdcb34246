package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

func registerOf(p *plan.Plan, id string) *plan.RecordList {
	for i := range p.Registers {
		if p.Registers[i].ID == id {
			return &p.Registers[i]
		}
	}
	return nil
}

// openTo tells whether somebody may read and write a register.
func openTo(who Caller, r *plan.RecordList) bool {
	return who.Staff || len(who.Units) > 0 && len(r.Units) > 0 && r.During == ""
}

// book returns the case that holds a site's register: one of its own, which begins with the first record, or the period during which it is kept.
func (e *Engine) book(ctx context.Context, who Caller, site identity.Site, id string) (*course, error) {
	edition, site := e.Plans.InForce(), cmp.Or(site, e.Log.Site)
	r := registerOf(edition.Plan, id)
	switch _, err := identity.ParseSite(site.String()); {
	case !who.Staff && (r == nil || !openTo(who, r) || site != e.Log.Site):
		return nil, staffOnly()
	case err != nil || !e.Lineage.Contains(e.Log.Site, site):
		return nil, invalidf("%q is not %s or a site below it", site, e.Log.Site)
	case r == nil:
		return nil, fmt.Errorf("%w: the plan has no register %q", ErrUnknown, id)
	}
	number := fmt.Sprintf("%s-register-%s", site, id)
	if r.During != "" {
		if err := e.Each(ctx, who, Filter{Kind: KindPeriod, State: "open"}, func(period *Row) bool {
			if period.Mode == r.During && e.Lineage.Contains(period.Site, site) && !period.From.After(time.Now()) {
				number = period.Number
			}
			return number != period.Number
		}); err != nil {
			return nil, err
		}
	}
	c, err := e.load(ctx, Caller{Staff: true}, number) // Register and Record keep a unit to its own records
	if errors.Is(err, ErrUnknown) {
		return e.newCourse(number, &head{Kind: KindRegister, Site: site, Plan: edition.Digest, Opened: time.Now(), Title: r.What.ZH, Register: id}, edition, nil), nil
	}
	return c, err
}

// Registers lists those of a site, "" being this one, without their records. A unit's user gets those that are open to units.
func (e *Engine) Registers(ctx context.Context, who Caller, site identity.Site) ([]RecordList, error) {
	list := []RecordList{}
	for _, r := range e.Plans.InForce().Registers {
		if !openTo(who, &r) {
			continue
		}
		c, err := e.book(ctx, who, site, r.ID)
		if err != nil {
			return nil, err
		}
		list = append(list, c.showRegister(who, cmp.Or(site, c.here), r.ID))
	}
	return list, nil
}

var periods = map[plan.Period]Word{plan.EachDay: {"每日", "daily"}, plan.EachMonth: {"每月", "monthly"}, plan.EachYear: {"每年", "yearly"}}

// showRegister returns a register without its records.
func (c *course) showRegister(who Caller, site identity.Site, id string) RecordList {
	r := cmp.Or(registerOf(c.plan, id), &plan.RecordList{})
	out := RecordList{ID: id, What: Word(r.What), Fields: r.Fields, Cycle: periods[r.Each], Clause: r.Clause, Count: len(c.recordsFor(who, site, id))}
	if !r.Every.IsZero() {
		out.Cycle = sayCycle(c.plan, r.Every)
	}
	for _, k := range c.clocks() {
		if k.open() && c.seat() == site && (who.Staff && k.ID == id || k.record != nil && mayRead(who, k.record)) {
			out.Clocks = append(out.Clocks, c.showClock(who, k))
		}
	}
	return out
}

// Register returns one with its records.
func (e *Engine) Register(ctx context.Context, who Caller, site identity.Site, id string) (RecordList, error) {
	c, err := e.book(ctx, who, site, id)
	if err != nil {
		return RecordList{}, err
	}
	site = cmp.Or(site, c.here)
	r, units, out := cmp.Or(registerOf(c.plan, id), &plan.RecordList{ID: id}), c.directory.Units(site), c.showRegister(who, site, id)
	out.Records, out.Approval = c.showRecords(r, site, who, units), r.Approval
	if who.Staff {
		for _, s := range r.Sums {
			out.Sums = append(out.Sums, sumUp(r, s, out.Records, units))
		}
	}
	if site != c.here {
		return out, nil
	}
	if r.FilesPlan {
		newest := c.lastThat(func(e *event) bool { return e.What == Recorded && e.Head != nil && e.Said["replaces"] == "" })
		out.Unfiled = newest == nil || newest.Head.Plan != c.edition.Digest
	}
	out.Columns, err = e.columnsOf(ctx, who, r, units)
	return out, err
}

func mayRead(who Caller, record *event) bool {
	return who.Staff || oneOf(record.Said["unit"], who.Units...)
}

func (c *course) recordsFor(who Caller, site identity.Site, id string) []*event {
	return slices.DeleteFunc(c.records(site), func(e *event) bool { return e.Said["register"] != id || !mayRead(who, e) })
}

// showRecords returns the newest first.
func (c *course) showRecords(r *plan.RecordList, site identity.Site, who Caller, units []Unit) (list []Record) {
	for _, e := range slices.Backward(c.recordsFor(who, site, r.ID)) {
		list = append(list, c.showRecord(r, e, units))
	}
	return list
}

// records returns those of a site that no later one replaces.
func (c *course) records(site identity.Site) []*event {
	all, replaced := c.all(Recorded), map[string]bool{}
	for _, e := range all {
		replaced[e.Said["replaces"]] = true
	}
	return slices.DeleteFunc(all, func(e *event) bool { return e.act.Case.Home != site || replaced[e.id()] })
}

// Record adds a record to a register of this site.
func (e *Engine) Record(ctx context.Context, who Caller, id string, in Entry) (RecordList, error) {
	said := map[string]string{}
	maps.Copy(said, in.Said)
	if unit, ok := findUnit(e.Directory.Units(e.Log.Site), in.By); ok {
		said["unit"], in.By = unit.ID, ""
	}
	in.What, in.Said, said["register"] = Recorded, said, id
	if err := e.write(ctx, Recorded, func() (*change, error) {
		c, err := e.book(ctx, who, "", id)
		if err != nil {
			return nil, err
		}
		ev, err := e.admitRecord(ctx, c, who, in)
		if err != nil {
			return nil, err
		}
		ch := &change{course: c}
		if len(c.held) == 0 {
			ch.add(&event{What: opened})
		}
		ch.add(ev)
		return ch, nil
	}); err != nil {
		return RecordList{}, err
	}
	return e.Register(ctx, who, "", id)
}

func (e *Engine) admitRecord(ctx context.Context, c *course, who Caller, in Entry) (ev *event, err error) {
	r := cmp.Or(registerOf(c.plan, in.Said["register"]), &plan.RecordList{})
	if who.Staff {
		ev, err = c.admit(who, in)
	} else {
		ev, err = c.admitOfUnit(r, who, in)
	}
	if err != nil {
		return nil, err
	}
	return ev, e.checkReferences(ctx, r, ev)
}

func (c *course) fillRecord(e *event, fields map[string]string) error {
	r := registerOf(c.plan, e.Said["register"])
	switch old := e.Said["replaces"]; {
	case r == nil:
		return invalidf("%s keeps no register %q", c.number, e.Said["register"])
	case r.During != "" && c.Kind != KindPeriod:
		return &Refusal{Say: Word{"现在不在这个时期", "no such period is in force"}, Needs: c.say("mode", r.During), Clause: r.Clause}
	case e.isPaper():
		return invalidf("a record takes no form")
	case old != "" && (c.byID[old] == nil || c.byID[old].origin() != c.here):
		return invalidf("this site has made no record %q", old)
	}
	if _, ok := parseMoment(fields[r.Expires], c.plan.Zone); !ok && fields[r.Expires] != "" {
		return refusal(r.Expires+"要写成 2027-03-31 的样子，没有就空着", r.Expires+" takes a day such as 2027-03-31, or nothing")
	}
	if e.By == "" && c.Kind == KindRegister { // a record of nobody would count for all who owe one
		e.By = cmp.Or(r.From...)
	}
	if err := checkFields(fields, r.Fields); err != nil {
		return err
	}
	if e.Fields = fields; r.FilesPlan && c.Kind == KindRegister {
		e.Head = c.filingHead()
		if old := c.byID[e.Said["replaces"]]; old != nil { // a correction is of the words, not of the plan
			e.Head = old.Head
		}
	}
	return c.applyRules(r, e)
}
