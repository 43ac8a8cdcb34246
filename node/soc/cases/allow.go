package cases

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/node/soc/plan/eval"
)

// refuse returns the reason why an event may not be added to the case's timeline now, or nil. It does not check that
// the caller holds the event's role.
//
// In this file, e.What is the kind of an event and e.By the role that acts. c.localSite is this site, and c.Site is the
// site that the case belongs to. The plan is the emergency plan under which the case is handled. Grading means deciding
// an incident's level, and a clock is a deadline. The Needs of a refusal names the event or role that is missing,
// and its Clause cites the plan. c.evaluated holds the level, deadlines and approval chains that the plan yields for
// the case.
//
// A broadcast is a case that a site sends to the sites below it, such as a warning. Those sites may add only answers to
// it, such as confirmations and reports.
func (c *caseState) refuse(who Caller, e *event) *Refusal {
	// The event "filed" is a submission for the record, and is distinct from a report ("reported").
	answersBroadcast := c.Kind.isBroadcast() && oneOf(e.What, confirmed, TaskDone, filed)
	// A closed case still accepts a late signature, a receipt for a report, and the finding of a site above that a
	// report was false or withheld.
	allowedAfterClose := oneOf(e.What, Signed, ReceiptSigned, ReportFaultFound) || answersBroadcast
	switch {
	case !c.isPermitted(who, e):
		return staffOnly()
	case c.closingEvent() != nil && !allowedAfterClose:
		return readOnly()
	case !c.tree.Contains(c.localSite, c.Site) && !isReplyToBroadcast(e.What):
		return refusal("只有发布单位及其上级可以这样做", "that is for the site that issued it, and those above")
	case e.What == ReportFaultFound && !c.tree.Above(c.localSite, c.Site):
		return refusal("谎报、瞒报由上级认定", "a site above finds that")
	}
	// The built-in rules come before those of the plan. They concern the order of events, warnings, authors who approve
	// their own text, and limits on the number of events.
	if r := cmp.Or(c.refuseOutOfOrder(e), c.refuseWarning(e), c.refuseAuthor(e), c.refuseExcess(e)); r != nil {
		return r
	}
	// The plan's rules do not apply to bookkeeping events (see isEvaluated), or to new entries in a register, which is
	// a logbook that the site must keep.
	if !c.isEvaluated(e) || e.What == RegisterEntryAdded {
		return nil
	}
	if r := eval.Refuse(c.plan, c.calendar, c.evalCase, c.toEvalEvent(e)); r != nil {
		return c.fromPlanRefusal(r)
	}
	// A decision must be entered by one of its signers, the roles that the plan's approval chains name for it. The
	// refusal names the first of them.
	if !c.hasValidSigner(e) {
		return c.fromPlanRefusal(&eval.Refusal{Reason: eval.WrongRole, Needs: c.signers(e.What)[0]})
	}
	if e.What == closed {
		return c.refuseClosing()
	}
	return nil
}

func readOnly() *Refusal { return refusal("已经归档，只能查看", "it is closed and read-only") }

// isPermitted reports whether the caller may enter this kind of event. Staff may enter any. Users of a unit (an
// organisation that the site looks after) are restricted. e.Unit is the unit for which the caller acts, or "" if the
// caller has none.
func (c *caseState) isPermitted(who Caller, e *event) bool {
	switch {
	case who.Staff:
		return true
	case e.Unit == "" || !c.holdsRole(who, e.By):
		return false
	case e.What == confirmed:
		// On a confirmation, e.To lists those on whose behalf it is made. A unit may confirm only for itself.
		return len(e.To) == 0
	case oneOf(e.What, TaskDone, TaskReopened):
		return c.Kind != KindIncident
	}
	answersTicket := c.Kind == KindTicket && oneOf(e.What, fixed, retestAsked)
	return oneOf(e.What, Noted, UsersWarned, fileAdded, FileWithdrawn, reported) || answersTicket
}

// refuseUntil returns a refusal that names the event that must happen first.
func (c *caseState) refuseUntil(what string) *Refusal {
	return &Refusal{Message: Word{"前序步骤未完成", string(eval.WrongOrder)}, Needs: c.localize("event", what)}
}

func alreadyDone() *Refusal { return refusal("已经做过了", "that has been done") }

// refuseOutOfOrder enforces the ordering rules that apply under every plan. follows(a, b) reports whether event a has
// happened, and b happened before it or not at all.
func (c *caseState) refuseOutOfOrder(e *event) *Refusal {
	responding := c.isResponding()
	grading := c.lastLevelDecision() // the event that last decided the level, or nil
	statedLevel := e.Attrs["level"]
	switch {
	// A repeat of these events would restart their deadlines. c.first returns the first event of a kind, or nil.
	case oneOf(e.What, occurred, verified, noticeSent) && c.first(e.What) != nil:
		return alreadyDone()
	// The previous request for a retest is still unanswered.
	case e.What == retestAsked && c.awaitsRetest():
		return alreadyDone()
	// A running response may be started again only after the incident has been regraded.
	case e.What == responseStarted && responding && !follows(c.last(regraded), c.last(responseStarted)):
		return alreadyDone()
	case e.What == regraded && grading != nil && statedLevel == grading.Attrs["level"]:
		return refusal("级别没有变", "it has that level")
	// An incident must be graded before it can be regraded, and before any step of an approval chain.
	case c.Kind == KindIncident && grading == nil && (e.What == regraded || c.inChain(e.What)):
		return c.refuseUntil(c.firstGradingEvent())
	// Only a regrading may state a level other than the current one.
	case e.What != regraded && grading != nil && c.isEvaluated(e) && !oneOf(statedLevel, "", grading.Attrs["level"]):
		return c.refuseUntil(regraded)
	case e.What == responseEnded && !responding:
		return c.refuseUntil(responseStarted)
	case oneOf(e.What, closed, Dismissed) && responding:
		return c.refuseUntil(responseEnded)
	}
	return c.refuseUnmetPrecondition(e)
}

