package hunting

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"log/slog"
	"math/big"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/node/config"
	"fengsui/node/siem/enrich"
)

// trafficWriter builds packets, and collects the events that the sensor's parsers make of them.
type trafficWriter struct {
	capture *packettest.Capture
	batch   event.Batch
	port    uint16
}

// Event implements pipeline.Sink.
func (w *trafficWriter) Event(e *event.Event) { w.batch.Add(e) }

func (w *trafficWriter) nextClient(address string) netip.AddrPort {
	w.port++
	return netip.AddrPortFrom(netip.MustParseAddr(address), 30000+w.port)
}

func (w *trafficWriter) connect(client, server string) *packettest.Conversation {
	return w.capture.TCP(w.nextClient(client), netip.MustParseAddrPort(server)).Handshake()
}

// addSession adds a connection with eight exchanges, each after a pause.
func (w *trafficWriter) addSession(client, server string, pause time.Duration) {
	c := w.connect(client, server)
	for range 8 {
		w.capture.Now = w.capture.Now.Add(pause)
		c.Send(flow.ToServer, []byte("\x01ping")).Send(flow.ToClient, []byte("\x01pong"))
	}
	c.Close()
}

func (w *trafficWriter) addHTTP(client, server, request, agent string, status int) {
	host, _, _ := strings.Cut(server, ":")
	if agent == "Browser" {
		host = "www.example.com"
	}
	w.connect(client, server).
		Send(flow.ToServer, fmt.Appendf(nil,
			"%s HTTP/1.1\r\nHost: %s\r\nUser-Agent: %s\r\nContent-Length: 2\r\n\r\nhi", request, host, agent)).
		Send(flow.ToClient, fmt.Appendf(nil, "HTTP/1.1 %d X\r\nContent-Length: 2\r\n\r\nok", status)).
		Close()
}

// withLength prefixes data with its length in size bytes.
func withLength(size int, data ...[]byte) []byte {
	body := slices.Concat(data...)
	return append(big.NewInt(int64(len(body))).FillBytes(make([]byte, size)), body...)
}

func (w *trafficWriter) addDNS(client, name string, responseCode byte) {
	var question []byte
	for label := range strings.SplitSeq(name, ".") {
		question = append(question, withLength(1, []byte(label))...)
	}
	question = append(question, 0, 0, 1, 0, 1)
	from, server := w.nextClient(client), netip.MustParseAddrPort("10.0.0.53:53")
	w.capture.UDP(from, server, append([]byte{0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0}, question...))
	w.capture.UDP(server, from, append([]byte{0, 1, 0x81, 0x80 | responseCode, 0, 1, 0, 0, 0, 0, 0, 0}, question...))
}

func handshakeRecord(kind byte, body ...[]byte) []byte {
	return append([]byte{22, 3, 3}, withLength(2, []byte{kind}, withLength(3, body...))...)
}

func (w *trafficWriter) addTLS(t *testing.T, client, server, name, subject, issuer string) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	check(t, err)
	certificate, err := x509.CreateCertificate(rand.Reader,
		&x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: subject}},
		&x509.Certificate{Subject: pkix.Name{CommonName: issuer}}, public, private)
	check(t, err)
	extensions := []byte{0, 23, 0, 0}
	if name != "" {
		serverName := withLength(2, withLength(2, []byte{0}, withLength(2, []byte(name))))
		extensions = slices.Concat(extensions, []byte{0, 0}, serverName)
	}
	hello := slices.Concat([]byte{3, 3}, make([]byte, 33)) // the version, the random and an empty session ID
	cipher := []byte{0xc0, 0x2f}
	w.connect(client, server).
		Send(flow.ToServer, handshakeRecord(1, hello, withLength(2, cipher), []byte{1, 0}, withLength(2, extensions))).
		Send(flow.ToClient, slices.Concat(
			handshakeRecord(2, hello, cipher, []byte{0}),
			handshakeRecord(11, withLength(3, withLength(3, certificate))),
			handshakeRecord(14))).
		Close()
}

