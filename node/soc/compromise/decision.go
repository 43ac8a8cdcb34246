package compromise

import (
	"encoding/json"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/triage"
)

// topic is the subject under which decisions about hosts are logged.
const topic = "compromise"

// Verb is the kind of a decision about a host. The values are exchanged between sites and must never change.
type Verb string

// Verbs.
const (
	Contain   Verb = "contain" // a person states that the host is cut off
	Clean     Verb = "clean"
	MarkFalse Verb = "false"
	Confirm   Verb = "confirm" // a person has found that the host is compromised
	Reopen    Verb = "reopen"  // takes back all earlier decisions
	Undo      Verb = "undo"    // takes back the last decision
)

// Withdraw marks only the findings of corrected detections as false positives. It is logged as MarkFalse, which the
// sites that run an earlier release understand too.
const Withdraw Verb = "withdraw"

// Verbs lists the verbs that are logged. It is read-only.
var Verbs = []Verb{Contain, Clean, MarkFalse, Confirm, Reopen, Undo}

// action is one decision as stored in the body of an act, which is an entry in a log that is replicated between sites.
// It is exchanged as JSON, so fields may only be added.
type action struct {
	Verb Verb          `json:"verb"`
	By   triage.Person `json:"by"`
	Text string        `json:"text,omitempty"`
	// UpTo is the time up to which Clean covers the host's activity, or MarkFalse the logs of a sender.
	UpTo time.Time `json:"up_to,omitzero"`
	// Findings holds the keys of the findings that MarkFalse covers, with their future repeats.
	Findings []string `json:"findings,omitempty"`
	// Contained is since when the host was contained, in a Clean. It outlasts the isolation that it comes from.
	Contained time.Time `json:"contained,omitzero"`
	// Undoes is the time of the decision that Undo takes back.
	Undoes time.Time `json:"undoes,omitzero"`
}

// HostDecision is a decision in a host's history.
type HostDecision struct {
	At   time.Time     `json:"at"`
	Verb Verb          `json:"verb" enum:"contain,clean,false,confirm,reopen,undo"`
	By   triage.Person `json:"by"`
	Text string        `json:"text,omitempty"`
}

type timedAction struct {
	action
	at time.Time
}

// decisions is the combined effect of all acts on one record, which holds the findings about one address or host name.
// The zero value means that nobody has decided anything.
type decisions struct {
	history     []HostDecision
	inForce     []timedAction // the decisions that have not been undone
	confirmedBy identity.Site
	statement   *HostDecision // the last Contain since the host was last closed, or nil
	// containedAt is the first containment or cleaning since the host was last closed.
	containedAt   time.Time
	closedAt      time.Time
	cleanedUpTo   time.Time
	falseFindings []string
	wasConfirmed  bool // the host was confirmed when it was cleaned
	reopenedAt    time.Time

	// retractedUpTo is set only in the decisions about a sender, whose logs are taken back up to that time.
	retractedUpTo time.Time
}

// asCase returns the key under which the log stores the acts on the record with this ID.
func (id ID) asCase() actlog.Case {
	site, key := id.split()
	return actlog.Case{Topic: topic, Home: site, Key: key}
}

// deriveDecisions replays the acts on a record. An act has no effect if it is unreadable, has an implausible time, or
// has an unknown verb from a later release.
func deriveDecisions(list []actlog.Act) *decisions {
	d := &decisions{}
	var inForce []timedAction
	for _, act := range list {
		a := timedAction{at: act.At.UTC()}
		if json.Unmarshal(act.Body, &a.action) != nil || !arePlausible(a.at) || !slices.Contains(Verbs, a.Verb) {
			continue
		}
		a.By.Site = act.Origin // the site in the body is not trusted
		d.history = append(d.history, HostDecision{At: a.at, Verb: a.Verb, By: a.By, Text: a.Text})
		if a.Verb == Undo {
			inForce = slices.DeleteFunc(inForce, func(other timedAction) bool {
				return other.at.Equal(a.Undoes) && other.By.Site == a.By.Site
			})
			continue
		}
		inForce = append(inForce, a)
	}
	for _, a := range inForce {
		d.apply(&a.action, a.at)
	}
	d.inForce = inForce
	return d
}

func (d *decisions) apply(a *action, at time.Time) {
	switch a.Verb {
	case Contain:
		d.noteContainment(at)
		d.statement = &HostDecision{At: at, Verb: a.Verb, By: a.By, Text: a.Text}
	case Clean:
		if !arePlausible(a.Contained) {
			a.Contained = at
		}
		d.noteContainment(timeutil.Earlier(at, a.Contained))
		d.cleanedUpTo = timeutil.Later(d.cleanedUpTo, a.UpTo)
		d.wasConfirmed = d.confirmedBy != ""
		d.close(at)
	case MarkFalse:
		d.falseFindings = slices.Concat(d.falseFindings, a.Findings)
		d.retractedUpTo = timeutil.Later(d.retractedUpTo, a.UpTo)
		d.close(at)
	case Confirm:
		d.confirmedBy = a.By.Site
	case Reopen:
		*d = decisions{history: d.history, reopenedAt: at}
	case Undo: // deriveDecisions has already removed the decision that is undone
	}
}

func (d *decisions) noteContainment(at time.Time) {
	if d.statement == nil {
		d.containedAt = at
	}
}

func (d *decisions) close(at time.Time) {
	d.closedAt = at
	d.confirmedBy = ""
	d.statement = nil
}
