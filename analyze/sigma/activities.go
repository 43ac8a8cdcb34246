package sigma

import (
	"slices"
	"time"

	"fengsui/analyze/activity"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// activityCategory returns the category of the activities on which r is evaluated, or 0 if r reads the event alone.
//
// An activity is an action derived from a log event, such as a command or a registry write, with fields of its own. One
// event may yield several. A Category is a bit mask, and activity.Any is the bit for rules that read every kind.
func (r *Rule) activityCategory() activity.Category {
	category := activity.LookupCategory(r.Source.Product, r.Source.Category)
	if r.Condition == nil {
		return 0
	}
	// Process creation is also a standard Sigma category. A rule that uses no derived field reads the event alone.
	isDerived := func(field string) bool { return category.LookupField(field) != nil }
	if category == activity.ProcessCreation && !testsField(r.Condition, isDerived) && !r.feedsField(isDerived) {
		return 0
	}
	return category
}

// testsField reports whether expr reads a field for which isWanted returns true.
func testsField(expr *rule.Expr, isWanted func(string) bool) bool {
	if expr.Op == rule.Is { // a single test; With names the second field if it compares two fields
		return isWanted(expr.Test.Field) || isWanted(expr.Test.With)
	}
	return slices.ContainsFunc(expr.Of, func(part *rule.Expr) bool { return testsField(part, isWanted) })
}

// feedsField reports whether a correlation rule that uses r's hits, directly or indirectly, reads a field for which
// isWanted returns true. A correlation reads the fields by which it groups and those whose values it counts.
func (r *Rule) feedsField(isWanted func(string) bool) bool {
	// A rule with the legacy "| count()" syntax is its own correlation, so the recursion must exclude r.
	return slices.ContainsFunc(r.feeds, func(input correlationInput) bool {
		return slices.ContainsFunc(input.groupByFields, isWanted) || slices.ContainsFunc(input.valueFields, isWanted) ||
			input.correlation != r && input.correlation.feedsField(isWanted)
	})
}

// activityCategory returns the category of the activities on which r is evaluated for events from the log source o. It
// returns 0 if r is for another log source, reads the event alone, or needs a category that o does not yield.
func (o Origin) activityCategory(r *Rule) activity.Category {
	if !o.matchesSource(rule.Source{Product: r.Source.Product, Service: r.Source.Service}) {
		return 0
	}
	available := activity.Any
	if o.activitySource != nil {
		available |= o.activitySource.Categories
	}
	return r.activityCategory() & available
}

// activitySourceOf returns the source of activities for a log that is not a Windows event log, or nil.
func activitySourceOf(o Origin) *activity.Source {
	startsProcess := o.hasCategory("process_creation")
	switch {
	case o.Product == "windows" && startsProcess:
		return activity.WindowsProcess
	case o.Product == "linux" && o.hasCategory("file_event"):
		return activity.LinuxFile
	case o.Product == "linux" && (startsProcess || slices.ContainsFunc(linuxCommandServices, o.hasService)):
		return activity.LinuxCommand
	}
	return nil
}

var linuxCommandServices = []string{"auditd", "sudo", "cron"}

// activityField pairs the function that reads one field of an activity with the field's slot, which is the number under
// which compiled rules look up its values.
type activityField struct {
	appendValues activity.Field
	slot         slot
}

// buildWithActivities returns the matcher (the compiled rules) for the events of one log source. It contains a further
// matcher for each category of activity that has rules.
func buildWithActivities(all []*Rule, o Origin) *matcher {
	rulesByCategory := map[activity.Category][]*Rule{}
	for _, r := range all {
		category := o.activityCategory(r)
		rulesByCategory[category] = append(rulesByCategory[category], r)
	}
	m := build(rulesByCategory[0], o, newSlotTable())
	m.activitySource = o.activitySource
	m.activityMatchers = map[activity.Category]*matcher{}
	for category, rules := range rulesByCategory {
		if category == 0 {
			continue
		}
		// Each matcher also gets the rules of the category Any, so that an activity is searched only once.
		if category != activity.Any {
			rules = slices.Concat(rules, rulesByCategory[activity.Any])
		}
		o.activity = category
		m.activityMatchers[category] = build(rules, o, m.slots)
		m.wantedActivities |= category
	}
	return m
}

// evaluateActivities evaluates m's rules for the activities of e. A rule that several of them match is reported once.
// hit receives the rule's index in ev.m, the current matcher, which startMatcher sets for each activity.
func (ev *Evaluator) evaluateActivities(m *matcher, e *event.Event, hit func(r int32)) {
	ev.activities = m.activitySource.Append(ev.activities[:0], e, m.wantedActivities)
	ev.matchedRules = ev.matchedRules[:0]
	hitOnce := func(r int32) {
		if matched := ev.m.rules[r]; !slices.Contains(ev.matchedRules, matched) {
			ev.matchedRules = append(ev.matchedRules, matched)
			hit(r)
		}
	}
	// A rule of the category Any may also match on the event's own fields. Use an empty activity if the event yields
	// none, so that these rules still run.
	if len(ev.activities) == 0 {
		ev.activities = append(ev.activities, activity.Activity{})
	}
	if slices.ContainsFunc(ev.activities, func(a activity.Activity) bool { return a.Script != nil && a.Script.Unparsed }) {
		ev.set.unparsed.Add(1)
	}
	defer func() { ev.activity = nil }()
	for i := range ev.activities {
		a := &ev.activities[i]
		ev.activity = a
		category := a.Category
		// If the category has no matcher of its own, fall back to the matcher for Any, if there is one.
		if m.wantedActivities&category == 0 {
			category = activity.Any
		}
		if m.wantedActivities&category != 0 {
			ev.startMatcher(m.activityMatchers[category])
			ownNodes := len(ev.fieldNodes)
			ev.addActivity(a)
			// An index of the slots' values selects (triggers) the rules that may match. Only those are evaluated.
			ev.evaluateTriggered(hitOnce)
			ev.removeActivity(ownNodes)
		}
	}
}

// addActivity puts the values of a into their slots. Each value becomes a field of the scratch event ev.derived. These
// fields are numbered after the event's own fields.
func (ev *Evaluator) addActivity(a *activity.Activity) {
	ev.derived.Reset("", time.Time{})
	for _, field := range ev.m.activityFields {
		ev.values = field.appendValues(ev.values[:0], a)
		for _, value := range ev.values {
			if value == "" {
				continue
			}
			// lowercaseSpans locates the cached lower-case form of each field. It has one element for each field, so
			// its length is the number of the new field.
			ev.addToSlot(field.slot, int32(len(ev.lowercaseSpans)))
			ev.lowercaseSpans = append(ev.lowercaseSpans, span{})
			ev.derived.Str(event.Message, value) // the slot identifies the value, so any name will do
		}
	}
}

// removeActivity undoes addActivity. Each slot has a linked list of fields, which starts at slotHeads[slot] and whose
// nodes are in fieldNodes. ownNodes is the length that fieldNodes had before addActivity.
func (ev *Evaluator) removeActivity(ownNodes int) {
	for _, node := range ev.fieldNodes[ownNodes:] {
		ev.slotHeads[node.slot] = 0
	}
	ev.fieldNodes = ev.fieldNodes[:ownNodes]
	ev.lowercaseSpans = ev.lowercaseSpans[:len(ev.e.Fields())+len(ev.header.Fields())]
}

// field returns field i of the current event or activity, and the event that holds its value.
func (ev *Evaluator) field(i int32) (*event.Event, *event.Field) {
	own := ev.e.Fields()
	if int(i) < len(own) {
		return ev.e, &own[i]
	}
	header := ev.header.Fields()
	rest := int(i) - len(own)
	if rest < len(header) {
		return &ev.header, &header[rest]
	}
	return &ev.derived, &ev.derived.Fields()[rest-len(header)]
}
