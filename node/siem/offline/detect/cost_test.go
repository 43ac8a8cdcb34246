package detect

import (
	"bytes"
	"fmt"
	"math/bits"
	"net/netip"
	"slices"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/internal/testenv"
)

// stepsPerByteMax is what rules may make of a byte of the worst traffic. A step takes some 5 ns, so this is ten times
// what an ordinary byte costs in all; of steps an ordinary byte has 0.02.
const stepsPerByteMax = 15

// costPlaces are where repeated bytes can be put. Never written.
var costPlaces = [...]func(c *packettest.Capture, text []byte){
	func(c *packettest.Capture, text []byte) {
		v := c.TCP(packettest.Server, netip.MustParseAddrPort("192.168.1.10:80")).Handshake()
		v.Send(flow.ToServer,
			fmt.Appendf(nil, "POST /a.php HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n%s", len(text), text))
		v.Send(flow.ToClient, []byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")).Close()
	},
	func(c *packettest.Capture, text []byte) {
		v := c.TCP(packettest.Client, packettest.Server).Handshake()
		v.Send(flow.ToServer, []byte("GET /a.php HTTP/1.1\r\nHost: h\r\n\r\n"))
		v.Send(flow.ToClient, fmt.Appendf(nil,
			"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: %d\r\n\r\n%s", len(text), text)).Close()
	},
	func(c *packettest.Capture, text []byte) {
		v := c.TCP(packettest.Client, packettest.Server).Handshake()
		for part := range slices.Chunk(text, 8000) {
			v.Send(flow.ToServer, fmt.Appendf(nil, "GET /a?%s HTTP/1.1\r\nHost: h\r\n\r\n", part))
			v.Send(flow.ToClient, []byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))
		}
		v.Close()
	},
	func(c *packettest.Capture, text []byte) {
		c.TCP(packettest.Client, netip.MustParseAddrPort("203.0.113.5:4444")).Handshake().Send(flow.ToServer,
			text).Close()
	},
	func(c *packettest.Capture, text []byte) {
		c.TCP(packettest.Client, netip.MustParseAddrPort("203.0.113.5:25")).Handshake().Send(flow.ToClient,
			text).Close()
	},
	func(c *packettest.Capture, text []byte) {
		for part := range slices.Chunk(text, 1400) {
			c.UDP(packettest.Client, netip.MustParseAddrPort("203.0.113.5:53"), part)
		}
	},
}

// FuzzCost looks for traffic that makes rules work hard: a head, then a unit repeated, in some place of a conversation.
// What costs more than stepsPerByteMax fails and so is kept as a seed.
func FuzzCost(f *testing.F) {
	rules := []string{testenv.Data(f, rulesetFile)}
	set, _, err := load(&settings{rules: rules, externalNet: "!$HOME_NET", validateChecksums: true})
	if err != nil {
		f.Fatal(err)
	}
	worker := signature.NewWorker(set, &signature.Shared{}, func(*alert.Alert) {})
	for place := range costPlaces {
		for _, unit := range []string{
			"=", "../../../", "a=1&", "eval(", "function(", "\x00", "<a ", "A1", "\r\n", "%u9090", ",\"a\"",
		} {
			f.Add(byte(place), []byte("var a="), []byte(unit))
		}
	}
	f.Fuzz(func(t *testing.T, place byte, head, unit []byte) {
		const size = 32 << 10
		if len(unit) == 0 || len(unit) > 256 || len(head) > 1024 {
			return
		}
		c := packettest.NewCapture()
		costPlaces[int(place)%len(costPlaces)](c, append(bytes.Clone(head), bytes.Repeat(unit, size/len(unit))...))
		before := worker.Stats().Steps
		pipe := pipeline.New(pipeline.Config{}, []pipeline.Inspector{worker}, nil)
		for i := range c.Frames {
			pipe.Frame(&c.Frames[i])
		}
		pipe.Flush()
		perByte := float64(worker.Stats().Steps-before) / size
		level := climb(uint64(perByte * 16))
		if perByte > stepsPerByteMax {
			t.Errorf("%.1f steps a byte (level %d), want %d at most", perByte, level, stepsPerByteMax)
		}
	})
}

// climb goes through one more branch each time the cost has doubled: the fuzzer keeps what reaches a branch for the
// first time, and so goes on from the dearest input.
func climb(cost uint64) (level int) {
	for n := bits.Len64(cost); n > 0; n-- {
		switch n {
		case 1:
			level++
		case 2:
			level += 2
		case 3:
			level += 3
		case 4:
			level += 4
		case 5:
			level += 5
		case 6:
			level += 6
		case 7:
			level += 7
		case 8:
			level += 8
		default:
			level += 9
		}
	}
	return level
}
