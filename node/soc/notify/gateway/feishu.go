package gateway

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// These codes are from Feishu's guide to custom bots.
const (
	feishuBadRequest  = 9499 // also for too many requests, which only the message tells
	feishuRateLimited = 11232
)

// feishuAdvice explains the refusals that come from a robot's security settings.
var feishuAdvice = map[int]string{
	19021: "check the secret and the node's clock",
	19022: "add the site's public address to the robot's IP allowlist",
	19024: "add one of the robot's keywords to the template",
}

// sendFeishu posts plain text to a Feishu or Lark group. It mentions nobody, because these robots cannot find people by
// their phone numbers.
func (g *Gateway) sendFeishu(ctx context.Context, msg Message) error {
	message := map[string]any{"msg_type": "text", "content": map[string]string{"text": formatRobotText(msg)}}
	if g.Secret != "" {
		now := strconv.FormatInt(time.Now().Unix(), 10)
		message["timestamp"] = now
		message["sign"] = signFeishu(now, g.Secret)
	}
	body, err := g.postToRobot(ctx, g.Address, message)
	var answer struct {
		Code       *int
		StatusCode *int // the older name of Code
		Msg        string
	}
	if json.Unmarshal(body, &answer) != nil || answer.Code == nil && answer.StatusCode == nil {
		return cmp.Or(err, errNotRobot)
	}
	code := *cmp.Or(answer.Code, answer.StatusCode)
	isTooMany := code == feishuBadRequest && strings.Contains(strings.ToLower(answer.Msg), "too many")
	switch {
	case code == feishuRateLimited || isTooMany: // it may come with the status 400
		return fmt.Errorf("%w: Feishu returned code %d", ErrRateLimited, code)
	case code == 0, err != nil && feishuAdvice[code] == "":
		return err
	case feishuAdvice[code] != "":
		return fmt.Errorf("the Feishu robot refuses with code %d: %s", code, feishuAdvice[code])
	}
	return fmt.Errorf("the Feishu robot refuses with code %d", code)
}

// signFeishu returns the signature of a post. Unlike DingTalk, Feishu makes the timestamp and the secret the key of the
// HMAC, and signs an empty message.
func signFeishu(timestamp, secret string) string {
	mac := hmac.New(sha256.New, []byte(timestamp+"\n"+secret))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}
