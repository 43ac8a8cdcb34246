package gateway_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/mail"
	"strings"
	"testing"
	"time"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
)

func to(phone string) gateway.Message {
	return gateway.Message{ID: "n-1", Text: "告警 <a> & \"b\"\n第二行", To: []gateway.Contact{{Phone: phone}}}
}

func TestNumbersReachEachServiceInItsForm(t *testing.T) {
	for _, s := range []*gatewaytest.Server{
		gatewaytest.Robot(t, gateway.WeCom),
		gatewaytest.Robot(t, gateway.DingTalk),
		gatewaytest.MAS(t),
	} {
		for _, phone := range []string{
			"13800138000", "138-0013-8000", "138 0013 8000", "+86-138-0013-8000", "0086-13800138000", "8613800138000",
		} {
			sure(0, errors.Join(s.Check(), s.Send(t.Context(), to(phone))))
			if got := <-s.Accepted; got.Target != "13800138000" || !strings.Contains(got.Body, "第二行") {
				t.Errorf("%s, %s: %+v", s.Kind, phone, got)
			}
		}
	}
}

func TestARobotsRateLimitIsToldFromOtherErrors(t *testing.T) {
	for _, kind := range []string{gateway.WeCom, gateway.DingTalk} {
		s, long := gatewaytest.Robot(t, kind), gateway.Message{Text: strings.Repeat("𠮷", 1000)}
		for i := range 22 {
			if err := s.Send(t.Context(),
				long); (err != nil) != (i >= 20) || err != nil && !errors.Is(err, gateway.ErrRateLimited) {
				t.Errorf("%s, message %d: %v", kind, i+1, err)
			}
		}
	}
	s := gatewaytest.Robot(t, gateway.DingTalk)
	s.Address, _, _ = strings.Cut(s.Address, "?") // as behind a relay that adds the token
	sure(0, s.Send(t.Context(), to("")))
	s.Secret = "wrong"
	if err := s.Send(t.Context(), to("")); fmt.Sprint(err) != "the chat bot returned errcode 310000" {
		t.Error(err)
	}
}

func TestMASRefusalsNameTheSetting(t *testing.T) {
	s := gatewaytest.MAS(t)
	for want, spoil := range map[string]func(*gateway.Gateway){
		"IllegalMac: check the secret":   func(g *gateway.Gateway) { g.Secret = "" },
		"InvalidUsrOrPwd: check company": func(g *gateway.Gateway) { g.Company = "" },
		"IllegalSignId: check sign":      func(g *gateway.Gateway) { g.Sign = "" },
	} {
		g := s.Gateway
		spoil(&g)
		if err := g.Send(t.Context(), to("13800138000")); !errors.Is(err, gateway.ErrRefused) ||
			!strings.Contains(err.Error(), want) || g.Check() == nil {
			t.Errorf("%v, want %s", err, want)
		}
	}
	for _, answer := range []string{
		"",
		"success",
		`{"success":true}`,
		`{"rspcod":"success","success":false}`,
		`{"rspcod":"inside","success":false}`,
	} {
		g := s.Gateway
		g.Address = gatewaytest.HTTP(t, gateway.SMS, answer).Address
		if err := g.Send(t.Context(), to("13800138000")); err == nil || strings.Contains(err.Error(), "inside") {
			t.Errorf("%s: %v", answer, err)
		}
	}
}

func TestAnSMSIsAcceptedOnlyByTheExpectedAnswer(t *testing.T) {
	for _, c := range []struct {
		expect, answer string
		accepted       bool
	}{
		{`"code":0`, `{"code":0}`, true},
		{`"code":0`, "{\n  \"code\" : 0\n}", true},
		{`"code": 0`, `{"code":0}`, true},
		{`"code":0`, `{"code":7,"msg":"余额不足"}`, false},
		{`"code":1`, `{"code":103}`, false},
		{`result=0`, `result=015`, false},
		{`1`, `-1`, false},
		{`0`, `100`, false},
		{`0`, `20260105,0`, true},
		{gateway.ExpectStatus, ``, true},
	} {
		s := gatewaytest.HTTP(t, gateway.SMS, c.answer)
		s.Expect = c.expect
		if err := errors.Join(s.Check(), s.Send(t.Context(), to("100"))); (err == nil) != c.accepted {
			t.Errorf("%s in %s: %v", c.expect, c.answer, err)
		}
	}
	s := gatewaytest.HTTP(t, gateway.SMS, "余额不足")
	s.Expect = ""
	if err := s.Send(t.Context(), to("100")); !errors.Is(err, gateway.ErrUnchecked) || len(s.Accepted) != 1 ||
		!strings.Contains(fmt.Sprint(s.Check()), "needs expect") {
		t.Errorf("without expect: %v, %v", err, s.Check())
	}
}

// RFC 5322 §2.1.1, §2.3 and §3.6, and RFC 2047 §2 and §5.
func TestMailKeepsToItsRFCs(t *testing.T) {
	s := gatewaytest.SMTP(t)
	for _, title := range []string{
		"Test",
		strings.Repeat("危急告警𠮷a", 30),
		strings.Repeat("long ", 30) + "end",
		"=?utf-8?b?b3RoZXI=?=",
		"bell\a",
	} {
		l := gateway.Message{
			ID:    "n-1",
			At:    time.Unix(1e9, 0),
			Title: title,
			Text:  strings.Repeat("一行\r\n二行\n", 40),
			To:    []gateway.Contact{{Mail: "chen@example.cn"}},
		}
		sure(0, s.Send(t.Context(), l))
		raw := (<-s.Accepted).Body
		for line := range strings.SplitSeq(raw, "\r\n") {
			if len(line) > 76 || strings.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '~' }) {
				t.Errorf("a line of %d: %q", len(line), line)
			}
		}
		m := sure(mail.ReadMessage(strings.NewReader(raw)))
		subject, text := sure(new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))),
			sure(io.ReadAll(base64.NewDecoder(base64.StdEncoding, m.Body)))
		if subject != strings.ReplaceAll(title, "\a", `\u0007`) || string(text) != strings.Repeat("一行\r\n二行\r\n", 40) ||
			!sure(m.Header.Date()).Equal(l.At) || m.Header.Get("Message-ID") != "<n-1@example.cn>" {
			t.Errorf("%q:\n%s", title, raw)
		}
	}
}

func TestAMASGatewayIsValidWithTheExpectThatEarlierReleasesStored(t *testing.T) {
	g := gatewaytest.MAS(t).Gateway
	g.Expect = `"rspcod":"success"`
	if err := g.Check(); err != nil {
		t.Errorf("Check() = %v, want nil", err)
	}
}
