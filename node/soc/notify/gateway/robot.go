package gateway

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// MaxRobotRunes is the maximum number of characters sent to a robot. WeCom accepts 2048 bytes.
const MaxRobotRunes = 500

// ErrRateLimited means that a robot rejects all messages until its Cooldown has passed.
var ErrRateLimited = errors.New("rate limit")

// rateLimitCodes are the values of errcode for too many messages.
var rateLimitCodes = map[string][]int{DingTalk: {130101, 410100, 660026}, WeCom: {45009, 45011, 45033}}

// rateLimitText matches errmsg for too many messages. DingTalk has changed its code for that twice.
var rateLimitText = lazyregexp.New(`(?i)too fast|too many (messages|requests)|freq out of limit|限流|速度太快|[太于]频繁`)

var errNotRobot = errors.New("the response is not in the chat bot format")

// IsRobot reports whether the gateway is a group chat robot. Every kind accepts at least 20 messages a minute.
func (g *Gateway) IsRobot() bool { return g.Kind == WeCom || g.Kind == DingTalk || g.Kind == Feishu }

// MinInterval returns the time that must pass between two posts to a robot. Feishu accepts five a second.
func (g *Gateway) MinInterval() time.Duration {
	if g.Kind == Feishu {
		return 250 * time.Millisecond
	}
	return 0
}

// Cooldown returns how long a robot rejects messages after its rate limit is exceeded.
func (g *Gateway) Cooldown() time.Duration {
	if g.Kind == DingTalk {
		return 10 * time.Minute
	}
	return time.Minute
}

// sendRobot posts plain text to a WeCom or DingTalk group and mentions the recipients.
func (g *Gateway) sendRobot(ctx context.Context, msg Message) error {
	phones := []string{}
	for _, c := range msg.To {
		if number := domesticNumber(c.Phone); number != "" && !slices.Contains(phones, number) {
			phones = append(phones, number)
		}
	}
	content := formatRobotText(msg)
	text := map[string]any{"content": content}
	message := map[string]any{"msgtype": "text", "text": text}
	address := g.Address
	if g.Kind == WeCom {
		text["mentioned_mobile_list"] = phones
	} else {
		message["at"] = map[string]any{"atMobiles": phones}
		if len(phones) > 0 { // DingTalk wants each number in the text too
			text["content"] = content + "\n@" + strings.Join(phones, " @")
		}
		address = g.signedAddress()
	}
	body, err := g.postToRobot(ctx, address, message)
	// Robots report errors with HTTP status 200.
	var answer struct {
		Errcode *int
		Errmsg  string
	}
	switch {
	case err != nil:
		return err
	case json.Unmarshal(body, &answer) != nil || answer.Errcode == nil:
		return errNotRobot
	case slices.Contains(rateLimitCodes[g.Kind], *answer.Errcode), *answer.Errcode != 0 && rateLimitText.MatchString(answer.Errmsg):
		return fmt.Errorf("%w: the chat bot returned errcode %d", ErrRateLimited, *answer.Errcode)
	case *answer.Errcode != 0:
		return fmt.Errorf("the chat bot returned errcode %d", *answer.Errcode)
	}
	return nil
}

// formatRobotText shortens a message, and replaces the characters that create links and mentions even in plain text.
func formatRobotText(msg Message) string {
	return strings.NewReplacer("<", "＜", "@", "＠").Replace(fmt.Sprintf("%.*s", MaxRobotRunes, msg.Text))
}

// postToRobot posts message as JSON, and returns the response body in UTF-8.
func (g *Gateway) postToRobot(ctx context.Context, address string, message map[string]any) ([]byte, error) {
	body, err := json.Marshal(message)
	if err != nil {
		return nil, fmt.Errorf("write the request: %w", err)
	}
	reply, err := g.call(ctx, address, http.Header{"Content-Type": {jsonType + "; charset=utf-8"}}, body)
	return []byte(reply.Text()), err
}

// signedAddress adds DingTalk's signature, if the robot has a key.
func (g *Gateway) signedAddress() string {
	if g.Secret == "" {
		return g.Address
	}
	now := strconv.FormatInt(time.Now().UnixMilli(), 10)
	separator := "?"
	if strings.Contains(g.Address, "?") {
		separator = "&"
	}
	return g.Address + separator +
		url.Values{
			"timestamp": {now},
			"sign":      {base64.StdEncoding.EncodeToString(g.sign(now + "\n" + g.Secret))},
		}.Encode()
}
