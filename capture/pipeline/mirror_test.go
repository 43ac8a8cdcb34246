package pipeline

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/source"
)

const (
	mirrorRequest  = "GET /evil HTTP/1.1\r\nHost: h\r\n\r\n"
	mirrorResponse = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	checksumAt     = 14 + 20 + 16
)

// exchange is a whole session: frames 0 to 2 are its handshake, 3 is the request.
func exchange(client, server netip.AddrPort) *packettest.Capture {
	c := packettest.NewCapture()
	c.TCP(client, server).Handshake().Send(flow.ToServer, []byte(mirrorRequest)).Send(flow.ToClient,
		[]byte(mirrorResponse)).Close()
	return c
}

func fromServer(f source.Frame) bool { return binary.BigEndian.Uint16(f.Data[14+20:]) == 80 }

func tag(f *source.Frame, vlan uint16) {
	f.Data = packettest.Ethernet(0x0800, f.Data[14:], vlan)
	f.OrigLen = len(f.Data)
}

// inStream reports whether inspectors saw text in a stream of that direction.
func inStream(j *journal, dir flow.Direction, text string) bool {
	return slices.ContainsFunc(j.lines, func(l string) bool {
		return strings.Contains(l, "stream "+dir.String()) && strings.Contains(l, text)
	})
}

func TestMirrorFaultsAreCountedAndRepaired(t *testing.T) {
	for name, c := range map[string]struct {
		spoil          func(f []source.Frame) []source.Frame
		strict, healed FaultKind
		dir            flow.Direction
	}{
		"offload": {func(f []source.Frame) []source.Frame {
			for _, x := range f {
				if fromServer(x) {
					x.Data[checksumAt] ^= 0x55
				}
			}
			return f
		}, FaultBadChecksum, FaultOffload, flow.ToClient},
		"length 0": {func(f []source.Frame) []source.Frame {
			f[3].Data[16], f[3].Data[17] = 0, 0
			return f
		}, FaultZeroLength, FaultZeroLength, flow.ToServer},
		"vlan": {func(f []source.Frame) []source.Frame {
			for i := range f {
				if fromServer(f[i]) {
					tag(&f[i], 10)
				}
			}
			return f
		}, FaultVLAN, FaultVLAN, flow.ToClient},
		"answer first": {func(f []source.Frame) []source.Frame {
			f[0], f[1] = f[1], f[0]
			return f
		}, FaultSynAckFirst, FaultSynAckFirst, flow.ToClient},
		"client only": {
			func(f []source.Frame) []source.Frame { return slices.DeleteFunc(f, fromServer) },
			FaultOneSided,
			FaultOneSided,
			flow.ToServer,
		},
		"server only": {func(f []source.Frame) []source.Frame {
			return slices.DeleteFunc(f, func(x source.Frame) bool { return !fromServer(x) })
		}, FaultOneSided, FaultOneSided, flow.ToClient},
		"from the request": {
			func(f []source.Frame) []source.Frame { return f[3:] },
			FaultMidstream,
			FaultMidstream,
			flow.ToServer,
		},
		"from the response": {
			func(f []source.Frame) []source.Frame { return f[5:] },
			FaultMidstream,
			FaultMidstream,
			flow.ToClient,
		},
	} {
		for _, cfg := range []Config{{}, {Repairs: AllRepairs()}} {
			capture, j, repaired := exchange(packettest.Client, packettest.Server), &journal{}, cfg.Repairs.Offload
			capture.Frames = c.spoil(capture.Frames)
			stats := run(t, cfg, capture, j, j)
			faults := slices.DeleteFunc(cfg.Faults(&stats), func(f Fault) bool { return f.Count == 0 })
			want := map[bool]FaultKind{false: c.strict, true: c.healed}[repaired]
			if len(faults) != 1 || faults[0].Kind != want || faults[0].Handled != repaired {
				t.Errorf("%s, repaired %t: faults %+v, want %s", name, repaired, faults, want)
			}
			established := strings.Contains(strings.Join(j.lines, " "), "est=true")
			if got := established && inStream(j, c.dir, [2]string{"/evil", "200 OK"}[c.dir]); got != repaired {
				t.Errorf("%s, repaired %t: inspected %t: %v", name, repaired, got, j.lines)
			}
		}
	}
}

