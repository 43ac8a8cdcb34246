package cases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// siteUnitPrefix and a site's code make the ID of the unit that stands for the whole site.
const siteUnitPrefix = "site:"

// FindOpener returns the site that has opened the case. For a ticket from above, that is not the case's own site.
func (r *Row) FindOpener() identity.Site {
	code, _, _ := strings.Cut(r.Number, "-")
	return identity.Site(code)
}

// IsTicketTo reports whether the case is a ticket that a site above has sent to site as a whole, and not to a unit.
func (r *Row) IsTicketTo(site identity.Site) bool {
	return r.Kind == KindTicket && r.Unit.ID == siteUnitPrefix+site.String() && r.FindOpener() != site
}

// isReceivedTicket reports whether this site has to carry the ticket out itself, and to answer its sender.
func (c *caseState) isReceivedTicket() bool {
	return (&Row{Number: c.number, Kind: c.Kind, Unit: c.Unit}).IsTicketTo(c.localSite)
}

// isOpenedHere reports whether this site has opened the case, for itself or for a site below.
func (c *caseState) isOpenedHere() bool {
	return (&Row{Number: c.number}).FindOpener() == c.localSite
}

// showAsReceiver leaves a received ticket one offer, its answer. Retesting and closing it are the sender's work, and
// whether a message has reached the site is no news to those who are reading it there.
func (c *caseState) showAsReceiver(who Caller, v *View) {
	v.Delivery, v.DeliveryPreview = Delivery{}, Delivery{}
	v.Forms = nil
	for i := range v.Stages {
		v.Stages[i].Missed = false
	}
	for i := range v.Clocks {
		v.Clocks[i].Offer, v.Clocks[i].Extend = nil, nil
	}
	v.Offers = appendOffer(nil, c.offer(who, Entry{What: retestAsked}, "text"))
	v.Offers = slices.DeleteFunc(v.Offers, func(o Offer) bool { return o.Refusal != nil || c.retestPassed() != nil })
}

// HostOutcome is what a site has chosen as the result of its work on one host of a ticket.
type HostOutcome string

// The outcomes. HostOpen means that the work goes on.
const (
	HostCleaned  HostOutcome = "cleaned"
	HostIsolated HostOutcome = "isolated"
	HostHarmless HostOutcome = "harmless"
	HostNotFound HostOutcome = "not_found"
	HostOpen     HostOutcome = "open"
)

var hostOutcomeNames = map[HostOutcome]Word{
	HostCleaned:  {"已清除", "cleaned"},
	HostIsolated: {"已隔离", "isolated"},
	HostHarmless: {"核实无害", "harmless"},
	HostNotFound: {"未找到", "not found"},
	HostOpen:     {"仍在排查", "still open"},
}

// Describe returns the name of an outcome, or the zero Word if it is none.
func (o HostOutcome) Describe() Word { return hostOutcomeNames[o] }

// IsDealtWith reports whether the host is known to be no danger any more.
func (o HostOutcome) IsDealtWith() bool { return oneOf(o, HostCleaned, HostIsolated, HostHarmless) }

func parseHostOutcome(text string) (HostOutcome, error) {
	for outcome, name := range hostOutcomeNames {
		if oneOf(text, string(outcome), name.ZH, name.EN) {
			return outcome, nil
		}
	}
	return "", invalidf("%.60q is no outcome of a host: choose cleaned, isolated, harmless, not_found or open", text)
}

// listCampaignHosts trusts only the site that has opened the case. A ticket's hosts come with their outcomes.
func (c *caseState) listCampaignHosts() (hosts []CampaignHost) {
	var givenBy []*event
	for _, e := range c.events {
		if len(e.CampaignHosts) == 0 || !strings.HasPrefix(c.number, e.origin().String()+"-") {
			continue
		}
		if c.Kind != KindTicket {
			hosts = append(hosts, e.CampaignHosts...)
			continue
		}
		for n, h := range e.CampaignHosts {
			// A host that is given again gets a new key, so that no earlier outcome applies to it.
			h.Key = fmt.Sprintf("%s.%d", shortID(e), n)
			h.Outcome, h.Answered = "", time.Time{}
			if i := slices.IndexFunc(hosts, h.IsSame); i >= 0 {
				hosts[i], givenBy[i] = h, e
				continue
			}
			hosts = append(hosts, h)
			givenBy = append(givenBy, e)
		}
	}
	if len(givenBy) == 0 {
		return hosts
	}
	for _, e := range c.all(Noted, fixed, retestAsked, retested) {
		for i := range hosts {
			hosts[i].applyAnswer(e, givenBy[i])
		}
	}
	return hosts
}

