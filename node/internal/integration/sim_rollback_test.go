package integration

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/cascade/issue"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/threatintel"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/soc/cases"
)

func (n *simNode) issueText(kind, name, text string) {
	n.s.t.Helper()
	n.ready()
	request := api.PolicyRequest{Kind: kind, Name: name, Body: []byte(text), Force: true, Shrink: true}
	if _, err := n.node.policy.Issue(n.s.t.Context(), request); err != nil {
		n.s.t.Fatalf("Issue(%s %s) at %s = %v, want no error", kind, name, n.cfg.Site, err)
	}
}

func (n *simNode) withdrawOwnPolicy(kind, name string) {
	sure(n.node.policy.Rollouts().Act(n.s.t.Context(), "withdraw", kind, name, api.PolicyAction{}))
}

// awaitPolicyText waits until the newest version of a policy has some words, or is "withdrawn".
func (n *simNode) awaitPolicyText(issuer *simNode, kind, name, want string) {
	n.s.t.Helper()
	key := issue.Key{Issuer: identity.Site(issuer.cfg.Site), Kind: kind, Name: name}
	n.s.until(fmt.Sprint(key, " at ", n.cfg.Site), func() error {
		store := n.node.PolicyStore()
		info := sure(store.DocumentInfo(key))
		body, err := store.Body(info.Version(info.Newest().GetVersion()))
		if issue.TermsOf(info.Newest()).Withdrawn {
			body = []byte("withdrawn")
		}
		return sameText(strings.Join(strings.Fields(string(body)), " "), want, err)
	})
}

func (n *simNode) countAlertsSaying(text string) (count int) {
	for _, a := range sure(n.node.records.Reader.Alerts(n.s.t.Context(), api.AlertFilter{Limit: 1000})).Alerts {
		if strings.Contains(a.Msg, text) {
			count++
		}
	}
	return count
}

func (n *simNode) awaitOneAlertSaying(text string) {
	n.s.t.Helper()
	n.s.until("one alert with "+text, func() error { return sameText(n.countAlertsSaying(text), "1", nil) })
}

// waysBack saves the state of a site, and returns the function that returns the site to it.
var waysBack = map[string]func(*simNode) func(){
	"snapshot": func(n *simNode) func() { return n.snapshotSite().putBack },
	"restore": func(n *simNode) func() {
		backup := n.backupNow("")
		return func() { n.backupRestore(backup) }
	},
}

func TestAProvinceThatWentBackKeepsItsLaterDecisions(t *testing.T) {
	for name, save := range waysBack {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				ctx := s.t.Context()
				province := s.add("440000", "n1", "")
				county := province.child("440100").child("440106")
				county.ready()
				province.wantOutput("intel add", "91.200.12.50")
				province.issueText("overrides", "local", "disable 1\n")
				province.issueText("blocklist", "old", "203.0.113.1\n")
				county.intelKnows("91.200.12.50", "active")
				goBack := save(province)

				province.issueText("blocklist", "late", "203.0.113.2\n")
				province.issueText("overrides", "local", "disable 1\ndisable 2\n")
				province.issueText("settings", "base", "evidence off\n")
				province.withdrawOwnPolicy("blocklist", "old")
				province.wantOutput("intel add", "91.200.13.1")
				province.wantOutput("intel remove", "91.200.12.50 --yes")
				sure(0, county.intelShare("91.200.14.1"))
				province.intelAwait("440106 91.200.14.1")
				sure(province.intel().Sharing.Decide(ctx, "91.200.14.1", true, "chen"))
				sure(province.intel().Service.Import(ctx, threatintel.Import{Source: "notice", Content: []byte("91.200.15.1\n")}))
				county.intelKnows("91.200.15.1", "active")
				goBack()

				province.ready()
				sure(province.node.policy.Editor.ChangeOverrides(ctx, api.OverrideRequest{Name: "local", Add: []string{"disable 3"}}))
				province.wantOutput("intel add", "91.200.16.1")
				s.pass(70 * time.Second)
				for _, n := range []*simNode{province, county} {
					for _, value := range []string{"91.200.16.1", "91.200.13.1", "91.200.14.1", "91.200.15.1"} {
						n.intelKnows(value, "active")
					}
					n.intelKnows("91.200.12.50", "")
					n.awaitPolicyText(province, "overrides", "local", "disable 1 disable 2 disable 3")
					n.awaitPolicyText(province, "blocklist", "late", "203.0.113.2")
					n.awaitPolicyText(province, "blocklist", "old", "withdrawn")
					n.awaitPolicyText(province, "settings", "base", "evidence off")
				}
				if name == "snapshot" {
					province.healthSays("restore", "degraded", "went back in time")
					province.awaitOneAlertSaying("440000 went back in time")
				}
			})
		})
	}
}

