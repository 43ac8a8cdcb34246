package cases

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases/archive"
)

// fill opens many cases, a hundred to a command. then adds to each.
func (s *site) fill(count int, in OpenRequest, then func(*change)) {
	var changes []*change
	for i := range count {
		edition := s.Plans.InForce()
		ch := &change{
			caseState: s.newCaseState(fmt.Sprintf("%s-2000-%d", county, i+1), must(s.buildHeader(edition, in)), edition,
				nil),
		}
		must(0, ch.addOpeningEvents(officer, in, nil))
		then(ch)
		if changes = append(changes, ch); i%maxCasesPerRound == 0 || i == count-1 {
			must(0, s.commitChanges(s.t.Context(), changes))
			changes = nil
		}
	}
	s.await(func() (quiet bool) {
		must(0, s.withFreshIndex(s.t.Context(), func(x *index) { quiet = len(x.pending) == 0 }))
		return quiet
	})
}

func (s *site) await(done func() bool) {
	for !done() {
		<-time.After(10 * time.Millisecond)
	}
}

// BenchmarkLists has 10 000 open tickets, and in the archive as many as FENGSUI_CLOSED says.
func BenchmarkLists(b *testing.B) {
	s := newSite(b, county, defaultPlans())
	s.fill(10_000, ticket(), func(*change) {})
	row := s.view(county + "-2000-1").Row
	row.NextDeadline, row.Closed, row.Opened = nil, row.Opened, row.Opened.Add(-1000*day)
	for batch := range must(strconv.Atoi(cmp.Or(os.Getenv("FENGSUI_CLOSED"), "10000"))) / 1000 {
		items := make([]archive.Item, 1000)
		for i := range items {
			row.Number, row.Opened = fmt.Sprintf("%s-1999-%07d", county, batch*1000+i), row.Opened.Add(time.Minute)
			items[i] = archive.Item{
				Name:    row.Number,
				Order:   row.sortKey(),
				Tags:    row.tags(),
				Summary: must(json.Marshal(row)),
				Content: []byte("[]"),
			}
		}
		must(0, s.Vault.Put(b.Context(), items...))
		s.mu.Lock()
		clear(s.records[batch*1000:]) // lists read the catalogue alone
		s.mu.Unlock()
	}
	filters := map[string]Filter{
		"all":         {},
		"open":        {State: "open"},
		"closed":      {State: "closed"},
		"absent unit": {Unit: "school"},
		"absent text": {Text: "struts"},
	}
	for _, name := range slices.Sorted(maps.Keys(filters)) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				s.list(officer, filters[name])
			}
		})
	}
	b.Run("due", func(b *testing.B) {
		for b.Loop() {
			must(s.Due(b.Context(), officer, Filter{}))
		}
	})
}

func processorTime() time.Duration {
	var u syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkClocks has 100 000 running, and measures what they cost while none is due, and how late one more fires.
func BenchmarkClocks(b *testing.B) {
	const incidents, wait = 14_286, 10 * time.Second
	s, in := newSite(b, county, defaultPlans()), OpenRequest{Kind: KindIncident, Title: "网页后门"}
	s.fill(incidents, in, func(ch *change) {
		ch.add(&event{What: verified, eventTexts: eventTexts{Attrs: map[string]string{"level": "III"}}})
	})
	var lag, used time.Duration
	for b.Loop() {
		due := time.Now().Add(wait)
		in.Occurred = due.Add(-time.Hour)
		n, before := must(s.Open(b.Context(), officer, in)).Number, processorTime()
		<-time.After(time.Until(due))
		s.await(func() bool { return len(s.told(n+"/due")) > 0 })
		lag, used = time.Since(due), processorTime()-before
	}
	b.ReportMetric(float64(incidents*len(s.view(county+"-2000-1").Clocks)), "clocks")
	b.ReportMetric(100*used.Seconds()/wait.Seconds(), "%core")
	b.ReportMetric(lag.Seconds()*1000, "ms-late")
}

// BenchmarkWarning runs from the issue at a city until it shows that all 1 000 units of its ten counties have
// confirmed.
func BenchmarkWarning(b *testing.B) {
	issuer := newSite(b, city, defaultPlans())
	issuer.set(func() { issuer.units = nil })
	var counties []*site
	for i := range 10 {
		s := newSite(b, identity.Site(strconv.Itoa(440101+i)), defaultPlans(), issuer)
		for len(s.units) < 100 {
			s.units = append(s.units, Unit{strconv.Itoa(len(s.units)), "某某区某某局"})
		}
		counties = append(counties, s)
	}
	for b.Loop() {
		n, issue := must(issuer.Open(b.Context(), officer,
			OpenRequest{
				Kind:   KindWarning,
				Title:  "Log4j",
				Colour: "黄",
			})).Number, Entry{What: warningIssued, Fields: map[string]string{}}
		for _, name := range must(issuer.Enter(b.Context(), officer, n, entry(warningProposed))).Forms[0].Missing {
			issue.Fields[name] = "无"
		}
		must(issuer.Enter(b.Context(), officer, n, issue))
		var units sync.WaitGroup
		for _, s := range counties {
			s.await(func() bool { return len(s.told(n)) > 0 })
			for _, u := range s.units {
				units.Go(func() { must(s.Enter(b.Context(), Caller{Units: []string{u.ID}}, n, entry(confirmed))) })
			}
		}
		units.Wait()
		issuer.await(func() bool { v := issuer.view(n); return len(v.Receivers)-len(v.waiting()) == 1000 })
	}
}
