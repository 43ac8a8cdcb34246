package prevalence

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
)

var counties = []identity.Site{countyA, countyB, countyC, countyD}

// newIntrudedTree has a dozen hosts in each county. One in county A is compromised, and one in B reached its server last week.
func newIntrudedTree(t *testing.T) *fakeTree {
	tree := newFakeTree(t)
	popular := fact.Key{Kind: fact.Address, Value: "198.51.100.80"}
	for _, site := range counties {
		tree.connectHosts(site, 12, popular.Value, time.Hour)
	}
	tree.connectHosts(countyA, 1, controlServer.Value, time.Minute)
	tree.connectHosts(countyB, 1, controlServer.Value, 7*day)
	tree.convictHost(countyA, controlServer, popular)
	return tree
}

func TestAnOfflineCountyIsSearchedWhenItReturnsEvenAfterARestart(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		tree.connectHosts(countyD, 1, controlServer.Value, day)
		tree.statuses[countyC] = "refused"
		tree.statuses[countyD] = "offline"
		top := tree.openSite(province, false).runFor(1)
		tree.checkLeads("440106 10.0.0.1")
		top.checkPrevalence(controlServer, "hosts 2/24, sites 2/6, named 2, pending [440304], not searched [440303]")

		<-time.After(40 * day)
		top = startSite(t, top.cfg).runFor(1)
		tree.statuses[countyD] = "answered"
		top.runFor(2)
		tree.checkLeads("440106 10.0.0.1", "440304 10.0.0.1")
	})
}

func TestACountyThatHasLostEventsIsNamedAndNotAskedAgain(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		tree.gaps = map[identity.Site][]api.StoreGap{countyB: {{Store: "events", From: time.Now().Add(-day), Until: time.Now()}}}
		top := tree.openSite(province, false).runFor(1)
		tree.checkLeads("440106 10.0.0.1")
		// Only another search could find this host.
		tree.connectHosts(countyB, 2, controlServer.Value, day)
		top.runFor(30)
		top.checkPrevalence(controlServer, "hosts 2/48, sites 2/6, named 2, pending [], not searched []")
		if p, _ := top.Find(controlServer); fmt.Sprint(p.Partial, p.MissingSites) != "[440106] 1" {
			t.Errorf("got %v searched in part and %d missing, want only 440106", p.Partial, p.MissingSites)
		}
	})
}

func TestACountyThatHasNotComputedADigestIsSearchedInPart(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		sha1 := fact.Key{Kind: fact.Digest, Value: "5e3a91c75e3a91c75e3a91c75e3a91c75e3a91c7"}
		md5 := fact.Key{Kind: fact.Digest, Value: sha1.Value[:32]}
		tree.addEvent(countyB, "events", day, "event.dataset", "fileinfo", "file.hash.md5", sha1.Value[1:33])
		tree.convictHost(countyA, sha1, md5)
		top := tree.openSite(province, false).runFor(1)
		for key, want := range map[fact.Key]string{sha1: "[440106] 6", md5: "[] 6"} {
			if p, _ := top.Find(key); fmt.Sprint(p.Partial, p.TotalSites) != want {
				t.Errorf("%s: got %v of %d sites searched in part, want %s", key.Value, p.Partial, p.TotalSites, want)
			}
		}
	})
}

func TestTheTreeIsSearchedOnceAndSitesLearnOnlyTheirOwnHosts(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		tree.statuses[countyD] = "offline"
		county := tree.openSite(countyA, true).runFor(1)
		tree.openSite(province, false).runFor(2)
		county.runFor(70).checkPrevalence(controlServer, "hosts 2/36, sites 2/6, named 1, pending [], not searched []")
		tree.openSite(city, true).runFor(70).checkPrevalence(controlServer, "hosts 2/36, sites 2/6, named 2, pending [], not searched []")
		if got := tree.searches.Load(); got != 4 {
			t.Errorf("got %d queries of a subtree, want one each for the connections and the lookups in traffic and in logs", got)
		}
		for _, a := range tree.acts {
			if a.Case.Home == countyC || a.Case.Home == countyB && strings.Contains(string(a.Body), countyA.String()) {
				t.Errorf("%s got %s, want nothing about its siblings", a.Case.Home, a.Body)
			}
		}
	})
}

