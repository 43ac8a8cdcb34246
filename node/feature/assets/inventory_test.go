package assets

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/portscan/portscantest"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/background"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const county = "440106"

var addr = netip.MustParseAddr

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type site struct {
	*Service
	t      testing.TB
	alerts []string
	events int
}

func newSite(t testing.TB, store *lwwstore.Store) *site {
	s, cards := &site{t: t}, docstoretest.New(t)
	weak := map[netip.Addr]int{addr("10.0.0.3"): 3, addr("10.0.0.4"): 1}
	s.Service = New(Config{
		Site:          store.Site(),
		Observations:  store,
		Docs:          cards,
		Directory:     directorytest.Empty(cards, store.Site()),
		BelongsToSite: netip.Addr.IsPrivate,
		Jobs:          &background.Runner{},
		Logger:        slog.New(slog.DiscardHandler),
		Raise: func(a *alert.Alert) {
			s.alerts = append(s.alerts, fmt.Sprint(a.Msg, a.Metadata["business_system"]))
		},
		Record: func(b *event.Batch) bool { s.events += b.Len(); return true },
		RecentAlerts: func(context.Context, triage.Scope, time.Time) ([]triage.RecentGroup, error) {
			attackOn := func(target string, state triage.State) triage.RecentGroup {
				g := &triage.Group{Origin: county, GroupKey: triage.GroupKey{Source: "203.0.113.9", Target: target}}
				return triage.RecentGroup{Group: g, Status: &triage.Status{State: state}}
			}
			return []triage.RecentGroup{attackOn("10.0.0.3", triage.StateOpen), attackOn("10.0.0.9", triage.StateDone)}, nil
		},
		Alerts: func(context.Context, triage.Filter) (triage.Listing, error) {
			return triage.Listing{
				Groups: []triage.Group{
					{Origin: county, GroupKey: triage.GroupKey{Source: "203.0.113.9", Target: "10.0.0.3"}},
				},
			}, nil
		},
		Vulnerabilities: func(_ identity.Site, a netip.Addr) (count, level int) { return min(weak[a], 1), weak[a] },
	})
	return s
}

func entry(ip string) directory.Asset {
	return directory.Asset{Name: "oa", Type: "服务器", IP: ip, System: "公文", Place: "机房", Owner: "何俊杰"}
}

func (s *site) register(ip string) { must(s.cfg.Directory.Assets.Save(s.t.Context(), entry(ip))) }

func (s *site) authorise(p scanpermit.Permit, target fmt.Stringer) *scanpermit.Permit {
	p.Reference, p.GrantedBy, p.Targets, p.Purposes, p.Until = "12", "何", []string{target.String()},
		[]string{scanpermit.Inventory}, time.Now().Add(7*day)
	return must(s.Permits.Save(s.t.Context(), p))
}

// finish makes strides of the only scan until it has ended or has to wait.
func (s *site) finish() Round {
	for {
		if p := must(s.Scans.List())[0]; !must(s.Scans.advance(s.t.Context(), p.Scan, p.Round)) {
			return must(s.Scans.List())[0].Round
		}
	}
}

func (s *site) wantAlerts(want ...string) {
	s.t.Helper()
	if !slices.Equal(s.alerts, want) {
		s.t.Errorf("alerts %q, want %q", s.alerts, want)
	}
	s.alerts = nil
}

func (s *site) wantRows(f Filter, want string) {
	s.t.Helper()
	if f.Limit == 0 {
		f.Limit = 100
	}
	var got []string
	for _, r := range must(s.Search(s.t.Context(), f, true)).Rows {
		got = append(got, fmt.Sprint(r.IP, " ", r.Registration))
	}
	if strings.Join(got, ", ") != want {
		s.t.Errorf("%+v: %q, want %s", f, got, want)
	}
}

func server(a netip.Addr, source string) asset.Sighting {
	return asset.Sighting{
		Addr:   a,
		Source: source,
		Services: []asset.OpenPort{
			{Port: 22, Transport: "tcp", Product: "OpenSSH"},
			{Port: 80, Transport: "tcp", Product: "nginx"},
		},
	}
}

