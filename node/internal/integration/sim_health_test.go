package integration

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

// healthSays waits until a health check of n has a status, and some words in its detail.
func (n *simNode) healthSays(check, want, words string) {
	n.s.t.Helper()
	n.s.until(fmt.Sprintf("%s of %s to be %s with %q", check, n.cfg.Site, want, words), func() error {
		checks := sure(n.node.StatusSource().Health(n.s.t.Context())).Checks
		if !slices.ContainsFunc(checks, func(c api.HealthCheck) bool {
			return c.Name == check && c.Status == want && strings.Contains(c.Detail, words)
		}) {
			n.s.pass(time.Second)
			return fmt.Errorf("%+v", checks)
		}
		return nil
	})
}

func (n *simNode) healthFinding(id string) string {
	findings := sure(n.node.doctor.Service.Diagnose(n.s.t.Context())).Findings
	f := findings[slices.IndexFunc(findings, func(f api.Finding) bool { return f.ID == id })]
	return f.State + ": " + f.Evidence.EN + " → " + f.Advice.EN
}

func healthWants(t *testing.T, what string, got any, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(fmt.Sprint(got), w) {
			t.Errorf("%s lacks %q: %v", what, w, got)
		}
	}
}

// healthFullDisk starts n again with a limit of free space that no disk meets.
func (n *simNode) healthFullDisk() {
	n.off()
	n.listen()
	n.node = sure(open(&n.cfg,
		node.Options{
			Logger:          n.s.log,
			Version:         "test",
			Socket:          n.socket,
			PasswordHashKiB: 64,
			Raft: func(c *cluster.Config) {
				inMemory(c)
				free := sure(durable.FreeSpace(n.cfg.Data))
				c.FreeBytesMin = 2 * free
			},
		}))
	n.node.Start()
}

func TestAStuckCountyIsSeenFromTheProvince(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		s.net.SetMTU(1280)
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		seen := province.shows("440106", "blind", func(s api.TopologySite) bool {
			return s.Health.State == api.SiteBlind
		})
		healthWants(t, "a new county", seen.Health, "no_source", "off")
		province.healthSays("sites", "ok", "blind: 440106")
		healthWants(t, "the doctor", province.healthFinding("sites-blind"), api.Missing, "440106 (no rules; no source)")

		county.healthFullDisk()
		county.healthSays("ledger", "failing", "nearly full") // before any alert waits
		county.detect(7)
		province.healthSays("sites", "degraded", "440106 (read-only: disk full; 7 alerts wait)")
		healthWants(t, "the doctor", city.healthFinding("sites-stuck"), api.Missing, "7 alerts wait")
		sure(province.node.policy.Issue(ctx, api.PolicyRequest{
			Kind: "blocklist",
			Name: "urgent",
			Body: []byte("192.0.2.1\n"),
		}))
		healthWants(t, "policy status", sure(province.node.policy.PolicyStatus(ctx, "", "blocklist", "urgent")).Sites,
			"read-only: disk full; 7 alerts wait")
		city.healthSays(sitehealth.BlockLists, "degraded", "urgent of 440000 is refused: enforcement is off")
		province.healthSays("sites", "degraded", "cannot block: 440100")

		city.healthFullDisk() // it relays from memory
		county.detect(2)
		province.shows("440106", "nine waiting", func(s api.TopologySite) bool { return s.Health.Waiting == 9 })
		for _, n := range []*simNode{city, county} {
			n.off()
			n.on()
		}
		province.shows("440106", "not stuck", func(s api.TopologySite) bool {
			return s.Health.State == api.SiteBlind && s.Health.Waiting == 0
		})
		county.off()
		province.shows("440106", "unknown", func(s api.TopologySite) bool {
			return s.Health.State == api.SiteUnknown && s.Health.Stale
		})
	})
}

func TestASiteWithoutQuorumTellsItsParentAndAdvisesRecovery(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		n1 := city.child("440106")
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n1.has(2) })
		n2.crash()
		n1.healthSays("ledger", "failing", "fengsui node recover")
		n1.detect(3)
		city.healthSays("sites", "degraded", "440106 (read-only: no quorum; 3 alerts wait)")
		healthWants(t, "the link", sure(city.node.tree.Sites(ctx))[0].Link, "offline")
		n1.healthSays("parent", "degraded", "no leader")
		healthWants(t, "the doctor", n1.healthFinding("nodes"), "fengsui node recover")
		_, err := n1.node.tree.RemoveNode(ctx, "n2", "")
		healthWants(t, "a refusal", fmt.Sprintf("%#v", err), "fengsui node recover")
	})
}

// healthCounty makes a county below n whose recovery key is known.
func (n *simNode) healthCounty() (county *simNode, key string) {
	token := n.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})
	county = n.s.machine("440106", "n1")
	county.listen()
	if err := node.Init(n.s.t.Context(), county.cfg, node.InitOptions{
		Token:     token,
		NoBuiltin: true,
		Logger:    n.s.log,
		Recovery:  func(k string) { key = k },
		Socket:    county.socket,
	}); err != nil {
		n.s.t.Fatal(err)
	}
	county.silence()
	county.on()
	county.ready()
	return county, key
}

