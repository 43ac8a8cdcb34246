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
		// The approver is the person named in DecidedBy if the approval is recorded on someone's behalf, and otherwise
		// the user.
		if e.DecidedBy != "" && oneOf(e.DecidedBy, author.Name, author.FullName) ||
			e.DecidedBy == "" && author.Name == e.Who.Name {
			return selfApprovalRefusal()
		}
	}
	return nil
}

// authors returns the people of this site who wrote the text that an approval covers. If the approval was already
// given, later edits are ignored.
func (c *caseState) authors(approval *event, alreadyGiven bool) (list []Person) {
	if draft := c.byID[approval.Attrs["event"]]; approval.What == PublicCleared && draft != nil &&
		draft.origin() == c.here {
		return []Person{draft.Who}
	}
	if approval.What != DocumentApproved {
		return nil
	}
	for _, e := range c.all(drafted, opened) {
		wrote := e.What == drafted && e.Attrs["form"] == approval.Attrs["form"] ||
			e.What == opened && c.Kind == KindTicket
		if wrote && e.origin() == c.here && e.Who.Name != Operator &&
			(!alreadyGiven || compareEvents(e, approval) < 0) {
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
	return site == c.here && c.directory.HasHolder(plan.NoticeApprover)
}

// addVerdict records who verified a ticket or warning when it was opened. If the plan requires a verdict and there is
// none yet, the plan's gate holds the case back.
func (ch *change) addVerdict(who Caller, in Opening) {
	hasVerdict := in.Text != "" && !in.Unverified
	needsVerdict := slices.ContainsFunc(ch.plan.Events, func(w plan.Word) bool { return w.EN == verdictAsked })
	switch {
	case needsVerdict && oneOf(ch.Kind, KindTicket, KindWarning):
		ch.add(&event{What: verdictAsked})
		if hasVerdict {
			ch.add(&event{What: assessed, Who: who.Person, texts: texts{Attrs: map[string]string{"result": "passed"}}})
		}
	case ch.Kind == KindWarning && hasVerdict:
		ch.add(&event{What: assessed, Who: who.Person})
	}
}
