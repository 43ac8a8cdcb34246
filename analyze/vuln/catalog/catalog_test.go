package catalog

import (
	"strings"
	"testing"

	"fengsui/analyze/vuln"
)

var files = []string{
	`{"vulnerabilities":[{"cveID":"CVE-2020-0001","dateAdded":"2021-11-03"}]}`,
	"#model_version:v1,score_date:2025\ncve,epss,percentile\nCVE-2020-0001,0.5,0.9\nCVE-2020-0002,NaN,0.9",
	`{"vulnerabilities":[{"cve":{"id":"CVE-2020-0001","descriptions":[{"value":"d"}],"metrics":{"cvssMetricV31":[{"cvssData":{"baseScore":7.5}}]},"configurations":[
	{"nodes":[{"cpeMatch":[{"vulnerable":true,"criteria":"cpe:2.3:a:v:web:*:*:*","versionStartIncluding":"2.4.0","versionEndExcluding":"2.4.10"},
	{"vulnerable":true,"criteria":"cpe:2.3:a:v:ssh:*:*:*","versionEndIncluding":"7.4"},{"vulnerable":true,"criteria":"cpe:2.3:a:v:ssh:8.0:p1:*"}]}]},
	{"operator":"AND","nodes":[{"cpeMatch":[{"vulnerable":true,"criteria":"cpe:2.3:a:v:c\\+\\+:1.0.1:*"},{"vulnerable":false,"criteria":"cpe:2.3:o:v:os:*"}]}]}]}}]}`,
}