// applyAnswer updates a ticket's host for one event. givenBy is the event that has brought the host into the ticket.
func (h *CampaignHost) applyAnswer(e, givenBy *event) {
	outcome := e.HostOutcomes[h.Key]
	isLater := givenBy.What == opened || follows(e, givenBy)
	switch {
	case outcome == HostOpen:
		h.Outcome, h.Answered = outcome, time.Time{}
	case outcome.Describe() != Word{}:
		h.Outcome, h.Answered = outcome, e.At
	case e.What == Noted || len(e.HostOutcomes) > 0 || !isLater:
	case e.What == retested && e.Attrs["result"] != "passed":
		// A person has rejected the answer. The program returns a ticket only for its new hosts.
		if e.Who != (Person{}) {
			h.Outcome, h.Answered = "", time.Time{}
		}
	case h.Answered.IsZero():
		h.Answered = e.At
	}
}

func (c *caseState) hasUnansweredHosts() bool {
	isUnanswered := func(h CampaignHost) bool { return h.Answered.IsZero() }
	return c.Kind == KindTicket && slices.ContainsFunc(c.listCampaignHosts(), isUnanswered)
}

// awaitsRetest reports whether the work has been reported as done, and nobody has retested it since.
func (c *caseState) awaitsRetest() bool {
	return follows(c.last(retestAsked), c.last(retested)) && !c.hasUnansweredHosts()
}

// addHostOutcomes gives an event the outcomes that an entry has chosen. An answer that leaves a host open becomes a note,
// so that the ticket stays its site's work.
func (c *caseState) addHostOutcomes(e *event, chosen map[string]string) error {
	if len(chosen) == 0 {
		return nil
	}
	if c.Kind != KindTicket || !oneOf(e.What, retestAsked, Noted) {
		return invalidf("outcomes of hosts go with the answer to a ticket, or with a note in it")
	}
	hosts := c.listCampaignHosts()
	e.HostOutcomes = map[string]HostOutcome{}
	for _, name := range slices.Sorted(maps.Keys(chosen)) {
		outcome, err := parseHostOutcome(chosen[name])
		if err != nil {
			return err
		}
		matches := slices.DeleteFunc(slices.Clone(hosts), func(h CampaignHost) bool { return !h.HasName(name) })
		if len(matches) != 1 {
			return invalidf("%.100q does not name exactly one host of this ticket: look at the ticket again", name)
		}
		key := matches[0].Key
		if !oneOf(e.HostOutcomes[key], "", outcome) {
			return invalidf("the host %.100q has two outcomes", name)
		}
		e.HostOutcomes[key] = outcome
	}
	isLeftOpen := func(h CampaignHost) bool {
		outcome, isChosen := e.HostOutcomes[h.Key]
		return outcome == HostOpen || !isChosen && h.Answered.IsZero()
	}
	if slices.ContainsFunc(hosts, isLeftOpen) {
		e.What = Noted
	}
	if e.What == Noted {
		e.Text = cmp.Or(e.Text, "更新了主机的处置结果。")
	}
	return nil
}

// AddCampaignHosts adds hosts to a case, with the text and the alert groups of a note. A host with Evidence may be given
// again. A ticket that has been answered returns to its site.
func (e *Engine) AddCampaignHosts(ctx context.Context, who Caller, number string, note Entry, hosts []CampaignHost) error {
	_, err := e.amend(ctx, who, number, Noted, func(ch *change) error {
		if slices.ContainsFunc(ch.listCampaignHosts(), func(known CampaignHost) bool {
			return slices.ContainsFunc(hosts, known.isRepeatedBy)
		}) {
			return ErrDuplicate
		}
		ev, err := ch.admit(who, Entry{What: Noted, Text: note.Text})
		if err != nil {
			return err
		}
		ev.CampaignHosts = hosts
		ch.add(ev)
		ch.returnTicket()
		hops, _, err := e.hopsOfGroups(ctx, ch.Site, note.Groups)
		ch.addHops(hops)
		return err
	})
	return err
}

