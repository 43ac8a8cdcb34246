package vulnmgmt_test

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/node/feature/vulnmgmt"
)

const (
	fscan1 = "10.6.8.40:6379 open\n[+] Redis 10.6.8.40:6379 unauthorized file:/data/dump.rdb\n" +
		"[+] PocScan http://10.6.8.41:8080 poc-yaml-thinkphp5023-method-rce\n" +
		"[+] PocScan http://10.6.8.41:8080 poc-yaml-alibaba-nacos\n"
	fscanPorts    = "# ===== 开放端口 =====\n10.6.8.40:6379\n10.6.8.41:8080\n"
	fscanServices = "# ===== 服务信息 =====\n10.6.8.40:6379 redis\nhttp://10.6.8.41:8080 [门户] 200\n"
	fscanFindings = "# ===== 漏洞信息 =====\n10.6.8.40:6379 未授权访问\nhttp://10.6.8.41:8080 vulnerable\n"
	fscanJSON     = `{"scan_time":"","summary":{"total_vulns":2},"vulns":[
		{"type":"VULN","target":"10.6.8.40:6379","status":"未授权访问",
			"details":{"service":"redis","type":"vulnerability","vulnerability":"未授权访问"}},
		{"type":"VULN","target":"http://10.6.8.41:8080/","status":"vulnerable",
			"details":{"vulnerability_type":"poc-yaml-alibaba-nacos"}}]}`
	fscanCSV = "# Services\nTarget,Service\n10.6.8.40:6379,redis\n10.6.8.41:8080,http\n\n" +
		"# Vulns\nTarget,Type,Details\n10.6.8.40:6379,vulnerability,未授权访问\nhttp://10.6.8.41:8080,,vulnerable\n"

	nucleiTitled = `{"template-id":"git-config","info":{"name":"Git configuration","severity":"medium"},` +
		`"host":"10.6.8.41","matched-at":"http://10.6.8.41/.git/config"}`
	nucleiUntitled = "[git-config] [http] [medium] http://10.6.8.41/.git/config\n"
)

func nmapScriptReport(output string) string {
	return `<nmaprun><host><address addr="10.6.8.40"/><ports><port protocol="tcp" portid="443"><state state="open"/>` +
		`<script id="ssl-heartbleed" output="` + output + `"/></port></ports></host></nmaprun>`
}

func zapReport(count int, pages ...string) string {
	var instances []string
	for _, page := range pages {
		instances = append(instances, `{"uri":"http://10.6.8.41/`+page+`"}`)
	}
	return fmt.Sprintf(`{"@version":"2","site":[{"@host":"10.6.8.41","@port":"80","alerts":[{"pluginid":"1",`+
		`"alert":"XSS","riskcode":"3","count":"%d","instances":[%s]}]}]}`, count, strings.Join(instances, ","))
}

func sslyzeReport(results string) string {
	return `{"server_scan_results":[{"server_location":{"ip_address":"10.6.8.40","port":443},"scan_result":{` +
		results + `}}]}`
}

func openvasReport(levels, results string) string {
	return `<report><filters><term>levels=` + levels + ` rows=-1</term></filters><scan_run_status>Done` +
		`</scan_run_status><results>` + results + `</results><host><ip>10.6.8.40</ip></host></report>`
}

