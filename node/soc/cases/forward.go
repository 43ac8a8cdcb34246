package cases

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// userWarningsMax is how many security warnings a unit may send to all of its own members during one incident. A unit
// is an organisation that the site looks after.
const userWarningsMax = 10

// shouldForward reports whether an event of an incident is to be forwarded to the units that it names. Only the site
// that owns the incident (c.Site) forwards its events. The result is stored in the event as ForwardToUnits.
//
// An event's What is its kind, By is the role that acted, and To lists the receiving roles. Roles are defined by the
// emergency plan. Some stand for units, some for government bodies, and some for outside parties.
//
// A release of information, which is an announcement about the incident, is forwarded if it has a text and the site's
// own staff entered it. A report is forwarded only if the plan requires it, because a unit's user must not be able to
// write to arbitrary units.
func (c *caseState) shouldForward(caller Caller, e *event) bool {
	unitRoles := slices.DeleteFunc(slices.Clone(e.To), func(role string) bool { return !c.isUnitRole(role) })
	switch {
	case c.Kind != KindIncident || c.localSite != c.Site || len(unitRoles) == 0:
		return false
	case e.What == released:
		return caller.Staff && e.Text != ""
	}
	// A report is required if one of the plan's deadlines (eval.Clock) obliges the event's role to report to all of
	// these roles. If the caller is a unit's user and not staff, that deadline must also still be open.
	requiresReport := func(deadline eval.Clock) bool {
		if deadline.From != e.By || (!caller.Staff && deadline.Done()) {
			return false
		}
		isNotReceiver := func(role string) bool { return !oneOf(role, deadline.To...) }
		return !slices.ContainsFunc(unitRoles, isNotReceiver)
	}
	// c.evaluated is the result of applying the plan to this case, and its Clocks are the deadlines.
	return e.What == reported && slices.ContainsFunc(c.evaluated.Clocks, requiresReport)
}

// forwardJobs returns one job for each notice that has yet to be sent for the events entered at this site. A notice
// forwards a release of information or a report to units, or passes a unit's security warning to the members of that
// unit. done holds the keys of the jobs that are complete. Drills are not forwarded, because they concern only their
// participants.
func (c *caseState) forwardJobs(done map[string]bool) (list []job) {
	for _, e := range c.events {
		needsForwarding := e.ForwardToUnits || e.What == UsersWarned
		if e.origin() != c.localSite || !needsForwarding || done["forward/"+e.id()] || c.Drill {
			continue
		}
		notice := &Notice{Title: c.localize("event", e.What), Text: e.Text}
		switch e.What {
		case UsersWarned:
			// A Word is a text in Chinese and English.
			notice.Title = Word{c.Unit.Name + "安全提示", "security notice of " + c.Unit.Name}
			notice.Units = []string{c.Unit.ID}
			// Notify all members of the unit, not only its contacts.
			notice.ToWholeUnits = true
			notice.Urgent = true
		case reported:
			// The reporter is the incident's unit or, if there is none, the government office that has the event's
			// role. The text begins with the incident's case number.
			reporter := cmp.Or(c.Unit.Name, c.officeName(e.By).ZH)
			notice.Text = c.number + " " + reporter + "：" + c.Title + "\n" + c.maskPersonalData(e.Text)
			notice.Units = c.unitsIn(e.To)
		default:
			// The event is a release of information.
			notice.Text = c.maskPersonalData(e.Text)
			notice.Units = c.unitsIn(e.To)
		}
		list = append(list, job{key: "forward/" + e.id(), notice: notice})
	}
	return list
}

// unitsIn returns the IDs of this site's units that have one of the roles.
func (c *caseState) unitsIn(roles []string) (ids []string) {
	roles = slices.DeleteFunc(slices.Clone(roles), func(role string) bool { return !c.isUnitRole(role) })
	if len(roles) == 0 {
		return nil
	}
	if oneOf(plan.AllUnits, roles...) {
		roles = nil // without roles, the directory returns all units
	}
	for _, u := range c.directory.Units(c.localSite, roles...) {
		ids = append(ids, u.ID)
	}
	return ids
}

// Acknowledgement records when one receiver got a report, and who acknowledged it. While there is no acknowledgement,
// At and Who are empty and Offer is set instead. An Offer is a prefilled request that the caller can submit to record
// the acknowledgement.
type Acknowledgement struct {
	To    Word      `json:"to"`
	At    time.Time `json:"at,omitzero"`
	Who   string    `json:"who,omitempty"`
	Offer *Offer    `json:"offer,omitempty" doc:"to write down that they have it"`
}

// acknowledgements lists the receivers of the report that met a deadline, each with its acknowledgement if there is
// one. It returns nil if all receivers are government bodies, because their sites send automatic receipts.
func (c *caseState) acknowledgements(caller Caller, deadline *eval.Clock) (list []Acknowledgement) {
	report := c.byID[deadline.MetBy]
	if report == nil || !slices.ContainsFunc(report.To, func(role string) bool { return !c.isOffice(role) }) {
		return nil
	}
	for _, role := range report.To {
		// To is the role's display name, whether or not the role is a government body.
		a := Acknowledgement{To: c.officeName(role)}
		receipt := c.lastMatching(func(receipt *event) bool {
			return receipt.What == ReceiptSigned && receipt.Attrs["event"] == report.id() && oneOf(role, receipt.To...)
		})
		if receipt != nil {
			a.At = receipt.At
			// The attribute "answered" names the person who took the report. Without it, the user who entered the
			// receipt is shown.
			a.Who = cmp.Or(receipt.Attrs["answered"], receipt.Who.FullName, receipt.Who.Name)
		} else {
			// The last argument is the attribute that the user is asked to fill in.
			a.Offer = c.offer(caller, Entry{
				What:  ReceiptSigned,
				To:    []string{role},
				Attrs: map[string]string{"event": report.id()},
			}, "answered")
		}
		list = append(list, a)
	}
	return list
}
