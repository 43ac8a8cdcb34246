package scan

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"fengsui/analyze/vuln"
)

const (
	nucleiJSON = `{"template-id":"a","info":{"name":"A","severity":"high"},"host":"10.1.0.1"}` + "\n"
	nucleiText = "[a] [http] [high] http://10.1.0.1/a\n"
	nmapNormal = "# Nmap 7.94 scan initiated Mon Jan  5 10:00:00 2026 as: nmap\nNmap scan report for 10.1.0.1\nHost " +
		"is up (0.001s latency).\nNot shown: 998 closed tcp ports (reset)\n" +
		"PORT   STATE SERVICE\n22/tcp open  ssh\n| ssh-hostkey:\n|_  256 aa (ED25519)\n80/tcp open  http\n" +
		"MAC Address: 00:11:22:33:44:55 (Unknown)\n\n# Nmap done at Mon Jan  5 10:00:09 2026\n"
	nmapGrepable = "# Nmap 7.94 scan initiated Mon Jan  5 10:00:00 2026 as: nmap\nHost: 10.1.0.1 ()\tStatus: Up\n" +
		"Host: 10.1.0.1 ()\tPorts: 22/open/tcp//ssh///, 80/open/tcp//http///\n# Nmap done at Mon\n"
	masscanList  = "#masscan\nopen tcp 22 10.1.0.1 1700000000\nopen tcp 80 10.1.0.1 1700000000\n# end\n"
	niktoPrinted = "- Nikto v2.5.0/\n+ Target Host: 10.1.0.1\n+ Target Port: 80\n+ GET /: A header is missing.\n+ GET /old/: Files are listed.\n"
	niktoRows    = `"Nikto - v2.5.0/"` + "\n" + `"a.example","10.1.0.1","80","","GET","/","A header is missing."` + "\n"
)

var nessusRows = nessusHeader + nessusLine(1001, "10.1.0.1") + nessusLine(1002, "10.1.0.1") +
	nessusLine(1003, "10.1.0.1")

