package notify

import (
	"slices"
	"time"

	"fengsui/node/soc/notify/gateway"
)

// WayInbox is the channel kind that represents the console's inbox.
const WayInbox = "inbox"

// Result lists the people whom a message has reached.
type Result struct {
	People []Addressee
	Next   time.Time // time of the next attempt; zero when all deliveries have ended
}

// Addressee is one recipient of a message. Accepted, Waiting and Failed list the kinds of channels used for that
// person, grouped by the outcome of the delivery.
type Addressee struct {
	Name                      string
	Accepted, Waiting, Failed []string
}

// NoticesByKey returns the notices of the message with the given key. A message has one notice for each party that it
// is addressed to, numbered from 0.
func (n *Notifier) NoticesByKey(key string) (list []*Notice, err error) {
	all, err := n.notices.All()
	for i := 0; all[n.noticeID(key, i)] != nil; i++ {
		list = append(list, all[n.noticeID(key, i)])
	}
	return list, err
}

// Result returns the delivery status of a message so far. It returns nil for a key that was never sent or has been
// evicted.
func (n *Notifier) Result(key string) (*Result, error) {
	list, err := n.NoticesByKey(key)
	if err != nil || list == nil {
		return nil, err
	}
	s, err := n.loadSnapshot()
	if err != nil {
		return nil, err
	}
	return s.result(list), nil
}

// Preview returns the result that a message would have right after Send, without sending anything.
func (n *Notifier) Preview(m Message) (*Result, error) {
	s, err := n.loadSnapshot()
	if err != nil {
		return nil, err
	}
	return s.result(s.buildNotices(m)), nil
}

func (s *snapshot) result(notices []*Notice) *Result {
	result := &Result{}
	for _, n := range notices {
		// A round is one step of a notice's escalation. Its time is zero until it has started.
		for _, r := range n.Rounds {
			if r.At.IsZero() {
				continue
			}
			for _, who := range r.People {
				a := Addressee{Name: who.Name}
				if who.Account != "" {
					a.Accepted = []string{WayInbox}
				}
				for _, d := range r.Deliveries {
					if !s.canDeliverTo(d, who) {
						continue
					}
					a.add(d)
					if d.State == Waiting && (result.Next.IsZero() || d.At.Before(result.Next)) {
						result.Next = d.At
					}
				}
				result.People = append(result.People, a)
			}
		}
	}
	return result
}

// canDeliverTo reports whether a delivery can reach a person. A webhook or file delivery reaches anyone with a phone
// number or mail address, because it passes those on. Any other delivery must be addressed to the person. A chat robot
// therefore never counts, because it only posts to the site's own group.
func (s *snapshot) canDeliverTo(d Delivery, who Recipient) bool {
	if d.Kind != gateway.Webhook && d.Kind != gateway.File {
		return d.Person != "" && d.Person == who.Person
	}
	p := s.directory.Person(who.Person)
	return p != nil && (p.Phone != "" || p.Mail != "")
}

// add lists the delivery's channel kind under its outcome. An Unchecked delivery, for which the gateway responded
// without confirming success, counts as accepted.
func (a *Addressee) add(d Delivery) {
	list := map[string]*[]string{
		Accepted:  &a.Accepted,
		Unchecked: &a.Accepted,
		Waiting:   &a.Waiting,
		Failed:    &a.Failed,
	}[d.State]
	if list != nil && !slices.Contains(*list, d.Kind) {
		*list = append(*list, d.Kind)
	}
}

// Recipients returns the people to whom a message would go first, and sends nothing.
func (n *Notifier) Recipients(m Message) ([]Recipient, error) {
	s, err := n.loadSnapshot()
	if err != nil {
		return nil, err
	}
	var people []Recipient
	for _, notice := range s.buildNotices(m) {
		people = append(people, notice.Rounds[0].People...)
	}
	return people, nil
}
