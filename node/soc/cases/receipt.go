package cases

import (
	"fmt"
	"time"

	"fengsui/gmcrypto/identity"
)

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
