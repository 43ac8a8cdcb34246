package prevalence

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// logEvent passes a log event to the site's watch, and does not store it.
func (s *testSite) logEvent(pairs ...string) {
	var e event.Event
	e.Reset("test", time.Now())
	e.Class = event.ClassLog
	for pair := range slices.Chunk(pairs, 2) {
		if strings.HasSuffix(pair[0], ".ip") {
			e.Addr(e.Name(pair[0]), netip.MustParseAddr(pair[1]))
		} else {
			e.Str(e.Name(pair[0]), pair[1])
		}
	}
	s.detector.NewJudge(nil).Event(&e)
}

func (s *testSite) logConnection(client string, pairs ...string) {
	s.logEvent(append(pairs, "source.ip", client, "destination.ip", controlServer.Value)...)
}

// readList returns the text of a site's list.
func (tree *fakeTree) readList(issuer identity.Site) string {
	tree.t.Helper()
	if tree.policies[issuer].Version == 0 {
		return ""
	}
	text, err := tree.policies[issuer].ReadText()
	if err != nil {
		tree.t.Fatal(err)
	}
	return text
}

// convictWith lists 10.0.0.1 of county A, with facts that its events have shown just now.
func (tree *fakeTree) convictWith(facts ...fact.Fact) {
	tree.convictHost(countyA)
	for _, f := range facts {
		f.Time = time.Now()
		f.Event.Log = "test"
		tree.hosts[len(tree.hosts)-1].Facts = append(tree.hosts[len(tree.hosts)-1].Facts, f)
	}
}

func TestASiteWatchesWhileItIsOfflineUntilTheHostIsClosed(t *testing.T) {
	for _, state := range []compromise.State{compromise.Cleaned, compromise.FalsePositive} {
		testenv.RunInBubble(t, func(t *testing.T) {
			tree := newIntrudedTree(t)
			top := tree.openSite(province, false).runFor(3)
			if list := tree.readList(province); strings.Count(list, "\n") != 1 || strings.Contains(list, countyA.String()) {
				t.Errorf("got the list %s, want the rare server and no site", list)
			}
			source := tree.openSite(countyA, true).runFor(1)
			source.logConnection("10.0.0.1")
			source.runFor(8)
			county := tree.openSite(countyC, true).runFor(8)
			tree.statuses[countyC] = "offline"
			<-time.After(day)
			county.logConnection("10.0.0.7")
			county.logEvent("source.ip", controlServer.Value, "destination.ip", "10.0.0.80")
			county.runFor(4)
			tree.checkLeads("440106 10.0.0.1", "440303 10.0.0.7")
			tree.statuses[countyC] = "answered"
			top.runFor(1).checkPrevalence(controlServer, "hosts 3/48, sites 3/6, named 3, pending [], not searched []")

			tree.hosts[0].State = state
			top.runFor(2)
			county.runFor(1).logConnection("10.0.0.8")
			county.runFor(4)
			tree.checkLeads("440106 10.0.0.1", "440303 10.0.0.7")
			if got, want := tree.isFalse[controlServer], state == compromise.FalsePositive; got != want {
				t.Errorf("%s: the leads are withdrawn: %t, want %t", state, got, want)
			}
		})
	}
}

func TestASiteLooksBackOnceOverTheTimeBeforeItsWatch(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newIntrudedTree(t)
		tree.openSite(province, false).runFor(3)
		tree.connectHosts(countyC, 1, controlServer.Value, 0)
		<-time.After(3 * day)
		county := tree.openSite(countyC, true).runFor(8)
		tree.checkLeads("440106 10.0.0.1", "440303 10.0.0.1")
		tree.connectHosts(countyC, 2, controlServer.Value, 0)
		startSite(t, county.cfg).runFor(8)
		tree.checkLeads("440106 10.0.0.1", "440303 10.0.0.1")
	})
}

func TestAnOutbreakIsNamedWithAllItsHosts(t *testing.T) {
	for name, c := range map[string]struct {
		role  fact.Role
		hosts int
		age   time.Duration
	}{
		"a pool":                         {fact.MiningPool, 13, time.Minute},
		"a pool since the morning":       {fact.MiningPool, 13, 5 * time.Hour},
		"a controller":                   {fact.Controller, 13, 10 * time.Minute},
		"a server that no alert names":   {"", 13, time.Minute},
		"more hosts than a search names": {fact.MiningPool, 700, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			testenv.RunInBubble(t, func(t *testing.T) {
				tree := newFakeTree(t)
				tree.connectHosts(countyA, 43, "198.51.100.80", c.age)
				tree.connectHosts(countyA, c.hosts, controlServer.Value, c.age)
				tree.convictWith(fact.Fact{Key: controlServer, Role: c.role, Detail: "3333"})
				tree.openSite(province, false).runFor(3)
				p, _ := tree.openSite(countyA, true).runFor(8).Find(controlServer)
				if !p.IsOutbreak || p.IsCommon || len(tree.leads) != c.hosts-1 || !tree.sent[0].IsOutbreak {
					t.Errorf("got %d leads, outbreak: %t, common: %t; want an outbreak with %d", len(tree.leads), p.IsOutbreak, p.IsCommon, c.hosts-1)
				}
			})
		})
	}
}

