package search

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertfeed/feedtest"
	"fengsui/node/siem/records"
)

type completeMirror struct{}

func (completeMirror) IsUpToDate(context.Context) bool { return true }

func insertAlerts(t *testing.T, s *Site, batch *event.Batch) {
	t.Helper()
	must(t, s.Store.Insert(t.Context(), event.ClassAlert, batch))
	must(t, s.Store.Flush(t.Context(), event.ClassAlert))
}

// newBusyCounty returns a site with too many alerts since start to scan, and one older alert. Many alerts share their
// time, and they were not received in order. change may alter each alert on its way into the event store, or drop it.
func newBusyCounty(t *testing.T, start time.Time, change func(*event.Event) (keep bool)) *Site {
	t.Helper()
	random := rand.New(rand.NewPCG(5, 6))
	alerts := make([]*wire.Alert, scannedAlertsMax+500)
	for n := range alerts {
		at := start.Add(time.Duration(random.IntN(3000)) * time.Second).UnixNano()
		if n == 0 {
			at = start.Add(-time.Hour).UnixNano()
		}
		alerts[n] = &wire.Alert{
			Id: fmt.Appendf(nil, "%016x", random.Uint64()), Timestamp: at, Detected: at, Detector: "signature", Node: "n1",
			SignatureId: uint64(1 + random.IntN(3)), Signature: "probe", Severity: uint32(1 + random.IntN(3)), Proto: "TCP",
			SrcIp: []byte{10, 9, 0, byte(random.IntN(250))}, DestIp: []byte{192, 168, 0, 1}, DestPort: 80, Count: 1,
		}
	}
	s := &Site{Records: newLedgerWith(t, county, alerts), Store: runStore(t, node), Node: node, Mirror: completeMirror{}}
	all := feedtest.ReadEvents(t, s.Records)
	var kept event.Batch
	var e event.Event
	for i := range all.Len() {
		if all.Event(i, &e); change(&e) {
			kept.Add(&e)
		}
	}
	insertAlerts(t, s, &kept)
	return s
}

func collectRows(rows *[]*wire.Row) func(*wire.Row) bool {
	return func(r *wire.Row) bool {
		*rows = append(*rows, r)
		return true
	}
}

// checkSameAsScan compares a site's answer with that of its ledger alone, and returns the rows.
func checkSameAsScan(t *testing.T, s *Site, q *wire.Query) (rows []*wire.Row) {
	t.Helper()
	var wantRows []*wire.Row
	wantMatched, wantStats, err := (&Site{Records: s.Records}).searchOwnAlerts(t.Context(), q, collectRows(&wantRows))
	must(t, err)
	matched, stats, err := s.searchOwnAlerts(t.Context(), q, collectRows(&rows))
	must(t, err)
	if matched != wantMatched || !proto.Equal(stats, wantStats) {
		t.Errorf("%v: got %d matches and %v, want %d and %v", q, matched, stats, wantMatched, wantStats)
	}
	if !slices.EqualFunc(rows, wantRows, func(a, b *wire.Row) bool { return proto.Equal(a, b) }) {
		t.Errorf("%v: got %d rows that differ from the %d of a scan", q, len(rows), len(wantRows))
	}
	return rows
}

func tryIndex(t *testing.T, s *Site, q *wire.Query) error {
	t.Helper()
	_, _, err := s.searchIndexed(t.Context(), q, []identity.Site{county}, (*records.Found).Payload, func(*wire.Row) bool { return true })
	return err
}

func TestRowsThatTheEventStoreSelectsAreThoseOfAScan(t *testing.T) {
	t.Parallel()
	start := time.Now().Add(-2 * time.Hour).Truncate(time.Hour)
	s := newBusyCounty(t, start, func(*event.Event) bool { return true })
	for _, q := range []*wire.Query{
		{Expr: "*", Limit: 1},
		{Expr: "*", Limit: 700, Figure: &wire.Figure{Step: int64(10 * time.Minute)}},
		{Expr: "rule.id:=2 event.severity:>=3", Limit: 50, Store: All},
		{Expr: "source.ip:=10.9.0.7", Limit: 25, Until: start.Add(time.Hour).UnixNano()},
		{Expr: "source.ip:=10.9.9.9", Limit: 25},
	} {
		q.Since = start.UnixNano()
		for range 3 {
			must(t, tryIndex(t, s, q))
			rows := checkSameAsScan(t, s, q)
			if len(rows) == 0 {
				break
			}
			q = query.Clone(q)
			q.After = rows[len(rows)-1]
		}
	}
}

func TestTheLedgerIsScannedIfTheEventStoreDiffersFromIt(t *testing.T) {
	t.Parallel()
	start := time.Now().Add(-2 * time.Hour).Truncate(time.Hour)
	for name, change := range map[string]func(*event.Event) bool{
		"it has dropped the oldest alerts": func(e *event.Event) bool { return e.When().After(start.Add(time.Minute)) },
		"it was filled from another ledger": func(e *event.Event) bool {
			e.Sequence += 2
			return true
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBusyCounty(t, start, change)
			q := &wire.Query{Expr: "*", Since: start.UnixNano(), Limit: 20}
			if err := tryIndex(t, s, q); !errors.Is(err, errNeedsScan) {
				t.Errorf("got %v, want %v", err, errNeedsScan)
			}
			checkSameAsScan(t, s, q)
		})
	}
}
