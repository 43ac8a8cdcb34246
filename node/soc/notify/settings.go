package notify

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/privacy"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/storage/docstore"
)

// Rules holds the notification settings of a site.
type Rules struct {
	docstore.Head
	// ChannelKinds lists, for each kind of message, the kinds of channels (SMS, mail and so on) that deliver it. The
	// inbox always receives the message too. Messages that are not urgent are held back from QuietFrom to QuietUntil,
	// which are times of day in Beijing time. If the two are equal, there are no quiet hours.
	ChannelKinds map[string][]string `json:"ways" doc:"for each kind of message, the kinds of channels besides the inbox: at least one"`
	QuietFrom    string              `json:"quiet_from" format:"clock" doc:"22:00, Beijing time; the same as quiet_until: no quiet hours"`
	QuietUntil   string              `json:"quiet_until" format:"clock"`
	// Wait is the number of minutes that a recipient has to confirm an urgent notice, before the next recipient is
	// contacted. NonUrgentWait is the same for other notices.
	Wait          int `json:"wait_minutes" format:"minutes" minimum:"1" maximum:"120" doc:"until an unconfirmed urgent call moves on"`
	NonUrgentWait int `json:"patience_minutes" format:"minutes" minimum:"1" maximum:"1440" doc:"the same for all else"`
	// EscalateMinutes is the time that each tier of sites below has to take responsibility for a critical alert. If no
	// tier does so in time, this site is notified.
	EscalateMinutes int `json:"climb_minutes" format:"minutes" minimum:"1" maximum:"1440" doc:"for each tier to take a critical alert"`
	// IndividualAlertsMax is the number of alerts of one level that are sent individually in ten minutes. The rest are
	// combined into one message.
	IndividualAlertsMax int `json:"cap" minimum:"1" maximum:"100" doc:"alerts of a level that are told one by one in ten minutes; the rest is one message"` //nolint:lll // a tag cannot be wrapped
	// Console is the URL with which links in messages begin. If it is empty, messages have no links.
	Console  string `json:"console,omitempty" maxLength:"256" doc:"the address that links begin with; none: no links"`
	Template Text   `json:"template" doc:"with {site}, {title}, {body}, {time} and {link}"`
}

const rulesID = "rules"

func defaultRules() *Rules {
	r := &Rules{
		ChannelKinds:        map[string][]string{},
		QuietFrom:           "22:00",
		QuietUntil:          "07:00",
		Wait:                2,
		NonUrgentWait:       30,
		EscalateMinutes:     10,
		IndividualAlertsMax: 5,
		Template:            Text{ZH: "【{site}】{title}\n{body}\n{link}", EN: "[{site}] {title}\n{body}\n{link}"},
	}
	for _, kind := range Kinds() {
		r.ChannelKinds[kind] = gateway.Kinds()
	}
	return r
}

// Rules returns the site's saved rules. If none were saved, it derives rules from the site's emergency plan, the
// document that prescribes how incidents are handled. The result is never nil, even if there is an error.
func (n *Notifier) Rules() (*Rules, error) {
	all, err := n.rules.All()
	if r := all[rulesID]; r != nil {
		return n.extendToIssued(r), err
	}
	channels, errChannels := n.sortedChannels()
	return rulesFromPlan(n.cfg.Plan(), channels), errors.Join(err, errChannels)
}

// SetRules validates and replaces the site's rules.
func (n *Notifier) SetRules(ctx context.Context, r Rules) error {
	// Put each list of channel kinds into the standard order. A list that gets shorter had an unknown or repeated kind.
	channelKinds := map[string][]string{}
	for _, kind := range Kinds() {
		channelKinds[kind] = slices.DeleteFunc(gateway.Kinds(), func(channelKind string) bool {
			return !slices.Contains(r.ChannelKinds[kind], channelKind)
		})
		if len(channelKinds[kind]) == 0 || len(channelKinds[kind]) != len(r.ChannelKinds[kind]) {
			return docstore.Invalidf(
				"messages of the kind %s need two delivery methods: the inbox, and at least one of %s", kind,
				strings.Join(gateway.Kinds(), ", "))
		}
	}
	u, err := url.Parse(r.Console)
	isWebURL := err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http")
	switch {
	case len(r.ChannelKinds) != len(channelKinds):
		return docstore.Invalidf("the kinds of messages are %s", strings.Join(Kinds(), ", "))
	case sinceMidnight(r.QuietFrom) < 0 || sinceMidnight(r.QuietUntil) < 0:
		return docstore.Invalidf("quiet hours begin and end at a time like 22:00")
	case r.Console != "" && !isWebURL:
		return docstore.Invalidf("the console address must look like https://soc.example.gov.cn")
	case !strings.Contains(r.Template.ZH, "{title}") || !strings.Contains(r.Template.EN, "{title}"):
		return docstore.Invalidf("the template must contain {title} in both languages")
	}
	r.ID = rulesID
	r.ChannelKinds = channelKinds
	r.Console = strings.TrimRight(r.Console, "/")
	return n.cfg.Docs.Commit(ctx, "rules of notification", "saved", n.rules.Put(&r))
}

