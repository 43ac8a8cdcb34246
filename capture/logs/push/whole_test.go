package push

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klauspost/compress/s2"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// serve plays one request without a socket.
func serve(ctx context.Context, s *server, target string, body io.Reader, headers ...string) (int, string) {
	method, path, _ := strings.Cut(target, " ")
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, method, path, body)
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	s.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

func zipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = io.WriteString(w, text)
	w.Close()
	return b.String()
}

const bulkItem = `{"index":{}}` + "\n" + `{"message":"GET /health 200"}` + "\n"

func TestWhatARequestLeaves(t *testing.T) {
	long := `{"event":"` + strings.Repeat("x", documentMax) + `"}` + "\n"
	doc, packed := `{"event":"a"}`+"\n", zipped(strings.Repeat(bulkItem, 100))
	record := func(parts ...[]byte) []byte { return message(2, parts...) }
	text := func(s string) []byte { return message(5, message(1, []byte(s))) }
	for _, c := range []struct {
		name, target, body, header string
		code, stored               int
		answer                     string
	}{
		{
			"well packed",
			"POST /_bulk",
			zipped(strings.Repeat(`{"index":{}}`+"\n"+`{"message":"`+strings.Repeat("ok ", 300)+`"}`+"\n", 1600)),
			"Content-Encoding: gzip",
			200,
			1600,
			`"errors":false`,
		},
		{
			"broken checksum",
			"POST /_bulk",
			packed[:len(packed)-8] + "12345678",
			"Content-Encoding: gzip",
			400,
			0,
			"checksum",
		},
		{
			"long item",
			"POST /_bulk",
			bulkItem + "{\"create\":{}}\n" + long + bulkItem,
			"",
			200,
			2,
			`longer than 1 MiB"}}},{"index":{"_index":"logs","status":201`,
		},
		{
			"broken action",
			"POST /_bulk",
			bulkItem + "{\"ind\n" + doc + bulkItem,
			"",
			200,
			2,
			`delete"}}},{"index":{"_index":"logs","status":201,"result":"created"}}]`,
		},
		{"no action", "POST /_bulk", doc + doc, "", 400, 0, "no action"},
		{"long JSON", "POST /", doc + long + doc, "", 200, 2, `"malformed":1`},
		{"open string", "POST /", doc + `{"a":"b` + "\n" + doc + doc, "", 200, 3, `"malformed":1`},
		{
			"open object",
			"POST /",
			`{"a":1` + "\n" + doc + `{"a":` + "\n" + doc + doc + `{"a":1,` + "\n" + doc,
			"",
			200,
			4,
			`"malformed":3`,
		},
		{"several lines", "POST /", "\xef\xbb\xbf{\"a\":\r\n{\"b\":[\r\n{},\r\n{}]}\r\n}", "", 200, 1, `"malformed":0`},
		{"long text", "POST /", "a\n" + long + "b", "Content-Type: text/plain", 200, 3, ""},
		{"long HEC", "POST /services/collector", doc + long + doc, "", 200, 2, "Success"},
		{"MessagePack", "POST /", "\x92\xd7\x00", "Content-Type: application/msgpack", 400, 0, "format json"},
		{
			"Loki entry",
			"POST " + lokiPath,
			string(s2.EncodeSnappy(nil, message(1, message(2), message(2, []byte{0x12, 9}), message(2)))),
			"",
			204,
			2,
			"",
		},
		{
			"Loki cut",
			"POST " + lokiPath,
			string(s2.EncodeSnappy(nil, append(message(1, message(2)), 0x0a, 9))),
			"",
			400,
			0,
			"",
		},
		{
			"OTLP record",
			"POST /v1/logs",
			string(message(1,
				message(2, record(text("a")), record(message(3, []byte{0xff})), record(text("\xb5\xc7"))))),
			"",
			200,
			2,
			"\x08\x01",
		},
		{
			"OTLP JSON",
			"POST /v1/logs",
			`{"resourceLogs":[{"scopeLogs":[{"logRecords":[{},{"timeUnixNano":"x"},{}]}]}]}`,
			asJSON,
			200,
			2,
			`"rejectedLogRecords":"1"`,
		},
		{"doc", "POST /logs/_doc", doc, "", 201, 1, `"result":"created"`},
		{"doc with id", "PUT /logs/_doc/a%2Fb?refresh=true", doc, "", 201, 1, ""},
		{"create", "PUT /logs/_create/1", doc, "", 201, 1, ""},
		{"type", "POST /system/events", doc, "", 201, 1, ""},
		{"type with id", "PUT /system/events/1/_create", doc, "", 201, 1, ""},
		{"broken doc", "POST /logs/_doc", "{", "", 400, 0, ""},
		{"index", "PUT /logs", "{}", "", 200, 0, "acknowledged"},
		{"search", "POST /logs/_search", doc, "", 404, 0, ""},
		{"update", "POST /logs/_update/1", doc, "", 404, 0, ""},
		{"traces", "POST /v1/traces", doc, "", 404, 0, ""},
		{"not for sending", "POST /ready", doc, "", 404, 0, ""},
	} {
		in := logstest.New(t)
		code, answer := serve(t.Context(), newServer(in, nil), c.target, strings.NewReader(c.body), "A: b", c.header)
		if stored := len(in.Lines(0)); code != c.code || stored != c.stored || !strings.Contains(answer, c.answer) {
			t.Errorf("%s: %d, %d stored, %.400q", c.name, code, stored, answer)
		}
		if code >= 400 && len(in.Faults()) == 0 {
			t.Errorf("%s is not counted", c.name)
		}
	}
}

