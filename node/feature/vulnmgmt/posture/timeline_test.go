package posture

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/correlate"
	"fengsui/analyze/vuln"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
)

func TestATimelineSaysWhenEachAssetWasAttackedAndCompromised(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, county)
		want := map[string]Timeline{}
		for _, host := range []string{vulnmgmttest.Database, vulnmgmttest.Portal} {
			var times Timeline
			times.Vulnerable = time.Now()
			s.take(vulnmgmttest.Log4j(host, "2.14.1"))
			vulnmgmttest.AdvanceTime(time.Hour)
			times.Attacked = time.Now()
			s.alert("9001", "203.0.113.9", host, correlate.Access)
			vulnmgmttest.AdvanceTime(time.Hour)
			times.Compromised = time.Now()
			s.alert("8", host, "203.0.113.9", correlate.Control)
			vulnmgmttest.AdvanceTime(time.Hour)
			want[host] = times
		}
		assets := vulnmgmttest.Must(s.Exposure(t.Context(), Query{Package: "0"})).Assets
		vulnmgmttest.AssertPrints(t, "2", len(assets))
		for _, got := range assets {
			times := want[got.Host]
			if !got.Vulnerable.Equal(times.Vulnerable) || !got.Attacked.Equal(times.Attacked) ||
				!got.Compromised.Equal(times.Compromised) {
				t.Errorf("%s: got %+v, want %+v", got.Host, got.Timeline, times)
			}
		}
	})
}

// The page of an address lists its vulnerabilities with this filter.
func TestAnAddressListsItsFlawsFailedChecksAndWeakPasswords(t *testing.T) {
	s := newSite(t, county)
	survey := vulnmgmttest.Scan("nessus", vulnmgmttest.Database, "CVE-2020-0001")
	for title, tag := range map[string]string{"root may log in": vuln.TagConfiguration, "weak password": vuln.TagPassword} {
		survey.Findings = append(survey.Findings, vuln.Finding{
			Host:     survey.Covered[0],
			Check:    tag,
			Title:    title,
			Severity: vuln.High,
			Tags:     []string{tag},
		})
	}
	s.take(survey)
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Printer, "CVE-2020-0002"))
	filter := vulnmgmt.Filter{Scope: county + "!", Host: vulnmgmttest.Database, Limit: 10}
	kinds := map[string]int{}
	for _, row := range vulnmgmttest.Must(s.cfg.Vulnerabilities.List(filter)).Rows {
		kinds[row.Kind]++
	}
	vulnmgmttest.AssertPrints(t, "map[configuration:1 flaw:1 password:1]", kinds)
}
