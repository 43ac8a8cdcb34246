package accuracy

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/capture/tunnel"
	"fengsui/node/siem/behavior"
)

// tunnelTraffic writes the packets of a tunnel. The sensor measures them, so these attacks are not made of events.
type tunnelTraffic struct {
	*packettest.Conversation
	capture        *packettest.Capture
	office         *office
	client, server netip.AddrPort
}

func (t *tunnelTraffic) up(data string)   { t.Send(packet.ToServer, []byte(data)) }
func (t *tunnelTraffic) down(data string) { t.Send(packet.ToClient, []byte(data)) }
func (t *tunnelTraffic) pause()           { t.capture.Now = t.capture.Now.Add(5 * time.Second) }

func (t *tunnelTraffic) connect() {
	t.client = netip.AddrPortFrom(t.client.Addr(), t.client.Port()+1)
	t.Conversation = t.capture.TCP(t.client, t.server).Handshake()
}

func (t *tunnelTraffic) random(size int) string {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(t.office.Uint32() & math.MaxUint8)
	}
	return string(data)
}

// runCommands makes an encrypted shell. The later the try, the fewer commands it has.
func (t *tunnelTraffic) runCommands(n int) {
	t.up("login " + strings.Repeat("a", 200))
	for i := range 11 - n {
		t.pause()
		t.down(t.random(30 + i))
		t.up(t.random(100 << (i % 5 * 2)))
	}
}

// Event implements pipeline.Sink. It adds the signs of a tunnel to the office's events.
func (t *tunnelTraffic) Event(e *event.Event) {
	if e.Kind != tunnel.EventKind {
		return
	}
	var fields []any
	for _, name := range []event.Name{event.TunnelSign, event.TunnelCarrier, event.TunnelInner, event.DestinationDomain, event.URLPath} {
		fields = append(fields, name, e.Text(name))
	}
	t.office.now = e.When()
	t.office.add(e.Kind, e.Text(event.SourceIP), e.Text(event.DestinationIP), int(t.server.Port()), fields...)
}

// attackByTunnel makes try n of a tunnel. Later tries have longer headers, fewer messages or less data.
func (o *office) attackByTunnel(name string, n int) {
	server := o.anywhere()
	if name == "remote-driven-inside" || name == "web-tunnel" {
		server = desk(100 + n)
	}
	if name == "remote-driven-unfamiliar" {
		o.resolve(desk(n), "relay.example.org", server)
		o.wait(1)
	}
	t := &tunnelTraffic{
		capture: packettest.NewCapture(), office: o,
		client: netip.MustParseAddrPort(desk(n) + ":50000"), server: netip.MustParseAddrPort(server + ":7000"),
	}
	t.capture.Now = o.now
	t.connect()
	t.write(name, n)
	pipe := pipeline.New(pipeline.Config{}, nil, t)
	defer pipe.Close()
	for i := range t.capture.Frames {
		pipe.Frame(&t.capture.Frames[i])
	}
	pipe.Flush()
	if name == "tunnel-pivot" {
		o.wait(1)
		o.every(float64(int(1)<<n)*4, 5, func(i int) { o.flow(desk(n), desk(200+i), 3389, 9000) })
	}
}

func (t *tunnelTraffic) openWebSocket(host string) {
	const upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\n\r\n"
	t.up("GET / HTTP/1.1\r\nHost: " + host + "\r\n" + upgrade)
	t.down("HTTP/1.1 101 Switching Protocols\r\n" + upgrade)
}

func (t *tunnelTraffic) write(name string, n int) {
	const banner = "SSH-2.0-OpenSSH_9.2\r\n"
	header := strings.Repeat("\x01", 1+10*n)
	switch name {
	case "reverse-tunnel", "tunnel-pivot":
		if name == "tunnel-pivot" {
			header = ""
		}
		t.down(header + "GET / HTTP/1.1\r\n\r\n")
		t.up(header + "HTTP/1.1 204 No Content\r\n\r\n")
	case "protocol-tunnel":
		t.up(header + banner)
		t.down(header + banner)
	case "web-tunnel":
		body := base64.StdEncoding.EncodeToString([]byte(header + banner))
		t.up(fmt.Sprintf("POST /a.jsp HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
	case "multiplexed-tunnel":
		for range n {
			t.up("preamble")
		}
		t.up("\x00\x01\x00\x01\x00\x00\x00\x01\x00\x00\x00\x00")
		t.down("\x00\x01\x00\x02\x00\x00\x00\x01\x00\x00\x00\x00")
	case "encrypted-socks":
		overhead := 16 + 10*n
		for range 3 {
			t.pause()
			t.down(t.random(overhead + 3))
			t.up(t.random(overhead + 2))
			t.down(t.random(overhead + 10))
			t.up(t.random(overhead + 10))
		}
	case "shell-commands":
		for range 10 - n {
			t.pause()
			t.down("ls\n")
			t.up("index.php\n")
		}
	case "remote-driven-named":
		t.openWebSocket("relay.example.org")
		t.runCommands(n)
	case "remote-driven-unfamiliar":
		// The client borrows the name of a known service. At a site with a history, its own would raise remote-driven.
		t.openWebSocket("a.dingtalk.com")
		t.runCommands(n)
	case "remote-driven", "remote-driven-inside":
		t.runCommands(n)
	case "opaque-connection":
		for range 12 - n {
			t.up(t.random(300))
			t.down(t.random(300))
			t.connect()
		}
	case "icmp-tunnel":
		from, to := t.client.Addr(), t.server.Addr()
		for i := range 24 - 2*n {
			t.capture.AddIP(from, to, 1, packettest.ICMP(from, to, 8, 0, []byte(t.random(80+i))))
		}
	}
}

func TestRecordedTunnelsRaiseTheirScenarios(t *testing.T) {
	shipped := scenario.Enabled(must(behavior.Load(nil, rule.Options{})))
	for name, want := range map[string]string{
		"dns2tcp": "dns-tunnel", "httptunnel": "protocol-tunnel", "ptunnel": "icmp-tunnel", "socat-reverse": "reverse-tunnel",
		"ssh-remote": "remote-driven-inside", "ssh-local": "", "ping": "",
	} {
		evaluator, raised := counter(shipped, &scenario.Memory{})
		err := behavior.Play(t.Context(), "../../../../capture/tunnel/testdata/"+name+".pcap", sink(evaluator.Event))
		if got := strings.Join(slices.Sorted(maps.Keys(raised)), ", "); err != nil || got != want {
			t.Errorf("%s raised %q, want %q; error %v", name, got, want, err)
		}
	}
}
