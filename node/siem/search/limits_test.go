package search

import (
	"testing"
	"time"

	"fengsui/cascade/wire"
)

func TestQuestionsThatReadEverythingAreRefused(t *testing.T) {
	now := time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	day := int64(24 * time.Hour)
	top := &wire.Figure{Field: "source.ip", Top: 10}
	for _, c := range []struct {
		q    *wire.Query
		good bool
	}{
		{&wire.Query{Expr: "*", Store: Events, Limit: 100}, true},
		{&wire.Query{Expr: "*", Store: Events, Figure: &wire.Figure{Step: 1}}, true},
		{&wire.Query{Expr: "*", Store: Events, Figure: top}, false},
		{&wire.Query{Expr: "*", Store: Alerts, Figure: top}, true},
		{&wire.Query{Expr: "word", Store: Events, Figure: top}, true},
		{&wire.Query{Expr: "* | stats count()", Store: Logs}, false},
		{&wire.Query{Expr: "_time:7d | stats count()", Store: Logs}, true},
		{&wire.Query{Expr: "_time:8d | stats count()", Store: Logs}, false},
		{&wire.Query{Expr: "*", Store: Events, Figure: top, Since: now.UnixNano() - 7*day}, true},
		{&wire.Query{Expr: "*", Store: Events, Figure: top, Until: now.UnixNano() - 7*day}, false},
		{&wire.Query{Expr: "(", Store: Events, Figure: top}, true},
	} {
		if err := InteractiveLimits().Check(c.q, now); (err == nil) != c.good {
			t.Errorf("%v: %v", c.q, err)
		}
	}
}

func TestTurns(t *testing.T) {
	var turns ConcurrencyLimit
	first, _ := turns.Acquire("a", 2)
	_, second := turns.Acquire("a", 2)
	_, third := turns.Acquire("a", 2)
	_, other := turns.Acquire("b", 1)
	first()
	if _, again := turns.Acquire("a", 2); !second || third || !other || !again {
		t.Errorf("second %t, third %t, another caller %t, after one has ended %t", second, third, other, again)
	}
}
