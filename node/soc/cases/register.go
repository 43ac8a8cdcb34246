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
	"fengsui/node/soc/plan/eval"
)

func registerOf(p *plan.Plan, id string) *plan.RecordList {
	for i := range p.Registers {
		if p.Registers[i].ID == id {
			return &p.Registers[i]
		}
	}
	return nil
}

// book returns the case that holds a site's register: one of its own, which begins with the first record, or the period during which it is kept.
func (e *Engine) book(ctx context.Context, who Caller, site identity.Site, id string) (*course, error) {
	edition, site := e.Plans.InForce(), cmp.Or(site, e.Log.Site)
	r := registerOf(edition.Plan, id)
	switch _, err := identity.ParseSite(site.String()); {
	case !who.Staff:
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
	c, err := e.load(ctx, who, number)
	if errors.Is(err, ErrUnknown) {
		return e.newCourse(number, &head{Kind: KindRegister, Site: site, Plan: edition.Digest, Opened: time.Now(), Title: r.What.ZH, Register: id}, edition, nil), nil
	}
	return c, err
}

// Registers lists those of a site, "" being this one, without their records.
func (e *Engine) Registers(ctx context.Context, who Caller, site identity.Site) ([]RecordList, error) {
	list := []RecordList{}
	for _, r := range e.Plans.InForce().Registers {
		one, err := e.Register(ctx, who, site, r.ID)
		if err != nil {
			return nil, err
		}
		one.Records = nil
		list = append(list, one)
	}
	return list, nil
}

var periods = map[plan.Period]Word{plan.EachDay: {"每日", "daily"}, plan.EachMonth: {"每月", "monthly"}, plan.EachYear: {"每年", "yearly"}}

// Register returns one with its records.
func (e *Engine) Register(ctx context.Context, who Caller, site identity.Site, id string) (RecordList, error) {
	c, err := e.book(ctx, who, site, id)
	if err != nil {
		return RecordList{}, err
	}
	site = cmp.Or(site, c.here)
	r := cmp.Or(registerOf(c.plan, id), &plan.RecordList{})
	out := RecordList{ID: id, What: Word(r.What), Fields: r.Fields, Cycle: periods[r.Each], Clause: r.Clause}
	if !r.Every.IsZero() {
		out.Cycle = sayCycle(c.plan, r.Every)
	}
	for _, k := range c.clocks() {
		if k.open() && (k.ID == id || k.record != nil) && c.seat() == site {
			out.Clocks = append(out.Clocks, c.showClock(who, k))
		}
	}
	units := c.directory.Units(site)
	for _, ev := range slices.Backward(c.records(site)) {
		if ev.Said["register"] == id {
			unit, _ := findUnit(units, ev.Said["unit"])
			by := cmp.Or(Word{unit.Name, unit.Name}, c.office(ev.By))
			out.Records = append(out.Records, Record{ev.id(), ev.At, ev.Who, by, ev.Text, ev.Fields, c.view.Verdicts[cmp.Or(ev.Said["replaces"], ev.id())].Late})
		}
	}
	out.Count = len(out.Records)
	return out, nil
}

// records returns those of a site that no later one replaces.
func (c *course) records(site identity.Site) []*event {
	all, replaced := c.all(Recorded), map[string]bool{}
	for _, e := range all {
		replaced[e.Said["replaces"]] = true
	}
	return slices.DeleteFunc(all, func(e *event) bool { return e.act.Case.Home != site || replaced[e.id()] })
}

// expiryNotice is the earliest that people hear of a record's end: half the time of a certificate would be years too soon.
const expiryNotice = 30 * 24 * time.Hour

// recordClocks returns a clock for each record that runs out. It is named by the record's first field.
func (c *course) recordClocks() (list []clock) {
	if c.Kind != KindRegister {
		return nil
	}
	for _, e := range c.records(c.Site) {
		r := registerOf(c.plan, e.Said["register"])
		if r == nil || e.Fields[r.Settled] != "" {
			continue
		}
		due, ok := parseMoment(e.Fields[r.Expires], c.plan.Zone)
		if !ok {
			due = c.calendar.After(e.At.In(c.plan.Zone), r.Lasts)
		}
		if due.At.IsZero() {
			continue
		}
		name := fmt.Sprintf("%.40s", e.Fields[cmp.Or(r.Fields...)])
		k := c.clock(eval.Clock{
			ID: "record." + e.id(), What: plan.Word{ZH: r.What.ZH + "（" + name + "）", EN: r.What.EN + " (" + name + ")"}, Period: name, Clause: r.Clause,
			Start: e.At, Due: due, Remind: plan.Due{At: due.At.Add(-min(expiryNotice, due.At.Sub(e.At)/2))}, Open: []string{""},
		})
		k.record = e
		list = append(list, k)
	}
	return list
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
		ev, err := c.admit(who, in)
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
	e.Fields = fields
	return checkFields(fields, r.Fields)
}
