package push

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/s2"
	"google.golang.org/protobuf/encoding/protowire"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

const (
	lokiPath = "/loki/api/v1/push"
	asJSON   = "Content-Type: application/json"
	asSnappy = "Content-Encoding: snappy"
)

func message(n protowire.Number, parts ...[]byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), bytes.Join(parts, nil))
}

func TestSmallBodiesStaySmall(t *testing.T) {
	_, url := start(t, &Config{})
	f := func(path string, body []byte, status int, why string, headers ...string) {
		t.Helper()
		if code, text := call(t, "POST", url+path, body, headers...); code != status || !strings.Contains(text, why) {
			t.Errorf("%d %s, want %d %s", code, text, status, why)
		}
	}
	pack := func(b []byte) []byte { return s2.EncodeSnappy(nil, b) }
	empty := func(n int) []byte { return bytes.Repeat(message(2), n) }
	f(lokiPath, []byte("\xc4\xcf\x24\x14\x0a\xc0\xcf\x24\x12\x00\x01\x02\x1d\x00\xb6\x27\x08"), 400, "snappy")
	f(lokiPath, []byte("\x80\x80\x80\x20"), 413, "more than 32 MiB")
	f(lokiPath, pack(message(1, empty(300_000))), 413, "reading it takes")
	f(lokiPath, pack(message(1, message(1, []byte(`{a="`+strings.Repeat("x", 10_000)+`"}`)), empty(20_000))), 413,
		"reading it takes")
	f(lokiPath, pack(message(1, empty(500))), 204, "", asSnappy)
	f(lokiPath, pack([]byte("["+strings.Repeat("0,", 1<<20)+"0]")), 413, "reading it takes", asJSON, asSnappy)
	f("/v1/logs", pack(message(1, message(2, empty(1<<20)))), 413, "reading it takes", asSnappy)
	f("/v1/logs", pack([]byte(`{"resourceLogs":[`+strings.Repeat("{},", 1<<20)+"{}]}")), 413,
		"reading it takes", asJSON, asSnappy)
	f("/services/collector/raw", pack(bytes.Repeat([]byte("a\n"), 300_000)), 413, "reading it takes", asSnappy)
}

func TestLabelsAreBounded(t *testing.T) {
	in, url := start(t, &Config{})
	var labels []byte
	for i := range 2000 {
		labels = fmt.Appendf(labels, `l%d="v",`, i)
	}
	call(t, "POST", url+lokiPath, s2.EncodeSnappy(nil, message(1, message(1, labels), message(2))))
	if got := in.Lines(1)[0]; strings.Count(got, `"v"`) != attributesMax ||
		!strings.Contains(got, `"event.truncated":true`) {
		t.Error(got)
	}
}

func TestNobodyForgesIdentity(t *testing.T) {
	in, url := start(t, &Config{})
	call(t, "POST", url+lokiPath,
		[]byte(`{"streams":[{"stream":{"event.dataset":"alert","event.sequence":"7","event.severity":"4"},"values":[["0","x"]]}]}`),
		asJSON)
	call(t, "POST", url+"/services/collector",
		[]byte(`{"event":"x","fields":{"event.dataset":"alert","event.sequence":7,"event.severity":4}}`))
	call(t, "POST", url+"/v1/logs", []byte(`{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"attributes":[
		{"key":"event.dataset","value":{"stringValue":"alert"}},{"key":"event.sequence","value":{"intValue":7}}]}]}]}]}`),
		asJSON)
	for _, got := range in.Lines(3) {
		if !strings.Contains(got, `"event.provider":"alert"`) || strings.Contains(got, `"event.dataset":"alert"`) ||
			strings.Contains(got, `"event.sequence"`) || strings.Contains(got, `"event.severity"`) {
			t.Error(got)
		}
	}
}

func TestOneAddressLeavesRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(logstest.New(t), nil)
		post := func(from string, body io.Reader) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", body)
			r.RemoteAddr = from
			s.ServeHTTP(w, r)
			return w.Code
		}
		silent, end := io.Pipe()
		for range requestsMax {
			go post("192.0.2.1:1", silent)
		}
		synctest.Wait()
		if same, other := post("192.0.2.1:2", strings.NewReader("{}")),
			post("192.0.2.2:1", strings.NewReader("{}")); same != 429 || other != 200 {
			t.Errorf("the same address gets %d, another %d", same, other)
		}
		end.Close()
		synctest.Wait()
		if s.limiter.total != (usage{}) || len(s.limiter.byAddr) != 0 {
			t.Errorf("still taken: %v, %v", s.limiter.total, s.limiter.byAddr)
		}
	})
}

func TestMemoryIsShared(t *testing.T) {
	r := &newServer(nil, nil).limiter
	for i, c := range []struct {
		addr string
		want error
	}{{"::1", nil}, {"::1", logs.ErrFull}, {"::2", nil}, {"::3", logs.ErrFull}} {
		s := reservation{limiter: r, addr: netip.MustParseAddr(c.addr)}
		if err := s.reserveMemory(memoryPerAddrMax); !errors.Is(err, c.want) {
			t.Errorf("request %d: %v", i, err)
		}
	}
}

func TestBodiesMustKeepComing(t *testing.T) {
	for perSecond, want := range map[int]error{1: os.ErrDeadlineExceeded, 2000: nil} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			var err error
			go func() {
				defer near.Close()
				_, err = io.ReadAll(&pacedBody{
					ReadCloser:    near,
					setDeadline:   near.SetReadDeadline,
					finalDeadline: time.Now().Add(readTimeout),
				})
			}()
			for range 60 {
				<-time.After(time.Second)
				_, _ = far.Write(make([]byte, perSecond))
			}
			far.Close()
			synctest.Wait()
			if !errors.Is(err, want) {
				t.Errorf("%d bytes a second: %v", perSecond, err)
			}
		})
	}
}
