package cases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"
)

// InCharge is the body (a group of roles in the emergency plan) that currently leads an incident. The emergency body
// leads while an emergency response is under way, and the standing body leads at other times.
type InCharge struct {
	Emergency bool      `json:"emergency,omitempty" doc:"a response runs; else it is the standing body"`
	Roles     []Word    `json:"roles"`
	Since     time.Time `json:"since,omitzero"`
}

// isResponding reports whether an emergency response has started and not ended since. A case is a log of events, and
// c.last returns its latest event of the given kinds, or nil.
func (c *caseState) isResponding() bool {
	return follows(c.last(responseStarted), c.last(responseEnded))
}

func (c *caseState) inCharge() InCharge {
	roles := c.plan.Notify.Standing
	if c.isResponding() {
		roles = c.plan.Notify.Emergency
	}
	if c.Kind != KindIncident || len(roles) == 0 {
		return InCharge{}
	}
	return InCharge{
		Emergency: c.isResponding(),
		Roles:     c.officeNames(roles), // the names are adapted to the site's tier of government
		Since:     c.last(responseStarted, responseEnded).time(),
	}
}

// handoverJobs returns the notices for a change of responsibility in an open incident of this site. Both bodies are
// notified when one takes over from the other. When the incident is graded (assigned a severity level), the roles that
// gain duties are notified too.
//
// A job is an automatic action of the site, here the sending of a notice. It counts as done once the case has an event
// with the job's key, so each notice is sent only once.
func (c *caseState) handoverJobs() (list []job) {
	if c.Kind != KindIncident || c.localSite != c.Site || c.closingEvent() != nil {
		return nil
	}
	bodies := c.plan.Notify
	if e := c.last(responseStarted, responseEnded); e != nil && len(bodies.Emergency) > 0 {
		title := Word{"响应结束，恢复日常工作机构", "the response has ended: the standing body is in charge again"}
		if e.What == responseStarted {
			title = Word{"响应启动，转入应急指挥机构", "the response has started: the emergency body is in charge"}
		}
		n := c.noticeFor(title, slices.Concat(bodies.Emergency, bodies.Standing)...)
		n.Urgent = e.What == responseStarted && len(n.Roles) > 0
		list = append(list, job{key: "body/" + e.id(), notice: n})
	}
	// Notify the role that is responsible for each duty that began with the latest grading. The plan names that role at
	// the start of the duty's Chinese text, where leadingRole finds it. renameLeadingOffice replaces the role there
	// with the local name of the organisation that fills it.
	grading := c.lastLevelDecision()
	// Duties lists the tasks of the plan that have become active for this case.
	for _, d := range c.evaluated.Duties {
		if role := c.leadingRole(d.ZH); role != "" && grading != nil && d.Since.Equal(grading.At) {
			n := c.noticeFor(c.renameLeadingOffice(Word{d.ZH, d.EN}), role)
			list = append(list, job{key: "handler/" + grading.id() + "/" + d.EN, notice: n})
		}
	}
	return list
}

// fillMemberFromRegister completes an entry that adds a member to an incident's working group. If the entry names a
// record in a register (a list of experts, teams or equipment that the site keeps), the member's details are copied
// from that record.
func (e *Engine) fillMemberFromRegister(ctx context.Context, who Caller, in Entry) (Entry, error) {
	if in.What != MemberJoined || in.Attrs["record"] == "" {
		return in, nil
	}
	r, err := e.Register(ctx, who, "", in.Attrs["register"])
	if err != nil {
		return in, err
	}
	i := slices.IndexFunc(r.Records, func(record Record) bool { return record.ID == in.Attrs["record"] })
	if i < 0 {
		return in, fmt.Errorf("%w: the register %s has no record %.40q", ErrUnknown, r.ID, in.Attrs["record"])
	}
	fields := r.Records[i].Fields
	attrs := maps.Clone(in.Attrs)
	delete(attrs, "record")
	// The record's first field is the name. The Chinese field names mean speciality (专长), contact (联系人), storage place
	// (存放地点) and telephone (电话). r.What.ZH is the register's Chinese name.
	firstField := cmp.Or(r.Fields...)
	attrs["name"] = fields[firstField]
	attrs["duty"] = cmp.Or(attrs["duty"], fields["专长"], r.What.ZH)
	attrs["office"] = cmp.Or(fields["联系人"], fields["存放地点"])
	attrs["phone"] = fields["电话"]
	in.Attrs = attrs
	return in, nil
}
