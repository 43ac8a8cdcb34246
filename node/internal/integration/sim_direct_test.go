package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/topology"
	"fengsui/node/api"
)

func (n *simNode) awaitDirectRoute(county string) {
	n.s.t.Helper()
	n.shows(county, "with a direct route", func(s api.TopologySite) bool {
		return s.Place != nil && s.Place.Direct && s.TopologyVersion == n.node.Lineage.Document().Number()
	})
}

func (n *simNode) awaitNoAction(title string) {
	n.s.t.Helper()
	n.s.until("the end of the action "+title, func() error {
		n.s.pass(time.Second)
		if got := fmt.Sprint(n.runCommand("topology actions", "", "")); strings.Contains(got, title) {
			return fmt.Errorf("got %s", got)
		}
		return nil
	})
}

func TestACountyOutlivesItsCityWithoutPreparation(t *testing.T) {
	bubble(t, func(s *sim) {
		s.firewallCapacity = 10
		d := newDelta(s)
		d.county.wantOutput("enforce method", "machine")
		d.province.awaitDirectRoute("440106")
		if got := sure(d.province.node.tree.Sites(s.t.Context())); len(got) != 2 {
			s.t.Errorf("the province's children are %+v, want the two cities", got)
		}

		d.home.crash()
		d.county.raiseAlert(&alert.Alert{Time: time.Now(), Detector: "signature", Msg: "ransomware", Severity: 1})
		s.until("the alert at the province", func() error { return d.province.holds("440106") })
		d.province.shows("440106", "direct", func(s api.TopologySite) bool { return s.Role == topology.Direct })
		d.province.wantOutput("response block", "203.0.113.9 --site 440106 --reason notice")
		d.county.awaitBlocks("203.0.113.9")
		if got := fmt.Sprint(d.province.runCommand("report stats", "day --json", "")); strings.Contains(got, `"scope":"440106"`) {
			s.t.Errorf("got the county as a region of its own, want it within its city: %s", got)
		}
		d.province.wantOutput("report stats", "day --json", `"scope":"440100"`)

		d.home.on()
		d.below(d.home)
		d.delivers(d.home, d.province)
		d.county.awaitBlocks("203.0.113.9")
	})
}

func TestCountiesWithoutADirectRouteAreOneAction(t *testing.T) {
	const title = "no working direct route"
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.cut(d.county, d.province, true)
		d.home.child("440111")
		d.province.awaitDirectRoute("440111")
		d.order(topology.Order{Verb: topology.BackUp, Site: "440111"})
		d.county.healthSays("direct_route", "ok", "to 440000 fails")
		d.province.awaitOutput("topology actions", "", title+" (warning); sites: 2")
		healthWants(s.t, "the province's doctor", d.province.healthFinding("sites-direct"), "missing", "440106", "440111")
		healthWants(s.t, "the county's doctor", d.county.healthFinding("direct_route"), "missing", "the province's port")

		d.cut(d.county, d.province, false)
		d.order(topology.Order{Verb: topology.BackUp, Site: "440111", Direct: true})
		d.province.awaitNoAction(title)

		d.cut(d.county, d.province, true)
		s.pass(10 * time.Minute)
		d.province.awaitOutput("topology actions", "", title+" (warning); sites: 1")

		d.province.off()
		d.province.cfg.DirectRoutes = false
		d.province.on()
		d.province.shows("440106", "without a route", func(s api.TopologySite) bool { return s.IsReachable() && s.Place == nil })
		d.province.awaitNoAction(title)
	})
}

func TestARevokedCountyLosesItsDirectRouteAndMayEnrolElsewhere(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		sure(d.home.node.tree.Decide(s.t.Context(), "440106", "revoked", "stolen"))
		s.pass(25 * time.Second)
		if got := sure(d.province.node.tree.View()).Find("440106"); got.Site != "" {
			s.t.Errorf("the province shows %+v, want no such site", got)
		}
		d.county.joinParent(d.province)
		d.delivers(d.province)
	})
}

func TestADirectRouteDoesNotHoldBackAnInvitation(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		_, err := d.province.node.tree.Invite(s.t.Context(), api.InviteRequest{Purpose: "site", Site: "440106"})
		d.refused(err, "is at work below 440100")

		d.county.off()
		s.pass(15 * time.Second)
		token := d.province.joinToken("440106")
		s.machine("440106", "n2").joinWants(token, "still on record below 440100")

		sure(d.home.node.tree.Decide(s.t.Context(), "440106", "revoked", "it goes to the province"))
		d.county.joinWants(token, "")
		d.county.on()
		d.delivers(d.province)
	})
}

func TestARestoredProvinceGrantsDirectRoutesAgain(t *testing.T) {
	bubble(t, func(s *sim) {
		province, key := s.root("440000")
		city := province.child("440100")
		backup := province.backupNow(key)
		county := city.child("440106")
		province.awaitDirectRoute("440106")
		city.child("440111")
		province.awaitDirectRoute("440111")

		city.off() // so that it cannot hand the topology back before the province has a new root
		s.net.SetCut(county.cfg.Listen, province.cfg.Listen, true)
		province.backupRestore(backup)
		s.pass(5 * time.Second)
		s.net.SetCut(county.cfg.Listen, province.cfg.Listen, false)
		city.on()
		province.awaitDirectRoute("440106")
		province.healthSays("topology", "ok", "")
		city.crash()
		province.shows("440106", "direct", func(s api.TopologySite) bool { return s.Role == topology.Direct })
	})
}
