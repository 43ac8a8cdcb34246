package alert

import (
	"net/netip"
	"slices"
)

// Side names one end of an alert.
type Side uint8

// The ends of an alert.
const (
	SideUnknown     Side = iota
	SideSource           // Src
	SideDestination      // Dst
)

// Outcome is how an attack ended, as far as traffic or logs show. It is "" when nothing is known.
type Outcome string

// Outcomes. The values are written to records: do not change them.
const (
	OutcomeAttempt   Outcome = "attempt"
	OutcomeFailed    Outcome = "failed"
	OutcomeSucceeded Outcome = "likely_succeeded"
)

// LabelOutcome is the metadata key in which a rule declares the outcome that its match implies.
const LabelOutcome = "outcome"

// Other is the opposite end.
func (s Side) Other() Side {
	switch s {
	case SideSource:
		return SideDestination
	case SideDestination:
		return SideSource
	}
	return SideUnknown
}

// String returns the value of the rule keyword target: src_ip, dest_ip, or "".
func (s Side) String() string {
	switch s {
	case SideSource:
		return "src_ip"
	case SideDestination:
		return "dest_ip"
	}
	return ""
}

// ParseSide is the inverse of String. Any other word gives SideUnknown.
func ParseSide(word string) Side {
	switch word {
	case "src_ip":
		return SideSource
	case "dest_ip":
		return SideDestination
	}
	return SideUnknown
}

// End returns the address and port of a side, or the zero value if the alert has none.
func (a *Alert) End(s Side) netip.AddrPort {
	switch s {
	case SideSource:
		return a.Src
	case SideDestination:
		return a.Dst
	}
	return netip.AddrPort{}
}

// outcomes lists all outcomes, least severe first.
var outcomes = []Outcome{OutcomeFailed, OutcomeAttempt, OutcomeSucceeded}

// ParseOutcome returns the first of the words that is an outcome, or "".
func ParseOutcome(words ...string) Outcome {
	for _, word := range words {
		if slices.Contains(outcomes, Outcome(word)) {
			return Outcome(word)
		}
	}
	return ""
}

// Graver returns the more severe of two outcomes, so that one success among failures counts as a success.
func (o Outcome) Graver(other Outcome) Outcome {
	if slices.Index(outcomes, other) > slices.Index(outcomes, o) {
		return other
	}
	return o
}

// Refused reports whether the HTTP server rejected the request. A 5xx other than 501 means that the request reached the
// application, so it is not a rejection.
func (a *Alert) Refused() bool { return a.Status >= 400 && a.Status < 500 || a.Status == 501 }
