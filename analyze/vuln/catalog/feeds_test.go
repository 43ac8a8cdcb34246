package catalog

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
)

func metric(kind, source string, score float64, vector string) string {
	return fmt.Sprintf(`{"source":%q,"type":%q,"cvssData":{"vectorString":%q,"baseScore":%v}}`, source, kind, vector,
		score)
}

func record(number int, metrics string) string {
	return fmt.Sprintf(`{"id":"CVE-2026-%04d","lastModified":"2026-03-01T10:15:30.120","descriptions":[{"lang":"es","value":"uno"},{"lang":"en","value":"one"}],`+
		`"metrics":{%s},"configurations":[{"nodes":[{"operator":"OR","negate":false,"cpeMatch":[{"vulnerable":true,"criteria":"cpe:2.3:a:v:web:*:*","versionEndExcluding":"2"}]}]}]}`,
		number, metrics)
}

const feedHead = `{"resultsPerPage":1,"startIndex":0,"totalResults":1,"format":"NVD_CVE","version":"2.0","vulnerabilities":[`

func packed(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.String()
}

func TestThePrimaryScoreIsTakenWithItsOwnVector(t *testing.T) {
	vendor31, vendor40 := metric("Secondary", "cna", 6.3, "vendor 3.1"), metric("Secondary", "cna", 5.1, "vendor 4.0")
	for metrics, want := range map[string]string{
		`"cvssMetricV40":[` + vendor40 + `],"cvssMetricV31":[` + vendor31 +
			"," + metric("Primary", "nvd@nist.gov", 9.8, "nvd 3.1") + `]`: "9.8 nvd 3.1",
		`"cvssMetricV40":[` + vendor40 + `],"cvssMetricV31":[` + vendor31 +
			`]`: "6.3 vendor 3.1",
		`"cvssMetricV31":[` + vendor31 + `],"cvssMetricV40":[` + metric("Primary", "cna", 9.3, "primary 4.0") +
			`]`: "9.3 primary 4.0",
		`"cvssMetricV31":[` + vendor31 + "," + metric("Secondary", "nvd@nist.gov", 8.8, "nvd 3.1") +
			`]`: "8.8 nvd 3.1",
		`"cvssMetricV2":[` + metric("Primary", "", 7.5, "2") +
			`],"cvssMetricV30":[` + metric("Primary", "", 9.8, "3.0") + `]`: "9.8 3.0",
		`"cvssMetricV31":[` + metric("Primary", "", 98, "typo") + "," + vendor31 +
			`]`: "6.3 vendor 3.1",
		``: "0 ",
	} {
		one := record(1, metrics)
		feed := feedHead + `{"cve":` + one + `}]}`
		for form, file := range map[string]string{
			"feed":   feed,
			"gzip":   packed(feed),
			"mark":   "\ufeff" + feed,
			"pages":  feedHead + "]}\n" + feed,
			"alone":  one,
			"mirror": `{"cve_count":1,"cve_items":[` + one + `]}`,
		} {
			e := read(t, file).dated["CVE-2026-0001"]
			if got := fmt.Sprint(e.Score,
				" ", e.Vector); got != want || e.Description != "one" || e.Modified.IsZero() || len(e.Affects) != 1 {
				t.Errorf("%s: want %s: %+v", form, want, e)
			}
		}
	}
}

func TestAFeedOfNVDThatIsCutAnywhereIsRefused(t *testing.T) {
	feed, random := feedHead+`{"cve":`+record(1, "")+`},{"cve":`+record(2, "")+`}]}`, rand.New(rand.NewPCG(25, 1))
	for _, whole := range []string{feed, packed(feed)} {
		for i := range 200 {
			size := random.IntN(len(whole))
			if i < 10 {
				size = len(whole) - 1 - i
			}
			if _, err := New().Read(strings.NewReader(whole[:size])); err == nil {
				t.Errorf("%d of %d bytes are taken", size, len(whole))
			}
		}
	}
}

func TestBadRecordsOfNVDAreCounted(t *testing.T) {
	c := New()
	losses, err := c.Read(strings.NewReader(feedHead +
		`{"cve":{"id":"x"}},{"cve":{"id":"CVE-2026-0009","metrics":7}},{"cve":` + record(1, "") + `}]}`))
	if err != nil || len(losses) != 2 || c.Len() != 1 {
		t.Error(losses, err, c.Len())
	}
	if _, err := c.Read(strings.NewReader(`{"CVE_data_type":"CVE","CVE_Items":[]}`)); !errors.Is(err, errOldNVD) {
		t.Error(err)
	}
	endless := io.MultiReader(strings.NewReader(feedHead), strings.NewReader(strings.Repeat(" ", nvdRecordMax+1)))
	if _, err := c.Read(endless); !errors.Is(err, document.ErrTooLarge) {
		t.Error(err)
	}
}

