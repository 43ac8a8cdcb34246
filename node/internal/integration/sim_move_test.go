package integration

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
)

// delta is a province with two cities, and a county that has enrolled at the first.
type delta struct {
	*sim
	province, home, other, county *simNode

	recovery string // of the province
}

func newDelta(s *sim) *delta {
	d := &delta{sim: s}
	d.province, d.recovery = s.root("440000")
	d.home, d.other = d.province.child("440100"), d.province.child("440300")
	d.county = d.home.child("440106")
	for _, site := range []string{"440100", "440300", "440106"} {
		d.province.shows(site, "heard", func(s api.TopologySite) bool { return s.IsReachable() && s.Version != "" })
	}
	return d
}

func moveTo(city *simNode) topology.Order {
	return topology.Order{Verb: topology.Move, Site: "440106", To: city.node.Site}
}

func (d *delta) order(o topology.Order) {
	d.t.Helper()
	d.until("the order to be taken", func() error {
		_, err := d.province.node.tree.Planner.ApplyOrder(d.t.Context(), o)
		return err
	})
}

func (d *delta) chartVersion() uint64 { return sure(d.province.node.tree.Planner.Document()).Version }

// shows waits until the tree at n says something of a site.
func (n *simNode) shows(site, what string, is func(api.TopologySite) bool) (s api.TopologySite) {
	n.s.t.Helper()
	n.s.until(site+" "+what, func() error {
		if s = sure(n.node.tree.View()).Find(site); !is(s) {
			return fmt.Errorf("%+v, %+v", s, s.Place)
		}
		return nil
	})
	return s
}

func (d *delta) below(city *simNode) {
	d.t.Helper()
	d.province.shows("440106", "settled below "+city.cfg.Site, func(s api.TopologySite) bool {
		return s.IsReachable() && s.Parent == city.cfg.Site && s.Role == topology.Parent && s.Place.NotMoving()
	})
}

// delivers has the county detect, and waits until the nodes hold all that it ever did, once.
func (d *delta) delivers(nodes ...*simNode) {
	d.t.Helper()
	d.county.detect(8)
	for _, n := range nodes {
		d.until("the county's alerts", func() error { return n.holds("440106") })
	}
}

func (d *delta) cut(a, b *simNode, cut bool) { d.net.SetCut(a.cfg.Listen, b.cfg.Listen, cut) }

// command has n issue indicators, and waits for the county's word that they are in force.
func (d *delta) command(n *simNode, name, body string, targets ...string) {
	d.t.Helper()
	sure(n.node.policy.Issue(d.t.Context(), api.PolicyRequest{
		Kind:    "indicators",
		Name:    name,
		Body:    []byte(body),
		Targets: targets,
	}))
	d.until(name+" in force at the county", func() error {
		st := sure(n.node.policy.PolicyStatus(d.t.Context(), "", "indicators", name))
		if !slices.ContainsFunc(st.Nodes, func(s api.PolicyState) bool {
			return s.Site == "440106" && s.State == "applied"
		}) {
			return fmt.Errorf("%+v", st.Nodes)
		}
		return nil
	})
}

func (d *delta) answers(n *simNode, scope string) {
	d.t.Helper()
	d.until("the county's answer at "+n.cfg.Site, func() error {
		r, err := n.node.search().Query(d.t.Context(), api.QueryRequest{
			Expr:     "*",
			Scope:    scope,
			Limit:    1000,
			Deadline: time.Second,
		})
		if err == nil && (!r.Complete || len(r.Rows) != len(d.expect["440106"])) {
			err = fmt.Errorf("%d rows of %+v", len(r.Rows), r.Sites)
		}
		return err
	})
}

func (d *delta) notes(n *simNode, id triage.ID, verb triage.Verb) {
	d.pass(time.Second)
	sure(n.node.triage().Service.Decide(d.t.Context(), n.node.triage().Service.Caller(d.t.Context()), triage.Decision{
		Verb:   verb,
		Groups: []triage.ID{id},
		Text:   "because",
	}))
}

// agreeOn waits until the nodes know by which sites a group was acted on.
func (d *delta) agreeOn(id triage.ID, want string, nodes ...*simNode) {
	d.t.Helper()
	for _, n := range nodes {
		d.until("the acts at "+n.cfg.Site, func() error {
			g, err := n.node.triage().Service.Open(d.t.Context(), string(id))
			var by []string
			for _, a := range g.Acts {
				by = append(by, a.By.Site.String())
			}
			if strings.Join(by, " ") != want {
				return errors.Join(err, fmt.Errorf("by %v", by))
			}
			return nil
		})
	}
}

