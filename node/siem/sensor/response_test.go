package sensor

import (
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/proto/http"
)

func TestAlertsWaitForAResponseOnlyBriefly(t *testing.T) {
	var passed []*alert.Alert
	g, now := &annotator{
		flow:  &flow.Flow{ID: 1},
		raise: func(a raisedAlert) { passed = append(passed, a.Alert) },
	}, time.Unix(1000, 0)
	request := func(flowID uint64) {
		g.forwardOrHold(raisedAlert{
			Alert: &alert.Alert{
				Time:     now,
				Detector: alert.Signature,
				Class:    "Web Application Attack",
				AppProto: "http",
				Client:   alert.SideSource,
				FlowID:   flowID,
			},
		})
	}
	request(1)
	request(2)
	g.applyResponse(g.flow, &http.Transaction{Response: http.Response{Status: 100}})
	if g.expire(now.Add(responseWait / 2)); len(passed) != 0 {
		t.Fatalf("%d did not wait", len(passed))
	}
	if g.applyResponse(g.flow,
		&http.Transaction{Response: http.Response{Status: 403}}); len(passed) != 1 || passed[0].Status != 403 {
		t.Fatalf("after the response: %+v", passed)
	}
	if g.expire(now.Add(responseWait)); len(passed) != 2 || passed[1].Status != 0 {
		t.Fatalf("without one: %+v", passed)
	}
	for range waitingMax + 3 {
		request(1)
	}
	if len(passed) != 5 || len(g.waiting) != waitingMax {
		t.Errorf("in a flood %d went on and %d wait", len(passed), len(g.waiting))
	}
}
