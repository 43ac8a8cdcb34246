package notify

import (
	"slices"
	"time"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/plan"
)

// waitMax is the upper bound of Rules.Wait, in minutes.
const waitMax = 120

// rulesFromPlan derives notification rules from an emergency plan. If the site has no channel of the kinds that the
// plan names, all kinds are used: a message must not stay in the inbox because the plan was written for another site.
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
		// A site without any channels yet takes the plan's choice as it is.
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
		if kind == gateway.WeCom || kind == gateway.DingTalk {
			kind = plan.ViaChat
		}
		return !slices.Contains(methods, kind)
	})
}

func hasEnabledChannel(kinds []string, channels []*Channel) bool {
	return slices.ContainsFunc(channels, func(c *Channel) bool { return !c.Off && slices.Contains(kinds, c.Kind) })
}

// planAllows reports whether the emergency plan's rule for a message (Message.Via) allows the channel. Rules that the
// site has saved, which have an ID, override the plan. If the plan names only kinds for which no channel is enabled,
// every channel is allowed.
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
