package integration

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"fengsui/federation/topology"
	"fengsui/node/api"
)

// showSite returns what `site show` says of a site. The state is empty if the site is not listed.
func (n *simNode) showSite(code string) (site api.Site) {
	n.s.t.Helper()
	if result := n.runCommand("site show", code+" --json", ""); result.err == nil {
		sure(0, json.Unmarshal([]byte(result.stdout), &site))
	}
	return site
}

func (n *simNode) awaitSiteState(code, want string) {
	n.s.t.Helper()
	n.s.until(fmt.Sprintf("%s to be %s at %s", code, want, n.cfg.Site), func() error {
		if got := n.showSite(code); got.State != want {
			n.s.pass(time.Second)
			return fmt.Errorf("got %+v", got)
		}
		return nil
	})
}

// wantCountyCutOff checks that the province and the parent say `revoked`, and that the county gets in nowhere.
func (d *delta) wantCountyCutOff(parent *simNode) {
	d.t.Helper()
	parent.awaitSiteState("440106", "revoked")
	d.province.awaitSiteState("440106", "revoked")
	d.pass(30 * time.Second)
	if status := d.county.node.tree.ParentStatus(); status.Connected {
		d.t.Errorf("the revoked county is connected to %s", status.Site)
	}
	if got := d.province.showSite("440106"); got.State != "revoked" || got.WaitingFor != nil {
		d.t.Errorf("the province shows %+v, want it revoked", got)
	}
}

// revokeWhileCityIsOff leaves the city switched off, and the county on whatever other route it has.
func (d *delta) revokeWhileCityIsOff() {
	d.t.Helper()
	d.home.off()
	d.province.shows("440100", "offline", func(s api.TopologySite) bool { return !s.IsReachable() })
	d.pass(20 * time.Second)
	result := d.province.runCommand("site revoke", "440106 --reason stolen", "")
	if result.err == nil {
		d.t.Errorf("site revoke succeeded although the city is off: %s", result)
	}
	healthWants(d.t, "site revoke", result, "revoking", "waiting for 440100, which is offline")
}

func TestARevokedCountysIndicatorsEndAtTheProvince(t *testing.T) {
	const value = "45.77.31.45"
	bubble(t, func(s *sim) {
		d := newDelta(s)
		sure(0, d.county.intelShare(value))
		for _, revoker := range []*simNode{d.home, d.province} {
			d.province.intelAwait("440106 " + value)
			d.province.wantOutput("intel adopt", value)
			d.province.intelKnows(value, "active")

			revoker.wantOutput("site revoke", "440106 --reason stolen", "revoked")
			d.province.intelAwait()
			d.province.intelKnows(value, "")
			d.county.joinParent(d.home)
		}
	})
}

func TestAProvinceRevokesACountyAndTheCityInvitesItAgain(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		for range 2 {
			d.province.wantOutput("site revoke", "440106 --reason stolen", "revoked")
			d.home.wantOutput("site show", "440106", "revoked", "stolen")
			d.wantCountyCutOff(d.home)
			d.province.wantOutput("site revoke", "440106", "revoked")

			d.county.joinParent(d.home)
			d.delivers(d.home, d.province)
			s.pass(time.Minute)
			d.home.awaitSiteState("440106", "approved")
			d.province.awaitSiteState("440106", "")
		}
	})
}

func TestARevocationWaitsForAnOfflineCity(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		d.order(topology.Order{Verb: topology.BackUp, Site: "440106", To: "440300", Direct: true})
		s.pass(10 * time.Second)
		healthWants(s.t, "site revoke at the backup parent", d.other.runCommand("site revoke", "440106", ""),
			"belongs to 440100")
		d.revokeWhileCityIsOff()

		d.province.off()
		d.province.on()
		d.province.ready()
		s.pass(time.Minute)
		d.province.wantOutput("site list", "", "revoking", "waiting for 440100")
		if status := d.county.node.tree.ParentStatus(); status.Connected {
			s.t.Errorf("the county still has a route to %s", status.Site)
		}
		if got := d.other.showSite("440106"); got.State == "revoked" {
			s.t.Errorf("the backup parent shows %+v before the parent has confirmed it", got)
		}
		d.home.on()
		d.wantCountyCutOff(d.home)
	})
}

func TestARevocationOutlastsARestoreOfTheCity(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		backup := d.home.backupNow("")
		d.province.wantOutput("site revoke", "440106", "revoked")
		d.home.backupRestore(backup)
		d.wantCountyCutOff(d.home)
	})
}

func TestARevocationOutlastsARestoreOfTheProvince(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.province.awaitDirectRoute("440106")
		backup := d.province.backupNow(d.recovery)
		d.province.wantOutput("site revoke", "440106", "revoked")
		d.province.backupRestore(backup)
		d.wantCountyCutOff(d.home)
	})
}

func TestACountyCannotEscapeARevocationWithANewKey(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.cut(d.county, d.province, true)
		d.cut(d.home, d.province, true)
		s.pass(15 * time.Second)
		d.province.runCommand("site revoke", "440106", "")
		oldKey := d.home.showSite("440106").Fingerprint
		d.county.backupAndRestore()
		s.until("the county's new key", func() error {
			s.pass(time.Second)
			if d.home.showSite("440106").Fingerprint == oldKey {
				return fmt.Errorf("it still has %s", oldKey)
			}
			return nil
		})
		d.cut(d.home, d.province, false)
		d.wantCountyCutOff(d.home)
	})
}

func TestARevocationFollowsACountyToItsNewParent(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.revokeWhileCityIsOff()
		d.order(topology.Order{Verb: topology.Move, Site: "440106", To: "440300", Force: true})
		d.wantCountyCutOff(d.other)
	})
}

func TestALateOrderSparesACountyThatWasInvitedSince(t *testing.T) {
	bubble(t, func(s *sim) {
		d := newDelta(s)
		d.cut(d.home, d.province, true)
		s.pass(15 * time.Second)
		d.province.runCommand("site revoke", "440106", "")
		s.pass(time.Second)
		d.home.wantOutput("site revoke", "440106", "revoked")
		d.county.joinParent(d.home)
		d.cut(d.home, d.province, false)
		d.province.awaitSiteState("440106", "")
		d.delivers(d.home, d.province)
		d.home.awaitSiteState("440106", "approved")
	})
}