func TestWhatAnOfflineChildBringsLaterIsMergedOrReported(t *testing.T) {
	for name, save := range waysBack {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				city := s.add("440100", "n1", "")
				county := city.child("440106")
				city.issueText("blocklist", "merged", "203.0.113.1\n203.0.113.2\n")
				city.issueText("blocklist", "ended", "203.0.113.5\n")
				goBack := save(city)
				city.issueText("blocklist", "merged", "203.0.113.1\n203.0.113.3\n")
				city.issueText("blocklist", "ended", "203.0.113.6\n")
				city.issueText("blocklist", "ended", "203.0.113.7\n")
				city.issueText("settings", "base", "evidence off\n")
				city.wantOutput("intel add", "91.200.13.1")
				county.intelKnows("91.200.13.1", "active")
				s.pass(time.Second)
				county.off()
				goBack()

				began := time.Now()
				city.issueText("blocklist", "merged", "203.0.113.1\n203.0.113.2\n203.0.113.4\n")
				s.intelWithin(20*time.Second, "signing without the county", began)
				city.withdrawOwnPolicy("blocklist", "ended")
				city.issueText("settings", "base", "evidence on\n")
				// The catalogue's history no longer reaches back to the lost version.
				for i := range 12 {
					city.wantOutput("intel add", fmt.Sprint("91.200.16.", i+1))
					s.pass(time.Second)
				}
				city.off()
				city.on()
				county.on()
				for _, n := range []*simNode{city, county} {
					n.awaitPolicyText(city, "blocklist", "merged", "203.0.113.1 203.0.113.3 203.0.113.4")
					n.awaitPolicyText(city, "blocklist", "ended", "withdrawn")
					n.awaitPolicyText(city, "settings", "base", "evidence on")
					n.intelKnows("91.200.16.12", "active")
					n.intelKnows("91.200.13.1", "active")
				}
				city.healthSays("restore", "degraded", "settings base: the lost version 1, held by 440106, conflicts")
			})
		})
	}
}

func TestALostRefusedVersionComesBackWithItsPredecessors(t *testing.T) {
	formatRule := func(source string, sid int) string {
		return fmt.Sprintf(`alert tcp %s any -> any any (msg:"x"; content:"abcd"; sid:%d;)`, source, sid)
	}
	for name, save := range waysBack {
		for i, tier := range []string{"city", "county"} {
			t.Run(name+" of the "+tier, func(t *testing.T) {
				bubble(t, func(s *sim) {
					s.add("440100", "n1", "").child("440106")
					n := s.nodes[i]
					n.issueText("ruleset", "replaced", formatRule("any", 1))
					n.issueText("ruleset", "withdrawn", formatRule("any", 2))
					goBack := save(n)
					good, bad := formatRule("any", 3), formatRule("$UNDEFINED", 4)
					n.issueText("ruleset", "replaced", good)
					for range refusedInARow {
						n.issueText("ruleset", "replaced", bad)
					}
					n.withdrawOwnPolicy("ruleset", "withdrawn")
					n.issueText("ruleset", "withdrawn", bad)
					s.pass(30 * time.Second)
					goBack()
					for name, want := range map[string]string{"replaced": good, "withdrawn": valueNone} {
						n.awaitPolicyText(n, "ruleset", name, bad)
						s.until("the rule set that was "+name, func() error {
							return sameText(n.readRunning(&subject{kind: "ruleset", name: name, issuer: n.site()}), want, nil)
						})
					}
				})
			})
		}
	}
}

func TestAPolicyReturnsThroughACityThatWentBackToo(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		ofProvince, ofCity := province.snapshotSite(), city.snapshotSite()
		province.issueText("blocklist", "late", "203.0.113.1\n")
		city.issueText("blocklist", "late", "203.0.113.2\n")
		county.awaitPolicyText(province, "blocklist", "late", "203.0.113.1")
		county.awaitPolicyText(city, "blocklist", "late", "203.0.113.2")
		city.off()
		ofProvince.putBack()
		ofCity.putBack()
		city.on()
		city.awaitPolicyText(province, "blocklist", "late", "203.0.113.1")
		city.awaitPolicyText(city, "blocklist", "late", "203.0.113.2")
	})
}