// sinceMidnight parses a time of day such as "22:00". It returns a negative value for invalid input.
func sinceMidnight(clock string) time.Duration {
	t, err := time.Parse("15:04", clock)
	if err != nil {
		return -1
	}
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute
}

// earliestSendTime returns the earliest time at which a message may be sent, given the quiet hours.
func (r *Rules) earliestSendTime(m *Message, now time.Time) time.Time {
	const day = 24 * time.Hour
	end := sinceMidnight(r.QuietUntil)
	start := sinceMidnight(r.QuietFrom)
	timeOfDay := sinceMidnight(now.In(chinatime.Zone()).Format("15:04"))
	quietLength := (end - start + day) % day
	untilEnd := (end - timeOfDay + day) % day
	// quietLength is the length of the quiet hours, and untilEnd is the time from now until they next end. Both wrap
	// around midnight. If untilEnd is 0, the quiet hours have just ended. If it exceeds quietLength, they have not
	// begun.
	if m.Urgent || untilEnd == 0 || untilEnd > quietLength {
		return now
	}
	return now.Truncate(time.Minute).Add(untilEnd)
}

// uses reports whether the rules send m through c. A message of a kind that has no rule follows the rule for KindDuty,
// the messages about the duty roster. A test message uses only the channel that it names, even a disabled one.
func (r *Rules) uses(m *Message, c *Channel) bool {
	channelKinds, ok := r.ChannelKinds[m.Kind]
	if !ok {
		channelKinds = r.ChannelKinds[KindDuty]
	}
	if m.TestChannel == c.ID {
		return true
	}
	return m.TestChannel == "" && !c.Off && slices.Contains(channelKinds, c.Kind)
}

// Channel is a named gateway. The name is its ID.
type Channel struct {
	docstore.Head
	gateway.Gateway
	Off bool `json:"off,omitempty"`

	isIssued bool // it comes from a site above
}

// redactionMark is shown in place of a secret, and in place of the query of a URL, which holds a chat robot's key.
const redactionMark = "••••••"

func (c Channel) redacted() Channel {
	if c.Secret != "" {
		c.Secret = redactionMark
	}
	if c.ProxySecret != "" {
		c.ProxySecret = redactionMark
	}
	c.Proxy = c.RedactedProxy(redactionMark)
	// The address of a File gateway is a directory, not a URL.
	if baseURL, _, ok := strings.Cut(c.Address, "?"); ok && c.Kind != gateway.File {
		c.Address = baseURL + "?" + redactionMark
	}
	// The key of a Feishu robot is in the path, and that of a webhook may be.
	u, err := url.Parse(c.Address)
	if err == nil && (c.Kind == gateway.Feishu || c.Kind == gateway.Webhook && len(u.Path) > 1) {
		c.Address = u.Scheme + "://" + u.Host + "/" + redactionMark
	}
	// A template may spell out its password instead of using the placeholder.
	for field := range strings.SplitSeq(strings.ReplaceAll(c.Body, "{secret}", "***"), "&") {
		if privacy.HideSecrets(field) != field {
			c.Body = redactionMark
		}
	}
	return c
}

var channelNamePattern = lazyregexp.New(`^[\pL\pN][\pL\pN_-]{0,23}$`)

