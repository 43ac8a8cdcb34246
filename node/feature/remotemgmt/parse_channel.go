package remotemgmt

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"fengsui/node/infra/privacy"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
)

const channelWord = "channel"

// errChannelLines quotes nothing, because a malformed channel may have its secret anywhere.
var errChannelLines = errors.New("the channel lacks its secret line, or differs from it: issue it again with fengsui site configure")

func isChannelLine(line string) bool { return wordPattern.FindString(line) == channelWord }

// DescribeChannel returns the kind of a channel and the machines to which it connects, without any secret.
func DescribeChannel(c notify.IssuedChannel) string {
	text := c.Kind + " " + c.Origin()
	if c.Proxy != "" {
		text += " proxy=" + c.ProxyHost()
	}
	return text
}

// ExpandChannel converts the setting "channel NAME WAY ADDRESS KEY=VALUE…" to the two lines of a policy. The first says
// where messages go. The second holds the whole gateway as JSON, and is hidden wherever the policy is shown. Any other
// setting is returned unchanged.
func ExpandChannel(setting string, readFile func(name string) (string, error)) (string, error) {
	if !isChannelLine(setting) {
		return setting, nil
	}
	words, err := splitWords(setting)
	if err != nil {
		return "", err
	}
	if len(words) < 4 {
		return "", errors.New("a channel needs a name, a way and an address")
	}
	var c notify.IssuedChannel
	c.ID = words[1]
	c.Gateway = gateway.Gateway{Kind: words[2], Address: words[3]}
	if err := setGatewayOptions(&c.Gateway, words[4:], readFile); err != nil {
		return "", err
	}
	if err := c.Validate(); err != nil {
		return "", err
	}
	secret, err := json.Marshal(c.Gateway)
	return fmt.Sprintf("%s %s %s\n%s %s", channelWord, c.ID, DescribeChannel(c), privacy.ChannelSecretWord, secret), err
}

func setGatewayOptions(g *gateway.Gateway, args []string, readFile func(string) (string, error)) error {
	values, err := parsePairs(args)
	if err != nil {
		return err
	}
	legacyTLS := "false"
	fields := map[string]*string{
		"secret": &g.Secret, "proxy-secret": &g.ProxySecret, "roots": &g.Roots, "body": &g.Body,
		"user": &g.User, "from": &g.From, "expect": &g.Expect, "proxy": &g.Proxy, "legacy-tls": &legacyTLS,
		"protocol": &g.Protocol, "company": &g.Company, "sign": &g.Sign,
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if fields[key] == nil {
			return errUnknownKey(key, maps.Keys(fields))
		}
		value := values.Text(key)
		if slices.Contains([]string{"secret", "proxy-secret", "roots", "body"}, key) {
			value, err = readFile(value)
			if err != nil {
				return err
			}
		}
		*fields[key] = value
	}
	g.LegacyTLS, err = strconv.ParseBool(legacyTLS)
	if err != nil {
		return errors.New("legacy-tls is true or false")
	}
	return nil
}

// parseChannel requires the two lines to agree, because an approver sees only the first.
func parseChannel(into *Policy, line, secretLine string) error {
	words := strings.Fields(line)
	secret, hasSecret := strings.CutPrefix(strings.TrimSpace(secretLine), privacy.ChannelSecretWord+" ")
	var c notify.IssuedChannel
	if len(words) < 4 || !hasSecret || json.Unmarshal([]byte(secret), &c.Gateway) != nil {
		return errChannelLines
	}
	c.ID = words[1]
	if err := c.Validate(); err != nil {
		return err
	}
	if strings.Join(words[2:], " ") != DescribeChannel(c) {
		return errChannelLines
	}
	if slices.ContainsFunc(into.Channels, func(other notify.IssuedChannel) bool { return other.ID == c.ID }) {
		return errUnknownSetting(line)
	}
	into.Channels = append(into.Channels, c)
	return nil
}
