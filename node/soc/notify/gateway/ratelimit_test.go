package gateway_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
)

func TestRateLimitsAreRecognisedByCodeOrText(t *testing.T) {
	for _, c := range []struct {
		kind, response string
		want           bool
	}{
		{gateway.DingTalk, `{"errcode":660026}`, true},
		{gateway.DingTalk, `{"errcode":1,"errmsg":"sending too many messages per minute"}`, true},
		{gateway.DingTalk, `{"errcode":1,"errmsg":"发送速度太快而限流"}`, true},
		{gateway.DingTalk, `{"errcode":310000,"errmsg":"keywords not in content"}`, false},
		{gateway.WeCom, `{"errcode":45011}`, true},
		{gateway.WeCom, `{"errcode":93000,"errmsg":"invalid webhook url"}`, false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, c.response)
		}))
		t.Cleanup(server.Close)
		robot := gatewaytest.Robot(t, c.kind)
		robot.Address = server.URL
		err := robot.Send(t.Context(), gateway.Message{Text: "test"})
		if err == nil || errors.Is(err, gateway.ErrRateLimited) != c.want {
			t.Errorf("%s: got %v, want an error that is a rate limit: %t", c.response, err, c.want)
		}
	}
}