// SetChannel creates or updates a channel.
//
// A caller may send back the redacted secret and address to keep the stored ones, but only if nothing else in the
// gateway changes. Otherwise anyone who may edit a channel could redirect its secret to their own server. For a similar
// reason, only the node's operator, at its command line, may point a channel at the node's own machine.
func (n *Notifier) SetChannel(ctx context.Context, c Channel, isOperator bool) error {
	all, err := n.channels.All()
	old := all[c.ID]
	switch {
	case err != nil:
		return err
	case n.findPolicy(c.ID) != "":
		return errIssued(c.ID)
	case !channelNamePattern.MatchString(c.ID):
		return docstore.Invalidf("the name of a channel has up to 24 letters, digits and hyphens")
	// The caller sent back the redacted gateway unchanged, so keep the stored secret and address.
	case old != nil && old.redacted().Gateway == c.Gateway:
		c.Gateway = old.Gateway
	case strings.Contains(c.Secret+c.Address, "•"), c.Body == redactionMark:
		return docstore.Invalidf("to change a channel, enter its secret and its whole address again")
	case strings.Contains(c.Proxy+c.ProxySecret, "•"):
		return docstore.Invalidf("to change a channel, enter the password of its proxy again")
	// Local allows the gateway's address to be on the node's own machine.
	case c.Local && !isOperator:
		return docstore.Invalidf("a channel on the node's own machine is set up at the node's command line")
	}
	// Validate only a new or changed gateway, so that an invalid one that an earlier release stored can still be
	// switched on and off.
	if err := cmp.Or(c.Check(), c.CheckAddresses()); err != nil && (old == nil || old.Gateway != c.Gateway) {
		return docstore.Invalidf("%v", err)
	}
	auditText := "saved: " + c.Kind
	if u, err := url.Parse(c.Address); err == nil {
		auditText += " " + cmp.Or(u.Host, u.Path)
	}
	if c.Proxy != "" {
		auditText += " proxy=" + c.ProxyHost()
	}
	if c.LegacyTLS {
		auditText += " legacy_tls"
	}
	if c.Off {
		auditText += ", off"
	}
	changes := []docstore.Change{n.channels.Put(&c)}
	if c.Kind == gateway.Feishu && (old == nil || old.Kind != c.Kind) {
		rules, err := n.Rules()
		if err != nil {
			return err
		}
		extended := rules.withFeishu()
		if extended != nil {
			changes = append(changes, n.rules.Put(extended))
		}
	}
	return n.cfg.Docs.Commit(ctx, "channel "+c.ID, auditText, changes...)
}

// withFeishu returns a copy of saved rules in which Feishu gets the messages that other robots get. Rules from an
// earlier release do not name Feishu, and would leave a new channel silent. It returns nil if no change is needed.
func (r *Rules) withFeishu() *Rules {
	if r.ID == "" {
		return nil
	}
	extended := *r
	extended.ChannelKinds = map[string][]string{}
	for messageKind, kinds := range r.ChannelKinds {
		if slices.Contains(kinds, gateway.Feishu) {
			return nil
		}
		usesRobots := slices.Contains(kinds, gateway.WeCom) || slices.Contains(kinds, gateway.DingTalk)
		extended.ChannelKinds[messageKind] = slices.DeleteFunc(gateway.Kinds(), func(kind string) bool {
			return !slices.Contains(kinds, kind) && (kind != gateway.Feishu || !usesRobots)
		})
	}
	return &extended
}

// RemoveChannel removes a channel. Its pending deliveries fail.
func (n *Notifier) RemoveChannel(ctx context.Context, name string) error {
	if n.findPolicy(name) != "" {
		return errIssued(name)
	}
	c, err := n.channels.Get(name)
	if err != nil {
		return err
	}
	return n.cfg.Docs.Commit(ctx, "channel "+name, "removed", n.channels.Remove(c))
}

// ChannelStatus is a channel without its secrets, with its delivery counts for the last 24 hours. Unchecked counts the
// SMS messages whose success is unknown, because the channel defines no expected response.
type ChannelStatus struct {
	Channel  Channel `json:"channel"`
	Accepted int     `json:"accepted"`
	Failed   int     `json:"failed"`
	Waiting  int     `json:"waiting"`
	Error    string  `json:"error,omitempty" doc:"of the newest notice that it was tried with"`

	Unchecked int `json:"unchecked,omitempty" doc:"sent through an SMS channel without expect"`

	Policy string `json:"policy,omitempty" doc:"the policy of a site above that sets the channel"`
}

// Channels returns the status of every channel, sorted by name.
func (n *Notifier) Channels() ([]ChannelStatus, error) {
	channels, err := n.sortedChannels()
	if err != nil {
		return nil, err
	}
	recent, err := n.Notices(func(notice *Notice) bool { return time.Since(notice.Changed) < 24*time.Hour })
	list := []ChannelStatus{}
	for _, c := range channels {
		counts, lastError := map[string]int{}, ""
		// recent is sorted newest first. Go through it from the oldest notice, so that lastError ends up as the result
		// of the newest delivery that was attempted.
		for _, notice := range slices.Backward(recent) {
			for _, d := range notice.deliveries {
				if d.Channel != c.ID {
					continue
				}
				counts[d.State]++
				if d.Tries > 0 {
					lastError = d.Error
				}
			}
		}
		list = append(list, ChannelStatus{
			Channel:   c.redacted(),
			Accepted:  counts[Accepted],
			Failed:    counts[Failed],
			Waiting:   counts[Waiting],
			Error:     lastError,
			Unchecked: counts[Unchecked],
		}.withPolicy(n.findPolicy(c.ID)))
	}
	return list, err
}
