package cases

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"fengsui/cascade/acts"
)

// attemptsMax limits the attempts of a change that conflicts with concurrent writes.
const attemptsMax = 8

// change holds the events that one call writes atomically to a case. Each event is stored as an act, an entry of the
// log that is replicated between sites. An event's What field is its kind.
type change struct {
	*caseState
	added           []*event
	extraLogEntries []acts.Draft // acts that are not events, such as the content of a file
	// addsReply is set if the change's file is the reply to a notice, which a closed notice still takes.
	addsReply bool
}

// add appends an event to the change, and assigns its time, order and topic.
func (ch *change) add(ev *event) {
	if ev.At.IsZero() {
		ev.At = ch.eventTime(time.Time{})
	}
	// Order sorts events that have the same time, and must place this event after all that are known here. It starts as
	// the number of known events. A known event can have a higher Order, because its site may have known more events.
	// Order is therefore also raised above that of each known event, without overflowing.
	ev.Order = uint32(len(ch.allEvents))
	for _, known := range ch.allEvents {
		afterKnown := min(known.Order, math.MaxUint32-1) + 1
		ev.Order = max(ev.Order, afterKnown)
	}
	// The ID is provisional, because the log assigns the real one on commit. Home is the case's own site, or the local
	// site if the case came from a site above.
	ev.act = acts.Act{
		ID:     strconv.Itoa(len(ch.added)),
		Origin: ch.localSite,
		At:     ch.now,
		Case:   acts.Case{Topic: ch.topicOf(ev), Home: ch.actingSite(), Key: trimTag(ch.number)},
	}
	ev.CaseTag = ch.tag()
	// Header holds the attributes that the case was opened with. The opening event carries it. The event that issues a
	// warning repeats it, because the sites below never receive the opening event.
	if oneOf(ev.What, opened, warningIssued) {
		ev.Header = ch.caseHeader
	}
	// A closing event carries a seal, a digest of the earlier events, by which other sites can check their copy of the
	// case. Broadcast cases, which are addressed to the sites below, have none.
	if oneOf(ev.What, closed, Dismissed) && !ch.Kind.isBroadcast() {
		ev.Seal = ch.computeSeal()
	}
	// An approval is a decision that takes a signature, such as a review or the issue of a warning. It stores its
	// basis, a snapshot of the case, so that later events cannot change the signed document.
	if takesSignature(ev.What) {
		ev.Basis = ch.currentBasis()
	}
	ch.added = append(ch.added, ev)
	ch.allEvents = append(ch.allEvents, ev)
}

// topicOf returns the log topic of an event, which decides whether it stays at this site, goes down the tree, or goes
// up.
func (c *caseState) topicOf(ev *event) string {
	confirmsForOthers := ev.What == confirmed && len(ev.To) > 0
	concernsReceivers := oneOf(ev.What, TaskAdded, Reminded, Signed, closed) || confirmsForOthers
	switch {
	case oneOf(ev.What, drafted, notified):
		return topicLocal
	// Announcements go down the tree. An announcement issues, raises, lowers or clears a warning. A case of KindPeriod,
	// which stands for a time of heightened protection or an exercise, is announced by its opening event.
	case isAnnouncement(ev.What), c.Kind == KindPeriod && ev.What == opened:
		return topicDown
	// Once such a broadcast case is announced, the events that concern its receivers go down too.
	case c.Kind.isBroadcast() && c.announcement() != nil && concernsReceivers:
		return topicDown
	}
	return topicShared
}

// isCommutative reports whether an event of this kind stays valid regardless of concurrent writes. Such events need no
// conflict check, so a thousand units (supervised organisations) can confirm a warning at once.
func isCommutative(what string) bool {
	return oneOf(what, confirmed, Noted, AlertsAdded, delivered, notified)
}

// toActs encodes a change as acts, the entries of the replicated log. An event that carries the case's header is
// preceded by the version of the emergency plan that the case uses (ch.edition), unless the log already has that
// version.
//
// An act with Unjudged set is exempt from the log's check for conflicting writes.
func (e *Engine) toActs(ch *change) ([]acts.Draft, error) {
	drafts := ch.extraLogEntries
	// Closing cases is what frees a full log, so its steps must fit.
	isClosing := slices.ContainsFunc(ch.added, func(ev *event) bool {
		return slices.Contains([]string{retested, Summarised, closed, Dismissed, warningCleared}, ev.What)
	})
	for _, ev := range ch.added {
		if ev.Header != nil {
			hasPlan, err := e.Log.Holds(planKey(ev))
			if err != nil {
				return nil, err
			}
			if !hasPlan {
				drafts = append(drafts, acts.Draft{Case: planKey(ev), Body: ch.edition.Pack(), Unjudged: true})
			}
		}
		if err := e.signReceipt(ch.caseState, ev); err != nil { // signs ev only if it is the receipt for a report
			return nil, err
		}
		// Error is the uncertainty of the event's time: the offset of this site's clock from its parent's.
		ev.Error = e.ClockOffset().Abs().Round(time.Second)
		body, err := e.encode(*ev)
		if err != nil {
			return nil, err
		}
		// For the conflict check, Seen lists the committed acts that the writer knew, so that the log can detect a
		// concurrent write.
		d := acts.Draft{Case: ev.act.Case, Body: body, Unjudged: isCommutative(ev.What)}
		d.UsesReserve = isClosing
		for _, seen := range ch.allEvents {
			// Place is the position in the log, and is zero for an event that is not committed yet.
			if !d.Unjudged && seen.act.Place > 0 && seen.act.Case == d.Case {
				d.Seen = append(d.Seen, seen.act)
			}
		}
		drafts = append(drafts, d)
	}
	return drafts, nil
}

