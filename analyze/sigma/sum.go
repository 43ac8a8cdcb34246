package sigma

import (
	"cmp"
	"hash/maphash"
	"path"
	"slices"
	"strings"

	stages "fengsui/analyze/correlate"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/sigma/correlate"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// weakStage stands for the stages of all weak signals and ordinary settings. A script that sets up a machine changes many.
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

// AddsUp reports whether findings of the rule count for a sum of findings. Such a sum ignores events without a time.
func (r *Rule) AddsUp() bool { return len(r.sums) > 0 }

// valueFor returns the value with which a finding counts in a sum, or "" if it does not count.
func (f *Finding) valueFor(sum rule.CorrelationType) string {
	level := f.Level()
	switch {
	case f.isLeftOutOfSums, level != "low" && level != "medium":
		return ""
	case sum == rule.WeakSignalCount && (f.isInScriptFile || f.Execution == ""):
		return ""
	case sum == rule.WeakSignalCount:
		return f.Rule.Key()
	}
	stage := stages.StageOf("", map[string][]string{stages.LabelTechnique: f.Rule.Techniques()})
	isSetting := f.IsRoutine && f.Rule.Routine&(rule.RoutineSetting|rule.RoutineAlways) != 0
	// Fetching a program is as common as a setting, but a back door begins with it.
	if f.Rule.Level == "low" || isSetting && stage != stages.Control {
		return weakStage
	}
	return string(stage)
}

// addUp counts a finding in the sums of its rule, together with the others of its process tree or else of its script.
func (c *Counter) addUp(f *Finding, found func(Finding)) {
	e := f.Event
	host := hostmap.HostOf(e)
	tree, _, _ := strings.Cut(e.Text(event.Chain), ",")
	// Events such as those of a domain controller name no process, and come from many people.
	if host == "" || e.Time == 0 || tree == "" && f.Execution == "" {
		return
	}
	group := host + "\n" + cmp.Or(tree, findScriptPath(e))
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, sum := range f.Rule.sums {
		value := f.valueFor(sum.Window.Sum)
		if value == "" || sum.Silent {
			continue
		}
		hit := correlate.Hit{Time: e.Time, Group: group, Value: maphash.String(c.seed, value), Sequence: e.Sequence}
		c.windows[sum].Add(hit, func(m correlate.Match) {
			found(Finding{Rule: sum, Event: e, Match: &m, Group: []string{host}, commandDigest: f.commandDigest})
		})
	}
}
