package pipeline

import (
	"net/netip"
	"testing"

	"fengsui/capture/budget"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/internal/testenv"
)

// TestSegmentsAndFragmentsGiveWay: what waits behind holes is bounded for all workers together, whoever sends it.
func TestSegmentsAndFragmentsGiveWay(t *testing.T) {
	testenv.Slow(t)
	const most = 8 << 20
	all := budget.New(most)
	workers := []*Pipeline{New(Config{Budget: all}, nil, nil), New(Config{Budget: all}, nil, nil)}
	block := make([]byte, 1400)
	for flow := range 400 {
		c := packettest.NewCapture()
		v := c.TCP(netip.AddrPortFrom(packettest.Client.Addr(), uint16(2000+flow)), packettest.Server).Handshake()
		for i := range 40 { // the first byte never comes
			v.Raw(packet.ToServer, v.Next(packet.ToServer)+1+uint32(i*len(block)), v.Next(packet.ToClient), packet.ACK,
				block)
		}
		for id := range 40 { // nor does the last fragment
			h := packettest.IP4{
				Src:   packettest.Client.Addr(),
				Dst:   packettest.Server.Addr(),
				Proto: 17,
				ID:    uint16(flow*40 + id),
				Frag:  0x2000,
			}
			c.Add(packettest.Ethernet(packet.EtherTypeIPv4, h.Packet(block)))
		}
		for i := range c.Frames {
			workers[flow%2].Frame(&c.Frames[i])
		}
	}
	var peak int64
	for _, w := range workers {
		w.publish()
		s := w.Stats()
		peak += s.Shed.Budget.Peak
		if s.Shed.Budget.Times == 0 || s.Defrag.Evicted == 0 || s.Shed.Flows == 0 {
			t.Errorf("nobody gave way: %+v", s.Shed)
		}
		w.Flush()
		if held := w.Stats().Shed.Budget.Held[budget.Streams]; held != 0 {
			t.Errorf("%d bytes of streams stay booked", held)
		}
	}
	if peak > most+most/8 {
		t.Errorf("%d bytes were held, the budget is %d", peak, most)
	}
}
