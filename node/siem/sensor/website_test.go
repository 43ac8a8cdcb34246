package sensor

import (
	"fmt"
	"slices"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/capture/packettest"
)

func TestAnAlertInTrafficIsGivenItsRequestToFindTheWebsite(t *testing.T) {
	for _, c := range []struct{ request, want string }{
		{"GET /jyj/exploit HTTP/1.1\r\nHost: WWW.th.example:80\r\n\r\n", "www.th.example 80 /jyj/exploit"},
		{"GET /exploit HTTP/1.0\r\n\r\n", "10.0.0.12 80 "},
		{httpGet(injection), "a 80 /?id=1' union select 1,2,3--"},
	} {
		w := newRelayWorker(t, declareRelays())
		var got []string
		w.annotator.labelWebsite = func(_ *alert.Alert, host string, port uint16, uri string) {
			got = append(got, fmt.Sprint(host, " ", port, " ", uri))
		}
		capture := packettest.NewCapture()
		addHTTP(capture, "198.51.100.7", webServer, 200, c.request)
		w.read(t, capture)
		w.pipe.Flush()
		if !slices.Equal(got, []string{c.want}) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
