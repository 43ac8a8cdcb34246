package selftest

import (
	"regexp"
	"testing"

	"fengsui/node/soc/notify"
)

func TestTheFailuresOfGatewaysAreToldInChinese(t *testing.T) {
	deliveries := []notify.Delivery{
		{Channel: "短信", Error: "refused: the gateway answers 400"},
		{Channel: "邮件", Error: "dial tcp 192.0.2.1:25: connect: connection refused"},
		{Channel: "值班群"},
	}
	got := deliveryOutcome([]*notify.Notice{{Rounds: []notify.Round{{Deliveries: deliveries}}}}).detail.ZH
	if word := regexp.MustCompile(`[a-z]{2,}`).FindString(got); word != "" {
		t.Errorf("%q has the English word %q", got, word)
	}
}
