package cases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

// chore is something that a site owes a case without being asked. An event of this site with its key says that it was done.
type chore struct {
	key string
	at  time.Time // zero: at once

	sent    *event  // whose notice is to be looked at,
	receipt *event  // or to be entered,
	notice  *Notice // or to be told; with none, the case is to be archived
}

// isDue reports whether the time of a chore has come. A jump of the clock alone makes nobody overdue, but a case that has changed since the jump
// follows the new time.
func (c *course) isDue(at time.Time) bool {
	if at.After(c.now) {
		return false
	}
	var changed time.Time
	for _, e := range c.held {
		changed = latest(changed, e.act.At)
	}
	return c.guard.HasPassed(changed, at)
}

// agenda returns the chores that are due, and the next moment at which the case changes by itself.
func (c *course) agenda(clocks []clock) (due []chore, next time.Time) {
	later := func(t time.Time) {
		if t.After(c.now) {
			next = earliest(next, t)
		}
	}
	done := map[string]bool{}
	for _, e := range c.events {
		if e.Chore != "" && e.origin() == c.here {
			done[e.Chore] = true
		}
	}
	var all []chore
	if c.concerns(c.here) {
		all = slices.Concat(c.news(), c.handovers(), c.forwards(done), c.deliveries(done), c.reachChore(done), c.recordChores(clocks))
		for _, k := range clocks {
			if all = append(all, c.reminders(k)...); k.open() && !k.Due.IsZero() {
				later(k.Due.Add(time.Nanosecond))
			}
		}
	}
	if end := c.end(); end != nil {
		all = append(all, chore{at: end.act.At.Add(archiveAfter)})
	} else if c.Kind == KindPeriod || c.Kind == KindRegister {
		later(plan.Midnight(c.now).AddDate(0, 0, 1))
	}
	for _, ch := range all {
		if done[ch.key] {
			continue
		}
		later(ch.at)
		if c.isDue(ch.at) {
			due = append(due, ch)
		}
	}
	return due, next
}

// tell returns a notice for those of some roles who are at this site, and for the officer on duty, who answers for the offices.
func (c *course) tell(title Word, roles ...string) *Notice {
	n := &Notice{Title: title, Duty: len(roles) == 0}
	for _, role := range roles {
		switch {
		case oneOf(role, c.played.Units...):
			n.Units = append(n.Units, role)
		case c.isUnits(role) && c.Unit.ID != "" && c.here == c.Site:
			n.Units = []string{c.Unit.ID}
		case c.isOffice(role) && c.sitsAt(role, c.here):
			n.Roles, n.Duty = append(n.Roles, role), true
		default:
			n.Duty = true
		}
	}
	return n
}

// reminders: who owes something hears of it at half time; when the time is over their leader hears too, and so does the tier above, by its own clock.
func (c *course) reminders(k clock) (list []chore) {
	owing := c.depthOf(k.run.From)
	if c.Kind == KindPeriod {
		owing = depth(c.seat())
	}
	add := func(kind string, at time.Time, zh, en string, roles ...string) *Notice {
		n := c.tell(Word{k.From.ZH + k.Via.ZH + k.What.ZH + zh, strings.Join(strings.Fields(k.From.EN+" "+k.Via.EN+" "+k.What.EN), " ") + ": " + en}, roles...)
		n.Clock = true
		list = append(list, chore{key: fmt.Sprintf("%s/%s/%s/%d", kind, k.ID, k.run.From, at.Unix()), at: at, notice: n})
		return n
	}
	ours, end := owing == depth(c.here), cmp.Or(k.Due, k.Alarm)
	if ours && !k.Again.IsZero() {
		add("again", k.Again, "：该续报了", "the next one is due", k.run.From)
		if c.Kind == KindIncident {
			add("missed", c.after(k.Again, k.run.Rule.Again), "：两次没有续报", "two in a row were missed").Leader = true
		}
	}
	if !k.open() || k.May || k.State == Paused || k.ID == confirmClock { // of that, deliveries reminds
		return list
	}
	if ours && len(k.run.Tell) > 0 {
		add("tell", cmp.Or(k.Due, k.Start), "：按预案通知", "told as the plan says", k.run.Tell...).Urgent = true
	}
	if ours && k.State == Running && !k.Due.IsZero() {
		half := k.Due.Add(-k.Due.Sub(cmp.Or(k.Start, plan.Midnight(k.Due))) / 2)
		add("remind", cmp.Or(k.run.Remind.At, half), "："+c.minute(k.Due)+" 到期", "due "+c.minute(k.Due), k.run.From).Left = plan.HalfLeft
	}
	if ours && !end.IsZero() {
		n := add("due", end.Add(time.Nanosecond), "：时间已到，还没有完成", "the time is over", k.run.From)
		n.Duty, n.Leader, n.Urgent, n.Left = true, true, c.Kind == KindIncident, plan.NoneLeft
		if c.responding() {
			n.Roles = append(n.Roles, c.tell(n.Title, c.plan.Notify.Emergency...).Roles...)
		}
	}
	if owing == depth(c.here)+1 && !k.Due.IsZero() && oneOf(c.Kind, KindIncident, KindTicket) {
		add("below", end.Add(time.Nanosecond), "：下级超时，本级还没有收到", "overdue below, for all that is known here").Urgent = c.Kind == KindIncident
	}
	return list
}

func receiptFor(e *event, units []Unit) *event {
	return &event{What: delivered, Units: units, texts: texts{Said: map[string]string{"event": e.id()}}}
}

