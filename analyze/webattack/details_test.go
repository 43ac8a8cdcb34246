package webattack

import (
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/exception"
	"fengsui/capture/event"
)

func TestAlertNamesEveryAttackedParameter(t *testing.T) {
	const sql = "1 union select name,total from budget--"
	escaped := strings.ReplaceAll(sql, " ", "%20")
	for _, c := range []struct{ query, agent, body, want string }{
		{query: "sql=@&page=2", want: "sql"},
		{query: "sql=@&sql=@", want: "sql"},
		{query: "sql=@&id=@", want: "id,sql"},
		{query: "sql=@;id=@", want: ""},
		{query: "sql=@&@", want: ""},
		{query: `sql=@&id={"sql":"@"}`, want: "id.sql,sql"},
		{query: "sql=@", agent: "x' or 1=1--", want: "header:user-agent,sql"},
		{query: "sql=@", body: "id=" + escaped, want: "id,sql"},
		{body: `{"page":1,"sql":"` + sql + `"}`, want: "sql"},
		{body: `{"id":[{"sql":"x"},"` + sql + `"]}`, want: "id.sql"},
		{body: `{"list":[{"a":1},{"sql":"` + sql + `"}]}`, want: "list.sql"},
		{body: `{"a":{"b":1},"sql":"` + sql + `"}`, want: "sql"},
		{body: `{"sql":"x",id:"` + sql + `"}`, want: ""},
		{body: `<?xml version="1.0"?><q><sql>` + sql + `</sql></q>`, want: "sql"},
		{query: "sql=@&a=@&b=@&c=@&d=@&e=@&f=@&g=@&h=@&i=@", want: ""},
		{query: "sql=@&id=%" + strings.Repeat("25", decodingDepthMax+1) + "27", want: ""},
	} {
		var e event.Event
		e.Reset("nginx", time.Unix(1, 0))
		e.Class = event.ClassLog
		e.Str(event.URLOriginal, "/bi/query?"+strings.ReplaceAll(c.query, "@", escaped))
		e.Str(event.UserAgentOriginal, c.agent)
		e.Str(event.HTTPRequestBodyContent, c.body)
		var got exception.Details
		New(nil).NewJudge(func(a *alert.Alert) { got = exception.ReadLabels(a.Metadata) }).Event(&e)
		if want := (exception.Details{URL: "/bi/query", Parameter: c.want}); got != want {
			t.Errorf("%+v: got %+v, want %+v", c, got, want)
		}
	}
}

func TestCommunityAlertOfTheSameClassIsDuplicate(t *testing.T) {
	var e event.Event
	e.Reset("nginx", time.Unix(1, 0))
	e.Str(event.URLOriginal, "/a?id=1+union+select+a,b+from+t--")
	switchedOff := New(func(string) bool { return true }).NewJudge(nil)
	for title, want := range map[string]bool{"Words of SQL Injection": true, "Path Traversal": false, "CVE-2025-1 SQL Injection": false} {
		a := &alert.Alert{Msg: title}
		a.SetLabel(alert.LabelCommunity, "sigmahq")
		if got := engine.IsDuplicate(a, &e, New(nil).NewJudge(nil)); got != want {
			t.Errorf("IsDuplicate(%s) = %v, want %v", title, got, want)
		}
		if engine.IsDuplicate(a, &e, switchedOff) {
			t.Errorf("IsDuplicate(%s) = true with the detector off, want false", title)
		}
	}
}