func TestACountyThatWentBackGetsItsDecisionsFromItsParent(t *testing.T) {
	for name, save := range waysBack {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				ctx := s.t.Context()
				city := s.add("440100", "n1", "")
				county := city.child("440106")
				county.issueText("blocklist", "old", "203.0.113.1\n")
				roles := []user.Role{user.RoleDuty, user.RoleAnalyst}
				chen, _, err := county.node.Users.Add(ctx, user.Profile{Name: "chen"}, roles, time.Time{})
				sure(0, err)
				county.operatorDesk().allowAbove(remotemgmt.AccessChange)
				s.pass(70 * time.Second)
				goBack := save(county)

				county.issueText("blocklist", "late", "203.0.113.2\n")
				county.withdrawOwnPolicy("blocklist", "old")
				county.wantOutput("intel add", "91.200.13.1")
				sure(county.node.Users.Update(ctx, chen.Number, user.Change{Roles: roles[:1]}))
				sure(county.node.Users.Update(ctx, chen.Number, user.Change{DisabledReason: new("dismissed")}))
				county.operatorDesk().allowAbove(remotemgmt.AccessNone)
				county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr("10.1.0.1"), evidence.Conclusive)))
				s.pass(30 * time.Second)
				goBack()

				county.awaitPolicyText(county, "blocklist", "late", "203.0.113.2")
				county.awaitPolicyText(county, "blocklist", "old", "withdrawn")
				county.intelKnows("91.200.13.1", "active")
				s.until("the account, the consent and the host", func() error {
					account := sure(county.node.Users.AccountByName("chen"))
					access, err := remotemgmt.OpenAccess(county.node.Documents()).Get()
					got := fmt.Sprintf("%s, %d role, %s, %d host", account.Stopped, len(account.Roles), access, len(county.listHosts()))
					return sameText(got, "dismissed, 1 role, none, 1 host", err)
				})
				if name == "snapshot" {
					county.healthSays("restore", "degraded", "went back in time")
					city.awaitOutput("topology show", "440106", "went back in time")
					city.awaitOneAlertSaying("440106 went back in time")
				}
			})
		})
	}
}

func TestACountyGetsBackWhatItSentOnTheDirectRoute(t *testing.T) {
	for name, save := range waysBack {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				city := s.add("440000", "n1", "").child("440100")
				county := city.child("440106")
				s.pass(30 * time.Second)
				city.off()
				goBack := save(county)
				county.issueText("blocklist", "late", "203.0.113.2\n")
				s.pass(time.Minute)
				goBack()
				city.on()
				county.awaitPolicyText(county, "blocklist", "late", "203.0.113.2")
			})
		})
	}
}

func TestARestartOrANewAddressIsNeitherARollBackNorAClone(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		for i := range 4 {
			n := []*simNode{city, county}[i%2]
			s.pass(5 * time.Second)
			n.crash()
			if n == county {
				n.cfg.Listen = fmt.Sprintf("10.0.1.%d:7430", i)
			}
			n.on()
			n.ready()
			began := time.Now()
			address := fmt.Sprint("203.0.113.", i+1)
			n.issueText("blocklist", "own", address)
			province.issueText("blocklist", "all", address)
			county.awaitPolicyText(province, "blocklist", "all", address)
			s.intelWithin(3*time.Second, "policies after a restart", began)
		}
		s.pass(30 * time.Second)
		if got := province.countAlertsSaying("two copies") + province.countAlertsSaying("back in time"); got != 0 {
			s.t.Errorf("restarts raised %d alerts, want none", got)
		}
	})
}