// isRepeatedBy reports whether giving a host to a case would add nothing to h, which the case has.
func (h CampaignHost) isRepeatedBy(given CampaignHost) bool {
	isPending := h.Answered.IsZero() && slices.Equal(h.Evidence, given.Evidence)
	return h.IsSame(given) && (given.Evidence == nil || isPending)
}

// returnTicket makes an answered ticket its site's work again. A failed retest does that in every release.
func (ch *change) returnTicket() {
	isAnswered := follows(ch.last(fixed, retestAsked), ch.last(retested)) || ch.retestPassed() != nil
	if ch.Kind == KindTicket && isAnswered {
		ch.add(&event{What: retested, Text: "有新的主机或新的命中须核实。", Attrs: map[string]string{"result": "failed"}})
	}
}

// returnsTicket reports whether an event gives the site of a ticket more work.
func returnsTicket(e *event) bool {
	return e.What != opened && len(e.CampaignHosts) > 0 || e.What == retested && e.Attrs["result"] != "passed"
}

// answerClockID names the deadline that the sender of a ticket has set for the answer.
const answerClockID = "answer"

// answerClocks returns that deadline, if the ticket has one. It holds under every plan.
func (c *caseState) answerClocks() []clock {
	if c.Kind != KindTicket || c.Until.IsZero() {
		return nil
	}
	derived := eval.Clock{
		ID: answerClockID, Obligation: plan.Word{ZH: "反馈", EN: "answer"},
		After: opened, Start: c.Opened, Due: plan.Due{At: c.Until.In(c.plan.Zone)},
	}
	// Hosts that are given after the deadline cannot be answered by then, so they do not start it again.
	returned := c.lastMatching(func(e *event) bool { return returnsTicket(e) && e.At.Before(c.Until) })
	for _, e := range c.all(fixed, retestAsked, retested) {
		if follows(e, returned) && e.Attrs["result"] != "failed" {
			derived.MetAt = e.At
			break
		}
	}
	if derived.MetAt.IsZero() {
		derived.Open = []string{""}
	}
	deadline := c.newClock(derived)
	if !c.settleClock(&deadline) {
		return nil
	}
	return []clock{deadline}
}

// TicketAnswer says what the site of a ticket has said about it. Only its hosts have outcomes.
type TicketAnswer struct {
	IsAnswered bool   `json:"answered" doc:"the site has reported its work as ended, or the ticket is closed"`
	Text       string `json:"answer,omitempty" doc:"the site's latest words"`
}

// ReadTicketAnswer returns the answer to a ticket.
func (e *Engine) ReadTicketAnswer(ctx context.Context, number string) (answer TicketAnswer, _ error) {
	c, err := e.load(ctx, systemCaller, number)
	if err != nil {
		return answer, err
	}
	isReported := c.retestPassed() != nil || follows(c.last(fixed, retestAsked), c.last(retested))
	answer.IsAnswered = c.closingEvent() != nil || isReported && !c.hasUnansweredHosts()
	// Once no host has an answer any more, what was said before the ticket returned is no longer true.
	var returned *event
	hasAnswer := func(h CampaignHost) bool { return h.Outcome != "" || !h.Answered.IsZero() }
	if hosts := c.listCampaignHosts(); len(hosts) > 0 && !slices.ContainsFunc(hosts, hasAnswer) {
		returned = c.lastMatching(returnsTicket)
	}
	// The report of the work says more than a later remark does.
	for _, kinds := range [][]string{{Dismissed}, {fixed, retestAsked}, {Noted, retested, closed}} {
		remark := c.lastMatching(func(ev *event) bool {
			isByPerson := ev.Who != Person{}
			isOfKind := oneOf(ev.What, kinds...) || len(ev.HostOutcomes) > 0 && oneOf(retestAsked, kinds...)
			return isOfKind && isByPerson && ev.origin() == c.Site && ev.Text+ev.Attrs["reason"] != ""
		})
		if follows(remark, returned) {
			answer.Text = cmp.Or(remark.Text, remark.Attrs["reason"])
			break
		}
	}
	return answer, nil
}
