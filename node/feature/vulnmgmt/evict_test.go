package vulnmgmt_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"fengsui/analyze/vuln"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmttest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestTheSoftwareOfVanishedMachinesGivesWay(t *testing.T) {
	cfg := vulnmgmttest.Config(t, county)
	cfg.Observations = lwwstoretest.Open(t, lwwstore.Config{Site: county, Path: filepath.Join(t.TempDir(), "shelves.db"), Bytes: 300_000})
	r := vulnmgmt.New(cfg)
	discover := func(hosts ...string) {
		s := vuln.Survey{Source: "assets"}
		for _, host := range hosts {
			s.Products = append(s.Products, vuln.Product{Host: vuln.Host{Address: host}, Port: 80, Name: "nginx", Version: "1.0"})
		}
		vulnmgmttest.Must(r.Take(t.Context(), s))
	}
	vulnmgmttest.Must(r.Take(t.Context(), vulnmgmttest.Scan("scanner", "10.8.0.1", "CVE-2020-0001")))
	vulnmgmttest.Must(r.Take(t.Context(), vulnmgmttest.Scan("scanner", "10.8.0.2")))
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
	for host, kept := range map[string]bool{"10.8.0.1": true, "10.8.0.2": true, vulnmgmttest.Portal: true, "10.8.0.3": false} {
		if err := r.Forget(host); (err == nil) != kept {
			t.Errorf("%s: forgetting it gives %v", host, err)
		}
	}
}
