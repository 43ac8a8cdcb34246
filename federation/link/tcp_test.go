package link_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
	"fengsui/internal/testenv"
)

const waitTimeout = time.Minute

func withTCP(tcp link.TCPConfig) func(*link.Config) { return func(c *link.Config) { c.TCP = &tcp } }

// startListening starts a node whose TCP port is open. The TCP port with the number of a free UDP port may be taken.
func startListening(t *testing.T, ca *linktest.CA) *node {
	t.Helper()
	for {
		n := start(t, ca.Node(t, "parent"), linktest.Verify(ca), withTCP(link.TCPConfig{Listen: true}))
		if n.TCPStatus().Listening {
			return n
		}
	}
}

func waitUntil(t *testing.T, what string, condition func() bool) {
	t.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(waitTimeout); !condition(); <-tick.C {
		if time.Now().After(deadline) {
			t.Fatalf("gave up waiting until %s", what)
		}
	}
}

// serveTCP calls serve for each connection, until the test ends.
func serveTCP(t *testing.T, listener net.Listener, serve func(net.Conn)) {
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			context.AfterFunc(t.Context(), func() { _ = c.Close() })
			wg.Go(func() {
				serve(c)
				_ = c.Close()
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		wg.Wait()
	})
}

// splice copies both ways between c and a new connection to addr.
func splice(c net.Conn, addr string) {
	upstream, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		_, _ = io.Copy(upstream, c)
		_ = upstream.Close()
	})
	_, _ = io.Copy(c, upstream)
	_ = c.Close()
	wg.Wait()
}

// firewall forwards TCP and UDP from one port number to a node. It serves one UDP client.
type firewall struct {
	addr    string
	passUDP atomic.Pointer[func(packet []byte) bool]
}

func passAll([]byte) bool  { return true }
func passNone([]byte) bool { return false }

func (f *firewall) set(pass func([]byte) bool) { f.passUDP.Store(&pass) }

func listenOnBoth(t *testing.T) (net.PacketConn, net.Listener) {
	for {
		udp, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = udp.Close() })
		if tcp, err := net.Listen("tcp", udp.LocalAddr().String()); err == nil {
			return udp, tcp
		}
	}
}

func newFirewall(t *testing.T, to *node, pass func([]byte) bool) *firewall {
	udp, tcp := listenOnBoth(t)
	f := &firewall{addr: udp.LocalAddr().String()}
	f.set(pass)
	serveTCP(t, tcp, func(c net.Conn) { splice(c, to.Advertise()) })
	go func() {
		var client net.Addr
		buffer := make([]byte, 2048)
		for {
			n, from, err := udp.ReadFrom(buffer)
			if err != nil {
				return
			}
			next := client
			if from.String() != to.Advertise() {
				client, next = from, to.Addr()
			}
			if (*f.passUDP.Load())(buffer[:n]) {
				_, _ = udp.WriteTo(buffer[:n], next)
			}
		}
	}()
	return f
}

// awaitCarrier connects until the connection has the given carrier, and checks that it carries data.
func awaitCarrier(t *testing.T, from *node, to link.Target, want link.Carrier) *link.Connection {
	t.Helper()
	var c *link.Connection
	waitUntil(t, "data passes over "+string(want), func() bool {
		var err error
		c, err = from.Connect(timeout(t, waitTimeout), to)
		return err == nil && c.Carrier() == want &&
			callEcho(timeout(t, waitTimeout), from.Transport, to, bytes.Repeat([]byte("records "), 16<<10)) == nil
	})
	return c
}

