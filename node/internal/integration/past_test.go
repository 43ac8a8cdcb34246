package integration

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/feature/notices"
	"fengsui/node/feature/notices/noticesmod"
	"fengsui/node/feature/retrohunt/retrohuntmod"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/victorialogs"
)

// pastEvent has its fields as pairs of name and value.
type pastEvent struct {
	class  event.Class
	age    time.Duration
	fields []string
}

// startWithPast starts a node with engines, and puts events straight into its store.
func (n *testNode) startWithPast(events ...pastEvent) *victorialogs.Store {
	ctx := n.w.t.Context()
	started := &scannedCounty{testNode: n}
	started.startNode([]string{sure(os.Executable()), engineWord})
	n.w.t.Cleanup(func() { sure(0, started.node.Stop()) })
	store := moduleOf[*eventsmod.Module](started.node).Store
	sure(0, store.Ready(ctx))
	for i, stored := range events {
		var e event.Event
		e.Reset("test", time.Now().Add(-stored.age))
		for pair := range slices.Chunk(stored.fields, 2) {
			e.Str(e.Name(pair[0]), pair[1])
		}
		var batch event.Batch
		batch.Add(&e)
		batch.Number(uint64(1 + i))
		sure(0, store.Insert(ctx, stored.class, &batch))
	}
	return store
}

// pastValue is a hostile value, with the fields of an event that shows it and of a similar one that does not.
type pastValue struct {
	label, value  string
	hit, harmless []string
	// near is an event that has reached only the value's server.
	near []string
}

func listPastValues() []pastValue {
	md5, sha1, sha256 := pastDigest[:32], pastDigest[2:42], pastDigest
	to := func(address, port string) []string {
		return []string{"destination.ip", address, "destination.port", port}
	}
	lookUp := func(name string) []string { return []string{"dns.question.name", name} }
	file := func(kind, digest string) []string { return []string{"file.hash." + kind, digest} }
	return []pastValue{
		{
			"恶意IP", "203.0.113.7", to("203.0.113.7", "443"), to("203.0.113.70", "443"),
			append(lookUp("a.example"), "dns.resolved_ip", "203.0.113.7"),
		},
		{"恶意IP", "2001:db8::7", to("2001:db8::7", "443"), to("2001:db8::70", "443"), nil},
		{"恶意IP", "198.51.100.16/28", to("198.51.100.20", "443"), to("198.51.100.32", "443"), nil},
		{"恶意IP", "203.0.113.8:8443", to("203.0.113.8", "8443"), to("203.0.113.9", "8443"), to("203.0.113.8", "22")},
		{"恶意域名", "bad.example", lookUp("WWW.Bad.example"), lookUp("bad.example.cn"), nil},
		{
			"恶意域名", "pool.example:3333",
			[]string{"destination.domain", "pool.example", "destination.port", "3333"},
			[]string{"destination.domain", "spool.example", "destination.port", "3333"},
			lookUp("pool.example"),
		},
		{
			"恶意链接", "http://drop.example/a.exe",
			[]string{"url.domain", "Drop.example", "url.path", "/a.exe"},
			[]string{"url.domain", "drop.example", "url.path", "/b.exe"},
			nil,
		},
		{
			"恶意链接", "http://gate.example/g.php?id=1",
			[]string{"url.domain", "gate.example", "url.original", "/g.php?id=1"},
			[]string{"url.domain", "gate.example", "url.original", "/old/g.php?id=1"},
			[]string{"url.domain", "gate.example", "url.original", "/g.php?id=2"},
		},
		{"恶意样本 MD5", md5, file("md5", md5), file("md5", sha1[:32]), nil},
		{"恶意样本 SHA1", sha1, file("sha1", sha1), file("sha1", sha256[:40]), nil},
		{"恶意样本 SHA256", sha256, file("sha256", strings.ToUpper(sha256)), file("sha256", md5+sha1[:32]), nil},
	}
}

// plant returns the events of the nth value, the hosts that match it exactly, and all that have met it.
func (v pastValue) plant(n int) (events []pastEvent, exact, all []string) {
	add := func(class event.Class, days time.Duration, fields []string) string {
		host := fmt.Sprintf("10.%d.0.%d", n, 11+len(events))
		events = append(events, pastEvent{class, days * claim.Day, append([]string{"source.ip", host}, fields...)})
		return host
	}
	for _, class := range []event.Class{event.ClassTraffic, event.ClassLog} {
		exact = append(exact, add(class, 45, v.hit), add(class, 180, v.hit))
		add(class, 45, v.harmless)
		if v.near != nil {
			all = append(all, add(class, 180, v.near))
		}
	}
	return events, exact, slices.Sorted(slices.Values(append(all, exact...)))
}

func listAddresses(matches []fact.HostMatch) (addresses []string) {
	for _, match := range matches {
		addresses = append(addresses, match.Address)
	}
	return addresses
}

