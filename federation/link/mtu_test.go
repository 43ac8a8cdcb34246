package link_test

import (
	"bytes"
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
)

func TestLinksFormOverAPathMTUOf1280(t *testing.T) {
	for name, addrs := range map[string][2]string{
		"IPv4": {"10.0.0.1:7400", "10.0.0.2:7400"},
		"IPv6": {"[fd00::1]:7400", "[fd00::2]:7400"},
	} {
		t.Run(name, func(t *testing.T) {
			network, ca := linktest.NewNetwork(1), linktest.Root(t, "440000")
			network.SetMTU(1280)
			at := func(id *linktest.Node, addr string) *node {
				socket, err := network.Listen(addr)
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = socket.Close() })
				return start(t, id, linktest.Verify(ca), func(c *link.Config) { c.Listen, c.PacketConn = addr, socket })
			}
			parent, child := at(ca.Node(t, "n1"), addrs[0]), at(ca.Child(t, "440100").Node(t, "n1"), addrs[1])
			mustEcho(t, child, parent, bytes.Repeat([]byte("records "), 8<<10))

			arrived := make(chan int, 1)
			parent.HandleDatagram(link.KindGossip, func(_ identity.Peer, _ string, b []byte) { arrived <- len(b) })
			if err := child.SendDatagram(parent.target(), link.KindGossip, make([]byte, 1100)); err != nil {
				t.Fatal(err)
			}
			select {
			case n := <-arrived:
				if n != 1100 {
					t.Errorf("%d bytes of the largest datagram arrived", n)
				}
			case <-time.After(5 * time.Second):
				t.Error("the largest datagram did not arrive")
			}
		})
	}
}
