package tunnel_test

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"fengsui/capture/event"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/capture/tunnel"
)

var (
	client = netip.MustParseAddrPort("10.1.1.10:50000")
	server = netip.MustParseAddrPort("203.0.113.9:7000")
)

const (
	sshBanner    = "SSH-2.0-OpenSSH_9.2\r\n"
	socksRequest = "\x05\x01\x00\x01\x0a\x00\x00\x05\x00\x16"
	socksReply   = "\x05\x00\x00\x01\x00\x00\x00\x00\x00\x00"
	rdpRequest   = "\x03\x00\x00\x13\x0e\xe0\x00\x00\x00\x00\x00\x01\x00\x08\x00\x03\x00\x00\x00"
	rdpConfirm   = "\x03\x00\x00\x13\x0e\xd0\x00\x00\x12\x34\x00\x02\x00\x08\x00\x02\x00\x00\x00"
	httpRequest  = "GET / HTTP/1.1\r\nHost: 10.0.0.5\r\n\r\n"
	httpResponse = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
	frameHeader  = "\x07\x00\x00\x00\x09\x00"
	yamuxOpen    = "\x00\x01\x00\x01\x00\x00\x00\x01\x00\x00\x00\x00"
	yamuxAccept  = "\x00\x01\x00\x02\x00\x00\x00\x01\x00\x00\x00\x00"
)

// findings collects the signs in events, each as "sign carrier inner name".
type findings struct {
	list    []string
	sources []string
}

func (f *findings) Event(e *event.Event) {
	if e.Kind == tunnel.EventKind {
		parts := []string{e.Text(event.TunnelSign), e.Text(event.TunnelCarrier), e.Text(event.TunnelInner), e.Text(event.DestinationDomain)}
		f.list = append(f.list, strings.Join(strings.Fields(strings.Join(parts, " ")), " "))
		f.sources = append(f.sources, e.Text(event.SourceIP))
	}
}

func newPipeline(t testing.TB, found *findings) *pipeline.Pipeline {
	pipe := pipeline.New(pipeline.Config{IgnoreChecksums: true, Repairs: pipeline.AllRepairs()}, nil, found)
	t.Cleanup(pipe.Close)
	return pipe
}

// traffic writes the packets between one client and one server.
type traffic struct {
	*packettest.Capture
	tcp    *packettest.Conversation
	source *rand.ChaCha8
}

func newTraffic() *traffic {
	return &traffic{Capture: packettest.NewCapture(), source: rand.NewChaCha8([32]byte{})}
}

func (tr *traffic) send(dir packet.Direction, data string) *traffic {
	if tr.tcp == nil {
		tr.tcp = tr.TCP(client, server).Handshake()
	}
	tr.tcp.Send(dir, []byte(data))
	return tr
}

func (tr *traffic) up(data string) *traffic   { return tr.send(packet.ToServer, data) }
func (tr *traffic) down(data string) *traffic { return tr.send(packet.ToClient, data) }

func (tr *traffic) wait(seconds int) *traffic {
	tr.Now = tr.Now.Add(time.Duration(seconds) * time.Second)
	return tr
}

func (tr *traffic) random(size int) string {
	data := make([]byte, size)
	_, _ = tr.source.Read(data) // never fails
	return string(data)
}

// commands sends pairs of sizes: after a pause the server's message, and then the client's.
func (tr *traffic) commands(wrap func(size int) string, sizes ...int) *traffic {
	for pair := range slices.Chunk(sizes, 2) {
		tr.wait(4).down(wrap(pair[0])).up(wrap(pair[1]))
	}
	return tr
}

// alternate sends messages without pauses: the client's for positive sizes, and the server's for negative ones.
func (tr *traffic) alternate(wrap func(size int) string, sizes ...int) *traffic {
	for _, size := range sizes {
		if size > 0 {
			tr.up(wrap(size))
		} else {
			tr.down(wrap(-size))
		}
	}
	return tr
}

