package notify

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/storage/docstore"
)

// IssuedChannel is a channel from a policy of a site above. It works beside the site's own channels, and never replaces
// one. Each node holds it in memory only, so that its secrets are stored nowhere but in the encrypted policy.
type IssuedChannel struct {
	Channel
	Policy string
}

// Validate returns the reason why no site would accept the channel.
func (c IssuedChannel) Validate() error {
	switch {
	case !channelNamePattern.MatchString(c.ID):
		return errors.New("the name of a channel has up to 24 letters, digits and hyphens")
	case c.Local || c.Kind == gateway.File:
		return errors.New("a channel on the node's own machine is set up at the node's command line")
	}
	return c.Check()
}

// Origin returns the scheme and the host of the channel's address, which hold no secret.
func (c Channel) Origin() string {
	u, err := url.Parse(c.Address)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// CheckIssued returns the reason why the site cannot have these channels from above.
func (n *Notifier) CheckIssued(channels []IssuedChannel) error {
	own, err := n.channels.All()
	if err != nil {
		return err
	}
	if len(channels) > channelsMax {
		return fmt.Errorf("a site takes at most %d channels from above", channelsMax)
	}
	isTaken := map[string]bool{}
	for _, c := range channels {
		if own[c.ID] != nil || isTaken[c.ID] {
			return fmt.Errorf("the site or another policy already has a channel named %s", c.ID)
		}
		isTaken[c.ID] = true
	}
	return nil
}

// SetIssued replaces the channels from above.
func (n *Notifier) SetIssued(channels []IssuedChannel) { n.issued.Store(&channels) }

// IssuedChannels returns the channels from above that are in use, with their secrets.
func (n *Notifier) IssuedChannels() []IssuedChannel {
	issued := n.issued.Load()
	if issued == nil {
		return nil
	}
	// Another node may have stored a channel of the same name before it applied the policy.
	own, _ := n.channels.All() // unreadable channels take no name
	return slices.DeleteFunc(slices.Clone(*issued), func(c IssuedChannel) bool { return own[c.ID] != nil })
}

// findPolicy returns the policy that sets a channel, or "".
func (n *Notifier) findPolicy(channel string) string {
	for _, c := range n.IssuedChannels() {
		if c.ID == channel {
			return c.Policy
		}
	}
	return ""
}

// extendToIssued keeps the rules of an earlier release from leaving a Feishu channel from above silent.
func (n *Notifier) extendToIssued(r *Rules) *Rules {
	if slices.ContainsFunc(n.IssuedChannels(), func(c IssuedChannel) bool { return c.Kind == gateway.Feishu }) {
		return cmp.Or(r.withFeishu(), r)
	}
	return r
}

// withPolicy shows no more of a channel from above than its policy does.
func (s ChannelStatus) withPolicy(policy string) ChannelStatus {
	if policy != "" {
		s.Policy = policy
		s.Channel.Gateway = gateway.Gateway{Kind: s.Channel.Kind, Address: s.Channel.Origin()}
	}
	return s
}

func errIssued(channel string) error {
	return docstore.Invalidf("the channel %s comes from a site above: ask there, or see fengsui help uplink allow", channel)
}
