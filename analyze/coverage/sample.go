package coverage

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"fengsui/analyze/activity"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
)

// sample stands for all events of one type, such as one Windows event ID. It holds only the properties that those
// events share, which are enough to decide whether a Sigma rule could match them.
//
// A rule reads either an event's own fields or its activities. An activity is the meaning of an event in any log
// format, such as that a command was run or a service was created.
type sample struct {
	kind    *Kind        // the kind of log; kind.fields lists prefixes of the field names that are typical of it
	origin  sigma.Origin // the Sigma log source
	eventID uint64       // the Windows event ID; anyID (0) if there is no particular one
}

// trafficSample stands for all events of the sensor.
var trafficSample = sample{kind: &Kind{fields: []string{
	"network.", "source.", "destination.", "url.", "http.", "user_agent.", "dns.", "tls.", "file.", "fengsui.", "tags",
	"email.",
}}}

var samplesByKind = sync.OnceValue(func() map[string][]sample {
	samples := map[string][]sample{}
	for i := range kinds {
		k := &kinds[i]
		for _, source := range k.sources {
			samples[k.ID] = append(samples[k.ID], sample{kind: k, origin: sigma.LogType(source).Origin()})
		}
		for _, id := range k.eventIDs {
			t := sigma.WindowsType(k.channel, id)
			// Event 4688, a process creation, includes the command line only if the host is configured to log it.
			if id == 4688 && !k.hasCommandLine {
				t = t.WithoutCommandLine()
			}
			samples[k.ID] = append(samples[k.ID], sample{kind: k, origin: t.Origin(), eventID: id})
		}
	}
	return samples
})

// fit grades how well a rule's condition suits a sample. A higher value is a better fit.
type fit int

const (
	excluded fit = iota // no such event can match
	possible            // the condition tests values that say nothing about the type of an event
	intended            // the condition asks for such events
)

// canMatch reports whether r is meant for events like s.
func (s sample) canMatch(r *sigma.Rule) bool {
	// category is a bit set of the activities that the rule reads, or 0 if it reads the event's own fields.
	condition, category := s.origin.ConditionOf(r)
	if condition == nil {
		return false
	}
	// Most values could occur in any event, so the condition must ask for this type of event. That is not needed if the
	// rule's log source already selects the events: a service, or a category narrower than all commands or activities.
	required := intended
	hasNarrowCategory := r.Source.Category != "" && category&(activity.Any|activity.Command) == 0
	if r.Source.Service != "" || hasNarrowCategory {
		required = possible
	}
	if category == 0 || category == activity.Any {
		if s.fitCondition(condition, 0) >= required {
			return true
		}
	}
	// Try each single category. Command is the lowest bit, and no event gives Any, which stands for all categories.
	for one := activity.Command; one.String() != ""; one <<= 1 {
		if category&(one|activity.Any) != 0 && s.gives(one) && s.fitCondition(condition, one) >= required {
			return true
		}
	}
	return hasNarrowCategory && s.origin.Activities()&category != 0 && s.isNamedBy(condition, category)
}

// isNamedBy reports whether a condition needs the ID of these events, as a rule about the registry writes of scripts does.
func (s sample) isNamedBy(condition *rule.Expr, category activity.Category) bool {
	const unusedID = 65535
	other := s
	other.eventID = unusedID
	return s.fitCondition(condition, category) == intended && other.fitCondition(condition, category) == excluded
}

// gives reports whether the events are a reliable source of activities of a category. A command line or a script may
// reveal a new service, task or registry value, but misses all those that are made through the Windows API. Events that
// record commands therefore count only for commands and process creations.
func (s sample) gives(category activity.Category) bool {
	all := s.origin.Activities()
	switch {
	case s.eventID == 4688 && !s.kind.hasCommandLine:
		all &= activity.ProcessCreation
	case s.runsCommands():
		all &= activity.ProcessCreation | activity.Command
	}
	return all&category != 0
}

