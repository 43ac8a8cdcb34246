package gateway_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
)

func TestEveryChannelChecksTheAnswer(t *testing.T) {
	const refusal = `{"code":19002,"msg":"参数错误"}`
	for _, c := range []struct{ kind, expect, answer, want string }{
		{gateway.Webhook, `"code":0`, refusal, "code=19002"},
		{gateway.Webhook, "", refusal, "code=19002"},
		{gateway.Webhook, "", `<title>请登录</title>`, "login page"},
		{gateway.Webhook, "已收到", "已收到", "<nil>"},
		{gateway.SMS, "发送成功", `{"msg":"发送成功"}`, "<nil>"},
		{gateway.SMS, "", `{"success":false}`, "field success"},
		{gateway.WeCom, "", `{"errmsg":"誠","errcode":0}`, "<nil>"}, // this character ends in a backslash
		{gateway.Feishu, "", `{"code":0,"msg":"success"}`, "<nil>"},
		{gateway.Feishu, "", `{"StatusCode":0}`, "<nil>"},
		{gateway.Feishu, "", refusal, "code 19002"},
		{gateway.Feishu, "", `{"code":19021}`, "check the secret"},
		{gateway.Feishu, "", `{"code":11232}`, "rate limit"},
		{gateway.Feishu, "", `{"code":9499,"msg":"too many request"}`, "rate limit"},
		{gateway.Feishu, "", `{"code":9499,"msg":"Bad Request"}`, "refuses with code 9499"},
		{gateway.Feishu, "", `{}`, "not in the chat bot format"},
	} {
		s := gatewaytest.HTTP(t, c.kind, sure(simplifiedchinese.GBK.NewEncoder().String(c.answer)))
		s.Expect = c.expect
		if got := fmt.Sprint(s.Send(t.Context(), hostile())); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestOptionsWithoutEffectAreRefused(t *testing.T) {
	const address = "https://gateway.example/"
	for i, g := range []gateway.Gateway{
		{Kind: gateway.Feishu, Address: address, Expect: "ok"},
		{Kind: gateway.Mail, Address: "smtp://mail.example:25", From: "a@example.cn", Expect: "250"},
		{Kind: gateway.File, Address: "/srv/out", Expect: "ok"},
		{Kind: gateway.SMS, Protocol: gateway.MAS, Address: address, Expect: "ok"},
		{Kind: gateway.Mail, Address: "smtp+plain://mail.example:25", From: "a@example.cn", LegacyTLS: true},
		{Kind: gateway.Webhook, Address: address, Proxy: "https://proxy.example", LegacyTLS: true},
	} {
		want := "expect"
		if g.LegacyTLS {
			want = "legacy TLS"
		}
		if got := fmt.Sprint(g.Check()); !strings.Contains(got, want) {
			t.Errorf("%d: %s", i, got)
		}
	}
}

func TestFeishuGetsSignedPlainText(t *testing.T) {
	s := gatewaytest.HTTP(t, gateway.Feishu, `{"code":0}`)
	sure(0, errors.Join(s.Check(), s.Send(t.Context(), gateway.Message{Text: `告警<at user_id="all">`})))
	var got struct {
		Timestamp, Sign string
		Type            string `json:"msg_type"`
		Content         struct{ Text string }
	}
	sure(0, json.Unmarshal([]byte((<-s.Accepted).Body), &got))
	signature := hmac.New(sha256.New, []byte(got.Timestamp+"\nopen sesame")).Sum(nil)
	age := time.Since(time.Unix(sure(strconv.ParseInt(got.Timestamp, 10, 64)), 0))
	if got.Sign != base64.StdEncoding.EncodeToString(signature) || age.Abs() > time.Hour ||
		got.Type != "text" || got.Content.Text != `告警＜at user_id="all">` {
		t.Errorf("%+v", got)
	}
}

func TestASenderMayHaveAName(t *testing.T) {
	s := gatewaytest.SMTP(t)
	long := strings.Repeat("网络安全应急", 10)
	for from, name := range map[string]string{
		"网信办 <soc@example.cn>":             "网信办",
		"网信办（值班）<soc@example.cn>":          "网信办（值班）",
		`"SOC, \"duty\"" <soc@example.cn>`: `SOC, "duty"`,
		"<soc@example.cn>":                 "",
		long + " <soc@example.cn>":         long,
	} {
		s.From = from
		sure(0, errors.Join(s.Check(), s.Send(t.Context(), hostile())))
		header := sure(mail.ReadMessage(strings.NewReader((<-s.Accepted).Body))).Header
		got := sure(mail.ParseAddress(header.Get("From")))
		if *got != (mail.Address{Name: name, Address: "soc@example.cn"}) || header.Get("Message-ID") != "<n-1@example.cn>" {
			t.Errorf("%s: %v", from, header)
		}
	}
	for _, s.From = range []string{"网信办", "a@example.cn, b@example.cn", "a\r\nBcc: b <soc@example.cn>"} {
		if s.Check() == nil {
			t.Errorf("%q is accepted", s.From)
		}
	}
}

func TestFeishusRateLimitIsReadAtAnyStatus(t *testing.T) {
	for answer, want := range map[string]error{
		`{"code":9499,"msg":"too many request"}`: gateway.ErrRateLimited,
		`{"code":0}`:                             gateway.ErrRefused,
		`Bad Request`:                            gateway.ErrRefused,
	} {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, answer, http.StatusBadRequest)
		}))
		s := gatewaytest.HTTP(t, gateway.Feishu, "")
		s.Address = web.URL
		if err := s.Send(t.Context(), hostile()); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", answer, err, want)
		}
		web.Close()
	}
}

func TestARobotThatDoesNotAnswerIsAnError(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer web.Close()
	for _, kind := range []string{gateway.Feishu, gateway.DingTalk, gateway.WeCom} {
		s := gatewaytest.HTTP(t, kind, "")
		s.Address = web.URL
		if err := s.Send(t.Context(), hostile()); err == nil {
			t.Errorf("%s: got no error, want one", kind)
		}
	}
}
