package asset

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/packettest"
)

// network gives events to a Listener, and what that hears to an Index.
type network struct {
	*Listener
	*Index
	now time.Time
}

func newNetwork() *network {
	return &network{NewListener(netip.Addr.IsPrivate), NewIndex(), packettest.Start()}
}

func (n *network) lease(ip, mac string) {
	var e event.Event
	e.Reset("dhcp", n.now)
	e.Str(event.DHCPDHCPType, "ack")
	e.Str(event.DHCPAssignedIP, ip)
	e.Str(event.DHCPClientMAC, mac)
	n.Event(&e)
}

func (n *network) flow(transport string, client, server netip.Addr, port int) {
	var e event.Event
	e.Reset(event.KindFlow, n.now)
	e.Addr(event.SourceIP, client)
	e.Addr(event.DestinationIP, server)
	e.Uint(event.DestinationPort, uint64(port))
	e.Uint(event.DestinationPackets, 1)
	e.Str(event.NetworkTransport, transport)
	if transport == "tcp" {
		e.Str(event.FlowTCPFlagsServer, "SA")
	} else {
		e.Str(event.NetworkProtocol, "dns")
	}
	n.Event(&e)
}

func (n *network) enter() (contested, full int) {
	sightings, _ := n.Drain()
	for _, s := range sightings {
		if e := n.See(s); e.Contested != nil {
			contested++
		} else if e.Full {
			full++
		}
	}
	return contested, full
}

func TestDHCPTakesNoAddressFromAServer(t *testing.T) {
	const server, other = "10.0.0.1", "10.0.0.66"
	outside := addr("203.0.113.9")
	for name, leases := range map[string][][2]string{
		"replaced":           {{server, "a"}, {server, "b"}},
		"moved":              {{server, "a"}, {other, "a"}},
		"merged, then moved": {{other, "b"}, {server, "b"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork()
			n.flow("tcp", outside, addr(server), 80)
			for _, l := range leases {
				n.lease(l[0], l[1])
			}
			contested, _ := n.enter()
			if m := n.At(addr(server)); contested != 1 || m == nil || len(m.Services) != 1 || len(m.Addresses) != 1 ||
				len(m.History) != 1 {
				t.Errorf("%d leases were contested; the server: %+v", contested, m)
			}

			n.now = n.now.Add(servingGracePeriod + time.Hour) // it has gone for good
			n.lease(leases[1][0], leases[1][1])
			if contested, _ = n.enter(); contested != 0 || n.At(addr(leases[1][0])).Leased != addr(leases[1][0]) {
				t.Errorf("after a week: %+v", n.At(addr(leases[1][0])))
			}
		})
	}
}

func TestDatagramsLeaveRoomForMachinesThatConnect(t *testing.T) {
	n, outside, a := newNetwork(), addr("203.0.113.9"), addr("10.1.0.0")
	flood := func(size int) {
		for range size {
			a = a.Next()
			n.flow("udp", a, outside, 53)
		}
	}
	flood(defaultMaxWaiting)
	n.flow("tcp", addr("10.0.0.1"), outside, 443)
	if n.enter(); n.At(addr("10.0.0.1")) == nil || n.Shed() == 0 {
		t.Fatalf("a flood has filled the queue; %d were shed", n.Shed())
	}
	flood(UDPOnlyMax / 2)
	n.enter()
	flood(5)
	n.flow("tcp", addr("10.0.0.2"), outside, 443)
	if _, full := n.enter(); full != 5 || n.At(addr("10.0.0.2")) == nil {
		t.Fatalf("%d found no room", full)
	}
	n.flow("tcp", addr("10.1.0.1"), outside, 443) // makes room for one
	flood(2)
	if _, full := n.enter(); full != 1 || n.At(addr("10.1.0.1")).UDPOnly || !n.At(addr("10.1.0.2")).UDPOnly {
		t.Errorf("%d found no room; %+v", full, n.At(addr("10.1.0.1")))
	}

	for port := range ServicesMax {
		n.flow("udp", outside, addr("10.0.0.1"), 1000+port)
	}
	n.flow("tcp", outside, addr("10.0.0.1"), 80)
	n.enter()
	if got := n.At(addr("10.0.0.1")).Services; len(got) != udpServicesMax+1 || got[0].Name() != "80/tcp" {
		t.Errorf("%d services, the first %s", len(got), got[0].Name())
	}
}

func TestSightingsBeyondTheLimitAreShed(t *testing.T) {
	n, a := newNetwork(), addr("10.1.0.0")
	n.Limit(4)
	for range 6 {
		a = a.Next()
		n.flow("tcp", a, addr("203.0.113.9"), 443)
	}
	if waiting, shed := n.QueueStats(); waiting != 4 || shed != 2 {
		t.Errorf("%d wait, %d were shed", waiting, shed)
	}
	if n.enter(); n.At(a) != nil {
		t.Error("the last machine was found")
	}
	n.flow("tcp", a, addr("203.0.113.9"), 443)
	if n.enter(); n.At(a) == nil {
		t.Error("the last machine was not found with its next traffic")
	}
}
