package approval

import (
	"encoding/base64"
	"testing"
)

func TestAnApproverSeesNoSecretOfAChannel(t *testing.T) {
	encode := func(secret string) string {
		return base64.StdEncoding.EncodeToString([]byte("channel a wecom https://im.example\nchannel-secret " + secret + "\n"))
	}
	policy, hidden := encode(`{"secret":"KEY"}`), encode("***")
	for _, c := range []struct{ operation, body, want string }{
		{"save-channel", `{"address":"https://im.example/KEY?key=KEY"}`, `{"address":"https://im.example/***"}`},
		{"save-channel", `{"address":"im.example/KEY","body":"pwd=KEY"}`, `{"address":"***","body":"***"}`},
		{"save-channel", `{"proxy":"http://u:KEY@proxy:80","proxy_secret":"KEY"}`, `{"proxy":"http://proxy:80/***","proxy_secret":"***"}`},
		{"save-channel", `{"address":"/var/spool/sms"}`, `{"address":"/var/spool/sms"}`},
		{"issue-policy", `{"body":"` + policy + `"}`, `{"body":"` + hidden + `"}`},
		{"issue-policy", `{"files":[{"content":"` + policy + `"}]}`, `{"files":[{"content":"` + hidden + `"}]}`},
		{"give-order", `{"address":"203.0.113.9"}`, `{"address":"203.0.113.9"}`},
	} {
		got, err := Call{Operation: c.operation, Body: []byte(c.body)}.WithoutSecrets()
		if err != nil || string(got.Body) != c.want {
			t.Errorf("%s %s: got %s and %v, want %s", c.operation, c.body, got.Body, err, c.want)
		}
	}
}
