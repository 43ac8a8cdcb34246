package cases

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// States of a Delivery.
const (
	// DeliveryPending means that no channel has accepted the notice yet, or that the ticket's site has not reported a
	// status.
	DeliveryPending = "pending"
	DeliveryReached = "reached"
	DeliveryNobody  = "nobody" // the unit has no person who is reachable by a channel or the inbox
	DeliveryFailed  = "failed" // every channel has given up

	deliveryUnknown = "unknown" // the notice is no longer on record
)

// Delivery is the delivery status of a ticket's notice. A ticket is a kind of case that is addressed to a unit, an
// organisation that the site supervises. The notice is the message that informs the unit's people. It reaches them
// through the console's inbox, or through channels such as mail or SMS.
type Delivery struct {
	State  string      `json:"state" enum:"pending,reached,nobody,failed" doc:"nobody: the unit has no person with an account or a channel; failed: every channel has given up"`
	People []Recipient `json:"people,omitempty" doc:"named only at the ticket's own site"`
}

// Recipient is a person of a unit, with the status of each route to that person: inbox, phone, or a kind of channel.
type Recipient struct {
	Name string `json:"name"`
	// Accepted lists the routes that have accepted the message, and Waiting those that have not yet.
	Accepted []string `json:"via,omitempty" doc:"ways that have taken the message"`
	Waiting  []string `json:"waiting,omitempty" doc:"ways that have yet to"`
	Failed   []string `json:"failed,omitempty"`
}

// Missed reports whether the notice has reached no person and never will.
func (d Delivery) Missed() bool { return oneOf(d.State, DeliveryNobody, DeliveryFailed) }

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

func (o *Outcome) deliveryState() string {
	anyRecipientHas := func(routes func(Recipient) []string) bool {
		return slices.ContainsFunc(o.People, func(r Recipient) bool { return len(routes(r)) > 0 })
	}
	switch {
	case anyRecipientHas(func(r Recipient) []string { return r.Accepted }):
		return DeliveryReached
	case anyRecipientHas(func(r Recipient) []string { return r.Waiting }):
		return DeliveryPending
	case anyRecipientHas(func(r Recipient) []string { return r.Failed }):
		return DeliveryFailed
	}
	return DeliveryNobody
}

// deliveryReport is the delivery status that a ticket's site reports for its notice. It is stored in a receipt, which
// is an event of the case that acknowledges another event. A receipt is used because earlier releases already know that
// kind of event. The JSON names are part of the storage format.
type deliveryReport struct {
	State string    `json:"state"`
	Next  time.Time `json:"next,omitzero"` // when to check again
}

// deliveryTexts holds the timeline text of each final state.
var deliveryTexts = map[string]Word{
	DeliveryReached: {"已通知到单位", "the unit was notified"},
	DeliveryNobody:  {"未通知到任何人：该单位没有可通知的人员", "nobody was notified: the unit has no person who can be reached"},
	DeliveryFailed:  {"未通知到任何人：所有通道均发送失败", "nobody was notified: every channel has failed"},
}

// lastDeliveryReport returns the latest receipt in which the ticket's site reported on a notice, or nil. sent is the
// event that sent the notice.
func (c *caseState) lastDeliveryReport(sent *event) *event {
	return c.lastMatching(func(e *event) bool {
		return e.Delivery != nil && e.origin() == c.Site && e.Attrs["event"] == sent.id()
	})
}

// deliveryStatus returns the delivery status of the ticket's last notice. A reply from the unit, or an answered call,
// also counts as reached.
func (c *caseState) deliveryStatus() Delivery {
	sent := c.last(noticeSent)
	// A site's ticket to itself is in its own list of work, and needs no message.
	isToItself := c.Incident != "" && c.localSite == c.Site && c.isOpenedHere()
	if sent == nil || c.Kind != KindTicket || isToItself {
		return Delivery{}
	}
	status := Delivery{State: DeliveryPending}
	report := c.lastDeliveryReport(sent)
	switch {
	case report != nil:
		status = Delivery{State: report.Delivery.State, People: report.People}
	// There is no report yet, but previewDelivery has found that nobody can be reached.
	case c.deliveryPreview.State == DeliveryNobody:
		status = c.deliveryPreview
	}
	if status.State != DeliveryReached {
		response := c.lastMatching(func(e *event) bool {
			// Unit is set on events that a user of a unit entered. What is the kind of the event.
			isFromUnit := e.Unit != ""
			isFromSite := c.Incident != "" && e.origin() == c.Site && e.Who != Person{}
			// The attribute "answered" names the person who answered a call.
			isAnsweredCall := e.What == Called && e.Attrs["answered"] != ""
			return follows(e, sent) && (isFromUnit || isFromSite || isAnsweredCall)
		})
		if response != nil {
			status = Delivery{State: DeliveryReached}
			if response.Unit == "" && response.Attrs["answered"] != "" {
				personCalled := Recipient{Name: response.Attrs["answered"], Accepted: []string{byPhone}}
				status.People = []Recipient{personCalled}
			}
		}
	}
	// Show no status if the state is unknown, or is still pending in a closed case.
	_, isFinal := deliveryTexts[status.State]
	isPendingInOpenCase := status.State == DeliveryPending && c.closingEvent() == nil
	if !isFinal && !isPendingInOpenCase {
		return Delivery{}
	}
	return status
}