func TestAPortOpenedBetweenTwoScansAlarmsAndNoChangeDoesNot(t *testing.T) {
	s, network := newSite(t, lwwstoretest.New(t, county)), portscantest.Network()
	oa := network.Addr().Next()
	stranger, fragile := oa.Next(), oa.Next().Next()
	s.register(oa.String())
	s.authorise(scanpermit.Permit{Rate: 5000, Exclude: []string{fragile.String()}}, network)
	scan := func() Round {
		must(s.Scans.Save(t.Context(), Scan{Targets: []string{network.String()}, Ports: "2201-2202"}))
		return s.finish()
	}
	stop := portscantest.Greet(t, oa, 2201, "SSH-2.0-OpenSSH_8.0\r\n")
	portscantest.Greet(t, stranger, 2202, "220 (vsFTPd 3.0.3)\r\n")
	if r := scan(); r.State != Done || r.New != 5 || r.Excluded != 1 || s.MachineAt(county, fragile) != nil {
		t.Fatalf("%+v", r)
	}
	s.wantAlerts("Shadow asset: 2202/tcp vsftpd 3.0.3[]")
	s.events = 0
	scan()
	s.wantAlerts()

	stop()
	portscantest.Greet(t, oa, 2201, "SSH-2.0-OpenSSH_9.6\r\n")
	stop = portscantest.Greet(t, oa, 2202, "-NOAUTH\r\n")
	scan()
	s.wantAlerts("Service changed: 2201/tcp OpenSSH 8.0 → OpenSSH 9.6[公文]", "Port opened: 2202/tcp Redis[公文]")
	stop()
	must(s.Rescan(t.Context(), oa, "2202"))
	s.wantAlerts("Port closed: 2202/tcp Redis[公文]")
	if s.events != 3 {
		t.Errorf("%d events of three changes", s.events)
	}
}

func TestNothingIsScannedWithoutItsAuthorisation(t *testing.T) {
	s, network := newSite(t, lwwstoretest.New(t, county)), portscantest.Network()
	order := Scan{Targets: []string{network.String()}, IntervalHours: 168}
	_, errScan := s.Scans.Save(t.Context(), order)
	if _, err := s.Rescan(t.Context(), network.Addr().Next(),
		""); !errors.Is(errScan, scanpermit.ErrRefused) || !errors.Is(err, scanpermit.ErrRefused) {
		t.Fatal(errScan, err)
	}
	tomorrow := s.authorise(scanpermit.Permit{From: time.Now().Add(day)}, network)
	must(s.Scans.Save(t.Context(), order))
	if r := s.finish(); r.State != Waiting {
		t.Errorf("before its time: %+v", r)
	}
	must(0, s.Permits.Withdraw(t.Context(), tomorrow.ID))
	if r := s.finish(); r.State != Failed || len(s.alerts) != 1 || len(s.Machines(county)) > 0 {
		t.Errorf("withdrawn: %+v, alerts %q", r, s.alerts)
	}
	s.cfg.InKeyPeriod = func() bool { return true }
	if p := must(s.Scans.List())[0]; p.Next.Sub(p.Round.Began) != day {
		t.Errorf("a weekly scan in a key period: %+v", p)
	}
}

func TestOnlyRegularScansGoOnAfterARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for every, want := range map[int]string{0: Failed, 168: Queued} {
			s, order := newSite(t, lwwstoretest.New(t, county)),
				Scan{Targets: []string{"10.0.0.1"}, IntervalHours: every}
			s.authorise(scanpermit.Permit{}, addr("10.0.0.1"))
			must(s.Scans.Save(t.Context(), order))
			<-time.After(2 * day)
			old := must(s.Scans.List())[0].Round
			must(s.Scans.Save(t.Context(), order))
			if again := must(s.Scans.List())[0].Round; old.State != want || again.State != Queued {
				t.Errorf("every %d hours: %+v; ordered again: %+v", every, old, again)
			}
		}
	})
}

func TestProbesKeepToTheRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, to := newSite(t, lwwstoretest.New(t, county)), addr("10.0.0.1")
		s.authorise(scanpermit.Permit{Rate: 10}, to)
		began := time.Now()
		for range 31 {
			must(0, s.Scans.pace(t.Context(), to))
		}
		if took := time.Since(began); took != 3*time.Second {
			t.Errorf("31 probes at 10 a second took %v", took)
		}
	})
}

