package sensor

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
)

func TestAnAlertSaysThatItsSessionHadNoHandshake(t *testing.T) {
	c := packettest.NewCapture()
	addHTTP(c, "198.51.100.1", webServer, 200, httpGet("/raw"))
	forged := c.TCP(netip.MustParseAddrPort("198.51.100.2:40000"), netip.MustParseAddrPort(webServer))
	forged.Send(flow.ToServer, []byte(httpGet("/exploit")))
	forged.Send(flow.ToClient, []byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))

	w := newRelayWorker(t, nil)
	var cfg pipeline.Config
	cfg.Repairs.Midstream = true
	cfg.Repairs.OneSided = true
	w.pipe = pipeline.New(cfg, []pipeline.Inspector{w.annotator}, nil)
	var got []string
	w.annotator.raise = func(a raisedAlert) {
		got = append(got, a.Src.Addr().String()+" "+strings.Join(a.Metadata[alert.LabelNoHandshake], ""))
	}
	w.read(t, c)
	w.pipe.Close()
	if want := []string{"198.51.100.1 ", "198.51.100.2 true"}; !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got the alerts %q, want %q", got, want)
	}
}
