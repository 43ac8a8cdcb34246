package notify

import "fengsui/node/soc/duty"

// Reach says whom an alert would reach now.
type Reach struct {
	OnDuty     bool // somebody has a post on the roster
	Channels   int  // that are on, and used for alerts
	Deliveries int  // that would go out at once
}

// AlertMessage is addressed as an alert is.
func AlertMessage() Message {
	return Message{Kind: KindAlert, To: []Address{{Post: duty.Officer}}, Urgent: true}
}

// Reach works out where an alert would go, and sends nothing.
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
	for _, notice := range s.buildNotices(m) {
		r.OnDuty = r.OnDuty || notice.State != NoRecipient
		r.Deliveries += len(notice.Rounds[0].Deliveries)
	}
	return r, nil
}