func TestFoundAndRegisteredAreOneList(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.register("10.0.0.1")
	s.register("10.0.0.4")
	lease := func(ip string) asset.Sighting {
		return asset.Sighting{Addr: addr(ip), Source: asset.Traffic, Mark: "mac:a", Leased: true}
	}
	must(0, s.AddSightings(server(addr("10.0.0.1"), asset.Scan), lease("10.0.0.1"), lease("10.0.0.9"),
		asset.Sighting{Addr: addr("10.0.0.2"), Source: asset.Traffic}, server(addr("10.0.0.3"), asset.Traffic)))
	s.wantAlerts() // traffic is still being learnt
	s.wantRows(Filter{}, "10.0.0.3 shadow, 10.0.0.4 unseen, 10.0.0.9 known, 10.0.0.2 unknown")
	s.wantRows(Filter{Limit: 1}, "10.0.0.3 shadow")
	s.wantRows(Filter{Offset: 3, Limit: 1}, "10.0.0.2 unknown")
	s.wantRows(Filter{Text: "openssh 公文"}, "10.0.0.9 known")
	if n := must(s.Search(t.Context(), Filter{Only: "targeted"}, false)).Total; n != 0 {
		t.Errorf("who may not know of threats is told of %d", n)
	}
	nameless := entry("10.0.0.3")
	nameless.Name = ""
	must(s.Claim(t.Context(), nameless))
	s.wantRows(Filter{Only: "targeted"}, "10.0.0.3 known")
	if _, err := s.Claim(t.Context(), entry("10.0.0.9")); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("a second entry for one machine: %v", err)
	}
	must(0, s.Forget(addr("10.0.0.9")))
	s.wantRows(Filter{Only: StatusUnseen}, "10.0.0.4 unseen, 10.0.0.1 unseen")
}

func TestAFloodOfShadowsIsOneAlertMore(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.register("10.0.0.1")
	var flood []asset.Sighting
	for a := addr("10.1.0.1"); len(flood) < 150; a = a.Next() {
		flood = append(flood, server(a, asset.Scan))
	}
	if must(0, s.AddSightings(flood...)); len(s.alerts) != maxAlertsPerHour+1 || s.events != 2*len(flood) {
		t.Errorf("%d alerts, %d events", len(s.alerts), s.events)
	}
}

func TestMachinesClimbWithoutTheirNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		below, above := newSite(t, lwwstoretest.New(t, county)), newSite(t, lwwstoretest.New(t, "440100"))
		must(0, below.AddSightings(asset.Sighting{
			Addr:   addr("10.0.0.2"),
			Source: asset.Traffic,
			Names:  []string{"zhangsan-pc"},
		}))
		must(0, below.replicated.Put("10.0.0.5", &asset.Machine{}))
		lwwstoretest.Join(t, below.cfg.Observations, above.cfg.Observations)
		<-time.After(time.Minute)
		above.wantRows(Filter{}, "10.0.0.2 unknown")
		above.wantRows(Filter{Text: "zhangsan"}, "")
		below.wantRows(Filter{Text: "zhangsan"}, "10.0.0.2 unknown")
		if above.Refused() != 1 {
			t.Errorf("%d records refused, want the one without an address", above.Refused())
		}
	})
}

func TestFirstSeenOutlastsARestart(t *testing.T) {
	file, attacker, first := filepath.Join(t.TempDir(), "shelves"), addr("203.0.113.9"), time.Now().Add(-41*day)
	for _, at := range []time.Time{first, time.Now()} {
		s := newSite(t, lwwstoretest.OpenPath(t, county, file))
		var e event.Event
		e.Reset(event.KindFlow, at)
		e.Addr(event.SourceIP, attacker)
		e.Addr(event.DestinationIP, addr("10.0.0.3"))
		s.Listener.Event(&e)
		must(0, s.Flush())
		if p := must(s.Profile(t.Context(), "", attacker, true)); p.Inside || p.AlertGroups != 1 ||
			p.Seen.First.UnixNano() != first.UnixNano() || p.Seen.Last.UnixNano() != at.UnixNano() {
			t.Errorf("%+v", p)
		}
		must(0, s.cfg.Observations.Close())
	}
}

func BenchmarkListOfAHundredThousand(b *testing.B) {
	s := newSite(b, lwwstoretest.New(b, county))
	rows := []string{"name,type,ip,system,place,owner"}
	for i, a := 0, addr("10.0.0.1"); i < 100_000; i, a = i+1, a.Next() {
		if s.indexBySite[county].See(server(a, asset.Scan)); i%5 == 0 {
			rows = append(rows, fmt.Sprintf("主机 %d,服务器,%s,系统 %d,机房,何俊杰", i, a, i%300))
		}
	}
	must(s.cfg.Directory.Assets.Import(b.Context(), directorytest.Rows(rows...), false))
	must(s.cfg.Directory.View())
	for name, f := range map[string]Filter{
		"first page": {},
		"last page":  {Offset: 99_900},
		"shadows":    {Only: StatusShadow},
		"words":      {Text: "nginx 机房"},
	} {
		b.Run(name, func(b *testing.B) {
			for f.Limit = 100; b.Loop(); {
				if l := must(s.Search(b.Context(), f, true)); len(l.Rows) != f.Limit {
					b.Fatal(l.Total)
				}
			}
		})
	}
}
