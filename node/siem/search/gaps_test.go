package search

import (
	"errors"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
)

func TestOnlyASearchThatTouchesAGapIsPartial(t *testing.T) {
	from := time.Now().Add(-3 * time.Hour)
	until := from.Add(time.Hour)
	site := &Site{ListGaps: func(class event.Class) ([]query.Gap, error) {
		if class != event.ClassLog {
			return nil, nil
		}
		return []query.Gap{{Store: Logs, From: from, Until: until, Events: 5}}, nil
	}}
	for _, c := range []struct {
		q    *wire.Query
		want bool
	}{
		{&wire.Query{Store: Logs, Expr: "x"}, true},
		{&wire.Query{Store: All, Expr: "x | stats count()"}, true},
		{&wire.Query{Store: Events, Expr: "x"}, false},
		{&wire.Query{Expr: "x"}, false},
		{&wire.Query{Store: Logs, Expr: "x", Since: until.UnixNano()}, true},
		{&wire.Query{Store: Logs, Expr: "x", Since: until.UnixNano() + 1}, false},
		{&wire.Query{Store: Logs, Expr: "x", Until: from.UnixNano() + 1}, true},
		{&wire.Query{Store: Logs, Expr: "x", Until: from.UnixNano()}, false},
		{&wire.Query{Store: Logs, Expr: "x _time:1h"}, false},
		{&wire.Query{Store: Logs, Expr: "x _time:4h"}, true},
		{&wire.Query{Store: Logs, Expr: "x or _time:1h"}, true},
	} {
		if _, got := errors.AsType[query.GapError](site.checkGaps(c.q)); got != c.want {
			t.Errorf("%v: got a gap: %t, want %t", c.q, got, c.want)
		}
	}
}