func (d *delta) refused(err error, words string) {
	d.t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		d.t.Errorf("want a refusal with %q, have %v", words, err)
	}
}

func TestAMovedCountyWorksThroughItsNewCity(t *testing.T) {
	bubble(t, func(s *sim) {
		d, ctx := newDelta(s), s.t.Context()
		d.delivers(d.province)
		ids, _ := d.county.courses()
		incident := d.county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"})
		d.home.awaitCase(incident)
		d.notes(d.home, ids["1"], triage.Note)
		d.notes(d.province, ids["1"], triage.Note)
		d.command(d.home, "old", "ip 192.0.2.1\n")

		_, err := d.other.node.tree.Planner.ApplyOrder(ctx, moveTo(d.other))
		d.refused(err, "the topmost site")
		grab := &topology.Document{
			Version: 9,
			Top:     "440000",
			Places:  map[identity.Site]topology.Place{"440106": {Parent: "440300"}},
		}
		d.refused(d.county.node.tree.Register.CommitTopology(ctx,
			sure(register.SignTopology(grab, d.other.node.Signer()))),
			"not by the topmost site")
		invite := api.InviteRequest{Purpose: "site", Site: "440106", TTL: time.Hour}
		_, err = d.province.node.tree.Invite(ctx, invite)
		d.refused(err, "at work below 440100")

		d.other.off()
		d.other.cfg.Adopt = false
		d.other.on()
		s.pass(10 * time.Second)
		_, err = d.province.node.tree.Planner.ApplyOrder(ctx, moveTo(d.other))
		d.refused(err, "440300 refuses 440106")
		d.other.off()
		d.other.cfg.Adopt = true
		d.other.on()

		d.cut(d.county, d.other, true)
		d.order(moveTo(d.other))
		d.province.shows("440106", "to say why it stays", func(s api.TopologySite) bool { return s.MoveError != "" })
		d.delivers(d.home, d.province)
		d.cut(d.county, d.other, false)
		d.below(d.other)

		d.delivers(d.other, d.province)
		d.county.enterCase(incident, "verified", "level", "III")
		d.other.awaitCase(incident, "report.call-party running")
		d.province.awaitCase(incident, "report.call-party running")
		d.notes(d.other, ids["1"], triage.Note)
		d.notes(d.county, ids["1"], triage.Take)
		d.agreeOn(ids["1"], "440100 440000 440300 440106", d.county, d.other, d.province)
		d.answers(d.other, "440106")
		d.answers(d.province, "440300")
		d.command(d.other, "new", "ip 192.0.2.2\n")
		d.command(d.province, "by-city", "ip 192.0.2.3\n", "440300")
		d.until("the old city's indicator to be out of force", func() error {
			if have := d.county.node.detection.Status().Indicators; have != 2 {
				return fmt.Errorf("%d are in force", have)
			}
			return nil
		})
		if old := sure(d.county.node.policy.PolicyStatus(ctx, "", "indicators",
			"old")).Policy.States; old["ended"] != 1 {
			s.t.Errorf("the county lists the policy of its old city as %v, want ended", old)
		}
		_, err = d.home.node.tree.Invite(ctx, invite)
		d.refused(err, "belongs below 440300")

		d.order(topology.Order{Verb: topology.Drain, Site: "440100"})
		d.order(topology.Order{Verb: topology.Retire, Site: "440100"})
		d.province.shows("440100", "gone", func(s api.TopologySite) bool { return s.Site == "" })
		d.home.off()

		// Its certificates no longer depend on the city of its code: not for a new root, and not after a fire.
		line := sure(d.province.node.tree.Keys.RenewRoot(ctx))
		s.arrives(line[0], 2, d.other, d.county)
		d.county.off()
		sure(d.other.node.tree.Decide(ctx, "440106", "revoked", "burnt"))
		d.county = d.other.child("440106")
		d.county.ready()
		d.delivers(d.other, d.province)
	})
}