func TestLinkFallsBackToTCP(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	isLongHeader := func(p []byte) bool { return p[0]&0x80 != 0 }
	isSmall := func(p []byte) bool { return len(p) < 600 }
	for name, c := range map[string]struct{ first, later func([]byte) bool }{
		"UDP is dropped":                   {first: passNone},
		"only small packets pass":          {first: isSmall},
		"only QUIC's own handshake passes": {first: isLongHeader},
		"UDP fails in the middle":          {first: passAll, later: passNone},
		"large packets fail in the middle": {first: passAll, later: isSmall},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ca := linktest.Root(t, "440000")
			wall := newFirewall(t, startListening(t, ca), c.first)
			child := start(t, ca.Node(t, "child"), linktest.Verify(ca), withTCP(link.TCPConfig{RetryUDP: time.Second}))
			target := link.Target{Addr: wall.addr}
			if c.later != nil {
				awaitCarrier(t, child, target, link.CarrierUDP)
				wall.set(c.later)
			}
			awaitCarrier(t, child, target, link.CarrierTCP)
		})
	}
}

func TestLinkReturnsToUDPOnlyAfterAWholeHandshake(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	ca := linktest.Root(t, "440000")
	parent := startListening(t, ca)
	wall := newFirewall(t, parent, passNone)
	tcp := link.TCPConfig{RetryUDP: 300 * time.Millisecond}
	child := start(t, ca.Node(t, "child"), linktest.Verify(ca), withTCP(tcp))
	target := link.Target{Addr: wall.addr}
	connection := awaitCarrier(t, child, target, link.CarrierTCP)
	session, err := child.OpenStream(timeout(t, waitTimeout), target, kindEcho)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()

	wall.set(func(p []byte) bool { return p[0]&0x80 != 0 })
	waitUntil(t, "a handshake over UDP has failed", func() bool { return parent.Stats().HandshakesFailed["timeout"] > 0 })
	if connection.Carrier() != link.CarrierTCP || !connection.Usable() || session.Retired() {
		t.Fatal("half a handshake over UDP has disturbed the TCP connection")
	}

	wall.set(passAll)
	waitUntil(t, "the handle follows to UDP", func() bool { return connection.Carrier() == link.CarrierUDP })
	_ = session.SetDeadline(time.Now().Add(waitTimeout))
	_, err = io.ReadAll(session)
	wantError(t, err, net.ErrClosed)
	awaitCarrier(t, child, target, link.CarrierUDP)
	if status := child.TCPStatus(); status.Returns == 0 {
		t.Errorf("the return is not counted: %+v", status)
	}
}

func TestProbesLeaveAHealthyUDPLinkAlone(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	ca := linktest.Root(t, "440000")
	parent := startListening(t, ca)
	child := start(t, ca.Node(t, "child"), linktest.Verify(ca), withTCP(link.TCPConfig{RetryUDP: time.Second}))
	connection := awaitCarrier(t, child, parent.target(), link.CarrierUDP)
	waitUntil(t, "three probes are answered", func() bool { return parent.Stats().DatagramsSent >= 3 })
	if err := connection.Err(); err != nil {
		t.Error(err)
	}
}

// startProxy starts a proxy that knows the node by the name parent.example, and wants the user "county".
func startProxy(t *testing.T, to *node) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serveTCP(t, listener, func(c net.Conn) {
		request, err := http.ReadRequest(bufio.NewReader(c))
		if err != nil {
			return
		}
		request.Header.Set("Authorization", request.Header.Get("Proxy-Authorization"))
		user, password, _ := request.BasicAuth()
		switch {
		case user != "county" || password != "s3cret:烽":
			_, _ = fmt.Fprintf(c, "HTTP/1.1 407 Not %s\r\n\r\n", password)
		case !strings.HasSuffix(request.Host, ":7400"):
			_, _ = io.WriteString(c, "HTTP/1.1 403 Forbidden\r\n\r\n")
		case request.Host != "parent.example:7400":
			_, _ = io.WriteString(c, "HTTP/1.1 503 Service Unavailable\r\n\r\n")
		default:
			_, _ = io.WriteString(c, "HTTP/1.1 200 Connection established\r\n\r\n")
			splice(c, to.Advertise())
		}
	})
	return "http://" + listener.Addr().String()
}