func (n *simNode) healthRestore(name, from, key string) *simNode {
	n.off()
	anew := n.s.machine(n.cfg.Site, name)
	sure(node.Restore(n.s.t.Context(), anew.cfg, node.RestoreOptions{
		From:     from,
		Key:      key,
		Logger:   n.s.log,
		Progress: func(string) {},
	}))
	anew.on()
	return anew
}

func TestTheCopyAboveAnswersForAnOfflineOrRestoredSite(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		county, key := city.healthCounty()
		city.detect(2)
		county.detect(5)
		s.settled()
		copies := filepath.Join(s.dir, "copies")
		sure(county.node.backups().Backup(ctx, api.BackupRequest{To: copies}))
		county.detect(4)
		s.settled()
		ask := func(r api.QueryRequest) (api.QueryResult, error) {
			r.Expr, r.Scope, r.Deadline, r.Limit = "*", cmp.Or(r.Scope, "subtree"), time.Second, cmp.Or(r.Limit, 100)
			return city.node.search().Query(ctx, r)
		}
		answers := func(want string) {
			t.Helper()
			s.until(want, func() error {
				r, err := ask(api.QueryRequest{})
				if err != nil {
					return err
				}
				steps, top := sure(ask(api.QueryRequest{Step: 24 * time.Hour})).Steps,
					sure(ask(api.QueryRequest{Top: "event.kind"})).Top
				var byValue uint64
				for _, v := range top {
					byValue += v.Count
				}
				s.pass(time.Second)
				return sameText([]any{
					r.Complete, r.Sites[1].Status, r.Sites[1].CopyRows, r.Matched, len(r.Rows), steps[0].Count, byValue,
				}, want, nil)
			})
		}
		answers("[true answered 0 11 11 11 11]")
		county.off()
		answers("[false offline 9 11 11 11 11]")
		if _, err := ask(api.QueryRequest{Strict: true}); api.CodeOf(err) != api.CodeIncomplete {
			t.Errorf("strict, with a site offline: %v", err)
		}

		county = county.healthRestore("n2", copies, key)
		county.detect(3)
		answers("[true answered 4 14 14 14 14]")
		sure(ask(api.QueryRequest{Strict: true}))
		ids := map[string]bool{}
		for r, more := (api.QueryRequest{Scope: "440106!", Limit: 5}), true; more; more = r.After != "" {
			page := sure(ask(r))
			for _, a := range page.Rows {
				ids[a.ID] = true
			}
			r.After = page.Next
		}
		if len(ids) != 12 {
			t.Errorf("pages of the restored site hold %d of 12 alerts", len(ids))
		}

		// The restore has replaced the site's key, so the same backup is now refused.
		s.pass(20 * time.Second)
		county.healthSays(sitehealth.Keys, "ok", "")
		county = county.healthRestore("n3", copies, key)
		county.healthSays("parent", "degraded", "fengsui node init --invite")
		healthWants(t, "the doctor", county.healthFinding("links"), "refuses this site's key",
			"fengsui site revoke 440106")
		city.healthSays("sites", "degraded", "440106 (connects with a replaced key)")
		if site := sure(city.node.tree.Sites(ctx))[0]; !site.KeyRefused {
			t.Errorf("the city lists %+v", site)
		}
	})
}

func TestARestoredSiteWithdrawsAPolicyThatItHasForgotten(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx := s.t.Context()
		province, key := s.root("440000")
		city := province.child("440100")
		copies := filepath.Join(s.dir, "copies")
		sure(province.node.backups().Backup(ctx, api.BackupRequest{To: copies}))
		sure(province.node.policy.Issue(ctx, api.PolicyRequest{
			Kind: "indicators",
			Name: "late",
			Body: []byte("ip 192.0.2.1\n"),
		}))
		holds := func(want string) {
			s.until(want+" indicators", func() error {
				return sameText(city.node.detection.Status().Indicators, want, nil)
			})
		}
		holds("1")
		province.off()
		anew := s.machine("440000", "n2")
		anew.cfg.Listen = province.cfg.Listen
		sure(node.Restore(ctx, anew.cfg, node.RestoreOptions{
			From:     copies,
			Key:      key,
			Logger:   s.log,
			Progress: func(string) {},
		}))
		anew.on()
		s.until("the withdrawal", func() error {
			_, err := anew.node.policy.Rollouts().Act(ctx, "withdraw", "indicators", "late", api.PolicyAction{})
			return err
		})
		holds("0")
	})
}

