package posture

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"fengsui/analyze/asset"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
	"fengsui/node/storage/docstore"
)

func TestThePostureIsSplitByTypePlaceAndSystem(t *testing.T) {
	s := newSite(t, county)
	s.found.add("10.1.5.5", asset.OpenPort{Port: 3389}) // not registered
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Portal))
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Database))
	s.take(vulnmgmttest.Scan("nessus", vulnmgmttest.Printer, "CVE-2021-44228"))
	for by, want := range map[string]string{
		"type":   "[:1 device:1 server:2]",
		"place":  "[:1 office:1 cloud:2]",
		"system": "[:1 办公:1 学籍:2]",
	} {
		var got []string
		for _, g := range vulnmgmttest.Must(s.GroupAssets(t.Context(), "", by)) {
			got = append(got, fmt.Sprint(g.Value, ":", g.Assets))
		}
		vulnmgmttest.AssertPrints(t, want, got)
	}
	if _, err := s.GroupAssets(t.Context(), "", "colour"); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("got %v, want ErrInvalid", err)
	}
}

func TestTheListAndTheAssessmentGiveTheScannersAdvice(t *testing.T) {
	s := newSite(t, county)
	survey := vulnmgmttest.Scan("nessus", vulnmgmttest.Printer, "CVE-2020-0001", "CVE-2020-0002", "CVE-2020-0003")
	survey.Findings[0].Solution = "关闭 Telnet，\n联系 13812345678"
	survey.Findings[1].FixedIn = "2.4"
	s.take(survey)
	survey = vulnmgmttest.Scan("nessus", vulnmgmttest.Database, "CVE-2020-0001")
	survey.Findings[0].Solution = "安装补丁 KB500"
	s.take(survey)

	table := vulnmgmttest.Must(s.cfg.Vulnerabilities.Table(vulnmgmt.Filter{}))
	column := slices.Index(table.Columns, "修复建议")
	var advice []string
	for _, row := range table.Rows {
		advice = append(advice, row[column])
	}
	slices.Sort(advice)
	want := []string{"", "关闭 Telnet， 联系 138****5678", "升级到 2.4 或更高版本", "安装补丁 KB500"}
	if !slices.Equal(advice, want) {
		t.Errorf("got %q, want %q", advice, want)
	}

	blocks := vulnmgmttest.Must(s.Report(t.Context(), Filter{Text: vulnmgmttest.Database})).Blocks
	treatments := blocks[len(blocks)-3].Table // the annex follows
	vulnmgmttest.AssertPrints(t, "安装补丁 KB500", treatments.Rows[0][slices.Index(treatments.Columns, "措施")])
}