// skipHandshake makes the capture begin in the middle of a connection.
func (tr *traffic) skipHandshake() *traffic {
	tr.tcp = tr.TCP(client, server)
	return tr
}

// logInBySSH writes a handshake and a login with a cipher whose confirmation of a channel has 44 bytes.
func (tr *traffic) logInBySSH() *traffic {
	newKeys := "\x00\x00\x00\x0c\x0a\x15" + strings.Repeat("\x00", 10)
	return tr.up(sshBanner).down(sshBanner).down(newKeys).up(newKeys).alternate(tr.random, 44, -44, 308, -28, 68, -160)
}

func withLength(data string) string {
	return string([]byte{byte(len(data) >> 8 & 0xff), byte(len(data) & 0xff)}) + data
}

func hello(kind, rest string) string {
	return "\x16\x03\x03" + withLength(kind+"\x00"+withLength("\x03\x03"+strings.Repeat("r", 32)+"\x00"+rest))
}

func clientHello(name string) string {
	extensions := ""
	if name != "" {
		extensions = "\x00\x00" + withLength(withLength("\x00"+withLength(name)))
	}
	return hello("\x01", "\x00\x02\x13\x01\x01\x00"+withLength(extensions))
}

func serverHello() string {
	return hello("\x02", "\x13\x01\x00"+withLength("\x00\x2b\x00\x02\x03\x04"))
}

// record returns an encrypted record of TLS 1.3.
func (tr *traffic) record(size int) string { return "\x17\x03\x03" + withLength(tr.random(size+17)) }

func (tr *traffic) startTLS(name string) *traffic {
	const changeCipherSpec = "\x14\x03\x03\x00\x01\x01"
	return tr.up(clientHello(name)).down(serverHello() + changeCipherSpec + tr.record(900)).up(changeCipherSpec + tr.record(36))
}

func (tr *traffic) startWebSocket() *traffic {
	const upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\n\r\n"
	return tr.up("GET /ws HTTP/1.1\r\nHost: 203.0.113.9\r\n" + upgrade).down("HTTP/1.1 101 Switching Protocols\r\n" + upgrade)
}

func webSocketFrame(data string) string { return "\x82\x7e" + withLength(data) }

func (tr *traffic) post(contentType, body string) *traffic {
	const format = "POST /t.jsp HTTP/1.1\r\nHost: a\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
	return tr.up(fmt.Sprintf(format, contentType, len(body), body)).down(httpResponse)
}

// kcp sends one segment, behind the header of forward error correction.
func (tr *traffic) kcp(from, to netip.AddrPort, number uint32, data string) {
	size := withLength(data)[:2]
	segment := binary.LittleEndian.AppendUint32([]byte("conv\x51\x00\x80\x00time"), number)
	segment = append(segment, 0, 0, 0, 0, size[1], size[0], 0, 0)
	segment = append(segment, data...)
	size = withLength("  " + string(segment))[:2]
	tr.UDP(from, to, append([]byte{0, 0, 0, 0, 0xf1, 0, size[1], size[0]}, segment...))
}

// pings sends requests and their replies. A nil reply repeats each request.
func (tr *traffic) pings(count byte, request, reply func(i int) string) {
	for i := range count {
		data := request(int(i))
		tr.echo(client.Addr(), server.Addr(), 8, i, data)
		if reply != nil {
			data = reply(int(i))
		}
		tr.echo(server.Addr(), client.Addr(), 0, i, data)
	}
}

func (tr *traffic) echo(from, to netip.Addr, icmpType, sequence byte, data string) {
	protocol := byte(1)
	if from.Is6() {
		protocol = 58
	}
	tr.AddIP(from, to, protocol, packettest.ICMP(from, to, icmpType, 0, append([]byte{0, 1, 0, sequence}, data...)))
}

func (tr *traffic) observe(t testing.TB) (*findings, *pipeline.Pipeline) {
	found := &findings{}
	pipe := newPipeline(t, found)
	for i := range tr.Frames {
		pipe.Frame(&tr.Frames[i])
	}
	return found, pipe
}

