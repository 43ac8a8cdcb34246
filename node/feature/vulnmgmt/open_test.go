package vulnmgmt_test

import (
	"fmt"
	"testing"

	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
)

func TestEachOpenYieldsWhatTheListShowsWithOrWithoutATicket(t *testing.T) {
	atCounty(t, func(t *testing.T, s *site) {
		s.take(vulnmgmttest.Log4j(vulnmgmttest.Portal, "2.14.1"))
		s.ticket()
		s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Database, "CVE-2020-0001"))
		s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Printer, "CVE-2020-0001"))
		s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Printer)) // fixed
		got, want := map[string]int{}, map[string]int{}
		for _, r := range vulnmgmttest.Must(s.List(vulnmgmt.Filter{Limit: 100})).Rows {
			want[fmt.Sprint(r.Site, r.Asset.Unit,
				map[string]int{vulnmgmttest.Portal: 1, vulnmgmttest.Database: 2}[r.Host])]++
		}
		err := s.EachOpen(func(site identity.Site, unit string, level int) { got[fmt.Sprint(site, unit, level)]++ })
		vulnmgmttest.AssertPrints(t, fmt.Sprint(want, 2, nil), got, len(got), err)
	})
}