// TestAMoveOutlivesKillsAndCuts moves a county to and fro; each time another party fails at another moment.
// FENGSUI_MOVES plays more rounds.
func TestAMoveOutlivesKillsAndCuts(t *testing.T) {
	rounds, _ := number(t, "FENGSUI_MOVES")
	bubble(t, func(s *sim) {
		d := newDelta(s)
		s.net.Impair(0.02, 100*time.Millisecond)
		from, to := d.home, d.other
		hosts := newOutbreak(s, 1, &hostTally{})
		for round := range max(rounds, 4) {
			d.county.detect(8)
			hosts.infectHost(d.county)
			d.order(moveTo(to))
			s.pass(time.Duration(s.rng.Int64N(int64(5 * time.Second))))
			victim, city, end := []*simNode{from, d.county, to, d.province}[round%4],
				[]*simNode{from, to}[s.rng.IntN(2)], []*simNode{d.county, d.province}[s.rng.IntN(2)]
			d.cut(city, end, true)
			d.county.detect(8)
			hosts.infectHost(d.county)
			hosts.decideOnHost(d.province)
			hosts.decideOnHost(d.county)
			victim.crash()
			s.pass(time.Duration(s.rng.Int64N(int64(12 * time.Second))))
			victim.on()
			d.county.detect(8)
			s.pass(2 * time.Second)
			d.cut(city, end, false)
			d.below(to)
			d.delivers(to, d.province)
			hosts.check()
			hosts.decideOnHost(to)
			from, to = to, from
		}
		for _, n := range s.nodes[1:] {
			n.shows(n.cfg.Site, "to owe nothing", func(s api.TopologySite) bool { return s.Backlog == 0 })
		}
		d.delivers(from, d.province)
		hosts.check()
	})
}

func TestACityThatIsGoneAndAProvinceThatForgot(t *testing.T) {
	bubble(t, func(s *sim) {
		d, ctx := newDelta(s), s.t.Context()
		copies := filepath.Join(s.dir, "copies")
		sure(d.province.node.backups().Backup(ctx, api.BackupRequest{To: copies}))
		d.cut(d.home, d.province, true)
		d.delivers(d.home)

		d.order(topology.Order{Verb: topology.Drain, Site: "440100", To: "440300", Force: true})
		d.cut(d.county, d.other, true)
		sure(d.county.node.tree.Planner.Import(ctx, sure(d.province.node.tree.Planner.Export())))
		s.pass(time.Second)
		d.cut(d.home, d.province, false)
		d.until("the old city to be refused", func() error {
			if d.home.node.tree.Up.Uploads().Refused == 0 {
				return errors.New("nothing waits")
			}
			return nil
		})
		if have := sure(d.province.alerts("440106")); len(have) > 0 {
			s.t.Errorf("the old city has spoken for the county: %v", have)
		}
		d.home.crash()
		d.cut(d.county, d.other, false)
		d.delivers(d.other, d.province)

		d.province.off()
		anew := s.machine("440000", "n2")
		anew.cfg.Listen = d.province.cfg.Listen
		sure(node.Restore(ctx, anew.cfg, node.RestoreOptions{
			From:     copies,
			Key:      d.recovery,
			Logger:   s.log,
			Progress: func(string) {},
		}))
		d.cut(d.other, anew, true) // until it has drawn its new root
		anew.on()
		s.pass(5 * time.Second)
		d.cut(d.other, anew, false)
		d.province = anew
		anew.shows("440300", "ahead", func(s api.TopologySite) bool { return s.TopologyVersion > 0 })
		d.refused(anew.node.tree.Planner.Check(), "topology import")
		sure(anew.node.tree.Planner.Import(ctx, sure(d.other.node.tree.Planner.Export())))
		d.below(d.other)
		d.delivers(d.province)
	})
}

// within prints how long something took on the simulation's clock, which no load on the machine stretches.
func (s *sim) within(limit time.Duration, what string, began time.Time) {
	s.t.Helper()
	took := time.Since(began)
	if s.t.Logf("%s: %.1f s", what, took.Seconds()); took >= limit {
		s.t.Errorf("want less than %v", limit)
	}
}

