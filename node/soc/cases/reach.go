package cases

import (
	"slices"
	"time"
)

// States of a Reach.
const (
	ReachPending = "pending" // no channel has accepted it yet, or the ticket's site has not reported
	Reached      = "reached"
	ReachNobody  = "nobody" // the unit has no person who is reachable by a channel or the inbox
	ReachFailed  = "failed" // every channel has given up

	reachUnknown = "unknown" // the notice is no longer on record
)

// Reach is the delivery status of a ticket's notice.
type Reach struct {
	State  string      `json:"state" enum:"pending,reached,nobody,failed" doc:"nobody: the unit has no person with an account or a channel; failed: every channel has given up"`
	People []Recipient `json:"people,omitempty" doc:"named only at the ticket's own site"`
}

// Recipient is a person of a unit, with the status of each route to that person: inbox, phone, or a kind of channel.
type Recipient struct {
	Name    string   `json:"name"`
	Via     []string `json:"via,omitempty" doc:"ways that have taken the message"`
	Waiting []string `json:"waiting,omitempty" doc:"ways that have yet to"`
	Failed  []string `json:"failed,omitempty"`
}

// Missed reports whether the notice has reached no person and never will.
func (r Reach) Missed() bool { return oneOf(r.State, ReachNobody, ReachFailed) }

// Messenger reports the delivery status of notices.
type Messenger interface {
	// Outcome returns the status of a notice, or nil for an unknown key.
	Outcome(key string) (*Outcome, error)
	// Preview returns the recipients that a notice would have, without sending it.
	Preview(Notice) (*Outcome, error)
}

// Outcome is the delivery status of a notice.
type Outcome struct {
	People []Recipient
	Next   time.Time // the next attempt; zero when all deliveries have ended
}

func (o *Outcome) state() string {
	some := func(routes func(Recipient) []string) bool {
		return slices.ContainsFunc(o.People, func(r Recipient) bool { return len(routes(r)) > 0 })
	}
	switch {
	case some(func(r Recipient) []string { return r.Via }):
		return Reached
	case some(func(r Recipient) []string { return r.Waiting }):
		return ReachPending
	case some(func(r Recipient) []string { return r.Failed }):
		return ReachFailed
	}
	return ReachNobody
}

// reachReport is the delivery status that a ticket's site reports for its notice. It is carried in a receipt, which
// earlier releases can read too. Its JSON names are part of the storage format.
type reachReport struct {
	State string    `json:"state"`
	Next  time.Time `json:"next,omitzero"` // when to check again
}

// reachTexts holds the timeline text of each final state.
var reachTexts = map[string]Word{
	Reached:     {"已通知到单位", "the unit was notified"},
	ReachNobody: {"未通知到任何人：该单位没有可通知的人员", "nobody was notified: the unit has no person who can be reached"},
	ReachFailed: {"未通知到任何人：所有通道均发送失败", "nobody was notified: every channel has failed"},
}

func (c *caseState) lastReach(sent *event) *event {
	return c.lastMatching(func(e *event) bool {
		return e.Reach != nil && e.origin() == c.Site && e.Attrs["event"] == sent.id()
	})
}

// reach returns the delivery status of the ticket's last notice. A reply from the unit, or an answered call, also
// counts as reached.
func (c *caseState) reach() Reach {
	sent := c.last(noticeSent)
	if sent == nil || c.Kind != KindTicket {
		return Reach{}
	}
	r := Reach{State: ReachPending}
	report := c.lastReach(sent)
	switch {
	case report != nil:
		r = Reach{report.Reach.State, report.People}
	case c.preview.State == ReachNobody:
		r = c.preview
	}
	if r.State != Reached {
		answer := c.lastMatching(func(e *event) bool {
			return follows(e, sent) && (e.Unit != "" || e.What == Called && e.Attrs["answered"] != "")
		})
		switch {
		case answer == nil:
		case answer.Unit == "":
			r = Reach{Reached, []Recipient{{Name: answer.Attrs["answered"], Via: []string{byPhone}}}}
		default:
			r = Reach{State: Reached}
		}
	}
	// Show no status if the state is unknown, or is still pending in a closed case.
	if _, ended := reachTexts[r.State]; !ended && (r.State != ReachPending || c.closingEvent() != nil) {
		return Reach{}
	}
	return r
}

// reachJobs returns the job by which the ticket's site checks its notice until all deliveries have ended.
func (c *caseState) reachJobs(done map[string]bool) []job {
	sent := c.last(noticeSent)
	if sent == nil || c.messenger == nil || c.here != c.Site || c.closingEvent() != nil || !done["news/"+sent.id()] {
		return nil
	}
	j := job{key: "reach/" + sent.id(), sent: sent}
	if report := c.lastReach(sent); report != nil {
		j.at = report.Reach.Next
		if j.at.IsZero() {
			return nil
		}
	}
	return []job{j}
}

// reachReceipt returns a receipt with the notice's delivery status. It returns nil while the state is unchanged and
// deliveries continue.
func (c *caseState) reachReceipt(sent *event) (*event, error) {
	o, err := c.messenger.Outcome(c.number + "/news/" + sent.id())
	if err != nil {
		return nil, err
	}
	e := receiptFor(sent, nil)
	e.Reach = (&reachReport{State: reachUnknown})
	if o != nil {
		e.Reach = &reachReport{o.state(), o.Next}
		e.People = o.People
	}
	if before := c.lastReach(sent); before != nil && before.Reach.State == e.Reach.State && !e.Reach.Next.IsZero() {
		return nil, nil
	}
	e.Text = reachTexts[e.Reach.State].ZH // for earlier releases
	return e, nil
}

// previewReach computes which people an open ticket of this site would reach if it were sent now.
func (c *caseState) previewReach() error {
	if c.Kind != KindTicket || c.messenger == nil || c.here != c.Site || c.closingEvent() != nil {
		return nil
	}
	o, err := c.messenger.Preview(Notice{Case: Row{Kind: c.Kind, Drill: c.Drill}, Units: []string{c.Unit.ID}})
	if err != nil {
		return err
	}
	c.preview = (Reach{ReachPending, o.People})
	if o.state() == ReachNobody {
		c.preview.State = ReachNobody
	}
	return nil
}
