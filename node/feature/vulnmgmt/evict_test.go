package vulnmgmt_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestTheSoftwareOfVanishedMachinesGivesWay(t *testing.T) {
	cfg := vulnmgmttest.Config(t, county)
	cfg.Observations = lwwstoretest.Open(t, lwwstore.Config{
		Site:  county,
		Path:  filepath.Join(t.TempDir(), "shelves.db"),
		Bytes: 300_000,
	})
	r := vulnmgmt.New(cfg)
	discover := func(hosts ...string) {
		s := vuln.Survey{Source: "assets"}
		for _, host := range hosts {
			s.Products = append(s.Products, vuln.Product{
				Host:    vuln.Host{Address: host},
				Port:    80,
				Name:    "nginx",
				Version: "1.0",
			})
		}
		vulnmgmttest.Must(r.Ingest(t.Context(), s))
	}
	vulnmgmttest.Must(r.Ingest(t.Context(), vulnmgmttest.Scan("scanner", "10.8.0.1", "CVE-2020-0001")))
	vulnmgmttest.Must(r.Ingest(t.Context(), vulnmgmttest.Scan("scanner", "10.8.0.2")))
	discover(vulnmgmttest.Portal, "10.8.0.3")
	for round := range 10 {
		var hosts []string
		for i := range 50 {
			hosts = append(hosts, fmt.Sprintf("10.9.%d.%d", round, i))
		}
		discover(hosts...)
	}
	for name, u := range cfg.Observations.Collections() {
		if u.Items > 100 {
			t.Errorf("%s has %d items", name, u.Items)
		}
	}
	for host, kept := range map[string]bool{
		"10.8.0.1":          true,
		"10.8.0.2":          true,
		vulnmgmttest.Portal: true,
		"10.8.0.3":          false,
	} {
		if err := r.Forget(host); (err == nil) != kept {
			t.Errorf("%s: forgetting it gives %v", host, err)
		}
	}
}

// noticed is what traffic shows of some hosts.
func noticed(hosts ...string) vuln.Survey {
	s := vuln.Survey{Source: "traffic"}
	for _, host := range hosts {
		s.Findings = append(s.Findings, vuln.Finding{
			Host:     vuln.Host{Address: host},
			Port:     23,
			Title:    "Telnet",
			Check:    "telnet",
			Severity: vuln.Medium,
		})
	}
	return s
}

func TestVulnerabilitiesOfPassingAddressesDoNotFillTheStore(t *testing.T) {
	cfg := vulnmgmttest.Config(t, county)
	cfg.Observations = lwwstoretest.Open(t, lwwstore.Config{
		Site:  county,
		Path:  filepath.Join(t.TempDir(), "shelves.db"),
		Bytes: 600_000,
	})
	r := vulnmgmt.New(cfg)
	rows := func() []vulnmgmt.Row {
		return vulnmgmttest.Must(r.List(vulnmgmt.Filter{State: "all", Limit: 1000})).Rows
	}
	vulnmgmttest.Must(r.Ingest(t.Context(), noticed("10.8.0.1")))
	vulnmgmttest.Must(r.Decide(t.Context(), "huang", rows()[0].ID, vulnmgmt.Verdict{
		State:  vulnmgmt.FalsePositive,
		Reason: "a test port",
	}))
	vulnmgmttest.Must(r.Ingest(t.Context(), noticed(vulnmgmttest.Portal, "10.8.0.2")))
	for round := range 30 {
		var hosts []string
		for i := range 20 {
			hosts = append(hosts, fmt.Sprintf("10.9.%d.%d", round, i))
		}
		vulnmgmttest.Must(r.Ingest(t.Context(), noticed(hosts...)))
		if used, refused := cfg.Observations.OwnUsage(); used > 600_000/2 || refused > 0 {
			t.Fatalf("after round %d the store holds %d bytes and has refused %d items", round, used, refused)
		}
	}
	listed := map[string]vulnmgmt.State{}
	for _, row := range rows() {
		listed[row.Host] = row.State
	}
	vulnmgmttest.AssertPrints(t, "false open  open", listed["10.8.0.1"], listed[vulnmgmttest.Portal],
		listed["10.8.0.2"], listed["10.9.29.19"])

	// Statements are larger than sheets and go first. What is left of such a host has not been mended.
	for host := range listed {
		s := vuln.Survey{
			Source:   "assets",
			Products: []vuln.Product{{Host: vuln.Host{Address: host}, Port: 80, Name: "nginx", Version: "1.0"}},
		}
		if out := vulnmgmttest.Must(r.Ingest(t.Context(), s)); out.Fixed != 0 {
			t.Errorf("the vulnerability of %s counts as mended", host)
		}
	}
}

func TestVulnerabilitiesOfVanishedMachinesExpire(t *testing.T) {
	atCounty(t, func(t *testing.T, s *site) {
		hosts := func() (list []string) {
			for _, row := range s.rows() {
				list = append(list, row.Host)
			}
			slices.Sort(list)
			return list
		}
		old, scan := noticed(vulnmgmttest.Portal, "10.8.0.1", "10.8.0.2"),
			vulnmgmttest.Scan("scanner", "10.8.0.3", "CVE-2020-0001")
		old.At, scan.At = time.Now().Add(-89*24*time.Hour), time.Now().Add(-200*24*time.Hour)
		s.take(old)
		s.take(scan)
		s.take(noticed("10.8.0.2"))
		vulnmgmttest.AdvanceTime(12 * time.Hour)
		vulnmgmttest.AssertPrints(t, "[10.1.0.1 10.8.0.1 10.8.0.2 10.8.0.3]", hosts())
		vulnmgmttest.AdvanceTime(24 * time.Hour)
		vulnmgmttest.AssertPrints(t, "[10.1.0.1 10.8.0.2 10.8.0.3]", hosts())
	})
}