func TestACitySearchesForItselfIfItsParentDoesNot(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		site := tree.openSite(city, true).runFor(59)
		tree.checkLeads()
		site.runFor(2)
		tree.checkLeads("440106 10.0.0.1")
	})
}

func TestNoSiteIsSearchedAgainAndTheResultEndsWithTheVerdict(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		top := tree.openSite(province, false).runFor(1)
		tree.connectHosts(countyB, 2, controlServer.Value, 0)
		tree.connectHosts(countyC, 1, controlServer.Value, 0)
		top.runFor(16)
		tree.hosts[0].State = compromise.FalsePositive
		tree.connectHosts(countyD, 1, controlServer.Value, 0)
		<-time.After(2 * day)
		top.runFor(2)
		tree.checkLeads("440106 10.0.0.1")
		if got := top.cfg.Entries.Len(); got != 0 {
			t.Errorf("got %d stored results, want none", got)
		}
	})
}

func TestCommonAndRareFacts(t *testing.T) {
	for name, c := range map[string]struct {
		hosts        [4]int // that have the fact, in each county
		of           int
		age, watched time.Duration
		wantLeads    int
	}{
		"one host in each county":           {[4]int{1, 1, 1, 1}, 1, day, day, 3},
		"one host four weeks ago":           {[4]int{1, 1}, 12, 28 * day, 29 * day, 1},
		"a few of many":                     {[4]int{3, 5, 2}, 200, day, day, 9},
		"an outbreak":                       {[4]int{12, 20}, 30, time.Hour, 20 * day, 31},
		"new ten days ago, and usual since": {[4]int{12, 20}, 30, 10 * day, 20 * day, 0},
		"a county claims all of its hosts":  {[4]int{1, 1, 300}, 12, day, day, 1},
		"usual in one county":               {[4]int{8}, 12, day, day, 0},
		"usual for weeks":                   {[4]int{12, 20}, 200, 20 * day, 20 * day, 0},
		"a quarter of each county":          {[4]int{3, 3, 3, 3}, 12, day, day, 0},
		"few, but long ago":                 {[4]int{3, 3, 3, 3}, 200, 28 * day, 29 * day, 0},
	} {
		t.Run(name, func(t *testing.T) {
			testenv.RunInBubble(t, func(t *testing.T) {
				tree := newFakeTree(t)
				for i, site := range counties {
					tree.connectHosts(site, c.of, "198.51.100.80", c.watched)
					tree.connectHosts(site, c.hosts[i], controlServer.Value, c.age)
				}
				tree.convictHost(countyA, controlServer)
				p, _ := tree.openSite(province, false).runFor(2).Find(controlServer)
				if len(tree.leads) != c.wantLeads || p.IsCommon != (c.wantLeads == 0) {
					t.Errorf("got %d leads, common: %t; want %d", len(tree.leads), p.IsCommon, c.wantLeads)
				}
			})
		})
	}
}

func TestFloodsUseOnlyTheirOwnShare(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		var files []fact.Key
		for i := range 2000 {
			files = append(files, fact.Key{Kind: fact.File, Value: fmt.Sprintf("/tmp/file%d", i)})
			tree.convictHost(countyC, fact.Key{Kind: fact.Address, Value: fmt.Sprintf("198.18.%d.%d", i/250, 1+i%250)})
		}
		tree.convictHost(countyA, append(files, controlServer)...)
		tree.connectHosts(countyB, 1, controlServer.Value, day)
		top := tree.openSite(province, false).runFor(1)
		tree.checkLeads("440106 10.0.0.1")

		// Replacing its hosts gives a county no new share, and neither does inventing a site below itself.
		tree.hosts = tree.hosts[2000:]
		tree.convictHost(countyC, fact.Key{Kind: fact.Domain, Value: "more.example"})
		tree.convictHost(countyC+"01", fact.Key{Kind: fact.Domain, Value: "below.example"})
		const admitted = maxFactsPerHost + maxDailyFactsPerSite
		if got := top.runFor(2).ListLimits()[0]; got.Used != admitted || got.Lost != 4003-admitted {
			t.Errorf("got %+v, want %d used and %d lost", got, admitted, 4003-admitted)
		}
		if p, _ := top.Find(files[1999]); p.Exclusion != fact.OverBudget {
			t.Errorf("got %+v for the last file, want it over the budget", p)
		}
	})
}

