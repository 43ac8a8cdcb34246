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

// accountStage is a stage of its own in sums, because an account and an autostart entry are two ways back into a host.
const accountStage = "account"

var accountTechniques = []string{"T1136", "T1098", "T1548.003"}

// sumLink ties a rule to a correlation that adds up its findings.
type sumLink struct {
	sum     *Rule
	isNamed bool // in full, and not only by a pattern
}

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
			isMatch := func(pattern string) bool {
				matches, _ := path.Match(pattern, name) // the rule's reader has checked the pattern
				return matches || pattern == r.ID
			}
			if name != "" && r.mayCountFor(sum.Window.Sum) && slices.ContainsFunc(patterns, isMatch) {
				isNamed := slices.Contains(patterns, name) || slices.Contains(patterns, r.ID)
				r.sums = append(r.sums, sumLink{sum: sum, isNamed: isNamed})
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
		return r.Level == "low" || r.Level == "medium" && r.Routine&rule.RoutineSetting != 0
	}
	return r.Level == "low" || r.Level == "medium" || r.Level == "high" && r.Routine != 0
}

// AddsUp reports whether findings of the rule count for a sum of findings.
func (r *Rule) AddsUp() bool { return len(r.sums) > 0 }

// reportsSetting reports whether the rule is about an act that any script may do.
func (r *Rule) reportsSetting() bool { return r.Routine&(rule.RoutineSetting|rule.RoutineAlways) != 0 }

// valueFor returns the value with which a finding counts in a sum, or "" if it does not count.
func (f *Finding) valueFor(link sumLink) string {
	level := f.Level()
	switch {
	case f.isLeftOutOfSums, level != "low" && level != "medium":
		return ""
	case link.sum.Window.Sum == rule.WeakSignalCount:
		if level != "low" || f.Execution == "" || f.source != fromUnknown || hasUnloggedShell(f.Event) {
			return ""
		}
		return f.Rule.Key()
	// Any setup script makes settings of many stages, so only the steps of a back door count when they are weak.
	case !link.isNamed && (level == "low" || f.Rule.reportsSetting()):
		return ""
	case f.IsRoutine && f.source >= fromSiteScript && f.Rule.Routine&rule.RoutineAlways != 0:
		return ""
	}
	techniques := f.Rule.Techniques()
	if len(techniques) > 0 && isAccountTechnique(techniques[0]) {
		return accountStage
	}
	return string(stages.StageOf("", map[string][]string{stages.LabelTechnique: techniques}))
}

func isAccountTechnique(technique string) bool {
	return slices.ContainsFunc(accountTechniques, func(prefix string) bool { return strings.HasPrefix(technique, prefix) })
}

// hasUnloggedShell reports whether the log fails to show if the shell that has started a process runs a script.
func hasUnloggedShell(e *event.Event) bool {
	if e.Find(event.ProcessParentPid) == nil || e.Find(event.ProcessParentCommandLine) != nil {
		return false
	}
	parent := e.Text(event.ProcessParentExecutable)
	hasGrandparent := strings.Contains(e.Text(event.ProcessAncestors), ",")
	return parent == "" || program.Describe(parent).Kind == program.Shell && !hasGrandparent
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
		for _, link := range f.Rule.sums {
			sum := link.sum
			value := f.valueFor(link)
			// Weak signals count only outside scripts, and a block of code is one.
			countsOnce := isSingleAct || sum.Window.Sum == rule.WeakSignalCount && e.Find(event.PowershellFileScriptBlockText) != nil
			if value == "" || sum.Silent || countsOnce && slices.Contains(counted, sum) {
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
