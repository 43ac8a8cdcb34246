package scenarios

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/scenario"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
)

// recording is a capture that a test writes. Each session has a new client port.
type recording struct {
	*packettest.Capture
	client, server netip.Addr
	clientPort     uint16
}

func newRecording() *recording {
	r := &recording{Capture: packettest.NewCapture(), clientPort: 40000}
	return r.between("10.1.1.10", "10.2.2.20")
}

func (r *recording) between(client, server string) *recording {
	r.client = netip.MustParseAddr(client)
	r.server = netip.MustParseAddr(server)
	return r
}

func (r *recording) nextEnds(port uint16) (client, server netip.AddrPort) {
	r.clientPort++
	return netip.AddrPortFrom(r.client, r.clientPort), netip.AddrPortFrom(r.server, port)
}

// repeat calls write count times, with a pause after each call.
func (r *recording) repeat(count int, pause time.Duration, write func(i int)) {
	for i := range count {
		write(i)
		r.Now = r.Now.Add(pause)
	}
}

// sendTCP writes a session. A message begins with ">" if the client sends it, and with "<" if the server does.
func (r *recording) sendTCP(port uint16, messages ...string) {
	session := r.TCP(r.nextEnds(port)).Handshake()
	for _, message := range messages {
		direction := packet.ToServer
		if message[0] == '<' {
			direction = packet.ToClient
		}
		session.Send(direction, []byte(message[1:]))
	}
	session.Close()
}

// sendUDP is like sendTCP, for datagrams.
func (r *recording) sendUDP(port uint16, messages ...string) {
	client, server := r.nextEnds(port)
	for _, message := range messages {
		if message[0] == '<' {
			r.UDP(server, client, []byte(message[1:]))
		} else {
			r.UDP(client, server, []byte(message[1:]))
		}
	}
}

// probe writes one segment, and the server's answer unless its flags are 0.
func (r *recording) probe(port uint16, flags, answerFlags uint8) {
	session := r.TCP(r.nextEnds(port))
	session.Raw(packet.ToServer, 1000, 0, flags, nil)
	if answerFlags != 0 {
		session.Raw(packet.ToClient, 0, 1001, answerFlags, nil)
	}
}

// collectAlerts runs the shipped scenarios over the recording.
func (r *recording) collectAlerts(t *testing.T) (alerts []*alert.Alert) {
	t.Helper()
	model, err := dnswatch.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	detector := scenario.NewDetector(List(nil), scenario.Site{Inside: netip.Addr.IsPrivate}, model, &scenario.Memory{})
	evaluator := detector.NewJudge(func(a *alert.Alert) { alerts = append(alerts, a) })
	pipe := pipeline.New(pipeline.Config{Repairs: pipeline.AllRepairs()}, nil, evaluator)
	defer pipe.Close()
	for i := range r.Frames {
		pipe.Frame(&r.Frames[i])
	}
	pipe.Flush()
	return alerts
}

// replay returns the sorted names of the scenarios that alert on the recording.
// A question mark follows the name of an unconfirmed alert.
func (r *recording) replay(t *testing.T) string {
	t.Helper()
	var names []string
	for _, a := range r.collectAlerts(t) {
		if a.Metadata[scenario.LabelUnconfirmed] != nil {
			a.Rule += "?"
		}
		names = append(names, a.Rule)
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// trafficCase names all scenarios that must alert on some traffic.
type trafficCase struct {
	name, want string
	write      func(r *recording)
}

func checkTrafficCases(t *testing.T, cases []trafficCase) {
	t.Helper()
	for _, c := range cases {
		r := newRecording()
		c.write(r)
		if got := r.replay(t); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
