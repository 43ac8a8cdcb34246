package feed

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/claim"
)

const (
	sampleMD5    = "00112233445566778899aabbccddeeff"
	sampleSHA256 = sampleMD5 + sampleMD5
)

// eightComponents has one of each component, with the ids and fields of GB/T 36643.
const eightComponents = `[
{"id":"observation--1","version":"1.0","object":[{"relationship":"or","value":[
	{"constraint":"equal","object_type":"web","historic_host":["bad.top"]}]}]},
{"id":"indicator--2","version":"1.0","title":"回连","type":"C2","observable":"observation--1","confidence":"median",
	"kill_chain_phases":"命令控制","likely_impact":"泄密","indicated_TTP":["ttp-5"],"suggested_of_coa":["coa--6"]},
{"id":"incident--3","version":"1.0","categories":["入侵"],"related_indicators":["indicator--2"],"info_source":"CERT"},
{"id":"campaign--4","version":"1.0","aliases":"春雷","related_TTPs":["ttp-5"],"attributed_to":["threatactor-7"]},
{"id":"ttp-5","version":"1.0","behavior":"钓鱼","exploit_targets":["target--8"]},
{"id":"coa--6","version":"1.0","type":["封禁"],"cost":"low"},
{"id":"threatactor-7","version":"1.0","type":"crime","motivation":"牟利","confidence":"high"},
{"id":"target--8","version":"1.0","title":"Log4j","vulnerability":["CVE-2021-44228"]}]`

// readClaims returns what a library would store of a file, and the losses of reading it.
func readClaims(t *testing.T, text string) ([]claim.Claim, []document.Loss) {
	t.Helper()
	c, reading := mustRead(t, []byte(text))
	return claim.Read(c, &document.Losses{}), reading.Losses
}

func joinValues(claims []claim.Claim) string {
	var values []string
	for _, c := range claims {
		values = append(values, c.Value)
	}
	slices.Sort(values)
	return strings.Join(values, " ")
}

func TestObservationsOfGBT36643GiveTheirValuesOrALoss(t *testing.T) {
	group := func(relationship string, checks ...string) string {
		return `{"relationship":"` + relationship + `","value":[{` + strings.Join(checks, "},{") + `}]}`
	}
	const host, address = `"historic_host":["bad.top"]`, `"remote_ip":["45.9.1.2"]`
	const digest = `"object_type":"file","MD5":"` + sampleMD5 + `"`
	for _, c := range []struct{ groups, want, lost string }{
		{
			groups: group("or", digest+`,"SHA256":"`+sampleSHA256+`"`, `"record":"45.9.1.1"`, address, host,
				`"historic_domain":["http://evil.top/a"]`, `"from_ref":"a@evil.top"`),
			want: sampleMD5 + " " + sampleSHA256 + " 45.9.1.1 45.9.1.2 a@evil.top bad.top http://evil.top/a",
		},
		{groups: group("OR", host) + "," + group("或", address), want: "45.9.1.2 bad.top"},
		{groups: group("or", `"object_type":"file","file":{"MD5":"`+sampleMD5+`"}`), want: sampleMD5},
		{groups: group("and", host), want: "bad.top"},
		{groups: group("or", address+`,"remote_port":[443,"80"]`), want: "45.9.1.2:443 45.9.1.2:80"},
		{groups: group("or", `"historic_domain":"bad[.]top","historic_host":["45.9.1.2",""]`), want: "45.9.1.2 bad.top"},
		{group("or", `"from_ref":"财务 <a@evil.top>","to_refs":["me@gov.cn"]`), "a@evil.top", "to_refs"},
		{group("or", address+`,"local_ip":"45.9.9.9"`), "45.9.1.2", "local_ip"},
		{group("or", host, `"parent_process_MD5":"`+sampleMD5+`"`), "bad.top", "parent_process_MD5"},
		{group("or", host, `"ip":"45.9.9.9","host_name":"oa.unit.top"`), "bad.top", "45.9.9.9"},
		{group("or", host, `"constraint":"not equal",`+address), "bad.top", "equality"},
		{group("or", host, `"constraint":"!=",`+address), "bad.top", "equality"},
		{group("or", host, `"remote_ip":["45.9.1"]`), "bad.top", "not a valid value"},
		{group("and", digest, `"object_type":"file","name":"a.exe"`), sampleMD5, "a.exe"},
		{group("and", digest, address), "", "must all hold"},
		{group("and", host) + "," + group("and", address), "", "must all hold"},
	} {
		claims, losses := readClaims(t, `[{"id":"indicator--a","version":"1.0","type":"indicator","observable":"o"},
			{"id":"o","idref":"observation--x","version":"1.0","object":[]},
			{"id":"observation--x","version":"1.0","object":[`+c.groups+`]}]`)
		if got := joinValues(claims); got != c.want {
			t.Errorf("%s: got %q, want %q", c.groups, got, c.want)
		}
		if !strings.Contains(fmt.Sprint(losses), c.lost) || c.lost == "" && len(losses) > 0 {
			t.Errorf("%s: got the losses %v, want %q", c.groups, losses, c.lost)
		}
	}
}