// year is a feed that is written while it is read. Most of a record is of no use to the catalog, as in the real ones.
type year struct {
	records, written int
	padding          string
	pending          bytes.Buffer
	heapMax          uint64
}

func (y *year) Read(p []byte) (int, error) {
	if y.pending.Len() == 0 && y.written < y.records {
		before, after := ",", ""
		if y.written++; y.written == 1 {
			before = feedHead
		}
		if y.written == y.records {
			after = "]}"
		}
		if y.written%1000 == 0 {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			y.heapMax = max(y.heapMax, m.HeapAlloc)
		}
		fmt.Fprintf(&y.pending, `%s{"cve":%s,"references":%s}%s`, before,
			record(y.written, `"cvssMetricV31":[`+metric("Primary", "", 9.8, "v")+`]`), y.padding, after)
	}
	return y.pending.Read(p)
}

func TestAYearOfNVDMayBeLargerThanAFileThatIsReadWhole(t *testing.T) {
	const records = 260
	c := New()
	if _, err := c.Read(&year{
		records: records,
		padding: `"` + strings.Repeat("x", int(document.UntrustedLimits().Bytes)/256) + `"`,
	}); err != nil || c.Len() != records {
		t.Error(c.Len(), err)
	}
}

func BenchmarkImportNVD(b *testing.B) {
	padding := "[" +
		strings.Repeat(`{"url":"https://a.example/advisories/2026/0001","source":"cna","tags":["Patch"]},`, 100) + "{}]"
	for _, records := range []int{5000, 50_000} {
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			b.SetBytes(int64(records * (len(padding) + len(record(1, "")))))
			for b.Loop() {
				y := &year{records: records, padding: padding}
				if _, err := New().Read(y); err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(y.heapMax>>20), "MiB-heap")
			}
		})
	}
}

func TestTheFormsOfEPSS(t *testing.T) {
	const rows = "cve,epss,percentile\nCVE-2026-0001,7e-05,0.003\nCVE-2026-0002,0.94358,0.99957\n"
	for form, file := range map[string]string{
		"daily":      packed("#model_version:v2025.03.14,score_date:2026-05-23T12:55:00Z\n" + rows),
		"older":      "#model_version:v2023.03.01,score_date:2024-01-02T00:00:00+0000\n" + rows,
		"no comment": "cve,epss\nCVE-2026-0001,0.00007\nCVE-2026-0002,0.94358\n",
		"saved anew": "\ufeff#model_version:v2025.03.14,score_date:2026-05-23T12:55:00Z,\r\n" +
			strings.ReplaceAll(rows, "\n", "\r\n"),
		"API's answer": `{"status":"OK","total":2,"data":[{"cve":"CVE-2026-0001","epss":"0.000070000","date":"2026-05-23"},{"cve":"CVE-2026-0002","epss":"0.943580000"}]}`,
	} {
		if c := read(t, file); c.Entry("CVE-2026-0001").EPSS != 0.00007 || c.Entry("CVE-2026-0002").EPSS != 0.94358 {
			t.Errorf("%s: %+v", form, c.Entry("CVE-2026-0001"))
		}
	}
	if losses, err := New().Read(strings.NewReader(rows +
		"2026-0003,0.5,0.5\nCVE-2026-0004\n")); err != nil || len(losses) < 2 {
		t.Error(losses, err)
	}
}

func TestTheLaterFormOfCNNVD(t *testing.T) {
	c := read(t,
		`<?xml version="1.0" encoding="UTF-8"?><cnnvd publisher="CNNVD" date="2026-07-27"><cnnvd_items><PAV><name>某产品</name></PAV><name>某网关 命令注入漏洞</name>
<cnnvd_id>CNNVD-202607-101</cnnvd_id><cve_id>CVE-2026-0001</cve_id><severity><technicalseverity>高危</technicalseverity><overallseverity>超危</overallseverity></severity>
<vuln_descript>参数 <a> 未经过滤</vuln_descript></cnnvd_items><cnnvd_items><name>另一个</name><cnnvd_id>CNNVD-202607-102</cnnvd_id><cve_id/>
<severity><technicalseverity>中危</technicalseverity><overallseverity></overallseverity></severity></cnnvd_items></cnnvd>`)
	e := c.Entry("CNNVD-202607-101")
	if e.ID != "CVE-2026-0001" || e.TitleZH != "某网关 命令注入漏洞" || e.Severity != vuln.Critical ||
		e.DescriptionZH != "参数 <a> 未经过滤" {
		t.Errorf("%+v", e)
	}
	if e := c.Entry("CNNVD-202607-102"); e.Severity != vuln.Medium {
		t.Errorf("%+v", e)
	}
}
