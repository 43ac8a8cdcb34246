package zeek

import (
	"testing"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

func TestJSONWithoutPathIsKnownByItsColumns(t *testing.T) {
	const ends = `"uid":"C1","id.orig_h":"10.0.0.1","id.resp_h":"10.0.0.2",`
	for _, c := range []struct{ file, members, want string }{
		{"a.json", ends + `"conn_state":"SF"`, "conn"},
		{"a.json", `"id":{"orig_h":"10.0.0.1"},"query":"a.example"`, "dns"},
		{"conn.log", `"id_orig_h":"10.0.0.1","method":"GET","uri":"/"`, "http"},
		{"a.json", ends + `"method":"INVITE","uri":"sip:a","call_id":"1","request_body_len":0`, "sip"},
		{"a.json", ends + `"established":true`, "ssl"},
		{"a.json", ends + `"name":"bad_checksum","notice":false`, "weird"},
		{"logs/rdp.10:00:00-11:00:00.log.gz", ends + `"result":"encrypted"`, "rdp"},
		{"a.json", ends + `"colour":"red"`, ""},
		{"dns.log", `"level":"info","query":"a.example"`, ""},
	} {
		for _, at := range []string{`1772416800.5`, `1772416800500`, `"2026-03-02T02:00:00.5Z"`, `"2026-03-02T10:00:00.5+0800"`} {
			line := `{"ts":` + at + `,` + c.members + `}`
			if got := IsRecord(c.file, fastjson.MustParse(line)); got != (c.want != "") {
				t.Errorf("IsRecord(%s, %s) = %t, want %t", c.file, line, got, !got)
			}
			if c.want == "" {
				continue
			}
			var e event.Event
			err := NewReader()(c.file, []byte(line), &e)
			isRight := e.Text(event.SourceIP) == "10.0.0.1" && e.When().Equal(time.UnixMilli(1772416800500))
			if e.Text(event.LogsourceService) != c.want || !isRight || err != nil {
				t.Errorf("%s: got %s, %v, want the log %s, the address and the time", line, e.AppendJSON(nil), err, c.want)
			}
		}
	}
}
