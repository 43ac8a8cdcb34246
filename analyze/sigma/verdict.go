package sigma

import (
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/normalize"
)

// allowedEventTypes are the event types of connections that a firewall allowed. Some firewalls say so, and others only
// log that a connection began or ended.
var allowedEventTypes = []string{"allowed", "start", "end"}

// firewallActionTests returns additional tests that are equivalent to a rule's test of a firewall's action. Vendors and
// rule authors each use their own words (accept, forward, pass, 放行). Events have the vendor's word in event.action and
// its normalized meaning in event.type, so the additional tests compare event.type.
func firewallActionTests(t *rule.Test, o Origin) []*rule.Test {
	// Sensor marks traffic that a sensor has seen, as opposed to a firewall's own log.
	if !o.hasCategory("firewall") || o.Sensor {
		return nil
	}

	// A Pattern holds the pieces between its "*" wildcards, so a single piece means that it has none.
	matchesOneWordIgnoringCase := t.Kind == rule.Like && !t.Cased && len(t.Pattern) == 1
	if !matchesOneWordIgnoringCase {
		return nil
	}
	meaning := ""
	switch {
	case t.Field == "action":
		// Verdict returns "allowed" or "denied", or "" if the word means neither.
		meaning = normalize.Verdict(t.Pattern[0])
	case t.Field == "blocked" && t.Pattern[0] == "true":
		meaning = "denied"
	case t.Field == "blocked" && t.Pattern[0] == "false":
		meaning = "allowed"
	}
	eventTypes := []string{meaning}
	switch meaning {
	case "":
		return nil
	case "allowed":
		eventTypes = allowedEventTypes
	}
	var all []*rule.Test
	for _, name := range eventTypes {
		all = append(all, &rule.Test{Field: event.EventType.String(), Kind: rule.Like, Pattern: rule.Pattern{name}})
	}
	return all
}
