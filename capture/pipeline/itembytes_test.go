package pipeline

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

// browseWeb sends one request and its response on each of many connections, which stay in the table.
func browseWeb(worker *Pipeline) {
	c := packettest.NewCapture()
	c.Step = time.Microsecond
	for i := range limitstest.Items {
		client := netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)})
		v := c.TCP(netip.AddrPortFrom(client, 40000), packettest.Server).Handshake()
		v.Send(flow.ToServer, []byte("GET /news?page=1 HTTP/1.1\r\nHost: oa.example\r\n\r\n"))
		v.Send(flow.ToClient, []byte("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"))
		v.Ack(flow.ToClient).Ack(flow.ToServer)
		for j := range c.Frames {
			worker.Frame(&c.Frames[j])
		}
		c.Frames = c.Frames[:0]
	}
}

// Buffered bytes and open transactions have a budget of their own, and finished transactions must not stay.
func TestTheMemoryBudgetCoversAFlow(t *testing.T) {
	worker := New(Config{}, nil, nil)
	defer worker.Close()
	limitstest.CheckItemBytes(t, limits.Flows, func() int64 {
		browseWeb(worker)
		return int64(worker.Stats().Flows.Now)
	})
}

func TestEndedFlowsGiveTheirMemoryBack(t *testing.T) {
	worker := New(Config{}, nil, nil)
	defer worker.Close()
	kept := limitstest.MeasureGrowth(func() {
		browseWeb(worker)
		worker.Flush()
	})
	const maxReusedBytes = 3 << 20
	if kept > maxReusedBytes {
		t.Errorf("%d bytes stay after all flows have ended, want at most %d", kept, maxReusedBytes)
	}
}
