package honeypot

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// scan records one connection from each of count addresses in a /24.
func (s *site) scan(network string, count int) {
	r := &recorder{Service: s.Service}
	for i := range count {
		source := netip.MustParseAddrPort(fmt.Sprintf("%s.%d:4000", network, i+1))
		r.end(newSession(&storedHoneypot{Honeypot: playing("ssh")}, source, netip.AddrPort{}))
	}
	r.flush()
}

func TestTalliesLastThroughWeeksOfScanningAndCountAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		honeypot := playing("ssh")
		honeypot.Node = "n2"
		s := newSite(t, honeypot)
		synctest.Wait()
		s.maxTallies = 100
		for i := range 28 {
			s.scan(fmt.Sprintf("198.18.%d", i), 5)
			<-time.After(day)
		}
		reports := must(s.Reports())
		if len(reports) != 4 || reports[0].Addresses != 35 || s.ListLimits()[0].Lost != 0 {
			t.Fatalf("got %+v and %+v, want four reports of 35 addresses and no loss", reports, s.ListLimits())
		}

		s.scan("203.0.113", 130)
		s.scan("10.0.0", 1)
		got := must(s.Report(Current))
		if got.Connections != 131 || got.Addresses != 101 || got.Inside != 1 || got.Unlisted != 30 {
			t.Errorf("got %d connections, %d addresses, %d inside, %d unlisted; want 131, 101, 1, 30",
				got.Connections, got.Addresses, got.Inside, got.Unlisted)
		}
		if lost := s.ListLimits()[0].Lost; lost != 30 {
			t.Errorf("got %d losses, want 30", lost)
		}
	})
}
