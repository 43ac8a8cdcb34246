package sigma

import (
	"slices"
	"time"

	"fengsui/analyze/activity"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// activityCategory returns the category of the activities on which r is evaluated, or 0 if r reads the event alone.
func (r *Rule) activityCategory() activity.Category {
	category := activity.LookupCategory(r.Source.Product, r.Source.Category)
	if r.Condition == nil {
		return 0
	}
	// Sigma itself has this category, and most of its rules need nothing derived.
	isDerived := func(field string) bool { return category.LookupField(field) != nil }
	if category == activity.ProcessCreation && !testsField(r.Condition, isDerived) && !r.feedsField(isDerived) {
		return 0
	}
	return category
}

func testsField(expr *rule.Expr, isMeant func(string) bool) bool {
	if expr.Op == rule.Is {
		return isMeant(expr.Test.Field) || isMeant(expr.Test.With)
	}
	return slices.ContainsFunc(expr.Of, func(part *rule.Expr) bool { return testsField(part, isMeant) })
}

// feedsField reports whether a correlation that is built on r groups by such a field, or counts its values.
func (r *Rule) feedsField(isMeant func(string) bool) bool {
	return slices.ContainsFunc(r.feeds, func(input correlationInput) bool {
		return slices.ContainsFunc(input.groupByFields, isMeant) || slices.ContainsFunc(input.valueFields, isMeant) ||
			input.correlation != r && input.correlation.feedsField(isMeant)
	})
}

// activityCategory returns the category of the activities on which r is evaluated for events of this origin, or 0.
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
	case o.Product == "linux" && (startsProcess || slices.ContainsFunc(linuxCommandServices, o.hasService)):
		return activity.LinuxCommand
	}
	return nil
}

var linuxCommandServices = []string{"auditd", "sudo", "cron"}

// activityField binds a field of activities to the slot by which a matcher's rules read it.
type activityField struct {
	appendValues activity.Field
	slot         slot
}

// buildWithActivities compiles the rules for the events of one origin, and those for the events' activities.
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
		// Each matcher also has the rules for all categories, so that an activity is searched only once.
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
func (ev *Evaluator) evaluateActivities(m *matcher, e *event.Event, hit func(r int32)) {
	ev.activities = m.activitySource.Append(ev.activities[:0], e, m.wantedActivities)
	ev.matchedRules = ev.matchedRules[:0]
	hitOnce := func(r int32) {
		if matched := ev.m.rules[r]; !slices.Contains(ev.matchedRules, matched) {
			ev.matchedRules = append(ev.matchedRules, matched)
			hit(r)
		}
	}
	// A rule of the category Any may also describe an event that is no activity, by the event's own fields.
	if len(ev.activities) == 0 {
		ev.activities = append(ev.activities, activity.Activity{})
	}
	for i := range ev.activities {
		a := &ev.activities[i]
		category := a.Category
		if m.wantedActivities&category == 0 {
			category = activity.Any
		}
		if m.wantedActivities&category != 0 {
			ev.startMatcher(m.activityMatchers[category])
			ownNodes := len(ev.fieldNodes)
			ev.addActivity(a)
			ev.evaluateTriggered(hitOnce)
			ev.removeActivity(ownNodes)
		}
	}
}

// addActivity puts the values of a into their slots. They are numbered after the event's own fields.
func (ev *Evaluator) addActivity(a *activity.Activity) {
	ev.derived.Reset("", time.Time{})
	for _, field := range ev.m.activityFields {
		ev.values = field.appendValues(ev.values[:0], a)
		for _, value := range ev.values {
			if value == "" {
				continue
			}
			ev.addToSlot(field.slot, int32(len(ev.lowercaseSpans)))
			ev.lowercaseSpans = append(ev.lowercaseSpans, span{})
			ev.derived.Str(event.Message, value) // the slot identifies the value, so any name will do
		}
	}
}

// removeActivity undoes addActivity. ownNodes is the length that ev.fieldNodes had before.
func (ev *Evaluator) removeActivity(ownNodes int) {
	for _, node := range ev.fieldNodes[ownNodes:] {
		ev.slotHeads[node.slot] = 0
	}
	ev.fieldNodes = ev.fieldNodes[:ownNodes]
	ev.lowercaseSpans = ev.lowercaseSpans[:len(ev.e.Fields())]
}

// field returns field i of the current event or activity, and the event that holds its value.
func (ev *Evaluator) field(i int32) (*event.Event, *event.Field) {
	own := ev.e.Fields()
	if int(i) < len(own) {
		return ev.e, &own[i]
	}
	return &ev.derived, &ev.derived.Fields()[int(i)-len(own)]
}
