package sensor

import (
	"fmt"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/siem/detection/alerting"
)

func TestFlowsBeyondTheLimitAreEndedAndCounted(t *testing.T) {
	b := startWith(t, time.Hour, nil, nil, func(c *Config) { c.Pipeline.Flow.FlowsMax = 10 })
	s := b.sensor
	w := s.newWorker("eth0", s.cfg.Alerts.NewSink(t.Context(), alerting.Source{}))
	for i := range 15 {
		sendUDP(w, i, fmt.Sprint("10.0.0.1:", 40000+i), "10.0.0.2:9", "x")
	}
	sendUDP(w, 2_000_000, "10.0.0.1:40014", "10.0.0.2:9", "x") // counters are published once a second
	if open, evicted := s.Flows(); open != 10 || evicted != 5 {
		t.Errorf("%d flows are open, %d were evicted", open, evicted)
	}
	w.pipe.Flush()
	s.retire(w)
	if open, evicted := s.Flows(); open != 0 || evicted != 5 {
		t.Errorf("after the worker has ended, %d flows are open, %d were evicted", open, evicted)
	}
}

func TestAlertsBeyondTheLimitAreNotFolded(t *testing.T) {
	s := startWith(t, time.Hour, nil, nil, func(c *Config) { c.Alerts.AggregatesMax = 1 }).sensor.cfg.Alerts
	sink := s.NewSink(t.Context(), alerting.Source{})
	now := time.Now()
	for range 2 { // the intake of these tests queues four records
		for sid := range uint32(2) {
			sink.Raise(&alert.Alert{
				Time:     now,
				Detector: alert.Signature,
				SID:      sid + 1,
				Msg:      "x",
			})
		}
	}
	_, emitted := s.Counts()
	if most, unfolded := s.AggregationUsage(); most != 1 || unfolded != 2 || emitted != 1+2 {
		t.Errorf("%d are folded, %d were not, %d came out", most, unfolded, emitted)
	}
	sink.Advance(now.Add(time.Hour))
	if most, _ := s.AggregationUsage(); most != 0 {
		t.Errorf("%d are folded after their window", most)
	}
}
