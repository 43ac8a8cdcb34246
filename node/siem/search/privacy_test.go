package search

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

func TestWhatMayBeAskedFromAbove(t *testing.T) {
	for _, c := range []struct {
		rules, expr, top string
		may              bool
	}{
		{"", "sshd", "source.ip", true},
		{"", "sshd", "event.original", false},
		{"", "http.request.body.content:x", "", false},
		{"excerpt keep", "http.request.body.content:x", "", false}, // not by this asker
		{"source.ip hide", "process.name:sshd", "user.name", true},
		{"source.ip hide", "*", "source.ip", false},
		{"source.ip hide", "ipv4_range(203.0.113.8/32)", "", false},
		{"source.ip hide", `event.original:"203.0.113.8"`, "", false},
		{"source.ip hide", "user.name:in(source.ip:=203.0.113.8 | fields user.name)", "", false},
		{"source.ip hide", "destination.ip:eq_field(source.ip)", "", false},
	} {
		rules, err := privacy.Parse("test", privacy.Builtin+c.rules)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := logsql.Parse(c.expr, time.Now(), nil)
		if err != nil {
			t.Fatal(err)
		}
		q := &wire.Query{Hidden: privacy.RawFields(), Figure: &wire.Figure{Field: c.top}}
		if err := new(Site).checkAllowedFields(q, parsed,
			rules.Transforms(privacy.Answers, nil)); (err == nil) != c.may {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// A row that a link refuses would end the session, and hide every other row of the site.
func TestEveryRowFitsTheLink(t *testing.T) {
	long := "kiwi " + strings.Repeat("\x01", 60_000)
	b := encodeRow(victorialogs.Row{
		{Name: "_msg", Text: long},
		{Name: "event.original", Text: long},
		{Name: "source.ip", Text: "192.0.2.1"},
	})
	var e map[string]string
	if err := json.Unmarshal(b, &e); err != nil || len(b) > wire.RecordPayloadBytesMax ||
		e["source.ip"] != "192.0.2.1" || !strings.HasPrefix(e["message"], "kiwi") {
		t.Errorf("%d bytes from %q: %v", len(b), e["source.ip"], err)
	}
}
