package sigma

import (
	"fengsui/analyze/activity"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// EventType holds all properties of an event that decide which rules apply to it. It is comparable.
type EventType struct{ key sourceKey }

// TypeOf returns the type of e. The result shares e's memory until it is cloned.
func TypeOf(e *event.Event) EventType { return EventType{sourceKeyOf(e)} }

// LogType returns the type of the events of a log that is not a Windows event log.
func LogType(s rule.Source) EventType {
	return EventType{sourceKey{product: s.Product, category: s.Category, service: s.Service}}
}

// WindowsType returns the type of a Windows event that has all its optional fields.
func WindowsType(channel string, id uint64) EventType {
	return EventType{sourceKey{product: "windows", service: channel, id: id}}
}

// Clone returns a copy that does not share an event's memory.
func (t EventType) Clone() EventType { return EventType{t.key.clone()} }

// WithoutCommandLine returns the type of event 4688 (process creation) as Windows writes it by default.
func (t EventType) WithoutCommandLine() EventType {
	t.key.missingFields |= missingCommandLine
	return t
}

// LacksCommandLine reports whether t is an event 4688 without a command line.
func (t EventType) LacksCommandLine() bool { return t.key.missingFields&missingCommandLine != 0 }

// EventID returns the ID of a Windows event, and otherwise 0.
func (t EventType) EventID() uint64 { return t.key.id }

// Origin returns the log source of the events.
func (t EventType) Origin() Origin { return t.key.origin() }

// Matches reports whether events of this origin belong to s, the log source that a Sigma rule requires.
func (o Origin) Matches(s rule.Source) bool { return o.matchesSource(s) }

// Activities returns a bit set of the kinds of activity that can be derived from events of this origin. An activity is
// the meaning of an event, independent of its log format, such as that a command was run or a service was created.
func (o Origin) Activities() activity.Category {
	if o.activitySource == nil {
		return 0
	}
	return o.activitySource.Categories
}

// ConditionOf returns the condition that r has for events of this origin, or nil if r does not apply to them. The
// category is that of the activities on which the condition is evaluated, or 0 if it reads the event's own fields.
func (o Origin) ConditionOf(r *Rule) (*rule.Expr, activity.Category) {
	o.activity = o.activityCategory(r)
	if len(rulesFor([]*Rule{r}, o)) == 0 {
		return nil, 0
	}
	return o.condition(r), o.activity
}
