package gatewaytest

import (
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // MAS prescribes it
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/node/soc/notify/gateway"
)

// Limit simulates the rate limit of a robot, which is a group chat bot of WeCom or DingTalk. The limit is 20 messages a
// minute. Once it is exceeded, DingTalk refuses all messages for ten minutes.
type Limit struct {
	Kind string

	mu          sync.Mutex
	admitted    []time.Time
	bannedUntil time.Time
}

// Admit counts a message and returns the robot's errcode: 0 if the message is accepted, 45009 over WeCom's limit,
// 130101 over DingTalk's limit, and 410100 during the ban that follows.
func (l *Limit) Admit() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	l.admitted = slices.DeleteFunc(l.admitted, func(at time.Time) bool { return now.Sub(at) > time.Minute })
	switch {
	case now.Before(l.bannedUntil):
		return 410100
	case len(l.admitted) < 20:
		l.admitted = append(l.admitted, now)
		return 0
	case l.Kind == gateway.WeCom:
		return 45009
	}
	l.bannedUntil = now.Add(10 * time.Minute)
	return 130101
}

var mobileNumberPattern = regexp.MustCompile(`^1\d{10}$`)

// masMAC returns the authentication code that a request to China Mobile's SMS gateway (MAS) must carry.
func masMAC(fields map[string]string, secret string) string {
	text := fields["ecName"] + fields["apId"] + secret + fields["mobiles"] + fields["content"] + fields["sign"] +
		fields["addSerial"]
	return fmt.Sprintf("%x", md5.Sum([]byte(text))) //nolint:gosec // MAS prescribes it
}

// serve starts an HTTP server that responds to each request with the result of answer, and sets s.Address to its URL
// with path appended.
func (s *Server) serve(t testing.TB, path string, answer func(*http.Request, []byte) string) *Server {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a short read shows up in the test
		_, _ = io.WriteString(w, answer(r, body))
	}))
	t.Cleanup(web.Close)
	s.Address = web.URL + path
	return s
}

// Robot starts a fake WeCom or DingTalk robot. Each accepted message is sent to Server.Accepted as a Request. Its Body
// is the text, and its Target lists the phone numbers that were successfully @-mentioned.
func Robot(t testing.TB, kind string) *Server {
	s := newServer(gateway.Gateway{Kind: kind})
	limit := &Limit{Kind: kind}
	secret := s.Secret
	return s.serve(t, "/send?key=robotkey", func(r *http.Request, body []byte) string {
		var message struct {
			At   struct{ AtMobiles []string }
			Text struct {
				Content string
				Mobiles []string `json:"mentioned_mobile_list"`
			}
		}
		q := r.URL.Query()
		mac := hmac.New(sha256.New, []byte(secret))
		code := 0
		mac.Write([]byte(q.Get("timestamp") + "\n" + secret))
		// on error it is 0, which is rejected as too old
		timestampMillis, _ := strconv.ParseInt(q.Get("timestamp"), 10, 64)
		// DingTalk requires a recent timestamp, signed with the robot's secret.
		outdated := time.Since(time.UnixMilli(timestampMillis)).Abs() > time.Hour
		validSignature := q.Get("sign") == base64.StdEncoding.EncodeToString(mac.Sum(nil))
		switch {
		case json.Unmarshal(body, &message) != nil || message.Text.Content == "":
			code = 40035 // invalid parameters
		case kind == gateway.WeCom && len(message.Text.Content) > 2048:
			code = 40058 // the text is too long
		case kind == gateway.DingTalk && (outdated || !validSignature):
			code = 310000 // the signature is outdated or invalid
		default:
			code = limit.Admit()
		}
		if kind == gateway.DingTalk {
			// DingTalk lists the numbers to mention in At, and mentions only those that also appear in the text. Move
			// these to WeCom's field, so that the code below serves both.
			message.Text.Mobiles = slices.DeleteFunc(message.At.AtMobiles, func(number string) bool {
				return !strings.Contains(message.Text.Content, "@"+number)
			})
		}
		if code == 0 {
			validNumbers := slices.DeleteFunc(message.Text.Mobiles, func(number string) bool {
				return !mobileNumberPattern.MatchString(number)
			})
			s.Accepted <- Request{Target: strings.Join(validNumbers, ","), Body: message.Text.Content}
		}
		return fmt.Sprintf(`{"errcode":%d}`, code)
	})
}

// MAS starts a fake of China Mobile's MAS, an SMS gateway. Each accepted message is sent to Server.Accepted as a
// Request, with the phone number as Target and the text as Body.
func MAS(t testing.TB) *Server {
	s := newServer(gateway.Gateway{
		Kind:     gateway.SMS,
		Protocol: gateway.MAS,
		Company:  "天河区政务服务数据管理局",
		User:     "soc",
		Sign:     "Ab3dE9fGh",
	})
	account := s.Gateway
	return s.serve(t, "/sms/norsubmit", func(_ *http.Request, body []byte) string {
		var fields map[string]string
		plain, err := base64.StdEncoding.DecodeString(string(body))
		code := "success"
		switch {
		case err != nil || json.Unmarshal(plain, &fields) != nil || !mobileNumberPattern.MatchString(fields["mobiles"]):
			code = "InvalidMessage"
		case fields["ecName"] != account.Company || fields["apId"] != account.User:
			code = "InvalidUsrOrPwd"
		case fields["mac"] != masMAC(fields, account.Secret):
			code = "IllegalMac"
		case fields["sign"] != account.Sign:
			code = "IllegalSignId"
		default:
			s.Accepted <- Request{Target: fields["mobiles"], Body: fields["content"]}
		}
		return fmt.Sprintf(`{"msgGroup":"","rspcod":%q,"success":%t}`, code, code == "success")
	})
}
