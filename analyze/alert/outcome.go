package alert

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

// Outcomes. The words are written to records: do not change them.
const (
	OutcomeAttempt   Outcome = "attempt"
	OutcomeFailed    Outcome = "failed"
	OutcomeSucceeded Outcome = "likely_succeeded"
)
