package scenario

import (
	_ "embed"
	"fmt"
	"net/netip"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/ml/baseline"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/place"
)

// Name is the detector in alerts.
const Name = "scenario"

// Labels in the metadata of alerts that say what was measured, one value a step.
const (
	LabelWhy   = "why"
	LabelWhyZH = "why_zh"
)

// Shipped are the scenarios that come with the program. The text uses no key that an earlier release refuses, so it can be issued to any site.
//
//go:embed shipped.yaml
var Shipped string

// Scenario is one behaviour.
type Scenario struct {
	Name           string
	Title, TitleZH string
	Level          alert.Level
	Stage          correlate.Stage
	Techniques     []string
	Off            string // why it does not run; "" when it does
	// Target and Outcome go into its alerts. No file says them: the built-in scenarios have them.
	Target  alert.Side
	Outcome alert.Outcome

	within time.Duration // from one step to the next
	quiet  time.Duration // of a key after its alert
	steps  []*step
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

// step is which events count, for whom, and when they are enough.
type step struct {
	match     *rule.Expr
	direction string
	by        []field
	last      bool // of its scenario

	gauge  string // its word among gauges
	of     field  // whose values it takes, if any
	count  int
	leak   time.Duration
	limits baseline.Limits
}

// id names what a step remembers. It leaves out the match and the limits, so that tuning them loses nothing that was learnt.
func (s *Scenario) id(i int) string {
	return fmt.Sprint(s.Name, " ", i, s.steps[i].by, " ", s.steps[i].gauge, " ", s.steps[i].of)
}

// Site is what scenarios need to know of where they run.
type Site struct {
	Inside func(netip.Addr) bool // which addresses are its own
	Places *place.Table          // may be nil
}
