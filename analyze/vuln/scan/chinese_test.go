package scan

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/vuln"
)

// chineseSamples returns pairs of files: a report, and the findings that it must give.
func chineseSamples(t testing.TB) [][]txtar.File {
	return slices.Collect(slices.Chunk(txtar.Parse(content(t, "testdata/chinese.txtar")).Files, 2))
}

func listVulnerabilities(r *Report) string {
	var b strings.Builder
	for _, f := range r.Findings {
		if f.Check != vuln.OpenPort {
			where := strings.TrimSpace(fmt.Sprintf("%s:%d %s", f.Host, f.Port, f.Website))
			fmt.Fprintln(&b, where, f.Severity, f.Title, f.IDs)
		}
	}
	return b.String()
}

func TestChineseScannersAreReadInAnyEncoding(t *testing.T) {
	for _, sample := range chineseSamples(t) {
		name, text, want := sample[0].Name, string(sample[0].Data), string(sample[1].Data)
		for seed := range uint64(8) {
			file, description := []byte(text), "as it is"
			if seed > 0 {
				file, description = tabletest.Text(seed, text)
			}
			r, err := ReadWith(bytes.NewReader(file), Options{Host: "192.0.2.9"})
			if err != nil {
				t.Errorf("%s, %s: %v", name, description, err)
				break
			}
			if got := listVulnerabilities(r); got != want || !strings.HasPrefix(name, r.Tool+":") {
				t.Errorf("%s, %s: %s gives\n%swant\n%s", name, description, r.Tool, got, want)
				break
			}
			if err := errors.Join(r.Usable(), r.Complete()); err != nil && seed == 0 {
				t.Errorf("%s: %v", name, err)
			}
			if strings.Contains(fmt.Sprint(r.Findings, r.Losses), "hunter2") {
				t.Errorf("%s: the password is kept", name)
			}
		}
	}
}

func TestAWorkbookOfRSASNamesItsHost(t *testing.T) {
	findings := tabletest.Sheet{Name: "远程漏洞", Merged: []string{"A2:A3"}, Rows: [][]any{
		{"端口", "协议", "服务", "漏洞名称", "漏洞风险值", "风险等级"},
		{443, "tcp", "https", "甲", 7.5, "[高]"},
		{nil, nil, nil, "乙", 4.3, "[中]"},
	}}
	overview := tabletest.Sheet{Name: "主机概况", Rows: [][]any{
		{"主机概况"}, {nil, "IP地址", "主机风险值"}, {nil, "192.0.2.1", 7.5}, {nil, "主机名", "操作系统"},
	}}
	other := tabletest.Sheet{Name: "其它信息", Rows: [][]any{{"端口信息"}, {nil, "端口", "协议"}, {nil, 443, "tcp"}}}
	r := mustRead(t, string(tabletest.Workbook(overview, findings, other)))
	got := listVulnerabilities(r)
	if got != "192.0.2.1:443 high 甲 []\n192.0.2.1:443 medium 乙 []\n" || r.Complete() != nil {
		t.Errorf("got %s, %v", got, r.Complete())
	}
	_, err := Read(bytes.NewReader(tabletest.Workbook(findings)))
	if err == nil || !strings.Contains(err.Error(), "host") {
		t.Errorf("without a host: %v", err)
	}
}

