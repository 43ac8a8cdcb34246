package integration

import (
	"encoding/base64"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
	"fengsui/node/site/sitehealth"
)

func TestAFailedIsolationNeedsActionAbove(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		county.firewall.setFault(errors.New("the table is locked"))
		county.wantOutput("triage act", "isolate "+county.findInfectedGroup()+" --confirm "+infectedPC)
		city.awaitOutput("topology actions", "440106", "a block or isolation is not in force")
		city.wantOutput("topology actions", "440106", infectedPC)
	})
}

func TestAStalledBacklogNeedsActionUntilItIsDelivered(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		city.shows("440106", "online", api.TopologySite.IsReachable)
		county.wantOutput("uplink limit", "0.064")
		// These alerts do not compress, and need about nine minutes at that rate.
		random := rand.NewChaCha8([32]byte{})
		noise := make([]byte, 720)
		for range 6000 {
			sure(random.Read(noise))
			title := base64.StdEncoding.EncodeToString(noise)
			county.raiseAlert(&alert.Alert{Time: time.Now(), Detector: "signature", Severity: 4, Msg: title})
		}
		s.pass(4 * time.Minute)
		county.healthSays(sitehealth.Delivery, "ok", "")
		city.awaitOutput("topology actions", "440106", "the backlog is stalled")
		city.wantOutput("topology actions", "440106 --lang zh", "上报积压", "条记录尚未送达上级")

		county.wantOutput("uplink limit", "off")
		s.pass(6 * time.Minute) // long enough for any record that is left to count as stalled
		problems := sure(city.node.tree.View()).Find("440106").Health.Problems
		if slices.ContainsFunc(problems, func(p api.SiteProblem) bool { return p.ID == sitehealth.Delivery }) {
			s.t.Errorf("got %+v after the delivery, want no backlog", problems)
		}
	})
}

func TestAFloodAndTheCountiesOfADeadCityNeedAction(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		s.pass(20 * time.Second)
		for range 10 {
			county.detect(1000)
			s.pass(time.Second)
		}
		province.awaitOutput("topology actions", "", "a flood of alerts (warning); sites: 1\n440106/n1")

		city.off()
		county.off() // otherwise it may reach the province directly
		province.awaitOutput("topology actions", "", "offline (unknown); sites: 2")
		province.wantOutput("topology actions", "", "440106", "cut off, because 440100 cannot be reached")
	})
}
