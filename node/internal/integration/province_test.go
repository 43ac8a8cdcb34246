package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/site/storagemod"
)

// listAlerts returns all pages of the alerts that a filter selects.
func (p *agedProvince) listAlerts(filter api.AlertFilter) (all []api.Alert) {
	for {
		page := sure(p.node.records.Reader.Alerts(p.t.Context(), filter))
		all = append(all, page.Alerts...)
		filter.After = page.Next
		if page.Next == "" {
			return all
		}
	}
}

// countBlocks returns how many blocks of the archive read reads.
func (p *agedProvince) countBlocks(read func()) uint64 {
	archive := moduleOf[*storagemod.Module](p.node).Archive
	before := archive.Stats().BlocksRead
	read()
	return archive.Stats().BlocksRead - before
}

func listSortedIDs(alerts []api.Alert) (ids []string) {
	for _, a := range alerts {
		ids = append(ids, a.ID)
	}
	slices.Sort(ids)
	return ids
}

func TestAnAgedProvinceAnswersAsAFullReadOfItsAlertsWould(t *testing.T) {
	if testing.Short() {
		t.Skip("starts five nodes and an event store")
	}
	t.Parallel()
	size := provinceSize{cities: 1, counties: 3, alerts: 16_000, hosts: 30, incidents: 6}
	p := newAgedProvince(newWorld(t), size)
	p.w.until("the old alerts in the archive", func() error {
		if runs := p.node.ClosedRuns(); runs > 0 {
			return fmt.Errorf("%d runs are waiting", runs)
		}
		return nil
	})
	p.awaitCounts()
	var all []api.Alert
	allBlocks := p.countBlocks(func() { all = p.listAlerts(api.AlertFilter{Limit: 2 * size.alerts}) })
	if len(all) < size.alerts-alertsPerBatch || allBlocks < 20 {
		t.Fatalf("got %d alerts in %d blocks, want about %d in at least 20", len(all), allBlocks, size.alerts)
	}

	random := rand.New(rand.NewPCG(3, 4))
	for range 12 {
		// The bounds are the times of alerts, so that both edges are tested.
		since := all[random.IntN(len(all))].Time
		until := all[random.IntN(len(all))].Time
		if until.Before(since) {
			since, until = until, since
		}
		origin := fmt.Sprint("44010", 1+random.IntN(size.counties))
		want := keepIf(all, func(a api.Alert) bool {
			return a.Origin == origin && !a.Time.Before(since) && a.Time.Before(until)
		})
		for _, filter := range []api.AlertFilter{{Limit: 700}, {Limit: len(all), Newest: true}} {
			filter.Since, filter.Until, filter.Origin = since, until, origin
			if got := p.listAlerts(filter); !slices.Equal(listSortedIDs(got), listSortedIDs(want)) {
				t.Errorf("%+v: got %d alerts, want %d", filter, len(got), len(want))
			}
		}
		// The event store answers the first two, and the ledger the last.
		for _, request := range []api.QueryRequest{{Count: true}, {Step: 24 * time.Hour}, {Limit: 1}} {
			request.Expr, request.Scope, request.Since, request.Until = "*", origin, since, until
			request.Deadline = time.Minute
			if got := sure(p.Query(t.Context(), request)).Matched; got != uint64(len(want)) {
				t.Errorf("%+v: got %d matches, want %d", request, got, len(want))
			}
		}
	}

	// This range has so many alerts that the event store selects the rows.
	since := all[len(all)/8].Time
	want := keepIf(all, func(a api.Alert) bool { return !a.Time.Before(since) })
	slices.SortFunc(want, func(a, b api.Alert) int { return b.Time.Compare(a.Time) })
	var answer api.QueryResult
	blocks := p.countBlocks(func() {
		answer = sure(p.Query(t.Context(), api.QueryRequest{Expr: "*", Scope: "subtree", Since: since, Limit: 50, Deadline: time.Minute}))
	})
	if answer.Matched != uint64(len(want)) || blocks > allBlocks/4 {
		t.Errorf("got %d matches from %d of %d blocks, want %d from at most a quarter", answer.Matched, blocks, allBlocks, len(want))
	}
	if got := listSortedIDs(answer.Rows); !slices.Equal(got, listSortedIDs(want[:50])) {
		t.Errorf("got the alerts %v, want the newest 50", got)
	}

	old := all[len(all)/4]
	for name, read := range map[string]func(){
		"one day": func() {
			p.listAlerts(api.AlertFilter{Limit: size.alerts, Since: old.Time, Until: old.Time.Add(24 * time.Hour)})
		},
		"one ID": func() {
			if found := sure(p.node.records.Reader.ByID(t.Context(), sure(journal.ParseID(old.ID)))); found == nil {
				t.Errorf("alert %s was not found", old.ID)
			}
		},
		"the province's own alerts": func() { p.listAlerts(api.AlertFilter{Limit: 1, Origin: "440000"}) },
	} {
		if blocks := p.countBlocks(read); blocks > allBlocks/4 {
			t.Errorf("%s: read %d of %d blocks, want at most a quarter", name, blocks, allBlocks)
		}
	}
	p.timeReport()
}
