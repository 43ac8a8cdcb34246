package webattack

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/webattack/webtest"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

// The requests are first sent without an attack, so that only the waiting attacks count and not their flows.
func TestTheMemoryBudgetCoversAWaitingAttack(t *testing.T) {
	detector := New(nil)
	worker := engine.New(&engine.Ruleset{Detectors: []engine.Detector{detector}}).NewWorker(func(*alert.Alert) {})
	sensor := pipeline.New(pipeline.Config{}, []pipeline.Inspector{worker}, nil)
	defer sensor.Close()
	sendRequests := func(target string) {
		c := packettest.NewCapture()
		c.Step = time.Microsecond
		for port := range uint16(waitingMax / 2) {
			v := c.TCP(netip.AddrPortFrom(packettest.Client.Addr(), 10000+port), packettest.Server).Handshake()
			webtest.Send(v, flow.ToServer, "GET "+target+" HTTP/1.1\r\nHost: a\r\n\r\n")
			v.Ack(flow.ToServer)
		}
		for i := range c.Frames {
			sensor.Frame(&c.Frames[i])
		}
	}
	sendRequests("/?a=nothing")
	limitstest.CheckItemBytes(t, limits.PendingWebAttacks, func() int64 {
		sensor.Flush()
		sendRequests("/?a=;whoami")
		return int64(detector.Waiting())
	})
}
