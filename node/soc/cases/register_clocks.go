package cases

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// expiryNotice is the earliest that people hear of a record's end: half the time of a certificate would be years too soon.
const expiryNotice = 30 * 24 * time.Hour

// recordName is a record's first field.
func recordName(r *plan.RecordList, e *event) string {
	return fmt.Sprintf("%.40s", e.Fields[cmp.Or(r.Fields...)])
}

// expiry is when a record runs out; zero for one that does not.
func (c *course) expiry(r *plan.RecordList, e *event) plan.Due {
	if due, ok := parseMoment(e.Fields[r.Expires], c.plan.Zone); ok {
		return due
	}
	return c.calendar.After(e.At.In(c.plan.Zone), r.Lasts)
}

// deadline counts from the time in the record, or else from its first version: a correction gains no time.
func (c *course) deadline(d plan.Deadline, e *event) (start time.Time, due plan.Due) {
	if from, ok := parseMoment(e.Fields[d.After], c.plan.Zone); ok {
		start = from.At
	} else {
		start = c.firstVersion(e).At.In(c.plan.Zone)
	}
	return start, c.calendar.After(start, d.Within)
}

func (c *course) firstVersion(e *event) *event {
	for old := c.previous(e); old != nil; old = c.previous(e) {
		e = old
	}
	return e
}

// missedDeadline tells whether a record names a time that lies after its deadline.
func (c *course) missedDeadline(r *plan.RecordList, e *event) bool {
	for _, d := range r.Deadlines {
		if done, ok := parseMoment(e.Fields[d.Fill], c.plan.Zone); ok {
			if _, due := c.deadline(d, e); done.At.After(due.Ends()) {
				return true
			}
		}
	}
	return false
}

// recordClocks returns a clock for each record that runs out, and for each of its open deadlines.
func (c *course) recordClocks() (list []clock) {
	if c.Kind != KindRegister {
		return nil
	}
	for _, e := range c.records(c.Site) {
		r := registerOf(c.plan, e.Said["register"])
		if r == nil || e.Fields[r.Settled] != "" {
			continue
		}
		add := func(suffix, name string, start time.Time, due plan.Due) {
			k := c.clock(eval.Clock{
				ID: "record." + e.id() + suffix, What: plan.Word{ZH: r.What.ZH + "（" + name + "）", EN: r.What.EN + " (" + name + ")"}, Period: name, Clause: r.Clause,
				Start: start, Due: due, Remind: plan.Due{At: due.At.Add(-min(expiryNotice, due.At.Sub(start)/2))}, Open: []string{""},
			})
			k.record = e
			list = append(list, k)
		}
		if due := c.expiry(r, e); !due.At.IsZero() {
			add("", recordName(r, e), e.At, due)
		}
		for i, d := range r.Deadlines {
			if e.Fields[d.Fill] == "" {
				start, due := c.deadline(d, e)
				add("."+strconv.Itoa(i), recordName(r, e)+" "+cmp.Or(d.Fill, d.After), start, due)
			}
		}
	}
	return list
}

// recordChores tells this site's people of records that wait for an approval or came from a unit, and escalates those that are overdue.
func (c *course) recordChores(clocks []clock) (list []chore) {
	r := registerOf(c.plan, c.Register)
	if c.Kind != KindRegister || c.Site != c.here || r == nil {
		return nil
	}
	for _, e := range c.records(c.here) {
		name := "（" + recordName(r, e) + "）"
		if r.Approval && e.Said[approves] == "" && len(missingOf(r, e.Fields)) == 0 {
			list = append(list, chore{key: "approve/" + e.id(), notice: &Notice{Title: Word{r.What.ZH + name + "：等待审批", r.What.EN + ": a record waits for approval"}, Duty: true, Leader: true}})
		} else if e.Unit != "" {
			list = append(list, chore{key: "news/" + e.id(), notice: &Notice{Title: Word{r.What.ZH + name + "：单位已提交", r.What.EN + ": a unit has sent a record"}, Duty: true}})
		}
	}
	for _, k := range clocks {
		if k.record != nil && k.open() {
			list = append(list, c.escalations(r, k)...)
		}
	}
	return list
}

// escalations go to the holders of a role where the plan has one by that name. The officer on duty always hears, to call whom the program cannot.
func (c *course) escalations(r *plan.RecordList, k clock) (list []chore) {
	for i, chain := range r.Escalate {
		at := k.Due.Add(time.Nanosecond)
		for step, to := range chain.To {
			n := &Notice{Title: Word{k.What.ZH + "：" + chain.Name + "至" + to, k.What.EN + ": escalated to " + to}, Duty: true, Clock: true}
			if role, ok := c.plan.Role(to); ok {
				n.Roles = []string{role.EN}
			}
			list = append(list, chore{key: fmt.Sprintf("escalate/%s/%d/%d/%d", c.firstVersion(k.record).id(), k.Due.Unix(), i, step), at: at, notice: n})
			at = c.after(at.Add(-time.Second), chain.Every).Add(time.Second) // not from the first moment of the next day
		}
	}
	return list
}
