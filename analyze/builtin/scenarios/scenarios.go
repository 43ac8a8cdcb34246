// Package scenarios describes the shipped scenarios of analyze/scenario as built-in detections.
package scenarios

import (
	"errors"
	"slices"
	"sync"

	"fengsui/analyze/builtin"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
)

// shipped are those that run, with what their descriptions add.
var shipped = sync.OnceValue(func() []*scenario.Scenario {
	list, errs := scenario.Read("shipped", []byte(scenario.Shipped), rule.Options{})
	if errs != nil {
		panic(errors.Join(errs...)) // the text is part of the program, and a test reads it
	}
	list = scenario.On(list)
	for _, s := range list {
		s.Target, s.Outcome = descriptions[s.Name].victim, descriptions[s.Name].outcome
	}
	return list
})

// List returns the scenarios that are not off.
func List(off func(id string) bool) []*scenario.Scenario {
	return slices.DeleteFunc(slices.Clone(shipped()), func(s *scenario.Scenario) bool { return off != nil && off(s.Name) })
}

// Detections describes them all.
func Detections() (list []builtin.Detection) {
	for _, s := range shipped() {
		d := descriptions[s.Name]
		list = append(list, builtin.Detection{
			Part: builtin.Scenarios, Category: d.category, ID: s.Name, Level: s.Level, Techniques: s.Techniques,
			Title: builtin.Text{ZH: s.TitleZH, EN: s.Title}, Meaning: d.meaning, Advice: d.advice,
		})
	}
	return list
}
