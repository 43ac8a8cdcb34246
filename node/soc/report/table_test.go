package report

import (
	"encoding/json"
	"testing"
	"time"

	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

func TestTable(t *testing.T) {
	text := []byte("sealed")
	steps := []struct {
		record
		refused bool
	}{
		{record{0, false, text}, false},
		{record{0, false, text}, true},
		{record{1, false, nil}, false},
		{record{0, true, text}, false},
		{record{1, false, text}, true},
	}
	var list []ledger.Command
	for i, s := range steps {
		body := must(json.Marshal(command{record: s.record, ID: "a", Content: text}))
		list = append(list, ledger.Command{
			Kind:    KindWrite,
			Version: 1,
			At:      time.Unix(1_800_000_000, 0),
			ID:      [16]byte{byte(i + 1)},
			Body:    body,
		})
	}
	for i, r := range fsmtest.RoundTrip(t, spec(), list...) {
		if (r.Err != nil) != steps[i].refused {
			t.Errorf("step %d: %v", i, r.Err)
		}
	}
}
