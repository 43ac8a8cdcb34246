package integration

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/infra/lifecycle"
)

func TestRepeatsOfThePartsThatStopLastAreCounted(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.enrol("440106", "n1", "", "")
		n.cfg.FoldWindow = time.Hour
		const linkage = 240 // its place in the order: it stops after capture
		n.on(lifecycle.Service{Name: "late", Order: linkage, Budget: time.Second, Close: func() error {
			for range 3 {
				n.node.Alerts.Raise(&alert.Alert{Detector: "linkage", Rule: "failed", Msg: "late", Severity: 2})
			}
			return nil
		}})
		n.ready()
		n.off()
		n.on()
		s.until("the alert, and the count of its repeats", func() error {
			have, err := n.alerts("440106")
			return sameText(fmt.Sprint(len(have)), "2", err)
		})
	})
}

func TestAllPartsReadTheHomeNetworkAlike(t *testing.T) {
	bubble(t, func(s *sim) {
		n, office := s.enrol("440106", "n1", "", ""), netip.MustParseAddr("198.51.100.7")
		for home, want := range map[string]bool{"198.51.100.7": true, "[10.0.0.0/8,$OFFICE]": true, "any": false} {
			n.cfg.HomeNet, n.cfg.ExternalNet, n.cfg.Vars = home, "any", map[string]string{"OFFICE": "198.51.100.0/24"}
			n.on()
			n.ready()
			if guarded, ours := n.node.websites().Service.Network.IsInternal(office),
				n.node.enrich().BelongsToSite(office); guarded != want || ours != want {
				s.t.Errorf("by %s, %s is guarded: %v, and ours: %v; want %v", home, office, guarded, ours, want)
			}
			n.off()
		}
	})
}
