package scan

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/table/tabletest"
	"fengsui/internal/chinatime"
)

func brief(r *Report) string {
	var lines []string
	for _, f := range r.Findings {
		lines = append(lines,
			fmt.Sprintf("%s:%d/%s %s %s %s %v", f.Host, f.Port, f.Protocol, f.Title, f.Severity, f.Status, f.IDs))
	}
	return strings.Join(lines, "; ")
}

func TestPlainTables(t *testing.T) {
	for text, want := range map[string]string{
		"某局漏洞清单\n序号,IP地址,端口,漏洞名称,风险等级,CVE编号\n1,10.1.0.1,443,甲,高危,CVE-2020-0001\n合计：1\n": "10.1.0.1:443/tcp 甲 high open [CVE-2020-0001]",
		"Host;Vulnerability;Risk Level;CVE ID\na.example;A;Critical;cve-2020-0001\n":    "a.example:0/ A critical open [CVE-2020-0001]",
		"主机IP,端口号,协议,漏洞,危险程度\n10.1.0.1,80.0、53/udp,http,甲,[中]\n":                        "10.1.0.1:80/tcp 甲 medium open []; 10.1.0.1:53/udp 甲 medium open []",
		"漏洞URL,漏洞类型,漏洞等级\nhttps://a.example/x?id=1,SQL注入,高风险\n":                         "a.example:443/tcp SQL注入 high open []",
		"IP,CVE,CVSS\n10.1.0.1:22,ＣＶＥ－２０２０－０００１、CVE-2020-0002,9.8\n":                    "10.1.0.1:22/tcp CVE-2020-0001 critical open [CVE-2020-0001 CVE-2020-0002]",
		"编号,IP,名称,等级,整改情况\n2026-0001,10.1.0.1,甲,低,已整改\n2026-0002,10.1.0.1,乙,低,未整改\n":    "10.1.0.1:0/ 甲 low fixed []; 10.1.0.1:0/ 乙 low open []",
		"IP地址,端口,漏洞名称,漏洞编号\n10.1.0.1,-,甲,CNVD-2020-00001\n10.1.0.2,-,未发现漏洞,-\n":         "10.1.0.1:0/ 甲 unrated open [CNVD-2020-00001]",
		"IP地址,域名,漏洞名称\n/,a.example,甲\n门户网站,b.example,乙\n":                               "a.example:0/ 甲 unrated open []; b.example:0/ 乙 unrated open []",
	} {
		if r, err := asRetest(text); err != nil || brief(r) != want || r.Tool != ToolTable {
			t.Errorf("%q: %v, %v", text, r, err)
		}
	}
}

func TestCellsThatAreNotUnderstoodAreReported(t *testing.T) {
	r := mustRead(t, "IP地址,漏洞名称,风险等级,状态,发现时间,扫描时间\n10.1.0.1,甲,二级,再说,01/02/2026,2026年1月5日\n")
	if f := r.Findings[0]; len(r.Losses) != 3 || brief(r) != "10.1.0.1:0/ 甲 unrated open []" ||
		f.Seen.String() != "2026-01-04 16:00:00 +0000 UTC" {
		t.Error(r.Losses, f)
	}
}

