package response

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/soc/triage"
)

// alertOnHost adds an alert from a host's own log, which has no addresses.
func (s *site) alertOnHost(host string) {
	defer s.locked()()
	s.groups = append(s.groups, triage.Group{
		ID:       "g",
		GroupKey: triage.GroupKey{Detector: alert.Sigma, Rule: "windows-mimikatz", Entity: host},
		Roles:    triage.Roles{Host: host},
		Level:    1,
		Count:    1,
		Last:     time.Now(),
	})
}

func TestARuleIsolatesAHostThatItsLogNamesByAddress(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.alertOnHost(server)
		s.after(2*time.Second, isolated)
		s.wasTold(0, "alarm")
	})
}

func TestAnAddressThatIsFoundLaterForANameWaitsForApproval(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.alertOnHost("pc-7")
		s.after(2*time.Second, "")
		unlock := s.locked()
		s.addresses = map[string]netip.Addr{"pc-7": netip.MustParseAddr(server)}
		unlock()
		s.after(time.Minute, "")
		orders := must(s.Overview(Filter{})).Orders
		if len(orders) != 1 || orders[0].Target != server || orders[0].State != Waiting {
			t.Errorf("got the orders %+v, want one for %s that waits", orders, server)
		}
		s.wasTold(0, "alarm")
	})
}

func TestARuleSaysWhenItCannotIsolateAHost(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.alertOnHost("pc-7")
		s.alertOnHost(parent)
		s.after(time.Minute, "")
		s.wasTold(2, "alarm not-isolated")
		for i := range 50 {
			s.alertOnHost(fmt.Sprint("forged-", i))
		}
		s.after(time.Minute, "")
		s.wasTold(3, "alarm not-isolated")
	})
}