// refuseUnmetPrecondition refuses an event whose own conditions are not met, apart from the order of grading and
// response.
func (c *caseState) refuseUnmetPrecondition(e *event) *Refusal {
	switch {
	case e.What == Dismissed && c.first(responseStarted) != nil:
		return refusal("启动过响应的事件只能结案", "an incident that had a response is closed, not dismissed")
	case e.What == Dismissed && e.Attrs["outcome"] == "handed over" && e.Attrs["receiver"] == "":
		return refusal("没有写转交给谁", "no receiver")
	case c.Kind == KindTicket && oneOf(e.What, fixed, retestAsked, retested, closed) && c.first(noticeSent) == nil:
		return c.refuseUntil(noticeSent)
	case e.What == extended && !c.isExtendable(e.Attrs["clock"]):
		return c.fromPlanRefusal(&eval.Refusal{Reason: eval.NotExtendable})
	case e.What == UsersWarned && (c.Unit.ID == "" || c.localSite != c.Site):
		return refusal("须在事发单位所属站点办理，且事件已指明单位", "that takes an incident of one of this site's units")
	case e.What == UsersWarned && len(c.all(UsersWarned)) >= userWarningsMax:
		return refusal("通知次数已到上限", "the users have been warned as often as a case takes")
	case e.What == TaskDone:
		return c.refuseBlockedTask(c.task(e.Attrs["task"]))
	}
	return nil
}

// isExtendable reports whether a deadline with the given ID is still unmet and its rule allows an extension.
func (c *caseState) isExtendable(clockID string) bool {
	return slices.ContainsFunc(c.evaluated.Clocks, func(clock eval.Clock) bool {
		return clock.ID == clockID && clock.Rule.Extend != nil && !clock.Done()
	})
}

// firstGradingEvent returns the kind of event by which the plan first grades an incident.
func (c *caseState) firstGradingEvent() string {
	if matchesEvent(c.plan.Levels.DecidedBy, verified) {
		return verified
	}
	return graded
}

// retestPassed returns the last retest if it passed, and nil otherwise.
func (c *caseState) retestPassed() *event {
	if e := c.last(retested); e != nil && e.Attrs["result"] == "passed" {
		return e
	}
	return nil
}

// refuseClosing returns a refusal unless the retests have passed and an exercise has its summary. Open deadlines and
// tasks do not block closing; they stay as missing.
func (c *caseState) refuseClosing() *Refusal {
	if c.Kind == KindTicket && c.retestPassed() == nil {
		return refusal("复测没有通过", "not retested")
	}
	for _, v := range c.vulnerabilities() {
		if !v.Passed {
			return &Refusal{Message: Word{"复测没有通过", "not retested"}, Needs: Word{v.Name, v.Name}}
		}
	}
	if c.needsSummary() {
		return c.refuseUntil(Summarised)
	}
	return nil
}

// refusalTexts holds the Chinese message for each reason. The English message is the reason itself.
var refusalTexts = map[eval.Reason]string{
	eval.WrongRole:      "不属于该角色的职责",
	eval.WrongIssuer:    "无权发布该级别的预警",
	eval.WrongOrder:     "前一步还没有做",
	eval.FieldMissing:   "必填项未填写",
	eval.NotApproved:    "尚未批准",
	eval.NoReason:       "未填写理由",
	eval.NotExtendable:  "该时限不可延长",
	eval.NotOpen:        "该级别不可越级报告", // the plan does not allow this optional report at the incident's level
	eval.CriterionUnmet: "条件尚未满足",
}

func (c *caseState) fromPlanRefusal(r *eval.Refusal) *Refusal {
	out := &Refusal{
		Message: Word{cmp.Or(r.Message, refusalTexts[r.Reason]), string(r.Reason)},
		Missing: r.Missing,
		Clause:  r.Clause,
		Needs:   c.officeName(r.Needs), // the role's name at this case's tier of government
	}
	// Needs is either a role, or a sentence in the form "Chinese | English".
	if zh, en, both := strings.Cut(r.Needs, " | "); both {
		// If the sentence begins with a role, adapt the name of that role in the same way.
		out.Needs = c.renameLeadingOffice(Word{zh, en})
	}
	return out
}

// admit validates an entry, which is a user's request to add an event, and returns that event. If the plan refuses the
// entry, the event is returned along with the Refusal.
func (c *caseState) admit(who Caller, in Entry) (*event, error) {
	e, err := c.parseEntry(who, in)
	if err != nil {
		return nil, err
	}
	if err := c.checkOfflineApproval(who, e); err != nil {
		return nil, err
	}
	// An error in the form is reported only if the event is otherwise allowed.
	formErr := c.fillForm(e, in.Fields)
	if r := c.refuse(who, e); r != nil {
		return e, r
	}
	if formErr != nil {
		return e, formErr
	}
	// A caller may record another role's decision only by naming, in DecidedBy, the person who made it.
	if !c.holdsRole(who, e.By) && e.DecidedBy == "" {
		return e, &Refusal{
			Message: Word{"你不担任这个角色，代为记录要写明对方是谁", "the role is not yours; to write down its word, state who gave it"},
			Needs:   c.officeName(e.By),
		}
	}
	return e, nil
}
