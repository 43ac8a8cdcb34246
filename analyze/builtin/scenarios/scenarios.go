// Package scenarios presents the scenarios that ship with the program as built-in detections. A scenario is a rule that
// correlates events; see analyze/scenario. This package adds a description to each, such as its meaning and advice.
package scenarios

import (
	"errors"
	"slices"
	"sync"

	"fengsui/analyze/builtin"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
)

// shipped returns the shipped scenarios that are enabled, with the target and outcome from their descriptions.
var shipped = sync.OnceValue(func() []*scenario.Scenario {
	list, errs := scenario.Read("shipped", []byte(scenario.AllShipped), rule.Options{})
	if errs != nil {
		panic(errors.Join(errs...)) // a bug: the text is compiled in, and a test parses it
	}
	list = scenario.Enabled(list)
	for _, s := range list {
		s.Target = descriptions[s.Name].victim
		s.Outcome = descriptions[s.Name].outcome
		s.CVEs = descriptions[s.Name].cves
		s.NoAttack = descriptions[s.Name].noAttack
		s.SourceOnly = descriptions[s.Name].sourceOnly
	}
	return list
})

// List returns the shipped scenarios, except those that off reports as disabled. A scenario's ID is its name. off may
// be nil.
func List(off func(id string) bool) []*scenario.Scenario {
	return slices.DeleteFunc(slices.Clone(shipped()), func(s *scenario.Scenario) bool {
		return off != nil && off(s.Name)
	})
}

// Detections describes all enabled shipped scenarios.
func Detections() (list []builtin.Detection) {
	for _, s := range shipped() {
		d := descriptions[s.Name]
		list = append(list, builtin.Detection{
			Part: builtin.Scenarios, Category: d.category, ID: s.Name, Level: s.Level, Techniques: s.Techniques,
			Title: builtin.Text{ZH: s.TitleZH, EN: s.Title}, Meaning: d.meaning, Advice: d.advice,
			Proves: *d.proves,
		})
	}
	return list
}