type testCase struct {
	name, want string
	write      func(tr *traffic)
}

func runCases(t *testing.T, cases []testCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			tr := newTraffic()
			c.write(tr)
			found, pipe := tr.observe(t)
			pipe.Flush()
			if got := strings.Join(found.list, ", "); got != c.want {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}

func TestReversedRoles(t *testing.T) {
	keyExchange := "\x00\x00\x00\x2c\x06\x1e\x00\x00\x00\x20" + strings.Repeat("k", 38)
	runCases(t, []testCase{
		{"SOCKS", "reversed tcp socks", func(tr *traffic) { tr.down("\x05\x01\x00").up("\x05\x00") }},
		{"SOCKS 4", "reversed tcp socks", func(tr *traffic) { tr.down("\x04\x01\x00\x16\x0a\x00\x00\x05\x00").up("\x00\x5a......") }},
		{"framed SOCKS", "reversed tcp socks", func(tr *traffic) {
			tr.up("login").wait(60).down(frameHeader + socksRequest).up(frameHeader + socksReply)
		}},
		{"RDP", "reversed tcp rdp", func(tr *traffic) { tr.down(rdpRequest).up(rdpConfirm) }},
		{"HTTP", "reversed tcp http", func(tr *traffic) { tr.down(httpRequest).up(httpResponse) }},
		{"TLS", "reversed tcp tls", func(tr *traffic) { tr.up("").wait(9).down(clientHello("")).up(serverHello()) }},
		{"SSH", "reversed tcp ssh", func(tr *traffic) { tr.up(sshBanner).down(sshBanner).down(keyExchange) }},
		{"Redis", "reversed tcp redis", func(tr *traffic) { tr.down("*1\r\n$4\r\nPING\r\n").up("+PONG\r\n") }},
		{"MySQL", "reversed tcp mysql", func(tr *traffic) {
			zeros := strings.Repeat("\x00", 32)
			tr.up("\x28\x00\x00\x00\x0a5.7.30\x00" + zeros).down("\x28\x00\x00\x01\x85\xa6\xff\x01\x00\x00\x00\x01" + zeros)
		}},
		{"after CONNECT", "reversed tcp socks", func(tr *traffic) {
			tr.up("CONNECT a:443 HTTP/1.1\r\n\r\n").down("HTTP/1.1 200 OK\r\n\r\n").up("hello").down(socksRequest).up(socksReply)
		}},
		{"ordinary SSH", "", func(tr *traffic) { tr.up(sshBanner).down(sshBanner).up(keyExchange) }},
		{"active FTP over TLS", "", func(tr *traffic) { tr.down(clientHello("")).up(serverHello()) }},
		{"no reply", "", func(tr *traffic) { tr.down(httpRequest).up("what?") }},
		{"start not seen", "", func(tr *traffic) {
			tr.tcp = tr.TCP(client, server)
			tr.up("x").down(socksRequest).up(socksReply)
		}},
	})
}

func TestNestedProtocols(t *testing.T) {
	const binaryType = "application/octet-stream"
	runCases(t, []testCase{
		{"framed SSH", "nested tcp ssh", func(tr *traffic) { tr.up(frameHeader + sshBanner).down(frameHeader + sshBanner) }},
		{"separate headers", "nested tcp rdp", func(tr *traffic) { tr.up(frameHeader).up(rdpRequest).down(frameHeader).down(rdpConfirm) }},
		{"WebSocket", "nested websocket rdp", func(tr *traffic) {
			tr.startWebSocket().up(webSocketFrame(rdpRequest)).down(webSocketFrame(rdpConfirm))
		}},
		{"body", "nested http ssh", func(tr *traffic) { tr.post(binaryType, sshBanner) }},
		{"Base64 field", "nested http rdp", func(tr *traffic) {
			tr.post("text/plain", "action=send&data="+base64.StdEncoding.EncodeToString([]byte(rdpRequest)))
		}},
		{"hexadecimal body", "nested http http", func(tr *traffic) { tr.post("text/plain", hex.EncodeToString([]byte(httpRequest))) }},
		{"suo5", "nested http suo5", func(tr *traffic) { tr.post(binaryType, "\x00\x00\x00\x08\x20\x22AC\x20\x20\x20\x21\x20") }},
		{"KCP", "nested kcp tls", func(tr *traffic) {
			tr.kcp(client, server, 0, clientHello(""))
			tr.kcp(server, client, 0, serverHello())
		}},
		{"stream cipher", "nested tcp socks", func(tr *traffic) {
			tr.up(tr.random(3)).down(tr.random(2)).up(tr.random(10)).down(tr.random(10))
		}},
		{"stream cipher and a name", "nested tcp socks", func(tr *traffic) {
			tr.down(tr.random(4)).up(tr.random(2)).down(tr.random(21)).up(tr.random(10))
		}},
		{"SSH in a stream cipher", "nested tcp ssh", func(tr *traffic) { tr.alternate(tr.random, 40, -41, 1288, -1088, 48, -524, 60, -44) }},
		{"SSH behind a load balancer", "", func(tr *traffic) {
			tr.up("PROXY UNKNOWN\r\n").down(sshBanner).up(sshBanner).alternate(tr.random, 1288, -1088, 48, -524, 60, -44)
		}},
		{"ordinary SOCKS", "", func(tr *traffic) {
			tr.up("\x05\x01\x00").down("\x05\x00").up(socksRequest).down(socksReply).down(sshBanner).up(sshBanner)
		}},
		{"pipelined SOCKS", "", func(tr *traffic) { tr.up("\x05\x01\x00" + socksRequest).down("\x05\x00" + socksReply) }},
		{"ordinary CONNECT", "", func(tr *traffic) {
			tr.up("CONNECT a:22 HTTP/1.1\r\n\r\n").down("HTTP/1.1 200 OK\r\n\r\n").down(sshBanner).up(sshBanner)
		}},
		{"a VPN's framed TLS", "", func(tr *traffic) { tr.up(frameHeader + clientHello("")).down(frameHeader + serverHello()) }},
		{"a batch", "", func(tr *traffic) { tr.post("application/http", httpRequest) }},
		{"a log", "", func(tr *traffic) { tr.post(binaryType, "10.0.0.5:22 "+sshBanner) }},
		{"a game over KCP", "", func(tr *traffic) {
			tr.kcp(client, server, 0, tr.random(40))
			tr.kcp(server, client, 0, tr.random(90))
		}},
	})
}

func TestMultiplexersAndSizes(t *testing.T) {
	const smuxOpen = "\x01\x00\x00\x00\x03\x00\x00\x00"
	runCases(t, []testCase{
		{"yamux", "multiplexed tcp yamux", func(tr *traffic) { tr.up(yamuxOpen).down(yamuxAccept) }},
		{"smux", "multiplexed tcp smux", func(tr *traffic) { tr.up(smuxOpen).up("\x01\x02\x02\x00\x03\x00\x00\x00hi") }},
		{"yamux in TLS", "multiplexed tls yamux", func(tr *traffic) {
			tr.startTLS("").up(tr.record(12)).up(tr.record(12) + tr.record(200)).down(tr.record(12)).down(tr.record(12)).down(tr.record(70))
		}},
		{"framed SOCKS in TLS", "socks-sizes tls socks", func(tr *traffic) {
			tr.startTLS("").down(tr.record(8 + 4)).up(tr.record(8 + 2)).down(tr.record(8 + 10)).up(tr.record(8 + 10))
		}},
		{"reverse SOCKS in TLS", "nested tls socks", func(tr *traffic) { tr.startTLS("").alternate(tr.record, -4, 2, -10, 10) }},
		{"SOCKS for a name in TLS", "nested tls socks", func(tr *traffic) { tr.startTLS("").alternate(tr.record, 3, -2, 22, -10) }},
		{"other short messages in TLS", "", func(tr *traffic) { tr.startTLS("").alternate(tr.record, 7, -6, 14, -14) }},
		{"SSH in TLS", "nested tls ssh", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, 40, -41, 1288, -1088, 48, -524, 16, 44, -44)
		}},
		{"reverse SSH in TLS", "reversed tls ssh", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, 41, -40, 1088, -1560, -1208, 1564, -68, 52)
		}},
		{"SSH in a WebSocket in TLS", "nested tls ssh", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, 230, -129, 46, -43, 1296, -1092, 54, -528, 22, 50, -46)
		}},
		{"no key exchange in a WebSocket in TLS", "", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, 230, -129, 46, -43, 1296, -1092, 62, -528, 22, 50, -46)
		}},
		{"no key exchange in TLS", "", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, 40, -41, 1288, -1088, 56, -524, 16, 44, -44)
		}},
		{"random", "opaque tcp", func(tr *traffic) { tr.up(tr.random(300)).down(tr.random(90)) }},
		{"unanswered yamux", "", func(tr *traffic) { tr.up(yamuxOpen).down(yamuxOpen) }},
		{"two small integers", "", func(tr *traffic) { tr.up(smuxOpen).up(smuxOpen).down(smuxOpen) }},
		{"heartbeats of 12 bytes", "", func(tr *traffic) {
			tr.startTLS("").commands(tr.record, slices.Repeat([]int{12}, 12)...).up(tr.record(90)).down(tr.record(90))
		}},
		{"two heartbeats of 12 bytes", "", func(tr *traffic) {
			tr.startTLS("").up(tr.record(200)).commands(tr.record, 12, 12, 12, 12).up(tr.record(90)).down(tr.record(90))
		}},
	})
}