func TestZeroLengthOfIPv6(t *testing.T) {
	c, j := exchange(netip.MustParseAddrPort("[2001:db8::1]:40000"),
		netip.MustParseAddrPort("[2001:db8::2]:80")), &journal{}
	c.Frames[3].Data[18], c.Frames[3].Data[19] = 0, 0
	if s := run(t, Config{Repairs: Repairs{ZeroLength: true}}, c, j,
		j); s.Mirror.ZeroLength != 1 || !inStream(j, flow.ToServer, "/evil") {
		t.Errorf("%+v: %v", s.Mirror, j.lines)
	}
}

// TestDecoysDoNotMisleadRepairs sends what looks like a fault of the mirror ahead of a real session.
func TestDecoysDoNotMisleadRepairs(t *testing.T) {
	const syn, ack = packet.SYN, packet.ACK
	decoy := []byte(strings.Replace(mirrorRequest, "evil", "good", 1))
	for name, c := range map[string]struct {
		before int // frame of the real session
		send   func(c *packettest.Capture, v *packettest.Conversation)
	}{
		"data before the SYN": {
			0,
			func(_ *packettest.Capture, v *packettest.Conversation) { v.Raw(flow.ToServer, 1001, 7, ack, decoy) },
		},
		"SYN/ACK from the client": {
			0,
			func(_ *packettest.Capture, v *packettest.Conversation) { v.Raw(flow.ToServer, 5, 7, syn|ack, nil) },
		},
		"data before the SYN/ACK": {
			1,
			func(_ *packettest.Capture, v *packettest.Conversation) { v.Raw(flow.ToServer, 1001, 7, ack, decoy) },
		},
		"no checksum": {3, func(c *packettest.Capture, v *packettest.Conversation) {
			v.Raw(flow.ToServer, 1001, 0xfffffff1, ack, decoy)
			clear(c.Frames[0].Data[checksumAt:][:2])
		}},
	} {
		extra, all, j := packettest.NewCapture(), exchange(packettest.Client, packettest.Server), &journal{}
		c.send(extra, extra.TCP(packettest.Client, packettest.Server))
		all.Frames = slices.Insert(all.Frames, c.before, extra.Frames...)
		if run(t, Config{Repairs: AllRepairs()}, all, j,
			j); !inStream(j, flow.ToServer, "/evil") || !inStream(j, flow.ToClient, "200 OK") {
			t.Errorf("%s hid the session: %v", name, j.lines)
		}
	}
}

func TestTheSameSessionInManyVLANs(t *testing.T) {
	const vlans = 20
	all := packettest.NewCapture()
	for _, f := range exchange(packettest.Client, packettest.Server).Frames {
		for vlan := range uint16(vlans) {
			all.Add(packettest.Ethernet(0x0800, f.Data[14:], vlan+1))
		}
	}
	for mode, want := range map[flow.VLANMode]uint64{flow.VLANStrict: vlans, flow.VLANAuto: vlans, flow.VLANIgnore: 1} {
		if s := run(t, Config{Repairs: Repairs{VLAN: mode}}, all, nil,
			nil); s.Flows.Created != want || s.Mirror.OneSided != 0 {
			t.Errorf("mode %d: %d flows, want %d; %+v", mode, s.Flows.Created, want, s.Mirror)
		}
	}
}

// offloadedAcks returns a worker with a session whose server leaves checksums to its card, and an acknowledgement of
// each side.
func offloadedAcks(cfg Config) (*Pipeline, []source.Frame) {
	c, w := exchange(packettest.Client, packettest.Server), New(cfg, nil, nil)
	for i := range c.Frames[:7] {
		if c.Frames[i].Time = c.Now; fromServer(c.Frames[i]) {
			c.Frames[i].Data[checksumAt] ^= 0x55
		}
		w.Frame(&c.Frames[i])
	}
	return w, []source.Frame{c.Frames[4], c.Frames[6]}
}

func TestRepairsDoNotAllocate(t *testing.T) {
	w, acks := offloadedAcks(Config{Repairs: AllRepairs()})
	if n := testing.AllocsPerRun(500, func() {
		w.Frame(&acks[0])
		w.Frame(&acks[1])
	}); n > 0 || w.stats.Mirror.Offloaded < 500 {
		t.Errorf("%v allocations, %+v", n, w.stats.Mirror)
	}
}

func BenchmarkRepairs(b *testing.B) {
	for name, cfg := range map[string]Config{"no checksums": {IgnoreChecksums: true}, "all": {Repairs: AllRepairs()}} {
		b.Run(name, func(b *testing.B) {
			w, acks := offloadedAcks(cfg)
			for b.Loop() {
				w.Frame(&acks[0])
				w.Frame(&acks[1])
			}
		})
	}
}
