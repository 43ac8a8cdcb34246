package posture

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/risk"
	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const county = "440106"

type found map[netip.Addr]*asset.Machine

func (f found) MachineAt(_ identity.Site, a netip.Addr) *asset.Machine { return f[a] }
func (f found) Machines(identity.Site) []*asset.Machine                { return slices.Collect(maps.Values(f)) }

func (f found) add(host string, services ...asset.OpenPort) {
	a := netip.MustParseAddr(host)
	f[a] = &asset.Machine{Addresses: []netip.Addr{a}, Services: services}
}

type site struct {
	*Service
	t      testing.TB
	found  found
	alerts []triage.Group
}

func newSite(t testing.TB, code identity.Site) *site {
	s, cfg := &site{t: t, found: found{}}, vulnmgmttest.Config(t, code)
	cfg.Discovered = s.found
	s.Service = New(Config{
		Context:         cfg.Context,
		Name:            "天河区",
		Vulnerabilities: vulnmgmt.New(cfg),
		Cases:           cfg.Cases,
		Observations:    cfg.Observations,
		Docs:            cfg.Docs,
		Jobs:            cfg.Jobs,
		Logger:          cfg.Logger,
		Listed:          func(host string) (string, bool) { return "botnet", host == vulnmgmttest.Printer },
		Alerts: func(context.Context, triage.Filter) (triage.Listing, error) {
			return triage.Listing{Groups: s.alerts}, nil
		},
		EachCompromised: func(_ string, visit func(identity.Site, netip.Addr, string)) error {
			for _, g := range s.alerts {
				if g.Proof.Victim == evidence.Conclusive {
					visit(g.Origin, netip.MustParseAddr(g.Victim), "")
				}
			}
			return nil
		},
	})
	vulnmgmttest.InstallCatalogs(t, s.cfg.Vulnerabilities, vulnmgmttest.Log4Shell)
	return s
}

func (s *site) take(survey vuln.Survey) {
	vulnmgmttest.Must(s.cfg.Vulnerabilities.Ingest(s.t.Context(), survey))
}

func (s *site) alert(rule, source, target string, stage correlate.Stage) {
	s.alerts = append(s.alerts, triage.Group{
		Origin:   county,
		GroupKey: triage.GroupKey{Rule: rule, Source: source, Target: target},
		Level:    1,
		Category: string(stage),
		Stage:    stage,
		First:    time.Now(),
		Status:   triage.Status{State: triage.StateOpen},
	})
	if g := &s.alerts[len(s.alerts)-1]; stage == correlate.Control { // a trojan checks in
		g.Victim, g.Attacker = source, target
		g.Proof = evidence.Proof{Kind: evidence.Trojan, Victim: evidence.Conclusive}
	}
}

func TestACompromisedWorkstationBecomesAnAsset(t *testing.T) {
	s := newSite(t, county)
	s.found.add("10.1.5.6")
	s.alert("1", "10.1.5.6", "203.0.113.9", correlate.Control)
	// An alert of a late stage is not enough: only the verdict marks an asset.
	s.alert("2", "203.0.113.9", vulnmgmttest.Portal, correlate.Execution)
	rows := vulnmgmttest.Must(s.Assets(t.Context(), Filter{Only: "fallen", Limit: 10})).Rows
	if len(rows) != 1 || rows[0].Host != "10.1.5.6" {
		t.Errorf("compromised assets: %+v", rows)
	}
}

func TestAPathIsGoneWhenItsWeaknessIsMendedNotWhenAccepted(t *testing.T) {
	s := newSite(t, county)
	s.found.add(vulnmgmttest.Database, asset.OpenPort{
		Port:    3306,
		Clients: []netip.Addr{netip.MustParseAddr(vulnmgmttest.Portal)},
	})
	s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
	path := vulnmgmttest.Must(s.Paths(t.Context(), "")).Paths[0]
	vulnmgmttest.AssertPrints(t, "outside 门户 CVE-2021-44228 access 学籍库", path[0].How, path[0].Name,
		path[0].Vulnerability.Number, path[1].How, path[1].Name)
	vulnmgmttest.Must(s.cfg.Vulnerabilities.Decide(t.Context(), "huang", path[0].Vulnerability.ID, vulnmgmt.Verdict{
		State:  vulnmgmt.Accepted,
		Reason: "-",
		Until:  time.Now().Add(day),
	}))
	vulnmgmttest.AssertPrints(t, "1", vulnmgmttest.Must(s.Paths(t.Context(), "")).Total)
	s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.17.1"))
	vulnmgmttest.AssertPrints(t, "0", vulnmgmttest.Must(s.Paths(t.Context(), "")).Total)
}

