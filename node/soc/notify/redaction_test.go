package notify

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/node/soc/notify/gateway"
)

func TestAChannelShowsNoKeyInItsPathOrTemplate(t *testing.T) {
	for _, g := range []gateway.Gateway{
		{Kind: gateway.Webhook, Address: "https://oa.example.cn/hook/k7Qx"},
		{Kind: gateway.SMS, Body: `{"password":"k7Qx","to":"{phone}"}`},
		{Kind: gateway.SMS, Body: "pwd=k7Qx&to={phone}"},
	} {
		if got := fmt.Sprint(Channel{Gateway: g}.redacted()); strings.Contains(got, "k7Qx") {
			t.Errorf("got %s, want no key", got)
		}
	}
	for _, body := range []string{`{"password":"{secret}","to":"{phone}"}`, "pwd={secret}&to={phone}", "<password>{secret}</password>"} {
		c := Channel{Gateway: gateway.Gateway{Kind: gateway.SMS, Body: body}}
		if got := c.redacted().Body; got != body {
			t.Errorf("got the template %s, want %s", got, body)
		}
	}
}
