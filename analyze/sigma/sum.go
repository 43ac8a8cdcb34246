package sigma

import (
	"cmp"
	"hash/maphash"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/activity"
	stages "fengsui/analyze/correlate"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/program"
	"fengsui/analyze/sigma/correlate"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// weakStage stands for the stages of weak signals and of most ordinary settings, which together count as one.
const weakStage = "weak"

// linkSums links each correlation that adds up findings to the rules that it names, and replaces its patterns by their
// names. Unlike the inputs of other correlations, these rules still raise their own alerts.
func (s *Set) linkSums() {
	for _, sum := range s.rules {
		if sum.Window == nil || sum.Window.Sum == "" {
			continue
		}
		patterns := sum.Window.Rules
		sum.Window.Rules = nil
		for _, r := range s.rules {
			name := cmp.Or(r.Name, r.ID)
			isNamed := func(pattern string) bool {
				matches, _ := path.Match(pattern, name) // the rule's reader has checked the pattern
				return matches || pattern == r.ID
			}
			if name != "" && r.mayCountFor(sum.Window.Sum) && slices.ContainsFunc(patterns, isNamed) {
				r.sums = append(r.sums, sum)
				sum.Window.Rules = append(sum.Window.Rules, name)
			}
		}
	}
}

// mayCountFor reports whether findings of the rule can be weak enough for a sum. Severe findings need none.
func (r *Rule) mayCountFor(sum rule.CorrelationType) bool {
	switch {
	case r.Window != nil:
		return false
	case sum == rule.WeakSignalCount:
		return r.Level == "low"
	}
	return r.Level == "low" || r.Level == "medium" || r.Level == "high" && r.Routine != 0
}

// AddsUp reports whether findings of the rule count for a sum of findings.
func (r *Rule) AddsUp() bool { return len(r.sums) > 0 }

// valueFor returns the value with which a finding counts in a sum, or "" if it does not count.
func (f *Finding) valueFor(sum rule.CorrelationType) string {
	level := f.Level()
	switch {
	case f.isLeftOutOfSums, level != "low" && level != "medium":
		return ""
	case f.Rule.Level == "low" && f.source != fromUnknown, sum == rule.WeakSignalCount && f.Execution == "":
		return ""
	case sum == rule.WeakSignalCount:
		return f.Rule.Key()
	}
	stage := stages.StageOf("", map[string][]string{stages.LabelTechnique: f.Rule.Techniques()})
	isSetting := f.IsRoutine && f.Rule.Routine&(rule.RoutineSetting|rule.RoutineAlways) != 0
	switch {
	case f.Rule.Level == "low":
		return weakStage
	// A back door also fetches a program and weakens a defence. The other settings are what scripts are for.
	case isSetting && stage != stages.Control && stage != stages.Evasion:
		if f.source >= fromSiteScript {
			return ""
		}
		return weakStage
	}
	return string(stage)
}

// isOneAct reports whether an activity comes from a single command, or from none. a may be nil.
func isOneAct(a *activity.Activity) bool {
	if a == nil || a.Script == nil {
		return true
	}
	calls := 0
	for i := 0; i < len(a.Script.Calls) && calls <= 1; i++ {
		if program.Describe(a.Script.Calls[i].Program).Kind != program.Shell {
			calls++
		}
	}
	return calls <= 1
}

// addUp counts the findings of one event in the sums of their rules, together with the others of its process tree or else
// of its script. A single act counts once, with its most severe finding, however many rules it matches.
func (c *Counter) addUp(findings []Finding, isSingleAct bool, found func(Finding)) {
	e := findings[0].Event
	host := hostmap.HostOf(e)
	if host == "" {
		return
	}
	tree, _, _ := strings.Cut(e.Text(event.Chain), ",")
	group := host + "\n" + cmp.Or(tree, findScriptPath(e))
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Compare(alertLevels[a.Rule.Level].severity, alertLevels[b.Rule.Level].severity)
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	var counted []*Rule
	for i := range findings {
		f := &findings[i]
		// Events such as those of a domain controller name no process, and come from many people.
		if tree == "" && f.Execution == "" {
			continue
		}
		for _, sum := range f.Rule.sums {
			value := f.valueFor(sum.Window.Sum)
			if value == "" || sum.Silent || isSingleAct && slices.Contains(counted, sum) {
				continue
			}
			counted = append(counted, sum)
			hit := correlate.Hit{Time: e.Time, Group: group, Value: maphash.String(c.seed, value), Sequence: e.Sequence}
			c.windows[sum].Add(hit, func(m correlate.Match) {
				found(Finding{Rule: sum, Event: e, Match: &m, Group: []string{host}, commandDigest: f.commandDigest})
			})
		}
	}
}
