package push

import (
	"strings"
	"testing"

	metrics "go.opentelemetry.io/proto/otlp/metrics/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
)

func exportOf(list string) string {
	return `{"resourceMetrics":[{"resource":{"attributes":[{"key":"host.name","value":{"stringValue":"core-sw"}},{"key":"event.kind","value":{"stringValue":"alert"}},` +
		`{"key":"fengsui.node","value":{"stringValue":"forged"}}]},"scopeMetrics":[{"metrics":[` + list + `]}]}]}`
}

const someMetrics = `{"name":"system.cpu.utilization","unit":"1","gauge":{"dataPoints":[
	{"timeUnixNano":"1796609586000000000","asDouble":0.25,"attributes":[{"key":"cpu","value":{"stringValue":"0"}}]},{"flags":1}]}},
{"name":"ifInOctets","unit":"By","sum":{"dataPoints":[{"asInt":"9007199254740993"}]}},
{"name":"http.server.duration","histogram":{"dataPoints":[{"count":"4","sum":1.5,"bucketCounts":["1","3"]}]}}`

func TestOTLPMetricsBecomeTelemetry(t *testing.T) {
	var data metrics.MetricsData
	if err := protojson.Unmarshal([]byte(exportOf(someMetrics)), &data); err != nil {
		t.Fatal(err)
	}
	binary, err := proto.Marshal(&data)
	if err != nil {
		t.Fatal(err)
	}
	for kind, body := range map[string][]byte{
		"application/json":       []byte(exportOf(someMetrics)),
		"application/x-protobuf": binary,
	} {
		in, url := start(t, &Config{})
		if code, text := call(t, "POST", url+"/v1/metrics", body,
			"Content-Type: "+kind); code != 200 || strings.Trim(text, "{}") != "" {
			t.Fatalf("%s: %d %s", kind, code, text)
		}
		got := in.Lines(3)
		wants(t, got,
			[]string{
				`"@timestamp":"2026-12-07T02:13:06.000000000Z"`,
				`"event.dataset":"metric"`,
				`"event.kind":"metric"`,
				`"metric.name":"system.cpu.utilization"`,
				`"metric.value":0.25`, `"metric.unit":"1"`,
				`"labels.cpu":"0"`, `"host.name":"core-sw"`, `"labels.event.kind":"alert"`,
			},
			[]string{`"metric.name":"ifInOctets"`, `"metric.value":9007199254740993`},
			[]string{`"metric.count":4`, `"metric.sum":1.5`})
		if strings.Contains(got[0], "forged") {
			t.Errorf("the sender has written a field of the node: %s", got[0])
		}
		in.Committed(3)
	}
}

func TestBadMetricsAreRefusedWithTheirPosition(t *testing.T) {
	const good, nameless, valueless = `{"name":"up","gauge":{"dataPoints":[{"asInt":"1"}]}}`, `{"gauge":{"dataPoints":[{"asInt":"1"}]}}`,
		`{"name":"load","gauge":{"dataPoints":[{"flags":1},{"asDouble":"NaN"},{}]}}`
	in, url := start(t, &Config{})
	for _, c := range []struct {
		body string
		code int
		want string
	}{
		{
			exportOf(nameless),
			400,
			"resourceMetrics[0].scopeMetrics[0].metrics[0].dataPoints[0]: the metric has no name",
		},
		{exportOf(valueless), 400, "metrics[0].dataPoints[1]: the data point has no finite value"},
		{exportOf(`{"name":7}`), 400, "line 1:"},
		{exportOf(valueless + "," + good + "," + nameless), 200, `"rejectedDataPoints":"3"`},
	} {
		if code, text := call(t, "POST", url+"/v1/metrics", []byte(c.body),
			"Content-Type: application/json"); code != c.code || !strings.Contains(text, c.want) {
			t.Errorf("%s: %d %s, want %d %s", c.body, code, text, c.code, c.want)
		}
	}
	if code, text := call(t, "POST", url+"/v1/metrics", []byte{0x0a, 0x7f, 1},
		"Content-Type: application/x-protobuf"); code != 400 {
		t.Errorf("protobuf that is cut short: %d %s", code, text)
	}
	wants(t, in.Lines(1), []string{`"metric.name":"up"`})
}

// Whatever a sender writes, a reading stays telemetry.
func FuzzMetrics(f *testing.F) {
	f.Add([]byte(exportOf(someMetrics)))
	f.Fuzz(func(t *testing.T, text []byte) {
		var data metrics.MetricsData
		if protojson.Unmarshal(text, &data) != nil {
			return
		}
		var e event.Event
		for _, resource := range data.GetResourceMetrics() {
			for _, scope := range resource.GetScopeMetrics() {
				for _, m := range scope.GetMetrics() {
					for _, p := range pointsOf(m) {
						if fillDataPoint(&e, m, p, resource.GetResource().GetAttributes()) == nil &&
							(e.Kind != DatasetMetric || e.Text(event.EventKind) != DatasetMetric) {
							t.Errorf("%s", e.AppendJSON(nil))
						}
					}
				}
			}
		}
	})
}
