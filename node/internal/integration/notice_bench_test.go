package integration

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/internal/intrusiontest"
	"fengsui/node/api"
	"fengsui/node/feature/notices"
	"fengsui/node/feature/notices/noticesmod"
	"fengsui/node/storage/eventstore/benchmark"
)

// writeLongNotice returns a notice with 50 indicators of all kinds, one of which is the implant of package intrusiontest.
func writeLongNotice() string {
	var text strings.Builder
	fmt.Fprintf(&text, "恶意样本 SHA256：%s\n恶意IP：192.0.2.200-205\n", pastDigest)
	for i := range 12 {
		fmt.Fprintf(&text, "恶意IP：192.0.2.%d\n恶意域名：bad%[1]d.example\n恶意链接：http://drop%[1]d.example/a.exe\n", 100+i)
		fmt.Fprintf(&text, "恶意样本 MD5：9c1f0e7d3b5a48c2a6e4d0f8b7c93a%02x\n", i)
	}
	return text.String()
}

// BenchmarkReplyToANotice measures the time from saving a notice until its draft reply covers every site, and each county
// with a hit has its ticket. The act also blocks and watches. BENCH_COUNTIES sets a smaller number of counties.
func BenchmarkReplyToANotice(b *testing.B) {
	countyCount := sure(strconv.Atoi(cmp.Or(os.Getenv("BENCH_COUNTIES"), "122")))
	cityCount := (countyCount + 5) / 6
	w := newWorld(b)
	w.engine = []string{sure(os.Executable()), engineWord}
	// All nodes at once would overrun their time for stopping.
	b.Cleanup(func() {
		for _, n := range slices.Backward(w.nodes) {
			n.stop()
		}
	})
	province := w.add("440000", "n1", "").start()
	var cities []*testNode
	for i := range cityCount {
		site := fmt.Sprintf("44%02d00", i+1)
		cities = append(cities, w.add(site, "n1", province.invite(api.InviteRequest{Purpose: "site", Site: site, Approve: true})).start())
	}
	var counties []watchedCounty
	want := map[string]notices.State{}
	for i := range countyCount {
		site := fmt.Sprintf("44%02d%02d", i%cityCount+1, i/cityCount+1)
		network := intrusiontest.County(i)
		past := network.Work()
		want[site] = notices.Clear
		if i%40 == 0 {
			past.Steps = append(past.Steps, network.StartImplant(5).Steps...)
			want[site] = notices.Found
		}
		counties = append(counties, watchedCounty{testNode: w.startCountyWithLogs(cities[i%cityCount], site, past), County: network})
	}
	for _, county := range counties {
		county.awaitStoredEvent("logs", county.Address(8))
	}

	began := time.Now()
	view := province.handleNotice(writeLongNotice(), 50)
	b.ReportMetric(time.Since(began).Seconds(), "s-until-acted")
	w.waitAtMost(10*time.Minute, "the complete record", func() (err error) {
		view, err = noticesmod.Show.Call(b.Context(), province.Client, noticesmod.NumberInput{Number: view.Number})
		for _, site := range view.Sites {
			state := cmp.Or(want[site.Site.String()], notices.NoData)
			if site.State != state || state == notices.Found && len(site.Tickets) != 1 {
				return fmt.Errorf("%s: got %s and %d tickets, want %s", site.Site, site.State, len(site.Tickets), state)
			}
		}
		return sameText(fmt.Sprint(view.IsComplete, len(view.Sites)), fmt.Sprint(true, 1+cityCount+countyCount), err)
	})
	reply := sure(noticesmod.FetchReply(b.Context(), province.Client, view.Number, true /* isDraft */))
	b.ReportMetric(time.Since(began).Seconds(), "s-until-drafted")
	b.ReportMetric(float64(len(reply)), "bytes-of-reply")
}

// BenchmarkCountyAnswersANotice measures the time from saving a notice until a county with 184 days of traffic has searched
// them all. BENCH_EVENTS sets a smaller number of events.
func BenchmarkCountyAnswersANotice(b *testing.B) {
	const days, limit = 184, time.Minute
	count := sure(strconv.Atoi(cmp.Or(os.Getenv("BENCH_EVENTS"), "10000000")))
	w := newWorld(b)
	county := w.add("440106", "n1", "")
	began := time.Now()
	oldest := (days - 1) * claim.Day
	store := county.startWithPast(
		pastEvent{event.ClassTraffic, time.Minute, []string{"source.ip", "10.200.0.1", "destination.ip", "192.0.2.100"}},
		pastEvent{event.ClassTraffic, oldest / 2, []string{"source.ip", "10.200.0.2", "dns.question.name", "WWW.Bad105.example"}},
		pastEvent{event.ClassTraffic, oldest, []string{"source.ip", "10.200.0.3", "url.domain", "drop111.example", "url.path", "/a.exe"}},
	)
	sure(0, benchmark.Fill(b.Context(), store, count, oldest))
	b.ReportMetric(time.Since(began).Seconds(), "s-to-fill")
	stored := sure(county.Query(b.Context(), api.QueryRequest{Expr: "*", Store: "events", Count: true, Deadline: 30 * time.Second}))
	if stored.Matched < uint64(count) {
		b.Fatalf("got %d stored events, want %d", stored.Matched, count)
	}

	began = time.Now()
	view := sure(noticesmod.Save.Call(b.Context(), county.Client, api.BodyOf(notices.Source{Text: writeLongNotice()})))
	act := notices.ActRequest{ShouldWatch: true}
	for _, v := range view.Values {
		act.Values = append(act.Values, v.Value)
	}
	sure(noticesmod.Act.Call(b.Context(), county.Client, noticesmod.ActInput{Number: view.Number, Body: act}))
	w.waitAtMost(10*time.Minute, "the complete record", func() (err error) {
		view, err = noticesmod.Show.Call(b.Context(), county.Client, noticesmod.NumberInput{Number: view.Number})
		return sameText(fmt.Sprint(view.IsComplete), "true", err)
	})
	took := time.Since(began)
	b.ReportMetric(took.Seconds(), "s-until-answered")
	site := view.Sites[0]
	var hosts []string
	for _, hit := range site.Hits {
		hosts = append(hosts, hit.Address)
	}
	slices.Sort(hosts)
	if want := "[10.200.0.1 10.200.0.2 10.200.0.3]"; fmt.Sprint(hosts) != want || !site.IsWhole || site.Days < days {
		b.Errorf("got the hosts %v in %d days, whole: %t; want %s in all %d days", hosts, site.Days, site.IsWhole, want, days)
	}
	if took > limit || len(act.Values) != 50 {
		b.Errorf("got the answer for %d values after %v, want that for 50 within %v", len(act.Values), took, limit)
	}
}