// asRetest gives the reason why a text is no retest, or nil.
func asRetest(text string) (*Report, error) {
	r, err := Read(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	return r, errors.Join(r.Usable(), r.Complete())
}

func TestWhatWasNotReadStopsARetest(t *testing.T) {
	for name, c := range map[string]struct{ text, says string }{
		"open quote":        {strings.Replace(nessusRows, "seen", `"cut short`, 1), "quote"},
		"more cells":        {nessusRows + "1004,,High,10.1.0.1,tcp,443,Flaw, with a comma,seen\n", "row 5"},
		"fewer cells":       {nessusRows + "1004,CVE-2020-1004,High,10.1.0.1,tcp,4", "cut off"},
		"no title":          {nessusRows + ",,High,10.1.0.1,tcp,443,,seen\n", "row 5"},
		"no host":           {nessusRows + nessusLine(1004, ""), "row 5"},
		"another header":    {nessusRows + "IP,Hostname,NVT Name,Severity\n10.1.0.1,,Flaw,High\n", "one by one"},
		"lost header":       {nessusLine(1000, "10.1.0.1") + nessusRows, "above the headings"},
		"JSON without host": {nucleiJSON + `{"template-id":"b","info":{"severity":"high"}}`, "entry 2"},
		"JSON of another":   {`{"ArtifactName":"a"}` + "\n" + nucleiJSON, "entry"},
		"XML of another": {
			`<nmaprun><host><address addr="10.1.0.1"/></host></nmaprun><NexposeReport><nodes/></NexposeReport>`,
			"NexposeReport",
		},
		"XML without host": {
			`<report><results><result><name>A</name><host>10.1.0.1</host></result><result><name>B</name></result></results></report>`,
			"no host",
		},
		"nuclei's line":    {nucleiText + "[b] [http] [hi\n" + nucleiText, "line 2"},
		"nuclei stopped":   {nucleiText + "[INF] CTRL+C pressed: Exiting\n", "CTRL+C"},
		"nmap's line":      {strings.Replace(nmapNormal, "80/tcp open", "80/t", 1), "line 9"},
		"nmap's script":    {strings.Replace(nmapNormal, "|_", "| ", 1), "ssh-hostkey"},
		"nmap twice":       {nmapNormal[:strings.Index(nmapNormal, "80/")] + nmapNormal, "breaks off"},
		"nmap's timeout":   {`<nmaprun><host timedout="true"><address addr="10.1.0.1"/></host></nmaprun>`, "timeout"},
		"grepable port":    {strings.Replace(nmapGrepable, "80/open/tcp//http///", "80/op", 1), "line 3"},
		"grepable timeout": {strings.Replace(nmapGrepable, "Up", "Timeout", 1), "timeout"},
		"masscan's line":   {strings.Replace(masscanList, "tcp 80", "tcp", 1), "line 3"},
		"Nikto's line":     {niktoPrinted + "+ GE\nT /: wrapped\n", "line 6"},
		"Nikto's row":      {niktoRows + `"a.example","10.1.0.1","80` + "\n", "line 3"},
		"Nexpose's error": {
			"Asset IP Address,Vulnerability Title,Vulnerability Test Result Code\n10.1.0.1,A,ve\n10.1.0.1,B,er\n",
			"row 3",
		},
		"table's port":  {"IP地址,端口,漏洞名称\n10.1.0.1,80,甲\n10.1.0.1,八十,乙\n", "row 3"},
		"table's title": {"IP地址,端口,漏洞名称\n10.1.0.1,80,甲\n10.1.0.1,80,\n", "row 3"},
	} {
		if _, err := asRetest(c.text); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestACutReportIsNoRetest(t *testing.T) {
	const lineEndsHide, anyCutShows = true, false // a format without a closing line cannot show a cut at a line end
	for text, hides := range map[string]bool{
		nessusRows:              lineEndsHide,
		nucleiJSON + nucleiJSON: lineEndsHide,
		nucleiText + nucleiText: lineEndsHide,
		niktoPrinted:            lineEndsHide,
		niktoRows:               lineEndsHide,
		"IP地址,漏洞名称\n10.1.0.1,弱口令\n10.1.0.12,目录遍历\n": lineEndsHide,
		nmapNormal:   anyCutShows,
		nmapGrepable: anyCutShows,
		masscanList:  anyCutShows,
		`<nmaprun><host><address addr="10.1.0.1"/><ports><port portid="22"><state state="open"/></port></ports></host></nmaprun>`: anyCutShows,
		"[\n" + `{"ip":"10.1.0.1","ports":[{"port":22}]},` + "\n" + `{"ip":"10.1.0.1","ports":[{"port":80}]}` +
			"\n]\n": anyCutShows,
	} {
		whole, err := asRetest(text)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		for size := 1; size < len(text); size++ {
			if hides && (text[size-1] == '\n' || text[size] == '\n' && text[size-1] == '}') {
				continue
			}
			if r, err := asRetest(text[:size]); err == nil && len(r.Hosts) > 0 &&
				fmt.Sprint(r.Findings) != fmt.Sprint(whole.Findings) {
				t.Errorf("a retest: %q", text[:size])
			}
		}
	}
}

func TestOrdinaryFormsAreWholeReports(t *testing.T) {
	const logo = "\n                     __     _\n   ____  __  _______/ /__  (_)\n/_/ /_/\\__,_/\\___/_/\\___/_/   v3.3.7\n\n\t\tprojectdiscovery.io\n\n" +
		"[\x1b[34mINF\x1b[0m] Current nuclei version: v3.3.7 (\x1b[92mlatest\x1b[0m)\n"
	const coloured = "[\x1b[92mCVE-2021-44228\x1b[0m] [\x1b[94mhttp\x1b[0m] [\x1b[31mcritical\x1b[0m] http://10.1.0.1:8080/a\n"
	for name, c := range map[string]struct {
		text     string
		findings int
	}{
		"joined":                {nessusRows + nessusHeader + nessusLine(1004, "10.1.0.1"), 4},
		"joined, with marks":    {"\ufeff" + nessusRows + "\ufeff" + nessusHeader + nessusLine(1004, "10.1.0.1"), 4},
		"joined, other columns": {nessusRows + "Host,Plugin ID,Name,Risk\n10.1.0.1,1004,Flaw,High\n", 4},
		"CR alone":              {strings.ReplaceAll(nessusRows, "\n", "\r"), 3},
		"CR alone in text":      {strings.ReplaceAll(nmapNormal, "\n", "\r"), 3},
		"last cell quoted":      {nessusRows + `1004,,High,10.1.0.1,tcp,443,Flaw,"seen"`, 4},
		"colours":               {coloured, 1},
		"the whole screen":      {logo + coloured + "[INF] Scan completed in 1m. 1 matches found.\n", 1},
		"matcher with space": {
			"[2026-01-05 10:00:00] [tech-detect:Google Font API] [http] [info] http://10.1.0.1/ [\"a\"]\n",
			1,
		},
		"a host is down": {
			strings.Replace(nmapGrepable, "# Nmap done", "Host: 10.1.0.2 ()\tStatus: Down\n# Nmap done", 1),
			2,
		},
		"scripts of the run": {
			strings.Replace(nmapNormal,
				"Nmap scan report", "Pre-scan script results:\n|_broadcast-ping: none\nNmap scan report", 1),
			3,
		},
		"two of ZAP": {
			strings.Repeat(`<OWASPZAPReport><site host="10.1.0.1"><alerts><alertitem><alert>A</alert></alertitem></alerts></site></OWASPZAPReport>`,
				2),
			2,
		},
	} {
		if r, err := asRetest(c.text); err != nil || len(r.Findings) != c.findings ||
			fmt.Sprint(r.Hosts) != "[10.1.0.1]" {
			t.Errorf("%s: %v, %v", name, r, err)
		}
	}
	if f := mustRead(t, coloured).Findings[0]; f.Severity != vuln.Critical || f.Port != 8080 ||
		fmt.Sprint(f.IDs) != "[CVE-2021-44228]" {
		t.Errorf("%+v", f)
	}
}

func TestAFileOfWhichNoRowIsReadIsAnError(t *testing.T) {
	if err := mustRead(t,
		nessusHeader+nessusLine(1001, "门户网站")).Usable(); err == nil || !strings.Contains(err.Error(), "row 2: 门户网站") {
		t.Error(err)
	}
	if err := mustRead(t, nessusHeader).Usable(); err != nil {
		t.Error(err)
	}
}