func TestOtherTablesAreNoVulnerabilities(t *testing.T) {
	for _, text := range []string{
		"编号,名称,IP地址,级别\n1,门户,10.1.0.1,三级\n",
		"ip,name\n10.1.0.1,web\n",
		"漏洞名称,CVE编号\n甲,CVE-2020-0001\n",
	} {
		if _, err := Read(strings.NewReader(text)); !errors.Is(err, ErrUnknown) ||
			!strings.Contains(err.Error(), "--column") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestColumnsAreMapped(t *testing.T) {
	const text = "设备,毛病,轻重\n10.1.0.1,甲,高\n"
	r, err := ReadWith(strings.NewReader(text), Options{})
	if err != nil || r.Usable() == nil || len(r.Table.Columns) != 3 {
		t.Fatal(r, err)
	}
	r, err = ReadWith(strings.NewReader(text), Options{
		Tool:    "Audit",
		Columns: table.Mapping{"设备": "host", "毛病": "title", "轻重": "severity"},
	})
	if err != nil || r.Tool != "audit" || brief(r) != "10.1.0.1:0/ 甲 high open []" {
		t.Error(r, err)
	}
	if _, err := ReadWith(strings.NewReader(text), Options{Columns: table.Mapping{"设备": "hots"}}); err == nil {
		t.Error("a mapping to no field is taken")
	}
}

func TestTheTemplateIsImportedAsItIs(t *testing.T) {
	for _, zh := range []bool{true, false} {
		rows := make([][]any, 2)
		for i, row := range table.Template(TableFields(), zh) {
			for _, cell := range row {
				rows[i] = append(rows[i], cell)
			}
		}
		r, err := asRetest(string(tabletest.Workbook(tabletest.Sheet{Name: "a", Rows: rows})))
		if err != nil || len(r.Losses) > 0 ||
			brief(r) != "192.0.2.10:443/tcp Apache Log4j 远程代码执行漏洞 high open [CVE-2021-44228]" {
			t.Error(r, err)
		}
	}
}

func TestEverySheetIsReadOrStopsARetest(t *testing.T) {
	for _, header := range [][]any{{"IP地址", "漏洞名称"}, {"Host", "Plugin Name"}} {
		sheets := []tabletest.Sheet{
			{Name: "甲局", Rows: [][]any{header, {"10.1.0.1", "a"}}},
			{Name: "乙局", Rows: [][]any{header, {"10.1.0.2", "b"}}},
		}
		if r, err := asRetest(string(tabletest.Workbook(sheets...))); err != nil || len(r.Findings) != 2 ||
			r.Syntax != "xlsx" {
			t.Error(r, err)
		}
		sheets[1].Rows = sheets[1].Rows[1:]
		if _, err := asRetest(string(tabletest.Workbook(sheets...))); err == nil ||
			!strings.Contains(err.Error(), "乙局") {
			t.Error(err)
		}
	}
}

func TestFilesAsOfficesSaveThem(t *testing.T) {
	plain := [][]string{
		{"IP地址", "端口", "漏洞名称", "风险等级", "CVE编号", "发现时间"},
		{"10.1.0.1", "443", "远程代码执行", "高危", "CVE-2020-0001", "2026-01-05"},
		{"10.1.0.1", "22", "弱口令, 默认账号", "中危", "", "2026-01-15"},
		{"10.1.0.2", "80", "目录遍历", "中危", "CVE-2020-0003", "2026-02-03"},
	}
	nessus := [][]string{
		{"Plugin ID", "CVE", "Risk", "Host", "Protocol", "Port", "Name", "Plugin Output"},
		{"1001", "CVE-2020-0001", "High", "10.1.0.1", "tcp", "443", "远程代码执行", "a, \"b\"\nc"},
		{"1002", "", "Low", "10.1.0.1", "udp", "161", "Flaw", "seen"},
		{"1003", "CVE-2020-0003", "Low", "10.1.0.2", "tcp", "80", "Other", "seen"},
	}
	for name, write := range map[string]func(seed uint64) ([]byte, string){
		"plain": func(seed uint64) ([]byte, string) {
			return tabletest.Table(seed, plain, tabletest.Options{
				Fields: TableFields(),
				Folded: []int{0, 1, 4},
				Dates:  []int{5},
			})
		},
		"nessus": func(seed uint64) ([]byte, string) {
			return tabletest.Table(seed, nessus, tabletest.Options{Folded: []int{3}})
		},
		"nuclei": func(seed uint64) ([]byte, string) {
			return tabletest.Text(seed, nucleiText+"[弱口令] [tcp] [low] 10.1.0.2:22\n")
		},
		"nmap": func(seed uint64) ([]byte, string) { return tabletest.Text(seed, nmapNormal) },
	} {
		const files = 100
		results, refused := map[string]string{}, 0
		for seed := range uint64(files) {
			file, form := write(seed)
			r, err := Read(bytes.NewReader(file))
			if err == nil {
				err = r.Usable()
			}
			if err != nil {
				refused++
				t.Logf("%s, %s: %v", name, form, err)
				continue
			}
			result := brief(r)
			for _, f := range r.Findings {
				result += f.FirstSeen.In(chinatime.Zone()).Format(" 2006-01-02")
			}
			if len(r.Findings) < 2 {
				t.Errorf("%s, %s: %s", name, form, result)
			}
			results[result] = form
		}
		if t.Logf("%s: %d files, %d refused, %d different results", name, files, refused,
			len(results)); len(results) != 1 || refused > files/20 {
			t.Errorf("%s: %d refused; %q", name, refused, results)
		}
	}
}

func plainRows(rows int) string {
	var b strings.Builder
	b.WriteString("IP地址,端口,漏洞名称,风险等级,CVE编号,修复建议\n")
	for i := range rows {
		fmt.Fprintf(&b, "10.1.%d.%d,443,漏洞 %d,高危,CVE-2020-%04d,升级到最新版本\n", i>>8&255, i&255, i, i)
	}
	return b.String()
}

func TestLimitsOfATable(t *testing.T) {
	for _, text := range []string{plainRows(100_001), "IP地址,漏洞名称\n" + strings.Repeat("10.1.0.0-10.1.3.255,甲\n", 100)} {
		if _, err := Read(strings.NewReader(text)); !errors.Is(err, document.ErrTooLarge) {
			t.Error(err)
		}
	}
}

func BenchmarkImportTable(b *testing.B) {
	for _, rows := range []int{5000, 50_000, 100_001} {
		texts := map[string]string{
			"plain":  plainRows(rows),
			"nessus": nessusHeader + strings.Repeat(nessusLine(1001, "10.1.0.1"), rows),
		}
		for _, name := range []string{"plain", "nessus"} {
			b.Run(fmt.Sprint(name, "/", rows), func(b *testing.B) {
				for b.Loop() {
					if _, err := Read(strings.NewReader(texts[name])); (err != nil) != (name == "plain" &&
						rows > 100_000) {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

func TestAFormIsARetestHoweverItIsTyped(t *testing.T) {
	form := func(second tabletest.Sheet) string {
		return string(tabletest.Workbook(tabletest.Sheet{Name: "复测", Rows: [][]any{
			{"IP", "隐患名称", "隐患级别", "是否修复"}, {"10.1.0.1", "ＳＱＬ 注入", "高危", "否"}, {"10.1.0.1", "Weak password", "低危", "是"},
		}}, second))
	}
	r, err := asRetest(form(tabletest.Sheet{Name: "填表说明", Rows: [][]any{{"请如实填写"}}}))
	if err != nil || brief(r) != "10.1.0.1:0/ SQL注入 high open []; 10.1.0.1:0/ Weak password low fixed []" {
		t.Error(r, err)
	}
	for _, other := range []tabletest.Sheet{
		{Name: "中危", Rows: [][]any{{"门户", "XSS"}}}, {Name: "填表说明", Rows: [][]any{{"10.1.0.1", "XSS"}}},
	} {
		if _, err := asRetest(form(other)); !errors.Is(err, ErrIncomplete) {
			t.Errorf("%v: %v", other, err)
		}
	}
}
