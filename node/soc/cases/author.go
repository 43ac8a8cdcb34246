package cases

import (
	"maps"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

// Operator is the name that is recorded for every user of the node's command line. It identifies no individual, so an
// approval entered under this name must be signed by a person later.
const Operator = "(operator)"

func selfApprovalRefusal() *Refusal {
	return refusal("起草人不能自己批准", "who has drafted it cannot approve it")
}

// refuseAuthor prevents the authors of a document or of a public text from approving or signing it.
func (c *caseState) refuseAuthor(e *event) *Refusal {
	// A Signed event adds a digital signature to an earlier approval, whose ID is in the attribute "event".
	approval := e
	if e.What == Signed {
		approval = c.byID[e.Attrs["event"]]
	}
	for _, author := range c.authors(approval, e.What == Signed) {
		// The approver is the user who enters the event. If the approval is recorded on someone's behalf, it is the
		// person named in DecidedBy instead.
		isApprover := author.Name == e.Who.Name
		if e.DecidedBy != "" {
			isApprover = oneOf(e.DecidedBy, author.Name, author.FullName)
		}
		if isApprover {
			return selfApprovalRefusal()
		}
	}
	return nil
}

// authors returns the people of this site who wrote the text that an approval covers. The approval is either a
// PublicCleared event, which approves a text for publication, or a DocumentApproved event. alreadyGiven means that an
// earlier approval is now being signed, and then edits made after that approval are ignored.
func (c *caseState) authors(approval *event, alreadyGiven bool) (list []Person) {
	// The approval of a public text refers to the event that drafted it.
	draft := c.byID[approval.Attrs["event"]]
	if approval.What == PublicCleared && draft != nil && draft.origin() == c.localSite {
		return []Person{draft.Who}
	}
	if approval.What != DocumentApproved {
		return nil
	}
	// A document is a form of the emergency plan, filled in. Its authors are those who edited a draft of that form
	// and, for a ticket, the person who opened it. c.all lists the case's events of the given kinds.
	for _, e := range c.all(drafted, opened) {
		editedForm := e.What == drafted && e.Attrs["form"] == approval.Attrs["form"]
		openedTicket := e.What == opened && c.Kind == KindTicket
		byPersonHere := e.origin() == c.localSite && e.Who.Name != Operator
		inTime := !alreadyGiven || compareEvents(e, approval) < 0
		if (editedForm || openedTicket) && byPersonHere && inTime {
			list = append(list, e.Who)
		}
	}
	return list
}

// needsApprover reports whether the notice that a site sends for a ticket needs the approval of the role
// plan.NoticeApprover. For a new text, it does if the site is this one and a person holds the role. For a text that was
// approved or sent before, the earlier result applies.
func (c *caseState) needsApprover(site identity.Site, text map[string]string) bool {
	withSameText := slices.DeleteFunc(c.all(DocumentApproved, noticeSent), func(e *event) bool {
		return e.origin() != site || !maps.Equal(e.Fields, text)
	})
	// If this text was handled before, keep the earlier result: it needed approval if an approval came before the
	// sending.
	if len(withSameText) > 0 {
		return withSameText[0].What == DocumentApproved
	}
	return site == c.localSite && c.directory.HasHolder(plan.NoticeApprover)
}

// addVerdict records the verification of a ticket or warning that is being opened. The text in the opening request
// counts as an analyst's verdict, unless it is marked Unverified. If the emergency plan requires a verdict, addVerdict
// also records that one was requested. A precondition in the plan then keeps the ticket or warning from being sent
// until the verdict is given.
func (ch *change) addVerdict(who Caller, in OpenRequest) {
	hasVerdict := in.Text != "" && !in.Unverified
	// The plan requires a verdict if it defines this kind of event. EN is the name under which a kind is stored.
	needsVerdict := slices.ContainsFunc(ch.plan.Events, func(w plan.Word) bool { return w.EN == verificationRequested })
	switch {
	case needsVerdict && oneOf(ch.Kind, KindTicket, KindWarning):
		ch.add(&event{What: verificationRequested})
		if hasVerdict {
			ch.add(&event{
				What:       assessed,
				Who:        who.Person,
				eventTexts: eventTexts{Attrs: map[string]string{"result": "passed"}},
			})
		}
	case ch.Kind == KindWarning && hasVerdict:
		ch.add(&event{What: assessed, Who: who.Person})
	}
}