func TestDrivenConnections(t *testing.T) {
	shell := []int{7, 60, 9, 900, 4, 3000}
	runCases(t, []testCase{
		{"TLS", "driven tls", func(tr *traffic) { tr.startTLS("").commands(tr.record, shell...) }},
		{"TLS with a name", "driven tls a.example", func(tr *traffic) { tr.startTLS("a.example").commands(tr.record, shell...) }},
		{"an address as the name", "driven tls", func(tr *traffic) { tr.startTLS("203.0.113.9").commands(tr.record, shell...) }},
		{"unknown protocol", "driven tcp", func(tr *traffic) { tr.up(tr.random(200)).commands(tr.random, shell...) }},
		{"standby", "standby tcp", func(tr *traffic) { tr.up("hello").commands(tr.random, 32, 4000) }},
		{"silent standby", "standby tcp", func(tr *traffic) { tr.up("").commands(tr.random, 47, 1300) }},
		{"a slow handshake", "", func(tr *traffic) {
			tr.TCP(client, server).Raw(packet.ToServer, 1000, 0, packet.SYN, nil)
			tr.wait(3).down(tr.random(47)).up(tr.random(1300))
		}},
		{"commands", "commands tcp", func(tr *traffic) { tr.down("ls -a\n").up("a.php\n").wait(2).down("pwd\n").up("/\n") }},
		{"a terminal's echo", "", func(tr *traffic) {
			tr.up("ls\n").down("ls\n").up("q").wait(2).up("pwd\n").down("pwd\n").up("q")
		}},
		{"a serial console", "", func(tr *traffic) { tr.up("ls\n").down("ls\r\na\r\n").wait(2).up("pwd\n").down("pwd\r\n/\r\n") }},
		{"Telnet by lines", "", func(tr *traffic) { tr.up("ls\r\n").down("a\r\n").wait(2).up("pwd\r\n").down("/\r\n") }},
		{"a printer that wakes up", "", func(tr *traffic) { tr.up("queue").commands(tr.random, 1, 4000) }},
		{"push", "", func(tr *traffic) { tr.startTLS("").commands(tr.record, 300, 40, 900, 40, 200, 40, 500, 40) }},
		{"long poll", "", func(tr *traffic) { tr.startTLS("").commands(tr.record, 150, 800, 190, 810, 160, 805, 170, 800) }},
		{"slowly acknowledged uploads", "", func(tr *traffic) { tr.startTLS("").commands(tr.record, 20, 900, 20, 5000, 20, 300, 20, 9000) }},
		{"chat", "", func(tr *traffic) {
			tr.startTLS("")
			for i := range 9 {
				tr.wait(5).up(tr.record(300)).down(tr.record(60)).commands(tr.record, 20+i, 200*(1+i))
			}
		}},
	})
}

