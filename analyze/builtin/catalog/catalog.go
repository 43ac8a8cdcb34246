// Package catalog lists all built-in detections, and converts a selection of them into input for the engines.
package catalog

import (
	"fmt"
	"slices"
	"sync"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/logrules"
	"fengsui/analyze/builtin/scenarios"
	"fengsui/analyze/builtin/signatures"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/webattack"
	"fengsui/gmcrypto"
)

// Source is the name of built-in rules among the files of a rule set.
const Source = "built-in"

// Detections lists every built-in detection. The caller must not change the list.
var Detections = sync.OnceValue(func() []builtin.Detection {
	return slices.Concat(signatures.Detections(), webattack.Detections(), scenarios.Detections(), logrules.Detections())
})

// Find returns the detection with an ID.
func Find(id string) (builtin.Detection, bool) {
	all := Detections()
	if i := slices.IndexFunc(all, func(d builtin.Detection) bool { return d.ID == id }); i >= 0 {
		return all[i], true
	}
	return builtin.Detection{}, false
}

// Set is a selection of detections, in the forms that the engines take. The zero Set is empty.
type Set struct {
	Signatures string               // in Suricata's syntax
	Web        engine.Detector      // detects web attacks; nil if no such detection is selected
	WebRules   int                  // the number of detections in Web
	Scenarios  []*scenario.Scenario // rules about behaviour over time
	Sigma      []sigma.File
}

// Select returns the detections for which on is true; nil selects all.
func Select(on func(*builtin.Detection) bool) (set Set) {
	chosen := map[string]bool{}
	parts := map[builtin.Part]int{}
	for _, d := range Detections() {
		if on == nil || on(&d) {
			chosen[d.ID] = true
			parts[d.Part]++
		}
	}
	// parts counts the chosen detections of each engine. Each leaves out the detections for which off is true.
	off := func(id string) bool { return !chosen[id] }
	if parts[builtin.Signatures] > 0 {
		set.Signatures = signatures.Rules(off)
	}
	if parts[builtin.Web] > 0 {
		set.WebRules = parts[builtin.Web]
		set.Web = webattack.New(off)
	}
	if parts[builtin.Scenarios] > 0 {
		set.Scenarios = scenarios.List(off)
	}
	if parts[builtin.Sigma] > 0 {
		set.Sigma = logrules.Files(off)
	}
	return set
}

// Digest returns a short hash of the built-in detections, to compare those of two builds.
var Digest = sync.OnceValue(func() string {
	set := Select(nil)
	text := fmt.Append(nil, Detections(), set.Signatures, scenario.AllShipped)
	for _, f := range set.Sigma {
		text = append(text, f.Text...)
	}
	return fmt.Sprintf("%.6x", gmcrypto.SM3(text))
})