func TestEveryInputOpensTheAssetsThatItCounts(t *testing.T) {
	s := newSite(t, county)
	s.found.add("10.1.5.5", asset.OpenPort{Port: 3389, Exposed: time.Now()})
	s.found.add("10.1.5.6") // a desk
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Printer, "CVE-2020-0001"))
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Database, "CVE-2020-0001"))
	s.alert("1", vulnmgmttest.Portal, vulnmgmttest.Printer, correlate.Control)
	s.alert("port_opened", "", vulnmgmttest.Database, "")
	var counted []string
	for _, part := range vulnmgmttest.Must(s.Overview(t.Context(), "")).Parts {
		for _, in := range part.Inputs {
			if vulnmgmttest.AssertPrints(t, fmt.Sprint(in.Count),
				vulnmgmttest.Must(s.Assets(t.Context(), Filter{Only: in.Name})).Total); in.Count > 0 {
				counted = append(counted, fmt.Sprint(in.Name, " ", in.Count, "/", in.Among))
			}
		}
	}
	vulnmgmttest.AssertPrints(t,
		"[attacked 1/4 fallen 1/4 unregistered 1/4 important_reachable 1/1 unsurveyed 2/4 surveyed_weak 2/2 data_weak 1/1 unanswered 1/1]",
		counted)
	for i, a := range vulnmgmttest.Must(s.Assets(t.Context(), Filter{Limit: 4})).Rows {
		vulnmgmttest.AssertPrints(t, []string{"23 门户", "16 学籍库", "13 打印机", "0"}[i], a.Rating.Risk.Value, a.Name)
	}
}

func TestTheCityGivesACountyTheScoreThatItGivesItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		home, city := newSite(t, county), newSite(t, "440100")
		city.cfg.Directories, city.cfg.Cases.Tree = home.cfg.Directories, home.cfg.Cases.Tree
		lwwstoretest.Join(t, home.cfg.Observations, city.cfg.Observations)
		home.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
		vulnmgmttest.AdvanceTime(time.Minute)
		vulnmgmttest.AssertPrints(t, "81 81", *vulnmgmttest.Must(home.Overview(t.Context(), "")).Score,
			*vulnmgmttest.Must(city.Overview(t.Context(), "")).Sites[0].Score)
	})
}

func TestAPackageShowsWhoIsExposedAndWhoFellWhen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		vulnmgmttest.InstallCatalogs(t, s.cfg.Vulnerabilities)
		vulnmgmttest.Run(t, s.cfg.Vulnerabilities.Run)
		for host, version := range map[string]string{
			vulnmgmttest.Portal:   "2.14.1",
			vulnmgmttest.Database: "2.3",
			vulnmgmttest.Printer:  "1.2",
		} {
			s.take(vulnmgmttest.Log4j(host, version))
		}
		vulnmgmttest.AdvanceTime(time.Minute)
		vulnmgmttest.InstallCatalogs(t, s.cfg.Vulnerabilities, vulnmgmttest.Log4Shell)
		vulnmgmttest.AdvanceTime(time.Second)
		vulnmgmttest.AssertPrints(t,
			"2", vulnmgmttest.Must(s.Exposure(t.Context(), Query{Package: "0"})).Now.Vulnerable)
		s.alert("9001", "203.0.113.9", vulnmgmttest.Portal, correlate.Access)
		s.alert("7", "203.0.113.9", vulnmgmttest.Printer, correlate.Execution) // another story
		vulnmgmttest.AdvanceTime(time.Hour)
		s.alert("8", vulnmgmttest.Portal, "203.0.113.9", correlate.Control)
		vulnmgmttest.AdvanceTime(time.Hour)
		s.take(vulnmgmttest.Log4j(vulnmgmttest.Database, "2.17.1"))
		var hours []string
		for _, h := range vulnmgmttest.Must(s.Exposure(t.Context(), Query{Package: "0"})).Hours {
			hours = append(hours, fmt.Sprint(h.Vulnerable, h.Attacked, h.Compromised, h.Fixed))
		}
		vulnmgmttest.AssertPrints(t, "0 0 0 0, 2 0 0 0, 2 1 0 0, 2 1 1 0, 1 1 1 1",
			strings.Join(slices.Compact(hours), ", "))
		warning := vulnmgmttest.Must(s.cfg.Cases.Open(t.Context(), staffCaller, cases.OpenRequest{
			Kind:   cases.KindWarning,
			Colour: "yellow",
			Title:  "关于CNNVD-202112-799的预警",
		}))
		vulnmgmttest.AssertPrints(t,
			"2", vulnmgmttest.Must(s.Exposure(t.Context(), Query{Warning: warning.Number})).Total)
	})
}

