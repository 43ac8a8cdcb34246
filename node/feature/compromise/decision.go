package compromise

import (
	"encoding/json"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage"
)

// topic is the subject under which decisions about hosts are logged.
const topic = "compromise"

// Verb is the kind of a decision about a host. The values are exchanged between sites and must never change.
type Verb string

// Verbs.
const (
	Contain   Verb = "contain" // the host has been cut off
	Clean     Verb = "clean"
	MarkFalse Verb = "false"
	Confirm   Verb = "confirm" // a person has found that the host is compromised
	Reopen    Verb = "reopen"  // takes back all earlier decisions
)

// action is the content of an act. It is exchanged between sites as JSON, so fields may only be added.
type action struct {
	Verb Verb          `json:"verb"`
	By   triage.Person `json:"by"`
	Text string        `json:"text,omitempty"`
	// UpTo is the time up to which Clean covers the host's activity.
	UpTo time.Time `json:"up_to,omitzero"`
	// Findings holds the keys of the findings that MarkFalse covers, with their future repeats.
	Findings []string `json:"findings,omitempty"`
}

// HostDecision is a decision in a host's history.
type HostDecision struct {
	At   time.Time     `json:"at"`
	Verb Verb          `json:"verb" enum:"contain,clean,false,confirm,reopen"`
	By   triage.Person `json:"by"`
	Text string        `json:"text,omitempty"`
}

// decisions is the effect of all acts on one record. The zero value means that nobody has decided anything.
type decisions struct {
	history     []HostDecision
	confirmedBy identity.Site
	isContained bool
	// containedAt is the first containment or cleaning since the host was last closed.
	containedAt   time.Time
	closedAt      time.Time
	cleanedUpTo   time.Time
	falseFindings []string
	wasConfirmed  bool // the host was confirmed when it was cleaned
}

func (id ID) asCase() acts.Case {
	site, key := id.split()
	return acts.Case{Topic: topic, Home: site, Key: key}
}

// deriveDecisions replays the acts on a record. Acts that are unreadable or come from a later release have no effect.
func deriveDecisions(list []acts.Act) *decisions {
	d := &decisions{}
	for _, act := range list {
		var a action
		at := act.At.UTC()
		if json.Unmarshal(act.Body, &a) != nil || !arePlausible(at) {
			continue
		}
		a.By.Site = act.Origin // the site in the body is not trusted
		if d.apply(&a, at) {
			d.history = append(d.history, HostDecision{At: at, Verb: a.Verb, By: a.By, Text: a.Text})
		}
	}
	return d
}

// apply returns false for an unknown verb.
func (d *decisions) apply(a *action, at time.Time) bool {
	switch a.Verb {
	case Contain:
		d.noteContainment(at)
		d.isContained = true
	case Clean:
		d.noteContainment(at)
		d.cleanedUpTo = later(d.cleanedUpTo, a.UpTo)
		d.wasConfirmed = d.confirmedBy != ""
		d.close(at)
	case MarkFalse:
		d.falseFindings = slices.Concat(d.falseFindings, a.Findings)
		d.close(at)
	case Confirm:
		d.confirmedBy = a.By.Site
	case Reopen:
		*d = decisions{history: d.history}
	default:
		return false
	}
	return true
}

func (d *decisions) noteContainment(at time.Time) {
	if !d.isContained {
		d.containedAt = at
	}
}

func (d *decisions) close(at time.Time) {
	d.closedAt = at
	d.confirmedBy = ""
	d.isContained = false
}