// commandSource returns the value that the activity field CommandSource has for these events, or "" if they hold no
// commands. That field says where a command was found.
func (s sample) commandSource() string {
	all := s.origin.Activities()
	switch {
	case all&activity.ProcessCreation != 0 || s.origin.Matches(rule.Source{Product: Linux, Category: "process_creation"}):
		return "process"
	case s.eventID == 4104: // PowerShell script block
		return "script"
	case s.eventID == 33205: // SQL Server audit record
		return "sql"
	case s.eventID == 20 || s.eventID == 5861: // WMI event consumer, as logged by Sysmon and by WMI itself
		return "wmi"
	case all&activity.RegistryWrite != 0:
		return "autorun"
	case all&activity.ServiceCreation != 0:
		return "service"
	case all&activity.TaskCreation != 0:
		return "task"
	}
	return ""
}

// runsCommands reports whether the events record commands in general, and not only those of services or the like.
func (s sample) runsCommands() bool {
	source := s.commandSource()
	return source == "process" || source == "script"
}

// fitCondition evaluates a condition for an activity of the events, or for the events themselves if category is 0.
func (s sample) fitCondition(expr *rule.Expr, category activity.Category) fit {
	switch expr.Op {
	case rule.Is: // a single test of a field
		return s.fitTest(expr.Test, category)
	case rule.Not: // a negation is not evaluated, so it neither asks for such events nor excludes them
		return possible
	}
	// The expression is an AND or an OR. It takes the best fit of its parts, but one excluded part excludes an AND.
	best := excluded
	for _, part := range expr.Of {
		f := s.fitCondition(part, category)
		if f == excluded && expr.Op == rule.And {
			return excluded
		}
		best = max(best, f)
	}
	return best
}

func (s sample) fitTest(t *rule.Test, category activity.Category) fit {
	if t.Kind == rule.Empty { // the test is that the field is absent or has no value
		return possible
	}
	switch t.Field {
	case "EventID", "winlog.event_id":
		return s.fitEventID(t)
	case "Channel":
		return fitValues(t, s.kind.channel)
	case "Provider_Name":
		return fitValues(t, s.kind.providers...)
	case "Activity":
		return fitValues(t, category.String())
	case "CommandSource":
		if category != activity.Command {
			return excluded
		}
		return fitValues(t, s.commandSource())
	case "event.category":
		if fitValues(t, s.kind.category) == intended {
			return intended
		}
		return possible
	}
	if isActivityField := activity.Any.LookupField(t.Field) != nil; isActivityField {
		return s.fitActivityField(t.Field, category)
	}
	field := t.Field
	if field == "" { // a keyword search, for which Kind.fields has a placeholder
		field = keywords
	}
	if slices.ContainsFunc(s.kind.fields, func(prefix string) bool { return strings.HasPrefix(field, prefix) }) {
		return intended
	}
	return possible
}

func (s sample) fitEventID(t *rule.Test) fit {
	switch {
	case s.kind.channel == "": // not a Windows event log
		return excluded
	case s.eventID == anyID || t.Kind != rule.Like: // Like compares with a text that may have wildcards
		return possible
	}
	return fitValues(t, strconv.FormatUint(s.eventID, 10))
}

func (s sample) fitActivityField(field string, category activity.Category) fit {
	if category.LookupField(field) == nil {
		return excluded
	}
	isTypical := true
	switch field {
	case "Command", "Disguises": // Disguises lists the obfuscation techniques that were found in a command
		if !s.gives(activity.Command) {
			return excluded
		}
		isTypical = s.runsCommands()
	// Most activities name the program that acted, but only a process start is about that program.
	case "Program", "ProgramPath", "ParentProgram", "OriginalProgram":
		if s.commandSource() == "script" {
			return excluded
		}
		isTypical = s.commandSource() == "process"
	}
	if isTypical {
		return intended
	}
	return possible
}

// fitValues evaluates a test of a field that has one of the given values in every event.
func fitValues(t *rule.Test, values ...string) fit {
	if t.Kind != rule.Like { // only comparisons with a wildcard pattern are evaluated
		return possible
	}
	if slices.ContainsFunc(values, func(value string) bool { return matchesPattern(t.Pattern, value) }) {
		return intended
	}
	return excluded
}

// matchesPattern reports whether value matches pattern, ignoring case. pattern holds the pieces between the "*"
// wildcards. The values are names of channels and the like, in which only "/" is special to path.Match, so that
// character is replaced on both sides.
func matchesPattern(pattern rule.Pattern, value string) bool {
	fold := func(text string) string { return strings.ReplaceAll(strings.ToLower(text), "/", " ") }
	matches, err := path.Match(fold(strings.Join(pattern, "*")), fold(value))
	return err == nil && matches
}
