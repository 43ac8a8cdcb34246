package cases

import (
	"maps"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

// Operator is the name of any user of the node's command line. It is not one person, so its approvals must be signed
// later.
const Operator = "(operator)"

func selfApprovalRefusal() *Refusal {
	return refusal("起草人不能自己批准", "who has drafted it cannot approve it")
}

// refuseAuthor prevents the authors of a document or of a public text from approving or signing it.
func (c *caseState) refuseAuthor(e *event) *Refusal {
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

// authors returns the people of this site who wrote the text that an approval covers. If the approval was already
// given, later edits are ignored.
func (c *caseState) authors(approval *event, alreadyGiven bool) (list []Person) {
	// The approval of a public text refers to the event that drafted it.
	draft := c.byID[approval.Attrs["event"]]
	if approval.What == PublicCleared && draft != nil && draft.origin() == c.localSite {
		return []Person{draft.Who}
	}
	if approval.What != DocumentApproved {
		return nil
	}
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

// needsApprover reports whether a notice needs the approval of plan.NoticeApprover at a site. It does if the role has a
// holder there, unless the same text was sent before.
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

// addVerdict records who verified a ticket or warning when it was opened. The verdict is the analyst's text in the
// opening. If the plan requires a verdict and there is none yet, a precondition in the plan holds the case back.
func (ch *change) addVerdict(who Caller, in OpenRequest) {
	hasVerdict := in.Text != "" && !in.Unverified
	needsVerdict := slices.ContainsFunc(ch.plan.Events, func(w plan.Word) bool { return w.EN == verificationRequested })
	switch {
	case needsVerdict && oneOf(ch.Kind, KindTicket, KindWarning):
		ch.add(&event{What: verificationRequested})
		if hasVerdict {
			ch.add(&event{What: assessed, Who: who.Person, texts: texts{Attrs: map[string]string{"result": "passed"}}})
		}
	case ch.Kind == KindWarning && hasVerdict:
		ch.add(&event{What: assessed, Who: who.Person})
	}
}
