package source

import (
	"encoding/binary"
	"slices"
	"testing"

	"golang.org/x/net/bpf"
)

// eth, ip4 and udp4 put headers in front of b.
func eth(kind uint16, b []byte) []byte {
	return append(binary.BigEndian.AppendUint16(make([]byte, 12), kind), b...)
}

func ip4(proto byte, src, dst byte, b []byte) []byte {
	h := make([]byte, 20)
	h[0], h[9] = 0x45, proto
	copy(h[12:], []byte{10, 0, 0, src, 10, 0, 0, dst})
	return slices.Concat(h, b)
}

func udp4(port uint16, b []byte) []byte {
	return append([]byte{200, 1, byte(port >> 8), byte(port), 0, 0, 0, 0}, b...)
}

func ip6(src, dst byte) []byte {
	h := make([]byte, 48)
	h[0], h[6], h[23], h[39] = 0x60, 6, src, dst
	return h
}

// TestShareProgram: both directions of a flow go to the same ring, also inside tunnels, where the addresses within
// decide.
func TestShareProgram(t *testing.T) {
	vm, err := bpf.NewVM(fanoutProgram(14, bpf.LoadAbsolute{Off: 12, Size: 2}))
	if err != nil {
		t.Fatal(err)
	}
	share := func(frame []byte) int {
		n, err := vm.Run(frame)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	tcp := make([]byte, 20)
	plain := func(a, b byte) []byte { return ip4(6, a, b, tcp) }
	tunnel := func(proto byte, head []byte, inside func(a, b byte) []byte) func(a, b byte) []byte {
		return func(a, b byte) []byte {
			outer := [2]byte{100, 200}
			if a > b { // the tunnel's ends change places as well
				outer = [2]byte{200, 100}
			}
			return eth(0x0800, ip4(proto, outer[0], outer[1], append(append([]byte(nil), head...), inside(a, b)...)))
		}
	}
	ethernet := func(a, b byte) []byte { return eth(0x0800, plain(a, b)) }
	for _, c := range []struct {
		name  string
		frame func(a, b byte) []byte
		like  bool // as the same addresses without a tunnel
	}{
		{"IPv4", ethernet, true},
		{"IPv6", func(a, b byte) []byte { return eth(0x86dd, ip6(a, b)) }, false},
		{"IP in IP", tunnel(4, nil, plain), true},
		{"6in4", tunnel(41, nil, ip6), false},
		{"VXLAN", tunnel(17, udp4(4789, []byte{8, 0, 0, 0, 0, 0, 7, 0}), ethernet), true},
		{"VXLAN on 8472", tunnel(17, udp4(8472, []byte{8, 0, 0, 0, 0, 0, 7, 0}), ethernet), true},
		{"VXLAN with a tag inside", tunnel(17, udp4(4789, []byte{8, 0, 0, 0, 0, 0, 7, 0}), func(a, b byte) []byte {
			return eth(0x8100, append([]byte{0, 5, 8, 0}, plain(a, b)...))
		}), true},
		{
			"GENEVE with options",
			tunnel(17, udp4(6081, []byte{1, 0, 0x65, 0x58, 0, 0, 7, 0, 9, 9, 9, 9}), ethernet),
			true,
		},
		{"GTP-U", tunnel(17, udp4(2152, []byte{0x30, 255, 0, 40, 0, 0, 0, 1}), plain), true},
		{"GTP-U with a number", tunnel(17, udp4(2152, []byte{0x32, 255, 0, 44, 0, 0, 0, 1, 0, 1, 0, 0}), plain), true},
		{"GRE", tunnel(47, []byte{0, 0, 8, 0}, plain), true},
		{"GRE with all fields", tunnel(47, append([]byte{0xb0, 0, 8, 0}, make([]byte, 12)...), plain), true},
		{"ERSPAN I", tunnel(47, []byte{0, 0, 0x88, 0xbe}, ethernet), true},
		{"ERSPAN II", tunnel(47, append([]byte{0x10, 0, 0x88, 0xbe}, make([]byte, 12)...), ethernet), true},
	} {
		rings := map[int]int{}
		for a := byte(1); a < 60; a++ {
			there, back := share(c.frame(a, 250)), share(c.frame(250, a))
			if there != back {
				t.Fatalf("%s: the directions of %d part", c.name, a)
			}
			if c.like && there != share(ethernet(a, 250)) {
				t.Fatalf("%s: %d is not told by the addresses inside", c.name, a)
			}
			rings[there%4]++
		}
		for i := range 4 {
			if rings[i] < 5 {
				t.Errorf("%s: four rings are given %v", c.name, rings)
			}
		}
	}
	if n := share(eth(0x0806, make([]byte, 28))); n != 0 {
		t.Errorf("ARP has number %d", n)
	}
}

// fragment cuts bytes from..to out of the payload of an IPv4 packet.
func fragment(packet []byte, from, to int) []byte {
	out := slices.Concat(packet[:20], packet[20+from:20+to])
	binary.BigEndian.PutUint16(out[2:], uint16(len(out)))
	binary.BigEndian.PutUint16(out[6:], uint16(from/8))
	if 20+to < len(packet) {
		out[6] |= 0x20
	}
	return out
}

func vxlan(src, dst byte, inner []byte) []byte {
	return ip4(17, src, dst, udp4(4789, append([]byte{8, 0, 0, 0, 0, 0, 7, 0}, eth(0x0800, inner)...)))
}

func TestFragmentsMeetTheirFlow(t *testing.T) {
	share := func(packet []byte, fragmented ...tunnelKey) int {
		vm, err := bpf.NewVM(fanoutProgram(14, bpf.LoadAbsolute{Off: 12, Size: 2}, fragmented...))
		if err != nil {
			t.Fatal(err)
		}
		n, err := vm.Run(eth(0x0800, packet))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	inner := ip4(6, 1, 2, make([]byte, 150))
	tunnel := vxlan(100, 200, inner)
	disguised := ip4(17, 100, 200, slices.Concat(udp4(53, nil), tunnel[20:])) // its second fragment looks like a tunnel
	outer := share(ip4(6, 200, 100, make([]byte, 20)))
	for i, packet := range [][]byte{
		fragment(tunnel, 0, 96), fragment(tunnel, 96, 200), fragment(disguised, 0, 8), fragment(disguised, 8, 208),
	} {
		if _, found := fragmentedTunnel(packet, false); share(packet) != outer || found != (i == 0) {
			t.Errorf("fragment %d has number %d, not %d; taken for a tunnel's first: %v", i, share(packet), outer,
				found)
		}
	}
	first := eth(0x8100, append([]byte{0, 5, 8, 0}, fragment(tunnel, 0, 96)...))
	key, _ := fragmentedTunnel(first, true)
	full := append(make([]tunnelKey, maxFragmentedTunnels-1), key)
	if share(tunnel, full...) != outer || share(vxlan(200, 100, inner), key) != outer ||
		share(tunnel, make([]tunnelKey, maxFragmentedTunnels+1)...) != outer {
		t.Error("whole packets of the tunnel do not follow its fragments")
	}
	if share(vxlan(101, 200, inner), full...) != share(inner) {
		t.Error("another tunnel no longer goes by the addresses within")
	}
	for size := range 18 + 20 + 4 {
		if _, found := fragmentedTunnel(first[:size:size], true); found {
			t.Errorf("%d bytes are taken for a tunnel", size)
		}
	}
}
