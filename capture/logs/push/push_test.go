package push

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/logs/v1"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"fengsui/capture/logs/logstest"
)

// call sends a request and returns status and answer. headers are "Name: value".
func call(t *testing.T, method, url string, body []byte, headers ...string) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	client := http.Client{Timeout: 20 * time.Second}
	defer client.CloseIdleConnections()
	a, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	if err != nil {
		t.Fatal(err)
	}
	return a.StatusCode, strings.TrimSpace(string(text))
}

func start(t *testing.T, c *Config) (*logstest.Intake, string) {
	in := logstest.New(t)
	c.Listen = "127.0.0.1:0"
	in.Start(c)
	return in, "http://" + in.WaitForAddr()
}

// wants checks that each answer's event holds all of its texts.
func wants(t *testing.T, got []string, want ...[]string) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d events, want %d: %q", len(got), len(want), got)
	}
	for i, texts := range want {
		for _, w := range texts {
			if !strings.Contains(got[i], w) {
				t.Errorf("event %d lacks %s:\n%s", i, w, got[i])
			}
		}
	}
}

func TestElastic(t *testing.T) {
	in, url := start(t, &Config{})
	for _, path := range []string{
		"/", "/_license", "/_cat/health", "/_index_template/filebeat-8.17.0", "/_ilm/policy/filebeat",
	} {
		if code, text := call(t, "GET", url+path, nil); code != 200 || !strings.HasPrefix(text, "{") {
			t.Errorf("%s: %d %s", path, code, text)
		}
	}
	filebeat := `{"create":{"_index":"filebeat-8.17.0"}}
{"@timestamp":"2026-12-07T02:13:06.000Z","log":{"offset":0,"file":{"path":"/var/log/auth.log"}},` +
		`"message":"Dec  7 10:13:06 h sshd[1]: 失败","agent":{"type":"filebeat"},"host":{"name":"web01"},"event":{"dataset":"system.auth"}}
{"index":{}}
broken
{"delete":{"_id":"1"}}
`
	code, text := call(t, "POST", url+"/filebeat/_bulk", []byte(filebeat), "Content-Type: application/x-ndjson")
	if code != 200 || !strings.Contains(text, `"errors":true,"items":[{"create":{"_index":"logs","status":201,`) ||
		strings.Count(text, `"status":400`) != 2 {
		t.Errorf("%d %s", code, text)
	}
	wants(t, in.Lines(1), []string{
		`"@timestamp":"2026-12-07T02:13:06.000000000Z"`,
		`"event.original":"Dec  7 10:13:06 h sshd[1]: 失败"`,
		`"log.file.path":"/var/log/auth.log"`,
		`"host.name":"web01"`,
		`"event.provider":"system.auth"`,
		`"event.dataset":"test"`,
	})
	in.Committed(1)
}

func TestJSONInEveryArrangement(t *testing.T) {
	in, url := start(t, &Config{})
	f := func(body string, headers ...string) {
		t.Helper()
		if code, text := call(t, "POST", url, []byte(body), headers...); code != 200 {
			t.Errorf("%s: %d %s", body, code, text)
		}
	}
	f(`{"msg":"a","n":1}` + "\n" + `{"date":1796633953.25,"log":"b}\""}` + "\nnot JSON\n")
	f(`[{"message":"c"}, {"x":{"y":2}}]`)
	f("d\n\ne", "Content-Type: text/plain")
	wants(t, in.Lines(6), []string{`"event.original":"a"`, `"n":1`},
		[]string{`"event.original":"b}\""`, "2026-12-07T08:59:13.25"}, []string{`"event.original":"c"`},
		[]string{`"event.original":"{\"x\":{\"y\":2}}"`, `"x.y":2`}, []string{"|d"}, []string{"|e"})
	if f := in.Faults(); len(f) != 1 || f[0] != "127.0.0.1: JSON 1" {
		t.Errorf("faults %q", f)
	}
	if code, _ := call(t, "POST", url, []byte("nothing at all")); code != 400 {
		t.Errorf("what holds no log is answered with %d", code)
	}
}