func TestThreatsSufferedAndNotYet(t *testing.T) {
	s := newSite(t, county)
	s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
	s.take(vulnmgmttest.Log4j(vulnmgmttest.Database, "2.14.1"))
	s.alert("9001", "203.0.113.8", vulnmgmttest.Portal, correlate.Access)
	s.alert("9001", "203.0.113.9", vulnmgmttest.Portal, correlate.Access)
	all := vulnmgmttest.Must(s.Threats(t.Context(), ""))
	var got []any
	for _, x := range slices.Concat(all.Observed, all.Potential) {
		got = append(got, x.Kind, x.Value, x.Assets, x.Important)
	}
	vulnmgmttest.AssertPrints(t, "category access 1 0 flaw CVE-2021-44228 1 1 indicator 10.1.9.3 1 0", got...)
}

func TestAKeyPeriodShortensTheCycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		vulnmgmttest.Run(t, s.Run)
		vulnmgmttest.AdvanceTime(day)
		o := vulnmgmttest.Must(s.Overview(t.Context(), ""))
		vulnmgmttest.AssertPrints(t, "24h0m0s 2 3", o.Cycle.Every, len(o.Trend), o.Yesterday.Assets)
		vulnmgmttest.Must(s.cfg.Cases.Open(t.Context(), staffCaller, cases.OpenRequest{
			Kind:  cases.KindPeriod,
			Title: "两会",
			Until: time.Now().Add(day),
		}))
		vulnmgmttest.AdvanceTime(5 * time.Hour)
		o = vulnmgmttest.Must(s.Overview(t.Context(), ""))
		vulnmgmttest.AssertPrints(t, "1h0m0s 6 两会", o.Cycle.Every, len(o.Trend), o.Cycle.Title)
	})
}

func TestTheReportHasRisksAndTheirTreatment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
		saved := vulnmgmttest.Must(s.Save(t.Context(), Entry{
			Asset:         "机房",
			Threat:        "nature",
			Kind:          "operational",
			Vulnerability: "位于地下",
			Treatment:     "avoid",
			Plan:          "迁入政务云",
			Owner:         "信息中心",
			Factors:       risk.Factors{Availability: 5, Threat: 1, Weakness: 4},
		}))
		vulnmgmttest.AdvanceTime(8 * day)
		vulnmgmttest.AssertPrints(t, "true false", vulnmgmttest.Must(s.Entries())[0].Stale,
			vulnmgmttest.Must(s.Save(t.Context(), *saved.Entry)).Stale)
		blocks := vulnmgmttest.Must(s.Report(t.Context(), Filter{})).Blocks
		vulnmgmttest.AssertPrints(t,
			"[[1 门户 10.1.0.1 技术：CVE-2021-44228 2 4 5 23 高] [2 机房 运行：位于地下（自然威胁；已有措施：无） 5 1 4 14 中]]",
			blocks[6].Table.Rows)
		vulnmgmttest.AssertPrints(t, "[[1 降低 升级到 2.15.0 或更高版本 教育局] [2 规避 迁入政务云 信息中心]]", blocks[8].Table.Rows)
		vulnmgmttest.AssertPrints(t, "[[1 低 低 低 人为 未计入 很高 高] [2 很低 很低 很高 自然 未计入 低 很高]]", blocks[10].Table.Rows)
	})
}