// news is what others have done that people here must know, and the receipts for it.
func (c *course) news() (list []chore) {
	home, open := c.here == c.Site, c.end() == nil
	for _, e := range c.events {
		var n *Notice
		addressed := e.What == reported && c.tree.Above(c.here, e.origin()) && slices.ContainsFunc(e.To, func(role string) bool { return c.isOffice(role) && c.sitsAt(role, c.here) })
		switch {
		case addressed && e.Said["via"] == inWriting:
			list = append(list, chore{key: "receipt/" + e.id(), receipt: receiptFor(e, nil)})
			n = c.tell(Word{"收到书面报告", "a written report has come"}, e.To...)
		case !open || c.Kind.descends():
		case c.Kind == KindTicket && home && e.What == opened && e.Who == Person{} && c.Source == "alert" && c.first(assessed) == nil:
			n = &Notice{Title: Word{"告警无人认领，已自动起草工单，请核实", "alerts that nobody took have become a ticket: verify it"}, Duty: true, Analyst: true}
		case c.Kind == KindTicket && home && oneOf(e.What, noticeSent, retested, extended, Noted) && e.Unit == "" && c.first(noticeSent) != nil:
			n = &Notice{Title: c.say("event", e.What), Units: []string{c.Unit.ID}}
		case home && (e.Unit != "" || e.origin() != c.here) && oneOf(e.What, opened, retestAsked, Noted, responseStarted, responseEnded, regraded),
			c.tree.Above(c.here, e.origin()) && oneOf(e.What, verified, graded, regraded):
			n = c.tell(c.say("event", e.What))
		}
		if n != nil {
			n.Urgent = c.Kind == KindIncident && e.What != Noted
			list = append(list, chore{key: "news/" + e.id(), notice: n})
		}
	}
	if !open || !c.tree.Contains(c.here, c.Site) {
		return list
	}
	return append(list, c.listReminders()...)
}

// listReminders returns the notifications for people at this site whose step is next, or whose task is due.
func (c *course) listReminders() (list []chore) {
	home := c.here == c.Site
	for _, ch := range c.chains() {
		if i := ch.next(); i > 0 && i < len(ch.steps) && ch.taken[0] != nil && c.sitsAt(ch.steps[i].Who, c.here) {
			s := ch.steps[i]
			n := c.tell(Word{ch.subject.ZH + "：等你" + s.Event.ZH, ch.subject.EN + ": it is your turn"}, s.Who)
			n.Urgent = true
			list = append(list, chore{key: fmt.Sprintf("turn/%s/%d", ch.taken[0].id(), i), notice: n})
		}
	}
	for _, t := range c.tasks("") {
		if home && t.Done.IsZero() && !t.Due.IsZero() {
			list = append(list, chore{key: "task/" + t.ID, at: t.Due, notice: &Notice{Title: Word{"任务到期：" + t.Do.ZH, "task due: " + t.Do.EN}, Duty: true, Clock: true}})
		}
	}
	return list
}

// unitsAtOnce is how many units one receipt, and one notice, names.
const unitsAtOnce = 100

// clearingReminded is how late a reminder of a clearing is still worth sending.
const clearingReminded = 24 * time.Hour

// deliveries hands an announcement to this site and its units, and reminds those who have not confirmed it.
func (c *course) deliveries(done map[string]bool) (list []chore) {
	a := c.announcement()
	if a == nil || !c.reaches(c.here) {
		return nil
	}
	title := Word{"保障期通知", "a period is announced"}
	if colour := c.colour(); c.Kind == KindWarning {
		title = Word{c.say("event", a.What).ZH + "：" + colour.ZH + "色", a.What + ": " + colour.EN}
	}
	if key := "receipt/" + a.id(); !done[key] {
		list = append(list, chore{key: key, receipt: receiptFor(a, nil)})
		if len(c.Targets) == 0 || slices.ContainsFunc(c.Targets, func(t identity.Site) bool { return c.tree.Contains(t, c.here) }) {
			for units := range slices.Chunk(c.directory.Units(c.here), unitsAtOnce) {
				list = append(list, chore{key: key, receipt: receiptFor(a, units)})
			}
		}
		return list // whom to tell follows from these
	}
	tell := func(key string, at time.Time, title Word, concerned func(Receiver) bool) *Notice {
		n := &Notice{Title: title, Urgent: c.Kind == KindWarning && c.end() == nil}
		if !done[key] && !at.After(c.now) {
			for _, r := range c.receivers(nil) {
				switch {
				case r.Site != c.here || !r.Confirmed.IsZero() || !concerned(r):
				case r.Unit.ID == "":
					n.Duty, n.Leader = true, true
				default:
					n.Units = append(n.Units, r.Unit.ID)
				}
			}
		}
		list = append(list, chore{key: key, at: at, notice: n})
		return n
	}
	everybody, reminder := func(Receiver) bool { return true }, Word{"请确认收到。" + title.ZH, "please confirm: " + title.EN}
	tell("news/"+a.id(), time.Time{}, title, everybody)
	if at := c.after(a.At, c.plan.Warning.Remind); !at.IsZero() && (c.end() == nil || c.end() == a && c.now.Sub(at) < clearingReminded) {
		key := "remind/" + a.id()
		if n := tell(key, at, reminder, everybody); !done[key] && !at.After(c.now) {
			n.People = c.silent()
		}
	}
	if c.end() != nil {
		return list
	}
	for _, e := range c.all(Reminded) {
		if c.tree.Carried(e.origin(), c.here) {
			tell("news/"+e.id(), time.Time{}, reminder, func(r Receiver) bool { return slices.ContainsFunc(r.Reminded, e.At.Equal) })
		}
	}
	return list
}