func TestARetestClosesOnlyWhatItShowsToBeGone(t *testing.T) {
	const (
		heartbleed = `"heartbleed":{"result":{"is_vulnerable_to_heartbleed":%t}}`
		mediumFlaw = `<result><name>A</name><host>10.6.8.40</host><threat>Medium</threat></result>`
		sshLogin   = "[+] SSH 10.6.8.40:2222:oracle oracle\n"
	)
	for _, c := range []struct {
		name, first, retest string
		hosts               []string
		wantNew, wantFixed  int
	}{
		{"fscan 2.1 text", fscan1, fscanPorts + fscanServices + fscanFindings, nil, 1, 0},
		{"fscan 2.1 text without services", fscan1, fscanPorts + fscanFindings, nil, 1, 0},
		{"fscan 2.1 with named hosts", fscan1, fscanFindings, []string{"10.6.8.40", "10.6.8.41"}, 1, 0},
		{"fscan 2.1 CSV", fscan1, fscanCSV, nil, 1, 0},
		{"fscan 2.1 JSON", fscan1, fscanJSON, nil, 0, 0},
		{"fscan 2.1 clean", fscan1, fscanPorts + fscanServices, nil, 0, 3},
		{
			"fscan 2.1 with a finding on another port", fscan1,
			fscanPorts + "# ===== 漏洞信息 =====\nhttp://10.6.8.41:81 vulnerable\n", nil, 1, 3,
		},
		{
			"fscan 1 lists all web findings", fscan1,
			"[+] PocScan http://10.6.8.41:8080/ poc-yaml-alibaba-nacos\n10.6.8.41:8080 open\n", nil, 0, 1,
		},
		{
			"an account is named like a service", sshLogin,
			"# Services\nTarget,Service\n10.6.8.40:2222,ssh\n# Vulns\nTarget,Type,Details\n" +
				"10.6.8.40:2222,weak_credential,weak_credential: oracle:oracle\n", nil, 0, 0,
		},
		{
			"an anonymous login ends the guessing", "[+] ftp 10.6.8.40:21:admin 123456\n",
			"[+] ftp 10.6.8.40:21:anonymous\n", nil, 1, 0,
		},
		{
			"a timeout on a named host", sshLogin, "10.6.8.40:2222 open\n[-] ssh 10.6.8.40:2222 i/o timeout\n",
			[]string{"10.6.8.40"},
			0, 0,
		},
		{"nuclei without titles", nucleiTitled, nucleiUntitled, nil, 0, 0},
		{"nuclei with titles", nucleiUntitled, nucleiTitled, nil, 0, 0},
		{
			"nuclei's request failed", nucleiTitled,
			strings.Replace(nucleiTitled, `"host"`, `"matcher-status":false,"error":"timeout","host"`, 1),
			[]string{"10.6.8.41"},
			0, 0,
		},
		{
			"nmap's script failed", nmapScriptReport("State: VULNERABLE"),
			nmapScriptReport("ERROR: Script execution failed (use -d to debug)"), nil, 0, 0,
		},
		{"nmap's script passed", nmapScriptReport("State: VULNERABLE"), nmapScriptReport("State: NOT VULNERABLE"), nil, 0, 1},
		{"ZAP lists some pages", zapReport(1, "b"), zapReport(9, "c"), nil, 1, 0},
		{"ZAP lists a further page", zapReport(1, "b"), zapReport(2, "a", "b"), nil, 1, 0},
		{"ZAP lists only another page", zapReport(1, "b"), zapReport(1, "c"), nil, 1, 1},
		{
			"SSLyze skipped the check", sslyzeReport(fmt.Sprintf(heartbleed, true)),
			sslyzeReport(`"heartbleed":{"status":"NOT_SCHEDULED","result":null}`), nil, 0, 0,
		},
		{
			"SSLyze ran the check", sslyzeReport(fmt.Sprintf(heartbleed, true)),
			sslyzeReport(fmt.Sprintf(heartbleed, false)), nil, 0, 1,
		},
		{"OpenVAS leaves out the severity", openvasReport("hml", mediumFlaw), openvasReport("h", ""), nil, 0, 0},
		{"OpenVAS includes the severity", openvasReport("hml", mediumFlaw), openvasReport("hm", ""), nil, 0, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			atCounty(t, func(t *testing.T, s *site) {
				if first := s.add(c.first); first.New == 0 {
					t.Fatalf("the first report gave %+v, want a vulnerability", first)
				}
				got := s.upload(vulnmgmt.Upload{Content: []byte(c.retest), Retest: true, Hosts: c.hosts})
				if got.New != c.wantNew || got.Fixed != c.wantFixed {
					t.Errorf("got %d new and %d fixed, want %d and %d", got.New, got.Fixed, c.wantNew, c.wantFixed)
				}
			})
		})
	}
}

func TestAnUnnamedFindingAdvisesJSONAndClosesWithItsWebsite(t *testing.T) {
	atCounty(t, func(t *testing.T, s *site) {
		result := s.add(fscanServices + fscanFindings)
		for _, got := range []string{fmt.Sprint(result.Losses), fmt.Sprint(s.rows())} {
			if !strings.Contains(got, "-f json") {
				t.Errorf("got %s, want the advice to use -f json", got)
			}
		}
		if got := s.retest(fscanServices).Fixed; got != 2 {
			t.Errorf("a clean retest fixed %d, want 2", got)
		}
	})
}
