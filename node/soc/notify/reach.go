package notify

import "fengsui/node/soc/duty"

// Reach summarizes who would be notified if an alert were raised now.
type Reach struct {
	OnDuty     bool // the roster has a person on duty
	Channels   int  // enabled channels that are used for alerts
	Deliveries int  // deliveries that would be sent immediately
}

// AlertMessage returns an empty message with the kind, address and urgency of an alert. It is addressed to the officer
// on duty.
func AlertMessage() Message {
	return Message{Kind: KindAlert, To: []Address{{Post: duty.Officer}}, Urgent: true}
}

// Reach computes where an alert would go, without sending anything.
func (n *Notifier) Reach() (r Reach, err error) {
	s, err := n.loadSnapshot()
	if err != nil {
		return r, err
	}
	m := AlertMessage()
	for _, c := range s.channels {
		if s.rules.uses(&m, c) {
			r.Channels++
		}
	}
	// A notice is the message for one addressee. It escalates in rounds, and only the first round is sent immediately.
	for _, notice := range s.buildNotices(m) {
		r.OnDuty = r.OnDuty || notice.State != NoRecipient
		r.Deliveries += len(notice.Rounds[0].Deliveries)
	}
	return r, nil
}
