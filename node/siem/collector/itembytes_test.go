package collector

import (
	"net/netip"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversASender(t *testing.T) {
	c := collector(&memory{}, nil)
	limitstest.CheckItemBytes(t, limits.InputSenders, func() int64 {
		for i := range limitstest.Items {
			address := netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})
			c.inputs[0].Sender(address.String(), address)
		}
		senders, _ := c.Senders()
		return senders
	})
}
