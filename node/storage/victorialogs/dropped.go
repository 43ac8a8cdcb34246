package victorialogs

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
)

// droppedRows parses the number of dropped rows from an engine warning. A total of these numbers is only a lower bound,
// because the engine repeats most warnings at most every 5 seconds.
func droppedRows(warning string) uint64 {
	if rest, ok := strings.CutPrefix(warning, "ignoring "); ok {
		if number, _, ok := strings.Cut(rest, " rows in the block"); ok {
			if n, err := strconv.ParseUint(number, 10, 64); err == nil {
				return n
			}
		}
	}
	for _, prefix := range []string{
		"ignoring log entry", "ignoring too long log entry",
		"skipping log entry", "skipping too long log entry", "dropping log line",
	} {
		if strings.HasPrefix(warning, prefix) {
			return 1
		}
	}
	if strings.Contains(warning, "; skipping the log entry") {
		return 1
	}
	return 0
}

// Count counts a node's events whose sequence numbers are at least first and less than next. It returns the count for
// each UTC day, keyed by the date in the layout 20060102.
func (d *Days) Count(ctx context.Context, node string, first, next uint64) (map[string]uint64, error) {
	days := map[string]uint64{}
	if next <= first {
		return days, nil
	}
	// Wrap the connection in a temporary Store, in order to reuse Store.Query. A Store has a client for each class of
	// events. Here only the client of class 0 is set and queried.
	engine := &client{url: "http://engine", class: classConfig{name: "count"}, http: d.http}
	// Make the rows that the engine still buffers visible to the query.
	if err := engine.callAndDiscard(ctx, "/internal/force_flush", url.Values{}, nil); err != nil {
		return nil, err
	}
	s := Store{clients: [numClasses]*client{engine}}
	q := Query{
		Query: fmt.Sprintf("%s:=%q %s:range[%d,%d] | stats by (_time:1d) count() n", event.Node, node, columnSequence,
			first, next-1),
	}
	err := s.Query(ctx, 0, q, func(r Row) error {
		at, err := time.Parse(time.RFC3339Nano, r.Get("_time"))
		if err == nil {
			days[at.UTC().Format("20060102")], err = strconv.ParseUint(r.Get("n"), 10, 64)
		}
		return err
	})
	return days, err
}
