package device

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
)

var builtinPacks = sync.OnceValues(func() (*normalize.Set, error) { return normalize.CompileOverBuiltin(nil) })

// parseLine returns the event of a line that 10.0.0.9 has sent.
func parseLine(t testing.TB, line string) *event.Event {
	set, err := builtinPacks()
	if err != nil {
		t.Fatal(err)
	}
	var e event.Event
	reader := logread.New(normalize.NewPacks(set), &logread.Memory{})
	reader.Line(&logs.Sender{Kind: "syslog"}, []byte(line), time.Now(), &e)
	e.Str(event.Sender, "10.0.0.9")
	return &e
}

func convertLine(t testing.TB, line string) *alert.Alert {
	return Convert(parseLine(t, line), correlate.Private)
}

// summarize returns level, action, outcome, attacker>victim, and those of entity, stage, technique, CVE and malware
// that the alert has.
func summarize(a *alert.Alert) string {
	roles := correlate.RolesOf(a, nil)
	address := func(side alert.Side) string {
		if side == alert.SideUnknown {
			return ""
		}
		return a.End(side).Addr().String()
	}
	words := slices.Concat(
		[]string{
			a.Level().String(), a.Action, string(roles.Outcome), address(roles.Attacker) + ">" + address(roles.Victim),
			a.Entity, string(correlate.StageOf(a.Class, a.Metadata)),
		},
		a.Metadata[correlate.LabelTechnique], a.Metadata[LabelCVE], a.Metadata[labelMalware])
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func skyeyeLine(title, result string) string {
	return fmt.Sprintf(`2026-12-07 15:17:37|!10.1.1.1|!alarm|!{"vuln_type": %q, "host_state": %q, "hazard_level": 9, `+
		`"attack_sip": "203.0.113.5", "alarm_sip": "10.2.0.8"}`, title, result)
}

func huaweiLine(title, ends, action string) string {
	return `<188>Dec 07 2026 10:15:13 FW-1 %%01IPS/4/DETECT(l):An intrusion was detected. (` + ends +
		`, Protocol=TCP, SignName="` + title + `", SignId=77, Severity=high, Action=` + action + `)`
}

func sipLine(title, emergency, state string) string {
	return `<14>2026-12-07 16:18:00|!alarm|!10.1.1.2|!{"attack_ip": "203.0.113.5", "suffer_ip": "10.2.0.8", ` +
		`"sub_attack_type_name": "` + title + `", "emergency": "` + emergency + `", "attack_state": ` + state + `}`
}

func edrLine(state string) string {
	return `<165>Dec  7 16:49:01 edr EDR.[1]: virus : [{"virus_name":"Trojan.Win32.Beacon.a","state":"` + state +
		`","host_name":"PC-7(10.2.0.7)","file_path":"c:\\a.exe"}]`
}

const (
	inbound  = "SrcIp=203.0.113.5, DstIp=10.2.0.8, SrcPort=50000, DstPort=80"
	outbound = "SrcIp=10.2.0.8, DstIp=203.0.113.5, SrcPort=50000, DstPort=443"
	lookup   = "SrcIp=10.2.0.8, DstIp=10.2.0.53, SrcPort=50000, DstPort=53"
	internal = "SrcIp=10.2.0.8, DstIp=10.2.0.9, SrcPort=50000, DstPort=445"

	// eveCheckIn is a controller's answer, so its destination is the victim.
	eveCheckIn = `{"timestamp":"2026-12-07T10:00:00.000000+0800","flow_id":7,"event_type":"alert",` +
		`"src_ip":"203.0.113.5","src_port":443,"dest_ip":"10.2.0.8","dest_port":50000,"proto":"TCP",` +
		`"direction":"to_client","alert":{"action":"allowed","signature_id":2001,"signature":"ET MALWARE Example CnC",` +
		`"category":"A Network Trojan was detected","severity":1,"metadata":{"malware_family":["Example"],` +
		`"signature_severity":["Critical"],"fengsui_source_purpose":["scanner"]}}}`
)

func TestReportsGetRolesStageAndOutcome(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{skyeyeLine("SQL注入", "企图"), "critical allowed attempt 203.0.113.5>10.2.0.8 access T1190"},
		{skyeyeLine("SQL注入", "未成功"), "critical allowed failed 203.0.113.5>10.2.0.8 access T1190"},
		{
			skyeyeLine("Log4j2 远程代码执行(cve-2021-44228)", "成功"),
			"critical allowed likely_succeeded 203.0.113.5>10.2.0.8 execution T1190 CVE-2021-44228",
		},
		{skyeyeLine("冰蝎连接", "失陷"), "critical allowed likely_succeeded 203.0.113.5>10.2.0.8 foothold T1505.003"},
		{huaweiLine("WebShell upload", inbound, "Block"), "high blocked failed 203.0.113.5>10.2.0.8 access T1505.003"},
		{huaweiLine("SSH Brute Force", inbound, "Alert"), "high allowed attempt 203.0.113.5>10.2.0.8 access T1110"},
		{huaweiLine("Adminer backdoor RCE", inbound, "Alert"), "high allowed attempt 203.0.113.5>10.2.0.8 access T1190"},
		{huaweiLine("Port Scan", outbound, "Alert"), "high allowed attempt 10.2.0.8>203.0.113.5 reconnaissance T1595"},
		{huaweiLine("Trojan.Gh0st", outbound, "Alert"), "high allowed 203.0.113.5>10.2.0.8 control T1071"},
		{huaweiLine("Trojan CoinMiner", outbound, "Block"), "high blocked failed 203.0.113.5>10.2.0.8 impact T1496"},
		{huaweiLine("勒索病毒域名", lookup, "Alert"), "high allowed >10.2.0.8 impact T1486"},
		{huaweiLine("蠕虫传播", internal, "Alert"), "high allowed attempt 10.2.0.8>10.2.0.9 movement T1071"},
		{huaweiLine("蠕虫外联", outbound, "Alert"), "high allowed 203.0.113.5>10.2.0.8 control T1071"},
		{huaweiLine("Odd packet", internal, "Alert"), "high allowed 10.2.0.8>10.2.0.9"},
		{huaweiLine("Odd packet", outbound, "Alert"), "high allowed >"},
		{huaweiLine("FTP weak password", inbound, "Alert"), "high allowed >"},
		{edrLine("已隔离"), "medium blocked failed >10.2.0.7 host:PC-7 access T1204.002 Trojan.Win32.Beacon.a"},
		{
			strings.Replace(edrLine("隔离失败"), "Beacon", "Agent", 1),
			"high allowed >10.2.0.7 host:PC-7 foothold T1204.002 Trojan.Win32.Agent.a",
		},
		{
			`<188>Dec  3 2026 07:04:05 FW-1 %%01AV/4/VIRUS(l): A virus was detected. (` + outbound +
				`, VirusName="Trojan.Agent", Action=Block)`,
			"medium blocked failed 203.0.113.5>10.2.0.8 access T1204.002 Trojan.Agent",
		},
		{
			`<14>2026-12-07 16:18:00|!secevent|!10.1.1.2|!{"ip": "10.2.0.7", "src_ip": "10.2.0.7", "dst_ip": "0.0.0.0", ` +
				`"emergency": "important", "sub_attack_name": "挖矿", "hostName": "pc-7", "result": "主机已失陷"}`,
			"high allowed likely_succeeded >10.2.0.7 host:pc-7 impact T1496",
		},
		{sipLine("SQL注入", "important", "0"), "high allowed attempt 203.0.113.5>10.2.0.8 access T1190"},
		{sipLine("SQL注入", "important", "1"), "high allowed failed 203.0.113.5>10.2.0.8 access T1190"},
		{sipLine("木马远控", "info", "0"), "low allowed attempt 203.0.113.5>10.2.0.8 control T1071"},
		{"<13>Dec  7 10:00:00 ids suricata[5]: " + eveCheckIn, "critical allowed attempt 203.0.113.5>10.2.0.8 control Example"},
	} {
		a := convertLine(t, c.line)
		if a == nil {
			t.Errorf("no alert from %s", c.line)
		} else if got := summarize(a); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

func TestAServersPacketHasItsSides(t *testing.T) {
	const (
		command  = `"signature":"LOCAL MALWARE Example command","category":"A Network Trojan was detected"`
		vague    = `"signature":"ET MALWARE Example command","category":"Misc activity"`
		output   = `"signature":"Output of id","category":"Successful Administrator Privilege Gain"`
		toPC     = `"src_ip":"203.0.113.5","src_port":443,"dest_ip":"10.2.0.8","dest_port":50111`
		oddPorts = `"src_ip":"203.0.113.5","src_port":50443,"dest_ip":"10.2.0.8","dest_port":50111`
		fromWeb  = `"src_ip":"10.2.0.8","src_port":80,"dest_ip":"203.0.113.5","dest_port":50112`
		toClient = `,"direction":"to_client"`
		suspect  = "203.0.113.5>10.2.0.8 suspect"
	)
	eve := func(zone, ends, signature string) string {
		return `{"timestamp":"2026-12-07T10:00:00.000000` + zone + `","flow_id":7,"event_type":"alert","proto":"TCP",` +
			ends + `,"alert":{"action":"allowed","signature_id":9,"severity":1,` + signature + `}}`
	}
	const answer = "SrcIp=203.0.113.5, DstIp=10.2.0.8, SrcPort=443, DstPort=50111"
	const page = "SrcIp=10.2.0.8, DstIp=203.0.113.5, SrcPort=80, DstPort=50112"
	for line, want := range map[string]string{
		eve("Z", toPC+toClient, command):                                suspect,
		eve("+08:00", oddPorts+toClient, command):                       suspect,
		eve("+0800", oddPorts+`,"flow":{"src_ip":"10.2.0.8"}`, command): suspect,
		eve("+0800", toPC, command):                                     suspect,
		eve("+0800", toPC+toClient, vague):                              suspect,
		eve("Z", fromWeb+toClient, output):                              suspect,
		huaweiLine("Trojan.Gh0st", answer, "Alert"):                     suspect,
		// Anybody can send a command to an open port.
		eve("Z", toPC+`,"direction":"to_server"`, command): "203.0.113.5>10.2.0.8 none",
		huaweiLine("Trojan.Gh0st", inbound, "Alert"):       "203.0.113.5>10.2.0.8 none",
		huaweiLine("SQL Injection", page, "Alert"):         "203.0.113.5>10.2.0.8 none",
	} {
		a := convertLine(t, line)
		roles := correlate.RolesOf(a, nil)
		verdict := "none"
		if correlate.InferProof(a, roles).Victim >= evidence.Suspicious {
			verdict = "suspect"
		}
		if got := fmt.Sprint(a.End(roles.Attacker).Addr(), ">", a.End(roles.Victim).Addr(), " ", verdict); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestAlertsNameTheirDeviceAndRule(t *testing.T) {
	for line, want := range map[string]string{
		huaweiLine("SQL Injection", inbound, "Block"): "华为 USG (FW-1, 10.0.0.9)|firewall|huawei-usg:77|" +
			"SQL Injection|SQL 注入：SQL Injection",
		skyeyeLine("SQL注入", "企图"):                            "奇安信天眼 (10.1.1.1)|platform|qianxin-skyeye:cbfb493cb251aa53|SQL注入|",
		"<13>Dec  7 10:00:00 ids suricata[5]: " + eveCheckIn: "Suricata (ids, 10.0.0.9)|ips|suricata:2001|ET MALWARE Example CnC|",
		"CEF:0|Acme|WAF|1|7|Attack\x1b[2J|9|src=203.0.113.5": "Acme WAF (10.0.0.9)|waf|acme-waf:7|Attack [2J|",
	} {
		a := convertLine(t, line)
		got := strings.Join([]string{
			firstLabel(a, alert.LabelDevice), firstLabel(a, alert.LabelDeviceKind), a.Rule, a.Msg,
			firstLabel(a, labelTitleZH),
		}, "|")
		if got != want || a.Detector != alert.Device || a.SID != 0 || a.FlowID != 0 {
			t.Errorf("got %s, want %s: %+v", got, want, a)
		}
	}
}

func TestSuricataCannotSetOurLabels(t *testing.T) {
	a := convertLine(t, eveCheckIn)
	if a.Metadata[alert.LabelSourcePurpose] != nil || a.Class != "A Network Trojan was detected" {
		t.Errorf("%+v", a)
	}
}

func TestOtherEventsAreNoAlerts(t *testing.T) {
	for _, line := range []string{
		"<38>Nov 12 10:00:01 gw sshd[8]: Failed password for li from 203.0.113.8 port 22 ssh2",
		strings.Replace(eveCheckIn, `"event_type":"alert"`, `"event_type":"flow"`, 1),
		strings.Replace(eveCheckIn, `"flow_id":7`, `"fengsui":{"detector":"signature"}`, 1),
	} {
		if a := convertLine(t, line); a != nil {
			t.Errorf("%s gives %+v", line, a)
		}
	}
}

func TestEveryProductHasAMappingPack(t *testing.T) {
	var sources strings.Builder
	for _, source := range normalize.Builtin() {
		sources.Write(source.Text)
	}
	for id := range products {
		hasPack := strings.Contains(sources.String(), "pack: "+id+"\n") ||
			strings.Contains(sources.String(), "event.dataset: ="+id)
		if !hasPack && id != suricata {
			t.Errorf("no pack writes the dataset %s", id)
		}
	}
}

func FuzzConvert(f *testing.F) {
	f.Add(eveCheckIn)
	f.Add("<13>Dec  7 10:00:00 ids @cee: " + eveCheckIn)
	f.Add(edrLine("未处理"))
	f.Add(huaweiLine("CVE-2020-0001", inbound, "Block"))
	f.Fuzz(func(t *testing.T, line string) {
		a := convertLine(t, line)
		if a == nil {
			return
		}
		isGraded := a.Grade >= alert.Critical && a.Grade <= alert.Low
		if !isGraded || a.Msg == "" || a.Rule == "" || firstLabel(a, alert.LabelDevice) == "" {
			t.Errorf("%+v", a)
		}
	})
}