// With enforcement off, the check of block lists is degraded exactly while something is to be blocked.
func TestTimedBlocksEndAtACountyThatIsCutOff(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		a := &alert.Alert{
			ID: [16]byte{1}, Time: time.Now(), Detector: "signature", SID: 1, Msg: "attack", Severity: 1,
			Src: netip.MustParseAddrPort("203.0.113.9:4000"), Dst: netip.MustParseAddrPort("10.1.0.8:80"),
		}
		class, record, err := alertrecord.Encode(a, county.node.Site, "n1", time.Now())
		if err != nil || !county.node.Intake.Offer(ingest.Record{Class: class, Record: record}) {
			t.Fatal(err)
		}
		desk := city.node.triage().Service
		s.until("the block", func() error {
			list := sure(desk.List(ctx, desk.Caller(ctx), triage.Filter{Limit: 1}))
			if len(list.Groups) == 0 {
				return errors.New("no group yet")
			}
			out, err := desk.Decide(ctx, desk.Caller(ctx), triage.Decision{
				Verb:    triage.Block,
				Groups:  []triage.ID{list.Groups[0].ID},
				Hours:   1,
				Address: "203.0.113.9",
			})
			return sameText(out.Refused, "[]", err)
		})
		end := time.Now().Add(time.Hour)
		county.healthSays(sitehealth.BlockLists, "degraded", "triage-440106 of 440100")

		sure(city.node.policy.Issue(ctx, api.PolicyRequest{
			Kind:  "indicators",
			Name:  "timed",
			Body:  []byte("ip 192.0.2.1\n"),
			Terms: api.PolicyTerms{Until: time.Now().Add(30 * time.Second)},
		}))
		states := func(want string) {
			s.until(want, func() error {
				sites := sure(city.node.policy.PolicyStatus(ctx, "", "indicators", "timed")).Sites
				return sameText(sites[len(sites)-1].State, want, nil)
			})
		}
		states("applied")
		county.off()
		states("unknown")
		city.off()

		s.pass(time.Until(end) - 20*time.Second)
		county.on()
		county.healthSays(sitehealth.BlockLists, "degraded", "triage-440106")
		county.healthSays(sitehealth.BlockLists, "ok", "")
		if late := time.Since(end); late.Abs() > 3*time.Second {
			t.Errorf("the block ended %v after its time", late)
		}
		county.off()
		county.on()
		began := time.Now()
		if county.healthSays(sitehealth.BlockLists, "ok", ""); time.Since(began) > 0 {
			t.Error("a restart put the block back")
		}
	})
}

func TestAProvinceWithAFullDiskSeesACountyGoOffline(t *testing.T) {
	bubble(t, func(s *sim) {
		province, _ := s.root("440000")
		county := province.child("440100").child("440106")
		province.shows("440106", "online", api.TopologySite.IsReachable)
		province.isDiskFull.Store(true)
		s.pass(time.Minute)
		county.off()
		province.shows("440106", "offline", func(site api.TopologySite) bool { return site.Link == "offline" })
		county.on()
		province.shows("440106", "online again", api.TopologySite.IsReachable)
	})
}

func TestAFollowerShowsNoOldReportWhileItsLeaderCannotCommit(t *testing.T) {
	bubble(t, func(s *sim) {
		leader, _ := s.root("440000")
		followers := []*simNode{leader.peer("n2"), leader.peer("n3")}
		county := leader.child("440100").child("440106")
		for _, n := range followers {
			n.shows("440106", "with its health", func(site api.TopologySite) bool { return site.Health.Reported })
		}
		leader.isDiskFull.Store(true)
		s.pass(time.Minute)
		county.off()
		for _, n := range followers {
			n.shows("440106", "not as online", func(site api.TopologySite) bool { return !site.IsReachable() })
		}
	})
}

func TestASiteWhoseLeadersNeverCommitShowsNoOldReport(t *testing.T) {
	bubble(t, func(s *sim) {
		first, _ := s.root("440000")
		second, third := first.peer("n2"), first.peer("n3")
		county := first.child("440100").child("440106")
		second.shows("440106", "online", api.TopologySite.IsReachable)
		third.off()
		setCut := func(isCut bool) { s.net.SetCut(first.cfg.Listen, second.cfg.Listen, isCut) }
		setCut(true)
		s.pass(time.Minute)
		county.off()
		s.pass(time.Minute)
		for _, n := range []*simNode{first, second} {
			n.hardware.inject(hardwareFault{writeDelay: 200 * time.Millisecond})
		}
		// The line lasts for an election, but not for the new leader's first entry.
		setCut(false)
		s.until("a leader", func() error {
			return sameText(fmt.Sprint(first.node.Cluster.IsLeader() || second.node.Cluster.IsLeader()), "true", nil)
		})
		setCut(true)
		for range 30 {
			s.pass(100 * time.Millisecond)
			for _, n := range []*simNode{first, second} {
				if site := sure(n.node.tree.View()).Find("440106"); site.IsReachable() {
					s.t.Fatalf("%s shows the stopped county as %s", n.cfg.Node, site.Link)
				}
			}
		}
	})
}