func TestSessionsWithoutPauses(t *testing.T) {
	desktop := slices.Repeat([]int{-60, 1200}, 9)
	runCases(t, []testCase{
		{"a desktop in TLS", "driven tls", func(tr *traffic) {
			tr.startTLS("").down(tr.record(230)).wait(5).alternate(tr.record, desktop...)
		}},
		{"an upload after a slow reply", "", func(tr *traffic) {
			tr.startTLS("").up(tr.record(230)).wait(5).alternate(tr.record, desktop...)
		}},
		{"an upload that resumes", "", func(tr *traffic) {
			tr.startTLS("").alternate(tr.record, desktop...).down(tr.record(60)).wait(5).alternate(tr.record, desktop...)
		}},
		{"a forwarded port", "driven ssh", func(tr *traffic) { tr.logInBySSH().wait(5).alternate(tr.random, -92, 44, -116, 900) }},
		{"a local forward", "", func(tr *traffic) { tr.logInBySSH().wait(5).alternate(tr.random, 92, -44, 900, -900) }},
		{"the key agent", "", func(tr *traffic) { tr.logInBySSH().wait(5).alternate(tr.random, -68, 44, -44, 900) }},
		{"a script at a prompt", "", func(tr *traffic) { tr.logInBySSH().wait(5).alternate(tr.random, -92, 44, -400, 120, -900) }},
		{"a slow receiver behind SSH", "", func(tr *traffic) { tr.logInBySSH().wait(5).alternate(tr.random, desktop...) }},
	})
}