// exportStandardFields returns the components that Write makes of a file, by list, as another product sees them.
func exportStandardFields(t *testing.T, text string) map[string][]map[string]any {
	t.Helper()
	c, _ := mustRead(t, []byte(text))
	data, _ := mustWrite(t, GBT, c)
	validate(t, GBT, data)
	var envelope map[string]any
	if err := json.Unmarshal(data, &envelope); err != nil {
		t.Fatal(err)
	}
	delete(envelope, "extensions")
	lists := map[string][]map[string]any{}
	for name, value := range envelope {
		list, _ := value.([]any)
		for _, member := range list {
			component, _ := member.(map[string]any)
			delete(component, "extension")
			lists[name] = append(lists[name], component)
		}
	}
	return lists
}

func TestEightComponentsOfGBT36643KeepTheirFields(t *testing.T) {
	claims, losses := readClaims(t, eightComponents)
	if len(claims) != 1 || claims[0].Confidence != 50 || claims[0].Stage != "命令控制" || len(losses) > 0 {
		t.Errorf("got %+v and the losses %v, want one claim of confidence 50 with its stage", claims, losses)
	}
	c, _ := mustRead(t, []byte(eightComponents))
	roundTrip(t, c)
	lists := exportStandardFields(t, eightComponents)
	listID := func(list string) string { return fmt.Sprint([]any{lists[list][0]["id"]}) }
	for _, want := range [][3]string{
		{"indicators", "type", "C2"},
		{"indicators", "confidence", "median"},
		{"indicators", "kill_chain_phases", "命令控制"},
		{"indicators", "likely_impact", "泄密"},
		{"indicators", "indicated_TTP", listID("ttps")},
		{"indicators", "suggested_of_coa", listID("courses_of_action")},
		{"incidents", "categories", "[入侵]"},
		{"incidents", "info_source", "CERT"},
		{"incidents", "related_indicators", listID("indicators")},
		{"campaigns", "aliases", "春雷"},
		{"campaigns", "Related_TTPs", listID("ttps")},
		{"campaigns", "attributed_to", listID("threat_actors")},
		{"ttps", "exploit_targets", listID("exploit_targets")},
		{"courses_of_action", "type", "[封禁]"},
		{"threat_actors", "motivation", "牟利"},
		{"exploit_targets", "vulnerability", "[CVE-2021-44228]"},
	} {
		if got := fmt.Sprint(lists[want[0]][0][want[1]]); got != want[2] {
			t.Errorf("%s.%s: got %s, want %s", want[0], want[1], got, want[2])
		}
	}
}