func compareHosts(way, value string, got, want []string) error {
	if slices.Sort(got); !slices.Equal(got, want) {
		return fmt.Errorf("%s for %s: got %v, want %v", way, value, got, want)
	}
	return nil
}

func TestAValueHasTheSameHostsInANoticeInLeadsAndInHunts(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes, one of them with engines")
	}
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	province := w.add("440000", "n1", "").start()
	county := w.add("440106", "n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	values := listPastValues()
	exact, all := map[string][]string{}, map[string][]string{}
	var text string
	var planted []pastEvent
	for n, v := range values {
		var events []pastEvent
		events, exact[v.value], all[v.value] = v.plant(n)
		planted = append(planted, events...)
		text += v.label + "：" + v.value + "\n"
	}
	// A value that a quarter of the county's hosts have long had would be common, and give no leads.
	for i := range 40 {
		planted = append(planted, pastEvent{event.ClassTraffic, time.Hour, []string{"source.ip", fmt.Sprint("10.100.0.", 1+i)}})
	}
	county.startWithPast(planted...)
	w.until("the stored events", func() error {
		answer, err := province.Query(ctx, api.QueryRequest{Expr: "event.dataset:=test", Store: "all", Scope: "440106", Count: true})
		return sameText(fmt.Sprint(answer.Matched), fmt.Sprint(len(planted)), err)
	})

	for _, v := range values {
		hunted := sure(retrohuntmod.HuntIndicator.Call(ctx, province.Client, api.BodyOf(retrohuntmod.IndicatorHuntRequest{Value: v.value})))
		if err := compareHosts("the hunt", v.value, listAddresses(hunted.Hosts), all[v.value]); err != nil {
			t.Error(err)
		}
		status := "answered"
		if strings.HasPrefix(v.hit[0], "file.hash.") { // other logs have only another kind of digest
			status = "partial"
		}
		if want := len(exact[v.value]); hunted.Hits != want || len(hunted.Samples) != want || hunted.Sites[1].Status != status {
			t.Errorf("%s: got %+v and %d samples, want %d hits", v.value, hunted.Sites, len(hunted.Samples), want)
		}
	}

	led := sure(retrohuntmod.HuntNotice.Call(ctx, province.Client, api.BodyOf(retrohuntmod.NoticeHuntRequest{Text: text})))
	var ledHosts []string
	for _, indicator := range led.Indicators {
		ledHosts = append(ledHosts, listAddresses(indicator.Prevalence.Matches)...)
	}
	saved := sure(noticesmod.Save.Call(ctx, province.Client, api.BodyOf(notices.Source{Text: text})))
	var act notices.ActRequest
	for n, v := range values {
		act.Values = append(act.Values, v.value)
		network := fmt.Sprintf("10.%d.", n)
		own := slices.DeleteFunc(slices.Clone(ledHosts), func(host string) bool { return !strings.HasPrefix(host, network) })
		if err := compareHosts("the leads", v.value, own, all[v.value]); err != nil {
			t.Error(err)
		}
	}

	sure(noticesmod.Act.Call(ctx, province.Client, noticesmod.ActInput{Number: saved.Number, Body: act}))
	w.until("the hits of the notice", func() error {
		view, err := noticesmod.Show.Call(ctx, province.Client, noticesmod.NumberInput{Number: saved.Number})
		hosts := map[string][]string{}
		for _, site := range view.Sites {
			for _, hit := range site.Hits {
				hosts[view.Values[hit.Value].Value] = append(hosts[view.Values[hit.Value].Value], hit.Address)
			}
		}
		for _, v := range values {
			err = cmp.Or(err, compareHosts("the notice", v.value, hosts[v.value], all[v.value]))
		}
		return err
	})
	county.checkAlertsAboutPast(exact)
}

// checkAlertsAboutPast imports the values among as many others as are searched without a sweep.
func (n *testNode) checkAlertsAboutPast(hostsByValue map[string][]string) {
	ctx := n.w.t.Context()
	feed := []string{"value,confidence"}
	var want []string
	for value, hosts := range hostsByValue {
		feed = append(feed, value+",90")
		want = append(want, hosts...)
	}
	for i := len(feed); i < hunt.MaxFilterValues; i++ {
		feed = append(feed, fmt.Sprintf("n%d.example,90", i))
	}
	slices.Sort(want)
	imported := threatintel.Import{Source: "cert", Content: []byte(strings.Join(feed, "\n"))}
	sure(threatintelmod.ImportIntel.Call(ctx, n.Client, api.BodyOf(imported)))
	n.w.until("the alerts about the past", func() error {
		answer, err := n.Query(ctx, api.QueryRequest{Expr: `"Met before it was known"`, Limit: 1000})
		var hosts []string
		for _, alert := range answer.Rows {
			hosts = append(hosts, alert.SrcIP)
		}
		return cmp.Or(err, compareHosts("the alerts", "all values", hosts, want))
	})
}