func TestCommandsInOneSSHConnection(t *testing.T) {
	// repeat writes one exchange after each pause. Its first and its last message grow.
	repeat := func(tr *traffic, sizes ...int) {
		for i := range 5 {
			sizes[0] -= 8
			sizes[len(sizes)-1] += 400 * i
			tr.wait(2).alternate(tr.random, sizes...)
		}
	}
	runCases(t, []testCase{
		{"modules by SFTP", "", func(tr *traffic) {
			repeat(tr.logInBySSH(), -372, -144, 36, 36, -36, 140, -72, 44, -36, 60, -36, 1400, 1400, 1400)
		}},
		{"modules on standard input", "", func(tr *traffic) { repeat(tr.logInBySSH(), -200, 88, -44, 400, -72, 1400) }},
		{"a shell piped through SSH", "driven ssh", func(tr *traffic) { repeat(tr.logInBySSH(), -44, 900) }},
		{"long commands", "driven ssh", func(tr *traffic) { repeat(tr.logInBySSH(), -200, 900) }},
		{"a compressed remote forward", "driven ssh", func(tr *traffic) { repeat(tr.logInBySSH(), -52, 36, -36, 36, -44, 36, -90, 1400) }},
		{"the same turns in TLS", "driven tls", func(tr *traffic) {
			tr.startTLS("")
			for i := range 5 {
				tr.wait(2).alternate(tr.record, -200-i, 88, -44, 400, -72, 1400+900*i)
			}
		}},
	})
}

func TestDatagrams(t *testing.T) {
	exchange := func(messages ...string) func(*traffic) {
		return func(tr *traffic) {
			for pair := range slices.Chunk(messages, 2) {
				tr.UDP(client, server, []byte(pair[0]))
				tr.UDP(server, client, []byte(pair[1]))
			}
		}
	}
	segment := strings.Repeat("n", 20) + "conv\x51\x00\x80\x00time\x00\x00\x00\x00\x00\x00\x00\x00\x15\x00\x00\x00" + sshBanner
	runCases(t, []testCase{
		{"SSH", "nested udp ssh", exchange(sshBanner, sshBanner)},
		{"KCP behind a nonce", "nested kcp ssh", exchange(segment, segment)},
		{"a shell", "commands udp", exchange("\n", "id\n", "uid=33\n", "pwd\n", "/\n", "exit\n")},
		{"an echo server", "", exchange("id\n", "id\n", "pwd\n", "pwd\n", "ls\n", "ls\n")},
		{"service discovery", "", exchange(httpRequest, httpResponse)},
	})
}