func TestStandardFieldsOfGBT36643AloneCarryEveryKindOfValue(t *testing.T) {
	table := "type,value,confidence,tlp,revoked\n"
	for _, row := range []string{
		"ip,45.9.1.2", "ip,2a00:1::7", "cidr,45.9.2.0/24", "ip:port,45.9.1.3:443", "domain,bad.top", "email,a@evil.top",
		"domain:port,bad.top:81", "url,https://evil.top/a?b=1", "md5," + sampleMD5, "sha256," + sampleSHA256,
		"sm3," + strings.Repeat("ab", 32), "ja3," + strings.Repeat("cd", 16),
	} {
		table += row + ",90,amber,\n"
	}
	want, _ := readClaims(t, table)
	data, err := json.Marshal(exportStandardFields(t, table+"domain,revoked.top,90,amber,true\n"))
	if err != nil {
		t.Fatal(err)
	}
	got, _ := readClaims(t, string(data))
	if len(got) != 12 || len(want) != 12 {
		t.Fatalf("got %s, want the 12 values %s", joinValues(got), joinValues(want))
	}
	for i, c := range got {
		if c.Key() != want[i].Key() || c.Confidence < claim.High || c.TLP != "tlp:amber" {
			t.Errorf("got %+v, want %s, of high confidence and amber", c, want[i].Key())
		}
	}
}

const domainRecord = `{"code":0,"msg":"ok","id":"7","ioc":"bad.top","ioc_type":"domain","intel_type":"勒索软件",
"platform":"WebLogic","confidence":80,"severity":"high","timestamp":"2025-12-04 10:51:03","APT":false,"tlp":1,
"source_name":"CERT","ip":["45.9.9.9"]}`

func TestRecordsOfGBT42583AreReadAsJSONAndAsTables(t *testing.T) {
	const addresses = "code,msg,id,ip,type,data_type,confidence,timestamp,tlp,source_name\n0,ok,1,45.9.1.2,扫描,ip,80,,"
	const files = "code,md5,md5Condition,confidence,maliciousFamily,killchain,campaign,risk\n0," + sampleMD5
	const domain = "bad.top|80|tlp:green|ransomware|勒索软件|WebLogic|||"
	for _, c := range [][2]string{
		{domainRecord, domain},
		{strings.Replace(domainRecord, `"tlp":1`, `"tlp":1.0`, 1), domain},
		{strings.Replace(domainRecord, `"domain"`, "1", 1), domain},
		{`{"code":0,"data":{"records":[` + domainRecord + `]}}`, domain},
		{`{"tlp":3,"data":[` + domainRecord + `]}`, ""},
		{strings.Replace(domainRecord, `"ioc":"bad.top"`, `"ioc":null`, 1), ""},
		{
			"ioc,ioc_type,intel_type,confidence,APT,tlp,ip\nbad.top,domain,C2,75,true,0,45.9.9.9",
			"bad.top|75|tlp:clear|apt|C2||||",
		},
		{`[{"ip":"45.9.1.2","data_type":"ip","confidence":60,"tlp":"2"}]`, "45.9.1.2|60|tlp:amber|malware|||||"},
		{addresses + "1,CERT", "45.9.1.2|80|tlp:green|malware|扫描||||"},
		{addresses + "3,CERT", ""},
		{addresses + "4,CERT", ""},
		{"value,密级\nbad.top,1", ""},
		{files + ",is,high,Mirai,c2,8220,high", sampleMD5 + "|85||botnet|||Mirai|c2|8220"},
		{files + ",is not,high,Mirai,c2,8220,high", ""},
		{`{"code":0,"md5":"` + sampleMD5 + `","md5Condition":"contains not","confidence":90}`, ""},
	} {
		claims, _ := readClaims(t, c[0])
		got := ""
		for _, x := range claims {
			got += strings.Join([]string{
				x.Value, fmt.Sprint(x.Confidence), x.TLP, x.Type, x.Name, x.Platform, x.Family, x.Stage, x.Actor,
			}, "|")
		}
		if got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}
