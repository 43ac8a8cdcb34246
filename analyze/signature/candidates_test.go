package signature

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
)

// inspectCapture passes all frames of a capture to the rig's worker, and ends their flows.
func (r *rig) inspectCapture(capture *packettest.Capture) {
	p := pipeline.New(pipeline.Config{}, []pipeline.Inspector{r.Worker}, nil)
	for i := range capture.Frames {
		p.Frame(&capture.Frames[i])
	}
	p.Close()
}

var (
	testClient = netip.MustParseAddrPort("10.0.0.1:40000")
	testServer = netip.MustParseAddr("192.0.2.1")
)

func TestOneByteOfABodySelectsItsRule(t *testing.T) {
	const rule = `alert http any any -> any any (http.response_body; content:"|fc|"; startswith; sid:1;)`
	for body, want := range map[string][]uint32{"\xfcshellcode": {1}, "a page with \xfc": nil} {
		capture := packettest.NewCapture()
		capture.TCP(testClient, netip.AddrPortFrom(testServer, 80)).
			Handshake().
			Send(packet.ToServer, []byte("GET / HTTP/1.1\r\nHost: example.com\r\n\r\n")).
			Send(packet.ToClient, fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(body), body)).
			Close()
		r := newRig(t, rule)
		r.inspectCapture(capture)
		if got := r.take(); !slices.Equal(got, want) {
			t.Errorf("body %q: got alerts %v, want %v", body, got, want)
		}
		if got := r.Stats().Candidates; got != uint64(len(want)) {
			t.Errorf("body %q: got %d candidates, want %d", body, got, len(want))
		}
	}
}

func TestFirstTestOfAFieldRulesOutATransaction(t *testing.T) {
	const (
		rules = `
alert dns any any -> any any (dns.opcode:0; sid:1;)
alert dns any any -> any any (dns.opcode:5; sid:2;)`
		query = "\x12\x34\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x07example\x03com\x00\x00\x01\x00\x01"
	)
	for isProfiling, wantCandidates := range map[bool]uint64{false: 1, true: 2} {
		capture := packettest.NewCapture()
		capture.UDP(testClient, netip.AddrPortFrom(testServer, 53), []byte(query))
		r := newRig(t, rules)
		r.Profile(isProfiling)
		r.inspectCapture(capture)
		if got, want := r.take(), []uint32{1}; !slices.Equal(got, want) {
			t.Errorf("profiling %t: got alerts %v, want %v", isProfiling, got, want)
		}
		if got := r.Stats().Candidates; got != wantCandidates {
			t.Errorf("profiling %t: got %d candidates, want %d", isProfiling, got, wantCandidates)
		}
	}
}
