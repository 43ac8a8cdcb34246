package apiwatch

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http2"
	"fengsui/capture/stream"
)

// Target selects the servers whose traffic is inspected.
type Target struct {
	Source  string // the name under which the caller knows this target
	network netip.Prefix
	host    string
	port    uint16
}

// ParseTarget reads a network, or an address or host name with or without a port.
func ParseTarget(source, address string) (t Target, err error) {
	t.Source = source
	t.network, err = netip.ParsePrefix(address)
	if err == nil {
		if t.network.Bits() < 8 {
			return t, fmt.Errorf("%s is too broad: specify your own servers", address)
		}
		return t, nil
	}
	if host, port, err := net.SplitHostPort(address); err == nil {
		if n, err := strconv.ParseUint(port, 10, 16); err == nil {
			address = host
			t.port = uint16(n)
		}
	}
	if a, err := netip.ParseAddr(address); err == nil {
		t.network = netip.PrefixFrom(a, a.BitLen())
		return t, nil
	}
	t.host = strings.ToLower(address)
	const hostNameChars = "abcdefghijklmnopqrstuvwxyz0123456789.-"
	if t.host == "" || strings.Trim(t.host, hostNameChars) != "" {
		return t, fmt.Errorf(
			"%.80q is not a server: use a form such as 10.1.2.3:8080, 10.1.2.0/24 or api.example.gov.cn",
			address)
	}
	return t, nil
}

func (t *Target) matches(server netip.AddrPort, host []byte) bool {
	if t.port != 0 && t.port != server.Port() {
		return false
	}
	return t.network.Contains(server.Addr()) || (t.host != "" && t.host == string(host))
}

// Call is a request with its response. Source and host come from the Target that matched. host is "" if that target is
// an address or a network.
type Call struct {
	Source         string
	Time           time.Time
	Client, Server netip.AddrPort
	FlowID         uint64

	host, method, uri string
	status            int
	request, response message
}

type message struct {
	headers map[string]string // by lower-case name
	body    []byte
}

func copyMessage(m *http.Message) message {
	out := message{
		headers: make(map[string]string, len(m.Headers)),
		body:    bytes.Clone(m.Body.Data[:min(len(m.Body.Data), bodyMax)]),
	}
	for _, h := range m.Headers {
		out.headers[strings.ToLower(string(h.Name))] = string(h.Value)
	}
	return out
}

func (m *message) size() int {
	const headerOverhead = 64
	size := len(m.body)
	for name, value := range m.headers {
		size += len(name) + len(value) + headerOverhead
	}
	return size
}

func (c *Call) size() int64 { return int64(len(c.uri) + c.request.size() + c.response.size()) }

const (
	bodyMax       = 1 << 20
	queueCalls    = 8192
	queueBytesMax = 32 << 20
)

// Tap copies the HTTP calls to the target servers into a queue. It implements engine.TrafficDetector in order to see
// the traffic, but raises no alerts itself.
type Tap struct {
	targets     []Target
	dropped     *atomic.Uint64
	calls       chan *Call
	queuedBytes atomic.Int64
}

// NewTap returns a Tap that counts in dropped the calls that do not fit in its queue.
func NewTap(targets []Target, dropped *atomic.Uint64) *Tap {
	return &Tap{targets: targets, dropped: dropped, calls: make(chan *Call, queueCalls)}
}

// Calls returns the queue. For a nil Tap it returns a channel that never delivers. Each received call must be passed to
// Done.
func (t *Tap) Calls() <-chan *Call {
	if t == nil {
		return nil
	}
	return t.calls
}

// Done releases the queue space of a call.
func (t *Tap) Done(c *Call) { t.queuedBytes.Add(-c.size()) }

func (t *Tap) enqueue(c *Call) {
	if t.queuedBytes.Add(c.size()) <= queueBytesMax {
		select {
		case t.calls <- c:
			return
		default:
		}
	}
	t.Done(c)
	t.dropped.Add(1)
}

// Name implements engine.Detector.
func (*Tap) Name() string { return "apis" }

// NewInspector implements engine.TrafficDetector.
func (t *Tap) NewInspector(func(*alert.Alert)) engine.Inspector { return inspector{t} }

type inspector struct{ *Tap }

func (inspector) Packet(*packet.Packet, *flow.Flow, flow.Direction)                {}
func (inspector) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}
func (inspector) FlowEnd(*flow.Flow)                                               {}

func (in inspector) Transaction(_ *packet.Packet, f *flow.Flow, dir flow.Direction, transaction proto.Transaction) {
	tx, _ := transaction.(*http.Transaction)
	if h2, ok := transaction.(*http2.Transaction); ok {
		tx = &h2.Transaction
	}
	// Wait for a complete HTTP response.
	if tx == nil || dir != flow.ToClient || !tx.Complete(dir) {
		return
	}
	// Skip a request that was not captured in full, because its credentials may be in the missing part.
	if !tx.RequestSeen || tx.Request.Gap {
		return
	}
	// An interim (1xx) response does not end a call.
	if tx.Response.Status < 200 {
		return
	}
	for i := range in.targets {
		if t := &in.targets[i]; t.matches(f.Server, tx.Request.Host) &&
			!isStaticMedia(tx.Response.Get("content-type")) {
			in.enqueue(&Call{
				Source:   t.Source,
				Time:     f.Last,
				Client:   f.Client,
				Server:   f.Server,
				FlowID:   f.ID,
				host:     t.host,
				method:   string(tx.Request.Method),
				uri:      string(tx.Request.RawURI),
				status:   tx.Response.Status,
				request:  copyMessage(&tx.Request.Message),
				response: copyMessage(&tx.Response.Message),
			})
			return
		}
	}
}

func isStaticMedia(mediaType []byte) bool {
	kind, sub, _ := bytes.Cut(mediaType, []byte("/"))
	switch string(kind) {
	case "image", "audio", "video", "font":
		return true
	}
	return bytes.HasPrefix(sub, []byte("css"))
}