func TestVisitorsOfAPopularSiteAreNoSuspects(t *testing.T) {
	for name, isOffline := range map[string]bool{"online": false, "offline during the search": true} {
		t.Run(name, func(t *testing.T) {
			testenv.RunInBubble(t, func(t *testing.T) {
				tree := newFakeTree(t)
				tree.connectHosts(countyC, 12, controlServer.Value, 5*day)
				tree.connectHosts(countyC, 12, controlServer.Value, time.Minute)
				tree.convictWith(fact.Fact{Key: controlServer, Role: fact.Controller, Detail: "443"})
				tree.hosts[0].Facts[0].Time = time.Now().Add(-20 * day) // the county may lie
				if isOffline {
					tree.statuses[countyC] = "offline"
				}
				tree.openSite(province, false).runFor(3)
				tree.statuses[countyC] = "answered"
				county := tree.openSite(countyC, true).runFor(1)
				county.logConnection("10.0.0.99")
				county.runFor(8)
				tree.checkLeads()
			})
		})
	}
}

// visit is what a host does at the address of controlServer, as the fields of one or more events.
type visit [][]string

func lookUp(name string) []string {
	answers := `["198.51.100.1","` + controlServer.Value + `"]`
	return []string{"dns.question.name", name, "dns.resolved_ip", answers, "destination.ip", "10.0.0.53"}
}

func connect(port string, pairs ...string) []string {
	return append(pairs, "destination.ip", controlServer.Value, "destination.port", port)
}

func request(name string) []string   { return connect("80", "url.domain", name) }
func handshake(name string) []string { return connect("443", "tls.client.server_name", name) }

func TestASharedAddressIsToldApartByNames(t *testing.T) {
	const evil, school = "sync-b8.top", "www.school.example"
	byName := visit{lookUp(evil), connect("80"), request(evil)}
	for name, c := range map[string]struct {
		victim, other   visit
		port            string
		isLed, isShared bool
	}{
		"another site":                    {byName, visit{lookUp(school), connect("80"), request(school)}, "80", false, true},
		"another Host":                    {byName, visit{connect("80"), request(school)}, "80", false, true},
		"another server name":             {byName, visit{connect("443"), handshake(school)}, "80", false, true},
		"another lookup":                  {byName, visit{lookUp(school), connect("443")}, "80", false, true},
		"only a lookup":                   {byName, visit{lookUp(school)}, "80", false, false},
		"the same name":                   {byName, visit{connect("443"), handshake("SYNC-B8.top")}, "80", true, false},
		"both names":                      {byName, visit{request(school), request(evil)}, "80", true, false},
		"the bare address":                {byName, visit{connect("80"), request(controlServer.Value)}, "80", true, false},
		"no name":                         {byName, visit{connect("4444")}, "80", true, false},
		"a name that was not looked up":   {visit{handshake(evil)}, visit{handshake(evil)}, "443", true, false},
		"another such name":               {visit{handshake(evil)}, visit{request(school)}, "443", false, true},
		"the same forged Host":            {visit{request("www.baidu.com")}, visit{request("www.baidu.com")}, "80", true, false},
		"a pool under a name":             {visit{connect("3333")}, visit{lookUp("pool.example"), connect("3333")}, "3333", true, false},
		"a site beside a bare address":    {visit{request(controlServer.Value)}, visit{lookUp(school), request(school)}, "80", false, true},
		"any Host at a server of no name": {visit{connect("3333")}, visit{request("portal.example")}, "3333", true, false},
	} {
		for _, isLater := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", later: ", isLater), func(t *testing.T) {
				testenv.RunInBubble(t, func(t *testing.T) {
					tree := newFakeTree(t)
					for _, fields := range c.victim {
						tree.addEvent(countyA, logsql.Events, 0, append(slices.Clone(fields), "source.ip", "10.0.0.1")...)
					}
					for _, fields := range c.other {
						if !isLater {
							tree.addEvent(province, logsql.Events, time.Hour, append(slices.Clone(fields), "source.ip", "10.0.0.2")...)
						}
					}
					tree.convictWith(fact.Fact{Key: controlServer, Role: fact.Controller, Detail: c.port})
					top := tree.openSite(province, false).runFor(4)
					for _, fields := range c.other {
						if isLater {
							top.logEvent(append(slices.Clone(fields), "source.ip", "10.0.0.2")...)
						}
					}
					p, _ := top.runFor(8).Find(controlServer)
					if isLed := tree.leads["440000 10.0.0.2"]; isLed != c.isLed || p.IsShared != c.isShared || tree.leads["440103 10.0.0.1"] {
						t.Errorf("got the leads %v, shared: %t; want a lead: %t, shared: %t", tree.leads, p.IsShared, c.isLed, c.isShared)
					}
				})
			})
		}
	}
}

