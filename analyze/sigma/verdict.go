package sigma

import (
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/normalize"
)

// allowedEventTypes are the types of events of connections that a firewall let through: some say so, others tell only that one began or ended.
var allowedEventTypes = []string{"allowed", "start", "end"}

// firewallActionTests lists what a rule means as well by its word for what a firewall did. Each vendor has words of its own (accept, forward, pass, 放行), and so has
// each author of rules; events have the vendor's word in event.action and its meaning in event.type.
func firewallActionTests(t *rule.Test, o Origin) []*rule.Test {
	if !o.hasCategory("firewall") || o.Sensor || t.Kind != rule.Like || t.Cased || len(t.Pattern) != 1 {
		return nil
	}
	meaning := ""
	switch {
	case t.Field == "action":
		meaning = normalize.Verdict(t.Pattern[0])
	case t.Field == "blocked" && t.Pattern[0] == "true":
		meaning = "denied"
	case t.Field == "blocked" && t.Pattern[0] == "false":
		meaning = "allowed"
	}
	types := []string{meaning}
	switch meaning {
	case "":
		return nil
	case "allowed":
		types = allowedEventTypes
	}
	var all []*rule.Test
	for _, name := range types {
		all = append(all, &rule.Test{Field: event.EventType.String(), Kind: rule.Like, Pattern: rule.Pattern{name}})
	}
	return all
}
