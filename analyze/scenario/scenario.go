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

// Metadata keys of alerts that describe the measurements, with one value for each step.
const (
	LabelWhy   = "why"
	LabelWhyZH = "why_zh"
)

// Shipped are the scenarios that come with the program. The text uses no key that an earlier release refuses, so it can
// be issued to any site.
//
//go:embed shipped.yaml
var Shipped string

// Scenario is a rule about behaviour over time.
type Scenario struct {
	Name           string
	Title, TitleZH string
	Level          alert.Level
	Stage          correlate.Stage
	Techniques     []string
	Off            string // why it does not run; "" when it does
	// Target and Outcome are copied into its alerts. Only built-in scenarios have them; files cannot set them.
	Target  alert.Side
	Outcome alert.Outcome

	maxStepInterval time.Duration // from one step to the next
	suppressFor     time.Duration // how long a key is suppressed after its alert
	steps           []*step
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

// step defines which events count, under which key, and the threshold.
type step struct {
	match     *rule.Expr
	direction string
	keyFields []field
	isLast    bool // of its scenario

	gauge         string          // its key in gauges
	measuredField field           // the field that the gauge reads, if any
	count         int             // events at which a bucket or a periodicity gauge triggers
	leakInterval  time.Duration   // time in which one event drains from a bucket
	limits        baseline.Limits // thresholds of the gauges that learn a baseline
}

// id identifies the saved state of step i. It leaves out the match and the limits, so that tuning them keeps the learnt
// baselines.
func (s *Scenario) id(i int) string {
	return fmt.Sprint(s.Name, " ", i, s.steps[i].keyFields, " ", s.steps[i].gauge, " ", s.steps[i].measuredField)
}

// Site describes the site in which scenarios run.
type Site struct {
	Inside func(netip.Addr) bool // reports whether an address belongs to the site
	Places *place.Table          // may be nil
}
