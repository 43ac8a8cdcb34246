package portscan

import (
	"bytes"
	"math/rand/v2"
	"net"
	"testing"

	"github.com/gopacket/gopacket"
	"github.com/gopacket/gopacket/layers"
)

func TestSYNEqualsThatOfGopacket(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, pair := range [][2]string{{"192.0.2.1", "198.51.100.254"}, {"2001:db8::1", "2001:db8:ffff::ff02"}} {
		from, to := net.ParseIP(pair[0]), net.ParseIP(pair[1])
		var network gopacket.NetworkLayer = &layers.IPv6{SrcIP: from, DstIP: to}
		if from.To4() != nil {
			network = &layers.IPv4{SrcIP: from, DstIP: to}
		}
		for range 100 {
			probe := synProbe{from: from, to: to, srcPort: uint16(random.Uint32()), sequence: random.Uint32()}
			port := uint16(random.Uint32())
			reference := layers.TCP{
				SrcPort: layers.TCPPort(probe.srcPort),
				DstPort: layers.TCPPort(port),
				Seq:     probe.sequence,
				SYN:     true,
				Window:  64240,
				Options: []layers.TCPOption{{OptionType: layers.TCPOptionKindMSS, OptionData: []byte{0x05, 0xb4}}},
			}
			if err := reference.SetNetworkLayerForChecksum(network); err != nil {
				t.Fatal(err)
			}
			want := gopacket.NewSerializeBuffer()
			if err := reference.SerializeTo(want, gopacket.SerializeOptions{FixLengths: true, ComputeChecksums: true}); err != nil {
				t.Fatal(err)
			}
			if got := probe.build(port); !bytes.Equal(got, want.Bytes()) {
				t.Fatalf("%+v: build(%d) = %x, want %x", probe, port, got, want.Bytes())
			}
		}
	}
}

func TestOnlyAcknowledgementsOfTheProbeAreReplies(t *testing.T) {
	probe := synProbe{srcPort: 0xf000, sequence: 6}
	for name, c := range map[string]struct {
		flags, acknowledged byte
		length              int
		isOpen, ok          bool
	}{
		"open":           {flags: 0x12, acknowledged: 7, length: 20, isOpen: true, ok: true},
		"closed":         {flags: 0x14, acknowledged: 7, length: 20, ok: true},
		"other sequence": {flags: 0x14, acknowledged: 8, length: 20},
		"no ACK":         {flags: 0x04, acknowledged: 7, length: 20},
		"cut off":        {flags: 0x12, acknowledged: 7, length: 19},
	} {
		segment := []byte{1: 22, 2: 0xf0, 11: c.acknowledged, 13: c.flags, 19: 0}
		port, isOpen, ok := probe.readReply(segment[:c.length])
		if ok != c.ok || ok && (port != 22 || isOpen != c.isOpen) {
			t.Errorf("%s: readReply = %d, %t, %t, want 22, %t, %t", name, port, isOpen, ok, c.isOpen, c.ok)
		}
	}
}