func TestSourceIsTheHostThatServes(t *testing.T) {
	for _, c := range []struct {
		name, want string
		source     netip.AddrPort
		write      func(tr *traffic)
	}{
		{"a bind shell", "commands tcp", server, func(tr *traffic) { tr.up("ls\n").down("a\n").wait(2).up("pwd\n").down("/\n") }},
		{"a shell whose start is missing", "commands tcp", client, func(tr *traffic) {
			tr.skipHandshake().down("ls\n").up("a\n").wait(2).down("pwd\n").up("/\n")
		}},
		{"yamux whose start is missing", "multiplexed tcp yamux", client, func(tr *traffic) {
			tr.skipHandshake().down(yamuxOpen).up(yamuxAccept)
		}},
		{"TLS without the TCP handshake", "driven tls", client, func(tr *traffic) {
			tr.skipHandshake().startTLS("").commands(tr.record, 7, 60, 9, 900, 4, 3000, 5, 5)
		}},
	} {
		tr := newTraffic()
		c.write(tr)
		found, _ := tr.observe(t)
		if !slices.Equal(found.list, []string{c.want}) || found.sources[0] != c.source.Addr().String() {
			t.Errorf("%s: found %q from %q", c.name, found.list, found.sources)
		}
	}
}

func TestPings(t *testing.T) {
	fixed := func(data string) func(int) string { return func(int) string { return data } }
	const filler = "abcdefghijklmnopqrstuvwabcdefghi"
	runCases(t, []testCase{
		{"commands in replies", "echo-differs icmp", func(tr *traffic) { tr.pings(4, fixed(""), fixed("dir\n")) }},
		{"changing sizes", "echo-changes icmp", func(tr *traffic) { tr.pings(9, func(i int) string { return tr.random(60 + 7*i) }, nil) }},
		{"large and changing", "echo-changes icmp", func(tr *traffic) { tr.pings(17, func(int) string { return tr.random(1000) }, nil) }},
		{"encoded file", "echo-changes icmp", func(tr *traffic) {
			tr.pings(9, func(int) string { return hex.EncodeToString([]byte(tr.random(8))) }, nil)
		}},
		{"IP packets over IPv6", "nested ipv6-icmp ip", func(tr *traffic) {
			inner := packettest.IP(client.Addr(), server.Addr(), 17, packettest.UDP(client, server, []byte("a")))
			for i := range byte(3) {
				tr.echo(netip.MustParseAddr("fd00::1"), netip.MustParseAddr("fd00::2"), 128, i, "head"+string(inner))
			}
		}},
		{"Windows", "", func(tr *traffic) { tr.pings(50, fixed(filler), nil) }},
		{"shortened replies", "", func(tr *traffic) { tr.pings(50, fixed(filler+filler+filler), fixed(filler)) }},
		{"random filler", "", func(tr *traffic) { tr.pings(50, func(int) string { return tr.random(56) }, nil) }},
		{"a sweep of sizes", "", func(tr *traffic) {
			tr.pings(50, func(i int) string { return tr.random(16) + strings.Repeat(filler, i) }, nil)
		}},
		{"a monitor's text", "", func(tr *traffic) {
			tr.pings(50, func(i int) string { return fmt.Sprint("monitor probe number ", i*37) }, nil)
		}},
	})
}

func TestSignIsReportedWhileTheFlowLasts(t *testing.T) {
	tr := newTraffic()
	found, _ := tr.startTLS("").commands(tr.record, 7, 60, 9, 900, 4, 3000, 5, 5).observe(t)
	if !slices.Equal(found.list, []string{"driven tls"}) {
		t.Errorf("found %q", found.list)
	}
}

