package scenario

import (
	"fmt"
	"net/netip"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/ml/baseline"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/mailsign"
	"fengsui/capture/place"
)

// Name is the detector name that appears in the alerts of scenarios.
const Name = "scenario"

// These are keys of an alert's metadata. Their values say, in English and in Chinese, what each step measured.
const (
	LabelWhy   = "why"
	LabelWhyZH = "why_zh"
)

// Scenario is a rule about behaviour over time. It is a sequence of steps that must trigger one after another for the
// same key, such as an address or an account.
type Scenario struct {
	Name           string
	Title, TitleZH string
	Level          alert.Level
	Stage          correlate.Stage // how far the attack has advanced, in terms of ATT&CK tactics
	Techniques     []string
	Off            string // why it does not run; "" when it does
	// Target (the side of the connection that is attacked) and Outcome are copied into the scenario's alerts. Only
	// built-in scenarios have them; files cannot set them.
	Target  alert.Side
	Outcome alert.Outcome
	// CVEs names the vulnerabilities that the attack of a built-in scenario exploits.
	CVEs []string
	// NoAttack marks a built-in scenario that reports a breach of policy or a weak setting. It overrides Stage.
	NoAttack bool
	// SourceOnly leaves the destination's address out of a built-in scenario's alerts, because it is only one of many.
	SourceOnly bool

	maxStepInterval time.Duration // longest time from one step to the next
	suppressFor     time.Duration // how long further alerts for a key are suppressed after an alert
	steps           []*step
	commonDomains   []string // domains that beacon detection ignores; a scenario that lists them needs no steps
}

// Learns reports whether a step of the scenario compares events with a learnt baseline.
func (s *Scenario) Learns() bool {
	for _, st := range s.steps {
		if gauges[st.gauge].learns {
			return true
		}
	}
	return false
}

// Conditions returns, for each step, the condition that selects its events.
func (s *Scenario) Conditions() []*rule.Expr {
	conditions := make([]*rule.Expr, len(s.steps))
	for i, st := range s.steps {
		conditions[i] = st.match
	}
	return conditions
}

// step is one stage of a scenario. It selects events by match and direction, and separates them by the values of
// keyFields. The events of each key go into a gauge, such as a leaky bucket or a learnt baseline, which decides when
// the step triggers.
type step struct {
	match     *rule.Expr
	direction string // inbound, outbound or internal, relative to the site; "" accepts any
	request   string // a further condition, as a key of the map requestFilters; "" accepts any event
	keyFields []field
	isLast    bool // this is the last step of its scenario

	gauge         string           // the kind of gauge, as a key of the map gauges
	measuredField field            // the field that the gauge reads, if any
	count         int              // events at which a bucket or a periodicity gauge triggers
	leakInterval  time.Duration    // time in which one event drains from a bucket
	limits        baseline.Limits  // thresholds of the gauges that learn a baseline
	mailVerdict   mailsign.Verdict // the kind of mail that a "mail" gauge reports
	habitCapacity int              // usual values that a "habit" gauge remembers for a key; 0 means the default
}

// id identifies the saved state of step i. It leaves out the match and the limits, so that tuning them keeps the learnt
// baselines.
func (s *Scenario) id(i int) string {
	return fmt.Sprint(s.Name, " ", i, s.steps[i].keyFields, " ", s.steps[i].gauge, " ", s.steps[i].measuredField)
}

// Site describes the site in which scenarios run.
type Site struct {
	Inside func(netip.Addr) bool // reports whether an address belongs to the site
	Places *place.Table          // maps addresses to their locations; may be nil
}