func TestAMatchSaysWhy(t *testing.T) {
	c, lost := New(), 0
	for _, file := range files {
		losses, err := c.Read(strings.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		lost += len(losses)
	}
	if got := c.Entry("CVE-2020-0001"); !got.Exploited || got.EPSS != 0.5 || got.Score != 7.5 ||
		got.Description != "d" || lost != 1 {
		t.Errorf("%v, %d lost", got, lost)
	}
	for name, want := range map[string]string{
		"a:v:web:2.4.9":      "v web 2.4.9 is ≥ 2.4.0 and < 2.4.10",
		"a:v:web:2.4":        "v web 2.4 is ≥ 2.4.0 and < 2.4.10",
		"a:v:ssh:7.4p1":      "v ssh 7.4p1 is ≤ 7.4",
		"a:v:ssh:8.0p1":      "v ssh 8.0p1 is listed as 8.0 p1",
		"a:v:c%2b%2b:1.0.1":  "v c++ 1.0.1 is listed as 1.0.1, on certain platforms only",
		"a:v:web:2.4.10":     "",
		"a:v:web:2.4.0rc1":   "",
		"a:v:ssh":            "",
		"a:v:ssh:-":          "",
		"a:v:ssh:8.0p2":      "",
		"a:v:c%2b%2b:1.0.1g": "",
		"o:v:os:1":           "",
	} {
		f := vuln.Finding{Status: vuln.Open, CPEs: []string{"cpe:/" + name}}
		matches, err := c.Match([]vuln.Finding{f, f})
		got := ""
		for _, m := range matches {
			got += m.Title
		}
		if err != nil || got != want {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

// national is not well-formed, like the files that CNNVD gives out.
const national = `<?xml version="1.0"?><cnnvd><entry><name>Web 跨站脚本漏洞</name><vuln-id>CNNVD-202001-001</vuln-id><severity>超危</severity>
<vuln-descript>借助 </style><script> & 参数 &lt;a&gt;</vuln-descript><other-id><cve-id>CVE-2020-0001</cve-id></other-id><vuln-solution><![CDATA[升级]]></vuln-solution></entry>
<entry><name>某办公系统漏洞</name><vuln-id>CNNVD-202001-002</vuln-id><severity>中危</severity><other-id><cve-id/></other-id>
<vuln-software-list><product>cpe:/a:v:oa:8.1</product></vuln-software-list></entry><entry><name>no number</name></entry></cnnvd>`

const warning = `{"title":"Log4Shell","flaws":[{"id":"cve-2021-44228","severity":"critical","affects":[{"product":"Log4j","from":"2.0","before":"2.15.0"}]}]}`

func read(t *testing.T, files ...string) *Catalog {
	t.Helper()
	c := New()
	for _, file := range files {
		if _, err := c.Read(strings.NewReader(file)); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func why(c *Catalog, p vuln.Product) (all string) {
	for _, f := range c.Affecting(p) {
		all += f.Evidence
	}
	return all
}

func TestCNNVDSurvivesCondensing(t *testing.T) {
	var condensed strings.Builder
	if err := read(t, append([]string{national}, files...)...).Write(&condensed); err != nil {
		t.Fatal(err)
	}
	c := read(t, condensed.String())
	e := c.Entry("CNNVD-202001-001")
	if e.ID != "CVE-2020-0001" || e.TitleZH != "Web 跨站脚本漏洞" || e.DescriptionZH != "借助 </style><script> & 参数 <a>" ||
		e.Solution != "升级" || !e.Exploited {
		t.Errorf("%+v", e)
	}
	if got := why(c, vuln.Product{CPE: "cpe:/a:v:oa", Version: "8.1"}); got != "v oa 8.1 is listed as 8.1" {
		t.Error(got)
	}
}

func TestProductsByName(t *testing.T) {
	c := read(t, warning,
		`{"flaws":[{"id":"CVE-2020-0003","affects":[{"product":"cpe:/a:openbsd:openssh","before":"9.3"},
	{"product":"cpe:/a:apache:http_server:2.4.49"},{"product":"cpe:/a:oracle:http_server:2.4.50"},{"product":"cpe:/a:f5:nginx","before":"1.20.1"},
	{"product":"cpe:2.3:a:jenkins:git:*:*:*:*:*:jenkins:*:*"},{"product":"cpe:/a:one:mail"},{"product":"cpe:/a:other:mail"}]}]}`)
	for p, want := range map[vuln.Product]string{
		{Name: "log4j-core", Version: "2.14.1"}: "apache log4j 2.14.1 is ≥ 2.0 and < 2.15.0",
		{
			Name:    "openssh-server",
			Version: "1:9.2p1-2+deb12u3",
		}: "openbsd openssh 9.2p1 is < 9.3; its distribution may have mended it",
		{Name: "Apache httpd", Version: "2.4.49"}: "apache http_server 2.4.49 is listed as 2.4.49",
		{CPE: "cpe:/a:igor_sysoev:nginx:1.18.0"}:  "f5 nginx 1.18.0 is < 1.20.1",
		{Name: "Apache", Version: "2.4.50"}:       "",
		{Name: "git", Version: "2.39"}:            "",
		{Name: "mail", Version: "1"}:              "",
		{Name: "nginx"}:                           "",
		{Name: "nginx", Version: "unknown"}:       "",
	} {
		if got := why(c, p); got != want {
			t.Errorf("%v: %q", p, got)
		}
	}
}

func TestADifferenceReplacesWhatIsOlderInEitherOrder(t *testing.T) {
	year := `{"flaws":[{"id":"CVE-2020-0003","modified":"2020-01-01T00:00:00Z","affects":[{"product":"web","before":"3"}]}]}`
	day := `{"flaws":[{"id":"CVE-2020-0003","modified":"2020-02-01T00:00:00Z","affects":[{"product":"web","before":"2"}]}]}`
	for _, c := range []*Catalog{read(t, year, day), read(t, day, year)} {
		if got := why(c, vuln.Product{Name: "web", Version: "2.5"}) +
			why(c, vuln.Product{Name: "web", Version: "1"}); got != "web 1 is < 2" {
			t.Error(got)
		}
	}
}

func TestBadFilesAreRefused(t *testing.T) {
	for _, file := range []string{
		national[:len(national)-20],
		strings.Replace(warning, "before", "befor", 1),
		`{"flaws":[{"id":"CVE-1-1","epss":7}]}`,
		`{"flaws":[{}]}`,
		`{"flaws":[{"id":"X-1","affects":[{}]}]}`, warning + warning,
	} {
		if _, err := New().Read(strings.NewReader(file)); err == nil {
			t.Errorf("taken: %s", file)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, file := range append([]string{national, warning, feedHead + record(1, "") + "]}"}, files...) {
		f.Add(file, "cpe:/a:v:ssh:7.4p1")
	}
	f.Fuzz(func(_ *testing.T, file, name string) {
		c := New()
		if _, err := c.Read(strings.NewReader(file)); err == nil {
			_, _ = c.Match([]vuln.Finding{{Status: vuln.Open, CPEs: []string{name}}})
		}
	})
}