func TestCutConnectionLeavesNothing(t *testing.T) {
	for _, path := range []string{"/", "/_bulk", "/services/collector/raw", "/logs/_doc"} {
		for _, size := range []int{2, len(bulkItem), len(bulkItem) + 20} {
			in := logstest.New(t)
			body := io.MultiReader(strings.NewReader((bulkItem + bulkItem)[:size]),
				iotest.ErrReader(io.ErrUnexpectedEOF))
			if code, _ := serve(t.Context(), newServer(in, nil), "POST "+path,
				body); code != 503 || len(in.Lines(0)) > 0 {
				t.Errorf("%s after %d bytes: %d, %q", path, size, code, in.Lines(0))
			}
		}
	}
}

// watched calls after when an event has been taken.
type watched struct {
	*logstest.Intake
	after func()
}

type watchedOut struct {
	logs.Out
	after func()
}

func (w *watched) Open(when logs.Full) logs.Out { return watchedOut{w.Intake.Open(when), w.after} }

func (o watchedOut) Event(from *logs.Sender, fill func(*event.Event) error) error {
	defer o.after()
	return o.Out.Event(from, fill)
}

func TestStoreFallsBehindInTheMiddle(t *testing.T) {
	in := &watched{Intake: logstest.New(t)}
	s := newServer(in, nil)
	f := func(ctx context.Context, code, stored int) {
		t.Helper()
		if got, _ := serve(ctx, s,
			"POST /_bulk", strings.NewReader(strings.Repeat(bulkItem, 3))); got != code || len(in.Lines(0)) != stored {
			t.Fatalf("%d with %d stored, want %d with %d", got, len(in.Lines(0)), code, stored)
		}
	}
	impatient, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	in.after = func() { in.SetFull(true); hangUp() }
	f(impatient, 200, 3)
	f(t.Context(), 429, 3)
	in.after = func() {}
	in.SetFull(false)
	f(t.Context(), 200, 3) // the repetition of what was not heard
	f(t.Context(), 200, 6) // the same logs, anew
}

func TestRefusalsNamePathAndReason(t *testing.T) {
	in := logstest.New(t)
	serve(t.Context(), newServer(in, tokens{}), "POST /_bulk?token=secret", nil, "Authorization: Bearer secret")
	serve(t.Context(), newServer(in, nil), "POST /nowhere", nil)
	got := in.Sender("192.0.2.1", netip.Addr{}).Status().Faults
	if len(got) != 2 || !strings.HasPrefix(got[0].Sample, "POST /_bulk: 401 a token") ||
		!strings.HasPrefix(got[1].Sample, "POST /nowhere: 404 there is") {
		t.Errorf("%+v", got)
	}
}