func TestOneOfTwoCopiesKeepsTheLink(t *testing.T) {
	for _, isAtOtherNode := range []bool{false, true} {
		t.Run(fmt.Sprint("at another node: ", isAtOtherNode), func(t *testing.T) {
			bubble(t, func(s *sim) {
				city := s.add("440100", "n1", "")
				county := city.child("440111")
				if isAtOtherNode {
					s.net.SetCut(city.peer("n2").cfg.Listen, county.cfg.Listen, true)
				}
				s.pass(10 * time.Second)
				clone := county.snapshotSite().makeClone()
				s.net.SetCut(city.cfg.Listen, clone.cfg.Listen, isAtOtherNode)
				s.pass(10 * time.Second)
				clone.on()
				message := fmt.Sprintf("%s keeps the link, and %s does not", county.cfg.Listen, clone.cfg.Listen)
				city.awaitOneAlertSaying(message)
				clone.healthSays("parent", "degraded", "another running copy")
				before := county.node.tree.Up.State()
				s.pass(90 * time.Second)
				if after := county.node.tree.Up.State(); !after.Connected || !after.Since.Equal(before.Since) {
					s.t.Errorf("the original's link is %+v, want it unbroken since %s", after, before.Since)
				}
				city.awaitOneAlertSaying(message)
				county.off()
				began := time.Now()
				s.until("the remaining copy's link", func() error { return sameText(clone.node.tree.Up.State().Connected, "true", nil) })
				s.intelWithin(15*time.Second, "taking over", began)
			})
		})
	}
}

func TestTwoIncidentsWithOneNumberStayApart(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx := s.t.Context()
		city := s.add("440100", "n1", "")
		county := city.child("440111")
		s.pass(5 * time.Second)
		snapshot := county.snapshotSite()
		open := func(title string) string {
			return county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: title, Text: title})
		}
		number := open("first")
		city.awaitCase(number, "first")
		s.net.SetCut(city.cfg.Listen, county.cfg.Listen, true)
		snapshot.putBack()
		if again := open("second"); again != number {
			s.t.Fatalf("the second incident is %s, want %s again", again, number)
		}
		sure(city.node.cases().Engine.Enter(ctx, onDuty, number, cases.Entry{What: cases.Noted, Text: "on first"}))
		s.lines()
		var rows []cases.Row
		s.until("two incidents at the city", func() error {
			page, err := city.node.cases().Engine.List(ctx, onDuty, cases.Filter{Kind: cases.KindIncident})
			rows = page.Rows
			return sameText(len(rows), "2", err)
		})
		sure(county.node.cases().Engine.Enter(ctx, onDuty, number, cases.Entry{What: cases.Noted, Text: "on second"}))
		for _, n := range []*simNode{city, county} {
			for i, row := range rows {
				view := n.awaitCase(row.Number, row.Title, "on "+row.Title)
				other := rows[1-i].Title
				if slices.ContainsFunc(view.Timeline, func(l cases.Line) bool { return strings.HasSuffix(l.Text, other) }) {
					s.t.Errorf("%s at %s has entries of %q, want only its own", row.Number, n.cfg.Site, other)
				}
			}
		}
		city.awaitCase(number, "first")
	})
}

func TestLostDecisionsComeBackThroughFiles(t *testing.T) {
	for name, save := range waysBack {
		for i, tier := range []string{"city", "county"} {
			t.Run(name+" of the "+tier, func(t *testing.T) {
				bubble(t, func(s *sim) {
					s.firewallCapacity = 10
					city := s.add("440000", "n1", "").childWithFolders("440100")
					link := city.childByFiles("440106", false /* oneWay */, city.joinToken("440106"))
					defer link.stop()
					n := []*simNode{city, link.county}[i]
					n.ready()
					n.wantOutput("enforce method", "machine")
					goBack := save(n)
					// Only the other end of the files learns of the decisions.
					s.nodes[0].off()
					n.issueText("blocklist", "late", "203.0.113.1\n")
					n.wantOutput("intel add", "91.200.13.1")
					n.runCommand("response block", "203.0.113.2 --site all --reason notice", "")
					n.awaitBlocks("203.0.113.1", "203.0.113.2")
					s.pass(10 * time.Second)
					goBack()
					s.nodes[0].on()
					n.intelKnows("91.200.13.1", "active")
					n.awaitOutput("enforce list", "", "203.0.113.2")
					n.awaitPolicyText(n, "blocklist", "late", "203.0.113.1")
					n.awaitBlocks("203.0.113.1", "203.0.113.2")
				})
			})
		}
	}
}

// An epoch is numbered by its second, and a site's first one begins with its first record.
func TestARestoreInTheSecondOfTheFirstRecordIsNoRollBack(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		backup := county.backupNow("")
		s.pass(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
		county.detect(1)
		s.until("the first alert at the city", func() error { return city.holds("440106") })

		county.backupRestore(backup)
		county.ready()
		county.detect(1)
		s.pass(10 * time.Second)
		if err := city.holds("440106"); err != nil {
			s.t.Error(err)
		}
	})
}