func TestACutAnswerHidesNoRareFact(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		tree.maxRows = 250
		popular := fact.Key{Kind: fact.Address, Value: "198.51.100.80"}
		tree.connectHosts(countyB, 300, popular.Value, day)
		tree.connectHosts(countyB, 1, controlServer.Value, day)
		tree.connectHosts(countyD, 1, controlServer.Value, day)
		tree.convictHost(countyA, popular, controlServer)
		if p, _ := tree.openSite(province, false).runFor(2).Find(popular); !p.IsCommon || !p.IsLowerBound {
			t.Errorf("got %+v, want a common fact with a lower bound", p)
		}
		tree.checkLeads("440106 10.0.0.1", "440304 10.0.0.1")
	})
}

func TestJobsRestUntilAHostChangesOrASearchIsDue(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		top := tree.openSite(province, false)
		changed := make(chan struct{})
		top.cfg.WatchHosts = background.OnSignal(changed)
		var runner background.Runner
		ctx, group := task.WithContext(t.Context())
		defer group.Close()
		group.Go(func() { runner.Run(ctx, top.ListJobs()...) })
		<-time.After(30 * time.Minute)
		for _, job := range runner.Statuses() {
			if job.Passes > 50 {
				t.Errorf("%s: got %d passes in half an hour, want at most 50", job.Name, job.Passes)
			}
		}
		if got := top.findEntry(controlServer).Rounds; got != 1 {
			t.Errorf("got %d searches, want 1", got)
		}
		select {
		case changed <- struct{}{}:
		case <-time.After(2 * passInterval):
			t.Error("got no job that waits for the hosts, want one")
		}
	})
}

func TestTheAddressOfAPublicServiceIsNeverRare(t *testing.T) {
	for seconds, wantLeads := range map[int]int{3: 0, 30: 1} {
		testenv.RunInBubble(t, func(t *testing.T) {
			tree := newIntrudedTree(t)
			tree.hosts[0].Name = "pc1"
			top := tree.openSite(province, false).runFor(seconds)
			tree.hosts[0].Facts[0].IsPublic = true
			if p, _ := top.runFor(20).Find(controlServer); p.Exclusion != fact.SharedService || len(tree.leads) != wantLeads {
				t.Errorf("known after %d s: got %+v and the leads %v, want a shared service and %d", seconds, p, tree.leads, wantLeads)
			}
		})
	}
}

func TestLeadsComeFromTheLastMonthFirstAndThenFromAllThatIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tree := newFakeTree(t)
		tree.convictHost(countyA, controlServer)
		tree.connectHosts(countyB, 1, controlServer.Value, day)
		tree.connectHosts(countyC, 1, controlServer.Value, 45*day)
		tree.connectHosts(countyD, 1, controlServer.Value, 180*day)
		top := tree.openSite(province, false /* hasParent */)
		// Earlier searches have used up all but the part of the budget that is kept for new facts.
		top.batches.AllowN(time.Now(), batchBurst/2)
		top.runFor(1)
		tree.checkLeads("440106 10.0.0.1")
		top.checkPrevalence(controlServer, "hosts 2/2, sites 2/6, named 1, pending [440303 440304], not searched []")

		top.runFor(int(3 * batchInterval / time.Second))
		tree.checkLeads("440106 10.0.0.1", "440303 10.0.0.1", "440304 10.0.0.1")
		if p, _ := top.Find(controlServer); p.MissingSites != 0 {
			t.Errorf("got %d missing sites, want none", p.MissingSites)
		}
		if got := top.batches.Tokens(); got >= batchBurst/2 {
			t.Errorf("got a budget of %.1f batches, want each of three months charged", got)
		}
		searches := tree.searches.Load()
		top.runFor(int(2 * idleInterval / time.Second))
		if got := tree.searches.Load() - searches; got != 0 {
			t.Errorf("got %d queries without a new fact, want none", got)
		}
	})
}
