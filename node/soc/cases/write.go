package cases

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"fengsui/cascade/acts"
)

// attemptsMax limits the attempts of a change that conflicts with concurrent writes.
const attemptsMax = 8

// change holds the events that one call writes atomically.
type change struct {
	*caseState
	added           []*event
	extraLogEntries []acts.Draft // for example the content of a file
}

// add appends an event to the change, and assigns its time, order and topic.
func (ch *change) add(e *event) {
	if e.At.IsZero() {
		e.At = ch.eventTime(time.Time{})
	}
	// Order is the number of known events. This site may know fewer events than their writers did, so Order is also
	// raised above that of each known event, without overflowing.
	e.Order = uint32(len(ch.allEvents))
	for _, seen := range ch.allEvents {
		afterSeen := min(seen.Order, math.MaxUint32-1) + 1
		e.Order = max(e.Order, afterSeen)
	}
	e.act = acts.Act{
		ID:     strconv.Itoa(len(ch.added)),
		Origin: ch.localSite,
		At:     ch.now,
		Case:   acts.Case{Topic: ch.topicOf(e), Home: ch.actingSite(), Key: ch.number},
	}
	// the issuing of a warning repeats the head, because the sites below have not seen the opening
	if oneOf(e.What, opened, warningIssued) {
		e.Head = ch.caseHeader
	}
	if oneOf(e.What, closed, Dismissed) && !ch.Kind.isBroadcast() {
		e.Seal = ch.computeSeal()
	}
	if takesSignature(e.What) {
		e.Basis = ch.currentBasis()
	}
	ch.added = append(ch.added, e)
	ch.allEvents = append(ch.allEvents, e)
}

// topicOf returns the log topic of an event, which decides whether it stays at this site, goes down the tree, or goes
// up.
func (c *caseState) topicOf(e *event) string {
	confirmsForOthers := e.What == confirmed && len(e.To) > 0
	concernsReceivers := oneOf(e.What, TaskAdded, Reminded, Signed, closed) || confirmsForOthers
	switch {
	case oneOf(e.What, drafted, notified):
		return topicLocal
	case isAnnouncement(e.What), c.Kind == KindPeriod && e.What == opened:
		return topicDown
	case c.Kind.isBroadcast() && c.announcement() != nil && concernsReceivers:
		return topicDown
	}
	return topicShared
}

// isCommutative reports whether an event stays valid regardless of concurrent writes, as when a thousand units confirm
// at once.
func isCommutative(what string) bool {
	return oneOf(what, confirmed, Noted, AlertsAdded, delivered, notified)
}

// toActs encodes a change as acts, the entries of the replicated log. A plan is written before the first case that
// refers to it.
func (e *Engine) toActs(ch *change) ([]acts.Draft, error) {
	drafts := ch.extraLogEntries
	for _, ev := range ch.added {
		if ev.Head != nil {
			known, err := e.Log.Holds(planKey(ev))
			if err != nil {
				return nil, err
			}
			if !known {
				drafts = append(drafts, acts.Draft{Case: planKey(ev), Body: ch.edition.Pack(), Unjudged: true})
			}
		}
		if err := e.signReceipt(ch.caseState, ev); err != nil {
			return nil, err
		}
		ev.Error = e.ClockOffset().Abs().Round(time.Second)
		body, err := e.encode(*ev)
		if err != nil {
			return nil, err
		}
		// Unjudged skips the conflict check. Otherwise Seen lists the committed acts that the writer knew, so that the
		// log can detect a concurrent write.
		d := acts.Draft{Case: ev.act.Case, Body: body, Unjudged: isCommutative(ev.What)}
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

// write commits the change that decide returns, and calls decide again if the case changed concurrently. action is for
// the audit trail.
func (e *Engine) write(ctx context.Context, action string, decide func() (*change, error)) error {
	// Serialize this node's writers to avoid conflicts. The ledger would resolve those by refusing all writers but one,
	// at each attempt.
	if !isCommutative(action) {
		if err := e.writeMu.lock(ctx); err != nil {
			return err
		}
		defer e.writeMu.unlock()
	}
	e.WaitApplied(ctx)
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
		if !errors.Is(err, acts.ErrChanged) || attempt == attemptsMax {
			return err
		}
	}
}

// amend writes to an existing case and returns its new view.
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

// Enter records an event in a case, if the plan allows it.
func (e *Engine) Enter(ctx context.Context, who Caller, number string, in Entry) (View, error) {
	in, err := e.fillMemberFromRegister(ctx, who, in)
	if err != nil {
		return View{}, err
	}
	return e.amend(ctx, who, number, in.What, func(ch *change) error {
		ev, err := ch.admit(who, in)
		if err != nil {
			return err
		}
		if ev.What == AlertsAdded {
			hops, _, err := e.hopsOfGroups(ctx, ch.Site, in.Groups)
			if err == nil && len(hops) == 0 {
				err = invalidf("%q wants its groups", ev.What)
			}
			ch.addHops(hops)
			return err
		}
		if f := ch.formOf(ev); f != nil && len(in.Fields) > 0 { // the next version starts from these fields
			ch.add(&event{
				What:  drafted,
				Who:   who.Person,
				texts: texts{Attrs: map[string]string{"form": f.EN}, Fields: in.Fields},
			})
		}
		ch.add(ev)
		return e.sign(ctx, who, ch.caseState, ev)
	})
}

// sign adds the caller's signature to the caller's own approval, or to an approval that awaits a signature.
func (e *Engine) sign(ctx context.Context, who Caller, c *caseState, ev *event) error {
	approval := ev
	canSign := who.CanSign && e.Sign != nil
	switch {
	case ev.What == Signed && !canSign:
		return refusal("签名要本人登录", "a signature takes a person who has logged in")
	case ev.What == Signed:
		approval = c.byID[ev.Attrs["event"]]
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
		if r := ch.refuse(who, ev); r != nil {
			return r
		}
		ch.add(ev)
		return checkFields(in.Fields, fieldNames(f))
	})
}