func TestADarkCityIsSkipped(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		s.net.Impair(0, 10*time.Millisecond)
		began := time.Now()
		d.cut(d.county, d.home, true)
		d.province.shows("440106", "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		s.within(10*time.Second, "county cut → shown offline at the province", began)
		d.cut(d.county, d.home, false)

		d.order(topology.Order{Verb: topology.BackUp, Site: "440100", Children: true, To: "440300", Direct: true})
		d.province.shows("440106", "to know", func(s api.TopologySite) bool { return s.TopologyVersion == d.chartVersion() })
		d.delivers(d.province)
		ids, _ := d.county.courses()

		began = time.Now()
		d.cut(d.home, d.province, true)
		city := d.province.shows("440100", "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		s.within(10*time.Second, "line cut → child shown offline", began)
		if c := city.Find("440106"); c.Link != "unknown" || !c.Since.Equal(city.Since) {
			s.t.Errorf("behind the cut: %+v", c)
		}
		d.delivers(d.home) // these go down with the city

		began = time.Now()
		d.home.crash()
		d.delivers(d.province)
		s.within(15*time.Second, "city dark → records at the province through the backup parent", began)
		thief := sure(identity.NewRequest(d.other.node.Cred.SiteKey(), "440106", ""))
		conn, answer := wire.NewConn(sure(d.other.node.tree.OpenRenewalStream(s.t.Context()))), &wire.RegisterDown{}
		err := errors.Join(conn.Write(&wire.RegisterUp{
			Body: &wire.RegisterUp_Ward{Ward: &wire.WardRequest{Request: thief}},
		}), conn.Read(answer))
		if err != nil || answer.GetEnd().GetCode() != wire.CodeOutOfScope {
			s.t.Errorf("the backup parent asks to be certified as the county: %v, %v", answer, err)
		}
		d.command(d.province, "by-city", "ip 192.0.2.3\n", "440100")
		d.answers(d.province, "440106")
		d.notes(d.province, ids["1"], triage.Note)
		d.agreeOn(ids["1"], "440000", d.county)

		count := func(n *simNode, class wire.Class) (records int) {
			for _, e := range sure(n.node.Entries(class)) {
				records += e.Records
			}
			return records
		}
		began, lesser := time.Now(), count(d.province, wire.ClassAlert)
		d.other.crash()
		d.county.detect(20)
		incident := d.county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "ransomware"})
		d.county.enterCase(incident, "verified", "level", "II")
		d.county.enterCase(incident, "reported", "via", "phone")
		d.notes(d.county, ids["1"], triage.Take)
		d.agreeOn(ids["1"], "440000 440106", d.province)
		d.province.awaitCase(incident, "report.call-party on time")
		s.within(20*time.Second, "backup parent dark too → a report of level II at the province directly", began)
		d.province.shows("440106", "direct", func(s api.TopologySite) bool {
			return s.Role == topology.Direct && count(d.province, wire.ClassAlarm) == count(d.county, wire.ClassAlarm)
		})
		if s.pass(2 * time.Second); count(d.province, wire.ClassAlert) != lesser ||
			count(d.county, wire.ClassAlert) == lesser {
			s.t.Error("lesser alerts are to wait for a city")
		}

		d.cut(d.home, d.province, false)
		d.home.on()
		d.other.on()
		d.below(d.home)
		d.delivers(d.home, d.province)
		d.agreeOn(ids["1"], "440000 440106", d.home)
		d.home.awaitCase(incident, "report.call-party on time")

		sure(d.home.node.tree.Decide(s.t.Context(), "440106", "revoked", "stolen"))
		s.pass(25 * time.Second)
		d.county.detect(8)
		if s.pass(5 * time.Second); count(d.province, wire.ClassAlarm) == count(d.county, wire.ClassAlarm) {
			s.t.Error("a county that its city has revoked gets in elsewhere")
		}
	})
}

// TestRecordsFlowSoonAfterALeaderIsLost kills the leader of a city, which holds the line upward. Raft draws its own
// timeouts, so times are printed, not judged.
func TestRecordsFlowSoonAfterALeaderIsLost(t *testing.T) {
	rounds, _ := number(t, "FENGSUI_MOVES")
	bubble(t, func(s *sim) {
		d := &delta{sim: s, province: s.add("440000", "n1", "")}
		first := d.province.child("440100")
		city := []*simNode{first, first.peer("n2"), first.peer("n3")}
		s.until("three voters", func() error { return first.has(3) })
		d.county = first.child("440106")
		s.net.Impair(0, 5*time.Millisecond)
		var times []time.Duration
		for range max(rounds, 1) {
			s.pass(8*time.Second + time.Duration(s.rng.Int64N(int64(time.Second))))
			d.delivers(d.province)
			leader := first
			for _, n := range city {
				if n.node.Cluster.IsLeader() {
					leader = n
				}
			}
			began := time.Now()
			leader.silence()
			d.delivers(d.province)
			times = append(times, time.Since(began))
			leader.crash()
			leader.on()
		}
		slices.Sort(times)
		s.t.Logf("leader lost → records flowing: median %v of %v", times[len(times)/2], times)
	})
}

func TestAProbeOfADepartment(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		probe := s.enrol("44010001",
			"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "44010001", Approve: true}), "")
		probe.cfg.Probe = true
		probe.on()
		probe.detect(3)
		s.settled()
		city.shows("44010001", "as a probe", func(s api.TopologySite) bool { return s.Probe && s.ClockOffset != nil })
		if _, err := probe.node.tree.Invite(s.t.Context(),
			api.InviteRequest{Purpose: "node", TTL: time.Hour}); api.CodeOf(err) != api.CodeRefused {
			s.t.Errorf("a probe invites: %v", err)
		}
	})
}