func TestTheWatchFindsNamesAndDigestsButNoResolver(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		tree.convictHost(countyA, fact.Key{Kind: fact.Domain, Value: "bad.example"}, fact.Key{Kind: fact.Digest, Value: testDigest})
		tree.openSite(province, false).runFor(2)
		county := tree.openSite(countyB, true).runFor(1)
		county.logEvent("source.ip", "10.0.0.53", "destination.ip", "198.51.100.53", "dns.question.name", "bad.example")
		county.logEvent("source.ip", "10.0.0.2", "destination.ip", "10.0.0.53", "dns.question.name", "Bad.Example.")
		county.logEvent("source.ip", "10.0.0.3", "destination.ip", "10.0.0.53", "dns.question.name", "other.bad.example")
		county.logEvent("source.ip", "198.51.100.9", "destination.ip", "10.0.0.80", "url.domain", "bad.example")
		county.logEvent("winlog.computer_name", "PC4", "winlog.event_id", "1", "winlog.event_data.Hashes", "MD5="+strings.ToUpper(testDigest))
		county.runFor(4)
		tree.checkLeads("440106 10.0.0.2", "440106 pc4")
	})
}

func TestASiteLearnsNoPathOfItsSibling(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		tree.convictHost(countyA,
			fact.Key{Kind: fact.Document, Value: `C:\Users\zhangwei\Desktop\纪委谈话名单\考察通知2027.docm`},
			fact.Key{Kind: fact.File, Value: `C:\Users\zhangwei\AppData\upd7.exe`},
			fact.Key{Kind: fact.Service, Value: "/home/zhangwei/.config/systemd/user/kswapd1.service"},
			fact.Key{Kind: fact.URL, Value: "http://zhangwei@bad.example/a?user=zhangwei"})
		for _, pairs := range [][]string{
			{"process.command_line", `"C:\Office\WINWORD.EXE" /n "C:\Users\chen\My Downloads\考察通知2027.docm" /o`},
			{"process.executable", `C:\Users\chen\AppData\upd7.exe`},
			{"service.name", "kswapd1"},
			{"url.domain", "bad.example", "url.path", "/a"},
		} {
			tree.addEvent(countyB, logsql.Logs, time.Hour, append(pairs, "winlog.computer_name", "pc2")...)
		}
		tree.openSite(province, false).runFor(3)
		got := map[string]bool{}
		for _, l := range tree.sent {
			got[l.Fact.Value] = true
			if !slices.ContainsFunc(tree.hosts[0].Facts, func(f fact.Fact) bool { return f.Generalize() == l.Cause() }) {
				t.Errorf("got the cause %v, want a fact of the source", l.Cause())
			}
		}
		want := []string{`C:\Users\chen\AppData\upd7.exe`, `C:\Users\chen\My Downloads\考察通知2027.docm`, "http://bad.example/a", "kswapd1"}
		if values := slices.Sorted(maps.Keys(got)); !slices.Equal(values, want) {
			t.Errorf("got leads for %q, want %q", values, want)
		}
		received := tree.readList(province)
		for _, a := range tree.acts {
			if a.Case.Home == countyB {
				received += string(a.Body)
			}
		}
		if strings.Contains(received, "zhangwei") {
			t.Errorf("%s got %s, want no name of its sibling's user", countyB, received)
		}
	})
}

func TestInventedFactsFillOnlyTheirShareOfTheWatch(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		for i := range 600 {
			tree.convictHost(countyC, fact.Key{Kind: fact.Address, Value: fmt.Sprintf("198.18.%d.%d", i/250, 1+i%250)})
		}
		tree.convictHost(countyA, controlServer)
		tree.openSite(province, false).runFor(8)
		list := tree.readList(province)
		if got := strings.Count(list, "\n"); got != maxDailyFactsPerSite+1 || !strings.Contains(list, controlServer.Value) {
			t.Errorf("got %d facts, want %d of the one county and the server of the other", got, maxDailyFactsPerSite)
		}
		county := tree.openSite(countyB, true).runFor(1)
		for i := range maxHitsPerFact + 1 {
			county.logEvent("source.ip", fmt.Sprintf("10.1.%d.%d", i/250, 1+i%250), "destination.ip", "198.18.0.1")
		}
		county.logConnection("10.0.0.7")
		county.runFor(4)
		shares := map[string]bool{}
		for _, l := range tree.sent {
			shares[l.Share] = true
		}
		if lost := county.ListLimits()[1].Lost; !tree.leads["440106 10.0.0.7"] || lost != 1 || len(shares) != 2 {
			t.Errorf("got %d lost hits and leads of %d shares, want one lost, and the lead for the server in its own share", lost, len(shares))
		}
	})
}