// write commits the change that decide returns, and calls decide again if the case changed concurrently. action is the
// kind of event being written. It is recorded in the audit trail, and decides whether the write takes the lock.
func (e *Engine) write(ctx context.Context, action string, decide func() (*change, error)) error {
	// Serialize this node's writers to avoid conflicts. Without the lock, only one of the concurrent writers would
	// succeed at each attempt, and the others would have to retry.
	if !isCommutative(action) {
		if err := e.writeMu.Lock(ctx); err != nil {
			return err
		}
		defer e.writeMu.Unlock()
	}
	e.WaitApplied(ctx) // so that decide sees all of this site's commits
	for attempt := 1; ; attempt++ {
		ch, err := decide()
		if err == nil {
			err = e.checkStorageQuota(ctx, ch)
		}
		if err != nil {
			return err
		}
		drafts, err := e.toActs(ch)
		if err != nil {
			return err
		}
		_, err = e.Log.Append(ctx, string(ch.Kind)+": "+action, drafts...)
		e.WaitApplied(ctx)
		if err == nil {
			e.auditOfflineApprovals(ctx, ch)
		}
		if !errors.Is(err, acts.ErrChanged) || attempt == attemptsMax {
			return err
		}
	}
}

// amend loads an existing case, lets decide add events to it, commits them, and returns the updated view of the case.
func (e *Engine) amend(
	ctx context.Context, who Caller, number, action string, decide func(*change) error,
) (View, error) {
	if err := e.write(ctx, action, func() (*change, error) {
		c, err := e.load(ctx, who, number)
		if err != nil {
			return nil, err
		}
		ch := &change{caseState: c}
		return ch, decide(ch)
	}); err != nil {
		return View{}, err
	}
	return e.View(ctx, who, number)
}

// Enter records an event in a case, if the case's emergency plan allows it.
func (e *Engine) Enter(ctx context.Context, who Caller, number string, in Entry) (View, error) {
	// An entry that adds a member to the working group may refer to a stored list of experts or teams for the details.
	in, err := e.fillMemberFromRegister(ctx, who, in)
	if err != nil {
		return View{}, err
	}
	return e.amend(ctx, who, number, in.What, func(ch *change) error {
		in, err := e.addMeasuredFacts(ctx, ch.caseState, in)
		if err != nil {
			return err
		}
		ev, err := ch.admit(who, in)
		if err != nil {
			return err
		}
		// This is no part of admit, which also tries the unfinished summary that a view offers.
		if ev.What == Summarised {
			if r := ch.refuseIncompleteSummary(ev.Text); r != nil {
				return r
			}
		}
		if ev.What == RegisterEntryAdded {
			if err := e.checkRecord(ctx, ch.caseState, ev); err != nil {
				return err
			}
		}
		if ev.What == AlertsAdded {
			// Each alert group becomes a hop, one step of the attack.
			hops, _, err := e.hopsOfGroups(ctx, ch.Site, in.Groups)
			if err == nil && len(hops) == 0 {
				err = invalidf("%q wants its groups", ev.What)
			}
			ch.addHops(hops)
			return err
		}
		// If the event comes with a form, also save the fields as the form's draft. The next version of the form starts
		// from that draft. The form is identified by its English name (EN).
		if f := ch.formOf(ev); f != nil && len(in.Fields) > 0 {
			ch.add(&event{
				What:       drafted,
				Who:        who.Person,
				eventTexts: eventTexts{Attrs: map[string]string{"form": f.EN}, Fields: in.Fields},
			})
		}
		ch.add(ev)
		return e.sign(ctx, who, ch.caseState, ev)
	})
}

// sign sets the caller's digital signature on ev. If ev is an approval, the signature covers ev itself. If ev is a
// Signed event, which adds a signature to an earlier approval, the signature covers that approval. Other events stay
// unsigned.
func (e *Engine) sign(ctx context.Context, who Caller, c *caseState, ev *event) error {
	approval := ev
	canSign := who.CanSign && e.Sign != nil
	switch {
	case ev.What == Signed && !canSign:
		return refusal("签名要本人登录", "a signature takes a person who has logged in")
	case ev.What == Signed:
		approval = c.byID[ev.Attrs["event"]]
	// DecidedBy is set if the caller only records another person's decision, which the caller must not sign.
	case !canSign || ev.DecidedBy != "" || !takesSignature(ev.What):
		return nil
	}
	signature, err := e.Sign(ctx, who, c.documentToSign(approval))
	ev.Signature = &signature
	return err
}

// Edit changes this site's draft of a form.
func (e *Engine) Edit(ctx context.Context, who Caller, number, form string, in Edit) (View, error) {
	return e.amend(ctx, who, number, drafted, func(ch *change) error {
		f := ch.form(form)
		if f == nil {
			return fmt.Errorf("%w: %s has no form %q", ErrUnknown, number, form)
		}
		ev := ch.editEvent(who, f, in)
		// refuse returns the reason why the caller may not add the event, or nil.
		if refused := ch.refuse(who, ev); refused != nil {
			return refused
		}
		ch.add(ev)
		return ch.checkFormFields(f, in.Fields)
	})
}