func TestNobodyForgesOurNames(t *testing.T) {
	in, url := start(t, &Config{})
	body := `{"log":"x","fengsui":{"sender":"forged","logsource":{"product":"forged"}},"fengsui.collector":"forged"}`
	if code, text := call(t, "POST", url, []byte(body), "Content-Type: application/json"); code != 200 {
		t.Fatal(code, text)
	}
	if got := in.Lines(1)[0]; strings.Contains(got, "forged") {
		t.Error(got)
	}
}

func TestLoki(t *testing.T) {
	in, url := start(t, &Config{})
	body := `{"streams":[{"stream":{"job":"nginx","host":"w1"},"values":[["1796633953000000000","GET /"],["1796633953000000001","GET /x",{"trace":"7"}]]}]}`
	if code, text := call(t, "POST", url+"/loki/api/v1/push", []byte(body),
		"Content-Type: application/json"); code != 204 {
		t.Fatalf("%d %s", code, text)
	}
	number := func(n protowire.Number, v uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, n, protowire.VarintType), v)
	}
	push := message(1, message(1, []byte(`{app="a,b", host="w\"2"}`)),
		message(2, message(1, number(1, 1796633953), number(2, 5)), message(2, []byte("proto 行")),
			message(3, message(1, []byte("k")), message(2, []byte("v")))))
	if code, text := call(t, "POST", url+"/loki/api/v1/push", s2.EncodeSnappy(nil, push),
		"Content-Type: application/x-protobuf"); code != 204 {
		t.Fatalf("%d %s", code, text)
	}
	wants(t, in.Lines(3), []string{
		`"event.original":"GET /"`, `"service.name":"nginx"`, `"host.name":"w1"`, "08:59:13.000000000Z",
	}, []string{`"trace":"7"`},
		[]string{
			`"event.original":"proto 行"`, `"service.name":"a,b"`,
			`"host.name":"w\"2"`, `"k":"v"`, "08:59:13.000000005Z",
		})
}