func startBehindProxy(t *testing.T, ca *linktest.CA, name, url, credentials string) *node {
	proxy, err := link.NewProxy(url, credentials)
	if err != nil {
		t.Fatal(err)
	}
	return start(t, ca.Node(t, name), linktest.Verify(ca), withTCP(link.TCPConfig{Proxy: proxy}), func(c *link.Config) {
		c.Resolve = func(context.Context, string) ([]netip.Addr, error) { return nil, &net.DNSError{IsNotFound: true} }
	})
}

func TestManyPeersComeThroughOneProxy(t *testing.T) {
	testenv.Slow(t)
	ca := linktest.Root(t, "440000")
	parent := startListening(t, ca)
	url := startProxy(t, parent)
	const peers = 40 // more than the unauthenticated connections that one address may have
	target := link.Target{Addr: "parent.example:7400"}
	for i := range peers {
		child := startBehindProxy(t, ca, fmt.Sprintf("n%d", i), url, "county:s3cret:烽")
		waitUntil(t, "the peer is connected", func() bool {
			c, err := child.Connect(timeout(t, waitTimeout), target)
			return err == nil && c.Carrier() == link.CarrierProxy
		})
		if got := child.TCPRemotes(); len(got) != 1 || !got[0].IsLoopback() {
			t.Fatalf("the addresses to protect are %v, want the proxy's", got)
		}
	}
	waitUntil(t, "all are connected, and hold no slot", func() bool {
		stats := parent.Stats()
		return stats.Connections == peers && stats.Handshaking == 0
	})
}

func TestProxyErrorsNameTheCause(t *testing.T) {
	ca := linktest.Root(t, "440000")
	url := startProxy(t, startListening(t, ca))
	for _, c := range []struct{ credentials, addr, want string }{
		{"", "parent.example:7400", "asks for a user and password (407)"},
		{"county:s3cret-wrong", "parent.example:7400", "does not accept the user and password (407)"},
		{"county:s3cret:烽", "parent.example:7401", "to port 7401 (in Squid, add the port to SSL_ports)"},
		{"\ufeffcounty:s3cret:烽", "other.example:7400", "cannot reach the node (503)"},
		{"county:s3cret:烽", "other.example:7400", "cannot reach the node (503)"},
		{"county:s3cret:烽", "a\r\nb:7400", "not an address that a proxy can be asked for"},
	} {
		child := startBehindProxy(t, ca, "child", url, c.credentials)
		_, err := child.Connect(timeout(t, waitTimeout), link.Target{Addr: c.addr})
		wantError(t, err, link.ErrUnreachable)
		if text := fmt.Sprint(err); !strings.Contains(text, c.want) || strings.Contains(text, "s3cret") {
			t.Errorf("error %q, want %q and no password", text, c.want)
		}
	}
}

func TestProxyPasswordIsNeverPrinted(t *testing.T) {
	for _, url := range []string{
		"http://u:s3cret@p:1", "u:s3cret@p:1", "http://u:s3cret", "https://p:1", "p:1", "http://p", "http://p:0",
		"http://p:1/s3cret", "http://:1", "socks5://p:1",
	} {
		if _, err := link.NewProxy(url, ""); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", url, err)
		}
	}
	proxy, err := link.NewProxy("http://[fd00::8]:3128/", "u:s3cret")
	if err != nil {
		t.Fatal(err)
	}
	if text := fmt.Sprintf("%v %+v %#v", proxy, *proxy, proxy); strings.Contains(text, "s3cret") {
		t.Error(text)
	}
}

func TestErrorNamesBothCarriers(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	ca := linktest.Root(t, "440000")
	udp, tcp := listenOnBoth(t)
	serveTCP(t, tcp, func(c net.Conn) {
		_, _ = io.WriteString(c, "SSH-2.0-other\r\n")
		_, _ = io.Copy(io.Discard, c)
	})
	child := start(t, ca.Node(t, "child"), linktest.Verify(ca), withTCP(link.TCPConfig{}))
	addr := udp.LocalAddr().String()
	_, err := child.Connect(timeout(t, waitTimeout), link.Target{Addr: addr})
	wantError(t, err, link.ErrUnreachable)
	for _, want := range []string{"over UDP: no answer", "over TCP: another program", "open UDP or TCP to " + addr} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("error %q lacks %q", err, want)
		}
	}
}