// BenchmarkAMillion takes in ten vulnerabilities, of 5000 flaws, on each of 100 000 machines. Run it with -benchtime 3x
// -v.
func BenchmarkAMillion(b *testing.B) {
	s, ctx, began := newSite(b, county), b.Context(), cpu()
	for thousand := range 100 {
		survey := vuln.Survey{Source: "nessus"}
		for n := thousand * 1000; n < thousand*1000+1000; n++ {
			addr := netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)})
			open := asset.OpenPort{Port: 443, Clients: []netip.Addr{addr.Prev(), addr.Next()}}
			if n%50 == 0 {
				open.Exposed = time.Now()
			}
			s.found.add(addr.String(), open)
			for i := range 10 {
				flaw := (n*7919 + i*(1+n%499)) % 5000
				survey.Findings = append(survey.Findings, vuln.Finding{
					Host:     vuln.Host{Address: addr.String()},
					Port:     443,
					IDs:      []string{fmt.Sprint("CVE-2024-", flaw)},
					Title:    fmt.Sprint("Remote code execution in product ", flaw),
					Severity: vuln.Low + vuln.Severity(flaw%4),
				})
			}
		}
		s.take(survey)
	}
	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	list := func(f vulnmgmt.Filter) int {
		f.Limit = 100
		return vulnmgmttest.Must(s.cfg.Vulnerabilities.List(f)).Total
	}
	b.Logf("%d weaknesses taken in with %v of CPU; heap %d MB", list(vulnmgmt.Filter{}), cpu()-began,
		memory.HeapAlloc>>20)
	measure := func(name string, ask func()) {
		b.Run(name, func(b *testing.B) {
			ask()
			began := cpu()
			for b.Loop() {
				ask()
			}
			b.ReportMetric(float64((cpu()-began).Milliseconds())/float64(b.N), "CPU-ms/op")
		})
	}
	measure("list", func() { list(vulnmgmt.Filter{}) })
	measure("page 100", func() { list(vulnmgmt.Filter{Offset: 10_000}) })
	measure("words", func() { list(vulnmgmt.Filter{Text: "remote 10.1."}) })
	measure("by asset", func() { list(vulnmgmt.Filter{By: "asset"}) })
	measure("risk anew", func() { vulnmgmttest.Must(s.buildSnapshot(ctx, "")) })
	measure("assets", func() { vulnmgmttest.Must(s.Assets(ctx, Filter{Text: "10.1.", Limit: 100})) })
	measure("exposure", func() { vulnmgmttest.Must(s.Exposure(ctx, Query{Text: "CVE-2024-4711"})) })
}

func cpu() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func TestTheWeekForATicketBeginsWhenTheSiteLearnsOfAVulnerability(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		survey := vulnmgmttest.Scan("nessus", vulnmgmttest.Portal, "CVE-2020-0001")
		survey.Findings[0].FirstSeen = time.Now().Add(-20 * day)
		s.take(survey)
		countUntended := func() int { return vulnmgmttest.Must(s.Assets(t.Context(), Filter{Only: "untended"})).Total }
		vulnmgmttest.AssertPrints(t, "0", countUntended())
		vulnmgmttest.AdvanceTime(8 * day)
		s.take(survey)
		vulnmgmttest.AssertPrints(t, "1", countUntended())
	})
}

func TestALargeSnapshotIsRenewedWithoutMakingCallersWait(t *testing.T) {
	s := newSite(t, "440106")
	addServers := func(first, count int) {
		for i := first; i < first+count; i++ {
			s.found.add(fmt.Sprintf("10.9.%d.%d", i>>8, i&255), asset.OpenPort{Port: 80, Transport: "tcp"})
		}
	}
	wantAssets := func(want int) {
		t.Helper()
		if got := len(vulnmgmttest.Must(s.getSnapshot(t.Context(), "")).assets); got != want {
			t.Fatalf("got %d assets, want %d", got, want)
		}
	}
	ageSnapshot := func(age time.Duration) { s.cachedSnapshot.Load().at = time.Now().Add(-age) }
	addServers(0, cacheMinAssets)
	count := len(vulnmgmttest.Must(s.getSnapshot(t.Context(), "")).assets)

	addServers(cacheMinAssets, 1)
	ageSnapshot(renewalAge)
	wantAssets(count)
	if len(s.renewalWanted) != 1 {
		t.Error("no renewal was asked for")
	}
	if err := s.renewCachedSnapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantAssets(count + 1)

	addServers(cacheMinAssets+1, 1)
	ageSnapshot(maxSnapshotAge)
	wantAssets(count + 2)
}

func TestASiteWithoutASourceHasNoThreatScore(t *testing.T) {
	for _, isAttacked := range []bool{false, true} {
		s := newSite(t, county)
		s.cfg.ListUnwatched = func() ([]identity.Site, error) { return []identity.Site{county}, nil }
		if isAttacked {
			s.alert("1", "10.1.5.6", "203.0.113.9", correlate.Control)
		}
		threat := vulnmgmttest.Must(s.Overview(t.Context(), "")).Parts[0]
		if hasScore := threat.Score != nil; threat.Name != "threat" || hasScore != isAttacked {
			t.Errorf("attacked: %t: got %+v, want a score only if alerts show that the site is watched", isAttacked, threat)
		}
	}
}