func TestOTLP(t *testing.T) {
	in, url := start(t, &Config{})
	body := `{"resourceLogs":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"scopeLogs":[{"scope":{"name":"lib"},"logRecords":[
		{"timeUnixNano":"1796633953000000000","severityText":"ERROR","body":{"stringValue":"paid"},"traceId":"5b8efff798038103d269b633813fc60c","spanId":"eee19b7ec3c1b174",
		"attributes":[{"key":"n","value":{"intValue":"7"}},{"key":"l","value":{"arrayValue":{"values":[{"stringValue":"x"},{"boolValue":true}]}}}],"unknownMember":1}]}]}]}`
	if code, text := call(t, "POST", url+"/v1/logs", []byte(body),
		"Content-Type: application/json"); code != 200 || text != "{}" {
		t.Fatalf("%d %s", code, text)
	}
	packed, err := proto.Marshal(&otlp.LogsData{
		ResourceLogs: []*otlp.ResourceLogs{{ScopeLogs: []*otlp.ScopeLogs{{LogRecords: []*otlp.LogRecord{{
			TraceId: bytes.Repeat([]byte{0xab}, 16),
			Body: &common.AnyValue{
				Value: &common.AnyValue_KvlistValue{KvlistValue: &common.KeyValueList{Values: []*common.KeyValue{
					{Key: "user", Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: "张"}}},
				}}},
			},
		}}}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if code, text := call(t, "POST", url+"/v1/logs", packed,
		"Content-Type: application/x-protobuf"); code != 200 || text != "" {
		t.Fatalf("%d %s", code, text)
	}
	wants(t, in.Lines(2), []string{
		`"event.original":"paid"`,
		`"log.level":"ERROR"`,
		`"trace.id":"5b8efff798038103d269b633813fc60c"`,
		`"span.id":"eee19b7ec3c1b174"`,
		`"n":7`,
		`"l":["x","true"]`,
		`"service.name":"shop"`,
		`"log.logger":"lib"`,
	},
		[]string{`"trace.id":"abababababababababababababababab"`, `"user":"张"`, `"event.original":`})
}

func TestSplunk(t *testing.T) {
	in, url := start(t, &Config{})
	body := `{"time":1796633953.5,"host":"h1","source":"/var/log/x","sourcetype":"syslog","event":"text","fields":{"zone":"dmz"}}{"time":"1796633953","event":{"message":"inner","a":1}} {"no":"event"}`
	if code, text := call(t, "POST", url+"/services/collector/event",
		[]byte(body)); code != 200 || text != `{"text":"Success","code":0}` {
		t.Fatalf("%d %s", code, text)
	}
	if code, _ := call(t, "POST", url+"/services/collector/raw", []byte("raw 1\n")); code != 200 {
		t.Error(code)
	}
	wants(t, in.Lines(3), []string{
		`"event.original":"text"`, `"host.name":"h1"`, `"zone":"dmz"`, "08:59:13.500",
	}, []string{`"event.original":"inner"`, `"a":1`, "08:59:13.000"}, []string{"|raw 1"})
}

func TestPackedBodies(t *testing.T) {
	in, url := start(t, &Config{})
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	_, _ = w.Write([]byte(`{"msg":"gzip"}`))
	w.Close()
	z, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	for coding, body := range map[string][]byte{
		"gzip": gz.Bytes(),
		"zstd": z.EncodeAll([]byte(`{"msg":"zstd"}`), nil),
	} {
		if code, text := call(t, "POST", url, body, "Content-Encoding: "+coding); code != 200 {
			t.Errorf("%s: %d %s", coding, code, text)
		}
	}
	in.Lines(2)
	bomb := z.EncodeAll(make([]byte, unpackedMax+1), nil)
	if code, text := call(t, "POST", url, bomb, "Content-Encoding: zstd"); code != 413 {
		t.Errorf("a bomb is answered with %d %s", code, text)
	}
	if code, _ := call(t, "POST", url, []byte("{"), "Content-Encoding: gzip"); code != 400 {
		t.Errorf("broken gzip is answered with %d", code)
	}
	if code, _ := call(t, "POST", url,
		append([]byte(`{"a":"`), bytes.Repeat([]byte("x"), documentMax)...)); code != 400 {
		t.Errorf("an endless document is answered with %d", code)
	}
}

func TestTokensAndBackPressure(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, []byte("# who may\ns3cret 水务局\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	in, url := start(t, &Config{Tokens: file})
	if code, _ := call(t, "POST", url, []byte(`{"a":1}`)); code != 401 {
		t.Errorf("without a token: %d", code)
	}
	for _, h := range []string{
		"Bearer s3cret", "Splunk s3cret", "Basic dXNlcjpzM2NyZXQ=",
		"ApiKey aWQ6czNjcmV0", "ApiKey s3cret", "ApiKey czNjcmV0", "Basic czNjcmV0Og==",
	} {
		if code, text := call(t, "POST", url, []byte(`{"a":1}`), "Authorization: "+h); code != 200 {
			t.Errorf("%s: %d %s", h, code, text)
		}
	}
	if got := in.Lines(4); !strings.HasPrefix(got[0], "水务局|") {
		t.Errorf("got %q", got)
	}
	in.SetFull(true)
	if code, _ := call(t, "POST", url, []byte(`{"a":1}`), "Authorization: Bearer s3cret"); code != 429 {
		t.Errorf("while the store is full: %d", code)
	}
}

func FuzzLoki(f *testing.F) {
	f.Add([]byte("\x0a\x10\x0a\x07{a=\"b\"}\x12\x05\x12\x03abc"))
	f.Fuzz(func(t *testing.T, b []byte) {
		_ = decodeLokiPush(b, func(e *lokiLogEntry) error {
			if len(e.line) > len(b) {
				t.Error("a line longer than its request")
			}
			return nil
		}, func([]byte) {})
	})
}

func FuzzValues(f *testing.F) {
	for _, s := range []string{`[{"a":1},{"b":"}"}]`, "{\"a\\\"", "x\n{}", "]]]"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		q := request{Request: &http.Request{Body: io.NopCloser(bytes.NewReader(b)), Header: http.Header{}}}
		if err := q.openBody(); err != nil {
			t.Fatal(err)
		}
		for total := 0; ; {
			v, err := q.body.readValue()
			if err != nil {
				return
			}
			if total += len(v); total > len(b) {
				t.Fatal("more than there was")
			}
		}
	})
}