func TestSourceOfPingsIsTheRequester(t *testing.T) {
	tr := newTraffic()
	tr.echo(server.Addr(), client.Addr(), 0, 0, sshBanner)
	found, _ := tr.observe(t)
	if !slices.Equal(found.sources, []string{client.Addr().String()}) {
		t.Errorf("the sources are %q", found.sources)
	}
}

// testdata/record.sh makes the captures.
func TestRecordedPrograms(t *testing.T) {
	for name, want := range map[string]string{
		"ssh-remote": "driven ssh", "socat-reverse": "reversed tcp http", "httptunnel": "nested http http",
		"ptunnel": "nested icmp http", "ssh-local": "", "ping": "",
	} {
		found := &findings{}
		err := newPipeline(t, found).Run(t.Context(), source.PcapFile("testdata/"+name+".pcap", source.FileOptions{}))
		if got := strings.Join(found.list, ", "); err != nil || got != want {
			t.Errorf("%s: found %q, want %q; error %v", name, got, want, err)
		}
	}
}

func TestStateKeepsItsStatedSize(t *testing.T) {
	if size := unsafe.Sizeof(tunnel.State{}); size > 128 {
		t.Errorf("a State has %d bytes", size)
	}
}

func FuzzCarriers(f *testing.F) {
	for _, seed := range []string{sshBanner, socksRequest, rdpRequest, httpRequest, yamuxOpen, clientHello("a"), "a=U1NILTIuMC1hDQo="} {
		f.Add(seed, frameHeader+seed)
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		if len(first)+len(second) > 4000 {
			return
		}
		for _, write := range []func(*traffic){
			func(tr *traffic) { tr.down(first).up(second).down(second) },
			func(tr *traffic) { tr.up(sshBanner).down(first).down(second) },
			func(tr *traffic) { tr.logInBySSH().wait(3).down(first).up(second) },
			func(tr *traffic) { tr.UDP(client, server, []byte(first)); tr.UDP(server, client, []byte(second)) },
			func(tr *traffic) { tr.startTLS("").up(first).down(second) },
			func(tr *traffic) { tr.startWebSocket().up(webSocketFrame(first)).down(webSocketFrame(second)) },
			func(tr *traffic) { tr.post("a/b", first).post("a/b", second) },
			func(tr *traffic) { tr.kcp(client, server, 0, first); tr.UDP(server, client, []byte(second)) },
			func(tr *traffic) { tr.pings(2, func(int) string { return first }, func(int) string { return second }) },
		} {
			tr := newTraffic()
			write(tr)
			_, pipe := tr.observe(t)
			pipe.Flush()
		}
	})
}

func TestPolledStations(t *testing.T) {
	polls := []int{16, 64, 32, 896, 48, 1280}
	iec104 := func(size int) string { return strings.Repeat("\x68\x0e"+strings.Repeat("\x00", 14), size/16) }
	modbus := func(size int) string { return strings.Repeat("\x00\x07\x00\x00\x00\x0a\x01\x03abcdefgh", size/16) }
	opcUA := func(size int) string {
		return string(binary.LittleEndian.AppendUint32([]byte("MSGF"), uint32(size))) + strings.Repeat("\x00", size-8)
	}
	runCases(t, []testCase{
		{"IEC 104", "driven tcp iec104", func(tr *traffic) { tr.up(iec104(16)).commands(iec104, polls...) }},
		{"Modbus behind a modem", "driven tcp modbus", func(tr *traffic) { tr.up("modem 17").commands(modbus, polls...) }},
		{"OPC UA", "driven tcp opcua", func(tr *traffic) { tr.up(opcUA(32)).commands(opcUA, polls...) }},
		{"a shell after one poll", "driven tcp", func(tr *traffic) {
			tr.up(iec104(16)).commands(iec104, 16, 64).commands(tr.random, 7, 60, 9, 900)
		}},
	})
}
