package notify

import (
	"slices"
	"time"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/plan"
)

// waitMax is the upper bound of Rules.Wait, in minutes.
const waitMax = 120

// rulesFromPlan derives notification rules from an emergency plan. If the site has no enabled channel of the kinds that
// the plan names for a message, the message may use every kind. Otherwise a plan that was written for another site
// could leave messages undelivered.
func rulesFromPlan(p plan.Notify, channels []*Channel) *Rules {
	r := defaultRules()
	for _, messageKind := range Kinds() {
		methods := slices.Clone(p.Channels)
		for _, rule := range p.Rules {
			if rule.For == messageKind {
				methods = append(methods, rule.Via...)
			}
		}
		kinds := channelKinds(methods)
		// A site that has no channels yet keeps the kinds that the plan names.
		acceptUnchecked := len(channels) == 0 && len(kinds) > 0
		if acceptUnchecked || hasEnabledChannel(kinds, channels) {
			r.ChannelKinds[messageKind] = kinds
		}
	}
	if p.QuietFrom != "" && p.QuietUntil != "" {
		r.QuietFrom = p.QuietFrom
		r.QuietUntil = p.QuietUntil
	}
	// Ring is how long the plan waits for a confirmation. Round it up to whole minutes.
	if p.Ring > 0 {
		r.Wait = min(waitMax, int((p.Ring+time.Minute-1)/time.Minute))
	}
	return r
}

// channelKinds maps a plan's delivery methods to kinds of channels.
func channelKinds(methods []string) []string {
	return slices.DeleteFunc(gateway.Kinds(), func(kind string) bool {
		if (&gateway.Gateway{Kind: kind}).IsRobot() {
			kind = plan.ViaChat
		}
		return !slices.Contains(methods, kind)
	})
}

// hasEnabledChannel ignores the channels from above, so that they take no message away from the site's own.
func hasEnabledChannel(kinds []string, channels []*Channel) bool {
	return slices.ContainsFunc(channels, func(c *Channel) bool { return !c.Off && !c.isIssued && slices.Contains(kinds, c.Kind) })
}

// planAllows reports whether the emergency plan allows message m to use channel c. m.Via lists the delivery methods
// that the plan prescribes.
//
// The plan does not apply if the site has saved its own rules, which is the case if s.rules has an ID. If the plan
// names only kinds for which no channel is enabled, every channel is allowed.
func (s *snapshot) planAllows(m *Message, c *Channel) bool {
	if m.Via == nil || s.rules.ID != "" {
		return true
	}
	kinds := channelKinds(m.Via)
	if slices.Contains(kinds, c.Kind) {
		return true
	}
	return len(kinds) > 0 && !hasEnabledChannel(kinds, s.channels)
}
