package notify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/node/storage/docstore"
)

// Text is a text in Chinese and English. If one language is missing, the other is used.
type Text struct {
	ZH string `json:"zh" maxLength:"2000"`
	EN string `json:"en" maxLength:"2000"`
}

// In returns the English text if language is "en", and the Chinese text otherwise.
func (t Text) In(language string) string {
	if language == "en" {
		return cmp.Or(t.EN, t.ZH)
	}
	return cmp.Or(t.ZH, t.EN)
}

// Address identifies the addressee of a message by one of its fields. A unit is an organization in the site's
// directory. Role is the English name of a role in the emergency plan, and addresses every person and unit that holds
// it. Post is a position on the duty roster, and addresses its current holder.
type Address struct {
	Role    string `json:"role,omitempty" maxLength:"128" doc:"of the plan, by its English name: each person and each unit that holds it"`
	Unit    string `json:"unit,omitempty" maxLength:"64"`
	Person  string `json:"person,omitempty" maxLength:"64"`
	Account string `json:"account,omitempty" maxLength:"128"`
	Post    string `json:"post,omitempty" enum:",leader,officer,analyst,backup" doc:"who has it now"`
}

// These are the kinds of messages that are not updates to a case. The others, such as "incident" and "ticket", are
// named after the kind of case. Each kind has a rule, which is the site's setting for how such messages are delivered.
const (
	KindAlert    = "alert"
	KindDeadline = "clock"
	KindDuty     = "duty" // gaps in the roster and test calls; its rule also serves any kind that has none
)

// Kinds lists the kinds of messages that have a rule.
func Kinds() []string {
	return []string{KindAlert, KindDeadline, "incident", "warning", "ticket", "report", KindDuty}
}

// Message is a notification to send. It becomes one Notice for each party that it addresses.
type Message struct {
	// Key deduplicates messages: Send ignores a message whose key it has already accepted.
	Key         string    `json:"key" doc:"a message is taken once by it"`
	Kind        string    `json:"kind"`
	To          []Address `json:"-"`
	TestChannel string    `json:"only,omitempty" doc:"the one channel that a test goes through"`
	Title       Text      `json:"title"`
	Body        Text      `json:"body"`
	Link        string    `json:"link,omitempty" doc:"a page of the console"`
	Urgent      bool      `json:"urgent,omitempty" doc:"breaks the quiet hours"`
	// NeedsConfirmation makes the notice escalate to further people, round by round, until someone confirms it.
	NeedsConfirmation bool `json:"confirm,omitempty" doc:"goes to the next while nobody confirms"`
	Drill             bool `json:"drill,omitempty"`
	// Via lists the delivery methods that the emergency plan prescribes for this message. It is ignored if the site has
	// saved its own Rules.
	Via []string `json:"via,omitempty" doc:"the ways that the plan's rule for it names; rules that the site has saved come first"`
}

// States of a notice.
const (
	Notified = "told" // no confirmation is required
	// Calling means that the notice waits for a confirmation, and escalates round by round.
	Calling     = "calling"
	Confirmed   = "confirmed"
	Unanswered  = "unanswered" // all rounds have timed out; it can still be confirmed
	NoRecipient = "nobody"     // the directory and the roster have no person for the address
)

// Notice is a message addressed to one party, with its delivery status.
type Notice struct {
	docstore.Head
	Message
	At  time.Time `json:"at"`
	For Address   `json:"for"`
	// Copy is set on every notice of a message but the first. Shared channels (chat robots, webhooks and files) get
	// only the first.
	Copy        bool      `json:"copy,omitempty" doc:"not the first notice of its message: robots, webhooks and files have had that one"`
	State       string    `json:"state" enum:"told,calling,confirmed,unanswered,nobody"`
	Rounds      []Round   `json:"rounds"`
	NextRoundAt time.Time `json:"next,omitzero" doc:"calling: when the next round begins"`
	Answer      *Answer   `json:"answer,omitempty"`
}

// Answer is a confirmation.
type Answer struct {
	At   time.Time `json:"at"`
	By   string    `json:"by"`
	Note string    `json:"note,omitempty"`
}

// Round is one step of a notice's escalation: the people who are notified at the same time. As says why they are
// notified: as the holder of a post, as a deputy, or as the head of the unit. At is the time at which the round
// started, and is zero until then.
type Round struct {
	As         string      `json:"as,omitempty" doc:"a post, or deputy, or head of the unit"`
	At         time.Time   `json:"at,omitzero" doc:"none: it has not come to them"`
	People     []Recipient `json:"people,omitempty"`
	Deliveries []Delivery  `json:"deliveries,omitempty"`
}

