package gateway_test

import (
	"encoding/base64"
	"io"
	"net/mail"
	"strings"
	"testing"

	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
)

func TestMailHasNoControlCharacters(t *testing.T) {
	server := gatewaytest.SMTP(t)
	message := gateway.Message{
		ID:    "n-1",
		Title: "a\x1bb",
		Text:  "门户\x1b[31m\u009b\u202e\r第二行",
		To:    []gateway.Contact{{Mail: "chen@example.cn"}},
	}
	sure(0, server.Send(t.Context(), message))
	received := sure(mail.ReadMessage(strings.NewReader((<-server.Accepted).Body)))
	subject := received.Header.Get("Subject")
	body := string(sure(io.ReadAll(base64.NewDecoder(base64.StdEncoding, received.Body))))
	if subject != `a\u001bb` || body != `门户\u001b[31m\u009b\u202e`+"\r\n第二行" {
		t.Errorf("subject %q, body %q", subject, body)
	}
}