func TestTakenTCPPortIsReportedAndOpenedLater(t *testing.T) {
	ca := linktest.Root(t, "440000")
	n := startListening(t, ca)
	if err := n.SetTCP(false, nil); err != nil {
		t.Fatal(err)
	}
	other, err := net.Listen("tcp", n.Advertise())
	if err != nil {
		t.Fatal(err)
	}
	err = n.SetTCP(true, nil)
	if !strings.Contains(fmt.Sprint(err), "in use by another program") || !errors.Is(n.TCPStatus().Err, err) {
		t.Errorf("error %v, status %+v", err, n.TCPStatus())
	}
	if err := errors.Join(other.Close(), n.SetTCP(true, nil)); err != nil || !n.TCPStatus().Listening {
		t.Errorf("error %v, status %+v", err, n.TCPStatus())
	}
}

func TestSimulatedNetworkOpensNoTCPPort(t *testing.T) {
	ca := linktest.Root(t, "440000")
	socket, err := linktest.NewNetwork(1).Listen("127.0.0.1:7400")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	n := start(t, ca.Node(t, "n1"), linktest.Verify(ca), withTCP(link.TCPConfig{Listen: true}),
		func(c *link.Config) { c.PacketConn = socket })
	if status := n.TCPStatus(); status != (link.TCPStatus{}) {
		t.Errorf("status %+v", status)
	}
}

func TestUnauthenticatedTCPClientsHaveTheLimitsOfUDP(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const perAddress, inAll = 32, 128
	ca := linktest.Root(t, "440000")
	parent := startListening(t, ca)
	var sockets []net.Conn
	for address := range 6 {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+address))}}
		for range 2 * perAddress {
			socket, err := dialer.Dial("tcp", parent.Advertise())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = socket.Close() })
			sockets = append(sockets, socket)
			if n := parent.Stats().Handshaking; n > min(inAll, (address+1)*perAddress) {
				t.Fatalf("%d addresses hold %d slots", address+1, n)
			}
		}
	}
	// The idle clients do not keep out a node at another address.
	child := start(t, ca.Node(t, "child"), linktest.Verify(ca), withTCP(link.TCPConfig{}))
	awaitCarrier(t, child, link.Target{Addr: newFirewall(t, parent, passNone).addr}, link.CarrierTCP)
	for _, socket := range sockets {
		_ = socket.SetDeadline(time.Now().Add(waitTimeout))
		if answer, err := io.ReadAll(socket); len(answer) > 0 || err != nil {
			t.Fatalf("an idle client got %q, %v; want only the end of its connection", answer, err)
		}
	}
	waitUntil(t, "all slots are free", func() bool { return parent.Stats().Handshaking == 0 })
	if failed := parent.Stats().HandshakesFailed; failed["busy"]+failed["timeout"] < uint64(len(sockets)) {
		t.Errorf("%d clients are counted as %v", len(sockets), failed)
	}
}

func TestBadInputEndsATCPConnection(t *testing.T) {
	parent := startListening(t, linktest.Root(t, "440000"))
	inputs := []string{
		"GET / HTTP/1.1\r\n\r\n",
		"FENGSUI1\xff\xff",
		"FENGSUI1\x00\x00",
		"FENGSUI1" + strings.Repeat("\x04\x00"+strings.Repeat("\x40", 1024), 600),
	}
	for i, input := range inputs {
		socket, err := net.Dial("tcp", parent.Advertise())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = socket.Close() })
		_, _ = io.WriteString(socket, input) // the node may hang up before the end
		waitUntil(t, fmt.Sprintf("input %d is counted", i), func() bool {
			return parent.Stats().HandshakesFailed["malformed"] == uint64(i+1)
		})
	}
}