// Recipient is a person in the directory, an account, or both. Read is when the recipient read the notice in the
// console.
type Recipient struct {
	Person  string    `json:"person,omitempty"`
	Account string    `json:"account,omitempty"`
	Name    string    `json:"name"`
	Read    time.Time `json:"read,omitzero" doc:"in the console"`
}

// States of a delivery.
const (
	Waiting   = "waiting"   // for its turn, the end of the quiet hours, or a retry
	Accepted  = "accepted"  // by the gateway
	Unchecked = "unchecked" // an SMS gateway responded, but the channel has no setting by which to recognize success
	Failed    = "failed"
	Dropped   = "dropped" // the notice was confirmed first
)

// Delivery is a notice on one channel. Person is empty if a single message serves all the recipients of the round. At
// is the time of the next attempt while the delivery is Waiting, and afterwards the time at which it ended. Error is
// the error of the last attempt. Summarized means that a chat robot was sent one summary of this and other notices.
type Delivery struct {
	Channel    string    `json:"channel"`
	Kind       string    `json:"kind"` // of the channel
	Person     string    `json:"person,omitempty" doc:"none: one post for the whole round"`
	State      string    `json:"state" enum:"waiting,accepted,failed,dropped,unchecked"`
	At         time.Time `json:"at" doc:"waiting: the next try; else when it ended"`
	Tries      int       `json:"tries,omitempty"`
	Error      string    `json:"error,omitempty" doc:"of the last try"`
	Summarized bool      `json:"summary,omitempty" doc:"a robot was sent one summary of this and other notices"`
	ErrorCode  string    `json:"error_code,omitempty" doc:"rate_limited or failed; releases up to 0.5.0 store none"`
}

// These are the values of Delivery.ErrorCode.
const (
	codeFailed      = "failed"
	codeRateLimited = "rate_limited"
)

// isRateLimited reports whether the last try met a robot's rate limit.
func (d *Delivery) isRateLimited() bool {
	if d.ErrorCode == "" {
		return strings.HasPrefix(d.Error, "rate limit") // as releases up to 0.5.0 word it
	}
	return d.ErrorCode == codeRateLimited
}

func (n *Notice) clone() *Notice {
	c := *n
	c.Rounds = slices.Clone(n.Rounds)
	for i, r := range c.Rounds {
		c.Rounds[i].People = slices.Clone(r.People)
		c.Rounds[i].Deliveries = slices.Clone(r.Deliveries)
	}
	return &c
}

// deliveries yields each delivery with its index.
func (n *Notice) deliveries(yield func(deliveryIndex, *Delivery) bool) {
	for i := range n.Rounds {
		for j := range n.Rounds[i].Deliveries {
			if !yield(deliveryIndex{i, j}, &n.Rounds[i].Deliveries[j]) {
				return
			}
		}
	}
}

type deliveryIndex struct{ round, delivery int }

// recipient finds an account in the rounds that have started. It returns nil if there is none.
func (n *Notice) recipient(account string) *Recipient {
	for _, r := range n.Rounds {
		for i, p := range r.People {
			if p.Account == account && account != "" && !r.At.IsZero() {
				return &r.People[i]
			}
		}
	}
	return nil
}

// AwaitsConfirmation reports whether a confirmation is required and has not arrived.
func (n *Notice) AwaitsConfirmation() bool { return n.State == Calling || n.State == Unanswered }

// NeedsAttention reports whether the notice has a delivery error, is unanswered, or has no recipient.
func (n *Notice) NeedsAttention() bool {
	for _, d := range n.deliveries {
		if d.Error != "" {
			return true
		}
	}
	return n.State == Unanswered || n.State == NoRecipient
}

// Undelivered reports whether the notice has deliveries and all of them have failed so far. Waiting for a chat robot's
// rate limit is not a failure.
func (n *Notice) Undelivered() (failed bool) {
	for _, d := range n.deliveries {
		if d.Error == "" || d.isRateLimited() {
			return false
		}
		failed = true
	}
	return failed
}

// HasUncheckedDelivery reports whether the notice has a delivery whose acceptance by the gateway is unknown.
func (n *Notice) HasUncheckedDelivery() bool {
	for _, d := range n.deliveries {
		if d.State == Unchecked {
			return true
		}
	}
	return false
}

// HasUnattemptedDelivery reports whether some delivery is waiting for its first attempt with no error recorded.
func (n *Notice) HasUnattemptedDelivery() bool {
	for _, d := range n.deliveries {
		if d.State == Waiting && d.Tries == 0 && d.Error == "" {
			return true
		}
	}
	return false
}
