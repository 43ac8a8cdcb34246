package stats

import (
	"testing"
	"time"
)

func TestBlockedAddressCountsOnce(t *testing.T) {
	from := time.Date(2026, 12, 1, 0, 0, 0, 0, Beijing())
	before, during := from.Add(-time.Hour), from.Add(time.Hour)
	for _, tc := range []struct {
		name                  string
		orders                []BlockOrder
		wantBlocked, wantRows int64
	}{
		{"a public address at two sites", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during},
			{Site: "440111", Address: "203.0.113.9", At: during},
		}, 1, 2},
		{"a private address at two sites", []BlockOrder{
			{Site: "440106", Address: "10.0.0.9", At: during},
			{Site: "440111", Address: "10.0.0.9", At: during},
		}, 2, 2},
		{"a device carries out an order", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during, Derived: true},
			{Site: "440106", Address: "203.0.113.9", At: during},
		}, 1, 1},
		{"a device renews an earlier order", []BlockOrder{
			{Site: "440106", Address: "203.0.113.9", At: during, Derived: true},
			{Site: "440106", Address: "203.0.113.9", At: before},
		}, 0, 0},
	} {
		counted := tally{
			Counter: &Counter{Locate: func(string) string { return "" }},
			Summary: Summary{Period: Period{From: from}, Until: from.AddDate(0, 1, 0)},
		}
		var got Attacks
		counted.addBlocks(&got, tc.orders)
		if got.Blocked != tc.wantBlocked || got.BlockRows != tc.wantRows {
			t.Errorf("%s: got %d addresses in %d rows, want %d in %d", tc.name, got.Blocked, got.BlockRows, tc.wantBlocked, tc.wantRows)
		}
	}
}