// deliveryCheckJobs returns the job that checks the delivery of the ticket's last notice. It returns nil if there is
// nothing to check, or once all deliveries have ended. done holds the keys of completed jobs.
func (c *caseState) deliveryCheckJobs(done map[string]bool) []job {
	sent := c.last(noticeSent)
	isOwnTicket := c.localSite == c.Site
	if sent == nil || c.messenger == nil || !isOwnTicket || c.closingEvent() != nil {
		return nil
	}
	// Wait until the job that sends the notice has run.
	sendJobKey := "news/" + sent.id()
	if !done[sendJobKey] {
		return nil
	}
	j := job{key: "reach/" + sent.id(), checkDeliveryOf: sent}
	if report := c.lastDeliveryReport(sent); report != nil {
		j.at = report.Delivery.Next
		if j.at.IsZero() {
			return nil
		}
	}
	return []job{j}
}

// deliveryReceipt returns a new receipt event with the current delivery status of the notice. It returns nil if the
// state is unchanged since the last receipt and delivery attempts continue.
func (c *caseState) deliveryReceipt(sent *event) (*event, error) {
	// A notice's key is the case number followed by the key of the job that sent it.
	outcome, err := c.messenger.Outcome(c.noticeKey("news/" + sent.id()))
	if err != nil {
		return nil, err
	}
	e := receiptFor(sent, nil)
	e.Delivery = &deliveryReport{State: deliveryUnknown}
	if outcome != nil {
		e.Delivery = &deliveryReport{State: outcome.deliveryState(), Next: outcome.Next}
		e.People = outcome.People
	}
	previous := c.lastDeliveryReport(sent)
	unchanged := previous != nil && previous.Delivery.State == e.Delivery.State
	if unchanged && !e.Delivery.Next.IsZero() {
		return nil, nil
	}
	return e, nil
}

// previewDelivery computes which people an open ticket of this site would reach if it were sent now, and stores the
// result in c.deliveryPreview.
func (c *caseState) previewDelivery() error {
	if c.Kind != KindTicket || c.messenger == nil || c.localSite != c.Site || c.closingEvent() != nil {
		return nil
	}
	notice := c.newTicketNotice(Word{})
	notice.Case = Row{Kind: c.Kind, Drill: c.Drill}
	outcome, err := c.messenger.Preview(*notice)
	if err != nil {
		return err
	}
	c.deliveryPreview = Delivery{State: DeliveryPending, People: outcome.People}
	if outcome.deliveryState() == DeliveryNobody {
		c.deliveryPreview.State = DeliveryNobody
	}
	return nil
}

// isReceipt reports whether an event type is a receipt. A site records delivered automatically when a written report
// arrives. ReceiptSigned records that a person has acknowledged the report.
func isReceipt(what string) bool { return oneOf(what, delivered, ReceiptSigned) }

// receipts returns the receipts for a report that was sent about this case. Reports and receipts are both events in the
// case's history. A receipt names its report in Attrs["event"], and has the time at which a site above the sender got
// the report. Receipts from any other site, including the sender itself, are ignored.
func (c *caseState) receipts(report *event) (list []Receipt) {
	for _, e := range c.all(delivered, ReceiptSigned) {
		if e.Attrs["event"] == report.id() && c.wasAbove(e.origin(), report.origin()) {
			list = append(list, Receipt{e.origin(), e.At, e.Who})
		}
	}
	return list
}

// receiptText returns the text that a site signs on receiving a report, so that the sender can prove delivery without
// the receiver's help. number is the case number. The text covers the report's content through the report's ID, which
// is its digest.
func receiptText(number string, receipt, report *event) []byte {
	// By is the role that sent the report, and To lists the receiving roles. "via" is the channel, such as a telephone.
	return fmt.Appendf(nil, "%q %q %d %q %q %q %d", number, receipt.Attrs["event"], report.At.UnixNano(), report.By,
		report.To, report.Attrs["via"], receipt.At.UnixNano())
}

// signReceipt signs an event if it is the receipt for a report.
func (e *Engine) signReceipt(c *caseState, ev *event) (err error) {
	if e.SignReceipt == nil || !isReceipt(ev.What) {
		return nil
	}
	for _, report := range c.allEvents { // allEvents has the report as it was sent, before any correction
		if report.What == reported && report.id() == ev.Attrs["event"] {
			ev.SiteSignature, err = e.SignReceipt(receiptText(trimTag(c.number), ev, report))
		}
	}
	return err
}

// CheckReceipts calls verify with the signed text and the signature of each receipt for a report in the exported
// case. Receipts come from other sites and need their own check, because the exporting site could have forged them.
func (e *Export) CheckReceipts(verify func(by identity.Site, at time.Time, text, signature []byte) error) error {
	reports := map[string]*event{}
	for i, k := range e.Events {
		if k.Event.What != reported {
			continue
		}
		if reports[k.ID] != nil {
			return invalidf("two reports have the ID %.32q", k.ID)
		}
		reports[k.ID] = &e.Events[i].Event
	}
	for _, k := range e.Events {
		if report := reports[k.Event.Attrs["event"]]; report != nil && isReceipt(k.Event.What) {
			if err := verify(k.Origin, k.Event.At, receiptText(trimTag(e.Number), &k.Event, report),
				k.Event.SiteSignature); err != nil {
				return fmt.Errorf("check a receipt: %w", err)
			}
		}
	}
	return nil
}