// buildTraffic returns an office's ordinary traffic, and one planted case for each hunt.
func TestHuntsTakePublicHomeAddressesForInside(t *testing.T) {
	cfg := config.Default()
	cfg.Data = t.TempDir()
	cfg.HomeNet = "[10.0.0.0/8,59.255.0.0/16]"
	addresses, err := enrich.Open(cfg, slog.New(slog.DiscardHandler))
	check(t, err)
	var traffic event.Batch
	for _, ends := range [][2]string{
		{"10.0.0.66", "203.0.113.10"},
		{"59.255.8.12", "203.0.113.10"},
		{"10.0.0.67", "59.255.8.13"},
		{"59.254.0.1", "59.255.8.13"},
		{"59.254.0.2", "203.0.113.10"},
	} {
		var e event.Event
		e.Reset(event.KindFlow, testEnd.Add(-time.Hour))
		e.Addr(event.SourceIP, netip.MustParseAddr(ends[0]))
		e.Addr(event.DestinationIP, netip.MustParseAddr(ends[1]))
		e.Str(event.NetworkTransport, "tcp")
		e.Uint(event.DestinationPort, 4444)
		e.Uint(event.DestinationPackets, 9)
		addresses.TagTraffic(&e)
		traffic.Add(&e)
	}
	got, err := startRunner(t, &traffic, buildLogs(t)).RunHunt(t.Context(), "rare-ports", Window{Until: testEnd})
	check(t, err)
	if rows := fmt.Sprint(valuesOf(got.Result.Rows)); rows != "[[4444 2 1 2]]" {
		t.Errorf("got %s, want the port 4444 with 2 sources, 1 destination and 2 connections", rows)
	}
}

func buildTraffic(t *testing.T) *event.Batch {
	t.Helper()
	w := &trafficWriter{capture: packettest.NewCapture()}
	w.capture.Now = testEnd.Add(-3 * day)
	w.addSession("10.0.0.1", "198.51.100.1:443", 0)

	w.capture.Now = testEnd.Add(-5 * time.Hour)
	w.addSession("10.0.0.66", "203.0.113.10:4444", 9*time.Minute)
	w.addSession("10.0.0.66", "10.0.0.77:3389", 0)
	w.addSession("203.0.113.11", "10.0.0.78:22", 0)
	w.addSession("10.0.0.1", "10.0.0.200:22", 0)
	for i := range 4 {
		client := fmt.Sprint("10.0.0.", i+1)
		w.addSession(client, "10.0.0.200:8080", 0)
		w.addSession(client, "198.51.100.1:8443", time.Minute)
		w.addDNS(client, "www.example.com", 0)
		w.addHTTP(client, "198.51.100.1:80", "GET /setup.exe", "Browser", 200)
		w.addTLS(t, client, "198.51.100.1:443", "www.example.com", "www.example.com", "Example CA")
		for range 3 {
			w.addHTTP(client, "10.0.0.200:80", "POST /login.php", "Browser", 200)
		}
	}
	w.addDNS("10.0.0.1", "typo.example.com", 3)
	w.addHTTP("10.0.0.1", "10.0.0.200:80", "GET /favicon.ico", "Browser", 404)
	for i := range 100 {
		w.addDNS("10.0.0.66", fmt.Sprintf("%045d.t.tunnel.com.cn", i), 0)
	}
	for i := range 50 {
		w.addDNS("10.0.0.67", fmt.Sprintf("qzx%d.example", i), 3)
		w.addHTTP("203.0.113.12", "10.0.0.200:80", fmt.Sprint("GET /guess", i), "Browser", 404)
		w.connect("10.0.0.68", fmt.Sprintf("10.0.9.%d:445", i+1)).Close()
	}
	for range 10 {
		w.addHTTP("203.0.113.12", "10.0.0.200:80", "POST /upload/a.jsp", "Browser", 200)
	}
	w.addHTTP("10.0.0.66", "203.0.113.13:80", "GET /tool.exe", "Implant/1.0", 200)
	w.addTLS(t, "10.0.0.66", "203.0.113.14:443", "", "planted", "planted")

	sensor := pipeline.New(pipeline.Config{}, nil, w)
	defer sensor.Close()
	for i := range w.capture.Frames {
		sensor.Frame(&w.capture.Frames[i])
	}
	sensor.Flush()

	// An upload of this size would need too many packets, so its flows are written directly.
	for range 3 {
		var e event.Event
		e.Reset(event.KindFlow, testEnd.Add(-time.Hour))
		e.Addr(event.SourceIP, netip.MustParseAddr("10.0.0.66"))
		e.Addr(event.DestinationIP, netip.MustParseAddr("203.0.113.15"))
		e.Uint(event.SourceBytes, 40<<20)
		w.batch.Add(&e)
	}
	return &w.batch
}