func TestALineThatIsNotUnderstoodStopsARetestOfAChineseScanner(t *testing.T) {
	for _, text := range []string{
		"192.0.2.1:80 open\n[+] NewPlugin 192.0.2.1:80 hunter2\n",
		"192.0.2.1:80 open\n[+] Redis 192.0\n",
		"192.0.2.1:80 open\n192.0.2.1:4\n",
		"[+] 端口开放 192.0.2.1:80\n[+] 目标: http://192.0.2.1\n",
		"start infoscan\n192.0.2.1:445 open\nstart vulscan\n已完成 0/2\n",
		"[+] 端口开放 192.0.2.1:80\n[*] 扫描完成, 发现 1 个开放端口\n[*] 开始漏洞扫描\n",
		"[Alive] 192.0.2.1\n[GoPoc] hunter2\n",
		"ssh://192.0.2.1:22 ssh Length:9\nssh://192.0.2.1:22 Crack\n",
	} {
		if _, err := asRetest(text); !errors.Is(err, ErrIncomplete) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestAPortWhoseCheckDidNotRunIsNotRetested(t *testing.T) {
	r, err := asRetest("192.0.2.1:3306 open\n192.0.2.1:22 open\n192.0.2.2:3306 open\n" +
		"[!] 扫描错误 192.0.2.1:3306 - read tcp 192.0.2.9:40000->192.0.2.1:3306: i/o timeout\n" +
		"192.0.2.3:3306 open\n[-] mysql 192.0.2.3:3306 root hunter2 Error 1129: Host '192.0.2.9' is blocked\n" +
		"[-] webtitle https://oa.example.cn dial tcp 192.0.2.4:443: connect: connection refused\n" +
		"[-] ssh 192.0.2.1:22 root hunter2 ssh: handshake failed\n")
	if err != nil {
		t.Fatal(err)
	}
	var covered []string
	for _, c := range r.Coverage {
		if c.Includes(&vuln.Finding{Port: c.Ports[0].First}) {
			covered = append(covered, fmt.Sprint(c.Host, ":", c.Ports[0].First))
		}
	}
	if want := []string{"192.0.2.1:22", "192.0.2.2:3306"}; !slices.Equal(covered, want) {
		t.Errorf("covered %v, want %v", covered, want)
	}
}

func TestAListOfSharesShowsALogin(t *testing.T) {
	r := mustRead(t, "[+] 端口开放 192.0.2.1:445\n[INFO] SMB2共享信息 192.0.2.1:445 admin Pass:hunter2 共享:[C$]\n")
	if got := listVulnerabilities(r); got != "192.0.2.1:445 high smb has a weak password []\n" {
		t.Errorf("got %q", got)
	}
}

func TestFilesOfOtherProgramsAreRefusedWithTheListOfFormats(t *testing.T) {
	for _, text := range []string{
		"", "null", "{}", "[]", "[{}]", `{"results":[]}`, `{"vulnerabilities":null}`,
		`{"Target":"192.0.2.1","Type":"HOST"}`, `{"Target":"a","Type":"b","Port":1}`,
		`{"target":"a","vulnerabilities":[]}`, `{"Target":"a","Vulnerabilities":[{"name":"b"}]}`,
		`{"schemaVersion":2,"metadata":{"name":"a"}}`, `{"ClusterName":"a","Status":"ACTIVE"}`, `{"artifactName":"a"}`,
		`{"template_id":"SMS_1","phone":"1"}`, `{"ip":"192.0.2.1","ports":[80]}`, `{"target_url":"http://a.example/"}`,
		`{"site":"a.example","version":"1"}`, `{"generated":"today","target":"a.example"}`,
		`{"host":"a.example","banner":"nginx"}`, `{"host":"a.example","vulnerabilities":[{"cve":"a"}]}`,
		`{"scanResult":"ok"}`, `{"export":{"scans":[]}}`, `{"type":"message","text":"hello"}`,
		`{"plugin":"a","detail":"b"}`, `{"statusCode":200,"data":[]}`, `{"url":"http://a.example","keyword":"b"}`,
		`{"scan_time":"today","summary":{}}`, `{"id":"a","severity":"high","finding":"b"}`,
		"<report><results/></report>", "<report><result>ok</result></report>", "<scan><header/></scan>",
		"<nmaprun/>", "<ScanGroup/>", "<aurora/>", "<!DOCTYPE html><html><body><br><script>a<b</script>",
		"plugin,host\n", "ip,name\n", "Time,Type,Target,Status,Details\n2026-01-05,login,192.0.2.1,ok,none\n",
		"[2026-01-05 10:00:00] [main] [http] [started] localhost\n", "[+] done\n",
	} {
		r, err := Read(strings.NewReader(text))
		if err == nil {
			err = r.Usable()
		}
		if !errors.Is(err, ErrUnknown) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzReadChineseScanners(f *testing.F) {
	for _, sample := range chineseSamples(f) {
		f.Add(sample[0].Data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := Read(bytes.NewReader(data))
		if err != nil {
			return
		}
		for _, c := range r.Coverage {
			if c.Host.String() == "" {
				t.Errorf("the report covers no host in particular: %+v", c)
			}
		}
	})
}
