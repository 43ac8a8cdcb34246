package triage

import (
	"encoding/json"
	"slices"
	"time"

	"fengsui/analyze/exception"
	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Verb is the type of an act. An act is one recorded step that an analyst has taken on a group, and a group holds the
// similar alerts of one site and one day. The values are exchanged between sites and must never change.
type Verb string

// Verbs.
const (
	Take              Verb = "take"
	HandOver          Verb = "hand"  // hand over to a person or a site
	MarkFalsePositive Verb = "false" // mark as a false positive; with Action.Order, also suppress similar alerts
	Close             Verb = "close"
	Reopen            Verb = "reopen"
	Block             Verb = "block" // block the attacker; also assigns an open group to the analyst
	// Isolate cuts the victim off the network. It appears only in a user's request (Decision). It is recorded as a
	// Block act with the Isolate flag, so that older nodes carry it out too.
	Isolate Verb = "isolate"
	Note    Verb = "note"
	Undo    Verb = "undo"
)

// State is the triage state of a group.
type State string

// States.
const (
	StateOpen          State = "open"
	StateTaken         State = "taken"
	StateHanded        State = "handed" // handed over and not taken yet
	StateFalsePositive State = "false"
	StateDone          State = "done"
)

// Person is a user at a site. An empty Name means anyone on duty there.
type Person struct {
	Site     identity.Site `json:"site" maxLength:"32"`
	Name     string        `json:"name,omitempty" maxLength:"128" doc:"of the account"`
	FullName string        `json:"full,omitempty" maxLength:"128"`
}

// String returns name@site, or only the site if Name is empty.
func (p Person) String() string {
	if p.Name == "" {
		return p.Site.String()
	}
	return p.Name + "@" + p.Site.String()
}

// covers reports whether p is other, or stands for everyone at other's site.
func (p Person) covers(other Person) bool {
	return p.Site == other.Site && (p.Name == "" || p.Name == other.Name)
}

// Order is an instruction to block an address, isolate a host or suppress alerts until a given time. It is enforced at
// the group's site. For a block, GroupKey.Source is the address to block, even if that address was the destination of
// the alerts.
type Order struct {
	GroupKey
	Until time.Time `json:"until"`
}

// Action is the content of an act. It is exchanged between sites as JSON, so fields may only be added.
//
// To is the recipient of a HandOver. Override makes a Take succeed even though somebody else has the group. Isolate
// turns a Block into the isolation of the victim. Undoes is the ID of the act that an Undo reverts.
type Action struct {
	Verb     Verb    `json:"verb"`
	By       Person  `json:"by"`
	Text     string  `json:"text,omitempty"`
	To       *Person `json:"to,omitempty"`
	Order    *Order  `json:"order,omitempty"`
	Override bool    `json:"over,omitempty" doc:"done in the knowledge that somebody else had the group"`
	Isolate  bool    `json:"isolate,omitempty" doc:"a block that cuts a host of the site off"`
	Undoes   string  `json:"undoes,omitempty"`
	Sender   string  `json:"sender,omitempty" doc:"false: the mark was made by retracting this sender of logs"`
	// UpTo and Count are the time of the newest alert and the number of matches when the group was closed. A later
	// alert or a higher count reopens the group.
	UpTo  time.Time `json:"up_to,omitzero" doc:"the newest alert that was known when the group was closed"`
	Count uint64    `json:"count,omitempty" doc:"and how many matches were"`

	Except exception.Conditions `json:"except,omitzero" doc:"false: for these alerts alone; note: the same, but the group has others too"`

	Automatic string `json:"automatic,omitempty" enum:"cause_false,cause_stands,other_alerts" doc:"why the node has done this itself"`

	isOnEvidence bool // the group shows that a host may be compromised; set only until the action is stored
}

// Act is an Action as recorded in the history of its group, with an ID and a time. Unsigned is set if the act arrived
// without the signature of its site.
type Act struct {
	ID string    `json:"id"`
	At time.Time `json:"at"`
	Action
	Unsigned bool `json:"unsigned,omitempty" doc:"it came without the signature of its site"`
	Undone   bool `json:"undone,omitempty"`
	// Preempted marks a Take that had no effect, because somebody else had taken the group first.
	Preempted bool `json:"late,omitempty" doc:"somebody at another site had taken the group first, and keeps it"`
}

// Status is the triage status that results from a group's acts.
type Status struct {
	State State `json:"state" enum:"open,taken,handed,false,done"`
	// Holder is the assignee: the person who took the group, was handed it, closed it or marked it as a false positive.
	Holder       *Person   `json:"holder,omitempty" doc:"who has it, was handed it, or ended it"`
	BlockedUntil time.Time `json:"blocked,omitzero" doc:"until when an address is to be blocked for it"`
	// BlockedAddress is the blocked address. If there are several, it is the one whose block ends last.
	BlockedAddress string    `json:"blocked_address,omitempty" doc:"which; of several, the one that is blocked longest"`
	IsolatedUntil  time.Time `json:"isolated,omitzero" doc:"until when its victim is to be cut off"`
	// SuppressedUntil is the time until which similar alerts are suppressed.
	SuppressedUntil time.Time `json:"suppressed,omitzero" doc:"until when its like is to be suppressed"`
	ActCount        int       `json:"acts,omitempty"`

	closedLastAlert time.Time
	closedCount     uint64
	exceptions      []exception.Conditions // of all acts
	// These say whether the last mark as a false positive is for the exceptions alone, or follows the group's causes.
	isMarkNarrow, isMarkDerived bool
}

// IsHeldAgainst reports whether the group is assigned to somebody other than by.
func (s *Status) IsHeldAgainst(by Person) bool { return s.Holder != nil && !s.Holder.covers(by) }

// current returns the status at the time now. It clears the orders that have expired, and reopens a closed group if g
// has new alerts. A nil status, that of a group without acts, is open.
func (s *Status) current(now time.Time, g *Group) Status {
	if s == nil {
		return Status{State: StateOpen}
	}
	out := *s
	if s.State == StateDone && (g.Last.After(s.closedLastAlert) || g.Count > s.closedCount) || s.isMarkExceeded(g) {
		out.State = StateOpen
		out.Holder = nil
	}
	if s.BlockedUntil.Before(now) {
		out.BlockedUntil = time.Time{}
		out.BlockedAddress = ""
	}
	if s.IsolatedUntil.Before(now) {
		out.IsolatedUntil = time.Time{}
	}
	if s.SuppressedUntil.Before(now) {
		out.SuppressedUntil = time.Time{}
	}
	return out
}

// history holds the acts of a group, in order, and the resulting status.
type history struct {
	acts   []Act
	status *Status // nil if there are no acts
}

// deriveHistory decodes the acts of a group and computes its status. It is a pure function. Acts that are unreadable or
// come from a newer version have no effect.
func deriveHistory(list []actlog.Act) (h history) {
	if len(list) == 0 {
		return h
	}
	for _, raw := range list {
		a := Act{ID: raw.ID, At: raw.At, Unsigned: raw.Unsigned}
		if json.Unmarshal(raw.Body, &a.Action) != nil {
			continue
		}
		// Some timestamps can be decoded but not encoded, which would break every response that includes this act.
		if _, err := json.Marshal(a); err != nil {
			continue
		}
		a.By.Site = raw.Origin // do not trust the site in the body
		if a.Verb == Undo {
			if target := h.find(a.Undoes); canUndo(a.By.Site, target) {
				target.Undone = true
			}
		}
		h.acts = append(h.acts, a)
	}
	h.status = &Status{State: StateOpen, ActCount: len(h.acts)}
	for i := range h.acts {
		if a := &h.acts[i]; !a.Undone {
			h.status.apply(a)
		}
	}
	return h
}

func (h history) find(id string) *Act {
	if i := slices.IndexFunc(h.acts, func(a Act) bool { return a.ID == id }); i >= 0 {
		return &h.acts[i]
	}
	return nil
}

// concernsOrder reports whether an action gives an order or takes one back.
func (h history) concernsOrder(action *Action) bool {
	undone := h.find(action.Undoes)
	return action.Order != nil || undone != nil && undone.Order != nil
}

// canUndo reports whether a site may undo an act. A site may undo only the acts made at its own tier (province, city or
// county) or below, so a county cannot lift the province's block. Tiers are compared instead of ancestry, so that after
// a county is moved, its new city can undo the acts of the old city.
func canUndo(site identity.Site, a *Act) bool {
	return a != nil && a.Verb != Undo && !topology.Outranks(a.By.Site, site)
}

func (s *Status) apply(a *Act) {
	by := a.By
	if !a.Except.IsZero() {
		s.exceptions = append(s.exceptions, a.Except)
		s.SuppressedUntil = a.Order.laterOfEndAnd(s.SuppressedUntil)
	}
	switch a.Verb {
	case Take:
		a.Preempted = s.State == StateTaken && !s.Holder.covers(by) && !a.Override
		if !a.Preempted {
			s.State, s.Holder = StateTaken, &by
		}
	case HandOver:
		if a.To != nil {
			s.State = StateHanded
			s.Holder = a.To
		}
	case MarkFalsePositive:
		s.State, s.Holder = StateFalsePositive, &by
		s.isMarkNarrow = !a.Except.IsZero()
		s.isMarkDerived = a.Automatic == CauseIsFalse
		s.SuppressedUntil = a.Order.laterOfEndAnd(s.SuppressedUntil)
	case Close:
		s.State, s.Holder = StateDone, &by
		s.closedLastAlert = a.UpTo
		s.closedCount = a.Count
	case Reopen:
		s.State = StateOpen
		s.Holder = nil
	case Block:
		if a.Isolate {
			s.IsolatedUntil = a.Order.laterOfEndAnd(s.IsolatedUntil)
		} else if a.Order != nil && !a.Order.Until.Before(s.BlockedUntil) {
			s.BlockedUntil = a.Order.Until
			s.BlockedAddress = a.Order.Source
		}
		if s.State == StateOpen {
			s.State, s.Holder = StateTaken, &by
		}
	}
}

// laterOfEndAnd returns the later of t and the order's end. It returns t for a nil order.
func (o *Order) laterOfEndAnd(t time.Time) time.Time {
	if o != nil && o.Until.After(t) {
		return o.Until
	}
	return t
}
