package pipeline

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/netip"
	"runtime"
	"testing"

	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/internal/testenv"
)

// bodies notes the HTTP bodies that were judged, by direction.
type bodies struct {
	shown
	seen [2]map[string]bool
}

func (b *bodies) Transaction(_ *packet.Packet, _ *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	if t, ok := tx.(*http.Transaction); ok && t.Complete(dir) {
		if b.seen[dir] == nil {
			b.seen[dir] = map[string]bool{}
		}
		data := t.Side(dir).Body.Data
		b.seen[dir][string(data[:min(len(data), 24)])] = true
	}
}

func zipped(t *testing.T, head string, size int) []byte {
	t.Helper()
	var out bytes.Buffer
	z, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := z.Write(append([]byte(head), make([]byte, size)...)); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// TestUnansweredRequestsGiveWay: many requests that unpack to much and wait for answers do not fill the memory, all of
// them are judged, and so are the answers that come after all.
func TestUnansweredRequestsGiveWay(t *testing.T) {
	testenv.Slow(t)
	const flows, requests, most = 10, 200, 16 << 20
	in := &bodies{}
	w := New(Config{Budget: budget.New(most)}, []Inspector{in}, nil)
	var talks []*packettest.Conversation
	c := packettest.NewCapture()
	feed := func() {
		for i := range c.Frames {
			w.Frame(&c.Frames[i])
		}
		c.Frames = c.Frames[:0]
	}
	for k := range flows {
		v := c.TCP(netip.AddrPortFrom(packettest.Client.Addr(), uint16(30000+k)), packettest.Server).Handshake()
		talks = append(talks, v)
		for i := range requests {
			body := zipped(t, fmt.Sprintf("request %d-%d.", k, i), 100<<10)
			v.Send(flow.ToServer, fmt.Appendf(nil,
				"POST / HTTP/1.1\r\nHost: h\r\nContent-Encoding: gzip\r\nContent-Length: %d\r\n\r\n%s", len(body),
				body))
			feed()
			if held := w.budgetShare.Stats().Total(); held > most {
				t.Fatalf("%d bytes held", held)
			}
		}
	}
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if m.HeapAlloc > 3*most {
		t.Errorf("the heap has %d MB, the books say %d", m.HeapAlloc>>20, w.budgetShare.Stats().Total()>>20)
	}
	for k, v := range talks {
		for i := range requests {
			text := fmt.Sprintf("answer %d-%d.", k, i)
			v.Send(flow.ToClient, fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(text), text))
		}
		feed()
	}
	w.Flush()
	if len(in.seen[0]) != flows*requests || len(in.seen[1]) != flows*requests {
		t.Errorf("%d requests and %d answers were judged, want %d", len(in.seen[0]), len(in.seen[1]), flows*requests)
	}
	if st := w.Stats().Shed.Budget; st.Times == 0 || st.Total() != 0 {
		t.Errorf("counters %+v", st)
	}
}
